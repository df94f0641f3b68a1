/**
 * How an attempt at a node ends, and what is remembered of it: done, failed with a pause before the next one, or spared.
 *
 * Pauses double from 1 s to 30 s; after `stonith-max-attempts` failures in a row a quarter of an hour passes, unless an
 * administrator asks for the shot.
 */

import { clusterProperty } from "../cib/options/registry.js";
import type { FencingRecord } from "../cib/status.js";
import { formatDuration } from "../model/duration.js";
import type { NodeName } from "../model/names.js";
import type { Now } from "../model/step.js";
import { type Cause, cause, joinCauses } from "../model/trace.js";
import {
  type Attempt,
  type FenceRequest,
  type FencerState,
  type FencerStep,
  type FencerWorld,
  trace,
  withAttempt,
} from "./fencer-state.js";
import { progressText } from "./progress.js";
import type { Delay } from "./race.js";
import { affirmed } from "./targets.js";
import { WATCHDOG } from "./watchdog.js";

const FIRST_PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 30_000;
const GIVEN_UP_PAUSE_MS = 900_000;

export function succeed(state: FencerState, attempt: Attempt, now: Now): FencerStep {
  const { request } = attempt;
  const what = request.action === "on" ? "on" : "off";
  const hits = what === "off" ? withHit(state, request.target, now) : state.hits;
  return {
    state: { ...forgetTroubles(withoutAttempt(state, request.target), request.target), hits },
    effects: [
      {
        kind: "record",
        record: fencingRecord(attempt, "succeeded", request.reason, joinCauses(attempt.failures).text, now),
      },
      trace(
        "warn",
        "fencing.succeeded",
        { target: request.target, state: what, device: lastDevice(attempt) },
        `${request.target} is ${what}, ${proofOf(attempt)}`,
      ),
      { kind: "ended", request, succeeded: true, reason: "" },
    ],
  };
}

/** Longer ago, it has lived in between. */
const SOON_MS = 120_000;

/** Why a fencing action that was pending in an earlier view is recorded as failed. */
export const VIEW_CHANGED = cause("view-changed", [], "the view changed before it was confirmed");

function withHit({ hits }: FencerState, target: NodeName, { mono }: Now): FencerState["hits"] {
  const before = hits[target];
  const count = before && mono - before.at < SOON_MS ? before.count + 1 : 1;
  return { ...hits, [target]: { count, at: mono } };
}

/**
 * A node that was shot again and again is given time to come back and say what it runs, the longer the more often it was shot:
 * shots are not to follow each other for ever because each hits what the last one let start.
 */
export function pauseAfterHit({ hits }: FencerState, target: NodeName, { mono }: Now): Delay | undefined {
  const hit = hits[target];
  if (!hit || hit.count < 2 || mono - hit.at >= SOON_MS) return undefined;
  const ms = Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** (hit.count - 2));
  return { ms, code: "repeated-fencing", why: `it was shot ${hit.count} times in a row, and may come back` };
}

/** The target is off: everybody is told, while its devices are still to switch it on again. */
export function settle(state: FencerState, attempt: Attempt, now: Now): FencerStep {
  const ended = succeed(state, attempt, now);
  return { state: withAttempt(ended.state, { ...attempt, settled: true }), effects: ended.effects };
}

/** Only the way back up was left: the node was off, and that one of its devices leaves it so is for a person to mend. */
export function leaveOff(state: FencerState, attempt: Attempt, why: Cause): FencerStep {
  const { target } = attempt.request;
  const text = `${target} was off, but not everything of it could be switched on again: ${why.text}`;
  return {
    state: withoutAttempt(state, target),
    effects: [trace("error", "fencing.power-on-failed", { target, cause: why }, text)],
  };
}

