/** The part of the membership configuration that links need: the id and addresses of each node. */
import type { MembershipNode } from "../../core/cib/membership/membership-config.js";
import type { NodeName } from "../../core/model/names.js";

export type NodeAddresses = Readonly<Record<NodeName, Pick<MembershipNode, "id" | "addresses">>>;

export function nodeIdsByName(nodes: NodeAddresses): Readonly<Record<NodeName, number>> {
  return Object.fromEntries(Object.entries(nodes).map(([name, { id }]) => [name, id]));
}
