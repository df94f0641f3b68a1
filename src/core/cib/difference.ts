/** Describes the differences between two configurations, one line for each. Passwords are obscured. */
import { formatDuration } from "../model/duration.js";
import { assertNever } from "../model/invariant.js";
import { formatScore } from "../model/score.js";
import {
  type Alert,
  type AttributeSet,
  allResources,
  type Configuration,
  type Constraint,
  formatAgent,
  type OperationConfig,
  type Primitive,
  type Resource,
  type Rule,
  type Template,
  targetName,
  type Values,
} from "./configuration.js";
import { isSecretName, OBSCURED } from "./secrets.js";

/** Formatters for rules and complex constraints, which the core cannot print in crm syntax. The default is JSON. */
export interface LongWords {
  constraint(constraint: Constraint): string;
  rule(rule: Rule): string;
}

const AS_DATA: LongWords = { constraint: (each) => JSON.stringify(each), rule: (rule) => JSON.stringify(rule) };

/** Returns lines such as `+ primitive vip (ocf:quorate:vip)` and `~ vip: params ip: 198.18.0.1 -> 198.18.0.2`. */
export function diffConfigurations(before: Configuration, after: Configuration, words = AS_DATA): string[] {
  return [
    ...diffFacts(optionFacts(before, words), optionFacts(after, words)),
    ...diffFacts(nodeFacts(before, words), nodeFacts(after, words)),
    ...diffResources(before, after, words),
    ...diffFacts(constraintFacts(before, words), constraintFacts(after, words)),
    ...diffFacts(topologyFacts(before), topologyFacts(after)),
    ...diffFacts(alertFacts(before), alertFacts(after)),
    ...diffFacts(accessFacts(before), accessFacts(after)),
  ];
}

/** A flattened part of a configuration: values by a descriptive label. */
type Facts = ReadonlyMap<string, string>;

function diffFacts(before: Facts, after: Facts): string[] {
  const lines: string[] = [];
  for (const [name, value] of before) {
    const now = after.get(name);
    if (now === undefined) lines.push(`- ${name}: ${shownSecret(name, value)}`);
    else if (now !== value) lines.push(`~ ${name}: ${shownSecret(name, value)} -> ${shownSecret(name, now)}`);
  }
  for (const [name, value] of after) if (!before.has(name)) lines.push(`+ ${name}: ${shownSecret(name, value)}`);
  return lines;
}

/** A changed password is reported, but its value is not. */
function shownSecret(name: string, value: string): string {
  return isSecretName(name.split(" ").at(-1) ?? "") ? OBSCURED : value;
}

function valueFacts(what: string, values: Values): Facts {
  return new Map(Object.entries(values).map(([name, value]) => [`${what} ${name}`, value]));
}

/** Labels the values and the rule of each set with the set's id. */
function setFacts(words: LongWords, what: string, plain: Values = {}, sets: readonly AttributeSet[] = []): Facts {
  const ofSets = sets.flatMap(({ id, rule, values }, index) => {
    const set = `${what} (set ${id || index + 1})`;
    return [...(rule ? [[`${set} rule`, words.rule(rule)] as const] : []), ...valueFacts(set, values)];
  });
  return new Map([...valueFacts(what, plain), ...ofSets]);
}

function optionFacts(configuration: Configuration, words: LongWords): Facts {
  const { properties, rscDefaults, opDefaults, tags = [] } = configuration;
  return new Map([
    ...setFacts(words, "property", properties, configuration.propertySets),
    ...setFacts(words, "rsc_defaults", rscDefaults, configuration.rscDefaultSets),
    ...setFacts(words, "op_defaults", opDefaults, configuration.opDefaultSets),
    ...tags.map(({ id, members }) => [`tag ${id}`, members.join(" ")] as const),
  ]);
}

function nodeFacts({ nodes }: Configuration, words: LongWords): Facts {
  return new Map(
    Object.entries(nodes).flatMap(([node, { attributes, attributeSets, utilization, utilizationSets }]) => [
      ...setFacts(words, `node ${node}: attribute`, attributes, attributeSets),
      ...setFacts(words, `node ${node}: utilization`, utilization, utilizationSets),
    ]),
  );
}

// ---- resources ----

function diffResources(before: Configuration, after: Configuration, words: LongWords): string[] {
  const [old, now] = [resourcesById(before), resourcesById(after)];
  const lines: string[] = [];
  for (const [id, resource] of old) if (now.get(id)?.kind !== resource.kind) lines.push(`- ${headline(resource)}`);
  for (const [id, resource] of now) {
    const previous = old.get(id);
    if (previous?.kind !== resource.kind) lines.push(`+ ${headline(resource)}`);
    else lines.push(...diffFacts(resourceFacts(previous, words), resourceFacts(resource, words)));
  }
  const tops = [before, after].map(({ resources }) => resources.map(({ id }) => id));
  const [order, newOrder] = tops.map((ids) => ids.filter((id) => tops.every((others) => others.includes(id))));
  if (order?.join(" ") !== newOrder?.join(" "))
    lines.push(`~ order of resources: ${order?.join(" ")} -> ${newOrder?.join(" ")}`);
  return lines;
}

function resourcesById(configuration: Configuration): ReadonlyMap<string, Resource | Template> {
  const all = [...(configuration.templates ?? []), ...allResources(configuration)];
  return new Map(all.map((resource) => [resource.id, resource]));
}

