/** The part of the membership configuration that links need: the id and addresses of each node. */
import type { MembershipNode } from "../../core/cib/membership-config.js";
import type { NodeName } from "../../core/model/names.js";

export type Places = Readonly<Record<NodeName, Pick<MembershipNode, "id" | "addresses">>>;

export function nodeIdsIn(places: Places): Readonly<Record<NodeName, number>> {
  return Object.fromEntries(Object.entries(places).map(([name, { id }]) => [name, id]));
}
