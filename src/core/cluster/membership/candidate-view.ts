/**
 * Computes the candidate view: the fully connected set of nodes that this node can form a view with, and the
 * coordinator that should propose it.
 *
 * In: the last heartbeat of each peer. Out: the candidate view and its coordinator.
 * Never: two nodes with the same information choose different coordinators.
 *
 * Among sets of equal size, the one with the sound majority wins, then the one that keeps most of the last view
 * together, then the one with its DC. That DC remains coordinator. If it is gone or outside the sound majority, the
 * member of its view with the lowest id succeeds it, so that a returning node with outdated state does not take over
 * from the nodes that kept running.
 *
 * The sound majority is a majority of all nodes whose paths to each other are unimpaired (path-quality.ts). It decides
 * by itself: no other node can split it, coordinate it or interrupt it with a proposal.
 */
import { compareNames, type NodeName } from "../../model/names.js";
import { compareViewIds, sameViewId, type ViewId } from "../../model/view-id.js";
import { type CliquePreference, partitionIntoCliques } from "./clique.js";
import {
  addRank,
  differenceSize,
  emptySet,
  hasRank,
  intersection,
  type NodeSet,
  setFromRanks,
  withRank,
} from "./node-set.js";
import { impairedPathsTo, isUnreliable } from "./path-quality.js";
import { type MembershipState, sameMember } from "./state.js";
import { type Member, memberNames, type View } from "./view.js";

const EMPTY: readonly never[] = [];

export interface IndirectEvidence {
  /** Nodes that only our peers can reach. Those peers may belong in a view with them rather than with this node. */
  readonly indirect: readonly Member[];
  /** A pending proposal. Its proposer is assumed not to reach the nodes it omits, whatever its last heartbeat said. */
  readonly proposal?: View;
}

/** Returns the fully connected set that contains this node, sorted by name. */
export function findCandidateView(
  state: MembershipState,
  reachable: readonly Member[],
  { indirect, proposal }: IndirectEvidence,
): readonly Member[] {
  const { self, incarnation } = state.settings;
  const selfAndReachable = [...reachable, { node: self, incarnation }].sort((a, b) => compareNames(a.node, b.node));
  const memberSet = rankSet(state, selfAndReachable);
  const reachability = reachabilityByRank(state, reachable, proposal);
  const fullyConnected = selfAndReachable.every(
    ({ node }) => differenceSize(memberSet, reachability[rankOf(state, node)] ?? []) <= 1,
  );
  if (fullyConnected && indirect.length === 0) return selfAndReachable;
  const allCandidates = [...selfAndReachable, ...indirect];
  const links = bidirectionalLinks(withIndirectNodes(state, reachability, indirect));
  const sound = findSoundMajority(state, reachable, { indirect, proposal }).map((node) => rankOf(state, node));
  const ownClique = cliqueContaining(rankOf(state, self), rankSet(state, allCandidates), links, {
    ...buildPreference(state, allCandidates),
    sound: setFromRanks(sound, links.length),
  });
  const clique = selfAndReachable.filter(({ node }) => node === self || hasRank(ownClique, rankOf(state, node)));
  const view = membersIfConnected(state, reachable, reachability);
  return view && view.length >= clique.length ? view : clique;
}

/**
 * Returns the largest set whose paths to each other are unimpaired. Empty if it is no majority, or if no path is
 * impaired.
 */
export function findSoundMajority(
  state: MembershipState,
  reachable: readonly Member[],
  { indirect, proposal }: IndirectEvidence,
): readonly NodeName[] {
  const { self, incarnation } = state.settings;
  const observers = [...reachable, { node: self, incarnation }];
  if (observers.every(({ node }) => impairedPathsTo(state, node).length === 0)) return EMPTY;
  const reachability = [...withIndirectNodes(state, reachabilityByRank(state, reachable, proposal), indirect)];
  for (const observer of observers) {
    const rank = rankOf(state, observer.node);
    for (const { node } of impairedPathsTo(state, observer.node))
      reachability[rank] = withRank(reachability[rank] ?? EMPTY, rankOf(state, node), false);
  }
  const nodes = [...observers, ...indirect];
  const links = bidirectionalLinks(reachability.slice(0, state.roster.nodes.length));
  const [largest = EMPTY] = partitionIntoCliques(rankSet(state, nodes), links, buildPreference(state, nodes));
  const sound = state.roster.nodes.filter((_, rank) => hasRank(largest, rank));
  return 2 * sound.length > state.roster.nodes.length ? sound : soundWithWitness(state, reachable);
}

/**
 * Returns this node and its sound peers if they are exactly half of the nodes, and so a majority together with the
 * witness. Otherwise the result is empty. Between views, this node drops only unreliable peers: a single lapse does not
 * justify a split, after which one side is fenced.
 */
function soundWithWitness(state: MembershipState, reachable: readonly Member[]): readonly NodeName[] {
  if (!state.exclusions.countsOnWitness) return EMPTY;
  const { self } = state.settings;
  const isSound = (node: NodeName) =>
    !state.exclusions.slow.includes(node) &&
    (state.acting ? memberNames(state.view).includes(node) : !isUnreliable(state, self, node));
  const sound = [self, ...reachable.map(({ node }) => node).filter(isSound)];
  return 2 * sound.length === state.roster.nodes.length ? sound : EMPTY;
}

/**
 * Returns whether the sound majority, with this node in it, leaves `node` out of its proposals. A view works only once
 * every member has answered, so an unreliable or lagging node is not admitted. A working member is removed only if it
 * is slow.
 */