function headline(resource: Resource | Template): string {
  switch (resource.kind) {
    case "primitive":
    case "template":
      return `${resource.kind} ${resource.id} (${formatAgent(resource.agent)})`;
    case "group":
    case "clone":
      return `${resource.kind} ${resource.id} (${below(resource)})`;
    default:
      return assertNever(resource);
  }
}

function below(resource: Exclude<Resource, Primitive>): string {
  return resource.kind === "group" ? resource.members.map(({ id }) => id).join(" ") : resource.child.id;
}

function resourceFacts(resource: Resource | Template, words: LongWords): Facts {
  const { id, description } = resource;
  const params = setFacts(words, `${id}: params`, resource.params, resource.paramSets);
  return new Map([
    ...(description === undefined ? [] : ([[`${id}: description`, description]] as const)),
    ...setFacts(words, `${id}: meta`, resource.meta, resource.metaSets),
    ...params,
    ...ownFacts(resource, words),
  ]);
}

function ownFacts(resource: Resource | Template, words: LongWords): readonly (readonly [string, string])[] {
  const { id, kind } = resource;
  if (kind === "primitive" || kind === "template") return bodyFacts(resource, words);
  return [[`${id}: holds`, below(resource)]];
}

function bodyFacts(body: Primitive | Template, words: LongWords): readonly (readonly [string, string])[] {
  const { id, utilization, utilizationSets } = body;
  const template = body.kind === "primitive" ? body.template : undefined;
  return [
    [`${id}: agent`, formatAgent(body.agent)],
    ...(template === undefined ? [] : [[`${id}: template`, template] as const]),
    ...setFacts(words, `${id}: utilization`, utilization, utilizationSets),
    ...body.operations.map((operation) => operationFact(id, operation)),
  ];
}

function operationFact(id: string, { name, interval, options, paramSets, metaSets }: OperationConfig) {
  const words = Object.entries(options).map(([option, value]) => `${option}=${value}`);
  const sets = paramSets || metaSets ? [JSON.stringify({ paramSets, metaSets })] : [];
  const every = interval > 0 ? ` every ${formatDuration(interval)}` : "";
  return [`${id}: op ${name}${every}`, [...words, ...sets].join(" ") || "(defaults)"] as const;
}

// ---- constraints and fencing ----

function constraintFacts({ constraints }: Configuration, words: LongWords): Facts {
  return new Map(constraints.map((each) => [`constraint ${each.id}`, constraintWords(each, words)]));
}

/** Fields that the short form of a constraint cannot show. */
const RARE = ["discovery", "nodeAttribute", "influence", "lifetime", "requireAll"];

function constraintWords(constraint: Constraint, words: LongWords): string {
  if (RARE.some((key) => key in constraint)) return words.constraint(constraint);
  switch (constraint.kind) {
    case "location": {
      const role = constraint.role === undefined ? "" : ` as ${constraint.role}`;
      const until = constraint.until === undefined ? "" : ` until ${constraint.until}`;
      return `location ${constraint.resource}${role} ${formatScore(constraint.score)} on ${constraint.node}${until}`;
    }
    case "colocation": {
      const from = withRole(constraint.resource, constraint.role);
      return `colocation ${from} with ${withRole(constraint.with, constraint.withRole)} ${formatScore(constraint.score)}`;
    }
    case "order": {
      const { first, firstAction, then, thenAction, symmetrical } = constraint;
      const oneWay = symmetrical ? "" : ", one way";
      return `order ${constraint.orderKind}: ${firstAction} ${first} then ${thenAction} ${then}${oneWay}`;
    }
    case "location-rule":
    case "colocation-set":
    case "order-set":
    case "ticket":
      return words.constraint(constraint);
    default:
      return assertNever(constraint);
  }
}

function withRole(id: string, role: string | undefined): string {
  return role === undefined ? id : `${id}:${role}`;
}

function topologyFacts({ fencingTopology }: Configuration): Facts {
  return new Map(
    fencingTopology.map((level) => [`fencing of ${targetName(level)}, level ${level.index}`, level.devices.join(",")]),
  );
}

// ---- alerts ----

function alertFacts({ alerts = [] }: Configuration): Facts {
  return new Map(alerts.flatMap(factsOfAlert));
}

function factsOfAlert({ id, path, select, selectAttributes = [], recipients, ...options }: Alert) {
  const selected = select ? [[`alert ${id}: select`, [...select, ...selectAttributes].join(" ")] as const] : [];
  return [
    [`alert ${id}`, path] as const,
    ...selected,
    ...alertOptionFacts(`alert ${id}:`, options),
    ...recipients.flatMap(({ value, ...own }) => [
      [`alert ${id}: recipient`, value] as const,
      ...alertOptionFacts(`alert ${id} to ${value}:`, own),
    ]),
  ];
}

function alertOptionFacts(what: string, { attributes, meta }: Pick<Alert, "attributes" | "meta">) {
  return [...valueFacts(`${what} attribute`, attributes), ...valueFacts(`${what} meta`, meta)];
}

function accessFacts({ aclRoles = [], aclTargets = [] }: Configuration): Facts {
  return new Map([
    ...aclRoles.map(({ id, permissions }) => [`role ${id}`, permissions.join("; ")] as const),
    ...aclTargets.map(({ id, roles }) => [`acl_target ${id}`, roles.join(" ")] as const),
  ]);
}
