/**
 * Queries, starts, stops and reloads systemd units (org.freedesktop.systemd1(5)).
 *
 * A job counts as finished only when the unit has no job and is not in a transitional state. The JobRemoved signal
 * merely triggers an immediate check, and the state is polled every second anyway. So a lost or forged signal cannot
 * produce a wrong result.
 *
 * systemd applies TimeoutStartSec and TimeoutStopSec to each step of a job, and a service may ask for more time
 * (systemd.service(5)). So the total cannot be computed. Instead, a wait tells its TimeLimit while systemd works on the unit.
 */
import { EventEmitter } from "node:events";
import { basename } from "node:path";
import { jobLimitMs, type UnitTimeouts } from "../../core/cib/operations/unit-timeouts.js";
import type { Millis } from "../../core/model/duration.js";
import { timerDelay } from "../../core/model/timer-delay.js";
import { DAEMON_UNIT, JobOrder } from "./job-order.js";
import type { ServiceProperties } from "./service-command.js";
import { BusFailure, SystemdBus, withDeadline } from "./systemd-bus.js";
import type { TimeLimit } from "./time-limit.js";
import { parseRelations, type UnitRelations } from "./unit-relations.js";

const POLL_INTERVAL_MS = 1000;
const MIN_POLL_INTERVAL_MS = 20;
/** Enough for a machine with thousands of units. */
const RELOAD_TIMEOUT_MS = 90_000;
/** Bounds the loop if the unit's files keep changing. */
const MAX_RELOADS = 3;
/** The substates in which the unit has had its time, or has failed already. */
const GIVEN_UP = /sigkill|auto-restart/;
/** Columns in the reply to ListUnitsByPatterns. */
const LISTED_STATE = 3;
const LISTED_JOB = 7;
const INFINITE_MICROSECONDS = 2n ** 64n - 1n;

export interface UnitState {
  /** The object path, which is the same for all names of the unit. */
  readonly path: string;
  readonly description: string;
  /** `loaded`, `not-found`, `masked`, `bad-setting`, `error`... */
  readonly load: string;
  /** `active`, `reloading`, `inactive`, `failed`, `activating`, `deactivating`... */
  readonly active: string;
  /** SubState: `running`, `start-pre`, `auto-restart`... */
  readonly sub: string;
  /** UnitFileState: `enabled`, `disabled`, `static`, `masked`... */
  readonly fileState: string;
  readonly hasJob: boolean;
  /** 0 if there is none. */
  readonly jobId: number;
  /** The units that this one is ordered after, and before. */
  readonly after: readonly string[];
  readonly before: readonly string[];
  /** The units that are stopped together with this one. */
  readonly dependents: readonly string[];
  /** The unit's files have changed since systemd read them. */
  readonly needsReload: boolean;
  /** The file names of the drop-ins that systemd has read. */
  readonly dropIns: readonly string[];
  /** The paths in its AssertPathExists= settings, without those that a later drop-in has reset. */
  readonly assertedPaths: readonly string[];
  /** When the unit last became active, in microseconds since the boot. A reload does not change it. */
  readonly activatedAt: number;
  /** The result of the unit's Condition settings at its last start. `untested` if systemd has not tried to start it. */
  readonly conditions: "met" | "unmet" | "untested";
  readonly relations: UnitRelations;
}

/** The part of a unit's state that systemd can report without reading a file. */
export interface UnitSummary extends Pick<UnitState, "path" | "load" | "active" | "sub"> {
  /** `start`, `stop`, `restart`, `reload`... Empty if there is no job. */
  readonly jobType: string;
}

export interface JobOutcome {
  readonly state: UnitState;
  /** False if the deadline has passed. */
  readonly finished: boolean;
  /** `done`, `failed`, `timeout`, `dependency`, `canceled`...; undefined if no signal was received. */
  readonly result: string | undefined;
}

/** Properties that only service units have. */
export interface ServiceState {
  /** 0 if there is none. */
  readonly mainPid: number;
  /** `success`, `exit-code`, `signal`, `timeout`, `start-limit-hit`... */
  readonly result: string;
  /** A stop is meant to leave other processes than the main one running (KillMode). */
  readonly leavesProcesses: boolean;
  readonly timeouts?: UnitTimeouts;
  /** The setting by which systemd restarts the service, such as `Restart=always`. Absent if it never does. */
  readonly restartSetting?: string;
  /** The path in PIDFile=. */
  readonly pidFile?: string;
  /**
   * A `daemon` keeps running. A `task` has Type=oneshot, and a `script` also has RemainAfterExit. An `empty` service
   * remains active after it has run nothing but `true`.
   */
  readonly kind?: "daemon" | "task" | "script" | "empty";
}

