/**
 * Redundant links: tracks which links to each peer work, and selects the ones that carry messages.
 *
 * In: received heartbeats with their link number, and this node's own heartbeats.
 * Out: the working links to each peer, preferred (lowest number) first, whenever they change.
 *
 * A link is up while both ends receive heartbeats on it. It goes down after three rounds without a heartbeat if the
 * peer is still received on another link. If the peer is silent on all links, they all go down after a token. A link
 * that was down must work for a whole token before it is used again, which keeps a flapping link out of use. When a
 * peer returns after total silence, all its links are presumed up; broken ones are soon detected again.
 *
 * Time is counted in rounds rather than milliseconds: one round per regular heartbeat sent by this node, five per
 * token. A stalled node does not count the rounds it missed, so a stall never looks like a link failure, in whatever
 * order the sockets are read afterwards. A receipt also needs to be recorded only once per round and link.
 *
 * With a single link there is nothing to select. The link is up while membership considers the peer reachable.
 */

import { linkCount, type MembershipConfig } from "../../cib/membership/membership-config.js";
import type { Millis } from "../../model/duration.js";
import { type Name, type NodeName, sortedKeys } from "../../model/names.js";
import type { Now } from "../../model/step.js";
import { type TraceEvent, trace } from "../../model/trace.js";
import type { DownLinks, Heartbeat } from "../membership/heartbeat.js";
import { HEARTBEATS_PER_TOKEN } from "../membership/state.js";
import type { Member } from "../membership/view.js";

/** Rounds without a heartbeat after which a link is down, if another link still works: 0.4 to 0.6 tokens. */
const LINK_TIMEOUT_ROUNDS = 3;
/** Rounds without a heartbeat on any link after which all links are down: one token. */
const PEER_TIMEOUT_ROUNDS = HEARTBEATS_PER_TOKEN + 1;
/** Rounds for which a link that was down must work before it is used again. */
const RECOVERY_ROUNDS = HEARTBEATS_PER_TOKEN;
/** The fraction of the heartbeat interval that must pass before a new round starts. */
const MIN_ROUND_FRACTION = 0.95;

/** A round so long ago that every timeout has expired. */
const NEVER = -PEER_TIMEOUT_ROUNDS;

export interface LinksState {
  readonly self: NodeName;
  /** The number of links between any two nodes, 1 to 8. */
  readonly count: number;
  /** The number of heartbeats that this node has sent. */
  readonly sent: number;
  readonly round: number;
  /** Monotonic time in milliseconds at which the round began. */
  readonly roundAt: number;
  /** Each peer's index in the arrays below. */
  readonly ranks: Readonly<Record<NodeName, number>>;
  /** The round of the last received heartbeat, at index `rank * count + link`. */
  readonly lastReceivedRound: readonly number[];
  /** The incarnation and number of each peer's newest heartbeat. */
  readonly incarnations: readonly number[];
  readonly numbers: readonly number[];
  readonly peers: readonly PeerLinks[];
  /** The links that this node reports as down in its heartbeats. */
  readonly downLinks: readonly DownLinks[];
  /** With a single link: the reachable peers at the last update. */
  readonly lastReachable: readonly Member[];
  readonly statuses: readonly LinkStatus[];
}

/** The state of the links to one peer. Arrays are indexed by link. The object is reused while nothing changes. */
interface PeerLinks {
  readonly name: NodeName;
  readonly addresses: readonly string[];
  readonly receiving: readonly boolean[];
  /** For a link that is down: the round since which heartbeats have been arriving again without a gap. */
  readonly recoveringSince: readonly number[];
  /** The numbers of the links on which the peer does not receive this node's heartbeats. */
  readonly downAtPeer: readonly number[];
  readonly up: readonly boolean[];
  /** When `up` last changed, in milliseconds since 1970. */
  readonly since: readonly number[];
  /** The links that carry messages, preferred first. */
  readonly route: readonly number[];
}

type LinksEffect =
  | { readonly kind: "route"; readonly peer: NodeName; readonly links: readonly number[] }
  | { readonly kind: "trace"; readonly event: TraceEvent };

export interface LinksStep {
  readonly state: LinksState;
  readonly effects: readonly LinksEffect[];
}

const EMPTY: readonly never[] = [];

