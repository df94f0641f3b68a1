/** Describes the differences between two configurations, one line for each. Passwords and recipients are obscured. */
import { formatDuration } from "../../model/duration.js";
import { formatScore } from "../../model/score.js";
import {
  type Alert,
  allResources,
  type Configuration,
  type Constraint,
  formatAgent,
  formatLevelTarget,
  type OperationConfig,
  type Options,
  type Primitive,
  type Resource,
  type Rule,
  type Template,
  type Values,
} from "../configuration.js";
import { isPlain } from "../options/attribute-sets.js";
import { isSecretName, OBSCURED } from "../secrets/passwords.js";
import { obscureUrlPasswords, obscureWebhooks } from "../secrets/url-secrets.js";

/** Formatters for rules and complex constraints, which the core cannot print in crm syntax. The default is JSON. */
interface DiffFormatters {
  constraint(constraint: Constraint): string;
  rule(rule: Rule): string;
}

const JSON_FORMATTERS: DiffFormatters = {
  constraint: (each) => JSON.stringify(each),
  rule: (rule) => JSON.stringify(rule),
};

/** Returns lines such as `+ primitive vip (ocf:quorate:vip)` and `~ vip: params ip: 198.18.0.1 -> 198.18.0.2`. */
export function diffConfigurations(
  before: Configuration,
  after: Configuration,
  formatters = JSON_FORMATTERS,
): string[] {
  return [
    ...diffEntries(optionEntries(before, formatters), optionEntries(after, formatters)),
    ...diffEntries(nodeEntries(before, formatters), nodeEntries(after, formatters)),
    ...diffResources(before, after, formatters),
    ...diffEntries(constraintEntries(before, formatters), constraintEntries(after, formatters)),
    ...diffEntries(topologyEntries(before), topologyEntries(after)),
    ...diffEntries(alertEntries(before), alertEntries(after)).map(obscureWebhooks),
    ...diffEntries(recipientEntries(before), recipientEntries(after), () => OBSCURED),
    ...diffEntries(aclEntries(before), aclEntries(after)),
  ];
}

/** A flattened part of a configuration: values by a descriptive label. */
type LabelledValues = ReadonlyMap<string, string>;

function diffEntries(before: LabelledValues, after: LabelledValues, display = displayValue): string[] {
  const lines: string[] = [];
  for (const [name, value] of before) {
    const newValue = after.get(name);
    if (newValue === undefined) lines.push(`- ${name}: ${display(name, value)}`);
    else if (newValue !== value) lines.push(`~ ${name}: ${display(name, value)} -> ${display(name, newValue)}`);
  }
  for (const [name, value] of after) if (!before.has(name)) lines.push(`+ ${name}: ${display(name, value)}`);
  return lines;
}

/** Returns the value as a diff shows it. A changed password is reported, but its value is not, even in a URL. */
function displayValue(name: string, value: string): string {
  if (isSecretName(name.split(" ").at(-1) ?? "")) return OBSCURED;
  return obscureUrlPasswords(value);
}

function valueEntries(label: string, values: Values): LabelledValues {
  return new Map(Object.entries(values).map(([name, value]) => [`${label} ${name}`, value]));
}

/** Labels the values and the rule of each set with the set's id, unless the options are plain. */
function setEntries(formatters: DiffFormatters, label: string, options: Options = []): LabelledValues {
  return new Map(
    options.flatMap(({ id, rule, values }, index) => {
      const setLabel = isPlain(options) ? label : `${label} (set ${id || index + 1})`;
      return [
        ...(rule ? [[`${setLabel} rule`, formatters.rule(rule)] as const] : []),
        ...valueEntries(setLabel, values),
      ];
    }),
  );
}

function optionEntries(configuration: Configuration, formatters: DiffFormatters): LabelledValues {
  const { properties, rscDefaults, opDefaults, tags = [] } = configuration;
  return new Map([
    ...setEntries(formatters, "property", properties),
    ...setEntries(formatters, "rsc_defaults", rscDefaults),
    ...setEntries(formatters, "op_defaults", opDefaults),
    ...tags.map(({ id, members }) => [`tag ${id}`, members.join(" ")] as const),
  ]);
}

function nodeEntries({ nodes }: Configuration, formatters: DiffFormatters): LabelledValues {
  return new Map(
    Object.entries(nodes).flatMap(([node, { attributes, utilization }]) => [
      ...setEntries(formatters, `node ${node}: attribute`, attributes),
      ...setEntries(formatters, `node ${node}: utilization`, utilization),
    ]),
  );
}

// ---- resources ----

function diffResources(before: Configuration, after: Configuration, formatters: DiffFormatters): string[] {
  const oldResources = resourcesById(before);
  const newResources = resourcesById(after);
  const lines: string[] = [];
  for (const [id, resource] of oldResources)
    if (newResources.get(id)?.kind !== resource.kind) lines.push(`- ${describeResource(resource)}`);
  for (const [id, resource] of newResources) {
    const previous = oldResources.get(id);
    if (previous?.kind !== resource.kind) lines.push(`+ ${describeResource(resource)}`);
    else lines.push(...diffEntries(resourceEntries(previous, formatters), resourceEntries(resource, formatters)));
  }
  const topLevelIds = [before, after].map(({ resources }) => resources.map(({ id }) => id));
  const [oldOrder, newOrder] = topLevelIds.map((ids) =>
    ids.filter((id) => topLevelIds.every((others) => others.includes(id))),
  );
  if (oldOrder?.join(" ") !== newOrder?.join(" "))
    lines.push(`~ order of resources: ${oldOrder?.join(" ")} -> ${newOrder?.join(" ")}`);
  return lines;
}

