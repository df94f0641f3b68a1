/** Codecs for rules and attribute sets (proto/rules.proto). */
import * as enums from "#enums";
import type { AttributeSet, Condition, Rule } from "../../core/cib/configuration.js";
import {
  type Codec,
  enumeration,
  type FieldCodecs,
  lazy,
  list,
  number,
  optional,
  optionalItems,
  record,
  text,
  union,
  variant,
} from "../codec.js";
import { role, stringMap } from "./common.js";

export const spelling = optionalItems(stringMap);

const ruleFields: FieldCodecs<Omit<Rule, "kind">> = {
  id: text,
  boolean: enumeration(enums.RuleBoolean, ["and", "or"]),
  score: optional(number),
  scoreAttribute: optional(text),
  role: optional(role),
  conditions: list(lazy(() => condition)),
  spelling,
};
export const rule = variant<Rule>("rule", ruleFields);

const condition: Codec<Condition> = union<Condition>({
  rule: ruleFields,
  attribute: {
    id: text,
    attribute: text,
    operation: enumeration(enums.AttributeComparison, ["lt", "gt", "lte", "gte", "eq", "ne", "defined", "not_defined"]),
    type: optional(enumeration(enums.AttributeType, ["string", "integer", "number", "version"])),
    value: optional(text),
    valueSource: optional(enumeration(enums.ValueSource, ["literal", "param", "meta"])),
  },
  date: {
    id: text,
    operation: enumeration(enums.DateComparison, ["gt", "lt", "in_range", "date_spec"]),
    start: optional(text),
    end: optional(text),
    duration: optionalItems(stringMap),
    spec: optionalItems(stringMap),
  },
  resource: { id: text, class: optional(text), provider: optional(text), type: optional(text) },
  operation: { id: text, name: text, interval: optional(number), spelling },
});

export const options = list(
  record<AttributeSet>({ id: text, score: number, rule: optional(rule), values: stringMap, spelling }),
);

export const optionalOptions = optionalItems(options);
