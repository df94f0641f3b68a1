/**
 * Prints a Configuration like `crm configure show`: object types in a fixed order, sorted by id within each type, and
 * continuation lines indented by a tab. Passwords are printed as `******` by default.
 */
import {
  allResources,
  type Clone,
  type Configuration,
  type Constraint,
  formatLevelTarget,
  type Group,
  type OperationConfig,
  type Options,
  type Primitive,
  type Resource,
  type Template,
} from "../../core/cib/configuration.js";
import { DEFAULT_SET_IDS, isPlain } from "../../core/cib/options/attribute-sets.js";
import { OPERATION_ATTRIBUTES } from "../../core/cib/options/operation-attributes.js";
import { obscureSecrets } from "../../core/cib/passwords.js";
import { formatDuration } from "../../core/model/duration.js";
import { assertNever } from "../../core/model/invariant.js";
import { compareNames, type NodeName, sortedNames } from "../../core/model/names.js";
import { getOwn, pick } from "../../core/model/records.js";
import { roleLines, targetLines } from "./access.js";
import { printAgent } from "./agent-names.js";
import { alertLines } from "./alerts.js";
import { quoteValue } from "./lexer.js";
import { constraintLine } from "./print-constraints.js";
import { optionSections, printAttributeSetWithoutId, printPairs, setSections } from "./print-options.js";

export interface CrmPrintOptions {
  /** Print only the objects with these ids, such as a node name, a resource id or `cib-bootstrap-options`. */
  readonly ids?: readonly string[];
  /** Print passwords in clear text. */
  readonly secrets?: boolean;
}

/** Prints every node in `nodeIds`, even one without attributes. Returns "" if no object is selected. */
export function printCrmText(
  configuration: Configuration,
  nodeIds: Readonly<Record<NodeName, number>> = {},
  options: CrmPrintOptions = {},
): string {
  const visible = options.secrets ? configuration : obscureSecrets(configuration);
  const selected = crmStatements(visible, nodeIds).filter(({ id }) => options.ids?.includes(id) ?? true);
  return selected.map(({ lines }) => `${lines.join(" \\\n\t")}\n`).join("");
}

export interface PrintedStatement {
  readonly id: string;
  readonly lines: readonly string[];
}

/** One statement per object, split into its continuation lines. Passwords are not hidden. */
export function crmStatements(
  configuration: Configuration,
  nodeIds: Readonly<Record<NodeName, number>>,
): PrintedStatement[] {
  const { properties, rscDefaults, opDefaults } = configuration;
  const nodes = sortedNames(new Set([...Object.keys(nodeIds), ...Object.keys(configuration.nodes)]));
  const resources = sortedById(allResources(configuration));
  const constraints = sortedById(configuration.constraints);
  const resourceStatements = (kind: Resource["kind"]) =>
    resources.flatMap((object) => (object.kind === kind ? [{ id: object.id, lines: resourceLines(object) }] : []));
  const constraintStatements = (...kinds: readonly Constraint["kind"][]) =>
    constraints.flatMap((object) =>
      kinds.includes(object.kind) ? [{ id: object.id, lines: [constraintLine(object)] }] : [],
    );
  return [
    ...nodes.map((name) => ({ id: name, lines: nodeLines(name, nodeIds, configuration) })),
    ...sortedById(configuration.templates ?? []).map((object) => ({
      id: object.id,
      lines: primitiveLines("rsc_template", object),
    })),
    ...resourceStatements("primitive"),
    ...resourceStatements("group"),
    ...resourceStatements("clone"),
    ...sortedById(configuration.tags ?? []).map(({ id, members }) => ({
      id,
      lines: [["tag", id, ...members].join(" ")],
    })),
    ...constraintStatements("colocation", "colocation-set"),
    ...constraintStatements("location", "location-rule"),
    ...constraintStatements("order", "order-set"),
    ...topologyStatements(configuration),
    ...constraintStatements("ticket"),
    ...optionStatements("property", DEFAULT_SET_IDS.properties, properties),
    ...optionStatements("rsc_defaults", DEFAULT_SET_IDS.rscDefaults, rscDefaults),
    ...optionStatements("op_defaults", DEFAULT_SET_IDS.opDefaults, opDefaults),
    ...sortedById(configuration.aclRoles ?? []).map((role) => ({ id: role.id, lines: roleLines(role) })),
    ...sortedById(configuration.aclTargets ?? []).map((target) => ({ id: target.id, lines: targetLines(target) })),
    ...sortedById(configuration.alerts ?? []).map((alert) => ({ id: alert.id, lines: alertLines(alert) })),
  ];
}

