/**
 * The offline repair of node addresses (`quorated --repair-addresses`).
 *
 * A repair is not a revision. It only tells one node where to listen and where to find its peers, until a quorate DC
 * commits those addresses or the cluster changes them otherwise. Nodes are identified by name and key, and votes cannot
 * be repaired, so a wrong repair is no worse than a network partition, and no configuration can be lost.
 */
import { deepEqual } from "../../model/deep-equal.js";
import type { NodeName } from "../../model/names.js";
import { revisionChain } from "../revisions/history.js";
import { compareVersions, type Revision, type RevisionVersion } from "../revisions/revision.js";
import type { MembershipConfig } from "./membership-config.js";

export interface AddressRepair {
  /** The node's newest revision at the time of the repair. */
  readonly since: RevisionVersion;
  readonly nodes: readonly RepairedNode[];
}

interface RepairedNode {
  readonly node: NodeName;
  /** The addresses in revision `since`. */
  readonly stored: readonly string[];
  readonly addresses: readonly string[];
}

/** Returns the repairs that no later revision has superseded. `history` is sorted, oldest first. */
export function pendingRepairs(
  repair: AddressRepair | undefined,
  history: readonly Revision[],
): readonly RepairedNode[] {
  const oldest = history[0];
  const newest = history.at(-1);
  if (!repair || !oldest || !newest || compareVersions(oldest.version, repair.since) > 0) return [];
  const later = revisionChain(history, newest).filter(
    ({ version }, index, chain) => compareVersions(version, repair.since) >= 0 && !chain[index - 1]?.revertsParent,
  );
  return repair.nodes.filter(
    ({ node, stored }) =>
      later.length > 0 && later.every(({ membership }) => deepEqual(membership?.nodes[node]?.addresses, stored)),
  );
}

/** Returns `config` itself if there are no repairs. */
export function withRepairs(config: MembershipConfig, repairs: readonly RepairedNode[]): MembershipConfig {
  if (repairs.length === 0) return config;
  const nodes = { ...config.nodes };
  for (const { node, addresses } of repairs) {
    const entry = nodes[node];
    if (entry) nodes[node] = { ...entry, addresses };
  }
  return { ...config, nodes };
}
