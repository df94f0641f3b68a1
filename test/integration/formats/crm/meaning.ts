/** Reduces a configuration to its meaning, so that equivalent ones compare equal. */
import {
  allResources,
  type Configuration,
  formatLevelTarget,
  type OperationConfig,
  type Options,
  type Resource,
  type Rule,
  type Template,
} from "../../../../src/core/cib/configuration.js";
import { inPrecedenceOrder, optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { OPERATION_ATTRIBUTES } from "../../../../src/core/cib/options/operation-attributes.js";

/** Describes each object, keyed by its id. */
export function meaningOf(configuration: Configuration): ReadonlyMap<string, unknown> {
  const { nodes, templates = [], constraints, tags = [], alerts = [], aclRoles = [], aclTargets = [] } = configuration;
  const levels = configuration.fencingTopology.map(
    (level) => `${formatLevelTarget(level)} ${level.index} ${level.devices}`,
  );
  const entries: (readonly [string, unknown])[] = [
    ...Object.entries(nodes).flatMap(([name, node]) => {
      const options = [layers(node.attributes), layers(node.utilization)];
      return options.flat().length > 0 ? [[name, options] as const] : [];
    }),
    ...[...templates, ...allResources(configuration)].map((each) => [each.id, resourceMeaning(each)] as const),
    ...[...constraints, ...tags, ...aclTargets].map((each) => [each.id, each] as const),
    ...aclRoles.map(({ id, permissions }) => [id, permissions.toSorted()] as const),
    ...alerts.map((alert) => [alert.id, { ...alert, select: alert.select?.toSorted() }] as const),
    ["fencing_topology", levels.sort()],
    ["property", layers(configuration.properties)],
    ["rsc_defaults", layers(configuration.rscDefaults)],
    ["op_defaults", layers(configuration.opDefaults)],
  ];
  return new Map(entries.map(([id, meaning]) => [id, JSON.parse(JSON.stringify(meaning, omitIds))]));
}

/** The id of a location's subject is a reference, and so is kept. */
function omitIds(this: { readonly kind?: string }, key: string, value: unknown): unknown {
  return key === "id" && this.kind !== "resource" ? undefined : value;
}

function resourceMeaning(resource: Resource | Template): object {
  const { kind, description, params, meta } = resource;
  const common = { kind, description, params: layers(params), meta: layers(meta) };
  if (resource.kind === "group") return { ...common, members: resource.members.map(({ id }) => id) };
  if (resource.kind === "clone") return { ...common, child: resource.child.id };
  return {
    ...common,
    agent: resource.agent,
    template: resource.kind === "primitive" ? resource.template : undefined,
    utilization: layers(resource.utilization),
    operations: resource.operations.map(operationMeaning),
  };
}

/** An operation's own properties override its meta-attributes. */
function operationMeaning({ name, interval, options, paramSets, metaSets = [] }: OperationConfig): object {
  const select = (isProperty: boolean) =>
    Object.fromEntries(Object.entries(options).filter(([key]) => OPERATION_ATTRIBUTES.has(key) === isProperty));
  const meta = layers([...metaSets, { id: "", score: Number.POSITIVE_INFINITY, values: select(true) }]);
  return { name, interval, params: layers([...optionsOf(select(false)), ...(paramSets ?? [])]), meta };
}

/**
 * For each name, the values that it can take in order of increasing precedence, each with its condition. A value
 * without a condition hides all before it.
 */
function layers(sets: Options = []): readonly unknown[] {
  const byName = new Map<string, { value: string; rule?: Omit<Rule, "score"> }[]>();
  for (const { rule, values } of inPrecedenceOrder(sets)) {
    for (const [name, value] of Object.entries(values)) {
      const { score: _, ...condition } = rule ?? {};
      byName.set(name, rule ? [...(byName.get(name) ?? []), { value, rule: condition as Rule }] : [{ value }]);
    }
  }
  return [...byName].sort(([a], [b]) => (a < b ? -1 : 1));
}