/** Copies the state with changes. Fields are listed for speed, as in `updateState` of membership/state.ts. */
function updateState(state: LinksState, changes: Partial<LinksState>): LinksState {
  const copy: LinksState = {
    self: state.self,
    count: state.count,
    sent: state.sent,
    round: state.round,
    roundAt: state.roundAt,
    ranks: state.ranks,
    lastReceivedRound: state.lastReceivedRound,
    incarnations: state.incarnations,
    numbers: state.numbers,
    peers: state.peers,
    downLinks: state.downLinks,
    lastReachable: state.lastReachable,
    statuses: state.statuses,
  };
  return Object.assign(copy, changes);
}

/**
 * Returns the initial state of the links to all peers. `mono` and `wall` are the current time in milliseconds (see
 * `Now`). All links are down until a heartbeat arrives.
 */
export function createLinks(self: NodeName, config: MembershipConfig, mono: number, wall: number): LinksState {
  const count = linkCount(config);
  const names = sortedKeys(config.nodes).filter((name) => name !== self);
  const peers = names.map((name) => newPeer(name, config, count, wall));
  return {
    self,
    count,
    sent: 0,
    round: 0,
    roundAt: mono,
    ranks: Object.fromEntries(names.map((name, rank) => [name, rank])),
    lastReceivedRound: new Array(names.length * count).fill(NEVER),
    incarnations: new Array(names.length).fill(0),
    numbers: new Array(names.length).fill(-1),
    peers,
    downLinks: EMPTY,
    lastReachable: EMPTY,
    statuses: peers.flatMap(linkStatuses),
  };
}

function newPeer(name: NodeName, config: MembershipConfig, count: number, wall: number): PeerLinks {
  const perLink = <T>(value: T): T[] => new Array(count).fill(value);
  return {
    name,
    addresses: config.nodes[name]?.addresses ?? [],
    receiving: perLink(false),
    recoveringSince: perLink(0),
    downAtPeer: EMPTY,
    up: perLink(false),
    since: perLink(wall),
    route: perLink(0).map((_, link) => link),
  };
}

/** Applies a new node list. Keeps the state of the remaining peers, unless the number of links has changed. */
export function applyMembershipConfig(
  state: LinksState,
  config: MembershipConfig,
  mono: number,
  wall: number,
): LinksState {
  const fresh = createLinks(state.self, config, mono, wall);
  const { sent, round, roundAt } = state;
  if (fresh.count !== state.count) return { ...fresh, sent };
  const peersWithOldRank = fresh.peers.map((peer) => ({ peer, rank: state.ranks[peer.name] }));
  const peers = peersWithOldRank.map(({ peer, rank }) => {
    return rank === undefined ? peer : { ...(state.peers[rank] as PeerLinks), addresses: peer.addresses };
  });
  const carryOver = (table: readonly number[], rank: number | undefined, fallback: number) =>
    rank === undefined ? fallback : (table[rank] ?? fallback);
  return withPeers(
    {
      ...fresh,
      sent,
      round,
      roundAt,
      lastReceivedRound: peersWithOldRank.flatMap(({ rank }) => {
        return Array.from({ length: state.count }, (_, link) => {
          return carryOver(
            state.lastReceivedRound,
            rank === undefined ? undefined : rank * state.count + link,
            round + NEVER,
          );
        });
      }),
      incarnations: peersWithOldRank.map(({ rank }) => carryOver(state.incarnations, rank, 0)),
      numbers: peersWithOldRank.map(({ rank }) => carryOver(state.numbers, rank, -1)),
    },
    peers,
  );
}

