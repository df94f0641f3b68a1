/**
 * Controls systemd units as resources (Pacemaker Explained, "Systemd").
 *
 * The result depends on the unit's ActiveState, not on the job result: `active` is running, `inactive` and `failed` are
 * stopped, and transitional states are awaited (time-limit.ts). A missing, inactive unit is "not installed" (5), but
 * stopping it succeeds. A start job that times out keeps running until the cluster's stop replaces it.
 *
 * D-Bus and systemd can both be restarted, so an operation is retried for a while if the connection fails. Every step
 * must therefore be idempotent.
 */
import { setTimeout as delay } from "node:timers/promises";
import { type AgentResult, syntheticResult } from "../../agents/agent-process.js";
import { BusFailure } from "../../agents/systemd/systemd-bus.js";
import { TimeLimit } from "../../agents/systemd/time-limit.js";
import { addDropIn, hasDropIn, NO_RESTART, removeDropIns, SHUTDOWN_ORDER } from "../../agents/systemd/unit-drop-in.js";
import { isSystemdRunning, unitName } from "../../agents/systemd/unit-name.js";
import {
  isIdle,
  type JobOutcome,
  type ServiceState,
  SystemdUnits,
  type UnitState,
} from "../../agents/systemd/units.js";
import type { OperationSpec } from "../../core/cib/operation-spec.js";
import { describeTimeouts } from "../../core/cib/unit-timeouts.js";
import { errorSummary } from "../../core/model/invariant.js";
import { OcfRc } from "../../core/model/ocf.js";
import { getOwn } from "../../core/model/records.js";
import { processStartTime } from "../../linux/process-start-time.js";

/** With thousands of units, `systemctl daemon-reexec` takes seconds. */
const RETRY_WINDOW_MS = 10_000;
const RETRY_INTERVAL_MS = 100;
/** How long systemd may take to notice a process exit that the kernel has already reported to us. */
const EXIT_NOTICE_MS = 2000;
const SURVIVOR_POLL_MS = 500;
const RUNNING: readonly string[] = ["active", "reloading", "refreshing"];
const NOT_RUNNING: readonly string[] = ["inactive", "failed", "maintenance"];

export interface UnitResult {
  readonly result: AgentResult;
  /** The main process of a running unit, to be watched. */
  readonly pids: readonly number[];
  /** A monitor has found that somebody else has restarted the unit. */
  readonly wasRestarted?: boolean;
}

type UnitAction = (unit: string, limit: TimeLimit, params: OperationSpec["params"]) => Promise<UnitResult>;

export class SystemdExecutor {
  private readonly units = new SystemdUnits();
  /** The `activatedAt` of each unit when it was last started or monitored. */
  private readonly activations = new Map<string, number>();
  private readonly actions: Readonly<Record<string, UnitAction>> = {
    start: (unit, limit) => this.start(unit, limit),
    stop: (unit, limit) => this.stop(unit, limit),
    monitor: (unit, limit) => this.monitor(unit, limit),
    reload: (unit, limit) => this.reload(unit, limit),
    ready: (unit, limit, params) => this.ready(unit, limit.deadline, params),
  };

  /** Calls `onExtended` whenever systemd is seen to be working on the unit. Never rejects. */
  async run({ agent, operation, timeoutMs, params }: OperationSpec, onExtended?: () => void): Promise<UnitResult> {
    const unit = unitName(agent.type);
    if (unit === undefined) return notRun("EINVAL", `${JSON.stringify(agent.type)} is not a valid unit name`);
    const action = getOwn(this.actions, operation);
    if (action === undefined) return exited(OcfRc.unimplemented, `systemd units do not support ${operation}`);
    if (!isSystemdRunning()) return missingUnitResult(operation, "systemd is not running on this machine");
    const limit = new TimeLimit({ timeoutMs, params }, onExtended);
    try {
      return await withReconnect(() => action(unit, limit, params), limit);
    } catch (error) {
      return errorResult(unit, error, timeoutMs);
    }
  }

  close(): void {
    this.units.close();
  }

  /** A unit that runs or is enabled outside the cluster causes a warning on a standby, and an error if it is proposed. */
  private async ready(unit: string, deadline: number, params: OperationSpec["params"]): Promise<UnitResult> {
    const isProposed = params.CRM_meta_proposed === "true";
    const objection = isProposed ? OcfRc.error : OcfRc.degraded;
    const state = await this.units.state(unit, deadline);
    const { load, fileState, active } = state;
    if (load === "not-found")
      return missingUnitResult(
        "ready",
        `unit ${unit} not found${isProposed ? ": install it, or correct its name" : ""}`,
      );
    if (load === "masked") return exited(OcfRc.notInstalled, `${unit} is masked: run 'systemctl unmask ${unit}'`);
    if (load !== "loaded")
      return exited(OcfRc.error, `${unit} cannot be loaded (${load}): see 'systemctl status ${unit}'`);
    if ((isProposed || params.CRM_meta_standby === "true") && RUNNING.includes(active)) {
      const command = `systemctl ${fileState === "enabled" ? "disable --now" : "stop"} ${unit}`;
      return exited(objection, `${unit} is running outside the cluster's control: run '${command}'`);
    }
    if (fileState !== "enabled")
      return exited(OcfRc.ok, describeTimeouts(unit, (await this.units.service(state, deadline)).timeouts, params));
    return exited(
      objection,
      `${unit} is enabled, so it starts at boot outside the cluster's control: run 'systemctl disable ${unit}'`,
    );
  }

