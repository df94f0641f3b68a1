/**
 * Limits on the size, depth and expansion of a configuration and of transient attributes.
 *
 * They bound the work of validation and scheduling, and keep revisions and status well below the size of a frame.
 * They are checked before anything else, in time linear in the input.
 */

import { sum } from "../../model/collections.js";
import { patternSize } from "../../model/pattern.js";
import { memoize } from "../../model/records.js";
import { type Configuration, type Constraint, primitivesOf, type Resource, type Values } from "../configuration.js";
import { effectiveValues, possibleValues } from "../options/attribute-sets.js";
import { type Issue, quoteInput } from "./issue.js";

const KIB = 1024;
const MIB = 1024 * KIB;

export const LIMITS = {
  /** A configuration with its secrets, or any request. */
  bytes: 4 * MIB,
  /** The amount that one request may add if its author's roles do not grant `write cib`. */
  delegatedBytes: 256 * KIB,
  /** Nested objects and lists. A nested rule takes two levels; the protobuf codec fails at 100. */
  depth: 48,
  nameLength: 255,
  /** Linux refuses to start a program with an environment variable above 128 KiB. */
  valueBytes: 64 * KIB,
  /** One primitive with everything that it inherits, which becomes the environment of its agent. */
  resourceBytes: 512 * KIB,
  /** The sum of `resourceBytes` over all instances: a transition carries the parameters in every action. */
  expandedBytes: 16 * MIB,
  /** In XML, the id of an element contains those of its ancestors. */
  xmlIdBytes: 48 * MIB,
  operations: 100,
  cloneInstances: 1000,
  /** Primitives after clones are expanded. */
  instances: 10_000,
  /** Resources in one constraint, and pairs in all constraints, after sets, tags and templates are expanded. */
  constraintMembers: 1000,
  constraintPairs: 200_000,
  fencingLevels: 1000,
  /** The sum of `patternSize` over all patterns. */
  patternSize: 20_000,
  /** Transient attributes of one node. */
  attributes: 5000,
  attributeBytes: 512 * KIB,
} as const;

/** Approximates the tags and lengths that an encoding adds to each value. */
const VALUE_OVERHEAD = 4;

/** Returns the length of the text in bytes when encoded as UTF-8. */
export function utf8Length(text: string): number {
  let bytes = text.length;
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    if (code >= 0x80) bytes += code < 0x800 || (code >= 0xd800 && code < 0xe000) ? 1 : 2;
  }
  return bytes;
}

/**
 * Returns the approximate encoded size in bytes; Infinity if nested too deeply. Stops counting above `LIMITS.bytes`.
 */
export function estimateBytes(value: unknown, depth = 0): number {
  if (typeof value === "string") return VALUE_OVERHEAD + utf8Length(value.slice(0, LIMITS.bytes));
  if (typeof value !== "object" || value === null) return VALUE_OVERHEAD;
  if (depth > LIMITS.depth) return Number.POSITIVE_INFINITY;
  let bytes = VALUE_OVERHEAD;
  for (const [key, child] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    bytes += (typeof key === "string" ? key.length : 0) + estimateBytes(child, depth + 1);
    if (bytes > LIMITS.bytes) break;
  }
  return bytes;
}

/** Counts the path to every value, with the ids, names and intervals on it. `prefix` is the length of the path so far. */
function estimateXmlIdBytes(value: unknown, prefix: number): number {
  if (typeof value !== "object" || value === null) return prefix;
  if (Array.isArray(value)) return sum(value.map((child) => estimateXmlIdBytes(child, prefix)));
  const { id, name, interval } = value as Record<string, unknown>;
  const own = prefix + sum([id, name, interval].map((part) => (typeof part === "string" ? part.length : 0)));
  return sum(Object.entries(value).map(([key, child]) => estimateXmlIdBytes(child, own + key.length)));
}

/** Returns why `value` is too large or too deep, as a sentence about `subject`; undefined if it is neither. */
export function sizeError(subject: string, value: object): string | undefined {
  return describeSize(subject, estimateBytes(value));
}

export function nestingError(subject: string): string {
  return `${subject} is nested too deeply: use at most 16 levels of rules`;
}

/** Returns why the name is too long, or undefined. */
export function nameLengthError(name: string): string | undefined {
  if (name.length <= LIMITS.nameLength) return undefined;
  return `${quoteInput(name)} has ${name.length} characters, and the limit for a name is ${LIMITS.nameLength}`;
}

/** Returns the limit that `subject` exceeds if it has this many bytes, or undefined. */
export function describeSize(subject: string, bytes: number): string | undefined {
  if (bytes === Number.POSITIVE_INFINITY) return nestingError(subject);
  return bytes > LIMITS.bytes ? `${subject} is larger than the limit of ${LIMITS.bytes / MIB} MiB` : undefined;
}

