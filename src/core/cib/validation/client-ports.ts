/** Refuses ports that the address probe would ignore. The option's type has checked their syntax. */
import { type Configuration, primitivesOf } from "../configuration.js";
import { CLIENT_PORTS, parseClientPorts } from "../health/client-ports.js";
import { effectiveValues } from "../options/attribute-sets.js";
import { addressesOf } from "../setups/setups.js";
import type { Issues } from "./issue.js";
import { resourcesWithPaths } from "./resource-paths.js";

export function checkClientPorts(issues: Issues, configuration: Configuration): void {
  const cloned = configuration.resources.filter(({ kind }) => kind === "clone").flatMap(primitivesOf);
  for (const { resource, path } of resourcesWithPaths(configuration)) {
    const ports = parseClientPorts(effectiveValues(resource.meta)[CLIENT_PORTS] ?? "");
    if (!ports || resource.kind !== "primitive") continue;
    const refuse = (problem: string) =>
      issues.error([...path, "meta", CLIENT_PORTS], `${CLIENT_PORTS} of ${resource.id} ${problem}`);
    const addresses = addressesOf(resource);
    const foreign = ports.find(({ address }) => address !== undefined && !addresses.includes(address));
    if (addresses.length === 0 || cloned.includes(resource))
      refuse("has no effect: set it on an address that is not cloned");
    else if (foreign) refuse(`names ${foreign.address}: use one of its own addresses, ${addresses.join(", ")}`);
  }
}
