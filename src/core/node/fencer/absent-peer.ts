/** What a node of a pair knows about the daemon of its absent peer. */

import { isDown } from "../../cib/status.js";
import { silenceMs } from "../../cluster/membership/state.js";
import type { NodeName } from "../../model/names.js";
import type { NodeState, StepContext } from "./state.js";

/** Returns the peer's entry in the membership configuration, or undefined if the peer is known to be down. */
export function absentPeer({ state, self, now }: StepContext) {
  const mayRun = (node: string) => !isDown(state.status.nodes[node]) && !isDaemonDead(state, node, now.mono);
  return Object.entries(state.membershipConfig.nodes).find(([node]) => node !== self && mayRun(node))?.[1];
}

/** Returns whether the node's daemon has closed its connections, and has not restarted within the grace period. */
export function isDaemonDead(
  { status, fencer, membership, settings }: NodeState,
  node: NodeName,
  now: number,
): boolean {
  // A live daemon also closes a connection that has stalled.
  if (silenceMs(membership, node, now) < settings.tokenMs) return false;
  const exit = fencer.peerExits[node];
  const { state, awaited } = status.nodes[node] ?? {};
  return exit !== undefined && exit.newIncarnation === undefined && state === "lost" && !awaited;
}
