/** Finds the nodes of a configuration that comes without a cluster, such as a file that is checked offline. */
import { type NodeName, sortedNames } from "../model/names.js";
import { allResources, type Condition, type Configuration } from "./configuration.js";
import { parseHostMap, parseHosts } from "./options/host-map.js";

/**
 * Returns the nodes that have settings, or that a constraint, location rule, fencing level or fence device names.
 * Sorted.
 */
export function mentionedNodes(configuration: Configuration): readonly NodeName[] {
  const { nodes, constraints, fencingTopology, templates = [] } = configuration;
  const fenceParams = [...allResources(configuration).filter((each) => each.kind === "primitive"), ...templates]
    .filter(({ agent }) => agent.class === "stonith")
    .flatMap(({ params }) => params.map(({ values }) => values));
  const names = [
    ...Object.keys(nodes),
    ...constraints.map((constraint) => ("node" in constraint ? constraint.node : undefined)),
    ...constraints.flatMap((each) => (each.kind === "location-rule" ? each.rules.flatMap(comparedNodes) : [])),
    ...fencingTopology.map(({ target }) => target),
    ...fenceParams.flatMap((params) => [
      ...parseHosts(params.pcmk_host_list ?? ""),
      ...parseHostMap(params.pcmk_host_map ?? "").keys(),
      ...parseHostMap(params.pcmk_delay_base?.includes(":") ? params.pcmk_delay_base : "").keys(),
    ]),
  ];
  return sortedNames(new Set(names.flatMap((name) => name || [])));
}

function comparedNodes(condition: Condition): readonly (string | undefined)[] {
  if (condition.kind === "rule") return condition.conditions.flatMap(comparedNodes);
  if (condition.kind !== "attribute" || condition.attribute !== "#uname") return [];
  const { operation, value, valueSource = "literal" } = condition;
  return valueSource === "literal" && (operation === "eq" || operation === "ne") ? [value] : [];
}