export function isKeptOut(state: MembershipState, node: NodeName, isWorkingMember: boolean): boolean {
  const { sound, settings, exclusions } = state;
  if (!sound.includes(settings.self) || sound.includes(node)) return false;
  if (isWorkingMember) return exclusions.slow.includes(node);
  return exclusions.lagging.includes(node) || sound.some((member) => isUnreliable(state, member, node));
}

/**
 * Returns the members of the current view, if they are still fully connected. Such a view is abandoned only for a
 * larger one. In a partially connected network each node has different information and could prefer a different set of
 * the same size, so without this rule the views would take members from each other indefinitely.
 */
export function intactView(
  state: MembershipState,
  reachable: readonly Member[],
  proposal: View | undefined,
): readonly Member[] | undefined {
  return membersIfConnected(state, reachable, reachabilityByRank(state, reachable, proposal));
}

function membersIfConnected(
  state: MembershipState,
  reachable: readonly Member[],
  reachability: readonly NodeSet[],
): readonly Member[] | undefined {
  const members = state.acting && state.view ? state.view.members : EMPTY;
  if (members.length < 2) return undefined;
  const memberSet = rankSet(state, members);
  const connected = members.every(
    (member) =>
      (member.node === state.settings.self || reachable.some((other) => sameMember(other, member))) &&
      differenceSize(memberSet, reachability[rankOf(state, member.node)] ?? EMPTY) <= 1,
  );
  return connected ? members : undefined;
}

function cliqueContaining(
  self: number,
  nodes: NodeSet,
  links: readonly NodeSet[],
  preference: CliquePreference,
): NodeSet {
  for (const clique of partitionIntoCliques(nodes, links, preference)) if (hasRank(clique, self)) return clique;
  return [];
}

function rankOf(state: MembershipState, node: NodeName): number {
  return state.roster.ranks[node] ?? state.roster.nodes.length;
}

function rankSet(state: MembershipState, members: readonly Member[]): NodeSet {
  return setFromRanks(
    members.map(({ node }) => rankOf(state, node)),
    state.roster.nodes.length + 1,
  );
}

/** Returns the set of nodes that each node receives heartbeats from, indexed by rank. */
function reachabilityByRank(
  state: MembershipState,
  reachable: readonly Member[],
  proposal: View | undefined,
): readonly NodeSet[] {
  const localReachability = rankSet(state, reachable);
  return state.roster.nodes.map((node) => {
    if (node === state.settings.self) return localReachability;
    const reachability = state.peers[node]?.reachableRanks ?? EMPTY;
    return node === proposal?.id.node ? intersection(reachability, rankSet(state, proposal.members)) : reachability;
  });
}

/** Adds the indirectly reachable nodes, assuming that each one reaches every node that reaches it. */
function withIndirectNodes(
  state: MembershipState,
  reachability: readonly NodeSet[],
  indirect: readonly Member[],
): readonly NodeSet[] {
  const indirectRanks = indirect.map(({ node }) => rankOf(state, node));
  return reachability.map((set, rank) => {
    if (!indirectRanks.includes(rank)) return set;
    const observers = reachability.flatMap((other, index) => (hasRank(other, rank) ? index : []));
    return setFromRanks(observers, reachability.length);
  });
}

/** Keeps only the pairs that reach each other in both directions. */
function bidirectionalLinks(reachability: readonly NodeSet[]): readonly NodeSet[] {
  const links = reachability.map(() => emptySet(reachability.length));
  for (let a = 0; a < reachability.length; a++) {
    for (let b = 0; b < a; b++) {
      if (!hasRank(reachability[a] as NodeSet, b) || !hasRank(reachability[b] as NodeSet, a)) continue;
      addRank(links[a] as number[], b);
      addRank(links[b] as number[], a);
    }
  }
  return links;
}

function buildPreference(state: MembershipState, members: readonly Member[]): CliquePreference {
  const commonView = mostCommonLastView(state, members);
  const kept = rankSet(state, membersLastIn(state, commonView, members));
  return { kept, first: commonView && rankOf(state, commonView.node) };
}

export function chooseCoordinator(
  state: MembershipState,
  candidate: readonly Member[],
  sound: readonly NodeName[],
): NodeName {
  const soundMembers = candidate.filter(({ node }) => sound.includes(node));
  const clique = soundMembers.length > 0 ? soundMembers : candidate;
  const commonView = mostCommonLastView(state, clique);
  if (commonView && clique.some(({ node }) => node === commonView.node)) return commonView.node;
  const followers = membersLastIn(state, commonView, clique);
  const [lowest] = followers.length > 0 ? sortByNodeId(state, followers) : sortByNodeId(state, clique);
  return lowest ?? state.settings.self;
}

function sortByNodeId(state: MembershipState, members: readonly Member[]): readonly NodeName[] {
  return members.map(({ node }) => node).sort((a, b) => rankOf(state, a) - rankOf(state, b));
}

/** Returns the view that most of `members` were last in; the newer one wins a tie. */
function mostCommonLastView(state: MembershipState, members: readonly Member[]): ViewId | undefined {
  const views: { readonly id: ViewId; followers: number }[] = [];
  for (const { node } of members) {
    const id = lastViewId(state, node);
    const tally = views.find((view) => sameViewId(view.id, id));
    if (tally) tally.followers += 1;
    else if (id) views.push({ id, followers: 1 });
  }
  return views.sort((a, b) => b.followers - a.followers || compareViewIds(b.id, a.id))[0]?.id;
}

function membersLastIn(
  state: MembershipState,
  view: ViewId | undefined,
  members: readonly Member[],
): readonly Member[] {
  return view ? members.filter(({ node }) => sameViewId(lastViewId(state, node), view)) : [];
}

function lastViewId(state: MembershipState, node: NodeName): ViewId | undefined {
  return node === state.settings.self ? state.view?.id : state.peers[node]?.view;
}
