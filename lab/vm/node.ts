/**
 * The nodes of the VM lab. Both kinds have the same Debian root file system, with Quorate installed.
 *
 * An emulated node has its own kernel, page cache, clocks and watchdog, but is about 20 times slower. A native node runs
 * on the host's kernel. Never run `sbd watch` or mount a damaged file system there.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Millis } from "../../src/core/model/duration.js";
import { ClusterNode } from "../cluster/cluster-node.js";
import { type CommandResult, LabError } from "../common/command.js";
import type { Program } from "../common/project.js";
import type { Machine } from "../namespaces/machine.js";
import { ENTER_ROOT_SCRIPT, PATH } from "../systemd/init.js";
import { vmImage } from "./image.js";

/** Only detects a hang. */
export const VM_TIMEOUT_MS: Millis = 400_000;
/** The lab's own address on the nodes' second link, which carries commands and the writer's reports. */
export const CONTROL_ADDRESS = "198.18.1.1";
/** The path of `VmClusterSettings.sharedDisk` on every node. */
export const SHARED_DISK = "/dev/disk/by-id/shared";

export abstract class VmNode extends ClusterNode {
  /** Runs a script with `bash -e`. */
  abstract run(script: string): Promise<CommandResult>;

  /** Resolves once the node accepts commands. */
  abstract waitUntilBooted(): Promise<void>;

  /** Runs a script with `bash -e` and returns its output. Rejects on a non-zero exit code. */
  async sh(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.run(script);
    if (code !== 0) throw new LabError(`${this.name}: exit code ${code} from: ${script}\n${stdout}${stderr}`);
    return stdout;
  }

  command(program: Program, ...args: readonly string[]): Promise<CommandResult> {
    return this.run([program, ...args].map(quote).join(" "));
  }

  /** Writes a file on the node, and syncs it to disk. */
  async writeFile(path: string, text: string): Promise<void> {
    await this.sh(`printf %s ${quote(text)} >${quote(path)}; sync ${quote(path)}`);
  }

  async powerOn(): Promise<void> {
    await this.machine.powerOn();
    await this.waitUntilBooted();
  }
}

export class NativeNode extends VmNode {
  /** `sharedDisk` is a block device of the host. */
  constructor(machine: Machine, powerDirectory: string, sharedDisk: string | undefined) {
    super(machine);
    const shared = join(machine.disk, "shared");
    mkdirSync(shared);
    const linkDisk = `mkdir -p /dev/disk/by-id; mknod ${SHARED_DISK} b $number`;
    machine.init = {
      script: `
        ${sharedDisk ? `number=$(stat -c '0x%t 0x%T' ${sharedDisk})` : ""}
        ${ENTER_ROOT_SCRIPT}
        ${sharedDisk ? linkDisk : ""}
        exec setpriv --bounding-set=-sys_time,-sys_module,-sys_boot env -i /usr/local/sbin/lab-init`,
      env: {
        PATH,
        HOME: "/root",
        NODE_OPTIONS: "",
        LAB_DISK: machine.disk,
        LAB_IMAGE: `${vmImage()}/layer:${vmImage()}/base`,
        LAB_SHARED: shared,
        LAB_POWER: powerDirectory,
      },
    };
  }

  run(script: string): Promise<CommandResult> {
    return this.machine.run(["bash", "-ec", script], { timeoutMs: VM_TIMEOUT_MS });
  }

  async waitUntilBooted(): Promise<void> {
    await this.sh("until [ -e /dev/stderr ]; do sleep 0.05; done");
  }
}

export function quote(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}
