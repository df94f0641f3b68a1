/**
 * Repeats the attempts of this node's health checks, outside the queues of operations. See docs/internals/checks.md.
 *
 * Never: an unchanged result is reported; two attempts of one check overlap; a burst of events counts as several attempts.
 */
import { rmSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import type { Environment } from "../../agents/builtin/agent.js";
import { createProbe, progressFile, readProgress, writeProgress } from "../../agents/builtin/checks/check-agent.js";
import { type Probe, runAttempt } from "../../agents/builtin/checks/probe.js";
import { applyAttempt, type CheckAttempt, type CheckProgress, type CheckResult } from "../../core/cib/check-results.js";
import type { CheckRun } from "../../core/cib/check-settings.js";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { timerDelay } from "../../core/model/timer-delay.js";

/** A start waits this long for the first result, so that a hung check delays no transition. */
const FIRST_RESULT_MS: Millis = 1000;
/** A reason or an output can differ at every attempt, and each report goes to all nodes. */
const DETAILS_INTERVAL_MS: Millis = 10_000;

export interface HealthCheckHost {
  readonly stateDirectory: string;
  readonly environment: (run: CheckRun) => Environment;
  readonly report: (resource: ResourceId, result: CheckResult) => void;
  readonly warn: (message: string) => void;
}

export class HealthChecks {
  private readonly loops = new Map<ResourceId, CheckLoop>();
  private readonly waiting = new Map<ResourceId, () => void>();

  constructor(private readonly host: HealthCheckHost) {}

  /** Implements the effect `set-check`. */
  set(resource: ResourceId, run: CheckRun | undefined, resumes: boolean): void {
    const file = progressFile(this.host.stateDirectory, resource);
    const previous = this.loops.get(resource);
    previous?.close();
    this.loops.delete(resource);
    if (!run || !(previous || resumes)) tryTo(this.host, `remove ${file}`, () => rmSync(file, { force: true }));
    if (!run) return;
    const report = (id: ResourceId, result: CheckResult) => {
      this.host.report(id, result);
      this.waiting.get(id)?.();
    };
    const progress = previous?.progress ?? readProgress(file) ?? { startedAt: Date.now() };
    this.loops.set(resource, new CheckLoop(run, progress, { ...this.host, report }));
  }

  /** Resolves when the check has a result, or soon. The check need not have been set yet. */
  async awaitResult(resource: ResourceId): Promise<void> {
    if (this.loops.get(resource)?.progress.result) return;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      timer = setTimeout(resolve, FIRST_RESULT_MS);
      this.waiting.set(resource, resolve);
    });
    clearTimeout(timer);
    this.waiting.delete(resource);
  }

  /** Makes an attempt of its own, which also works if the check does not run here. A running check then looks too. */
  async runNow(run: CheckRun): Promise<CheckAttempt> {
    const probe = probeFor(run, this.host, () => undefined);
    const attempt = await runAttempt(probe, run.settings.timeoutMs, run.secrets).finally(() => probe.close?.());
    const loop = this.loops.get(run.resource);
    if (attempt.hasPassed !== loop?.hasPassed) loop?.handleEvent();
    return attempt;
  }

  close(): void {
    for (const loop of this.loops.values()) loop.close();
    this.loops.clear();
  }
}

class CheckLoop {
  /** The outcome of the latest attempt that has counted. */
  hasPassed: boolean | undefined;
  private readonly probe: Probe;
  private phase: "waiting" | "attempting" | "outdated" | "closed" = "waiting";
  private timer: NodeJS.Timeout | undefined;
  private dueAt = 0;
  private reported: { readonly result: CheckResult; readonly at: number } | undefined;
  private isShort = false;

  constructor(
    private readonly run: CheckRun,
    public progress: CheckProgress,
    private readonly host: HealthCheckHost,
  ) {
    this.probe = probeFor(run, host, () => this.handleEvent());
    this.report();
    // The first attempt with these settings reports its reason at once.
    if (this.reported) this.reported = { ...this.reported, at: Number.NEGATIVE_INFINITY };
    if (run.isPaused && progress.result) this.close();
    else void this.attempt(false);
  }

  handleEvent(): void {
    if (this.phase === "attempting") this.phase = "outdated";
    else if (this.phase === "waiting") void this.attempt(true);
  }

  close(): void {
    if (this.phase !== "closed") this.probe.close?.();
    this.phase = "closed";
    clearTimeout(this.timer);
  }

  /** An attempt after an event counts only if its outcome is new, and then begins a new interval. */
  private async attempt(followsEvent: boolean): Promise<void> {
    const { settings, secrets, isPaused } = this.run;
    clearTimeout(this.timer);
    this.phase = "attempting";
    const [startedAt, wall] = [performance.now(), Date.now()];
    const attempt = await runAttempt(this.probe, settings.timeoutMs, secrets).catch((error) => this.skip(error));
    const phase = this.phase as CheckLoop["phase"];
    if (phase === "closed") return void this.probe.close?.();
    if (!followsEvent || attempt?.hasPassed !== this.hasPassed || startedAt >= this.dueAt) {
      this.dueAt = startedAt + settings.intervalMs;
      if (attempt) this.apply(attempt, wall);
    }
    this.phase = "waiting";
    if (isPaused) this.close();
    else if (phase === "outdated") void this.attempt(true);
    else this.timer = setTimeout(() => void this.attempt(false), timerDelay(this.dueAt - performance.now()));
  }

  private skip(error: unknown): undefined {
    if (!this.isShort)
      this.host.warn(`cannot run the check ${this.run.resource}, which keeps its result: ${errorSummary(error)}`);
    this.isShort = true;
  }

  private apply(attempt: CheckAttempt, wall: number): void {
    const before = this.progress;
    this.hasPassed = attempt.hasPassed;
    this.isShort = false;
    this.progress = applyAttempt(before, attempt, wall, this.run.settings);
    if (!this.isReportDue() && this.progress.streak?.count === before.streak?.count) return;
    // Saved first, because `notify` reads the file when the report has moved a service.
    const file = progressFile(this.host.stateDirectory, this.run.resource);
    tryTo(this.host, `write ${file}`, () => writeProgress(file, this.progress));
    if (this.isReportDue()) this.report();
  }

  private isReportDue(): boolean {
    const { result } = this.progress;
    if (!result || !this.reported) return result !== undefined;
    const { result: old, at } = this.reported;
    if (result.state !== old.state || !isDeepStrictEqual(result.attribute, old.attribute)) return true;
    return (
      (result.reason !== old.reason || result.output !== old.output) && performance.now() >= at + DETAILS_INTERVAL_MS
    );
  }

  private report(): void {
    const { result } = this.progress;
    if (!result) return;
    this.reported = { result, at: performance.now() };
    this.host.report(this.run.resource, result);
  }
}

function probeFor(run: CheckRun, host: HealthCheckHost, changed: () => void): Probe {
  const { target, timeoutMs } = run.settings;
  return createProbe(target, { timeoutMs, environment: host.environment(run), changed });
}

/** Without its file, a check only loses its streak when the executor restarts. */
function tryTo(host: HealthCheckHost, description: string, action: () => void): void {
  try {
    action();
  } catch (error) {
    host.warn(`could not ${description}: ${errorSummary(error)}`);
  }
}