/** Records a received heartbeat. `isNew` is false if this heartbeat or a later one has already arrived on any link. */
export function handleLinkHeartbeat(
  state: LinksState,
  from: NodeName,
  link: number,
  heartbeat: Heartbeat,
  wall: number,
): LinksStep & { readonly isNew: boolean } {
  const rank = state.ranks[from];
  if (state.count === 1 || rank === undefined) return { state, effects: EMPTY, isNew: true };
  const knownIncarnation = state.incarnations[rank] as number;
  const { incarnation, number } = heartbeat;
  // A heartbeat from an earlier incarnation says nothing about the links now. Membership will discard it.
  if (incarnation < knownIncarnation) return { state, effects: EMPTY, isNew: true };
  const recorded = recordReceipt(state, rank, link, wall);
  if (incarnation === knownIncarnation && number <= (state.numbers[rank] as number))
    return { state: recorded.state, effects: recorded.effects, isNew: false };
  const numbers = recorded.state.numbers.with(rank, number);
  const incarnations =
    incarnation === knownIncarnation
      ? recorded.state.incarnations
      : recorded.state.incarnations.with(rank, incarnation);
  const next = updateState(recorded.state, { numbers, incarnations });
  const updated = updatePeer(next, rank, { downAtPeer: linksDownAtPeer(state.self, heartbeat) }, wall);
  return { state: updated.state, effects: [...recorded.effects, ...updated.effects], isNew: true };
}

/**
 * Returns the state and effects after this node has sent a heartbeat, which may start a new round. `reachable` comes
 * from membership.
 */
export function handleHeartbeatSent(
  state: LinksState,
  reachable: readonly Member[],
  tokenMs: Millis,
  now: Now,
): LinksStep {
  const sent = updateState(state, { sent: state.sent + 1 });
  if (state.count === 1) return updateSingleLink(sent, reachable, now.wall);
  if (now.mono - state.roundAt < (MIN_ROUND_FRACTION * tokenMs) / HEARTBEATS_PER_TOKEN)
    return { state: sent, effects: EMPTY };
  let next = updateState(sent, { round: state.round + 1, roundAt: now.mono });
  const effects: LinksEffect[] = [];
  for (let rank = 0; rank < next.peers.length; rank++) {
    const step = updatePeer(next, rank, { receiving: evaluateLinks(next, rank) }, now.wall);
    next = step.state;
    effects.push(...step.effects);
  }
  return { state: next, effects };
}

function updateSingleLink(state: LinksState, reachable: readonly Member[], wall: number): LinksStep {
  if (reachable === state.lastReachable) return { state, effects: EMPTY };
  const names = new Set(reachable.map((member) => member.node));
  const step = (before: LinksState, peer: PeerLinks, rank: number) =>
    updatePeer(before, rank, { receiving: [names.has(peer.name)] }, wall).state;
  return { state: updateState(state.peers.reduce(step, state), { lastReachable: reachable }), effects: EMPTY };
}

function linksDownAtPeer(self: NodeName, { downLinks }: Heartbeat): readonly number[] {
  for (const entry of downLinks) if (entry.node === self) return entry.links;
  return EMPTY;
}

function recordReceipt(state: LinksState, rank: number, link: number, wall: number): LinksStep {
  const peer = state.peers[rank] as PeerLinks;
  if (!peer.receiving.includes(true)) return restoreAllLinks(state, rank, peer, wall);
  const slot = rank * state.count + link;
  const lastRound = state.lastReceivedRound[slot];
  if (lastRound === undefined || lastRound === state.round || link >= state.count) return { state, effects: EMPTY };
  const recorded = updateState(state, { lastReceivedRound: state.lastReceivedRound.with(slot, state.round) });
  if (peer.receiving[link] || state.round - lastRound < LINK_TIMEOUT_ROUNDS) return { state: recorded, effects: EMPTY };
  const recovering = { ...peer, recoveringSince: peer.recoveringSince.with(link, state.round) };
  return { state: updateState(recorded, { peers: state.peers.with(rank, recovering) }), effects: EMPTY };
}

function restoreAllLinks(state: LinksState, rank: number, peer: PeerLinks, wall: number): LinksStep {
  const firstSlot = rank * state.count;
  const lastReceivedRound = state.lastReceivedRound.map((lastRound, slot) =>
    slot >= firstSlot && slot < firstSlot + state.count ? state.round : lastRound,
  );
  return updatePeer(
    updateState(state, { lastReceivedRound }),
    rank,
    { receiving: peer.receiving.map(() => true) },
    wall,
  );
}