  private async monitor(unit: string, limit: TimeLimit): Promise<UnitResult> {
    const { state, finished, pids } = await this.readState(unit, limit);
    const { deadline } = limit;
    if (!finished) return stillPending(unit, state);
    if (RUNNING.includes(state.active)) {
      await this.adoptUnit(unit, state, deadline);
      const wasRestarted = (this.activations.get(unit) ?? state.activatedAt) !== state.activatedAt;
      this.activations.set(unit, state.activatedAt);
      return { ...exited(OcfRc.ok), pids, wasRestarted };
    }
    if (state.load === "not-found") return missingUnitResult("monitor", `unit ${unit} not found`);
    if (!NOT_RUNNING.includes(state.active)) return exited(OcfRc.error, `${unit} is ${state.active}`);
    const reason = state.active === "inactive" ? "" : await this.describe(unit, state, deadline);
    return exited(OcfRc.notRunning, reason);
  }

  /** Reads the unit's state and main pid. Reads again if that process has exited, possibly between the two calls. */
  private async readState(unit: string, limit: TimeLimit): Promise<JobOutcome & Pick<UnitResult, "pids">> {
    const rereadDeadline = Math.min(limit.deadline, performance.now() + EXIT_NOTICE_MS);
    let previousPid: number | undefined;
    for (;;) {
      const isLate = performance.now() >= rereadDeadline;
      const outcome = await this.units.settle(unit, limit);
      if (!RUNNING.includes(outcome.state.active)) return { ...outcome, pids: [] };
      const { mainPid } = await this.units.service(outcome.state, limit.deadline);
      if (mainPid > 0 && processStartTime(mainPid) !== undefined) return { ...outcome, pids: [mainPid] };
      // A unit runs without a main process only if it had none both before and after its state was read.
      const isConclusive = mainPid === 0 ? previousPid === 0 : isLate;
      if (isConclusive) return { ...outcome, pids: [] };
      previousPid = mainPid;
      if (mainPid > 0) await delay(RETRY_INTERVAL_MS);
    }
  }

  private async start(unit: string, limit: TimeLimit): Promise<UnitResult> {
    const state = await this.units.state(unit, limit.deadline);
    if (state.load === "not-found") return missingUnitResult("start", `unit ${unit} not found`);
    await this.addDropIns(unit, state, limit.deadline);
    const outcome = await this.units.start(unit, limit);
    if (!outcome.finished) return stillPending(unit, outcome.state);
    this.activations.set(unit, outcome.state.activatedAt);
    if (RUNNING.includes(outcome.state.active)) return this.runningResult(outcome.state, limit.deadline);
    return exited(
      OcfRc.error,
      `${await this.describe(unit, outcome.state, limit.deadline)} after start${formatJobResult(outcome)}`,
    );
  }

  private async stop(unit: string, limit: TimeLimit): Promise<UnitResult> {
    const initialState = await this.units.state(unit, limit.deadline);
    const service = await this.units.service(initialState, limit.deadline);
    const isStopped = isIdle(initialState) && NOT_RUNNING.includes(initialState.active);
    const outcome = isStopped
      ? { state: initialState, finished: true, result: undefined }
      : await this.units.stop(unit, limit);
    if (!outcome.finished) return stillPending(unit, outcome.state);
    if (!NOT_RUNNING.includes(outcome.state.active))
      return exited(OcfRc.error, `${unit} is ${outcome.state.active} after stop${formatJobResult(outcome)}`);
    const survivor = outcome.state.active === "failed" ? await this.findSurvivor(unit, service, limit) : undefined;
    if (survivor)
      return timedOut(`systemd has given up stopping ${unit}, but its process ${survivor} is still running`);
    await this.releaseUnit(unit, limit.deadline);
    return exited(OcfRc.ok);
  }

  /**
   * A unit also counts as failed if its processes outlive the stop, as with SendSIGKILL=no or a hung disk. Waits for them,
   * and returns the pid of one that remains at the deadline. `before` is from before the stop.
   */
  private async findSurvivor(unit: string, before: ServiceState, { deadline }: TimeLimit): Promise<number | undefined> {
    for (;;) {
      const pids = await this.units.processes(unit, deadline);
      const survivor = pids.find((pid) => !before.leavesProcesses || pid === before.mainPid);
      if (survivor === undefined || performance.now() + 2 * SURVIVOR_POLL_MS >= deadline) return survivor;
      await delay(SURVIVOR_POLL_MS);
    }
  }

