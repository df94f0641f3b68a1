/** The health checks of a configuration, and the resources that depend on them. Works on the public view too. */

import { parseBoolean } from "../../model/boolean.js";
import { append } from "../../model/collections.js";
import { type Millis, parseDuration } from "../../model/duration.js";
import type { Name, ResourceId } from "../../model/names.js";
import { compilePattern } from "../../model/pattern.js";
import { memoize, memoizeRecent } from "../../model/records.js";
import type { Role } from "../../model/role.js";
import { INFINITY } from "../../model/score.js";
import {
  allResources,
  type Condition,
  type Configuration,
  type Constraint,
  descendantsOf,
  type LocationSubject,
  type Primitive,
  primitivesOf,
  type Resource,
  type Rule,
  type Values,
} from "../configuration.js";
import { effectiveValues, primitiveValues } from "../options/attribute-sets.js";
import { OBSCURED } from "../secrets/passwords.js";
import { SECRET_PLACEHOLDER } from "../secrets/secret-values.js";
import { obscureUrlPasswords } from "../secrets/url-secrets.js";
import { type CheckOwner, checkAgentType, checkParameters } from "./check-settings.js";

export interface ConfiguredCheck {
  /** The id of the primitive, which is the key of its results in `NodeConditions.checks`. */
  readonly id: ResourceId;
  readonly owner: CheckOwner;
  /** Undefined for the check of a managed resource. */
  readonly attribute: Name | undefined;
  /** For example "http://127.0.0.1:8080/health" or "ping 198.18.0.1". Private, unless the configuration is the public view. */
  readonly description: string;
  /** `one`: it passes on one node by design, as with a database primary. */
  readonly passesOn: "all" | "one";
  /** The parameter `strict`. Without it, only the rules say what a failure does. */
  readonly strict: boolean | undefined;
  /** It tests nothing, and only counts the time since it has started (keepalived's `preempt_delay`). It is no health check. */
  readonly isTimer: boolean;
  /** It keeps its last result, because it is in maintenance itself or its monitors are disabled. */
  readonly isPaused: boolean;
  /** Its rules prefer the nodes where it fails, so a failure is no problem, and it has no dependents. */
  readonly isReversed: boolean;
  /** An address leaves a node where it fails only for one that is confirmed to be better (check-evidence.ts). */
  readonly isCompared: boolean;
  readonly dependents: readonly CheckDependent[];
  /** The parameters for `parseCheck`, without those that depend on a rule. */
  readonly params: Values;
  /** The shortest interval of the resource's monitors. */
  readonly monitorMs: Millis | undefined;
  /** How long the DC delays a change of the attribute. */
  readonly dampenMs: Millis;
}

/** A primitive with a location rule that reads the check's attribute. The rule may name its group, clone or tag. */
interface CheckDependent {
  readonly resource: ResourceId;
  /**
   * - `required`: the rule can ban the resource where the check fails.
   * - `result-only`: the rule bans it only where the check has no result.
   * - `fail-open`: the same rule, for a check with `strict=false`. An address also avoids the nodes where that fails.
   * - `preference`: the rule is a weight.
   */
  readonly kind: "required" | "result-only" | "fail-open" | "preference";
  readonly constraint: Name;
  readonly role: Role | undefined;
}

/** Returns all health checks, in configuration order. */
export function listChecks(configuration: Configuration): readonly ConfiguredCheck[] {
  return indexOf(configuration).checks;
}

export function findCheck(configuration: Configuration, id: ResourceId): ConfiguredCheck | undefined {
  return indexOf(configuration).byId.get(id)?.[0];
}

/** Returns the primitive's own check and the checks that have it as a dependent, in configuration order. */
export function checksAffecting(configuration: Configuration, primitive: ResourceId): readonly ConfiguredCheck[] {
  return indexOf(configuration).byAffected.get(primitive) ?? [];
}

/**
 * Returns the index of a configuration's checks. It is also cached by sections, because a standby makes a new
 * configuration with the same checks.
 */
const indexOf = memoize(
  memoizeRecent(
    ({ resources, constraints, templates, tags }: Configuration) => [resources, constraints, templates, tags],
    buildIndex,
  ),
);

