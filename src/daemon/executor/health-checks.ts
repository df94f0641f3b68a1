/**
 * Repeats the attempts of this node's health checks, outside the queues of operations. See
 * docs/internals/service-health.md.
 *
 * Never: an unchanged result is reported; two attempts of one check overlap; a burst of events counts as several
 * attempts.
 */

import { appendFileSync, rmSync, statSync, unlinkSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { Environment } from "../../agents/builtin/agent.js";
import { createChecker, progressFile, readProgress, writeProgress } from "../../agents/builtin/checks/check-agent.js";
import { type Checker, runAttempt } from "../../agents/builtin/checks/checker.js";
import { writeRecord } from "../../agents/builtin/checks/listener-files.js";
import { acceptListener, ListenerTrust, type TrustSettings } from "../../agents/builtin/checks/listener-trust.js";
import { type PortWatch, watchPort } from "../../agents/builtin/checks/listener-watch.js";
import { findShortage } from "../../agents/shortage.js";
import { unitName } from "../../agents/systemd/unit-name.js";
import { needsConfirmation, withEvidence } from "../../core/cib/health/check-evidence.js";
import type { Listener, ListenerHints } from "../../core/cib/health/check-listeners.js";
import {
  applyAttempt,
  applyInterruption,
  type CheckAttempt,
  type CheckProgress,
  type CheckResult,
  failsOnRefusal,
} from "../../core/cib/health/check-results.js";
import {
  type CheckRun,
  type CheckTarget,
  checkedPort,
  differsOnlyInPeers,
  exposesPassword,
} from "../../core/cib/health/check-settings.js";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary, unlessThrown } from "../../core/model/invariant.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { SHORTAGE_TIMEOUT_MS, type Shortage } from "../../core/model/shortage.js";
import { timerDelay } from "../../core/model/timer-delay.js";
import { optimizeForChecks } from "../system/optimizer.js";

/** A start waits this long for the first result, so that a hung check delays no transition. */
const FIRST_RESULT_MS: Millis = 1000;
/** The first attempt waits this long for the record of who listens. */
const FIRST_LOOK_MS: Millis = 3000;
/** A reason or an output can differ at every attempt, and each report goes to all nodes. */
const DETAILS_INTERVAL_MS: Millis = 10_000;
/** A server that reopens its port during a reload refuses connections for less than this. */
const CONFIRMATION_PAUSE_MS: Millis = 40;
/** An executor that dies once was more likely killed than brought down by a check. */
const SUSPICIOUS_CRASHES = 2;

export interface HealthCheckHost {
  readonly stateDirectory: string;
  /** Has the records of who may answer, which survive a reboot. */
  readonly recordDirectory: string;
  readonly node: NodeName;
  readonly environment: (run: CheckRun) => Environment;
  readonly report: (resource: ResourceId, result: CheckResult) => void;
  readonly reportShortage?: (shortage: Shortage) => void;
  readonly warn: (message: string) => void;
}

export interface PassingCheck {
  readonly target: CheckTarget;
  /** The duration of the last attempt that has passed. */
  readonly usualMs: Millis;
  /** The local processes that listen on the checked port, as far as they are known. */
  readonly serverPids: readonly number[];
  /** Makes an attempt that does not count. */
  readonly attempt: () => Promise<CheckAttempt>;
}

export class HealthChecks {
  private readonly loops = new Map<ResourceId, CheckLoop>();
  private readonly waiting = new Map<ResourceId, () => void>();

  constructor(private readonly host: HealthCheckHost) {}

  /** Implements the effect `set-check`. */
  set(resource: ResourceId, run: CheckRun | undefined, resumes: boolean, isDeleted = false): void {
    const file = progressFile(this.host.stateDirectory, resource);
    const previous = this.loops.get(resource);
    if (run && previous && differsOnlyInPeers(previous.run, run)) {
      previous.updatePeers(run);
      return;
    }
    previous?.close();
    this.loops.delete(resource);
    if (isDeleted && previous?.trust) this.forgetListener(previous.trust.file);
    if (!run || !(previous || resumes)) tryTo(this.host, `remove ${file}`, () => rmSync(file, { force: true }));
    new AttemptMarker(this.host, resource).clear();
    if (run) this.start(run, previous?.progress ?? this.savedProgress(resource), !previous);
  }

