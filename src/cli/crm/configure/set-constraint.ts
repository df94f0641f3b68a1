/** `crm configure set` for constraints. The names of the values are those of CIB XML, as in crmsh. */

import type { Constraint, LocationRuleConstraint } from "../../../core/cib/configuration.js";
import { parseBoolean } from "../../../core/model/boolean.js";
import { parseRole } from "../../../core/model/role.js";
import { parseScore } from "../../../core/model/score.js";
import { shellQuote } from "../../../core/model/shell.js";
import { DISCOVERY_MODES, ORDER_ACTIONS, ORDER_KINDS } from "../../../formats/common/choices.js";
import { usageError } from "../../common/command-error.js";

interface ValueType {
  /** Returns undefined for invalid text. */
  readonly parse: (text: string) => string | number | boolean | undefined;
  readonly expected: string;
}

function oneOf(...words: string[]): ValueType {
  const parse = (text: string) => words.find((word) => word.toLowerCase() === text.toLowerCase());
  return { parse, expected: `one of ${words.join(", ")}` };
}

const NAME: ValueType = { parse: (text) => text || undefined, expected: "a name" };
const SCORE: ValueType = { parse: parseScore, expected: "a whole number, inf or -inf" };
const ROLE: ValueType = { parse: parseRole, expected: "Started, Promoted or Unpromoted" };
const BOOLEAN: ValueType = { parse: parseBoolean, expected: "true or false" };
const ACTION = oneOf(...ORDER_ACTIONS);

/** The field of the model and the type of each value, by its name. */
type Fields = Readonly<Record<string, readonly [field: string, type: ValueType]>>;

const LOCATION: Fields = {
  score: ["score", SCORE],
  role: ["role", ROLE],
  "resource-discovery": ["discovery", oneOf(...DISCOVERY_MODES)],
};
const COLOCATION: Fields = {
  score: ["score", SCORE],
  "node-attribute": ["nodeAttribute", NAME],
  influence: ["influence", BOOLEAN],
};
const ORDER: Fields = {
  kind: ["orderKind", oneOf(...ORDER_KINDS)],
  symmetrical: ["symmetrical", BOOLEAN],
};

const FIELDS: Readonly<Record<Constraint["kind"], Fields>> = {
  location: { ...LOCATION, rsc: ["resource", NAME], node: ["node", NAME] },
  "location-rule": LOCATION,
  colocation: {
    ...COLOCATION,
    rsc: ["resource", NAME],
    "rsc-role": ["role", ROLE],
    "with-rsc": ["with", NAME],
    "with-rsc-role": ["withRole", ROLE],
  },
  "colocation-set": COLOCATION,
  order: {
    ...ORDER,
    first: ["first", NAME],
    "first-action": ["firstAction", ACTION],
    then: ["then", NAME],
    "then-action": ["thenAction", ACTION],
  },
  "order-set": ORDER,
  ticket: { ticket: ["ticket", NAME], "loss-policy": ["lossPolicy", oneOf("stop", "demote", "fence", "freeze")] },
};

/** Throws CommandError for an unknown name or a malformed value. The caller validates the references. */
export function withConstraintValue(constraint: Constraint, name: string, text: string): Constraint {
  const { id, kind } = constraint;
  const [, definition] = Object.entries(FIELDS[kind]).find(([each]) => each === name) ?? [];
  if (!definition) {
    const names = Object.keys(FIELDS[kind]).join(", ");
    throw usageError(
      `cannot set ${name} of the constraint ${id}: set one of ${names}, or run: crm configure edit ${shellQuote(id)}`,
    );
  }
  const [field, { parse, expected }] = definition;
  const value = parse(text);
  if (value === undefined) throw usageError(`invalid value '${text}' for ${id}.${name}: expected ${expected}`);
  if (kind === "location-rule" && constraint.rules.length > 0 && field !== "discovery")
    return withRuleValue(constraint, field, value);
  return { ...constraint, [field]: value };
}

/**
 * Returns the constraint with a field of its only rule changed. The score and the role of a constraint with rules
 * belong to the rules.
 */
function withRuleValue(constraint: LocationRuleConstraint, field: string, value: unknown): Constraint {
  const { id, rules } = constraint;
  const [rule] = rules;
  if (!rule || rules.length > 1)
    throw usageError(
      `${id} has ${rules.length} rules, each with its own ${field}; run: crm configure edit ${shellQuote(id)}`,
    );
  const { scoreAttribute: _, ...withoutAttribute } = rule;
  return { ...constraint, rules: [{ ...(field === "score" ? withoutAttribute : rule), [field]: value }] };
}
