/**
 * Controls systemd units as resources (Pacemaker Explained, "Systemd").
 *
 * The result depends on the unit's ActiveState, not on the job result: `active` is running, `inactive` and `failed` are
 * stopped, and transitional states are awaited until the timeout. A missing, inactive unit is "not installed" (5), but
 * stopping it succeeds. A start job that times out keeps running until the cluster's stop replaces it.
 *
 * D-Bus and systemd can both be restarted, so an operation is retried for a while if the connection fails. Every step
 * must therefore be idempotent.
 */
import { setTimeout as delay } from "node:timers/promises";
import { BusFailure } from "../../agents/systemd/systemd-bus.js";
import { systemdRuns, unitName } from "../../agents/systemd/unit-name.js";
import { isDone, isSteady, type JobOutcome, SystemdUnits, type UnitState } from "../../agents/systemd/units.js";
import type { OperationSpec } from "../../core/cib/operation-spec.js";
import { OcfRc } from "../../core/model/ocf.js";
import { processStartTime } from "../process-start-time.js";
import type { AgentEnd } from "./agent-process.js";
import { addDropIn, removeDropIn } from "./unit-drop-in.js";

/** With thousands of units, `systemctl daemon-reexec` takes seconds. */
const LOOK_AGAIN_FOR_MS = 10_000;
const LOOK_AGAIN_EVERY_MS = 100;
/** How long systemd may take to notice a process exit that the kernel has already reported to us. */
const HEARS_WITHIN_MS = 2000;
const RUNNING: readonly string[] = ["active", "reloading", "refreshing"];
const NOT_RUNNING: readonly string[] = ["inactive", "failed", "maintenance"];

export interface UnitEnd {
  readonly end: AgentEnd;
  /** The main process of a running unit, to be watched. */
  readonly pids: readonly number[];
}

type Work = (unit: string, deadline: number) => Promise<UnitEnd>;

export class SystemdExecutor {
  private readonly units = new SystemdUnits();
  private readonly work: Readonly<Record<string, Work>> = {
    start: (unit, deadline) => this.start(unit, deadline),
    stop: (unit, deadline) => this.stop(unit, deadline),
    monitor: (unit, deadline) => this.monitor(unit, deadline),
  };

  /** Never rejects. */
  async unitEnd({ agent, operation, timeoutMs }: OperationSpec): Promise<UnitEnd> {
    const unit = unitName(agent.type);
    if (unit === undefined) return notRun("EINVAL", `${JSON.stringify(agent.type)} cannot be the name of a unit`);
    const work = Object.hasOwn(this.work, operation) ? this.work[operation] : undefined;
    if (work === undefined) return ended(OcfRc.unimplemented, `a unit of systemd has no ${operation}`);
    if (!systemdRuns()) return missing(operation, "systemd does not run on this machine");
    const deadline = performance.now() + timeoutMs;
    try {
      return await persistent(() => work(unit, deadline), deadline);
    } catch (error) {
      return failed(unit, error, timeoutMs);
    }
  }

  close(): void {
    this.units.close();
  }

  private async monitor(unit: string, deadline: number): Promise<UnitEnd> {
    const { state, pids } = await this.look(unit, deadline);
    if (!isSteady(state)) return overTime(unit, state);
    if (RUNNING.includes(state.active)) return { ...ended(OcfRc.ok), pids };
    if (state.load === "not-found") return missing("monitor", `there is no unit ${unit}`);
    if (!NOT_RUNNING.includes(state.active)) return ended(OcfRc.error, `${unit} is ${state.active}`);
    const why = state.active === "inactive" ? "" : await this.describe(unit, state, deadline);
    return ended(OcfRc.notRunning, why);
  }

  /** Reads the unit's state and main pid. Reads again if that process has exited, possibly between the two calls. */
  private async look(unit: string, deadline: number): Promise<{ state: UnitState; pids: readonly number[] }> {
    const until = Math.min(deadline, performance.now() + HEARS_WITHIN_MS);
    for (let asked = 1; ; asked++) {
      const state = await this.units.steadyState(unit, deadline);
      if (!RUNNING.includes(state.active)) return { state, pids: [] };
      const { mainPid } = await this.units.service(state, deadline);
      if (mainPid > 0 && processStartTime(mainPid) !== undefined) return { state, pids: [mainPid] };
      if ((mainPid === 0 && asked > 1) || performance.now() >= until) return { state, pids: [] };
      if (mainPid > 0) await delay(LOOK_AGAIN_EVERY_MS);
    }
  }