const NO_SERVICE: ServiceState = { mainPid: 0, result: "", leavesProcesses: true };

type Properties = Readonly<Record<string, unknown>>;

/** Returns whether the unit is neither activating nor deactivating. A job may still be queued. */
function isSteady({ active }: UnitState): boolean {
  return active !== "activating" && active !== "deactivating";
}

/** Returns whether the unit is not running. A job may still be queued. */
export function isDown({ active }: UnitState): boolean {
  return active === "inactive" || active === "failed" || active === "maintenance";
}

export function isIdle(state: UnitState): boolean {
  return !state.hasJob && isSteady(state);
}

export class SystemdUnits {
  private readonly events = new EventEmitter().setMaxListeners(0);
  private readonly bus = new SystemdBus({
    jobRemoved: (unit, result) => this.events.emit(`removed ${unit}`, result),
    lost: () => this.events.emit("lost"),
  });
  private reloading: Promise<unknown> | undefined;

  close(): void {
    this.bus.close();
  }

  async summary(unit: string, deadline: number): Promise<UnitSummary> {
    const rows = await this.bus.call({ member: "ListUnitsByNames", signature: "as", body: [[unit]] }, deadline);
    const [, , load = "not-found", active = "", sub = "", , path = "", , jobType = ""] = (rows as string[][])[0] ?? [];
    return { path, load, active, sub, jobType };
  }

  /** Returns the main process of the service with this object path, or 0. */
  async mainPid(path: string, deadline: number): Promise<number> {
    return Number(await this.bus.property(path, "Service", "MainPID", deadline));
  }

  /** Returns the cgroup of the unit with this object path. It is empty unless the unit is a service that runs. */
  async controlGroup(path: string, deadline: number): Promise<string> {
    return isService(path) ? String(await this.bus.property(path, "Service", "ControlGroup", deadline)) : "";
  }

  /** Returns the units that are `PartOf=` the unit with this object path. */
  async consistsOf(path: string, deadline: number): Promise<readonly string[]> {
    return (await this.bus.property(path, "Unit", "ConsistsOf", deadline)) as string[];
  }

  serviceProperties(path: string, deadline: number): Promise<ServiceProperties> {
    return this.properties(path, "Service", deadline);
  }

  /**
   * Starts a unit that keeps its `Restart=`, and returns the outcome of the first attempt. Lifts its start limit first.
   */
  async startOnce(unit: string, limit: TimeLimit): Promise<JobOutcome> {
    // systemd refuses this for a unit that it has unloaded, which has no failure to reset.
    await this.bus
      .call({ member: "ResetFailedUnit", signature: "s", body: [unit] }, limit.deadline)
      .catch(() => undefined);
    return this.wait(unit, (state) => !state.hasJob || this.hasFinishedJob(state, limit), limit, "StartUnit");
  }

  async state(unit: string, deadline: number): Promise<UnitState> {
    const { path, properties } = await this.readUnit(unit, "Unit", deadline);
    return parseState(path, properties);
  }

  async service({ path }: UnitState, deadline: number): Promise<ServiceState> {
    return isService(path) ? parseService(await this.properties(path, "Service", deadline)) : NO_SERVICE;
  }

  /** Returns the results of `state` and `service`, with one call if possible. */
  async stateAndService(unit: string, deadline: number): Promise<{ state: UnitState; service: ServiceState }> {
    const { path, properties } = await this.readUnit(unit, unit.endsWith(".service") ? "all" : "Unit", deadline);
    const state = parseState(path, properties);
    return { state, service: "MainPID" in properties ? parseService(properties) : await this.service(state, deadline) };
  }

  /** Returns whether the socket unit starts an instance for each connection (Accept=yes). */
  async acceptsConnections({ path }: UnitState, deadline: number): Promise<boolean> {
    return (await this.properties(path, "Socket", deadline)).Accept === true;
  }