/** Returns the limits that a configuration exceeds. It is unsafe to validate or schedule one that exceeds any. */
export function limitIssues(configuration: Configuration, nodeCount: number): readonly Issue[] {
  // Counting is cheaper than measuring, and names the cause better.
  const counts = countIssues(configuration, nodeCount);
  if (counts.length > 0) return counts;
  const objects = [...configuration.resources, ...configuration.constraints];
  const rest = { ...configuration, resources: [], constraints: [] };
  const tooLarge = describeSize("the configuration", estimateBytes(rest) + totalOf(objects, "bytes"));
  if (tooLarge) return [limitIssue([], tooLarge)];
  const { issues, check } = createCheck();
  checkResourceSizes(check, configuration, nodeCount);
  if (issues.length === 0) {
    const idBytes = estimateXmlIdBytes(rest, 0) + totalOf(objects, "xmlIdBytes");
    check([], "bytes in the ids of the CIB's XML elements", idBytes, LIMITS.xmlIdBytes);
  }
  checkPatterns(check, configuration);
  return issues;
}

/** Returns the exceeded limits on numbers of objects, which do not depend on ids or on other details of the format. */
export function countIssues(configuration: Configuration, nodeCount: number): readonly Issue[] {
  const { issues, check } = createCheck();
  checkResourceCounts(check, configuration, nodeCount);
  checkConstraints(check, configuration);
  return issues;
}

function limitIssue(path: readonly string[], message: string): Issue {
  return { severity: "error", path, part: "key", message, exceedsLimit: true };
}

function createCheck(): { readonly issues: readonly Issue[]; readonly check: LimitCheck } {
  const issues: Issue[] = [];
  const check: LimitCheck = (path, subject, actual, limit) => {
    if (actual > limit) issues.push(limitIssue(path, `too many ${subject}: ${actual}, and the limit is ${limit}`));
  };
  return { issues, check };
}

/** The depth of a resource or constraint in its configuration. */
const OBJECT_DEPTH = 2;

/**
 * Returns the estimated sizes of an object and of its XML ids. Cached, because a change keeps nearly all objects, and
 * heartbeats wait while it is validated.
 */
const measure = memoize((object: Resource | Constraint) => {
  const bytes = estimateBytes(object, OBJECT_DEPTH);
  return { bytes, xmlIdBytes: bytes > LIMITS.bytes ? bytes : estimateXmlIdBytes(object, "resources".length) };
});

/** Returns the total size of the objects in bytes. Stops counting above the limit. */
function totalOf(objects: readonly (Resource | Constraint)[], size: "bytes" | "xmlIdBytes"): number {
  let total = 0;
  for (const object of objects) if (total <= LIMITS[size]) total += measure(object)[size];
  return total;
}

/** Reports an error if `actual` exceeds `limit`. `subject` completes the phrase "too many ...". */
type LimitCheck = (path: readonly string[], subject: string, actual: number, limit: number) => void;

function checkResourceCounts(check: LimitCheck, { resources, templates = [] }: Configuration, nodeCount: number): void {
  for (const { id, operations } of templates)
    check(["templates", id], `operations in ${id}`, operations.length, LIMITS.operations);
  let instances = 0;
  for (const resource of resources) {
    const path = ["resources", resource.id];
    const count = instanceCount(resource, nodeCount);
    check(path, `instances of ${resource.id} (clone-max)`, count, LIMITS.cloneInstances);
    for (const { id, operations } of primitivesOf(resource)) {
      check(path, `operations in ${id}`, operations.length, LIMITS.operations);
      instances += count;
    }
  }
  check(["resources"], "resource instances", instances, LIMITS.instances);
}

function checkResourceSizes(check: LimitCheck, configuration: Configuration, nodeCount: number): void {
  const { resources, templates = [], rscDefaults, opDefaults } = configuration;
  const defaultBytes = estimateBytes([rscDefaults, opDefaults]);
  const templateBytes = new Map(templates.map((template) => [template.id, estimateBytes(template)]));
  let expandedBytes = 0;
  for (const resource of resources) {
    const count = instanceCount(resource, nodeCount);
    const inherited = defaultBytes + parentBytes(resource);
    for (const primitive of primitivesOf(resource)) {
      const bytes = measure(primitive).bytes + inherited + (templateBytes.get(primitive.template ?? "") ?? 0);
      check(["resources", resource.id], `bytes in the definition of ${primitive.id}`, bytes, LIMITS.resourceBytes);
      expandedBytes += count * bytes;
    }
  }
  check(["resources"], "bytes in the definitions of all resource instances", expandedBytes, LIMITS.expandedBytes);
}

