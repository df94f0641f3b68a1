/** Validates constraints, tags and the fencing topology. Cycles are detected in cycles.ts. */

import { assertNever } from "../../model/invariant.js";
import { isNodeName, type NodeName, type ResourceId } from "../../model/names.js";
import { nearestName } from "../../model/nearest-name.js";
import { patternError } from "../../model/pattern.js";
import {
  allResources,
  type Configuration,
  type Constraint,
  type FencingLevel,
  formatLevelTarget,
  type LocationConstraint,
  type LocationRuleConstraint,
  type OrderConstraint,
  type OrderSetConstraint,
  type Resource,
  type ResourceSet,
  type TicketConstraint,
} from "../configuration.js";
import { expiryTime } from "../constraints/constraint-expiry.js";
import type { Path } from "../path.js";
import { type Issues, quoteInput, reportUnknownName, warnOfUnknownNode } from "./issue.js";
import { checkId, checkName, checkText } from "./options.js";
import { checkRule } from "./rules.js";
import { ticketNameError } from "./tickets.js";

export interface KnownNames {
  readonly nodes: readonly NodeName[];
  readonly resources: ReadonlyMap<ResourceId, Resource>;
  readonly templates: readonly string[];
  readonly tags: readonly string[];
  /** Maps each resource to its top-level ancestor, or to itself. */
  readonly topLevel: ReadonlyMap<ResourceId, ResourceId>;
}

export function knownNames(configuration: Configuration, nodes: readonly NodeName[]): KnownNames {
  const topLevelEntries = configuration.resources.flatMap((top) =>
    allResources({ ...configuration, resources: [top] }).map((resource) => [resource.id, top.id] as const),
  );
  const resources = new Map(allResources(configuration).map((resource) => [resource.id, resource]));
  const templates = (configuration.templates ?? []).map(({ id }) => id);
  const tags = (configuration.tags ?? []).map(({ id }) => id);
  return { nodes, resources, templates, tags, topLevel: new Map(topLevelEntries) };
}

export function checkConstraint(issues: Issues, constraint: Constraint, known: KnownNames): void {
  const path = ["constraints", constraint.id];
  checkId(issues, path, "constraint", constraint.id);
  switch (constraint.kind) {
    case "location":
      checkLocation(issues, path, constraint, known);
      break;
    case "colocation":
      checkReference(issues, [...path, "colocation"], constraint.resource, known);
      checkReference(issues, [...path, "with"], constraint.with, known);
      if (constraint.lifetime) checkRule(issues, [...path, "lifetime"], constraint.lifetime);
      break;
    case "order":
      checkOrder(issues, path, constraint, known);
      break;
    case "location-rule":
      checkLocationRule(issues, path, constraint, known);
      break;
    case "colocation-set":
      checkResourceSets(issues, [...path, "colocation"], constraint.sets, known);
      break;
    case "order-set":
      checkResourceSets(issues, [...path, "order"], constraint.sets, known);
      checkSerialize(issues, path, constraint);
      break;
    case "ticket":
      checkTicket(issues, path, constraint, known);
      break;
    default:
      assertNever(constraint);
  }
}

function checkLocation(issues: Issues, path: Path, constraint: LocationConstraint, known: KnownNames): void {
  checkReference(issues, [...path, "location"], constraint.resource, known);
  checkNodeReference(issues, [...path, "node"], constraint.node, known);
  if (constraint.until !== undefined && expiryTime(constraint) === undefined) {
    const message = `until is ${quoteInput(constraint.until)}, but must be a time in UTC, such as 2026-11-21T09:20:30Z`;
    issues.error([...path, "until"], message);
  }
}

function checkOrder(issues: Issues, path: Path, constraint: OrderConstraint, known: KnownNames): void {
  checkReference(issues, [...path, "order", "0"], constraint.first, known);
  checkReference(issues, [...path, "order", "1"], constraint.then, known);
  checkSerialize(issues, path, constraint);
  if (constraint.first === constraint.then && constraint.firstAction === constraint.thenAction)
    issues.error([...path, "order", "1"], `${constraint.first} cannot be ordered after itself`);
}

function checkSerialize(issues: Issues, path: Path, order: OrderConstraint | OrderSetConstraint): void {
  if (order.orderKind === "Serialize" && order.symmetrical)
    issues.error([...path, "symmetrical"], "an ordering constraint of kind Serialize cannot be symmetrical");
}

function checkLocationRule(issues: Issues, path: Path, constraint: LocationRuleConstraint, known: KnownNames): void {
  const { of, node, score, rules, lifetime } = constraint;
  const subject = [...path, "location"];
  if (of.kind === "resource") checkReference(issues, subject, of.id, known);
  if (of.kind === "sets") checkResourceSets(issues, subject, of.sets, known);
  if (of.kind === "pattern" && checkText(issues, subject, "pattern", of.pattern))
    checkPattern(issues, subject, of.pattern.replace(/^!/, ""));
  if (node !== undefined) checkNodeReference(issues, [...path, "node"], node, known);
  if (rules.length === 0 && (node === undefined || score === undefined))
    issues.error(path, "a location constraint needs either a node and a score, or rules");
  for (const [index, rule] of rules.entries()) checkRule(issues, [...path, "rules", String(index)], rule);
  if (lifetime) checkRule(issues, [...path, "lifetime"], lifetime);
}

