/**
 * Ends a fencing attempt as succeeded, failed or cancelled, and maintains the retry backoff.
 *
 * The backoff doubles from 1 s to 30 s. After `stonith-max-attempts` consecutive failures it is 15 minutes. A manual
 * fencing request clears it.
 */

import { clusterProperty } from "../cib/options/registry.js";
import type { FencingRecord } from "../cib/status.js";
import { formatDuration } from "../model/duration.js";
import type { NodeName } from "../model/names.js";
import type { Now } from "../model/step.js";
import { type Cause, cause, joinCauses, trace } from "../model/trace.js";
import { fenceDevices } from "./device.js";
import {
  type DeviceCommand,
  type FenceRequest,
  type FencerEnvironment,
  type FencerState,
  type FencerStep,
  type FencingAttempt,
  withAttempt,
} from "./fencer-state.js";
import type { FencingDelay } from "./race.js";
import { positiveAnswers } from "./targets.js";
import { WATCHDOG } from "./watchdog.js";

const INITIAL_BACKOFF_MS = 1000;
const MAX_BACKOFF_MS = 30_000;
const EXHAUSTED_BACKOFF_MS = 900_000;

export function succeedAttempt(state: FencerState, attempt: FencingAttempt, now: Now): FencerStep {
  const { request } = attempt;
  const powerState = request.action === "on" ? "on" : "off";
  const recentFencings = powerState === "off" ? recordFencing(state, attempt, now) : state.recentFencings;
  return {
    state: { ...clearRetryState(withoutAttempt(state, request.target), request.target), recentFencings },
    effects: [
      {
        kind: "record",
        record: fencingRecord(attempt, "succeeded", request.reason, joinCauses(attempt.failures).text, now),
      },
      trace(
        "warn",
        "fencing.succeeded",
        { target: request.target, state: powerState, device: lastDevice(attempt) },
        `${request.target} is ${powerState}, ${describeConfirmation(attempt)}`,
      ),
      { kind: "ended", request, succeeded: true, reason: "" },
    ],
  };
}

/** Two fencings of a node count as consecutive if they are less than this far apart. */
const REPEAT_WINDOW_MS = 120_000;

/** Why a fencing action that was pending in an earlier view is recorded as failed. */
export const VIEW_CHANGED = cause("view-changed", [], "the view changed before it was confirmed");

function recordFencing(
  { recentFencings }: FencerState,
  { request: { target }, needed }: FencingAttempt,
  { mono }: Now,
): FencerState["recentFencings"] {
  const previous = recentFencings[target];
  const count = previous && mono - previous.at < REPEAT_WINDOW_MS ? previous.count + 1 : 1;
  return { ...recentFencings, [target]: { count, at: mono, hadRejoined: !needed } };
}

/**
 * An increasing delay for a node that is fenced repeatedly, so that it has time to rejoin and report its resources.
 * This breaks loops in which each fencing kills the daemon that started after the previous one.
 */
export function repeatedFencingDelay(
  { recentFencings }: FencerState,
  target: NodeName,
  { mono }: Now,
): FencingDelay | undefined {
  const recent = recentFencings[target];
  if (!recent || recent.count < 2 || mono - recent.at >= REPEAT_WINDOW_MS) return undefined;
  const ms = Math.min(MAX_BACKOFF_MS, INITIAL_BACKOFF_MS * 2 ** (recent.count - 2));
  return { ms, code: "repeated-fencing", reason: `time to rejoin after ${recent.count} consecutive fencings` };
}

/** Reports success as soon as the target is off, and keeps the attempt so that its devices can power it on again. */
export function reportPoweredOff(state: FencerState, attempt: FencingAttempt, now: Now): FencerStep {
  const ended = succeedAttempt(state, attempt, now);
  return { state: withAttempt(ended.state, { ...attempt, successReported: true }), effects: ended.effects };
}

/** Ends an attempt whose target was fenced but could not be powered on again. An administrator must do that. */
export function abandonPowerOn(state: FencerState, attempt: FencingAttempt, failure: Cause): FencerStep {
  const { target } = attempt.request;
  const text = `${target} was fenced but could not be fully powered on again: ${failure.text}`;
  return {
    state: withoutAttempt(state, target),
    effects: [trace("error", "fencing.power-on-failed", { target, cause: failure }, text)],
  };
}

