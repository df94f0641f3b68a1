/**
 * Ends a fencing attempt as succeeded, failed or cancelled, and maintains the retry backoff.
 *
 * The backoff doubles from 1 s to 30 s. After `stonith-max-attempts` consecutive failures it is 15 minutes. A manual
 * fencing request clears it, and so does a change of the devices.
 */

import type { Configuration } from "../../cib/configuration.js";
import { clusterProperty } from "../../cib/options/registry.js";
import type { FencingRecord } from "../../cib/status.js";
import { deepEqual } from "../../model/deep-equal.js";
import { formatDuration } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { mapValues } from "../../model/records.js";
import { shellQuote } from "../../model/shell.js";
import type { Now } from "../../model/step.js";
import { type Cause, cause, joinCauses } from "../../model/trace.js";
import { fenceDevices } from "./device.js";
import type {
  Backoff,
  DeviceCommand,
  FenceRequest,
  FencerContext,
  FencerEnvironment,
  FencerState,
  FencingAttempt,
} from "./fencer-state.js";
import { describeLackOfDevices } from "./plan.js";
import type { FencingDelay } from "./race.js";
import { positiveAnswers } from "./targets.js";
import { WATCHDOG } from "./watchdog.js";

const INITIAL_BACKOFF_MS = 1000;
const MAX_BACKOFF_MS = 30_000;
const EXHAUSTED_BACKOFF_MS = 900_000;

export function succeedAttempt(context: FencerContext, attempt: FencingAttempt): void {
  const { request } = attempt;
  const { target } = request;
  const state = request.action === "on" ? "on" : "off";
  if (state === "off") recordFencing(context, attempt);
  context.state = clearRetryState(withoutAttempt(context.state, target), target);
  const record = fencingRecord(attempt, "succeeded", request.reason, joinCauses(attempt.failures).text, context.now);
  const details = state === "off" ? detailsOfSuccess(attempt) : {};
  context.effects.push({ kind: "record", record: { ...record, ...details } });
  const text = details.leavesRunning
    ? `${target} is cut off from its storage, ${describeConfirmation(attempt)}; reboot ${target} to bring it back`
    : `${target} is ${state}, ${describeConfirmation(attempt)}`;
  context.trace("warn", "fencing.succeeded", { target, state, device: lastDevice(attempt) }, text);
  context.effects.push({ kind: "ended", request, succeeded: true, reason: "" });
}

/** Returns what the devices of the successful level have done. The watchdog has no level. */
function detailsOfSuccess({ levels: [level] = [] }: FencingAttempt): Partial<FencingRecord> {
  return {
    ...(level?.staysOff && { action: "off" }),
    ...(level?.leavesRunning && { leavesRunning: true }),
    ...(level?.followsMetadata && { followsMetadata: true }),
  };
}

/** Two fencings of a node count as consecutive if they are less than this far apart. */
const REPEAT_WINDOW_MS = 120_000;

/** Why a fencing action that was pending in an earlier view is recorded as failed. */
export const VIEW_CHANGED = cause("view-changed", [], "the view changed before it was confirmed");

export const NOT_NEEDED = cause("not-needed", [], "no longer needed");

function recordFencing(context: FencerContext, { request: { target }, needed }: FencingAttempt): void {
  const { state, now } = context;
  const previous = state.recentFencings[target];
  const count = previous && now.mono - previous.at < REPEAT_WINDOW_MS ? previous.count + 1 : 1;
  context.update({
    recentFencings: { ...state.recentFencings, [target]: { count, at: now.mono, hadRejoined: !needed } },
  });
}

/**
 * Returns an increasing delay for a node that is fenced repeatedly, or undefined for any other node. The delay gives
 * the node time to rejoin and report its resources. This breaks loops in which each fencing kills the daemon that
 * started after the previous one.
 */
export function repeatedFencingDelay({ state, now }: FencerContext, target: NodeName): FencingDelay | undefined {
  const recent = state.recentFencings[target];
  if (!recent || recent.count < 2 || now.mono - recent.at >= REPEAT_WINDOW_MS) return undefined;
  const ms = Math.min(MAX_BACKOFF_MS, INITIAL_BACKOFF_MS * 2 ** (recent.count - 2));
  return { ms, code: "repeated-fencing", reason: `time to rejoin after ${recent.count} consecutive fencings` };
}