function checkTicket(
  issues: Issues,
  path: Path,
  { ticket, resource, sets }: TicketConstraint,
  known: KnownNames,
): void {
  const nameError = ticketNameError(ticket);
  if (nameError) issues.error([...path, "ticket"], nameError);
  if (resource !== undefined) checkReference(issues, [...path, "resource"], resource, known);
  else if (!sets) issues.error(path, "a ticket constraint needs a resource or sets");
  checkResourceSets(issues, path, sets ?? [], known);
}

function checkPattern(issues: Issues, path: Path, pattern: string): void {
  const error = patternError(pattern);
  if (error) issues.keyError(path, `${quoteInput(pattern)} is not a valid regular expression: ${error}`);
}

function checkResourceSets(issues: Issues, path: Path, sets: readonly ResourceSet[], known: KnownNames): void {
  for (const [index, set] of sets.entries()) {
    const itemPath = [...path, "sets", String(index)];
    if (set.members.length === 0) issues.error(itemPath, "a resource set must contain at least one resource");
    for (const [position, member] of set.members.entries())
      checkReference(issues, [...itemPath, String(position)], member, known);
  }
}

function checkNodeReference(issues: Issues, path: Path, node: NodeName, known: KnownNames): void {
  if (known.nodes.includes(node) || isNodeName(node)) warnOfUnknownNode(issues, path, node, known.nodes);
  else reportUnknownName(issues, path, "value", "node", node, known.nodes);
}

/** Reports an id in a constraint that names no resource, template or tag. */
function checkReference(issues: Issues, path: Path, id: ResourceId, known: KnownNames): void {
  if (known.resources.has(id) || known.templates.includes(id) || known.tags.includes(id)) return;
  reportUnknownName(issues, path, "value", "resource", id, referableIds(known));
}

/**
 * Yields the ids that a constraint may refer to. It is lazy, because only the first few of possibly thousands of errors
 * get a hint.
 */
function* referableIds({ resources, templates, tags }: KnownNames): Iterable<string> {
  yield* resources.keys();
  yield* templates;
  yield* tags;
}

// ---- tags ----

/**
 * Reports tags with an invalid id, no members or unknown members. A tag may refer to resources, templates, nodes and
 * constraints.
 */
export function checkTags(issues: Issues, { tags = [], constraints }: Configuration, known: KnownNames): void {
  const names = new Set([
    ...known.resources.keys(),
    ...known.templates,
    ...known.nodes,
    ...constraints.map(({ id }) => id),
  ]);
  for (const { id, members } of tags) {
    const path = ["tags", id];
    checkId(issues, path, "tag", id);
    if (members.length === 0) issues.error(path, `tag ${id} has no members`);
    for (const [index, member] of members.entries())
      if (!names.has(member)) reportUnknownName(issues, [...path, String(index)], "value", "resource", member, names);
  }
}

// ---- fencing topology ----

const MAX_LEVELS = 9;

export function checkTopology(issues: Issues, levels: readonly FencingLevel[], known: KnownNames): void {
  const devices = [...known.resources.values()].flatMap((each) =>
    each.kind === "primitive" && each.agent.class === "stonith" ? [each.id] : [],
  );
  for (const level of levels) {
    const { targetPattern: pattern, targetAttribute } = level;
    if (targetAttribute) checkName(issues, ["fencing_topology", formatLevelTarget(level)], targetAttribute.name);
    if (pattern !== undefined) checkPattern(issues, ["fencing_topology", formatLevelTarget(level)], pattern);
  }
  for (const target of new Set(levels.map(formatLevelTarget))) {
    const path = ["fencing_topology", target];
    const targetLevels = levels.filter((level) => formatLevelTarget(level) === target);
    if (targetLevels[0]?.target) checkNodeReference(issues, path, target, known);
    const indices = targetLevels.map((level) => level.index);
    if (indices.length > MAX_LEVELS) issues.keyError(path, `${target} has more than ${MAX_LEVELS} fencing levels`);
    else if (new Set(indices).size < indices.length || indices.some((index) => index < 1 || index > MAX_LEVELS))
      issues.keyError(path, `the fencing levels of ${target} must have different numbers from 1 to ${MAX_LEVELS}`);
  }
  for (const level of levels) checkLevel(issues, level, devices, known);
}

function checkLevel(issues: Issues, level: FencingLevel, devices: readonly ResourceId[], known: KnownNames): void {
  const target = formatLevelTarget(level);
  const path = ["fencing_topology", target, String(level.index - 1)];
  if (level.devices.length === 0) issues.error(path, `level ${level.index} of ${target} has no device`);
  for (const [position, device] of level.devices.entries()) {
    const itemPath = [...path, String(position)];
    if (devices.includes(device)) continue;
    if (known.resources.has(device))
      issues.error(itemPath, `${device} is not a fence device`, nearestName(device, devices));
    else reportUnknownName(issues, itemPath, "value", "fence device", device, devices);
  }
}
