/**
 * Writes the rule by which a set-up follows a check: `-inf: CHECK ne 1` if the check is strict, and otherwise
 * `-inf: not_defined CHECK`. The scheduler evaluates it like any other rule.
 */

import { parseBoolean } from "../../model/boolean.js";
import type { Name } from "../../model/names.js";
import { INFINITY } from "../../model/score.js";
import type {
  AttributeCondition,
  Configuration,
  Constraint,
  LocationRuleConstraint,
  Primitive,
} from "../configuration.js";
import { primitiveValues } from "../options/attribute-sets.js";
import { listSetups, type StoredSetup } from "./setups.js";

/** Returns the condition under which a node is banned. `ne 1` also holds while the check has no result. */
export function banCondition(attribute: Name, isStrict: boolean): AttributeCondition {
  const subject = { kind: "attribute", id: "", attribute } as const;
  return isStrict ? { ...subject, operation: "ne", value: "1" } : { ...subject, operation: "not_defined" };
}

/**
 * Returns `after` with new rules for the checks of set-ups whose `strict` has changed. A rule that an administrator has
 * added or rewritten stays, and validation reports it if it contradicts the check.
 */
export function withUpdatedCheckRules(before: Configuration, after: Configuration): Configuration {
  const rules = after.constraints.filter((constraint) => constraint.kind === "location-rule");
  const updated = new Map<Constraint, Constraint>();
  const earlier = new Map(listSetups(before).flatMap(({ checks }) => checks.map((check) => [check.id, check])));
  for (const { checks, resources } of listSetups(after)) {
    for (const check of checks) {
      const strict = storedStrict(after, check);
      if (strict === undefined || strict === storedStrict(before, earlier.get(check.id))) continue;
      const attribute = primitiveValues(check, after).params.name || check.id;
      for (const resource of resources) {
        const own = findOwnRule(rules, resource.id, attribute);
        if (own) updated.set(own, withCondition(own, banCondition(attribute, strict)));
      }
    }
  }
  if (updated.size === 0) return after;
  return { ...after, constraints: after.constraints.map((constraint) => updated.get(constraint) ?? constraint) };
}

function storedStrict(configuration: Configuration, check: Primitive | undefined): boolean | undefined {
  return check && parseBoolean(primitiveValues(check, configuration).params.strict ?? "");
}

/** Returns the rules by which the set-up follows its checks. */
export function checkRulesOf(configuration: Configuration, { checks, resources }: StoredSetup): Constraint[] {
  const rules = configuration.constraints.filter((constraint) => constraint.kind === "location-rule");
  return checks.flatMap((check) => {
    const attribute = primitiveValues(check, configuration).params.name || check.id;
    return resources.flatMap(({ id }) => findOwnRule(rules, id, attribute) ?? []);
  });
}

/** Returns the id that a set-up gives to the rule. */
export function checkRuleId(resource: Name, attribute: Name): Name {
  return `${resource}-${attribute}`;
}

/**
 * Returns the constraint that ties the resource to a check's attribute, or undefined. A rename changes the expected id,
 * so the id decides only between several rules.
 */
function findOwnRule(rules: readonly LocationRuleConstraint[], resource: Name, attribute: Name) {
  const candidates = rules.filter((constraint) => isCheckRule(constraint, resource, attribute));
  return candidates.find(({ id }) => candidates.length === 1 || id === checkRuleId(resource, attribute));
}

function isCheckRule({ of, rules }: LocationRuleConstraint, resource: Name, attribute: Name): boolean {
  if (of.kind !== "resource" || of.id !== resource || rules[0]?.score !== -INFINITY) return false;
  const [test, ...others] = rules.flatMap(({ conditions }) => conditions);
  if (test?.kind !== "attribute" || test.attribute !== attribute || others.length > 0) return false;
  return test.operation === "not_defined" || (test.operation === "ne" && test.value === "1");
}

function withCondition(constraint: LocationRuleConstraint, condition: AttributeCondition): Constraint {
  const rules = constraint.rules.map((rule) => ({
    ...rule,
    conditions: rule.conditions.map(({ id }) => ({ ...condition, id })),
  }));
  return { ...constraint, rules };
}