function sortedById<T extends { readonly id: string }>(list: readonly T[]): T[] {
  return [...list].sort((a, b) => compareNames(a.id, b.id));
}

function nodeLines(
  name: NodeName,
  nodeIds: Readonly<Record<NodeName, number>>,
  { nodes }: Configuration,
): readonly string[] {
  const id = Object.hasOwn(nodeIds, name) ? `${nodeIds[name]}: ` : "";
  const node = getOwn(nodes, name);
  return [
    `node ${id}${name}${node?.type === "remote" ? ":remote" : ""}`,
    ...optionSections("attributes", node?.attributes),
    ...optionSections("utilization", node?.utilization),
  ];
}

// ---- resources ----

function resourceLines(resource: Resource): readonly string[] {
  switch (resource.kind) {
    case "primitive":
      return primitiveLines("primitive", resource);
    case "group":
      return [
        `group ${resource.id} ${memberList(resource)}${descriptionSuffix(resource)}`,
        ...groupOrCloneOptionLines(resource),
      ];
    case "clone":
      return [
        `clone ${resource.id} ${quoteId(resource.child.id)}${descriptionSuffix(resource)}`,
        ...groupOrCloneOptionLines(resource),
      ];
    default:
      return assertNever(resource);
  }
}

function descriptionSuffix({ description: text }: { readonly description?: string }): string {
  return text === undefined ? "" : ` description=${quoteValue(text)}`;
}

function groupOrCloneOptionLines({ params, meta }: Group | Clone): string[] {
  return [...optionSections("params", params), ...optionSections("meta", meta)];
}

function primitiveLines(keyword: string, primitive: Primitive | Template): readonly string[] {
  return [
    `${keyword} ${primitive.id} ${formatAgentOrTemplate(primitive)}${descriptionSuffix(primitive)}`,
    ...optionSections("params", primitive.params),
    ...primitive.operations.map(operationLine),
    ...optionSections("meta", primitive.meta),
    ...optionSections("utilization", primitive.utilization),
  ];
}

function formatAgentOrTemplate(primitive: Primitive | Template): string {
  if (primitive.kind === "primitive" && primitive.template !== undefined) return `@${primitive.template}`;
  return printAgent(primitive.agent);
}

export function operationLine({ name, interval, options, paramSets, metaSets }: OperationConfig): string {
  // crmsh requires the agent's parameters to come last.
  const properties = printPairs(pick(options, ...Object.keys(options).filter((key) => OPERATION_ATTRIBUTES.has(key))));
  const parameters = printPairs(options).filter((word) => !properties.includes(word));
  const withInterval =
    interval > 0 ? [`interval=${formatDuration(interval)}`, ...properties] : [...properties, "interval=0"];
  const sets = [...setSections("op_params", paramSets), ...setSections("op_meta", metaSets)];
  return ["op", name, ...withInterval, ...parameters, ...sets].join(" ");
}

function memberList(group: Group): string {
  return group.members.map(({ id }) => quoteId(id)).join(" ");
}

/** Quotes an id that would be parsed as a keyword. */
function quoteId(id: string): string {
  return /^(meta|params)$/i.test(id) ? `"${id}"` : id;
}

// ---- fencing topology and cluster options ----

function topologyStatements({ fencingTopology }: Configuration): PrintedStatement[] {
  if (fencingTopology.length === 0) return [];
  const targets = [...new Set(fencingTopology.map(formatLevelTarget))];
  const lines = targets.map((target) => {
    const levels = fencingTopology
      .filter((level) => formatLevelTarget(level) === target)
      .sort((a, b) => a.index - b.index);
    // A pattern or attribute target needs a trailing colon only if its text ends in one.
    const text = /^(attr|pattern):.*[^:]$/s.test(target) ? target : `${target}:`;
    const name = /^[^\s"'\\]+$/.test(text) ? text : `"${text.replace(/["\\]/g, "\\$&")}"`;
    return `${name} ${levels.map(({ devices }) => devices.join(",")).join(" ")}`;
  });
  return [{ id: "fencing_topology", lines: ["fencing_topology", ...lines] }];
}

/** One statement per attribute set. Plain values are printed under `defaultId`. */
function optionStatements(kind: string, defaultId: string, options: Options): PrintedStatement[] {
  return options.map((set) => {
    if (isPlain(options)) return { id: defaultId, lines: [`${kind} ${defaultId}:`, ...printPairs(set.values)] };
    const firstLine = set.id ? `${kind} ${set.id}:` : kind;
    return { id: set.id || defaultId, lines: [firstLine, printAttributeSetWithoutId(set).join(" ")] };
  });
}
