/** The default routes of a node, without which clients in other networks get no answer. */

import type { Lack } from "../../cib/health/comparisons.js";
import type { Name, NodeName } from "../../model/names.js";
import { publicText } from "../../model/public-text.js";
import type { AddressFamily } from "../../model/subject.js";
import { interfaceOf, type Observations } from "./observations.js";
import type { StandbyPlan } from "./plan.js";

export function familyOfAddress(address: Name): AddressFamily {
  return address.includes(":") ? "IPv6" : "IPv4";
}

/** Returns whether the node has a default route, for each family of the service in which the node was surveyed. */
export function defaultRoutesOf(
  seen: Observations,
  { addresses }: StandbyPlan,
  node: NodeName,
): ReadonlyMap<AddressFamily, boolean> {
  return new Map(
    addresses.flatMap(({ address }) => {
      const found = interfaceOf(seen, node, address);
      return found ? [[familyOfAddress(address), found.hasDefaultRoute] as const] : [];
    }),
  );
}

export function missingRoute(family: AddressFamily): Lack {
  return { subject: { kind: "clients", family }, reason: publicText`it has no default route` };
}
