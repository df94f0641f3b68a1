/**
 * Flap damping: a node that repeatedly drops out of the view is readmitted only after it has been stable for a while.
 *
 * In: installed views and the candidate view. Out: the earliest admission time of each node.
 *
 * Every view change briefly pauses all members, so a flapping node (bad cable, swapping, crashing daemon) harms the
 * whole cluster. The first two flaps have no penalty. After the third, the node is on probation: it must stay in the
 * candidate view for 2 tokens, doubling with each further flap up to 64. The count resets after 100 tokens as a member.
 * Leaving cleanly, or being fenced while a member, is not a flap.
 *
 * Never: a node is kept out although the others need it. Damping applies only if the rest are a majority of all nodes.
 */
import type { NodeName } from "../../model/names.js";
import { trace } from "../../model/trace.js";
import {
  type FlapRecord,
  heartbeatIntervalMs,
  type MembershipEffect,
  type MembershipState,
  NEVER,
  silenceMs,
  updateState,
} from "./state.js";
import { type Member, memberNames, type View } from "./view.js";

/** The number of flaps without a penalty. */
const FREE_FLAPS = 2;
const INITIAL_PROBATION_TOKENS = 2;
const MAX_PROBATION_TOKENS = 64;
/** A gap of this many heartbeat intervals restarts the probation. */
const MAX_GAP_HEARTBEATS = 3;
/** The flap count resets after this many tokens as a member. */
const FLAP_RESET_TOKENS = 100;

/** Counts a flap for each node that the new view drops, and records when earlier flappers rejoined. */
export function countFlaps(state: MembershipState, view: View, now: number): MembershipState["flaps"] {
  const previousMembers = memberNames(state.view);
  const rejoined = memberNames(view).filter((node) => state.flaps[node] && !previousMembers.includes(node));
  const dropped = droppedNodes(state, view).filter((node) => !hasFlappedSinceInstall(state, node));
  const flaps = addFlaps(state, dropped, now);
  if (rejoined.length === 0) return flaps;
  const rejoinedEntries = rejoined.flatMap((node) =>
    flaps[node] ? [[node, { ...flaps[node], rejoinedAt: now }]] : [],
  );
  return { ...flaps, ...Object.fromEntries(rejoinedEntries) };
}

/**
 * Counts a flap for each joining node that made a proposal fail, which is as disruptive as joining and dropping out.
 */
export function countFailedJoins(state: MembershipState, failed: readonly Member[], now: number): MembershipState {
  const members = memberNames(state.view);
  const joiners = failed.map(({ node }) => node).filter((node) => !members.includes(node));
  return updateState(state, { flaps: addFlaps(state, joiners, now) });
}

/** Counts a flap for each member that has stopped acting in this view, and starts its probation. */
export function countOutOfViewMembers(
  state: MembershipState,
  outOfView: readonly NodeName[],
  now: number,
): MembershipState {
  if (outOfView.length === 0) return state;
  const counted = updateState(state, {
    flaps: addFlaps(
      state,
      outOfView.filter((node) => !hasFlappedSinceInstall(state, node)),
      now,
    ),
  });
  return updateProbation(counted, now);
}

/** Returns the state without the node's flaps. */
export function forgetFlaps(state: MembershipState, node: NodeName): MembershipState {
  const { [node]: _forgotten, ...flaps } = state.flaps;
  return updateState(state, { flaps });
}

/** Returns true if a flap was already counted for the node since the current view was installed. */
function hasFlappedSinceInstall({ flaps, installedAt }: MembershipState, node: NodeName): boolean {
  return (flaps[node]?.rejoinedAt ?? NEVER) > installedAt;
}

function addFlaps(state: MembershipState, dropped: readonly NodeName[], now: number): MembershipState["flaps"] {
  if (dropped.length === 0) return state.flaps;
  const resetBefore = now - FLAP_RESET_TOKENS * state.settings.tokenMs;
  const counted = dropped.map((node) => {
    const previous = state.flaps[node];
    const count = previous && previous.rejoinedAt > resetBefore ? previous.count + 1 : 1;
    return [node, { count, rejoinedAt: now, stableSince: Number.POSITIVE_INFINITY }] as const;
  });
  return { ...state.flaps, ...Object.fromEntries(counted) };
}

/**
 * Returns the nodes that dropped out. If half or more are missing, this node is the one that dropped out, so none
 * count.
 */
function droppedNodes(state: MembershipState, view: View): readonly NodeName[] {
  const members = memberNames(view);
  const previousMembers = memberNames(state.view);
  const missing = previousMembers.filter((node) => !members.includes(node));
  return 2 * missing.length >= previousMembers.length ? [] : missing.filter((node) => !state.peers[node]?.gone);
}

/** Tracks since when each flapping node has been in the candidate view with regular heartbeats. */
export function updateProbation(state: MembershipState, now: number): MembershipState {
  const maxGapMs = MAX_GAP_HEARTBEATS * heartbeatIntervalMs(state);
  let flaps: Record<NodeName, FlapRecord> | undefined;
  for (const node in state.flaps) {
    const previous = state.flaps[node];
    if (!previous) continue;
    const stable = silenceMs(state, node, now) < maxGapMs && state.candidate.some((member) => member.node === node);
    const stableSince = stable ? Math.min(previous.stableSince, now) : Number.POSITIVE_INFINITY;
    if (stableSince !== previous.stableSince)
      flaps = { ...(flaps ?? state.flaps), [node]: { ...previous, stableSince } };
  }
  return flaps ? updateState(state, { flaps }) : state;
}

/**
 * Returns the earliest monotonic time at which the node may be admitted; `NEVER` (the distant past) if it is not
 * damped.
 */
export function admissionTime(state: MembershipState, node: NodeName): number {
  const flaps = state.flaps[node];
  if (!flaps || (memberNames(state.view).includes(node) && !hasFlappedSinceInstall(state, node))) return NEVER;
  return flaps.stableSince + probationTokens(flaps) * state.settings.tokenMs;
}

function probationTokens({ count }: FlapRecord): number {
  return count <= FREE_FLAPS
    ? 0
    : Math.min(MAX_PROBATION_TOKENS, INITIAL_PROBATION_TOKENS * 2 ** (count - FREE_FLAPS - 1));
}

/** Logs the nodes that are put on probation. Only the coordinator of the new view logs them. */
export function traceFlapping(
  before: MembershipState,
  flaps: MembershipState["flaps"],
  view: View,
): MembershipEffect[] {
  if (view.id.node !== before.settings.self) return [];
  return droppedNodes(before, view).flatMap((node) => {
    const tokens = flaps[node] ? probationTokens(flaps[node]) : 0;
    const seconds = (tokens * before.settings.tokenMs) / 1000;
    const text = `${node} is flapping; it may rejoin after ${seconds} s of uninterrupted heartbeats`;
    return tokens === 0 ? [] : [trace("warn", "membership.flapping", { node, probation: `${seconds}s` }, text)];
  });
}