  /**
   * Gives a check a new start period, and returns whether it did. One without a result keeps its period, so that a unit
   * which restarts again and again still fails.
   */
  restart(resource: ResourceId): boolean {
    const loop = this.loops.get(resource);
    if (!loop?.progress.result || loop.run.isPaused) return false;
    this.set(resource, undefined, false);
    this.set(resource, loop.run, false);
    return true;
  }

  /**
   * Continues a check after the previous executor has died or hung. Returns true if the check may have been the cause. It
   * then fails, and makes no attempt until it is set again.
   */
  recover(run: CheckRun, hasHung: boolean): boolean {
    const saved = this.savedProgress(run.resource);
    const isSuspected = new AttemptMarker(this.host, run.resource).count() >= (hasHung ? 1 : SUSPICIOUS_CRASHES);
    if (isSuspected) {
      const progress = applyInterruption(saved, Date.now(), run.settings);
      saveProgress(this.host, run.resource, progress);
      this.start({ ...run, isPaused: true }, progress);
    } else this.start(run, saved);
    return isSuspected;
  }

  /** Resolves when the check has a result, or soon. The check need not have been set yet. */
  async awaitResult(resource: ResourceId): Promise<void> {
    if (this.loops.get(resource)?.progress.result) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    using _timer = setTimeout(resolve, FIRST_RESULT_MS);
    this.waiting.set(resource, resolve);
    await promise;
    this.waiting.delete(resource);
  }

  /** Makes an attempt of its own, which also works if the check does not run here. A running check then looks too. */
  async runNow(run: CheckRun): Promise<CheckAttempt> {
    const attempt = await this.attemptAside(run);
    const loop = this.loops.get(run.resource);
    if (attempt.hasPassed !== loop?.hasPassed) loop?.handleEvent();
    return attempt;
  }

  /** Returns undefined unless the check runs here, and is passing. */
  findPassing(resource: ResourceId): PassingCheck | undefined {
    const loop = this.loops.get(resource);
    if (loop?.progress.result?.state !== "passing" || loop.usualMs === undefined) return undefined;
    const { run, usualMs, listeners } = loop;
    const attempt = () => this.attemptAside(run);
    return { target: run.settings.target, usualMs, serverPids: listeners?.pids() ?? [], attempt };
  }

  /** Records the listener as the service, and lets the checks look again. */
  async acceptListener(port: number, uid: number): Promise<void> {
    await acceptListener(this.host.recordDirectory, port, uid);
    for (const loop of this.loops.values()) if (loop.trust) loop.handleEvent();
  }

  close(): void {
    for (const loop of this.loops.values()) loop.close();
    this.loops.clear();
  }

  private attemptAside(run: CheckRun): Promise<CheckAttempt> {
    const trust = trustFor(run, this.host, { occasion: "later", isTrial: true });
    const checker = checkerFor(run, this.host, trust, () => undefined);
    return runAttempt(checker, run.settings.timeoutMs, run.secrets).finally(() => checker.close?.());
  }

  private forgetListener(file: string): void {
    const isShared = this.loops.values().some(({ trust }) => trust?.file === file);
    if (isShared) return;
    writeRecord(file, undefined).catch((error) => this.host.warn(`could not remove ${file}: ${errorSummary(error)}`));
  }

  private savedProgress(resource: ResourceId): CheckProgress {
    return readProgress(progressFile(this.host.stateDirectory, resource)) ?? { startedAt: Date.now() };
  }

  private start(run: CheckRun, progress: CheckProgress, isSaved = true): void {
    const report = (id: ResourceId, result: CheckResult) => {
      this.host.report(id, result);
      this.waiting.get(id)?.();
    };
    // A port without a record has a saved result only if an older release has checked it.
    const trust = trustFor(run, this.host, { occasion: isSaved && progress.result ? "upgrade" : "set-up" });
    this.loops.set(run.resource, new CheckLoop(run, progress, trust, { ...this.host, report }));
    optimizeForChecks(this.loops.size);
  }
}

/**
 * A file that tells the next executor how many attempts in a row have begun without ending: one byte for each. Errors are
 * ignored, because a check must also run without it.
 */
class AttemptMarker {
  private readonly file: string;

  constructor({ stateDirectory }: HealthCheckHost, resource: ResourceId) {
    this.file = join(stateDirectory, `check-${resource}.running`);
  }

  add(): void {
    unlessThrown(() => appendFileSync(this.file, ".", { mode: 0o600 }));
  }

