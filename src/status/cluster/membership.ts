/** Queries about the membership: node ids, votes, links and the witness. */

import { ETCD_WITNESS, type MembershipConfig } from "../../core/cib/membership/membership-config.js";
import { countedMembership } from "../../core/client/missing-votes.js";
import type { LinkStatus } from "../../core/cluster/links/links.js";
import { expectedVotes, majority, maxWitnessVotes } from "../../core/cluster/quorum/quorum.js";
import { printable } from "../../core/model/printable.js";
import type { ClusterState, WitnessStatus } from "../../core/protocol/client-api.js";
import type { NodeView } from "../../core/resources/scheduler/current.js";
import type { StatusModel } from "../model.js";

export function nodeId(name: string, { nodes }: MembershipConfig): number {
  return nodes[name]?.id ?? 0;
}

/** Returns the DC's version. During an upgrade, it may differ from that of the node which reports the state. */
export function dcVersion({ dc, peers, version }: ClusterState): string {
  return peers.find(({ node }) => node === dc)?.version ?? version;
}

/** The votes of the current partition, the expected votes of the whole cluster, and the votes needed for quorum. */
export interface VoteCounts {
  readonly votes: number;
  readonly expected: number;
  readonly requiredVotes: number;
}

/** Returns the vote counts that the DC published for the current view. Until then, or outside a view, `votes` is 0. */
export function voteCounts(state: ClusterState): VoteCounts {
  const { membership, status, view, quorate } = state;
  const published = status.quorum;
  if (
    view &&
    published &&
    published.view.epoch === view.id.epoch &&
    published.view.node === view.id.node &&
    published.quorate === quorate
  ) {
    return { votes: published.votes, expected: published.expected, requiredVotes: published.requiredVotes };
  }
  const voting = countedMembership(state);
  const expected = expectedVotes(voting) + maxWitnessVotes(voting);
  return { votes: 0, expected, requiredVotes: membership.quorum.twoNode ? 1 : majority(expected) };
}

/** Returns the failed links to peers that are still reachable. Unreachable peers appear in the node list instead. */
export function failedLinks({ links }: ClusterState): readonly LinkStatus[] {
  const reachable = new Set(links.flatMap(({ peer, up }) => (up ? [peer] : [])));
  return links.filter(({ peer, up }) => !up && reachable.has(peer));
}

/** Returns a warning if the local node cannot reach the witness. */
export function witnessWarning({ witness, self }: ClusterState): string | undefined {
  if (witness?.contact !== "silent") return undefined;
  return printable(
    `${witnessAddress(witness)} is ${witness.address === ETCD_WITNESS ? "not usable" : "unreachable"} from ${self} (${witness.reason})`,
  );
}

export function witnessAddress({ address, port }: WitnessStatus): string {
  if (address === ETCD_WITNESS) return address;
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}

/** Returns whether nothing is known about what runs on the node: it has neither left cleanly nor been fenced. */
export function isUnreachable({ state }: Pick<NodeView, "state">): boolean {
  return state === "lost" || state === "unseen";
}

/** Returns whether a resource that is stopped in this partition may be running in another one. */
export function mayRunElsewhere({ state, view }: StatusModel): boolean {
  return !state.quorate && view.nodes.some(isUnreachable);
}
