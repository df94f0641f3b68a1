/**
 * The survivors' side of watchdog fencing: waits until a lost node is guaranteed to have been reset by its watchdog.
 * watchdog.ts has the safety argument.
 *
 * The wait is the fallback when all devices have failed or none exists. A target that is still a member is asked to
 * stop feeding its watchdog; it leaves the view and is then treated like any lost node. The wait starts when a view
 * without the target becomes quorate. It restarts with every new view, because between two views the target may have
 * been in a quorate view that this DC does not know of.
 */

import { usesWatchdogFencing } from "../cib/options/registry.js";
import type { Millis } from "../model/duration.js";
import type { NodeName } from "../model/names.js";
import { chainStep, type Now } from "../model/step.js";
import { type Cause, cause, trace } from "../model/trace.js";
import type { FencerEnvironment, FencerState, FencerStep, FencingAttempt } from "./fencer-state.js";
import { withAttempt } from "./fencer-state.js";
import { failAttempt, pendingRecord, succeedAttempt } from "./outcome.js";
import { checkWatchdogTiming, watchdogTimeout } from "./watchdog.js";

/** Starts the wait, or returns undefined if the target's watchdog cannot be relied on. */
export function startWatchdogWait(
  state: FencerState,
  attempt: FencingAttempt,
  env: FencerEnvironment,
  now: Now,
): FencerStep | undefined {
  const { request } = attempt;
  if (!canUseWatchdog(attempt, env)) return undefined;
  const phase = { kind: "watchdog" as const, until: nextCheckTime(attempt, env, now) };
  const waiting: FencingAttempt = { ...attempt, phase };
  const { target, incarnation } = request;
  const selfFence = env.members.includes(target) ? [{ kind: "self-fence" as const, target, incarnation }] : [];
  const seconds = Math.ceil((phase.until - now.mono) / 1000);
  const event =
    selfFence.length > 0
      ? trace("info", "fencing.self-fence-requested", { target }, `Asking ${target} to self-fence with its watchdog`)
      : trace(
          "info",
          "fencing.watchdog-wait",
          { target, seconds },
          `Waiting ${seconds} s for the watchdog of ${target}`,
        );
  return {
    state: withAttempt(state, waiting),
    effects: [{ kind: "progress", record: waitRecord(waiting, env, now) }, ...selfFence, event],
  };
}

/** Why the target's watchdog cannot be relied on. Undefined if it can, or if watchdog fencing does not apply. */
export function watchdogUnusableCause(
  { request: { target, action } }: FencingAttempt,
  env: FencerEnvironment,
): Cause | undefined {
  const { configuration, status, tokenMs, twoNode } = env;
  if (!usesWatchdogFencing(configuration) || action === "on") return undefined;
  const deviceMs = status.nodes[target]?.watchdogMs;
  if (!deviceMs) return cause("no-watchdog", [target], `${target} had no armed watchdog when it was last seen`);
  if (env.quorateSince === undefined && !env.members.includes(target))
    return cause("watchdog-needs-quorum", [], "watchdog fencing requires quorum");
  return checkWatchdogTiming({ deviceMs, tokenMs, timeoutMs: targetTimeout(target, env), twoNode });
}

function canUseWatchdog(attempt: FencingAttempt, env: FencerEnvironment): boolean {
  const enabled = usesWatchdogFencing(env.configuration) && attempt.request.action !== "on";
  return enabled && watchdogUnusableCause(attempt, env) === undefined;
}

/** The monotonic time by which the target is guaranteed to have been reset; Infinity if the wait has not started. */
function resetGuaranteedAt({ request: { target } }: FencingAttempt, env: FencerEnvironment): number {
  const { members, quorateSince } = env;
  if (members.includes(target) || quorateSince === undefined) return Number.POSITIVE_INFINITY;
  return quorateSince + targetTimeout(target, env);
}

function targetTimeout(target: NodeName, { configuration, status, tokenMs }: FencerEnvironment): Millis {
  return watchdogTimeout(configuration, status.nodes[target]?.watchdogMs ?? 0, tokenMs);
}

/** A target that is still a member gets one watchdog timeout to leave the view. */
function nextCheckTime(attempt: FencingAttempt, env: FencerEnvironment, now: Now): number {
  const resetAt = resetGuaranteedAt(attempt, env);
  return Number.isFinite(resetAt) ? resetAt : now.mono + targetTimeout(attempt.request.target, env);
}

function waitRecord(attempt: FencingAttempt, env: FencerEnvironment, now: Now): ReturnType<typeof pendingRecord> {
  const resetAt = resetGuaranteedAt(attempt, env);
  const record = pendingRecord(attempt, env, now);
  return Number.isFinite(resetAt) ? { ...record, until: Math.round(now.wall + resetAt - now.mono) } : record;
}

/**
 * Completes the waits that have elapsed, fails those that can no longer succeed, and updates the end time of the rest.
 */
export function updateWatchdogWaits(state: FencerState, env: FencerEnvironment, now: Now): FencerStep {
  return Object.keys(state.attempts).reduce<FencerStep>(
    (result, target) => chainStep(result, (next) => updateWatchdogWait(next, next.attempts[target], env, now)),
    { state, effects: [] },
  );
}

function updateWatchdogWait(
  state: FencerState,
  attempt: FencingAttempt | undefined,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  if (attempt?.phase.kind !== "watchdog") return { state, effects: [] };
  const { target } = attempt.request;
  const problem = canUseWatchdog(attempt, env)
    ? undefined
    : (watchdogUnusableCause(attempt, env) ?? cause("watchdog-disabled", [], "stonith-watchdog-timeout is off"));
  if (problem !== undefined) return failAttempt(state, attempt, problem, env, now);
  if (resetGuaranteedAt(attempt, env) <= now.mono) return succeedAttempt(state, attempt, now);
  const until = nextCheckTime(attempt, env, now);
  if (until === attempt.phase.until) return { state, effects: [] };
  if (attempt.phase.until <= now.mono && env.members.includes(target)) {
    return failAttempt(
      state,
      attempt,
      cause("still-member", [target], `${target} was asked to self-fence but has not left the cluster`),
      env,
      now,
    );
  }
  const waiting: FencingAttempt = { ...attempt, phase: { kind: "watchdog", until } };
  return {
    state: withAttempt(state, waiting),
    effects: [{ kind: "progress", record: waitRecord(waiting, env, now) }],
  };
}