  /** Returns the names of the units that match the glob `pattern`, and that run or have a job. */
  async listActive(pattern: string, deadline: number): Promise<readonly string[]> {
    // Failed instances stay loaded, so clients can cause any number of them.
    const states = ["active", "reloading", "activating", "deactivating", "inactive"];
    const method = { member: "ListUnitsByPatterns", signature: "asas", body: [states, [pattern]] };
    const rows = (await this.bus.call(method, deadline)) as unknown[][];
    return rows
      .filter((row) => row[LISTED_STATE] !== "inactive" || row[LISTED_JOB] !== 0)
      .map(([name]) => String(name));
  }

  /** Returns the pids in the unit's control group. */
  async processes(unit: string, deadline: number): Promise<readonly number[]> {
    try {
      const rows = await this.bus.call({ member: "GetUnitProcesses", signature: "s", body: [unit] }, deadline);
      return (rows as [string, number][]).map(([, pid]) => pid);
    } catch (error) {
      // systemd has unloaded the unit, which it does only once the group is empty.
      if (error instanceof BusFailure && error.errorName.endsWith(".NoSuchUnit")) return [];
      throw error;
    }
  }

  /** Waits for the end of a transition that somebody else has begun. Halfway through a restart, the unit is inactive. */
  settle(unit: string, limit: TimeLimit): Promise<JobOutcome> {
    const isFinished = (state: UnitState) =>
      state.active === "inactive" || state.active === "failed" ? this.hasFinishedJob(state, limit) : isSteady(state);
    return this.wait(unit, isFinished, limit);
  }

  /** Waits for a job that systemd has queued by itself, such as a stop that another unit has passed on. */
  awaitJob(unit: string, limit: TimeLimit): Promise<JobOutcome> {
    return this.wait(unit, (state) => this.hasFinishedJob(state, limit), limit);
  }

  /** Waits until the job finishes or the deadline passes. Like `systemctl start`, replaces a conflicting job. */
  start(unit: string, limit: TimeLimit): Promise<JobOutcome> {
    return this.wait(unit, (state) => this.hasFinishedJob(state, limit), limit, "StartUnit");
  }

  stop(unit: string, limit: TimeLimit): Promise<JobOutcome> {
    const isFinished = async (state: UnitState) => {
      await this.unblockStop(unit, state, limit);
      return isIdle(state);
    };
    return this.wait(unit, isFinished, limit, "StopUnit");
  }

  /** Reloads the unit like `systemctl reload`, and returns the outcome. Rejects if the unit has no reload command. */
  reload(unit: string, limit: TimeLimit): Promise<JobOutcome> {
    return this.wait(unit, isIdle, limit, "ReloadUnit");
  }

  /** Returns whether the unit is ordered after the daemon, directly or through other units. */
  async isAfterDaemon({ after }: UnitState, deadline: number): Promise<boolean> {
    const later = new Set([DAEMON_UNIT]);
    for (const unit of later) {
      if (after.includes(unit)) return true;
      for (const next of (await this.state(unit, deadline)).before) if (next !== "shutdown.target") later.add(next);
    }
    return false;
  }

  /** Runs `daemon-reload`. */
  async reloadManager(): Promise<void> {
    await this.bus.call({ member: "Reload" }, performance.now() + RELOAD_TIMEOUT_MS);
  }

  /** Runs `daemon-reload` if the unit's files have changed. Concurrent callers share one reload. */
  async reloadIfNeeded(unit: string, deadline: number): Promise<void> {
    for (let reloads = 0; reloads < MAX_RELOADS; reloads++) {
      if (!(await this.state(unit, deadline)).needsReload) return;
      this.reloading ??= this.reloadManager().finally(() => {
        this.reloading = undefined;
      });
      await withDeadline(this.reloading, deadline);
    }
  }

  /**
   * Returns whether the unit is steady and has no job that can still run. A shutdown replaces any job by a stop job,
   * which does not run until the cluster stops the unit.
   */
  private async hasFinishedJob(state: UnitState, { deadline }: TimeLimit): Promise<boolean> {
    return isSteady(state) && (!state.hasJob || (await this.isDeadlocked(state, deadline)));
  }

  /** Returns the limit of the unit's job, or else the longest of those that it waits for. Undefined if none is running. */
  private async progressLimitMs(state: UnitState, deadline: number): Promise<Millis | undefined> {
    if (!state.hasJob) return undefined;
    const ownMs = await this.runningJobLimitMs(state, deadline);
    if (ownMs !== undefined) return ownMs;
    const limits: Millis[] = [];
    for (const other of await new JobOrder(this.bus, deadline).awaitedUnits(state.jobId)) {
      const limitMs = await this.runningJobLimitMs(await this.state(other, deadline), deadline);
      if (limitMs !== undefined) limits.push(limitMs);
    }
    return limits.length > 0 ? Math.max(...limits) : undefined;
  }