function buildIndex(configuration: Configuration) {
  const checks: readonly ConfiguredCheck[] = configuration.resources.flatMap((top) =>
    primitivesOf(top).flatMap((primitive) => configuredCheck(configuration, top, primitive) ?? []),
  );
  const byAffected = new Map<ResourceId, ConfiguredCheck[]>();
  for (const check of checks) {
    const affected = check.owner === "resource" ? [check.id] : check.dependents.map(({ resource }) => resource);
    for (const id of new Set(affected)) append(byAffected, id, check);
  }
  return { checks, byId: Map.groupBy(checks, ({ id }) => id), byAffected };
}

/** Returns the location constraints whose rules read each attribute. */
const readersByAttribute = memoize(({ constraints }: Configuration) => {
  const readers = new Map<Name, Extract<Constraint, { kind: "location-rule" }>[]>();
  for (const constraint of constraints.filter((each) => each.kind === "location-rule"))
    for (const name of attributesReadBy(constraint)) append(readers, name, constraint);
  return readers;
});

/** Returns the node attributes that the constraint's rules read, each once. */
export function attributesReadBy(constraint: Constraint): Name[] {
  return constraint.kind === "location-rule" ? [...new Set(constraint.rules.flatMap(attributesOf))] : [];
}

function attributesOf(condition: Condition): Name[] {
  if (condition.kind === "rule")
    return condition.conditions.flatMap(attributesOf).concat(condition.scoreAttribute ?? []);
  return condition.kind === "attribute" ? [condition.attribute] : [];
}

/**
 * Returns whether the primitive is unsound where the check fails. A rule for the promoted role binds only a promoted
 * instance.
 */
export function isNeededBy(check: ConfiguredCheck, primitive: ResourceId, isPromoted: boolean) {
  const binds = ({ resource, role }: CheckDependent) => resource === primitive && (role !== "Promoted" || isPromoted);
  return check.owner === "resource" ? check.id === primitive : !check.isTimer && check.dependents.some(binds);
}

function configuredCheck(configuration: Configuration, top: Resource, primitive: Primitive) {
  const { id } = primitive;
  const own = primitiveValues(primitive, configuration);
  const owner = checkAgentType(primitive.agent) ?? (own.meta.check ? "resource" : undefined);
  if (!owner) return undefined;
  const parents = [top, ...descendantsOf(top)].filter(
    (each) => each !== primitive && primitivesOf(each).includes(primitive),
  );
  const inherited = effectiveValues(parents.flatMap(({ params = [] }) => params));
  const params = owner === "resource" ? checkParameters(own.meta) : { ...inherited, ...own.params };
  const attribute = owner === "resource" ? undefined : params.name || (owner === "ping" ? "pingd" : id);
  const template = configuration.templates?.find((each) => each.id === primitive.template);
  const [monitors = []] = [primitive.operations, template?.operations ?? []]
    .map((operations) => operations.filter(({ name, interval }) => name === "monitor" && interval > 0))
    .filter((each) => each.length > 0);
  const isDisabled =
    monitors.length > 0 && monitors.every(({ options }) => parseBoolean(options.enabled ?? "") === false);
  const metas = [own.meta, ...parents.map(({ meta }) => effectiveValues(meta))];
  const isTimer = parseBoolean(params.timer ?? "") === true;
  const isOrdinary = owner === "check" && !isTimer && params.passes_on !== "one";
  const strict = owner === "check" ? parseBoolean(params.strict ?? "") : undefined;
  const dependents = attribute === undefined ? [] : dependentsOf(configuration, attribute, strict === false);
  return {
    id,
    owner,
    attribute,
    description: describe(owner, params),
    passesOn: params.passes_on === "one" ? "one" : "all",
    strict,
    isTimer,
    isPaused: owner !== "resource" && (isDisabled || metas.some((meta) => parseBoolean(meta.maintenance ?? ""))),
    isReversed: attribute !== undefined && isReversed(configuration, attribute),
    isCompared: isOrdinary && dependents.some(({ kind }) => kind === "fail-open" || kind === "preference"),
    dependents,
    params,
    monitorMs: monitors.length > 0 ? Math.min(...monitors.map(({ interval }) => interval)) : undefined,
    dampenMs: owner === "ping" ? (parseDuration(params.dampen || "5") ?? 0) : 0,
  } satisfies ConfiguredCheck;
}

