/** Validates alerts. The alert agent need not exist yet, because it may be installed later. */
import type { Alert, Values } from "../configuration.js";
import { findOption } from "../options/option.js";
import { ALERT_META } from "../options/registry.js";
import type { Path } from "../path.js";
import { type Issues, quoteInput, reportUnknownName } from "./issue.js";
import { checkId, checkName, checkOptionValue, checkText, checkUserDefinedValues } from "./options.js";

export function checkAlert(issues: Issues, alert: Alert): void {
  const path = ["alerts", alert.id];
  const { path: program, select, selectAttributes = [], recipients } = alert;
  checkId(issues, path, "alert", alert.id);
  const isValidText = checkText(issues, [...path, "path"], "path", program);
  if (isValidText && !program.startsWith("/"))
    issues.error(
      [...path, "path"],
      `path is ${quoteInput(program)}, but must be an absolute path, such as /srv/alert.sh`,
    );
  if (selectAttributes.length > 0 && !select?.includes("attributes"))
    issues.error([...path, "select"], "attribute names are listed, but the alert does not select attributes");
  for (const name of selectAttributes) checkName(issues, [...path, "select"], name);
  checkAlertOptions(issues, path, alert);
  for (const [index, recipient] of recipients.entries()) {
    const itemPath = [...path, "recipients", String(index)];
    checkText(issues, itemPath, "a recipient", recipient.value);
    checkAlertOptions(issues, itemPath, recipient);
  }
}

function checkAlertOptions(
  issues: Issues,
  path: Path,
  { attributes, meta }: { attributes: Values; meta: Values },
): void {
  checkUserDefinedValues(issues, [...path, "attributes"], attributes);
  for (const [name, value] of Object.entries(meta)) {
    const itemPath = [...path, "meta", name];
    const spec = findOption(ALERT_META, name);
    if (spec) checkOptionValue(issues, itemPath, name, spec.value, value);
    else {
      const known = ALERT_META.map((option) => option.name);
      reportUnknownName(issues, itemPath, "key", "meta attribute of an alert", name, known);
    }
  }
}
