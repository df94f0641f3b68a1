/**
 * Stops a unit with its parts and triggers (unit-parts.ts).
 *
 * The triggers stop first, so that nothing starts the service again. The main unit is next, and systemd passes its stop
 * on. The units are then read again, because a trigger may have started another one in the meantime.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { TimeLimit } from "./time-limit.js";
import { isTrigger, type Unit, UnitGraph, type UnitParts } from "./unit-parts.js";
import { isDown, isIdle, type JobOutcome, type SystemdUnits, type UnitState } from "./units.js";

const SURVIVOR_POLL_MS = 500;
/** Bounds the loop if something keeps starting a unit. */
const MAX_ROUNDS = 3;

type StopFailure =
  | { readonly kind: "pending" | "active"; readonly unit: string; readonly state: UnitState }
  | { readonly kind: "survivor"; readonly unit: string; readonly pid: number };

export type StopResult = StopFailure | { readonly kind: "stopped"; readonly units: readonly string[] };

export class ServiceStop {
  constructor(
    private readonly units: SystemdUnits,
    private readonly otherUnits: readonly string[],
    private readonly limit: TimeLimit,
  ) {}

  /** Returns the stopped units, or the first one that has not stopped. Rejects with a BusFailure. Idempotent. */
  async run(name: string): Promise<StopResult> {
    for (let round = 0; ; round++) {
      const graph = new UnitGraph(this.units, this.otherUnits, this.limit.deadline);
      const service = await graph.findParts(name);
      const own = [service.main, ...service.parts];
      // A trigger that is a resource may start its unit again at once. The stop of that resource ends the unit for good.
      const active = own.find((unit) => !isStopped(unit.state) && !graph.isTriggeredByOtherResource(unit));
      if (!active && round > 0) return { kind: "stopped", units: own.map((unit) => unit.name) };
      if (active && round === MAX_ROUNDS) return { kind: "active", unit: active.name, state: active.state };
      const failure = await this.stopAll(graph, service);
      if (failure) return failure;
    }
  }

  private async stopAll(graph: UnitGraph, { main, parts, followers }: UnitParts): Promise<StopFailure | undefined> {
    const triggers = parts.filter(({ name }) => isTrigger(name));
    const activeFollowers = followers.filter(({ state }) => !isStopped(state));
    // systemd passes on the stop of a unit that has crashed, too.
    const mustPassOn =
      main.state.load === "loaded" &&
      [...parts, ...followers].some((unit) => !isStopped(unit.state) && !graph.isOtherResource(unit));
    const stopMain = async ({ name, state }: Unit) =>
      isStopped(state) && !mustPassOn ? finished(state) : this.units.stop(name, this.limit);
    return (
      (await this.inStopOrder(triggers, (unit) => this.stopPart(unit))) ??
      (await this.inStopOrder([main], stopMain)) ??
      (await this.inStopOrder(parts, (unit) => this.stopPart(unit))) ??
      (await this.inStopOrder(activeFollowers, ({ name }) => this.units.awaitJob(name, this.limit)))
    );
  }

  private async stopPart({ name }: Unit): Promise<JobOutcome> {
    const state = await this.units.state(name, this.limit.deadline);
    if (isStopped(state)) return finished(state);
    return state.relations.refusesManualStop
      ? this.units.awaitJob(name, this.limit)
      : this.units.stop(name, this.limit);
  }

  /**
   * Stops the units in the reverse of their start order, and returns the first failure, if any. systemd orders only
   * jobs that are queued together, and at shutdown ours bypass its order (job-order.ts).
   */
  private async inStopOrder(
    units: readonly Unit[],
    stop: (unit: Unit) => Promise<JobOutcome>,
  ): Promise<StopFailure | undefined> {
    if (units.length === 0) return undefined;
    const unblocked = units.filter(({ state }) => !units.some(({ name }) => state.before.includes(name)));
    // In an ordering cycle, every unit is blocked.
    const first = unblocked.length > 0 ? unblocked : units;
    const rest = units.filter((unit) => !first.includes(unit));
    const failures = await Promise.all(first.map(async (unit) => this.findFailure(unit, await stop(unit))));
    return failures.find((failure) => failure !== undefined) ?? this.inStopOrder(rest, stop);
  }

  private async findFailure(unit: Unit, outcome: JobOutcome): Promise<StopFailure | undefined> {
    if (!outcome.finished) return { kind: "pending", unit: unit.name, state: outcome.state };
    const pid = outcome.state.active === "failed" ? await this.findSurvivor(unit) : undefined;
    return pid === undefined ? undefined : { kind: "survivor", unit: unit.name, pid };
  }

  /**
   * Waits for the unit's processes to exit, and returns the pid of one that remains at the deadline. A unit also counts
   * as failed if its processes outlive the stop, as with SendSIGKILL=no or a hung disk. `service` is from before the
   * stop.
   */
  private async findSurvivor({ name, service }: Unit): Promise<number | undefined> {
    for (;;) {
      const { deadline } = this.limit;
      const pids = await this.units.processes(name, deadline);
      const survivor = pids.find((pid) => !service.leavesProcesses || pid === service.mainPid);
      if (survivor === undefined || performance.now() + 2 * SURVIVOR_POLL_MS >= deadline) return survivor;
      await delay(SURVIVOR_POLL_MS);
    }
  }
}

function isStopped(state: UnitState): boolean {
  return isIdle(state) && isDown(state);
}

function finished(state: UnitState): JobOutcome {
  return { state, finished: true, result: undefined };
}