const MAX_DESCRIPTION = 60;

function describe(owner: CheckOwner, { target, command, host_list: hosts }: Values): string {
  const shown = (text: string | undefined) => (text === OBSCURED || text === SECRET_PLACEHOLDER ? "" : (text ?? ""));
  const withoutPassword = shown(target).replace(/\/\/[^/]*@/, "//");
  const text = owner === "ping" ? `ping ${shown(hosts)}` : command ? `command ${shown(command)}` : withoutPassword;
  const line = obscureUrlPasswords(text).replace(/\s+/g, " ").trim() || "health check";
  return line.length > MAX_DESCRIPTION ? `${line.slice(0, MAX_DESCRIPTION - 1)}…` : line;
}

function dependentsOf(configuration: Configuration, attribute: Name, failsOpen: boolean): CheckDependent[] {
  return (readersByAttribute(configuration).get(attribute) ?? []).flatMap((constraint) =>
    constraint.rules.flatMap((rule) => {
      if (stance(rule, attribute) !== "wants-passing") return [];
      const { role = constraint.role } = rule;
      const kind = dependencyKind(rule, attribute, failsOpen);
      const primitives = subjectsOf(configuration, constraint.of).flatMap(primitivesOf);
      return primitives.map(({ id }): CheckDependent => ({ resource: id, kind, constraint: constraint.id, role }));
    }),
  );
}

function dependencyKind(rule: Rule, attribute: Name, failsOpen: boolean): CheckDependent["kind"] {
  if ((rule.score ?? 0) > -INFINITY) return "preference";
  if (readsResult(rule, attribute)) return "required";
  return failsOpen ? "fail-open" : "result-only";
}

/** Returns whether the condition asks more about the attribute than whether it is missing. */
function readsResult(condition: Condition, attribute: Name): boolean {
  if (condition.kind === "rule") return condition.conditions.some((each) => readsResult(each, attribute));
  return condition.kind === "attribute" && condition.attribute === attribute && condition.operation !== "not_defined";
}

/**
 * Returns which result of a check the rule favours, or undefined if it does not read the check's attribute. A rule
 * wants a check to fail if it rewards `eq 0` or penalizes `eq 1`, as the import of keepalived's `reverse` does.
 */
function stance(rule: Condition, attribute: Name, score = 0): "wants-passing" | "wants-failing" | undefined {
  if (rule.kind === "rule") {
    if (rule.scoreAttribute === attribute) return "wants-passing";
    return rule.conditions
      .map((each) => stance(each, attribute, score || rule.score))
      .reduce((found, each) => (found === "wants-failing" ? found : (each ?? found)), undefined);
  }
  if (rule.kind !== "attribute" || rule.attribute !== attribute) return undefined;
  const test = `${rule.operation} ${rule.value}`;
  const opposite = score > 0 ? ["eq 0", "ne 1"] : ["eq 1", "ne 0"];
  return opposite.includes(test) ? "wants-failing" : "wants-passing";
}

function isReversed(configuration: Configuration, attribute: Name): boolean {
  const rules = (readersByAttribute(configuration).get(attribute) ?? []).flatMap((each) => each.rules);
  const stances = rules.map((rule) => stance(rule, attribute));
  return stances.includes("wants-failing") && !stances.includes("wants-passing");
}

/** Returns the resources that a constraint names, directly or through a tag, a template or a pattern. */
export function subjectsOf(configuration: Configuration, subject: LocationSubject): readonly Resource[] {
  if (subject.kind === "pattern") {
    const isNegated = subject.pattern.startsWith("!");
    const pattern = compilePattern(subject.pattern.slice(Number(isNegated)));
    return configuration.resources.filter(({ id }) => pattern && !pattern.exec(id) === isNegated);
  }
  const named = subject.kind === "resource" ? [subject.id] : subject.sets.flatMap(({ members }) => members);
  const ids = named.flatMap((id) => configuration.tags?.find((tag) => tag.id === id)?.members ?? [id]);
  return allResources(configuration).filter(
    (each) => ids.includes(each.id) || (each.kind === "primitive" && ids.includes(each.template ?? "")),
  );
}
