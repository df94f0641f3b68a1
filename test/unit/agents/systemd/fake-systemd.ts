/**
 * A fake systemd on a private bus. Implements LoadUnit, StartUnit, StopUnit, ReloadUnit, Reload, JobRemoved and unit
 * properties (org.freedesktop.systemd1(5)).
 *
 * An active unit runs a real process. When that dies the unit fails, or restarts if its plan says so and no loaded
 * drop-in forbids it.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createClient, type MessageBus } from "dbus-native";

const SYSTEMD = "org.freedesktop.systemd1";
const MANAGER_PATH = "/org/freedesktop/systemd1";

export interface UnitPlan {
  /** `never-done` is a unit of Type=oneshot without a timeout. `slow` stays within its timeout. */
  readonly start?: "fails" | "slow" | "never-done" | "runs-nothing";
  readonly reload?: "fails";
  /** `never-done` survives SIGKILL. `slow` lasts until the test kills the process. `gives-up` leaves it running. */
  readonly stop?: "never-done" | "slow" | "gives-up";
  /** Delay before the fake notices that the process has exited. */
  readonly exitNoticeDelayMs?: number;
  /** Like `Restart=always`. */
  readonly restarts?: true;
}

interface FakeSystemdOptions {
  readonly address: string;
  readonly units: Readonly<Record<string, UnitPlan>>;
  /** The directory of runtime drop-ins. */
  readonly runtimeUnits: string;
}

export class FakeSystemd {
  /** `start web.service`, `stop web.service`, `reload`, in order. */
  readonly calls: string[] = [];
  private readonly units = new Map<string, FakeUnit>();
  private lastJob = 0;

  private constructor(
    private readonly bus: MessageBus,
    private readonly options: FakeSystemdOptions,
  ) {}

  static async open(options: FakeSystemdOptions): Promise<FakeSystemd> {
    const bus = createClient({ busAddress: options.address, authMethods: ["EXTERNAL"] });
    // Some tests kill the bus on purpose.
    bus.connection.on("error", () => undefined);
    const systemd = new FakeSystemd(bus, options);
    systemd.exportManager();
    await bus.requestName(SYSTEMD, 0);
    return systemd;
  }

  unit(name: string): FakeUnit {
    const known = this.units.get(name);
    if (known) return known;
    const unit = new FakeUnit(name, this.options.units[name], this.options.runtimeUnits, (job, result) => {
      this.bus.sendSignal(MANAGER_PATH, `${SYSTEMD}.Manager`, "JobRemoved", "uoss", [job, jobPath(job), name, result]);
    });
    this.units.set(name, unit);
    this.exportUnit(unit);
    return unit;
  }

  /** Disconnects from the bus but leaves the units running, like `systemctl daemon-reexec`. */
  async leave(): Promise<void> {
    await this.bus.close();
  }

  async close(): Promise<void> {
    for (const unit of this.units.values()) unit.end();
    await this.leave();
  }

  private exportManager(): void {
    const manager = {
      LoadUnit: (name: string) => {
        if (name.includes("@."))
          throw dbusError("org.freedesktop.DBus.Error.InvalidArgs", `${name} has no instance name`);
        return this.unit(name).path;
      },
      StartUnit: (name: string) => this.queue("start", name),
      StopUnit: (name: string) => this.queue("stop", name),
      ReloadUnit: (name: string) => this.queue("reload", name),
      GetUnitProcesses: (name: string) => (this.unit(name).MainPID ? [["/", this.unit(name).MainPID, "sleep"]] : []),
      Subscribe: () => null,
      Reload: () => {
        this.calls.push("reload");
        for (const unit of this.units.values()) unit.read();
        return null;
      },
    };
    const job = ["ss", "o"];
    const jobs = { StartUnit: job, StopUnit: job, ReloadUnit: job };
    const queries = { LoadUnit: ["s", "o"], GetUnitProcesses: ["s", "a(sus)"] };
    const methods = { ...queries, ...jobs, Subscribe: ["", ""], Reload: ["", ""] };
    this.bus.exportInterface(manager, MANAGER_PATH, { name: `${SYSTEMD}.Manager`, methods } as never);
  }

  private exportUnit(unit: FakeUnit): void {
    const texts = { Description: "s", LoadState: "s", ActiveState: "s", SubState: "s" };
    const properties = { ...texts, Job: "(uo)", NeedDaemonReload: "b", ActiveEnterTimestampMonotonic: "t" };
    this.bus.exportInterface(unit, unit.path, { name: `${SYSTEMD}.Unit`, properties } as never);
    const service = { MainPID: "u", Result: "s", Type: "s", TimeoutStartUSec: "t", TimeoutStopUSec: "t" };
    this.bus.exportInterface(unit, unit.path, { name: `${SYSTEMD}.Service`, properties: service } as never);
    this.bus.exportInterface(unit, unit.path, { name: `${SYSTEMD}.Socket`, properties: { Accept: "b" } } as never);
  }