  clear(): void {
    unlessThrown(() => unlinkSync(this.file));
  }

  count(): number {
    return unlessThrown(() => statSync(this.file).size) ?? 0;
  }
}

class CheckLoop {
  /** The outcome of the latest attempt that has counted. */
  hasPassed: boolean | undefined;
  /** The duration of the last attempt that has passed. */
  usualMs: Millis | undefined;
  readonly listeners: PortWatch | undefined;
  private readonly checker: Checker;
  private readonly marker: AttemptMarker;
  private phase: "waiting" | "attempting" | "outdated" | "closed" = "waiting";
  private timer: NodeJS.Timeout | undefined;
  private dueAt = 0;
  /** Until when attempts that a shortage prevents leave a passing result as it is. Undefined after any other attempt. */
  private excusedUntil: number | undefined;
  private reported: { readonly result: CheckResult; readonly at: number } | undefined;

  constructor(
    public run: CheckRun,
    public progress: CheckProgress,
    readonly trust: ListenerTrust | undefined,
    private readonly host: HealthCheckHost,
  ) {
    this.marker = new AttemptMarker(host, run.resource);
    this.checker = checkerFor(run, host, trust, () => this.handleEvent());
    const port = failsOnRefusal(run.settings) ? checkedPort(run.settings.target) : undefined;
    this.listeners = port && watchPort(port, () => this.handleListenerExit());
    this.report();
    // The first attempt with these settings reports its reason at once.
    if (this.reported) this.reported = { ...this.reported, at: Number.NEGATIVE_INFINITY };
    if (run.isPaused && progress.result) this.close();
    else void this.attempt(false);
  }

  updatePeers(run: CheckRun): void {
    this.run = run;
    if (this.trust) this.trust.hints = hintsOf(run);
    this.trust?.refresh();
    if (needsConfirmation(this.progress, run.peers)) this.handleEvent();
  }

  handleEvent(): void {
    if (this.phase === "attempting") this.phase = "outdated";
    else if (this.phase === "waiting") void this.attempt(true);
  }

  /** The exit is a sign of a failure even if no attempt can confirm it. */
  private handleListenerExit(): void {
    this.excusedUntil = 0;
    this.handleEvent();
  }

  close(): void {
    if (this.phase !== "closed") this.checker.close?.();
    this.phase = "closed";
    this.listeners?.close();
    this.marker.clear();
    clearTimeout(this.timer);
  }

  /**
   * Makes one attempt, records its outcome, and schedules the next. An attempt after an event counts only if its
   * outcome is new, and then begins a new interval.
   */
  private async attempt(followsEvent: boolean): Promise<void> {
    const { settings, isPaused, peers } = this.run;
    clearTimeout(this.timer);
    this.phase = "attempting";
    const firstLook = this.hasPassed === undefined && !hasUser(settings.target) && this.trust?.begin();
    // The first look at a port takes longer than an attempt may. If it fails, the attempt repeats it and reports why.
    if (firstLook) await Promise.race([firstLook.catch(() => undefined), delay(FIRST_LOOK_MS, 0, { ref: false })]);
    if ((this.phase as CheckLoop["phase"]) === "closed") return;
    const startedAt = performance.now();
    const wall = Date.now();
    this.marker.add();
    const { attempt, isConfirmed } = await this.attemptAndConfirm();
    const phase = this.phase as CheckLoop["phase"];
    if (phase === "closed") return void this.checker.close?.();
    this.marker.clear();
    if (this.isExcusedByShortage(attempt)) {
      this.phase = "waiting";
      this.timer = setTimeout(() => void this.attempt(false), timerDelay(settings.intervalMs));
      return;
    }
    if (attempt.hasPassed) this.usualMs = performance.now() - startedAt;
    if (!attempt.isRefused) void this.listeners?.refresh();
    const before = this.progress;
    const isNew = attempt.hasPassed !== this.hasPassed || attempt.hasStranger === true;
    if (isConfirmed || !followsEvent || isNew || startedAt >= this.dueAt) {
      this.dueAt = startedAt + settings.intervalMs;
      this.hasPassed = attempt.hasPassed;
      this.progress = applyAttempt(before, attempt, wall, isConfirmed ? { ...settings, fall: 1 } : settings);
    }
    this.progress = withListener(withEvidence(before, this.progress, wall, peers), this.trust?.own);
    this.publish(before);
    this.phase = "waiting";
    if (isPaused) this.close();
    else if (phase === "outdated" || needsConfirmation(this.progress, this.run.peers)) void this.attempt(true);
    else this.timer = setTimeout(() => void this.attempt(false), timerDelay(this.dueAt - performance.now()));
  }

