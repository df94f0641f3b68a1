/**
 * The schemas of options in cluster YAML: either a mapping, or a list of attribute sets with scores and rules.
 *
 *     meta: { priority: 5 }
 *     meta:
 *       - values: { resource-stickiness: 100 }
 *       - id: by-day
 *         score: 10
 *         rule: { and: [{ date: date_spec, spec: { hours: 9-16 } }] }
 *         values: { resource-stickiness: INFINITY }
 */
import * as z from "zod/mini";
import type { Condition, Options, Rule } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import { ATTRIBUTE_OPERATIONS, DATE_OPERATIONS, VALUE_SOURCES, VALUE_TYPES } from "../common/choices.js";
import { selected } from "../common/settings-schema.js";
import {
  choice,
  convert,
  hasKey,
  ID,
  INTERVAL,
  object,
  present,
  ROLE,
  SCORE,
  spelled,
  TEXT,
  VALUES,
} from "./fields.js";

const DATE_FIELDS = z.optional(z.record(z.string(), z.string()));

/** By the key that identifies each kind. */
const CONDITIONS: Readonly<Record<string, z.ZodMiniType<Condition>>> = {
  attribute: object(
    {
      id: ID,
      attribute: z.string(),
      operation: choice(ATTRIBUTE_OPERATIONS),
      value: TEXT,
      type: z.optional(choice(VALUE_TYPES)),
      "value-source": z.optional(choice(VALUE_SOURCES)),
    },
    ({ "value-source": valueSource, ...fields }) => present({ kind: "attribute", ...fields, valueSource }),
  ),
  date: object(
    { id: ID, date: choice(DATE_OPERATIONS), start: TEXT, end: TEXT, duration: DATE_FIELDS, spec: DATE_FIELDS },
    ({ date, ...fields }) => present({ kind: "date", operation: date, ...fields }),
  ),
  resource: object(
    { id: ID, resource: object({ class: TEXT, provider: TEXT, type: TEXT }, present) },
    ({ id, resource }) => present({ kind: "resource", id, ...resource }),
  ),
  op: object({ id: ID, op: z.string(), interval: INTERVAL }, ({ id, op, interval }) =>
    spelled({ kind: "operation", id, name: op }, { interval }),
  ),
};

const CONDITION = selected<Condition>((value) => {
  if (hasKey(value, "and") || hasKey(value, "or")) return RULE;
  const [, schema] = Object.entries(CONDITIONS).find(([key]) => hasKey(value, key)) ?? [];
  return schema ?? "must be a mapping with one of these keys: attribute, date, resource, op, and, or";
});

const CONDITION_LIST = z.optional(z.array(CONDITION));

const RULE_FIELDS = object(
  { id: ID, score: z.optional(SCORE), "score-attribute": TEXT, role: ROLE, and: CONDITION_LIST, or: CONDITION_LIST },
  ({ id, score, "score-attribute": scoreAttribute, role, and, or }): Rule =>
    spelled(
      { kind: "rule", id, boolean: or ? "or" : "and", scoreAttribute, conditions: and ?? or ?? [] },
      { score, role },
    ),
);

export const RULE: z.ZodMiniType<Rule> = selected((value) =>
  hasKey(value, "and") === hasKey(value, "or")
    ? "must have either an `and` key or an `or` key, with a list of conditions"
    : RULE_FIELDS,
);

export const SETS: z.ZodMiniType<Options> = z.array(
  object({ id: ID, score: z.optional(SCORE), rule: z.optional(RULE), values: VALUES }, ({ score, ...fields }) => ({
    score: 0,
    ...spelled(fields, { score: score?.value ? score : undefined }),
  })),
);

const PLAIN_OPTIONS = convert(VALUES, optionsOf);

export const OPTIONS = z._default(
  selected((value) => (Array.isArray(value) ? SETS : PLAIN_OPTIONS)),
  [],
);
