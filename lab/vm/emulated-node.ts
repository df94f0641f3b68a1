/**
 * A node that runs Debian's kernel in QEMU, without KVM.
 *
 * QEMU is the only program of an ordinary lab machine, whose interfaces are bridged to the guest. The lab's power switch
 * and network faults therefore apply as usual. A power cut kills QEMU, which loses the guest's page cache but keeps all
 * that the guest has sent to its disks, flushed or not. An unplugged guest keeps its carrier.
 */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { type CommandResult, LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { type Machine, macAddress } from "../namespaces/machine.js";
import { type Architecture, vmImage } from "./image.js";
import { quote, VM_TIMEOUT_MS, VmNode } from "./node.js";

export interface EmulationSettings {
  /** Default x64. An arm64 guest has no systemd, and Quorate is not installed yet (scripts/vm-arm64-image.sh). */
  readonly architecture?: Architecture;
  /** Boot systemd instead of lab-init. That takes several times as long. */
  readonly systemd?: boolean;
  /** Enable the kernel's auditing, which slows every system call. The test starts auditd. */
  readonly audit?: boolean;
  /** The timeout of the emulated i6300esb watchdog, in seconds; default 30. */
  readonly watchdogSeconds?: number;
  /** A block device of the host. */
  readonly sharedDisk?: string | undefined;
}

/** An event of QEMU's machine protocol (QMP), such as WATCHDOG or RESET, with its monotonic time. */
export interface QemuEvent {
  readonly name: string;
  readonly at: number;
}

const SHELL_PORT = 7000;
const END_OF_OUTPUT = "\u001e";
const EXIT_DISCONNECTED = 255;

/** They turn off protections that are slow to emulate. */
const KERNEL_OPTIONS =
  "quiet panic=0 net.ifnames=0 mitigations=off norandmaps nokaslr init_on_alloc=0 lsm=capability " +
  "tsc=reliable no_timer_check cryptomgr.notests";

/** Pointer authentication, which the newer arm64 models have, is slow to emulate. */
const MACHINES = {
  x64: { qemu: "qemu-system-x86_64 -machine pc -cpu Westmere", console: "ttyS0" },
  arm64: { qemu: "qemu-system-aarch64 -machine virt -cpu cortex-a72", console: "ttyAMA0" },
};

/** The guest takes over the machine's IP and MAC addresses. */
const PREPARE_SCRIPT = `
set -e
for link in 0 1; do
  ip address flush dev eth$link
  ip link set eth$link address 02:ff:00:00:0$link:$LAB_HOST
  ip link add br$link up type bridge
  ip tuntap add tap$link mode tap
  ip link set tap$link master br$link up
  ip link set eth$link master br$link
done
cd "$LAB_DISK"
[ -e root.qcow2 ] || qemu-img create -q -f qcow2 -F raw -b "$LAB_IMAGE/root.img" root.qcow2
[ -e data.img ] || truncate -s 64M data.img
rm -f qmp
echo up
exec </dev/null >&2
`;

export class EmulatedNode extends VmNode {
  /** The events of all boots, oldest first. */
  readonly events: QemuEvent[] = [];
  private monitor: Socket | undefined;

  constructor(machine: Machine, settings: EmulationSettings) {
    super(machine);
    const host = machine.address.split(".")[3] ?? "";
    const qemu = qemuCommand(machine, host, settings).map(quote).join(" ");
    machine.init = {
      // Linux shares the CPU among sessions first. In one session, all guests together would get the share of one program.
      script: `${PREPARE_SCRIPT}\nsetsid --wait ${qemu}`,
      env: { LAB_DISK: machine.disk, LAB_IMAGE: vmImage(settings.architecture), LAB_HOST: host },
    };
    machine.boot = () => this.openMonitor();
  }

  /**
   * Runs a shell script in the guest, and returns its result. Standard error is part of `stdout`. The exit code is 255
   * if the guest does not answer.
   */
  run(script: string): Promise<CommandResult> {
    const socket = connect({ host: this.machine.addresses[1] ?? "", port: SHELL_PORT, timeout: 3000 });
    let output = "";
    return new Promise((resolve) => {
      const finish = (code: number, stderr = "") => {
        socket.destroy();
        resolve({ code, stdout: output.split(END_OF_OUTPUT, 1).join(), stderr });
      };
      socket.once("connect", () => socket.setTimeout(VM_TIMEOUT_MS).write(`${script}\0`));
      socket.setEncoding("utf8").on("data", (text: string) => {
        output += text;
        const code = output.split(END_OF_OUTPUT)[1];
        if (code?.endsWith("\n")) finish(Number(code));
      });
      socket.on("error", ({ message }) => finish(EXIT_DISCONNECTED, message));
      for (const event of ["timeout", "end"]) socket.once(event, () => finish(EXIT_DISCONNECTED, "no answer"));
    });
  }

  async waitUntilBooted(): Promise<void> {
    for (const deadline = monotonicMs() + VM_TIMEOUT_MS; monotonicMs() < deadline; await delay(500)) {
      if ((await this.run("true")).code === 0) return;
    }
    throw new LabError(`${this.name} has not booted: see ${join(this.machine.disk, "console.log")}`);
  }

  /**
   * Pauses the guest, and resolves with the monotonic time. As with `virsh suspend`, its clocks, kernel timers and
   * watchdog stop.
   */
  pause(): Promise<number> {
    return this.execute("stop", "STOP");
  }

  resume(): Promise<number> {
    return this.execute("cont", "RESUME");
  }

  /** Returns the first QEMU event with this name since a monotonic time, if there is one. */
  eventSince(since: number, name: string): QemuEvent | undefined {
    return this.events.find((event) => event.name === name && event.at >= since);
  }

  private async execute(command: string, eventName: string): Promise<number> {
    const since = monotonicMs();
    this.monitor?.write(`${JSON.stringify({ execute: command })}\n`);
    for (; monotonicMs() < since + VM_TIMEOUT_MS; await delay(5)) {
      const event = this.eventSince(since, eventName);
      if (event) return event.at;
    }
    throw new LabError(`QEMU of ${this.name} has not executed ${command}`);
  }

  private async openMonitor(): Promise<void> {
    for (const deadline = monotonicMs() + VM_TIMEOUT_MS; monotonicMs() < deadline; await delay(100)) {
      const socket = connect(join(this.machine.disk, "qmp"));
      if (!(await once(socket, "connect").catch(() => undefined))) {
        if (this.machine.alive) continue;
        break;
      }
      socket.write(`${JSON.stringify({ execute: "qmp_capabilities" })}\n`);
      createInterface({ input: socket })
        .on("error", () => undefined) // a power cut
        .on("line", (line) => {
          const { event } = JSON.parse(line) as { event?: string };
          if (event) this.events.push({ name: event, at: monotonicMs() });
        });
      this.monitor = socket;
      return;
    }
    throw new LabError(`QEMU has not started: see ${join(this.machine.disk, "console.log")}`);
  }
}

function qemuCommand({ name, addresses }: Machine, host: string, settings: EmulationSettings): string[] {
  const { architecture = "x64", systemd, audit = false, watchdogSeconds = 30, sharedDisk } = settings;
  const init = systemd ? "/usr/lib/systemd/systemd" : "/usr/local/sbin/lab-init";
  const identity = `hostname=${name} LAB_HOST=${host} LAB_INIT=${init} LAB_WATCHDOG=${watchdogSeconds}`;
  const disk = (id: string, options: string) => [
    ...["-drive", `if=none,id=${id},${options}`],
    ...["-device", `virtio-blk-pci,drive=${id},serial=${id}`],
  ];
  return [
    ...`${MACHINES[architecture].qemu} -nodefaults -display none -accel tcg -smp 1 -m 1024`.split(" "),
    ...["-kernel", join(vmImage(architecture), "vmlinuz"), "-initrd", join(vmImage(architecture), "initrd")],
    ...["-append", `console=${MACHINES[architecture].console} ${KERNEL_OPTIONS} audit=${Number(audit)} ${identity}`],
    // A flush would only wait for the host's disk: the host's page cache survives a power cut of the guest.
    ...disk("root", "file=root.qcow2,cache=unsafe"),
    ...disk("data", "file=data.img,format=raw,cache=unsafe"),
    ...(sharedDisk ? disk("shared", `file=${sharedDisk},format=raw,cache=none,file.locking=off`) : []),
    ...addresses.flatMap((address, link) => [
      ...["-netdev", `tap,id=net${link},ifname=tap${link},script=no,downscript=no`],
      ...["-device", `virtio-net-pci,netdev=net${link},romfile=,mac=${macAddress(address)}`],
    ]),
    ..."-device virtio-rng-pci -device i6300esb -action watchdog=reset".split(" "),
    ..."-serial stdio -qmp unix:qmp,server=on,wait=off".split(" "),
  ];
}
