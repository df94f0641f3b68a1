/**
 * A node and its witness: every node says that it is there, the DC asks for the votes of its view and counts them.
 *
 * Never: votes count after their lease. It is looked at before anything else in a step, so a node that was not run for a
 * while acts on no votes that it had before; and while the witness of the cluster changes, neither of the two counts, since
 * two witnesses could lend to two parts.
 * A view that is quorate only with the votes waits a moment for the first answer, with its first decision: it would stop
 * everything, to start it again when the answer comes.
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

/** What the witness lends to the view of which this node is the DC: as many votes as a layout allows it, or none. */
export function lentVotes(context: StepContext): number {
  if (!context.state.witness.lease) return 0;
  const { view, change, strict } = factsOf(context.state);
  const needed = strict ? change : undefined;
  if (witnessChanges(context.state) || !holdsVotes(context.state.witness, view, needed, context.now.mono)) return 0;
  return Number.POSITIVE_INFINITY;
}

/** For how long the votes are lent on which the quorum of this DC's view hangs; undefined where it hangs on none. */
export function votesLeft({ state, now }: StepContext): Millis | undefined {
  const { lease } = state.witness;
  return lease && hangsOnVotes(state) ? Math.max(0, Math.floor(lease.until - now.mono)) : undefined;
}

/** The first answer is still to come, and the verdict on the view hangs on it. */
export function awaitsWitness(context: StepContext): boolean {
  const facts = factsOf(context.state);
  if (!facts.witness || !awaitsVotes(context.state.witness, facts, context.now.mono)) return false;
  return hangsOnVotes(context.state);
}

/** The view of this DC has quorum with the votes, and without them it has none. */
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

/** What was written last would not be forgotten: it does not rest on the votes, or the witness remembers it. */
export function isRemembered(context: StepContext): boolean {
  const { view, change } = factsOf(context.state);
  return !hangsOnVotes(context.state) || holdsVotes(context.state.witness, view, change, context.now.mono);
}

/** The layout changes, and the votes do not count for that before the witness has said so; until then all is as it was. */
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

/** Also one that is being removed: until that is done the quorum of the layout before, with its votes, is needed. */
function whomToAsk(state: NodeState): WitnessOptions | undefined {
  return state.membershipConfig.quorum.witness ?? newestRevision(state).layoutBefore?.quorum.witness;
}

function witnessChanges(state: NodeState): boolean {
  const { layoutBefore } = newestRevision(state);
  return layoutBefore !== undefined && replacesWitness(layoutBefore, layoutInForce(state));
}

/** While one layout follows the other, the votes of neither witness count. */
export function replacesWitness(before: MembershipConfig, now: MembershipConfig): boolean {
  const [old, next] = [before.quorum.witness, now.quorum.witness];
  return old !== undefined && next !== undefined && !sameWitness(old, next);
}

function sameWitness(a: WitnessOptions, b: WitnessOptions): boolean {
  return a.address === b.address && a.port === b.port;
}
