/**
 * Prints a Configuration as cluster YAML that parses back to the same Configuration.
 *
 * Resources, constraints and options keep their order. Nodes are sorted.
 */
import {
  type Configuration,
  type FencingLevel,
  formatAgent,
  formatLevelTarget,
  type NodeConfig,
  type OperationConfig,
  type Primitive,
  type Resource,
  type Template,
  type Values,
} from "../../core/cib/configuration.js";
import { formatDuration } from "../../core/model/duration.js";
import { assertNever } from "../../core/model/invariant.js";
import { sortedKeys } from "../../core/model/names.js";
import { mappingTree, printYaml, type YamlTree } from "../common/yaml-printer.js";
import { alertTree } from "./alerts.js";
import { constraintTree } from "./print-constraints.js";
import { optionsTree, setTree, valuesTree } from "./print-options.js";

export function printClusterYaml(configuration: Configuration): string {
  return printYaml(configurationTree(configuration));
}

function configurationTree(configuration: Configuration): YamlTree {
  const { nodes, properties, rscDefaults, opDefaults, templates = [], tags = [], alerts = [] } = configuration;
  const { aclRoles = [], aclTargets = [] } = configuration;
  const nodeTrees = sortedKeys(nodes).map((name): [string, YamlTree] => [
    name,
    nodeTree(nodes[name] ?? { attributes: {} }),
  ]);
  return mappingTree({
    properties: optionsTree(properties, configuration.propertySets),
    rsc_defaults: optionsTree(rscDefaults, configuration.rscDefaultSets),
    op_defaults: optionsTree(opDefaults, configuration.opDefaultSets),
    nodes: new Map(nodeTrees),
    templates: new Map(templates.map((template) => [template.id, primitiveTree(template)])),
    resources: new Map(configuration.resources.map((resource) => [resource.id, resourceTree(resource)])),
    constraints: new Map(configuration.constraints.map((constraint) => [constraint.id, constraintTree(constraint)])),
    fencing_topology: topologyTree(configuration.fencingTopology),
    tags: new Map(tags.map(({ id, members }) => [id, members])),
    acl_roles: new Map(aclRoles.map(({ id, permissions }) => [id, permissions])),
    acl_targets: new Map(aclTargets.map(({ id, roles }) => [id, roles])),
    alerts: new Map(alerts.map((alert) => [alert.id, alertTree(alert)])),
  });
}

function nodeTree({ type, attributes, attributeSets, utilization, utilizationSets }: NodeConfig): YamlTree {
  return mappingTree({
    type,
    attributes: optionsTree(attributes, attributeSets),
    utilization: optionsTree(utilization, utilizationSets),
  });
}

// ---- resources ----

function resourceTree(resource: Resource): YamlTree {
  const { description } = resource;
  const meta = optionsTree(resource.meta, resource.metaSets);
  switch (resource.kind) {
    case "primitive":
      return primitiveTree(resource);
    case "group": {
      const members = new Map(resource.members.map((member) => [member.id, primitiveTree(member)]));
      const params = optionsTree(resource.params, resource.paramSets);
      return new Map<string, YamlTree>([["group", members], ...mappingTree({ params, meta, description })]);
    }
    case "clone": {
      const clone = new Map([[resource.child.id, resourceTree(resource.child)]]);
      return mappingTree({ clone, params: optionsTree(resource.params, resource.paramSets), meta, description });
    }
    default:
      return assertNever(resource);
  }
}

function primitiveTree(body: Primitive | Template): YamlTree {
  const template = body.kind === "primitive" ? body.template : undefined;
  return mappingTree({
    agent: template === undefined ? formatAgent(body.agent) : undefined,
    template,
    description: body.description,
    params: optionsTree(body.params, body.paramSets),
    meta: optionsTree(body.meta, body.metaSets),
    utilization: optionsTree(body.utilization, body.utilizationSets),
    op: operationsTree(body.operations),
  });
}

/** Groups operations by name, or prints a flat list if grouping would reorder them. */
function operationsTree(operations: readonly OperationConfig[]): YamlTree {
  const byName = new Map<string, OperationConfig[]>();
  for (const operation of operations) byName.set(operation.name, [...(byName.get(operation.name) ?? []), operation]);
  const inOrder = [...byName.values()].flat().every((operation, index) => operation === operations[index]);
  if (!inOrder)
    return operations.map((each) => new Map<string, YamlTree>([["name", each.name], ...operationTree(each)]));
  const tree = (all: readonly OperationConfig[]): YamlTree => {
    const [only] = all;
    return only && all.length === 1 ? operationTree(only) : all.map(operationTree);
  };
  return new Map([...byName].map(([name, all]) => [name, tree(all)]));
}

function operationTree({ id, interval, options, paramSets, metaSets }: OperationConfig): ReadonlyMap<string, YamlTree> {
  const recurring: Values = interval > 0 ? { interval: formatDuration(interval) } : {};
  return new Map([
    ...mappingTree({ id }),
    ...valuesTree({ ...recurring, ...options }),
    ...mappingTree({ params: paramSets?.map(setTree), meta: metaSets?.map(setTree) }),
  ]);
}

// ---- fencing topology ----

/** Groups levels by target. A level is a plain list of devices unless it has an id or a non-consecutive index. */
function topologyTree(levels: readonly FencingLevel[]): YamlTree {
  const byTarget = new Map<string, YamlTree[]>();
  for (const level of [...levels].sort((a, b) => a.index - b.index)) {
    const name = formatLevelTarget(level);
    const previous = byTarget.get(name) ?? [];
    byTarget.set(name, [...previous, levelTree(level, previous.length + 1)]);
  }
  const targets = [...new Set(levels.map(formatLevelTarget))];
  return new Map(targets.map((target) => [target, byTarget.get(target) ?? []]));
}

function levelTree({ id, index, devices }: FencingLevel, defaultIndex: number): YamlTree {
  if (id === undefined && index === defaultIndex) return devices;
  return mappingTree({ id, index: index === defaultIndex ? undefined : String(index), devices });
}
