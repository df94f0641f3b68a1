/**
 * The survivors' side of watchdog fencing: waits until a lost node is guaranteed to have been reset by its watchdog.
 * watchdog.ts has the safety argument.
 *
 * The wait is the fallback when all devices have failed or none exists. A target that is still a member is asked to
 * stop feeding its watchdog; it leaves the view and is then treated like any lost node. The wait starts when a view
 * without the target becomes quorate. It restarts with every new view, because between two views the target may have
 * been in a quorate view that this DC does not know of.
 */

import { usesWatchdogFencing } from "../../cib/options/registry.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { type Cause, cause } from "../../model/trace.js";
import type { FencerContext, FencerEnvironment, FencingAttempt } from "./fencer-state.js";
import { failAttempt, pendingRecord, succeedAttempt } from "./outcome.js";
import { checkWatchdogTiming, watchdogTimeout } from "./watchdog.js";

/**
 * Starts waiting for the target's watchdog, and asks a target that is still a member to self-fence. The caller must
 * have checked `canUseWatchdog`.
 */
export function startWatchdogWait(context: FencerContext, attempt: FencingAttempt): void {
  const { target, incarnation } = attempt.request;
  const until = nextCheckTime(context, attempt);
  waitUntil(context, attempt, until);
  if (context.env.members.includes(target)) {
    context.effects.push({ kind: "self-fence", target, incarnation });
    const text = `Asking ${target} to self-fence with its watchdog`;
    return void context.trace("info", "fencing.self-fence-requested", { target }, text);
  }
  const seconds = Math.ceil((until - context.now.mono) / 1000);
  const text = `Waiting ${seconds} s for the watchdog of ${target}`;
  context.trace("info", "fencing.watchdog-wait", { target, seconds }, text);
}

/**
 * Returns why the target's watchdog cannot be relied on. Undefined if it can, or if watchdog fencing does not apply.
 */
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

export function canUseWatchdog(attempt: FencingAttempt, env: FencerEnvironment): boolean {
  const enabled = usesWatchdogFencing(env.configuration) && attempt.request.action !== "on";
  return enabled && watchdogUnusableCause(attempt, env) === undefined;
}

/**
 * Returns the monotonic time by which the target is guaranteed to have been reset; Infinity if the wait has not
 * started.
 */
function resetGuaranteedAt({ request: { target } }: FencingAttempt, env: FencerEnvironment): number {
  const { members, quorateSince } = env;
  if (members.includes(target) || quorateSince === undefined) return Number.POSITIVE_INFINITY;
  return quorateSince + targetTimeout(target, env);
}

function targetTimeout(target: NodeName, { configuration, status, tokenMs }: FencerEnvironment): Millis {
  return watchdogTimeout(configuration, status.nodes[target]?.watchdogMs ?? 0, tokenMs);
}

/**
 * Returns the monotonic time at which to check the wait again. A target that is still a member gets one watchdog
 * timeout to leave the view.
 */
function nextCheckTime({ env, now }: FencerContext, attempt: FencingAttempt): number {
  const resetAt = resetGuaranteedAt(attempt, env);
  return Number.isFinite(resetAt) ? resetAt : now.mono + targetTimeout(attempt.request.target, env);
}

function waitUntil(context: FencerContext, attempt: FencingAttempt, until: number): void {
  const { env, now } = context;
  const waiting: FencingAttempt = { ...attempt, phase: { kind: "watchdog", until } };
  const resetAt = resetGuaranteedAt(attempt, env);
  const end = Number.isFinite(resetAt) && { until: Math.round(now.wall + resetAt - now.mono) };
  context.setAttempt(waiting);
  context.effects.push({ kind: "progress", record: { ...pendingRecord(context, waiting), ...end } });
}

/**
 * Completes the waits that have elapsed, fails those that can no longer succeed, and updates the end time of the rest.
 */
export function updateWatchdogWaits(context: FencerContext): void {
  for (const attempt of Object.values(context.state.attempts)) updateWatchdogWait(context, attempt);
}

function updateWatchdogWait(context: FencerContext, attempt: FencingAttempt): void {
  if (attempt.phase.kind !== "watchdog") return;
  const { env, now } = context;
  const { target } = attempt.request;
  if (!canUseWatchdog(attempt, env)) {
    const disabled = cause("watchdog-disabled", [], "stonith-watchdog-timeout is off");
    return void failAttempt(context, attempt, watchdogUnusableCause(attempt, env) ?? disabled);
  }
  if (resetGuaranteedAt(attempt, env) <= now.mono) return void succeedAttempt(context, attempt);
  const until = nextCheckTime(context, attempt);
  if (until === attempt.phase.until) return;
  if (attempt.phase.until <= now.mono && env.members.includes(target)) {
    const text = `${target} was asked to self-fence but has not left the cluster`;
    return void failAttempt(context, attempt, cause("still-member", [target], text));
  }
  waitUntil(context, attempt, until);
}