/** Determines, at the end of a round, on which links the peer is being received. */
function evaluateLinks(state: LinksState, rank: number): readonly boolean[] {
  const { receiving, recoveringSince } = state.peers[rank] as PeerLinks;
  const missedRounds = receiving.map(
    (_, link) => state.round - (state.lastReceivedRound[rank * state.count + link] as number),
  );
  if (missedRounds.every((rounds) => rounds >= LINK_TIMEOUT_ROUNDS))
    return missedRounds.every((rounds) => rounds >= PEER_TIMEOUT_ROUNDS) ? receiving.map(() => false) : receiving;
  return receiving.map((received, link) => {
    return (
      (missedRounds[link] as number) < LINK_TIMEOUT_ROUNDS &&
      (received || state.round - (recoveringSince[link] as number) >= RECOVERY_ROUNDS)
    );
  });
}

/** Applies a change to one peer and derives its link states and route. Returns the same state if nothing changed. */
function updatePeer(
  state: LinksState,
  rank: number,
  change: Partial<Pick<PeerLinks, "receiving" | "downAtPeer">>,
  wall: number,
): LinksStep {
  const before = state.peers[rank] as PeerLinks;
  const receiving = reuseIfEqual(before.receiving, change.receiving);
  const downAtPeer = reuseIfEqual(before.downAtPeer, change.downAtPeer);
  if (receiving === before.receiving && downAtPeer === before.downAtPeer) return { state, effects: EMPTY };
  const up = reuseIfEqual(
    before.up,
    receiving.map((received, link) => received && !downAtPeer.includes(link)),
  );
  const since = reuseIfEqual(
    before.since,
    before.since.map((time, link) => (up[link] === before.up[link] ? time : wall)),
  );
  const route = reuseIfEqual(before.route, selectRoute(up));
  const after: PeerLinks = { ...before, receiving, downAtPeer, up, since, route };
  const routeEffects: readonly LinksEffect[] =
    route === before.route ? EMPTY : [{ kind: "route", peer: before.name, links: route }];
  const next = withPeers(state, state.peers.with(rank, after));
  return { state: next, effects: [...traceLinkChanges(before, after), ...routeEffects] };
}

function reuseIfEqual<T>(before: readonly T[], after: readonly T[] = before): readonly T[] {
  return before.length === after.length && before.every((value, index) => value === after[index]) ? before : after;
}

/** Selects the links that are up, or all links if none is. */
function selectRoute(up: readonly boolean[]): readonly number[] {
  const links = up.map((_, link) => link);
  return up.includes(true) ? links.filter((link) => up[link]) : links;
}

/** Logs changes of single links. Membership logs the loss or return of a whole peer. */
function traceLinkChanges(before: PeerLinks, after: PeerLinks): readonly LinksEffect[] {
  if (!before.receiving.includes(true) || !after.receiving.includes(true)) return EMPTY;
  return after.up.flatMap((up, link): LinksEffect[] => {
    if (up === before.up[link]) return [];
    const linkText = `link ${link} to ${after.name} (${after.addresses[link]})`;
    const reason = after.receiving[link] ? `${after.name} receives no heartbeats on it` : "no heartbeats arrive on it";
    const fields = { link, peer: after.name, address: after.addresses[link] };
    if (up) return [trace("info", "links.up", fields, `${linkText} is up again`)];
    const direction = after.receiving[link] ? "outbound" : "inbound";
    return [trace("warn", "links.down", { ...fields, direction }, `${linkText} is down: ${reason}`)];
  });
}

function withPeers(state: LinksState, peers: readonly PeerLinks[]): LinksState {
  const partlyDown = peers.flatMap(({ name, receiving }) => {
    const links = receiving.flatMap((received, link) => (received ? [] : [link]));
    return links.length > 0 && links.length < receiving.length ? [{ node: name, links }] : [];
  });
  const downLinks = partlyDown.length === 0 ? EMPTY : partlyDown;
  return updateState(state, { peers, downLinks, statuses: peers.flatMap(linkStatuses) });
}

function linkStatuses({ name, addresses, up, since }: PeerLinks): readonly LinkStatus[] {
  return up.map((isUp, link) => {
    return { peer: name, link, address: addresses[link] ?? "", up: isUp, since: since[link] ?? 0 };
  });
}

export interface LinkStatus {
  readonly peer: NodeName;
  /** 0 to 7. */
  readonly link: number;
  /** The peer's address on this link. */
  readonly address: Name;
  /** Heartbeats arrive in both directions. */
  readonly up: boolean;
  /** When `up` last changed, in milliseconds since 1970 by this node's clock. Initially the daemon's start time. */
  readonly since: number;
}
