/**
 * Decides whether a lapse is the fault of other voters. A lease needs the acknowledgements of a quorum, so it also lapses
 * when the only standby or the witness pauses. See docs/internals/safety.md, "A slow holder". All times are monotonic.
 */
import type { LateVoters } from "../../cib/health/conditions.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";

/** The acknowledgement of a sound voter is at most two heartbeats and a round trip old. In token timeouts, like the rest. */
const LATE_TOKENS = 0.5;
/** A lease that has more than this left is in no danger, however old its acknowledgements are. */
const ENDING_TOKENS = 0.4;
/** Beside a late member, a witness that has been silent for longer does not count, like a node that has left the view. */
const WITNESS_DOWN_TOKENS = 3;
/** A wait can cause a lapse for this long after its end, because the first acknowledgements after a pause are old ones. */
const AFTER_WAIT_TOKENS = 0.5;
/** A stall of the holder can cause a lapse for this long after its end, because the next acknowledgement is still to come. */
const AFTER_STALL_TOKENS = 1;

/** A time in which a lease neared its end, and no quorum had acknowledged a recent claim. */
export interface Wait {
  readonly lastSeenAt: Millis;
  /** Undefined if the fault may be the holder's. */
  readonly voters: LateVoters | undefined;
}

/** The functions are called only when needed. */
export interface WaitFacts {
  readonly now: Millis;
  readonly tokenMs: Millis;
  /** The earliest end of this node's leases, or Infinity. */
  readonly leaseEndsAt: Millis;
  /** The send time of the newest claim that the witness has acknowledged, or -Infinity. */
  readonly witnessSentAt: Millis;
  /** Returns the same time for a quorum of voters. */
  quorumSentAt(): Millis;
  /** Returns the other members. */
  members(): readonly Voter[];
}

export interface Voter {
  readonly node: NodeName;
  /** The send time of the newest claim that it has acknowledged, or -Infinity. */
  readonly claimSentAt: Millis;
  /** It reports a recent stall of its own. */
  readonly hasStalled: boolean;
}

/** Returns the newest wait. Each is judged at its beginning, because the late voters do not all return at once. */
export function observeWait(last: Wait | undefined, facts: WaitFacts): Wait | undefined {
  const { now, tokenMs, leaseEndsAt } = facts;
  if (last?.lastSeenAt === now || leaseEndsAt - now > ENDING_TOKENS * tokenMs) return last;
  if (now - facts.quorumSentAt() <= LATE_TOKENS * tokenMs) return last;
  const continues = last !== undefined && now - last.lastSeenAt <= AFTER_WAIT_TOKENS * tokenMs;
  return { lastSeenAt: now, voters: continues ? last.voters : findLateVoters(facts) };
}

function findLateVoters({ now, tokenMs, members, witnessSentAt }: WaitFacts): LateVoters | undefined {
  const isLate = (sentAt: Millis) => now - sentAt > LATE_TOKENS * tokenMs;
  const late = members().filter(({ claimSentAt }) => isLate(claimSentAt));
  const downAfterMs = late.length > 0 ? WITNESS_DOWN_TOKENS * tokenMs : Number.POSITIVE_INFINITY;
  const hasWitness = isLate(witnessSentAt) && now - witnessSentAt < downAfterMs;
  const isSingle = late.length + Number(hasWitness) === 1;
  // Several late voters point to the holder's own network, unless they report that they have stalled.
  const haveStalled = late.length > 0 && late.every(({ hasStalled }) => hasStalled);
  return isSingle || haveStalled ? { nodes: late.map(({ node }) => node), hasWitness } : undefined;
}

/** Returns the voters that have caused the lapse that began at `silentSince`, or undefined if it counts against the holder. */
export function causeOfLapse(
  wait: Wait | undefined,
  silentSince: Millis,
  stalledAt: Millis,
  tokenMs: Millis,
): LateVoters | undefined {
  if (!wait || silentSince > wait.lastSeenAt + AFTER_WAIT_TOKENS * tokenMs) return undefined;
  return stalledAt > silentSince - AFTER_STALL_TOKENS * tokenMs ? undefined : wait.voters;
}
