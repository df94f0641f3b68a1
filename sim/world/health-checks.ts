/** The true health of the services that one machine's checks test, and the checks that follow it. */

import { applyAttempt, type CheckProgress, type CheckResult } from "../../src/core/cib/check-results.js";
import type { CheckRun } from "../../src/core/cib/check-settings.js";
import { deepEqual } from "../../src/core/model/deep-equal.js";
import type { ResourceId } from "../../src/core/model/names.js";
import { publicText } from "../../src/core/model/public-text.js";
import type { Clock } from "./clock.js";

/** `hangs` is `fails`, until the next stop of the resource. */
export const HEALTH_STATES = ["passes", "fails", "hangs"] as const;
export type Health = (typeof HEALTH_STATES)[number];

const ATTEMPT_MS = 5;

interface Loop {
  readonly run: CheckRun;
  readonly wall: () => number;
  readonly report: (result: CheckResult) => void;
  reported?: CheckResult | undefined;
  isScheduled: boolean;
}

export class HealthChecks {
  readonly #health = new Map<ResourceId, Health>();
  readonly #loops = new Map<ResourceId, Loop>();
  /** As in the run directory, this outlives the daemon. */
  readonly #progress = new Map<ResourceId, CheckProgress>();

  constructor(private readonly clock: Clock) {}

  /** Whether the service that the check tests works, whatever the check has found. */
  isSound(check: ResourceId): boolean {
    return (this.#health.get(check) ?? "passes") === "passes";
  }

  /** Whether a result is about to change. */
  get busy(): boolean {
    return [...this.#loops.values()].some(({ isScheduled }) => isScheduled);
  }

  setHealth(check: ResourceId, health: Health): void {
    this.#health.set(check, health);
    const loop = this.#loops.get(check);
    if (loop && !loop.isScheduled) this.#schedule(loop, loop.run.settings.intervalMs);
  }

  healAll(): void {
    for (const check of this.#health.keys()) this.setHealth(check, "passes");
  }

  stopped(resource: ResourceId): void {
    if (this.#health.get(resource) === "hangs") this.#health.delete(resource);
  }

  start(run: CheckRun, resumes: boolean, host: Pick<Loop, "wall" | "report">): void {
    if (!resumes && !this.#loops.has(run.resource)) this.#progress.delete(run.resource);
    const loop = { run, ...host, isScheduled: false };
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

  /** Attempts that would change nothing are left out, so that a cluster can become idle. */
  #schedule(loop: Loop, delayMs: number): void {
    const { resource, settings, isPaused } = loop.run;
    loop.isScheduled = true;
    this.clock.after(delayMs, () => {
      if (this.#loops.get(resource) !== loop) return;
      loop.isScheduled = false;
      const hasPassed = this.isSound(resource);
      const reason = hasPassed ? publicText`simulated success` : publicText`simulated failure`;
      const before = this.#progress.get(resource) ?? { startedAt: loop.wall() };
      const attempt = { hasPassed, reason, answers: Number(hasPassed) };
      const progress = isPaused ? before : applyAttempt(before, attempt, loop.wall(), settings);
      this.#progress.set(resource, progress);
      if (progress.result && !deepEqual(progress.result, loop.reported)) loop.report(progress.result);
      loop.reported = progress.result;
      if (progress.streak && !isPaused) this.#schedule(loop, settings.intervalMs);
    });
  }
}