  private async start(unit: string, deadline: number): Promise<UnitEnd> {
    const { load } = await this.units.state(unit, deadline);
    if (load === "not-found") return missing("start", `there is no unit ${unit}`);
    addDropIn(unit);
    await this.units.reloadIfNeeded(unit, deadline);
    const outcome = await this.units.start(unit, deadline);
    if (!isDone(outcome.state)) return overTime(unit, outcome.state);
    if (RUNNING.includes(outcome.state.active)) return this.running(outcome.state, deadline);
    return ended(
      OcfRc.error,
      `${await this.describe(unit, outcome.state, deadline)} after its start${jobWord(outcome)}`,
    );
  }

  private async stop(unit: string, deadline: number): Promise<UnitEnd> {
    const before = await this.units.state(unit, deadline);
    const atRest = isDone(before) && NOT_RUNNING.includes(before.active);
    const outcome = atRest ? { state: before, result: undefined } : await this.units.stop(unit, deadline);
    if (!isDone(outcome.state)) return overTime(unit, outcome.state);
    if (!NOT_RUNNING.includes(outcome.state.active))
      return ended(OcfRc.error, `${unit} is ${outcome.state.active} after its stop${jobWord(outcome)}`);
    await this.handBack(unit, deadline);
    return ended(OcfRc.ok);
  }

  /** Removes the drop-in. Errors are ignored, because the stop itself has succeeded. */
  private async handBack(unit: string, deadline: number): Promise<void> {
    try {
      if (removeDropIn(unit)) await this.units.reloadIfNeeded(unit, deadline);
    } catch {
      // A leftover drop-in only keeps systemd from restarting the unit automatically.
    }
  }

  private async running(state: UnitState, deadline: number): Promise<UnitEnd> {
    const { mainPid } = await this.units.service(state, deadline);
    return { ...ended(OcfRc.ok), pids: mainPid > 0 ? [mainPid] : [] };
  }

  private async describe(unit: string, state: UnitState, deadline: number): Promise<string> {
    const { result } = await this.units.service(state, deadline);
    return `${unit} is ${state.active}${result && result !== "success" ? ` (${result})` : ""}`;
  }
}

function jobWord({ result }: JobOutcome): string {
  return result === undefined || result === "done" ? "" : `, whose job ended with ${result}`;
}

async function persistent(work: () => Promise<UnitEnd>, deadline: number): Promise<UnitEnd> {
  for (let until: number | undefined; ; ) {
    try {
      return await work();
    } catch (error) {
      const now = performance.now();
      until ??= Math.min(now + LOOK_AGAIN_FOR_MS, deadline);
      if (!(error instanceof BusFailure && error.kind === "unreachable") || now + LOOK_AGAIN_EVERY_MS >= until)
        throw error;
      await delay(LOOK_AGAIN_EVERY_MS);
    }
  }
}

function failed(unit: string, error: unknown, timeoutMs: number): UnitEnd {
  const { message } = error as Error;
  if (!(error instanceof BusFailure) || error.kind !== "silent") return ended(OcfRc.error, `${unit}: ${message}`);
  return timedOut(`${unit}: ${message}, for ${timeoutMs} ms`);
}

function overTime(unit: string, { active, sub, hasJob }: UnitState): UnitEnd {
  return timedOut(`${unit} is still ${active} (${sub})${hasJob ? ", its job goes on" : ""}`);
}

function timedOut(why: string): UnitEnd {
  return { end: { kind: "timed-out", stdout: "", stderr: "", why }, pids: [] };
}

/** A unit that does not exist is already stopped. */
function missing(operation: string, why: string): UnitEnd {
  return operation === "stop" ? ended(OcfRc.ok) : notRun("ENOENT", why);
}

function ended(rc: number, why = ""): UnitEnd {
  const stderr = why && `ocf-exit-reason:${why.replace(/\s+/g, " ")}`;
  return { end: { kind: "exited", rc, stdout: "", stderr }, pids: [] };
}

function notRun(code: string, why: string): UnitEnd {
  return { end: { kind: "not-run", code, why }, pids: [] };
}
