/** What is different between two configurations, for people: what has no short words is said as its crm line. */
import type { Configuration } from "../../../core/cib/configuration.js";
import { diffConfigurations } from "../../../core/cib/difference.js";
import { constraintLine } from "../../../formats/crm/constraint-line.js";
import { ruleWords } from "../../../formats/crm/rule-words.js";

export function changeLines(before: Configuration, after: Configuration): readonly string[] {
  return diffConfigurations(before, after, {
    constraint: (constraint) => constraintLine(constraint).replace(` ${constraint.id} `, " "),
    rule: (rule) => ruleWords(rule).join(" "),
  });
}
