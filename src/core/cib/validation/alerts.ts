/** Validates alerts, and the attributes of the alert agents that come with Quorate. */

import {
  findLeadingPrimitive,
  MAIL_AGENT,
  NAMED_AGENTS,
  ownAgentOf,
  subjectsOf,
  WEBHOOK_FORMATS,
} from "../alert-agents.js";
import type { Alert, AlertRecipient, Configuration } from "../configuration.js";
import { findOption } from "../options/option.js";
import { ALERT_META } from "../options/registry.js";
import type { Path } from "../path.js";
import { isSecretName, OBSCURED, WEBHOOK_URL } from "../secrets/passwords.js";
import { obscureWebhooks } from "../secrets/url-secrets.js";
import { type Issues, quoteInput, reportUnknownName } from "./issue.js";
import { checkId, checkName, checkOptionValue, checkText, checkUserDefinedValues } from "./options.js";

const MAIL_ATTRIBUTES = ["service", "promotable", "email_sender", "smtp_server", "smtp_user", "password"];
const WEBHOOK_ATTRIBUTES = ["service", WEBHOOK_URL, "format", "https_proxy"];

/** The alert's program need not exist yet, because it may be installed later. */
export function checkAlert(issues: Issues, configuration: Configuration, alert: Alert): void {
  const path = ["alerts", alert.id];
  const { path: program, select, selectAttributes = [], recipients } = alert;
  checkId(issues, path, "alert", alert.id);
  const isValidText = checkText(issues, [...path, "path"], "path", program);
  if (isValidText && !program.startsWith("/") && !NAMED_AGENTS.includes(program))
    issues.error(
      [...path, "path"],
      `path is ${quoteInput(obscureWebhooks(program))}, but must be an absolute path, such as /srv/alert.sh, or ${NAMED_AGENTS.join(" or ")}`,
    );
  if (selectAttributes.length > 0 && !select?.includes("attributes"))
    issues.error([...path, "select"], "attribute names are listed, but the alert does not select attributes");
  for (const name of selectAttributes) checkName(issues, [...path, "select"], name);
  checkAlertOptions(issues, path, alert);
  for (const message of findAlertServiceProblems(configuration, alert)) issues.warning(path, message);
  const { user } = alert.meta;
  if (user !== undefined && !/^\w[\w.@$-]*$/.test(user))
    issues.error([...path, "meta", "user"], `user is ${quoteInput(user)}, but must be the name of one account`);
  for (const [index, recipient] of recipients.entries()) {
    const itemPath = [...path, "recipients", String(index)];
    checkText(issues, itemPath, "a recipient", recipient.value);
    checkAlertOptions(issues, itemPath, recipient);
    if (recipient.meta.user !== undefined)
      issues.error(
        [...itemPath, "meta", "user"],
        "a recipient cannot have a user: set it on the alert, before the recipients",
      );
  }
  if (program === MAIL_AGENT) checkMail(issues, path, alert);
  if (ownAgentOf(alert) === "webhook") checkWebhook(issues, path, alert);
}

/** Returns a message for each `service` of the alert that matches no event. */
export function findAlertServiceProblems(configuration: Configuration, alert: Alert): string[] {
  if (ownAgentOf(alert) === undefined) return [];
  const names = new Set([alert, ...alert.recipients].flatMap(({ attributes }) => attributes.service || []));
  return [...names]
    .filter((name) => findLeadingPrimitive(configuration, name) === undefined)
    .map(
      (name) =>
        `the alert ${alert.id} will report nothing about its service, because ${quoteInput(name)} does not exist; name one that \`crm status\` lists`,
    );
}

function checkAlertOptions(issues: Issues, path: Path, { attributes, meta }: Alert | AlertRecipient): void {
  checkUserDefinedValues(issues, [...path, "attributes"], attributes);
  for (const [name, value] of Object.entries(attributes))
    if (isSecretName(name) && value === OBSCURED)
      issues.error([...path, "attributes", name], `${name} is obscured (${OBSCURED}): replace it with the real value`);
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

function checkMail(issues: Issues, path: Path, { attributes, recipients }: Alert): void {
  checkAttributeNames(issues, path, attributes, MAIL_ATTRIBUTES);
  if (recipients.length === 0) issues.error(path, "a mail alert needs a recipient, such as ops@example.com");
  for (const [index, { value }] of recipients.entries())
    if (!value.split(" ").every((address) => /^[^\s@,;:<>"-][^\s@,;:<>"]*(@[^\s@,;:<>"/]+)?$/.test(address)))
      issues.error(
        [...path, "recipients", String(index)],
        `recipient ${index + 1} must be a mail address, such as ops@example.com`,
      );
  if (attributes.smtp_user !== undefined && (attributes.smtp_server === undefined || attributes.password === undefined))
    issues.error([...path, "attributes", "smtp_user"], "smtp_user needs the attributes smtp_server and password");
}

/** The messages do not quote the URL. */
function checkWebhook(issues: Issues, path: Path, alert: Alert): void {
  const { [WEBHOOK_URL]: url, format } = alert.attributes;
  checkAttributeNames(issues, path, alert.attributes, WEBHOOK_ATTRIBUTES);
  if (url === undefined || alert.recipients.length > 0)
    issues.error(path, `a webhook has no recipients, and needs its URL in the attribute ${WEBHOOK_URL}`);
  else if (url !== OBSCURED && !/^https?:\/\/[^\s/?#]\S*$/.test(url))
    issues.error(
      [...path, "attributes", WEBHOOK_URL],
      "the URL of a webhook must begin with https:// or http://, and have no spaces",
    );
  if (format !== undefined && !WEBHOOK_FORMATS.some((each) => each === format))
    issues.error(
      [...path, "attributes", "format"],
      `format is ${quoteInput(format)}, but must be ${WEBHOOK_FORMATS.join(" or ")}`,
    );
  if (subjectsOf(alert).some((subject) => subject !== "verdict"))
    issues.error([...path, "select"], "a webhook can select only the verdict");
}

function checkAttributeNames(issues: Issues, path: Path, attributes: Alert["attributes"], known: readonly string[]) {
  for (const name of Object.keys(attributes).filter((each) => !known.includes(each)))
    reportUnknownName(issues, [...path, "attributes", name], "key", "attribute of this alert", name, known);
}
