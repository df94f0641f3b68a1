/** Location constraints that expire. Pacemaker's tools write them as a rule that tests the node name and the date. */

import type { LocationConstraint, LocationRuleConstraint } from "../../core/cib/configuration.js";
import { parseTime } from "../../core/model/iso8601.js";
import { defined } from "./defined.js";
import { withSpelling } from "./spelling.js";

/** Converts such a rule to a plain location constraint with `until`. Returns undefined for any other rule. */
export function toExpiringLocation(location: LocationRuleConstraint): LocationConstraint | undefined {
  const { id, of: subject, rules, discovery, lifetime } = location;
  const [rule] = rules;
  if (subject.kind !== "resource" || !rule || rules.length > 1 || lifetime) return undefined;
  if (location.node !== undefined || rule.score === undefined || rule.boolean === "or") return undefined;
  const [nodeTest, dateTest, extraCondition] = rule.conditions;
  if (nodeTest?.kind !== "attribute" || dateTest?.kind !== "date" || extraCondition) return undefined;
  const { value: node, valueSource } = nodeTest;
  const testsNodeName =
    nodeTest.attribute === "#uname" && nodeTest.operation === "eq" && node !== undefined && !valueSource;
  const { end: until } = dateTest;
  if (!testsNodeName || dateTest.operation !== "lt" || until === undefined || parseTime(until) === undefined)
    return undefined;
  if (dateTest.start !== undefined || (location.role && rule.role)) return undefined;
  const role = location.role ?? rule.role;
  const expiring: LocationConstraint = {
    kind: "location",
    id,
    resource: subject.id,
    node,
    score: rule.score,
    ...defined({ role, discovery }),
    until,
  };
  return withSpelling(expiring, { ...rule.spelling, ...location.spelling });
}
