/** The true health of the services that one machine's checks test, and the checks that follow it. */

import { needsConfirmation, withEvidence } from "../../src/core/cib/health/check-evidence.js";
import { applyAttempt, type CheckProgress, type CheckResult } from "../../src/core/cib/health/check-results.js";
import { type CheckRun, differsOnlyInPeers } from "../../src/core/cib/health/check-settings.js";
import { deepEqual } from "../../src/core/model/deep-equal.js";
import type { ResourceId } from "../../src/core/model/names.js";
import { publicText } from "../../src/core/model/public-text.js";
import type { Clock } from "./clock.js";

/** `hangs` is `fails`, until the next stop of the resource. `taken` is `fails`, because a stranger has the port. */
export const HEALTH_STATES = ["passes", "fails", "hangs", "taken"] as const;
export type Health = (typeof HEALTH_STATES)[number];

const ATTEMPT_MS = 5;

/** Returns the name under which the health of a proxy's only backend is set. */
export function serversOf(proxy: ResourceId): string {
  return `${proxy}.app`;
}

interface Loop {
  run: CheckRun;
  readonly wall: () => number;
  readonly report: (result: CheckResult) => void;
  reported?: CheckResult | undefined;
  isScheduled: boolean;
  /** Counts the scheduled attempts. Each replaces the one before. */
  generation: number;
}

export class HealthChecks {
  readonly #health = new Map<ResourceId, Health>();
  /** Follows `#health` with a delay, as the view that a proxy has of its servers does. */
  readonly #noticed = new Map<ResourceId, Health>();
  readonly #loops = new Map<ResourceId, Loop>();
  /** As in the run directory, this outlives the daemon. */
  readonly #progress = new Map<ResourceId, CheckProgress>();

  constructor(private readonly clock: Clock) {}

  /** Returns whether the service that the check tests works, whatever the check has found. */
  isSound(check: ResourceId): boolean {
    return (this.#health.get(check) ?? "passes") === "passes";
  }

  /** Returns whether a result is about to change. */
  get busy(): boolean {
    return [...this.#loops.values()].some(({ isScheduled }) => isScheduled);
  }

  /** Returns the number of servers that the proxy believes to be up, or undefined until their health has been set. */
  serversUp(proxy: ResourceId): number | undefined {
    const health = this.#noticed.get(serversOf(proxy));
    return health && Number(health === "passes");
  }

  /**
   * Sets the health of the service that the check tests. `lagMs` is the time until the next attempt. By default a check
   * takes a whole interval, and a proxy no time.
   */
  setHealth(check: ResourceId, health: Health, lagMs?: number): void {
    this.#health.set(check, health);
    if (lagMs === undefined) this.#noticed.set(check, health);
    else this.clock.after(lagMs, () => this.#noticed.set(check, health));
    const loop = this.#loops.get(check);
    if (loop && !loop.isScheduled) this.#schedule(loop, lagMs ?? loop.run.settings.intervalMs);
  }

  healAll(): void {
    for (const check of this.#health.keys()) this.setHealth(check, "passes");
  }

  stopped(resource: ResourceId): void {
    if (this.#health.get(resource) === "hangs") this.#health.delete(resource);
  }

  start(run: CheckRun, resumes: boolean, host: Pick<Loop, "wall" | "report">): void {
    const previous = this.#loops.get(run.resource);
    if (previous && differsOnlyInPeers(previous.run, run)) {
      previous.run = run;
      this.#confirm(previous);
      return;
    }
    if (!resumes && !this.#loops.has(run.resource)) this.#progress.delete(run.resource);
    const loop = { run, ...host, isScheduled: false, generation: 0 };
    this.#loops.set(run.resource, loop);
    this.#schedule(loop, ATTEMPT_MS);
  }

  end(check: ResourceId): void {
    this.#loops.delete(check);
    this.#progress.delete(check);
  }

  daemonExited(): void {
    this.#loops.clear();
  }

  #confirm(loop: Loop): void {
    const progress = this.#progress.get(loop.run.resource);
    if (progress && !loop.run.isPaused && needsConfirmation(progress, loop.run.peers)) this.#schedule(loop, ATTEMPT_MS);
  }

  /**
   * Schedules the check's next attempt. Attempts that would change nothing are left out, so that a cluster can become
   * idle.
   */
  #schedule(loop: Loop, delayMs: number): void {
    const { resource, settings, isPaused } = loop.run;
    loop.isScheduled = true;
    const generation = ++loop.generation;
    this.clock.after(delayMs, () => {
      if (this.#loops.get(resource) !== loop || loop.generation !== generation) return;
      loop.isScheduled = false;
      const hasPassed = this.isSound(resource);
      const reason = hasPassed ? publicText`simulated success` : publicText`simulated failure`;
      const before = this.#progress.get(resource) ?? { startedAt: loop.wall() };
      const attempt = {
        hasPassed,
        reason,
        answers: Number(hasPassed),
        hasStranger: this.#health.get(resource) === "taken",
      };
      const applied = applyAttempt(before, attempt, loop.wall(), settings);
      const progress = isPaused ? before : withEvidence(before, applied, loop.wall(), loop.run.peers);
      this.#progress.set(resource, progress);
      if (progress.result && !deepEqual(progress.result, loop.reported)) loop.report(progress.result);
      loop.reported = progress.result;
      if (progress.streak && !isPaused) this.#schedule(loop, settings.intervalMs);
    });
  }
}
