/** Describes the differences between two configurations. Constraints and rules are shown in crm syntax. */
import type { Configuration } from "../../core/cib/configuration.js";
import { diffConfigurations } from "../../core/cib/editing/diff.js";
import { constraintLine } from "../../formats/crm/print-constraints.js";
import { printRule } from "../../formats/crm/print-options.js";
import { formatLine } from "../../formats/crm/tokens.js";

export function formatChanges(before: Configuration, after: Configuration): readonly string[] {
  return diffConfigurations(before, after, {
    constraint: (constraint) => formatLine(constraintLine(constraint)).replace(` ${constraint.id} `, " "),
    rule: (rule) => formatLine(printRule(rule)),
  });
}
