/**
 * Finds out whether two emulated nodes ever have the shared disk mounted at once, from ordered events and without sampling.
 *
 * A node counts as having the disk from before its `mount` begins. It counts so until its kernel has let go of the file
 * system, or has ended. The recorded spans therefore contain the real ones. Compare `mounts` with the count in the
 * superblock, to be sure that no mount has gone unrecorded.
 */
import { createServer } from "node:net";
import { createInterface } from "node:readline";
import type { NodeName } from "../../src/core/model/names.js";
import { monotonicMs } from "../common/monotonic.js";
import type { EmulatedNode } from "./emulated-node.js";
import { CONTROL_ADDRESS } from "./node.js";

const PORT = 7003;

interface Span {
  readonly node: EmulatedNode;
  /** Identifies the run of QEMU. */
  readonly initPid: number;
  readonly since: number;
}

export class MountWatch {
  /** The node of each mount, oldest first. */
  readonly mounts: NodeName[] = [];
  /** One line for each mount that began while another node had the disk. */
  readonly conflicts: string[] = [];
  private spans: readonly Span[] = [];

  private constructor(private readonly nodes: readonly EmulatedNode[]) {}

  /** Replaces mount(8) and umount(8) on the nodes with scripts that report the ext4 file system on `directory`. */
  static async start(nodes: readonly EmulatedNode[], directory: string): Promise<MountWatch> {
    const watch = new MountWatch(nodes);
    const server = createServer((socket) => {
      const lines = createInterface({ input: socket }).on("error", () => undefined); // a power cut
      lines.once("line", (line) => {
        watch.record(line);
        socket.end("go on\n");
      });
    });
    server.listen(PORT, CONTROL_ADDRESS).unref();
    const install = `
      mkdir /usr/lib/lab
      mv /usr/bin/{mount,umount} /usr/lib/lab
      cat >/usr/bin/mount <<'END'\n${wrapper(directory)}END
      chmod +x /usr/bin/mount
      ln /usr/bin/{mount,umount}
      sync`;
    await Promise.all(nodes.map((node) => node.sh(install)));
    return watch;
  }

  private record(line: string): void {
    const [name, event] = line.split(" ");
    const node = this.nodes.find((each) => each.name === name);
    if (!node?.machine.powered) return;
    this.spans = this.spans.filter((span) => span.node !== node && kernelRuns(span));
    if (event !== "mounts") return;
    this.conflicts.push(...this.spans.map((span) => `${name} has mounted the disk while ${span.node.name} had it`));
    this.mounts.push(node.name);
    this.spans = [...this.spans, { node, initPid: node.machine.initPid, since: monotonicMs() }];
  }
}

/** A machine is `powered` until QEMU has been reaped. */
function kernelRuns({ node, initPid, since }: Span): boolean {
  return node.machine.powered && node.machine.initPid === initPid && !node.eventSince(since, "RESET");
}

/** The shared disk is vdc. Its directory in sysfs outlasts a lazy unmount, and a mount in another namespace. */
function wrapper(directory: string): string {
  return `#!/bin/bash -e
program=\${0##*/}
report() { exec 3<>/dev/tcp/${CONTROL_ADDRESS}/${PORT}; echo "$HOSTNAME $1" >&3; read -r <&3; }
[[ $* = *${directory}* ]] || exec /usr/lib/lab/$program "$@"
[ $program = umount ] || report mounts
/usr/lib/lab/$program "$@"
[ -e /sys/fs/ext4/vdc ] || report has-unmounted
`;
}
