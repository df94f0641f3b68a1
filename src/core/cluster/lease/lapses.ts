/**
 * Decides whether a node is too slow to hold leased addresses. A daemon can be too slow to renew its lease, and still
 * fast enough to stay a member. See docs/internals/safety.md, "A slow holder". All times are monotonic.
 */
import type { Slowness } from "../../cib/health/conditions.js";
import type { Millis } from "../../model/duration.js";

/** Two lapses within this time are a fault, and a stall counts for this long. */
const WINDOW_MS: Millis = 60_000;
/** A single lapse is a fault after so many token timeouts. A node that is cut off loses its quorum sooner. */
const LONG_LAPSE_TOKENS = 2;
/** After one pause, a lease may resume with an old acknowledgement, and lapse again before the next heartbeat. */
const SAME_LAPSE_TOKENS = 0.25;
/** A single pause cannot cause a lapse of so many token timeouts, because the node would be lost. */
const OVERLOAD_TOKENS = 1;
/** The fault ends after this long without a lapse or a stall. A node without an address can show only the latter. */
const HOLD_DOWN_MS: Millis = 300_000;

export interface LapseState {
  /** The newest lapse since the node last lacked quorum. The addresses of a node lapse together, and count once. */
  readonly last:
    | { readonly kind: "none" }
    | { readonly kind: "ongoing"; readonly since: Millis }
    | { readonly kind: "ended"; readonly since: Millis; readonly at: Millis }
    /** The loss of quorum explains the ongoing lapse. */
    | { readonly kind: "explained" };
  /** The end of the fault, which may be in the past. */
  readonly lapsingUntil: Millis;
  /** The beginning of the newest lapse that shows a lasting overload, or -Infinity. */
  readonly overloadedAt: Millis;
}

export const NO_LAPSES: LapseState = {
  last: { kind: "none" },
  lapsingUntil: Number.NEGATIVE_INFINITY,
  overloadedAt: Number.NEGATIVE_INFINITY,
};

export interface LapseFacts {
  readonly now: Millis;
  readonly tokenMs: Millis;
  /** The earliest time at which an address that should answer fell silent. Undefined if none is silent. */
  readonly silentSince: Millis | undefined;
  /** `unknown` during a view change. */
  readonly quorum: "present" | "lost" | "unknown";
  /** The time of the daemon's last stall, or -Infinity. */
  readonly stalledAt: Millis;
}

/** Returns the state after an observation, or `state` itself if nothing has changed. */
export function observeLapses(state: LapseState, facts: LapseFacts): LapseState {
  const last = nextLapse(state.last, facts);
  let { lapsingUntil, overloadedAt } = state;
  const isKnown = isLapsing(state, facts.now);
  if (isKnown) lapsingUntil = Math.max(lapsingUntil, facts.stalledAt + HOLD_DOWN_MS);
  if (last.kind === "ongoing") {
    const lasts = (tokens: number) => facts.quorum === "present" && facts.now - last.since >= tokens * facts.tokenMs;
    if (isKnown || lasts(LONG_LAPSE_TOKENS) || repeats(state.last, last.since))
      lapsingUntil = Math.max(lapsingUntil, last.since + HOLD_DOWN_MS);
    if (lasts(OVERLOAD_TOKENS)) overloadedAt = last.since;
  }
  const isSame = last === state.last && lapsingUntil === state.lapsingUntil && overloadedAt === state.overloadedAt;
  return isSame ? state : { last, lapsingUntil, overloadedAt };
}

function nextLapse(last: LapseState["last"], { now, tokenMs, silentSince, quorum }: LapseFacts): LapseState["last"] {
  if (silentSince === undefined) {
    if (quorum === "lost" || last.kind === "explained") return NO_LAPSES.last;
    return last.kind === "ongoing" ? { kind: "ended", since: last.since, at: now } : last;
  }
  if (last.kind === "explained") return last;
  if (quorum === "lost") return { kind: "explained" };
  if (last.kind === "ongoing") return last;
  const continues = last.kind === "ended" && silentSince - last.at < SAME_LAPSE_TOKENS * tokenMs;
  return { kind: "ongoing", since: continues ? last.since : silentSince };
}

/** Returns whether a lapse soon follows another. One that began earlier continues it. */
function repeats(previous: LapseState["last"], since: Millis): boolean {
  return previous.kind === "ended" && since > previous.at && since - previous.at <= WINDOW_MS;
}

/** Returns whether the lapses are frequent or long enough to be a fault. */
export function isLapsing({ lapsingUntil }: LapseState, now: Millis): boolean {
  return lapsingUntil > now;
}

/** Returns whether the node is a slow holder because of a lasting overload, as opposed to single pauses. */
export function isOverloaded(state: LapseState, now: Millis): boolean {
  return isLapsing(state, now) && now - state.overloadedAt <= WINDOW_MS;
}

/** Returns what the node reports about its speed, or undefined if it has shown no sign of slowness. */
export function slownessOf(state: LapseState, { now, stalledAt }: LapseFacts): Slowness | undefined {
  if (isLapsing(state, now)) return "lapsing";
  return now - stalledAt < WINDOW_MS ? "stalled" : undefined;
}
