/** A lab node that boots Debian with systemd. Quorate is not installed until `installPackage` is called. */
import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import { ClusterNode } from "../cluster/cluster-node.js";
import { type CommandResult, LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { PROJECT, type Program } from "../common/project.js";
import type { Machine } from "../namespaces/machine.js";
import { SHARED_DIRECTORY, type SharedPaths, systemdInit } from "./init.js";

export const PACKAGE_NAME = "quorate.deb";

const TIMEOUT_MS: Millis = 180_000;
const POLL_MS: Millis = 100;

/** The lab has no console and no mirror. */
const MASKED_UNITS = [
  "console-getty.service",
  "getty-static.service",
  "getty@.service",
  "apt-daily.timer",
  "apt-daily-upgrade.timer",
];

export class SystemdNode extends ClusterNode {
  /** How often the machine has booted, for any reason. */
  boots = 0;

  constructor(machine: Machine, paths: SharedPaths) {
    super(machine);
    machine.init = systemdInit(machine, paths);
    machine.boot = async () => {
      this.boots++;
    };
    this.customizeImage();
  }

  /** Runs a script with `sh -e` and returns its output. Rejects on a non-zero exit code. */
  sh(script: string, input = ""): Promise<string> {
    return this.machine.runOrFail(["sh", "-ec", script], { input, timeoutMs: TIMEOUT_MS });
  }

  command(program: Program, ...args: readonly string[]): Promise<CommandResult> {
    return this.machine.run([program, ...args]);
  }

  /** Creates missing directories. After writing a unit, run `systemctl daemon-reload`. */
  async writeFile(path: string, text: string): Promise<void> {
    await this.sh(`mkdir -p '${dirname(path)}'; cat >'${path}'`, text);
  }

  /** Installs the package. If it is installed already, dpkg performs all steps of an upgrade. */
  async installPackage(file = join(SHARED_DIRECTORY, PACKAGE_NAME)): Promise<void> {
    await this.sh(`dpkg --install '${file}'`);
  }

  /** Runs `systemctl reboot`, and waits until the next boot is complete. */
  async reboot(): Promise<void> {
    const { boots } = this;
    await this.requestShutdown("reboot");
    await this.waitUntil("rebooted", () => this.boots > boots);
    await this.waitUntilBooted();
  }

  /** Runs `systemctl poweroff`, and waits until the machine is off. */
  async powerOff(): Promise<void> {
    await this.requestShutdown("poweroff");
    await this.waitUntil("powered off", () => !this.machine.powered);
  }

  async powerOn(): Promise<void> {
    await this.machine.powerOn();
    await this.waitUntilBooted();
  }

  /** Waits until systemd has finished starting units, whether or not all of them succeeded. */
  waitUntilBooted(): Promise<void> {
    return this.waitUntil("booted", async () => {
      if (!this.machine.alive) return false;
      const { stdout } = await this.machine.run(["systemctl", "is-system-running", "--wait"]);
      return /^(running|degraded)$/m.test(stdout);
    });
  }

  /** Runs `journalctl` on the node's journal, which covers all of its boots. */
  journalctl(...args: readonly string[]): Promise<string> {
    return this.machine.runOrFail(["journalctl", "--no-pager", "--quiet", ...args]);
  }

  private async requestShutdown(action: "reboot" | "poweroff"): Promise<void> {
    const { code, stderr } = await this.machine.run(["systemctl", action]);
    // A fast shutdown kills systemctl itself.
    if (code !== 0 && code < 128) throw new LabError(`systemctl ${action} failed on ${this.name}: ${stderr.trim()}`);
  }

  private async waitUntil(state: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    for (const deadline = monotonicMs() + TIMEOUT_MS; monotonicMs() < deadline; await delay(POLL_MS)) {
      if (await condition()) return;
    }
    const log = this.machine.alive ? await this.journalctl("--lines=60", "--output=cat") : "it is off";
    throw new LabError(`${this.name} has not ${state} within ${TIMEOUT_MS / 1000} s:\n${log}`);
  }

  /** Writes to the overlay's upper directory, which is allowed only while the overlay is not mounted. */
  private customizeImage(): void {
    const { name, addresses, disk } = this.machine;
    const create = (path: string) => {
      const file = join(disk, "root", path);
      mkdirSync(dirname(file), { recursive: true });
      return file;
    };
    const interfaces = addresses.map(
      (address, link) => `auto eth${link}\niface eth${link} inet static\n  address ${address}/24\n`,
    );
    writeFileSync(create("etc/network/interfaces"), ["auto lo\niface lo inet loopback\n", ...interfaces].join(""));
    writeFileSync(create("etc/hostname"), `${name}\n`);
    writeFileSync(create("etc/hosts"), `127.0.0.1 localhost\n127.0.1.1 ${name}\n`);
    writeFileSync(create("etc/resolv.conf"), "");
    writeFileSync(create("etc/machine-id"), `${randomUUID().replaceAll("-", "")}\n`);
    writeFileSync(create("etc/dpkg/dpkg.cfg.d/lab"), "force-unsafe-io\n");
    writeFileSync(create("usr/sbin/fence_lab"), readFileSync(join(PROJECT, "resource-agents/fence_lab")), {
      mode: 0o755,
    });
    for (const unit of MASKED_UNITS) symlinkSync("/dev/null", create(`etc/systemd/system/${unit}`));
  }
}
