/** Location constraints that expire. Pacemaker's tools write them as a rule that tests the node name and the date. */
import type { LocationConstraint, LocationRuleConstraint } from "../../core/cib/configuration.js";
import { parseTime } from "../../core/model/iso8601.js";
import { defined } from "./defined.js";

/** Converts such a rule to a plain location constraint with `until`. Returns undefined for any other rule. */
export function endingPin(location: LocationRuleConstraint): LocationConstraint | undefined {
  const { id, of, rules, discovery, lifetime } = location;
  const [rule] = rules;
  if (of.kind !== "resource" || !rule || rules.length > 1 || lifetime) return undefined;
  if (location.node !== undefined || rule.score === undefined || rule.boolean === "or") return undefined;
  const [where, when, surplus] = rule.conditions;
  if (where?.kind !== "attribute" || when?.kind !== "date" || surplus) return undefined;
  const { value: node, valueSource } = where;
  const isNode = where.attribute === "#uname" && where.operation === "eq" && node !== undefined && !valueSource;
  const { end: until } = when;
  if (!isNode || when.operation !== "lt" || until === undefined || parseTime(until) === undefined) return undefined;
  if (when.start !== undefined || (location.role && rule.role)) return undefined;
  const role = location.role ?? rule.role;
  return { kind: "location", id, resource: of.id, node, score: rule.score, ...defined({ role, discovery }), until };
}
