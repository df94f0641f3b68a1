/** Tracks the state of each network link from the heartbeats sent and received on it. */
import {
  applyMembershipConfig,
  handleHeartbeatSent,
  handleLinkHeartbeat,
  type LinksStep,
} from "../../cluster/links/links.js";
import type { Heartbeat } from "../../cluster/membership/heartbeat.js";
import type { NodeName } from "../../model/names.js";
import { publicText } from "../../model/public-text.js";
import type { NodeInput } from "../../protocol/host-io.js";
import { recordLocalEvent } from "../journal/replication.js";
import type { NodeState, StepContext } from "./state.js";
import { setPeersState, setPeersStateUntracked, updateProgress } from "./writer.js";

/** Returns false for a stale heartbeat, or a duplicate that arrived on another link. */
export function receiveOnLink(context: StepContext, input: Extract<NodeInput, { kind: "heartbeat" }>): boolean {
  const before = context.state.peers.links;
  const step = handleLinkHeartbeat(before, input.from, input.link, input.heartbeat, context.now.wall);
  applyLinksStep(context, step);
  return step.isNew;
}

/** Advances the heartbeat sequence numbers. Returns the link fields of the next heartbeat, which goes to `to`. */
export function advanceHeartbeat(
  context: StepContext,
  to: readonly NodeName[],
): Pick<Heartbeat, "number" | "broadcastNumber" | "downLinks"> {
  const { links, broadcastHeartbeats } = context.state.peers;
  const { membership, settings } = context.state;
  applyLinksStep(context, handleHeartbeatSent(links, membership.reachable, settings.tokenMs, context.now));
  const { sent, downLinks } = context.state.peers.links;
  if (to.length < membership.roster.others.length) return { number: sent, broadcastNumber: undefined, downLinks };
  setPeersStateUntracked(context, { broadcastHeartbeats: broadcastHeartbeats + 1 });
  return { number: sent, broadcastNumber: broadcastHeartbeats + 1, downLinks };
}

export function reconfigureLinks(context: StepContext): void {
  const { links } = context.state.peers;
  const { membershipConfig } = context.state;
  setPeersState(context, { links: applyMembershipConfig(links, membershipConfig, context.now.mono, context.now.wall) });
  // The broken connection of a failed join must not count against the next attempt.
  const connections = Object.entries(context.state.peers.progress.connections);
  const listed = connections.filter(([node]) => Object.hasOwn(membershipConfig.nodes, node));
  updateProgress(context, { connections: Object.fromEntries(listed) });
}

/** Records the links whose local interface has no carrier, as reported by the host. */
export function updateCarrier(context: StepContext, linksWithoutCarrier: readonly number[]): void {
  const before = context.state.peers.linksWithoutCarrier;
  const wasCutOff = hasNoCarrier(context.state);
  setPeersState(context, { linksWithoutCarrier });
  for (const link of linksWithoutCarrier.filter((each) => !before.includes(each)))
    context.trace("warn", "links.carrier-lost", { link }, `link ${link}: the local interface has no carrier`);
  for (const link of before.filter((each) => !linksWithoutCarrier.includes(each)))
    context.trace("info", "links.carrier-restored", { link }, `link ${link}: the local interface has carrier again`);
  if (wasCutOff || !hasNoCarrier(context.state)) return;
  // The peers see only silence, so the history learns the cause from this node when it is back.
  const message = publicText`${context.self} lost the carrier of its network interface: check its cable and switch port`;
  recordLocalEvent(context, { kind: "fault", peer: context.self, message, publicMessage: message });
}

/** Returns true if none of this node's links has a carrier, which suggests that this node is the isolated one. */
export function hasNoCarrier({
  membershipConfig,
  settings,
  peers: { linksWithoutCarrier },
}: Pick<NodeState, "membershipConfig" | "settings" | "peers">): boolean {
  const linkCount = membershipConfig.nodes[settings.self]?.addresses.length ?? 0;
  return linkCount > 0 && linksWithoutCarrier.length >= linkCount;
}

function applyLinksStep(context: StepContext, { state, effects }: LinksStep): void {
  if (state.peers === context.state.peers.links.peers) setPeersStateUntracked(context, { links: state });
  else setPeersState(context, { links: state });
  for (const effect of effects) context.emit(effect);
}