function resourcesById(configuration: Configuration): ReadonlyMap<string, Resource | Template> {
  const definitions = [...(configuration.templates ?? []), ...allResources(configuration)];
  return new Map(definitions.map((resource) => [resource.id, resource]));
}

function describeResource(resource: Resource | Template): string {
  return `${resource.kind} ${resource.id} (${"agent" in resource ? formatAgent(resource.agent) : childIds(resource)})`;
}

function childIds(resource: Exclude<Resource, Primitive>): string {
  return resource.kind === "group" ? resource.members.map(({ id }) => id).join(" ") : resource.child.id;
}

function resourceEntries(resource: Resource | Template, formatters: DiffFormatters): LabelledValues {
  const { id, description } = resource;
  const entries = new Map([
    ...(description === undefined ? [] : ([[`${id}: description`, description]] as const)),
    ...setEntries(formatters, `${id}: meta`, resource.meta),
    ...setEntries(formatters, `${id}: params`, resource.params),
  ]);
  if (resource.kind === "group" || resource.kind === "clone") return entries.set(`${id}: members`, childIds(resource));
  const template = resource.kind === "primitive" ? resource.template : undefined;
  return new Map([
    ...entries,
    [`${id}: agent`, formatAgent(resource.agent)],
    ...(template === undefined ? [] : [[`${id}: template`, template] as const]),
    ...setEntries(formatters, `${id}: utilization`, resource.utilization),
    ...resource.operations.map((operation) => operationEntry(id, operation)),
  ]);
}

function operationEntry(id: string, { name, interval, options, paramSets, metaSets }: OperationConfig) {
  const assignments = Object.entries(options).map(([option, value]) => `${option}=${value}`);
  const sets = paramSets || metaSets ? [JSON.stringify({ paramSets, metaSets })] : [];
  const intervalSuffix = interval > 0 ? ` every ${formatDuration(interval)}` : "";
  return [`${id}: op ${name}${intervalSuffix}`, [...assignments, ...sets].join(" ") || "(defaults)"] as const;
}

// ---- constraints and fencing ----

function constraintEntries({ constraints }: Configuration, formatters: DiffFormatters): LabelledValues {
  return new Map(constraints.map((each) => [`constraint ${each.id}`, describeConstraint(each, formatters)]));
}

/** Fields that the short form of a constraint cannot show. */
const LONG_FORM_FIELDS = ["discovery", "nodeAttribute", "influence", "lifetime", "requireAll"];

function describeConstraint(constraint: Constraint, formatters: DiffFormatters): string {
  if (LONG_FORM_FIELDS.some((key) => key in constraint)) return formatters.constraint(constraint);
  switch (constraint.kind) {
    case "location": {
      const role = constraint.role === undefined ? "" : ` as ${constraint.role}`;
      const until = constraint.until === undefined ? "" : ` until ${constraint.until}`;
      return `location ${constraint.resource}${role} ${formatScore(constraint.score)} on ${constraint.node}${until}`;
    }
    case "colocation": {
      const dependent = withRole(constraint.resource, constraint.role);
      return `colocation ${dependent} with ${withRole(constraint.with, constraint.withRole)} ${formatScore(constraint.score)}`;
    }
    case "order": {
      const { first, firstAction, then, thenAction, symmetrical } = constraint;
      const symmetrySuffix = symmetrical ? "" : ", not symmetrical";
      return `order ${constraint.orderKind}: ${firstAction} ${first} then ${thenAction} ${then}${symmetrySuffix}`;
    }
    case "location-rule":
    case "colocation-set":
    case "order-set":
    case "ticket":
      return formatters.constraint(constraint);
  }
}

function withRole(id: string, role: string | undefined): string {
  return role === undefined ? id : `${id}:${role}`;
}

function topologyEntries({ fencingTopology }: Configuration): LabelledValues {
  return new Map(
    fencingTopology.map((level) => [
      `fencing of ${formatLevelTarget(level)}, level ${level.index}`,
      level.devices.join(","),
    ]),
  );
}

// ---- alerts ----

function alertEntries({ alerts = [] }: Configuration): LabelledValues {
  return new Map(alerts.flatMap(flattenAlert));
}

function flattenAlert({ id, path, select, selectAttributes = [], recipients, ...options }: Alert) {
  const selectEntries = select ? [[`alert ${id}: select`, [...select, ...selectAttributes].join(" ")] as const] : [];
  return [
    [`alert ${id}`, path] as const,
    ...selectEntries,
    ...alertOptionEntries(`alert ${id}:`, options),
    ...recipients.flatMap((recipient, index) =>
      alertOptionEntries(`alert ${id} to recipient ${index + 1}:`, recipient),
    ),
  ];
}

function recipientEntries({ alerts = [] }: Configuration): LabelledValues {
  return new Map(
    alerts.flatMap(({ id, recipients }) =>
      recipients.map(({ value }, index) => [`alert ${id}: recipient ${index + 1}`, value] as const),
    ),
  );
}

function alertOptionEntries(label: string, { attributes, meta }: Pick<Alert, "attributes" | "meta">) {
  return [...valueEntries(`${label} attribute`, attributes), ...valueEntries(`${label} meta`, meta)];
}

function aclEntries({ aclRoles = [], aclTargets = [] }: Configuration): LabelledValues {
  return new Map([
    ...aclRoles.map(({ id, permissions }) => [`role ${id}`, permissions.join("; ")] as const),
    ...aclTargets.map(({ id, roles }) => [`acl_target ${id}`, roles.join(" ")] as const),
  ]);
}
