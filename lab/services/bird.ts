/** BIRD on a lab machine. It starts at every boot, and has Debian's default control socket. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import { LabError } from "../common/command.js";
import type { Machine } from "../namespaces/machine.js";

/** A late BFD packet ends the session, so BIRD runs at real-time priority where the host permits that. */
const LAUNCH_SCRIPT = `
mkdir -p /run/bird || exit 1
! chrt --rr 1 true 2>/dev/null || exec chrt --rr 1 "$@"
exec "$@"
`;

/** Returns why BIRD cannot run on this host, or undefined if it can. */
export function whyBirdUnavailable(): string | undefined {
  const isMissing = spawnSync("bird", ["--version"]).error !== undefined;
  return isMissing ? "bird not found (on Debian, run as root: apt-get install bird2)" : undefined;
}

export class Bird {
  private exited: Promise<unknown> = Promise.resolve();

  private constructor(
    readonly machine: Machine,
    readonly configFile: string,
  ) {}

  /** Starts BIRD on a running machine. Rejects if the configuration is invalid. */
  static async install(machine: Machine, configFile: string): Promise<Bird> {
    const reason = whyBirdUnavailable();
    if (reason) throw new LabError(reason);
    await machine.runOrFail(["bird", "-p", "-c", configFile]);
    const bird = new Bird(machine, configFile);
    const { boot } = machine;
    machine.boot = async () => {
      await boot();
      bird.start();
    };
    bird.start();
    return bird;
  }

  /** Starts BIRD, without waiting for the control socket. The log is bird.log on the machine's disk. */
  start(): void {
    const log = openSync(join(this.machine.disk, "bird.log"), "a");
    const argv = ["sh", "-c", LAUNCH_SCRIPT, "launch", "bird", "-f", "-c", this.configFile];
    this.exited = once(this.machine.spawn(argv, ["ignore", log, log]), "exit");
    closeSync(log);
  }

  /** Stops BIRD and waits for it to exit. `SIGTERM` closes the sessions in order, and `SIGKILL` simulates a crash. */
  async stop(signal: "SIGTERM" | "SIGKILL" = "SIGTERM"): Promise<void> {
    if (this.machine.signalByName("bird", signal) === 0)
      throw new LabError(`BIRD is not running on ${this.machine.name}`);
    await this.exited;
  }

  /** Runs birdc and returns its output, which is empty if BIRD does not respond. */
  async command(...words: readonly string[]): Promise<string> {
    return (await this.machine.run(["birdc", ...words])).stdout;
  }
}
