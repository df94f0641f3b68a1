/**
 * Validates the addresses that a provider moves. Every node must call the same driver with the same token, and only
 * root may choose where that token goes (access/provider-drivers.ts). So these parameters have one place: the primitive.
 */
import { endpointProblem, providerProblem } from "../addresses/provider-addresses.js";
import { isProviderAddress } from "../agent-traits.js";
import { type Configuration, type Options, type Primitive, primitivesOf, type Resource } from "../configuration.js";
import { definedNames, optionsOf } from "../options/attribute-sets.js";
import { type Path, setPath } from "../path.js";
import { addressesIn } from "../setups/setups.js";
import type { Issues } from "./issue.js";
import { resourcesWithPaths } from "./resource-paths.js";

const DRIVER_PARAMETERS = ["ip", "provider", "endpoint", "metadata_url", "token"];
/** The driver runs for all addresses at once. */
const MAX_ADDRESSES = 8;

export function checkProviderAddresses(issues: Issues, configuration: Configuration): void {
  for (const { resource, path } of resourcesWithPaths(configuration)) {
    const [address] = primitivesOf(resource).filter(({ agent }) => isProviderAddress(agent));
    if (!address) continue;
    if (resource.kind === "clone")
      issues.keyError(path, `a provider delivers ${address.id} to only one node: take it out of ${resource.id}`);
    if (resource.kind === "primitive") checkOwnParameters(issues, path, resource);
    for (const [source, params] of indirectParameters(configuration, resource))
      for (const name of definedNames(params).filter((each) => DRIVER_PARAMETERS.includes(each)))
        issues.keyError(path, `${name} of ${address.id} cannot come from ${source}: set it on the primitive itself`);
  }
}

/** Returns the other parameters that reach the agent through this resource, each with the name of its source. */
function indirectParameters({ templates }: Configuration, resource: Resource): [string, Options | undefined][] {
  if (resource.kind !== "primitive") return [[`the ${resource.kind} ${resource.id}`, resource.params]];
  const template = templates?.find(({ id }) => id === resource.template);
  const operations = [...resource.operations, ...(template?.operations ?? [])];
  return [
    [`the template ${resource.template}`, template?.params],
    ["an operation", operations.flatMap(({ options, paramSets = [] }) => [...optionsOf(options), ...paramSets])],
  ];
}

function checkOwnParameters(issues: Issues, path: Path, { id, params }: Primitive): void {
  for (const [index, { rule, values }] of params.entries()) {
    const report = (name: string, problem: string | undefined) => {
      if (problem) issues.error([...setPath([...path, "params"], params, index), name], `${name} of ${id} ${problem}`);
    };
    for (const name of DRIVER_PARAMETERS)
      if (rule && values[name] !== undefined) report(name, "cannot depend on a rule: set it without one");
    if (values.provider !== undefined) report("provider", providerProblem(values.provider));
    if (addressesIn(values).length > MAX_ADDRESSES)
      report(
        "ip",
        `has more than ${MAX_ADDRESSES} addresses, which would exceed the provider's limit on calls: use fewer`,
      );
    if (values.endpoint) report("endpoint", endpointProblem(values.endpoint));
    if (values.metadata_url) report("metadata_url", endpointProblem(values.metadata_url));
  }
}