  /** A unit stays active if its reload fails, so only the job's result tells. */
  private async reload(unit: string, limit: TimeLimit): Promise<UnitResult> {
    const { state: before } = await this.units.settle(unit, limit);
    if (!RUNNING.includes(before.active)) return exited(OcfRc.notRunning, `${unit} is ${before.active}`);
    const outcome = await this.units.reload(unit, limit);
    if (!outcome.finished) return stillPending(unit, outcome.state);
    if (!RUNNING.includes(outcome.state.active))
      return exited(OcfRc.error, `${await this.describe(unit, outcome.state, limit.deadline)} after reload`);
    const running = await this.runningResult(outcome.state, limit.deadline);
    if (formatJobResult(outcome) === "") return running;
    return { ...exited(OcfRc.error, `${unit} failed to reload: see 'journalctl -u ${unit}'`), pids: running.pids };
  }

  /** Adds the drop-ins. The unit can run without them, so a full or read-only /run must not prevent the start. */
  private async addDropIns(unit: string, state: UnitState, deadline: number): Promise<void> {
    try {
      if (unit.endsWith(".service")) addDropIn(unit, NO_RESTART);
      await this.addShutdownOrder(unit, state, deadline);
      await this.units.reloadIfNeeded(unit, deadline);
    } catch (error) {
      // The last text is systemd's, which refuses to reload if /run is nearly full.
      if (!/ENOSPC|EROFS|not enough space/i.test(errorSummary(error))) throw error;
    }
  }

  /**
   * Returns whether the drop-in was added. A unit that is ordered after the daemon gets none: systemd would break the
   * resulting cycle by dropping an arbitrary stop job.
   */
  private async addShutdownOrder(unit: string, state: UnitState, deadline: number): Promise<boolean> {
    if (hasDropIn(unit, SHUTDOWN_ORDER) || (await this.units.isAfterDaemon(state, deadline))) return false;
    addDropIn(unit, SHUTDOWN_ORDER);
    return true;
  }

  /** Orders a running unit that the cluster did not start. Errors are ignored, because the unit itself is healthy. */
  private async adoptUnit(unit: string, state: UnitState, deadline: number): Promise<void> {
    try {
      if (await this.addShutdownOrder(unit, state, deadline)) await this.units.reloadIfNeeded(unit, deadline);
    } catch {
      // At worst, systemd stops the unit at shutdown without waiting for the cluster.
    }
  }

  /** Removes the drop-ins. Errors are ignored, because the stop itself has succeeded. */
  private async releaseUnit(unit: string, deadline: number): Promise<void> {
    try {
      if (removeDropIns(unit)) await this.units.reloadIfNeeded(unit, deadline);
    } catch {
      // A leftover drop-in only keeps systemd from restarting the unit automatically.
    }
  }

  private async runningResult(state: UnitState, deadline: number): Promise<UnitResult> {
    const { mainPid } = await this.units.service(state, deadline);
    return { ...exited(OcfRc.ok), pids: mainPid > 0 ? [mainPid] : [] };
  }

  private async describe(unit: string, state: UnitState, deadline: number): Promise<string> {
    const { result } = await this.units.service(state, deadline);
    return `${unit} is ${state.active}${result && result !== "success" ? ` (${result})` : ""}`;
  }
}

function formatJobResult({ result }: JobOutcome): string {
  return result === undefined || result === "done" ? "" : `; job result: ${result}`;
}

async function withReconnect(action: () => Promise<UnitResult>, limit: TimeLimit): Promise<UnitResult> {
  for (let retryDeadline: number | undefined; ; ) {
    const { progressedAt } = limit;
    try {
      return await action();
    } catch (error) {
      const now = performance.now();
      // After progress, this is a new loss of the connection.
      if (retryDeadline === undefined || limit.progressedAt !== progressedAt)
        retryDeadline = Math.min(now + RETRY_WINDOW_MS, limit.deadline);
      if (!(error instanceof BusFailure && error.kind === "unreachable") || now + RETRY_INTERVAL_MS >= retryDeadline)
        throw error;
      await delay(RETRY_INTERVAL_MS);
    }
  }
}

function errorResult(unit: string, error: unknown, timeoutMs: number): UnitResult {
  const { message } = error as Error;
  if (!(error instanceof BusFailure) || error.kind !== "timeout") return exited(OcfRc.error, `${unit}: ${message}`);
  return timedOut(`${unit}: ${message} within ${timeoutMs} ms`);
}

function stillPending(unit: string, { active, sub, hasJob }: UnitState): UnitResult {
  return timedOut(`${unit} is still ${active} (${sub})${hasJob ? "; its job is still running" : ""}`);
}

function timedOut(reason: string): UnitResult {
  return { result: { kind: "timed-out", stdout: "", stderr: "", reason }, pids: [] };
}

/** A unit that does not exist is already stopped. */
function missingUnitResult(operation: string, reason: string): UnitResult {
  return operation === "stop" ? exited(OcfRc.ok) : notRun("ENOENT", reason);
}

function exited(rc: number, reason = ""): UnitResult {
  return { result: syntheticResult(rc, reason && `ocf-exit-reason:${reason.replace(/\s+/g, " ")}`), pids: [] };
}

function notRun(code: string, reason: string): UnitResult {
  return { result: { kind: "not-run", code, reason }, pids: [] };
}