export function failAttempt(
  state: FencerState,
  attempt: FencingAttempt,
  cause: Cause,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  const reason = cause.text;
  const { target } = attempt.request;
  const key = retryKey(attempt.request);
  const count = (state.retryState[key]?.count ?? 0) + 1;
  const maxAttempts = clusterProperty(env.configuration, "stonith-max-attempts");
  const backoffMs =
    count >= maxAttempts ? EXHAUSTED_BACKOFF_MS : Math.min(MAX_BACKOFF_MS, INITIAL_BACKOFF_MS * 2 ** (count - 1));
  const retryHint = `retrying in ${backoffMs / 1000} s, or run \`crm node fence ${target}\` to retry now`;
  const verb = attempt.request.action === "on" ? "unfenced" : "fenced";
  const fields = { action: attempt.request.action, target, attempt: count, retry: formatDuration(backoffMs), cause };
  const progress = `attempt ${count}; retrying after ${formatDuration(backoffMs)}, or run \`crm node fence ${target}\``;
  return {
    state: {
      ...withoutAttempt(state, target),
      retryState: { ...state.retryState, [key]: { count, notBefore: now.mono + backoffMs } },
    },
    effects: [
      { kind: "record", record: fencingRecord(attempt, "failed", reason, progress, now) },
      trace(
        "error",
        "fencing.failed",
        fields,
        `${target} could not be ${verb} (attempt ${count}): ${reason}; ${retryHint}`,
      ),
      { kind: "ended", request: attempt.request, succeeded: false, reason },
    ],
  };
}

export function cancelAttempt(state: FencerState, attempt: FencingAttempt, cause: Cause, now: Now): FencerStep {
  const reason = cause.text;
  const { target } = attempt.request;
  return {
    state: clearRetryState(withoutAttempt(state, target), target),
    effects: [
      { kind: "record", record: fencingRecord(attempt, "failed", reason, joinCauses(attempt.failures).text, now) },
      trace("info", "fencing.cancelled", { target, cause }, `Fencing of ${target} cancelled: ${reason}`),
      { kind: "ended", request: attempt.request, succeeded: false, reason },
    ],
  };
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

/** Unfencing has its own key, so that its backoff never delays fencing. */
export function retryKey({ target, action }: FenceRequest): string {
  return action === "on" ? `${target} on` : target;
}

export function pendingRecord(attempt: FencingAttempt, env: FencerEnvironment, now: Now): FencingRecord {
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
  const device = lastDevice(attempt);
  const record = {
    id: attempt.id,
    target,
    action,
    origin,
    delegate,
    device,
    state,
    cause,
    reason,
    progress,
    time: now.wall,
  };
  const tookMs = state === "succeeded" ? actionDuration(attempt, now) : undefined;
  return tookMs === undefined ? record : { ...record, tookMs };
}

/** The duration of the confirming action in milliseconds. A power check is not an action and has none. */
function actionDuration({ phase }: FencingAttempt, { mono }: Now): number | undefined {
  return phase.kind === "running" && phase.command.kind !== "power-check" ? mono - phase.since : undefined;
}

function lastDevice({ phase }: FencingAttempt): string {
  if (phase.kind === "watchdog") return WATCHDOG;
  return phase.kind === "running" ? phase.command.device : "";
}

function describeConfirmation(attempt: FencingAttempt): string {
  return attempt.phase.kind === "watchdog" ? "reset by its watchdog" : `confirmed by ${lastDevice(attempt)}`;
}

/** Removes the attempt and drops negative query results, so that the next attempt queries those devices again. */
function withoutAttempt(state: FencerState, target: NodeName): FencerState {
  const { [target]: _done, ...attempts } = state.attempts;
  const answers = Object.fromEntries(
    Object.entries(state.answers).map(([id, deviceAnswers]) => [id, positiveAnswers(deviceAnswers)]),
  );
  return { ...state, attempts, answers };
}

/** The attempts on `target` since its last finished one that were cut short by a change of DC, oldest first. */
export function interruptedAttempts(history: readonly FencingRecord[], target: NodeName): readonly FencingRecord[] {
  const records = history.filter((each) => each.target === target && each.action !== "on" && each.state !== "pending");
  return records.slice(records.findLastIndex(({ reason }) => reason !== VIEW_CHANGED.text) + 1);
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
      return fenceDevices(configuration).length === 0 ? "no fence device is configured" : "";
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
