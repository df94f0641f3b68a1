/**
 * Only root may decide which program and which URL get a provider's token, and for which addresses it is used, whatever
 * the ACLs say. An address on `lo` would also capture the calls of an endpoint that has it. The metadata server names
 * the server that gets the address, so its URL needs root too. Validation keeps these parameters on the primitive
 * itself, and free of rules (cib/validation/provider-addresses.ts).
 */
import { providerAddresses } from "../cib/addresses/provider-addresses.js";
import type { Configuration, Primitive } from "../cib/configuration.js";
import { effectiveValues } from "../cib/options/attribute-sets.js";
import { mapParams } from "../cib/secrets/passwords.js";
import { deepEqual } from "../model/deep-equal.js";

/** Returns the first part of the change that needs root, as the rest of "only root may ...", or undefined. */
export function findDriverChange(before: Configuration, after: Configuration): string | undefined {
  const earlier = new Map(providerAddresses(before).map((each) => [each.id, recipientOf(each)]));
  const later = providerAddresses(after);
  const redirected = later.find((each) => !deepEqual(earlier.get(each.id), recipientOf(each)));
  if (redirected) return `name the driver, the metadata server, the endpoint or the addresses of ${redirected.id}`;
  // A secret belongs to an id, whatever kind of object has that id.
  const heir = tokenOwners(after).find((id) => earlier.has(id) && !later.some((each) => each.id === id));
  return heir === undefined ? undefined : `pass the token of ${heir} to another agent`;
}

/** An overridden value counts too, because it takes effect when root removes the one that overrides it. */
function recipientOf({ params }: Primitive): unknown {
  const effective = effectiveValues(params);
  const valuesOf = (name: string) => [...new Set(params.flatMap(({ values }) => values[name] ?? []))].sort();
  return ["provider", "endpoint", "metadata_url", "ip"].map((name) => [effective[name], valuesOf(name)]);
}

function tokenOwners(configuration: Configuration): string[] {
  const owners: string[] = [];
  mapParams(configuration, (owner, name, value) => {
    if (name === "token") owners.push(owner);
    return value;
  });
  return owners;
}
