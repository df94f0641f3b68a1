/** Finds the members that a planned departure leaves without quorum. */
import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import { stoppingMembers } from "../../cib/node-stops.js";
import type { ClusterStatus } from "../../cib/status.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { evaluateQuorum } from "./quorum.js";

export interface Departure {
  /** The members of the view, including those that leave. */
  readonly members: readonly NodeName[];
  readonly leaving: readonly NodeName[];
  readonly status: ClusterStatus;
  readonly config: MembershipConfig;
  readonly witnessVotes: number;
}

/** Returns the remaining members that would be without quorum, and so be reset: an armed watchdog is fed only with quorum. */
export function strandedMembers(departure: Departure): readonly NodeName[] {
  return membersWithoutQuorum(departure).filter((node) => departure.status.nodes[node]?.watchdogMs);
}

/**
 * Returns whether the members that stay will be without quorum once the stopping ones have left. It counts on a witness
 * that has not failed: a vote that is merely late must not stop the resources.
 */
export function stopsEndQuorum(status: ClusterStatus, config: MembershipConfig, hasWitnessFailed: boolean): boolean {
  const leaving = stoppingMembers(status);
  const members = sortedKeys(status.nodes).filter((node) => status.nodes[node]?.state === "member");
  const witnessVotes = hasWitnessFailed ? 0 : Number.POSITIVE_INFINITY;
  return !status.imported && membersWithoutQuorum({ members, leaving, status, config, witnessVotes }).length > 0;
}

function membersWithoutQuorum({ members, leaving, status, config, witnessVotes }: Departure): readonly NodeName[] {
  const remaining = members.filter((node) => !leaving.includes(node));
  if (leaving.length === 0 || remaining.length === 0) return [];
  const laterBoots = status.quorum?.laterBoots;
  const { quorate } = evaluateQuorum({ members: remaining, laterBoots, config, allSeen: true, witnessVotes });
  return quorate ? [] : remaining;
}