  private queue(action: "start" | "stop" | "reload", name: string): string {
    this.calls.push(`${action} ${name}`);
    if (!this.options.units[name]) throw dbusError(`${SYSTEMD}.NoSuchUnit`, `Unit ${name} not found.`);
    const id = ++this.lastJob;
    this.unit(name).begin(action, id);
    return jobPath(id);
  }
}

/** Property names are systemd's. */
class FakeUnit {
  readonly path: string;
  ActiveState = "inactive";
  SubState = "dead";
  Result = "success";
  ActiveEnterTimestampMonotonic = 0;
  readonly Accept = false;
  readonly TimeoutStartUSec = 2n ** 64n - 1n;
  readonly TimeoutStopUSec = 900_000_000;
  private job = 0;
  private process: ChildProcess | undefined;
  private loadedDropIn = "";

  constructor(
    private readonly name: string,
    private readonly plan: UnitPlan | undefined,
    private readonly runtimeUnits: string,
    private readonly jobRemoved: (job: number, result: string) => void,
  ) {
    this.path = `${MANAGER_PATH}/unit/${name.replace(/[^A-Za-z0-9]/g, (char) => `_${char.charCodeAt(0).toString(16)}`)}`;
    this.read();
  }

  get Description(): string {
    return `The unit ${this.name}`;
  }

  get Type(): string {
    return this.plan?.start === "never-done" ? "oneshot" : "notify";
  }

  get LoadState(): string {
    return this.plan ? "loaded" : "not-found";
  }

  get Job(): readonly [number, string] {
    return this.job === 0 ? [0, "/"] : [this.job, jobPath(this.job)];
  }

  get NeedDaemonReload(): boolean {
    return this.onDisk() !== this.loadedDropIn;
  }

  get MainPID(): number {
    return this.process?.pid ?? 0;
  }

  read(): void {
    this.loadedDropIn = this.onDisk();
  }

  begin(action: "start" | "stop" | "reload", job: number): void {
    if (this.job !== 0) this.finishJob("canceled");
    this.job = job;
    if (action === "start") this.start();
    else if (action === "stop") this.stop();
    else setImmediate(() => this.finishJob(this.plan?.reload === "fails" ? "failed" : "done"));
  }

  /** Signals the unit's process. */
  kill(signal: NodeJS.Signals): void {
    this.process?.kill(signal);
  }

  end(): void {
    this.process?.removeAllListeners("exit");
    this.kill("SIGKILL");
  }

  /** Runs the first half of `systemctl restart`. `finishStart` runs the second. */
  beginRestart(job: number): void {
    this.end();
    this.job = job;
    this.setState("inactive", "dead");
  }

  /** Completes a start that was planned to hang. */
  finishStart(): void {
    this.run();
    this.finishJob("done");
  }

  private start(): void {
    if (this.ActiveState === "active") this.finishJob("done");
    else this.activate();
  }

  private activate(): void {
    this.setState("activating", "start");
    if (this.plan?.start === "never-done" || this.plan?.start === "slow") return;
    // The client may see the job finish before or after the reply.
    setImmediate(() => {
      if (this.plan?.start === "fails") this.setState("failed", "failed", "exit-code");
      else if (this.plan?.start === "runs-nothing") this.setState("inactive", "dead");
      else this.run();
      this.finishJob(this.plan?.start === "fails" ? "failed" : "done");
    });
  }

  private stop(): void {
    if (this.plan?.stop === "gives-up") {
      this.setState("failed", "failed", "timeout");
      this.finishJob("done");
    } else if (this.process) {
      this.setState("deactivating", this.plan?.stop === "never-done" ? "stop-sigkill" : "stop-sigterm");
      if (!this.plan?.stop) this.kill("SIGTERM");
    } else {
      this.setState("inactive", "dead");
      this.finishJob("done");
    }
  }

  private run(): void {
    this.process = spawn("sleep", ["infinity"], { stdio: "ignore" });
    this.process.once("exit", () => setTimeout(() => this.died(), this.plan?.exitNoticeDelayMs ?? 0));
    this.ActiveEnterTimestampMonotonic++;
    this.setState("active", "running");
  }

  private died(): void {
    this.process = undefined;
    if (this.ActiveState === "deactivating") {
      this.setState("inactive", "dead");
      this.finishJob("done");
    } else if (this.plan?.restarts && !this.loadedDropIn.includes("Restart=no")) this.run();
    else this.setState("failed", "failed", "signal");
  }

  private setState(active: string, sub: string, result = "success"): void {
    this.ActiveState = active;
    this.SubState = sub;
    this.Result = result;
  }

  private finishJob(result: string): void {
    const { job } = this;
    this.job = 0;
    if (job !== 0) this.jobRemoved(job, result);
  }

  private onDisk(): string {
    try {
      return readFileSync(join(this.runtimeUnits, `${this.name}.d`, "~quorate-restart.conf"), "utf8");
    } catch {
      return "";
    }
  }
}

function jobPath(job: number): string {
  return `${MANAGER_PATH}/job/${job}`;
}

function dbusError(dbusName: string, message: string): Error {
  return Object.assign(new Error(message), { dbusName });
}
