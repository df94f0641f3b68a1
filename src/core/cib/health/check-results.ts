/**
 * The result of a health check on one node, and how it follows from the attempts. See docs/internals/service-health.md.
 */

import type { Name } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import type { Shortage } from "../../model/shortage.js";
import type { Values } from "../configuration.js";
import type { Listener } from "./check-listeners.js";
import type { CheckSettings } from "./check-settings.js";

export interface CheckResult {
  readonly state: "passing" | "failing";
  /** The wall-clock time of the first attempt of the streak that led to this state, before `rise` or `fall` was reached. */
  readonly since: number;
  /** For example "HTTP status 503" or "exit code 127". */
  readonly reason: PublicText;
  /** The end of a command's output, or a library's error, if the check fails. One line of bounded length. */
  readonly output?: string | undefined;
  /** The node attribute that follows the result. The check of a managed resource has none. */
  readonly attribute?: { readonly name: Name; readonly value: number } | undefined;
  /** Only of a check whose results are compared between nodes (check-evidence.ts). */
  readonly evidence?: CheckEvidence | undefined;
  /** The service that the node has recorded on the check's port, whether or not it listens now. */
  readonly listener?: Listener | undefined;
  /** Another user listens on that port, and would get the clients. */
  readonly hasStranger?: boolean | undefined;
}

export interface CheckEvidence {
  /** Identifies the node's latest series of attempts that agree with the result. Only its equality has a meaning. */
  readonly series: number;
  /** The other nodes' series with the opposite outcome that were known when the last of those attempts began. */
  readonly after: readonly string[];
}

/** By the id of the primitive. A check that has no result yet, or does not run on the node, has no entry. */
export type CheckResults = Readonly<Record<string, CheckResult>>;

/** The outcome of running a check once. */
export interface CheckAttempt extends Pick<CheckResult, "reason" | "output" | "hasStranger"> {
  readonly hasPassed: boolean;
  /** Nothing listens on the port. */
  readonly isRefused?: boolean;
  readonly hasTimedOut?: boolean;
  /** The number of hosts that have answered, if the check is a ping. */
  readonly answers?: number;
  /** The target was not tested, because the user or the program of the check is unusable on this node. */
  readonly isMisconfigured?: boolean;
  /** The target was not tested, because the node lacks this. */
  readonly shortage?: Shortage;
}

export interface CheckProgress {
  readonly startedAt: number;
  readonly result?: CheckResult | undefined;
  /** The latest consecutive attempts that contradict `result`. */
  readonly streak?: { readonly count: number; readonly since: number } | undefined;
}

/**
 * Returns whether two refused connections in quick succession fail the check. A higher `fall` asks for time to restart
 * the service. So does the check of a managed resource, whose own monitor notices a crash.
 */
export function failsOnRefusal({ fall, failsMonitor }: CheckSettings): boolean {
  return fall <= 2 && !failsMonitor;
}

/** Applies `rise` and `fall` to an attempt that began at the wall-clock time `at`. Normally the first attempt decides. */
export function applyAttempt(
  progress: CheckProgress,
  attempt: CheckAttempt,
  at: number,
  settings: CheckSettings,
): CheckProgress {
  const { startedAt, result } = progress;
  const state = attempt.hasPassed ? "passing" : "failing";
  if (result?.state === state) return { startedAt, result: toResult(attempt, result.since, settings) };
  const streak = { count: (progress.streak?.count ?? 0) + 1, since: progress.streak?.since ?? at };
  const reached = { startedAt, result: toResult(attempt, streak.since, settings) };
  // `fall` gives a service time to restart, which it cannot do while its port is taken.
  if (attempt.hasStranger) return reached;
  if (result)
    return streak.count >= (attempt.hasPassed ? settings.rise : settings.fall) ? reached : { ...progress, streak };
  if (attempt.hasPassed && settings.startsFailing && settings.rise > 1) {
    const reason = publicText`has not passed ${settings.rise} times yet`;
    return { startedAt, streak, result: toResult({ hasPassed: false, reason }, at, settings) };
  }
  if (settings.startPeriodMs === 0) return reached;
  // A resource that is still starting has no result.
  if (attempt.hasPassed) return { startedAt, result: toResult(attempt, at, settings) };
  const hasStarted = Math.abs(at - startedAt) >= settings.startPeriodMs;
  return hasStarted && streak.count >= settings.fall ? reached : { startedAt, streak };
}

/** Fails a check whose attempt the executor did not survive. `fall` does not apply, because no attempt follows for a while. */
export function applyInterruption(
  { startedAt, result, streak }: CheckProgress,
  at: number,
  settings: CheckSettings,
): CheckProgress {
  const since = result?.state === "failing" ? result.since : (streak?.since ?? at);
  const reason = publicText`the executor hung or crashed during an attempt`;
  return { startedAt, result: toResult({ hasPassed: false, reason }, since, settings) };
}

function toResult(attempt: CheckAttempt, since: number, { attribute }: CheckSettings): CheckResult {
  const { hasPassed, reason, output, answers = 0 } = attempt;
  const value = attribute?.multiplier === undefined ? Number(hasPassed) : attribute.multiplier * answers;
  return {
    state: hasPassed ? "passing" : "failing",
    since,
    reason,
    ...(!hasPassed && output && { output }),
    ...(attempt.hasStranger && { hasStranger: true }),
    ...(attribute && { attribute: { name: attribute.name, value } }),
  };
}

/** Returns the node attributes that follow from a node's results. */
export function checkAttributes(results: CheckResults): Values {
  return Object.fromEntries(
    Object.values(results).flatMap(({ attribute }) => (attribute ? [[attribute.name, String(attribute.value)]] : [])),
  );
}
