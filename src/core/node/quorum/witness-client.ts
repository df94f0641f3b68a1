/**
 * Connects a node to the witness. Every node reports its presence; the DC also requests the votes for its view.
 *
 * A view that needs the witness's votes briefly delays its first scheduler run for the answer. It would otherwise stop
 * all resources, only to start them again.
 *
 * Never: votes count after their lease has expired. The lease is checked first in every step, so this holds after a
 * stall.
 * Never: votes count while one witness replaces another, since the two could grant them to different partitions.
 */
import type { MembershipConfig, WitnessOptions } from "../../cib/membership-config.js";
import { memberNames } from "../../membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { WitnessStatus } from "../../protocol/client-api.js";
import type { WitnessQueryOutcome } from "../../protocol/host-io.js";
import { evaluateQuorum, maxWitnessVotes, sumVotes } from "../../quorum/quorum.js";
import {
  awaitsVotes,
  holdsVotes,
  INITIAL_WITNESS_CLIENT,
  stepWitnessClient,
  type WitnessClientEnvironment,
  type WitnessClientInput,
  witnessClientDeadline,
} from "../../witness/client.js";
import { layoutInForce, newestRevision, quorumWord } from "../context/queries.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { setQuorumState } from "./writer.js";

export function followWitness(context: StepContext, input: WitnessClientInput = { kind: "tick" }): void {
  const { witness: before } = context.state;
  if (!whomToAsk(context.state) && before === INITIAL_WITNESS_CLIENT) return;
  const facts = factsOf(context.state);
  const { state, effects } = stepWitnessClient(before, input, facts, context.now.mono);
  if (state !== before) setQuorumState(context, { witness: state });
  for (const effect of effects) context.emit(effect.kind === "ask" ? { ...effect, kind: "query-witness" } : effect);
}

export function takeOutcome(context: StepContext, number: number, outcome: WitnessQueryOutcome): void {
  followWitness(context, outcome.kind === "answered" ? outcome : { kind: "failed", number, why: outcome.reason });
}

/** The witness's votes for this DC's view: 0, or Infinity, meaning as many as the membership configuration allows. */
export function lentVotes(context: StepContext): number {
  if (!context.state.witness.lease) return 0;
  const { view, change, strict } = factsOf(context.state);
  const needed = strict ? change : undefined;
  if (witnessChanges(context.state) || !holdsVotes(context.state.witness, view, needed, context.now.mono)) return 0;
  return Number.POSITIVE_INFINITY;
}

/** The remaining time of the witness's lease, if this DC's quorum depends on it; otherwise undefined. */
export function votesLeft({ state, now }: StepContext): Millis | undefined {
  const { lease } = state.witness;
  return lease && hangsOnVotes(state) ? Math.max(0, Math.floor(lease.until - now.mono)) : undefined;
}

/** Whether quorum depends on the witness and its first answer is still outstanding. */
export function awaitsWitness(context: StepContext): boolean {
  const facts = factsOf(context.state);
  if (!facts.witness || !awaitsVotes(context.state.witness, facts, context.now.mono)) return false;
  return hangsOnVotes(context.state);
}

/** Whether this DC's view is quorate with the witness's votes, but not without them. */
function hangsOnVotes(state: NodeState): boolean {
  const { dc, membership } = state;
  if (!dc) return false;
  const { layoutBefore } = newestRevision(state);
  const facts = { members: memberNames(dc.view), config: layoutInForce(state), previousConfig: layoutBefore };
  const quorateWith = (witnessVotes: number) => {
    return evaluateQuorum({ ...facts, allSeen: membership.allSeen, witnessVotes }).quorate;
  };
  return !quorateWith(0) && quorateWith(Number.POSITIVE_INFINITY);
}

/** Whether the newest revision is safe: either quorum does not depend on the witness, or the witness has stored it. */
export function isRemembered(context: StepContext): boolean {
  const { view, change } = factsOf(context.state);
  return !hangsOnVotes(context.state) || holdsVotes(context.state.witness, view, change, context.now.mono);
}

/** Whether the witness has yet to renew its votes for a joint configuration. The previous result stands until then. */
export function awaitsRenewal(context: StepContext): boolean {
  const { view, strict } = factsOf(context.state);
  return strict && holdsVotes(context.state.witness, view, undefined, context.now.mono) && awaitsWitness(context);
}

export function witnessDeadline(state: NodeState, now: Millis): Millis {
  if (!whomToAsk(state)) return Number.POSITIVE_INFINITY;
  return witnessClientDeadline(state.witness, factsOf(state), now);
}

/** Undefined for a cluster without a witness. */
export function witnessStatus(state: NodeState): WitnessStatus | undefined {
  const { witness: asking, membershipConfig, membership, steppedAt } = state;
  const { witness } = membershipConfig.quorum;
  if (!witness) return undefined;
  const word = quorumWord(state);
  const own = sumVotes(memberNames(membership.view), membershipConfig);
  const { address, port, algorithm } = witness;
  return {
    address,
    port,
    algorithm,
    contact: asking.lastError === undefined ? "none" : asking.lastError === "" ? "answers" : "silent",
    lent: word ? Math.max(0, word.votes - own) : 0,
    most: maxWitnessVotes(membershipConfig),
    why: asking.lastError || (asking.lease ? "" : (asking.lastVerdict?.why ?? "")),
    leaseLeftMs: asking.lease ? Math.max(0, Math.round(asking.lease.until - steppedAt)) : 0,
  };
}

export function sameWitnessStatus(a: NodeState, b: NodeState): boolean {
  const [one, other] = [a.witness, b.witness];
  if (one === other) return true;
  return one.lastError === other.lastError && one.lastVerdict === other.lastVerdict && !one.lease === !other.lease;
}

function factsOf(state: NodeState): WitnessClientEnvironment {
  const { settings, nodeIds, dc } = state;
  const { incarnation, tokenMs } = settings;
  const { version, layoutBefore } = newestRevision(state);
  const strict = layoutBefore !== undefined;
  const witness = whomToAsk(state);
  const changes = strict || (witness !== undefined && hangsOnVotes(state));
  const about = { revision: version, ...(changes ? { change: version } : {}), strict, view: dc?.view };
  return { witness, incarnation, tokenMs, nodeIds, ...about };
}

/** Includes a witness that is being removed, because the joint configuration still needs its votes. */
function whomToAsk(state: NodeState): WitnessOptions | undefined {
  return state.membershipConfig.quorum.witness ?? newestRevision(state).layoutBefore?.quorum.witness;
}

function witnessChanges(state: NodeState): boolean {
  const { layoutBefore } = newestRevision(state);
  return layoutBefore !== undefined && replacesWitness(layoutBefore, layoutInForce(state));
}

/** Whether the change swaps one witness for another. Neither witness's votes count during such a change. */
export function replacesWitness(before: MembershipConfig, now: MembershipConfig): boolean {
  const [old, next] = [before.quorum.witness, now.quorum.witness];
  return old !== undefined && next !== undefined && !sameWitness(old, next);
}

function sameWitness(a: WitnessOptions, b: WitnessOptions): boolean {
  return a.address === b.address && a.port === b.port;
}