/** Returns the highest instance count that any rule could select. */
function instanceCount(resource: Resource, nodeCount: number): number {
  if (resource.kind !== "clone") return 1;
  const baseCount = effectiveValues(resource.meta)["clone-max"] === undefined ? nodeCount : 1;
  return possibleValues(resource.meta, "clone-max").reduce(
    (highest, text) => Math.max(highest, Number.parseInt(text, 10) || 0),
    baseCount,
  );
}

function parentBytes(resource: Resource): number {
  if (resource.kind === "primitive") return 0;
  const ownBytes = estimateBytes({ ...resource, child: undefined, members: undefined });
  return resource.kind === "clone" ? ownBytes + parentBytes(resource.child) : ownBytes;
}

function checkConstraints(
  check: LimitCheck,
  { constraints, resources, tags = [], fencingTopology }: Configuration,
): void {
  const expansions = new Map<string, number>();
  const countExpanded = (ids: readonly string[]) => sum(ids.map((id) => expansions.get(id) ?? 1));
  for (const { template } of resources.flatMap(primitivesOf))
    if (template !== undefined) expansions.set(template, (expansions.get(template) ?? 0) + 1);
  for (const { id, members } of tags) expansions.set(id, countExpanded(members));
  let pairs = 0;
  for (const constraint of constraints) {
    const members = countExpanded(constraintMembers(constraint));
    check(["constraints", constraint.id], `resources in ${constraint.id}`, members, LIMITS.constraintMembers);
    // Any two resources of a colocation or order may be related, depending on its score, kind and set options.
    pairs += constraint.kind.startsWith("location") ? members : (members * (members - 1)) / 2;
  }
  check(["constraints"], "pairs of resources in constraints", pairs, LIMITS.constraintPairs);
  check(["fencing_topology"], "fencing levels", fencingTopology.length, LIMITS.fencingLevels);
}

function checkPatterns(check: LimitCheck, { constraints, fencingTopology }: Configuration): void {
  const patterns = [
    ...constraints.flatMap((each) =>
      each.kind === "location-rule" && each.of.kind === "pattern" ? each.of.pattern : [],
    ),
    ...fencingTopology.flatMap(({ targetPattern }) => targetPattern ?? []),
  ];
  check(
    ["constraints"],
    "characters in patterns, counting repetitions",
    sum(patterns.map(patternSize)),
    LIMITS.patternSize,
  );
}

function constraintMembers(constraint: Constraint): readonly string[] {
  switch (constraint.kind) {
    case "location":
      return [constraint.resource];
    case "location-rule": {
      const { of } = constraint;
      return of.kind === "sets" ? of.sets.flatMap(({ members }) => members) : [of.kind === "resource" ? of.id : ""];
    }
    case "colocation":
      return [constraint.resource, constraint.with];
    case "order":
      return [constraint.first, constraint.then];
    default:
      return constraint.sets?.flatMap(({ members }) => members) ?? [];
  }
}

/** Returns why this change to a node's transient attributes is invalid, or undefined. Shrinking is always allowed. */
export function attributeError(before: Values, set: Values, remove: readonly string[]): string | undefined {
  const names = [...Object.keys(set), ...remove];
  if (names.length > LIMITS.attributes) return `at most ${LIMITS.attributes} attributes can be changed at once`;
  // Names such as fail-count-RESOURCE#OPERATION_INTERVAL contain another name.
  const longName = names.find((name) => name.length > 2 * LIMITS.nameLength);
  if (longName) return `${quoteInput(longName)} is longer than ${2 * LIMITS.nameLength} characters`;
  const invalidName = names.find((name) => name in {} || /^$|\p{Cc}/u.test(name));
  if (invalidName !== undefined) return `${quoteInput(invalidName)} is not a valid attribute name`;
  const oversizedEntry = Object.entries(set).find(([, value]) => utf8Length(value) > LIMITS.valueBytes);
  if (oversizedEntry) return `the value of ${oversizedEntry[0]} is longer than ${LIMITS.valueBytes} bytes`;
  const after = { ...before, ...set };
  const tooMany = Object.keys(after).length > Math.max(LIMITS.attributes, Object.keys(before).length);
  if (!tooMany && estimateBytes(after) <= Math.max(LIMITS.attributeBytes, estimateBytes(before))) return undefined;
  const limit = `${LIMITS.attributes} transient attributes, of ${LIMITS.attributeBytes / KIB} KiB in total`;
  return `a node can have at most ${limit}: delete some first`;
}
