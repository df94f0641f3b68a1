/** Validates attribute sets and rules. */
import { calendarFields, DURATION_FIELDS, parseTime } from "../../model/iso8601.js";
import { nearestName } from "../../model/nearest-name.js";
import type { AttributeSet, Condition, DateCondition, Options, Rule, Values } from "../configuration.js";
import { type Path, setPath } from "../path.js";
import { type Issues, quoteInput, reportUnknownName } from "./issue.js";
import { checkText } from "./options.js";

/** Validates the values of one set. */
export type CheckValues = (path: Path, values: Values, set: AttributeSet) => void;

/** Validates the rule of each set, and calls `check` for its values. */
export function checkAttributeSets(issues: Issues, path: Path, options: Options | undefined, check: CheckValues): void {
  options?.forEach((set, index) => {
    const itemPath = setPath(path, options, index);
    if (set.rule) checkRule(issues, [...itemPath, "rule"], set.rule);
    check(itemPath, set.values, set);
  });
}

export function checkRule(issues: Issues, path: Path, rule: Rule): void {
  if (rule.conditions.length === 0) issues.error(path, "a rule needs at least one condition");
  // Only a warning, because a stored configuration can have such a rule, and a backup of it must load.
  if (rule.scoreAttribute !== undefined && isMistypedScore(rule.scoreAttribute))
    issues.warning(
      path,
      `the rule takes its score from a node attribute named ${quoteInput(rule.scoreAttribute)}; if that was meant as a score, write one such as 100 or -inf, without quotes`,
    );
  for (const condition of rule.conditions) checkCondition(issues, path, condition);
}

/** Returns whether the name of a rule's score attribute is more probably an attempt at a score: `--inf`, `1.5`, `infinty`. */
export function isMistypedScore(name: string): boolean {
  const isName = /^[A-Za-z_#%][\w.:#%-]*$/.test(name);
  return !isName || /^inf(in\w{0,5})?$/i.test(name) || nearestName(name, ["infinity", "mandatory"]) !== undefined;
}

function checkCondition(issues: Issues, path: Path, condition: Condition): void {
  switch (condition.kind) {
    case "rule":
      checkRule(issues, path, condition);
      break;
    case "attribute": {
      const { attribute, operation, value } = condition;
      if (attribute === "") issues.error(path, "an expression needs the name of an attribute");
      checkText(issues, path, "attribute", attribute);
      const isComparison = operation !== "defined" && operation !== "not_defined";
      if (isComparison && value === undefined)
        issues.error(path, `${quoteInput(attribute)} ${operation} needs a value to compare with`);
      break;
    }
    case "date":
      checkDate(issues, path, condition);
      break;
    case "resource":
      for (const part of [condition.class, condition.provider, condition.type])
        if (part !== undefined && /^\*$|:/.test(part))
          issues.error(path, `${quoteInput(part)} is not a valid part of an agent's name`);
      break;
    case "operation":
      // Such a name would be read as a comparison in crm syntax.
      if (!/^(?!(lte?|gte?|eq|ne)$)[\w.-]+$/i.test(condition.name))
        issues.error(path, `${quoteInput(condition.name)} is not the name of an operation`);
      break;
  }
}

const MAX_TIME_LENGTH = 64;
const SPEC_FIELDS = Object.keys(calendarFields(0));

function checkDateFields(
  issues: Issues,
  path: Path,
  fields: Values,
  known: readonly string[],
  pattern: RegExp,
  expected: string,
): void {
  for (const [name, text] of Object.entries(fields)) {
    // Pacemaker 3 has dropped `moon`, but older configurations can have it.
    if (name === "moon") issues.warning(path, `the date field ${quoteInput(name)} has no effect`);
    else if (!known.includes(name)) reportUnknownName(issues, path, "value", "date field", name, known);
    else if (!pattern.test(text.trim())) issues.error(path, `${name} is ${quoteInput(text)}, but must be ${expected}`);
  }
}

function checkDate(issues: Issues, path: Path, { operation, start, end, duration, spec }: DateCondition): void {
  for (const [field, text] of Object.entries({ start, end })) {
    if (text !== undefined && (text.length > MAX_TIME_LENGTH || parseTime(text) === undefined))
      issues.error(path, `${field} is ${quoteInput(text)}, but must be a time, such as 2026-11-21T09:20:30Z`);
  }
  checkDateFields(issues, path, duration ?? {}, DURATION_FIELDS, /^-?\d{1,9}$/, "a whole number of at most 9 digits");
  checkDateFields(
    issues,
    path,
    spec ?? {},
    SPEC_FIELDS,
    /^(?=.)\d{0,4}( ?- ?\d{0,4})?$/,
    "a number or a range, such as 9-16",
  );
  const missingField = {
    gt: start === undefined && "start",
    lt: end === undefined && "end",
    in_range: start === undefined && end === undefined && "start",
    date_spec: spec === undefined && "date_spec",
  }[operation];
  if (missingField) issues.error(path, `date ${operation} needs ${missingField}`);
  if (duration && start === undefined) issues.error(path, "a duration needs a start");
}