  /** Returns whether the attempt does not count. A checker may also report a shortage as some other failure. */
  private isExcusedByShortage(attempt: CheckAttempt): boolean {
    const shortage = attempt.hasPassed || attempt.isRefused ? undefined : (attempt.shortage ?? findShortage());
    if (!shortage) {
      this.excusedUntil = undefined;
      return false;
    }
    this.host.reportShortage?.(shortage);
    this.excusedUntil ??= performance.now() + SHORTAGE_TIMEOUT_MS;
    return this.progress.result?.state === "passing" && performance.now() < this.excusedUntil;
  }

  /** Asks again after a short pause if the port of a passing check is closed. A second refusal confirms the first. */
  private async attemptAndConfirm(): Promise<{ attempt: CheckAttempt; isConfirmed: boolean }> {
    const { settings, secrets } = this.run;
    const first = await runAttempt(this.checker, settings.timeoutMs, secrets);
    if (!first.isRefused || this.progress.result?.state !== "passing" || !failsOnRefusal(settings))
      return { attempt: first, isConfirmed: false };
    await delay(CONFIRMATION_PAUSE_MS);
    const second = await runAttempt(this.checker, settings.timeoutMs, secrets);
    return { attempt: second, isConfirmed: second.isRefused === true };
  }

  private publish(before: CheckProgress): void {
    if (!this.isReportDue() && this.progress.streak?.count === before.streak?.count) return;
    // Saved first, because `notify` reads the file when the report has moved a service.
    saveProgress(this.host, this.run.resource, this.progress);
    if (this.isReportDue()) this.report();
  }

  private isReportDue(): boolean {
    const { result } = this.progress;
    if (!result || !this.reported) return result !== undefined;
    const { result: old, at } = this.reported;
    if (result.state !== old.state || !isDeepStrictEqual(result.attribute, old.attribute)) return true;
    if (!isDeepStrictEqual(result.evidence, old.evidence)) return true;
    if (result.hasStranger !== old.hasStranger || !isDeepStrictEqual(result.listener, old.listener)) return true;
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

function withListener(progress: CheckProgress, listener: Listener | undefined): CheckProgress {
  const { result } = progress;
  return result && listener && result.listener !== listener
    ? { ...progress, result: { ...result, listener } }
    : progress;
}

function hasUser(target: CheckTarget): boolean {
  return "user" in target && target.user !== undefined;
}

/** Returns the run's hints, with the full name of the resource's unit. */
function hintsOf({ listeners = {} }: CheckRun): ListenerHints {
  const unit = listeners.resource?.unit;
  return unit === undefined ? listeners : { ...listeners, resource: { unit: unitName(unit) } };
}

function trustFor(
  run: CheckRun,
  host: HealthCheckHost,
  settings: Pick<TrustSettings, "occasion" | "isTrial">,
): ListenerTrust | undefined {
  const { target } = run.settings;
  const port = checkedPort(target);
  if (!port) return undefined;
  const { recordDirectory: directory, node, warn } = host;
  const environment = host.environment(run);
  const hasPassword = exposesPassword(target);
  const trust = new ListenerTrust(port, { ...settings, directory, node, environment, hasPassword, warn });
  trust.hints = hintsOf(run);
  return trust;
}

function checkerFor(
  run: CheckRun,
  host: HealthCheckHost,
  trust: ListenerTrust | undefined,
  changed: () => void,
): Checker {
  const { target, timeoutMs } = run.settings;
  return createChecker(target, { timeoutMs, environment: host.environment(run), trust, changed });
}

function saveProgress(host: HealthCheckHost, resource: ResourceId, progress: CheckProgress): void {
  const file = progressFile(host.stateDirectory, resource);
  tryTo(host, `write ${file}`, () => writeProgress(file, progress));
}

/**
 * Runs `action`, and only warns if it throws. Without its file, a check only loses its streak when the executor
 * restarts.
 */
function tryTo(host: HealthCheckHost, description: string, action: () => void): void {
  try {
    action();
  } catch (error) {
    host.warn(`could not ${description}: ${errorSummary(error)}`);
  }
}