  private async runningJobLimitMs(state: UnitState, deadline: number): Promise<Millis | undefined> {
    if (GIVEN_UP.test(state.sub) || (isSteady(state) && state.active !== "reloading")) return undefined;
    const { timeouts } = await this.service(state, deadline);
    return jobLimitMs(state.active === "deactivating" ? "stop" : "start", timeouts);
  }

  private async isDeadlocked(state: UnitState, deadline: number): Promise<boolean> {
    return state.hasJob && (await new JobOrder(this.bus, deadline).isDeadlocked(state.jobId));
  }

  /** Runs a deadlocked stop job. As in any other stop, the units that depend on this one are stopped first. */
  private async unblockStop(unit: string, state: UnitState, limit: TimeLimit): Promise<void> {
    if (!(await this.isDeadlocked(state, limit.deadline))) return;
    // Stopping a target such as local-fs.target would release the jobs of unrelated units.
    const dependents = state.dependents.filter(
      (other) => state.before.includes(other) && other !== DAEMON_UNIT && !other.endsWith(".target"),
    );
    await Promise.all(dependents.map((other) => this.stop(other, limit)));
    await this.bus.call({ member: "StopUnit", signature: "ss", body: [unit, "ignore-dependencies"] }, limit.deadline);
  }

  private async wait(
    unit: string,
    isFinished: (state: UnitState) => boolean | Promise<boolean>,
    limit: TimeLimit,
    job?: string,
  ): Promise<JobOutcome> {
    using listener = new UnitListener(this.events, `removed ${unit}`);
    if (job) await this.bus.call({ member: job, signature: "ss", body: [unit, "replace"] }, limit.deadline);
    const startedAt = performance.now();
    for (;;) {
      const countBefore = listener.count;
      const state = await this.state(unit, limit.deadline);
      if (await isFinished(state)) return { state, finished: true, result: listener.result };
      const limitMs = await this.progressLimitMs(state, limit.deadline);
      if (limitMs !== undefined) limit.extend(limitMs);
      const remainingMs = limit.deadline - performance.now();
      const intervalMs = pollIntervalMs(state, performance.now() - startedAt);
      const woken = listener.count !== countBefore || (await listener.next(Math.min(remainingMs, intervalMs)));
      if (!woken && remainingMs <= intervalMs) return { state, finished: false, result: listener.result };
    }
  }

  /**
   * Returns the unit's object path, and at least the properties of the interface `Unit`. systemd loads a stopped unit
   * from its files for every call, and announces that on the system bus, so this makes only one call if it can.
   */
  private async readUnit(unit: string, kind: "Unit" | "all", deadline: number) {
    try {
      const path = unitPath(unit);
      return { path, properties: await this.properties(path, kind, deadline) };
    } catch (error) {
      if (!(error instanceof BusFailure) || error.kind !== "refused") throw error;
    }
    // Only LoadUnit says why systemd refuses a name.
    const path = String(await this.bus.call({ member: "LoadUnit", signature: "s", body: [unit] }, deadline));
    return { path, properties: await this.properties(path, "Unit", deadline) };
  }

  private async properties(path: string, kind: string, deadline: number): Promise<Properties> {
    const body = [kind === "all" ? "" : `org.freedesktop.systemd1.${kind}`];
    const method = { member: "GetAll", interface: "org.freedesktop.DBus.Properties", path, signature: "s", body };
    return Object(await this.bus.call(method, deadline));
  }
}

/**
 * Returns the delay before a unit is read again. systemd cleans up after a crash without a job, so no signal marks the end,
 * and clients wait meanwhile. Polling then adds at most a quarter to that time.
 */
function pollIntervalMs({ hasJob, active }: UnitState, waitedMs: number): Millis {
  if (hasJob || active !== "deactivating") return POLL_INTERVAL_MS;
  return Math.min(POLL_INTERVAL_MS, Math.max(MIN_POLL_INTERVAL_MS, waitedMs / 4));
}

/** Returns the object path, in the encoding of sd_bus_path_encode(3). An alias has a path of its own. */
function unitPath(unit: string): string {
  const label = unit.replace(/^\d|[^A-Za-z\d]/g, (char) => `_${Buffer.from(char).toString("hex")}`);
  return `/org/freedesktop/systemd1/unit/${label}`;
}

