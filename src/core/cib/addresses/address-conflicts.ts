/**
 * Finds addresses that the cluster both communicates over and manages as a resource. Stopping or moving such a resource
 * would cut a healthy node off, and get it fenced.
 */
import { canonicalAddress } from "../../model/ip-address.js";
import { sortedKeys } from "../../model/names.js";
import { traitsOf } from "../agent-traits.js";
import { type Configuration, type Primitive, primitivesOf } from "../configuration.js";
import type { MembershipConfig } from "../membership/membership-config.js";
import { effectiveValues, possibleValues } from "../options/attribute-sets.js";

/** Returns one message for each conflict. */
export function findAddressConflicts(configuration: Configuration, { nodes, quorum }: MembershipConfig): string[] {
  const owners = new Map<string, string>();
  for (const node of sortedKeys(nodes))
    for (const address of nodes[node]?.addresses ?? []) owners.set(canonical(address), node);
  if (quorum.witness && !owners.has(canonical(quorum.witness.address)))
    owners.set(canonical(quorum.witness.address), "the witness");
  return configuration.resources.flatMap(primitivesOf).flatMap((primitive) =>
    managedAddresses(primitive, configuration)
      .filter((address) => owners.has(address))
      .map(
        (address) =>
          `${address} cannot be both the address of ${owners.get(address)} and managed by the resource ${primitive.id}, ` +
          "which removes it when it stops or moves: use separate addresses",
      ),
  );
}

/** Returns the addresses that a primitive may manage, including those that apply only under a rule. */
function managedAddresses(primitive: Primitive, { templates }: Configuration): readonly string[] {
  const template = templates?.find(({ id }) => id === primitive.template);
  const { agent } = template ?? primitive;
  const parameter = agent && traitsOf(agent).addressParameter;
  if (parameter === undefined) return [];
  const isInherited = effectiveValues(primitive.params)[parameter] === undefined;
  const params = [...primitive.params, ...(template?.params ?? []).filter(({ score }) => isInherited || score > 0)];
  return possibleValues(params, parameter)
    .flatMap((value) => value.split(/[\s,]+/))
    .map(canonical);
}

function canonical(address: string): string {
  return canonicalAddress(address.replace(/\/\d+$/, ""));
}