/** Ends an attempt whose target was fenced but could not be powered on again. An administrator must do that. */
export function abandonPowerOn(context: FencerContext, attempt: FencingAttempt, failure: Cause): void {
  const { target } = attempt.request;
  const text = `${target} was fenced but could not be fully powered on again: ${failure.text}`;
  context.state = withoutAttempt(context.state, target);
  context.trace("error", "fencing.power-on-failed", { target, cause: failure }, text);
}

export function failAttempt(context: FencerContext, attempt: FencingAttempt, cause: Cause): void {
  const { state, env, now } = context;
  const reason = cause.text;
  const { target } = attempt.request;
  const key = retryKey(attempt.request);
  const count = (currentBackoff(context, attempt.request)?.count ?? 0) + 1;
  const maxAttempts = clusterProperty(env.configuration, "stonith-max-attempts");
  const backoffMs =
    count >= maxAttempts ? EXHAUSTED_BACKOFF_MS : Math.min(MAX_BACKOFF_MS, INITIAL_BACKOFF_MS * 2 ** (count - 1));
  const isFencing = attempt.request.action !== "on";
  const command = `crm node fence ${shellQuote(target)}`;
  const retryHint = `retrying in ${backoffMs / 1000} s${isFencing ? `, or run \`${command}\` to retry now` : ""}`;
  const verb = isFencing ? "fenced" : "unfenced";
  const fields = { action: attempt.request.action, target, attempt: count, retry: formatDuration(backoffMs), cause };
  const progress = `attempt ${count}; retrying after ${formatDuration(backoffMs)}${isFencing ? `, or run \`${command}\`` : ""}`;
  const backoff = { count, notBefore: now.mono + backoffMs, configuration: env.configuration };
  const retryState = { ...state.retryState, [key]: backoff };
  context.state = { ...withoutAttempt(state, target), retryState };
  const record = fencingRecord(attempt, "failed", reason, progress, now);
  const { failedDevices } = attempt;
  const blamesDevices = isFencing && env.members.includes(target) && failedDevices.length > 0;
  context.effects.push({ kind: "record", record: blamesDevices ? { ...record, failedDevices } : record });
  const text = `${target} could not be ${verb} (attempt ${count}): ${reason}; ${retryHint}`;
  context.trace("error", "fencing.failed", fields, text);
  context.effects.push({ kind: "ended", request: attempt.request, succeeded: false, reason });
}

export function cancelAttempt(context: FencerContext, attempt: FencingAttempt, cause: Cause): void {
  const reason = cause.text;
  const { target } = attempt.request;
  context.state = clearRetryState(withoutAttempt(context.state, target), target);
  const record = fencingRecord(attempt, "failed", reason, joinCauses(attempt.failures).text, context.now);
  context.effects.push({ kind: "record", record });
  context.trace("info", "fencing.cancelled", { target, cause }, `Fencing of ${target} cancelled: ${reason}`);
  context.effects.push({ kind: "ended", request: attempt.request, succeeded: false, reason });
}

/** Clears the retry backoff and the repeated-fencing delay of a node, for a manual fencing request. */
export function resetBackoff(state: FencerState, node: NodeName): FencerState {
  const { [node]: _cleared, ...recentFencings } = state.recentFencings;
  return { ...clearRetryState(state, node), recentFencings };
}

/** Clears the retry backoff of a node, for both fencing and unfencing. */
function clearRetryState(state: FencerState, node: NodeName): FencerState {
  const { [node]: _cleared, [`${node} on`]: _clearedUnfencing, ...retryState } = state.retryState;
  return { ...state, retryState };
}

/** Returns the backoff of the request, unless an administrator has changed a device or the topology since. */
export function currentBackoff({ state, env }: FencerContext, request: FenceRequest): Backoff | undefined {
  const backoff = state.retryState[retryKey(request)];
  const devicesOf = (configuration: Configuration) => [fenceDevices(configuration), configuration.fencingTopology];
  return backoff && deepEqual(devicesOf(backoff.configuration), devicesOf(env.configuration)) ? backoff : undefined;
}

/** Returns the request's key in `retryState`. Unfencing has its own key, so that its backoff never delays fencing. */
function retryKey({ target, action }: FenceRequest): string {
  return action === "on" ? `${target} on` : target;
}

export function pendingRecord({ env, now }: FencerContext, attempt: FencingAttempt): FencingRecord {
  return fencingRecord(attempt, "pending", attempt.request.reason, progressText(attempt, env), now);
}

function fencingRecord(
  attempt: FencingAttempt,
  state: FencingRecord["state"],
  reason: string,
  progress: string,
  now: Now,
): FencingRecord {
  const { target, action, origin, reason: cause } = attempt.request;
  const delegate =
    attempt.phase.kind === "running" ? attempt.phase.node : attempt.phase.kind === "watchdog" ? target : "";
  const { id } = attempt;
  const device = lastDevice(attempt);
  const record = { id, target, action, origin, delegate, device, state, cause, reason, progress, time: now.wall };
  const tookMs = state === "succeeded" ? actionDuration(attempt, now) : undefined;
  return tookMs === undefined ? record : { ...record, tookMs };
}

/**
 * Returns the duration of the confirming action in milliseconds, or undefined if none is running. A power check is not
 * an action.
 */
function actionDuration({ phase }: FencingAttempt, { mono }: Now): number | undefined {
  return phase.kind === "running" && phase.command.kind !== "power-check" ? mono - phase.since : undefined;
}

function lastDevice({ phase }: FencingAttempt): string {
  if (phase.kind === "watchdog") return WATCHDOG;
  return phase.kind === "running" ? phase.command.device : "";
}

function describeConfirmation(attempt: FencingAttempt): string {
  if (attempt.phase.kind === "watchdog") return "reset by its watchdog";
  return attempt.phase.kind === "running" ? `confirmed by ${lastDevice(attempt)}` : "and no device needs to unfence it";
}

/** Removes the attempt and drops negative query results, so that the next attempt queries those devices again. */
function withoutAttempt(state: FencerState, target: NodeName): FencerState {
  const { [target]: _done, ...attempts } = state.attempts;
  return { ...state, attempts, answers: mapValues(state.answers, positiveAnswers) };
}

/** Returns the attempts on `target` since its last finished one that were cut short by a change of DC, oldest first. */
export function interruptedAttempts(history: readonly FencingRecord[], target: NodeName): readonly FencingRecord[] {
  const records = history.filter((each) => each.target === target && each.action !== "on" && each.state !== "pending");
  return records.slice(records.findLastIndex(({ interrupted }) => !interrupted) + 1);
}

/** Describes a pending fencing attempt for status output: earlier failures, the current step, and remaining levels. */
function progressText(attempt: FencingAttempt, env: FencerEnvironment): string {
  return [...attempt.failures.map(({ text }) => text), describePhase(attempt, env), describeRemainingLevels(attempt)]
    .filter((text) => text !== "")
    .join("; ");
}

function describePhase(
  { request, phase, tries, levels = [] }: FencingAttempt,
  { configuration }: FencerEnvironment,
): string {
  const device = levels[0]?.steps[0]?.device;
  switch (phase.kind) {
    case "deciding":
      return fenceDevices(configuration).length === 0 ? describeLackOfDevices(configuration).text : "";
    case "delayed":
      return `waiting for the fencing delay of ${device ?? "the device"}`;
    case "queued":
      return `waiting for ${phase.command.device}, which is busy with another node`;
    case "watchdog":
      return `waiting for the watchdog of ${request.target} to reset it`;
    case "running": {
      if (phase.command.kind === "power-check") return `waiting for the fencing delay of ${phase.command.device}`;
      const retry = tries > 0 ? `, try ${tries + 1}` : "";
      return `${phase.node} ${commandText(phase.command)}${retry}, timeout ${formatDuration(phase.run.timeoutMs)}`;
    }
  }
}

function commandText(command: DeviceCommand): string {
  return command.kind === "action"
    ? `runs ${command.device} (${command.action})`
    : `asks ${command.device} ${command.kind === "power-check" ? "for the power state" : "for its targets"}`;
}

function describeRemainingLevels({ levels = [] }: FencingAttempt): string {
  const later = levels.slice(1).map(({ steps }) => [...new Set(steps.map(({ device }) => device))].join(" and "));
  return later.length === 0 ? "" : `then ${later.join(", then ")}`;
}