function isService(path: string): boolean {
  return path.endsWith("_2eservice");
}

function parseState(path: string, properties: Properties): UnitState {
  const text = (name: string) => String(properties[name] ?? "");
  const list = (name: string) => (properties[name] ?? []) as readonly string[];
  const [job] = Array.isArray(properties.Job) ? properties.Job : [0];
  return {
    path: properties.Id === undefined ? path : unitPath(text("Id")),
    description: text("Description"),
    load: text("LoadState"),
    active: text("ActiveState"),
    sub: text("SubState"),
    fileState: text("UnitFileState"),
    hasJob: Number(job) !== 0,
    jobId: Number(job),
    after: list("After"),
    before: list("Before"),
    dependents: ["RequiredBy", "RequisiteOf", "BoundBy", "ConsistsOf"].flatMap(list),
    needsReload: properties.NeedDaemonReload === true,
    dropIns: list("DropInPaths").map((file) => basename(file)),
    assertedPaths: parseAssertedPaths(properties),
    activatedAt: Number(properties.ActiveEnterTimestampMonotonic ?? 0),
    conditions: parseConditions(properties),
    relations: parseRelations(properties),
  };
}

function parseService(properties: Properties): ServiceState {
  const startMs = toMillis(properties.TimeoutStartUSec);
  const restartSetting = parseRestartSetting(properties);
  const declaresStart = properties.Type !== "oneshot" || startMs !== Infinity;
  return {
    mainPid: Number(properties.MainPID ?? 0),
    result: String(properties.Result ?? ""),
    leavesProcesses: properties.KillMode === "process" || properties.KillMode === "none",
    timeouts: { ...(declaresStart && { startMs }), stopMs: toMillis(properties.TimeoutStopUSec) },
    kind: parseServiceKind(properties),
    ...(restartSetting && { restartSetting }),
    ...(properties.PIDFile ? { pidFile: String(properties.PIDFile) } : {}),
  };
}

function parseRestartSetting({ Restart = "no", RestartForceExitStatus = [] }: Properties): string | undefined {
  if (Restart !== "no") return `Restart=${Restart}`;
  const codesAndSignals = RestartForceExitStatus as readonly (readonly number[])[];
  return codesAndSignals.some(({ length }) => length > 0) ? "RestartForceExitStatus=" : undefined;
}

function parseConditions(properties: Properties): UnitState["conditions"] {
  if (properties.ConditionResult === true) return "met";
  return Number(properties.ConditionTimestampMonotonic ?? 0) > 0 ? "unmet" : "untested";
}

function parseAssertedPaths(properties: Properties): string[] {
  const asserts = (properties.Asserts ?? []) as [type: string, isTrigger: boolean, isNegated: boolean, path: string][];
  return asserts.flatMap(([type, , isNegated, path]) => (type === "AssertPathExists" && !isNegated ? path : []));
}

function parseServiceKind(properties: Properties): NonNullable<ServiceState["kind"]> {
  const commands = ["ExecStart", "ExecStop"].flatMap((name) => (properties[name] ?? []) as [program: string][]);
  const remains = properties.RemainAfterExit === true;
  if (remains && commands.every(([program]) => basename(program) === "true")) return "empty";
  if (properties.Type !== "oneshot") return "daemon";
  return remains ? "script" : "task";
}

function toMillis(microseconds: unknown): Millis {
  return microseconds === INFINITE_MICROSECONDS ? Infinity : Math.round(Number(microseconds) / 1000);
}

/** Collects the events that call for an immediate check: a job of the unit was removed, or the bus was lost. */
class UnitListener {
  count = 0;
  /** The result of the last removed job. */
  result: string | undefined;
  private wake: (received: boolean) => void = () => undefined;

  constructor(
    private readonly events: EventEmitter,
    private readonly removedEvent: string,
  ) {
    events.on(removedEvent, this.onEvent).on("lost", this.onEvent);
  }

  /** Resolves with whether an event arrived before the timeout. */
  next(timeoutMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.wake(false), timerDelay(timeoutMs));
      this.wake = (received) => {
        clearTimeout(timer);
        resolve(received);
      };
    });
  }

  [Symbol.dispose](): void {
    this.events.off(this.removedEvent, this.onEvent).off("lost", this.onEvent);
  }

  private readonly onEvent = (result?: string) => {
    this.count++;
    this.result = result ?? this.result;
    this.wake(true);
  };
}