export function fail(state: FencerState, attempt: Attempt, cause: Cause, world: FencerWorld, now: Now): FencerStep {
  const why = cause.text;
  const { target } = attempt.request;
  const trouble = troubleKey(attempt.request);
  const count = (state.troubles[trouble]?.count ?? 0) + 1;
  const max = clusterProperty(world.configuration, "stonith-max-attempts");
  const pause = count >= max ? GIVEN_UP_PAUSE_MS : Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** (count - 1));
  const again = `again in ${pause / 1000} s, or after \`crm node fence ${target}\``;
  const done = attempt.request.action === "on" ? "switched on" : "fenced";
  const fields = { action: attempt.request.action, target, attempt: count, retry: formatDuration(pause), cause };
  const progress = `attempt ${count}; the next one ${formatDuration(pause)} later, or with \`crm node fence ${target}\``;
  return {
    state: {
      ...withoutAttempt(state, target),
      troubles: { ...state.troubles, [trouble]: { count, notBefore: now.mono + pause } },
    },
    effects: [
      { kind: "record", record: fencingRecord(attempt, "failed", why, progress, now) },
      trace("error", "fencing.failed", fields, `${target} could not be ${done} (attempt ${count}): ${why}; ${again}`),
      { kind: "ended", request: attempt.request, succeeded: false, reason: why },
    ],
  };
}

export function spare(state: FencerState, attempt: Attempt, cause: Cause, now: Now): FencerStep {
  const reason = cause.text;
  const { target } = attempt.request;
  return {
    state: forgetTroubles(withoutAttempt(state, target), target),
    effects: [
      { kind: "record", record: fencingRecord(attempt, "failed", reason, joinCauses(attempt.failures).text, now) },
      trace("info", "fencing.cancelled", { target, cause }, `${target} is not fenced: it is ${reason}`),
      { kind: "ended", request: attempt.request, succeeded: false, reason },
    ],
  };
}

/** An administrator asks: what was before no longer counts. */
export function resetBackoff(state: FencerState, node: NodeName): FencerState {
  const { [node]: _old, ...hits } = state.hits;
  return { ...forgetTroubles(state, node), hits };
}

/** The node came back: what was tried before no longer counts. */
export function forgetTroubles(state: FencerState, node: NodeName): FencerState {
  const { [node]: _old, [`${node} on`]: _older, ...troubles } = state.troubles;
  return { ...state, troubles };
}

/** A node that could not be given back its storage may be shot at once. */
export function troubleKey({ target, action }: FenceRequest): string {
  return action === "on" ? `${target} on` : target;
}

export function pendingRecord(attempt: Attempt, world: FencerWorld, now: Now): FencingRecord {
  return fencingRecord(attempt, "pending", attempt.request.reason, progressText(attempt, world), now);
}

function fencingRecord(
  attempt: Attempt,
  state: FencingRecord["state"],
  reason: string,
  progress: string,
  now: Now,
): FencingRecord {
  const { target, action, origin } = attempt.request;
  const delegate =
    attempt.phase.kind === "running" ? attempt.phase.node : attempt.phase.kind === "watchdog" ? target : "";
  const device = lastDevice(attempt);
  const record = { id: attempt.id, target, action, origin, delegate, device, state, reason, progress, time: now.wall };
  const tookMs = state === "succeeded" ? durationOf(attempt, now) : undefined;
  return tookMs === undefined ? record : { ...record, tookMs };
}

/** A look that found it off was no shot. */
function durationOf({ phase }: Attempt, { mono }: Now): number | undefined {
  return phase.kind === "running" && phase.command.kind !== "glance" ? mono - phase.since : undefined;
}

function lastDevice({ phase }: Attempt): string {
  if (phase.kind === "watchdog") return WATCHDOG;
  return phase.kind === "running" ? phase.command.device : "";
}

function proofOf(attempt: Attempt): string {
  return attempt.phase.kind === "watchdog" ? "for its watchdog has reset it" : `confirmed by ${lastDevice(attempt)}`;
}

/** A device that could not answer, or said no, is asked again by the next attempt. */
function withoutAttempt(state: FencerState, target: NodeName): FencerState {
  const { [target]: _done, ...attempts } = state.attempts;
  const answers = Object.fromEntries(Object.entries(state.answers).map(([id, known]) => [id, affirmed(known)]));
  return { ...state, attempts, answers };
}
