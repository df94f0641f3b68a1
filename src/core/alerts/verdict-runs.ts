/** The recipients of messages about the verdict, and the form in which an alert agent gets such a message. */
import { ownAgentOf, subjectsOf } from "../cib/alert-agents.js";
import type { Alert, Values } from "../cib/configuration.js";
import type { VerdictMessage } from "../journal/verdict-message.js";
import { formatElapsed } from "../model/duration.js";
import type { NodeName } from "../model/names.js";
import { memoize } from "../model/records.js";
import { type AlertContext, type AlertRun, buildRuns, type EnabledRecipient, enabledRecipients } from "./alert-runs.js";

/** A message that is older than this says so in its subject. */
const LATE_MS = 10_000;

/** `key` names the recipient in the journal. */
export type VerdictRecipient = EnabledRecipient & { readonly key: string };

/** Returns the enabled recipients of the alerts that receive the verdict. */
export const verdictRecipients = memoize(({ alerts = [] }: { readonly alerts?: readonly Alert[] }) =>
  alerts
    .filter((alert) => subjectsOf(alert).includes("verdict"))
    .flatMap(enabledRecipients)
    .map((each): VerdictRecipient => ({ ...each, key: `${each.alert.id}/${each.position}` })),
);

/** Returns whether a message with news of these services is for the recipient. Only our agents have the attribute `service`. */
export function isAddressedTo({ alert, recipient }: VerdictRecipient, concerns: readonly string[]): boolean {
  const service = recipient.attributes.service ?? alert.attributes.service;
  return !service || ownAgentOf(alert) === undefined || concerns.includes(service);
}

/** Returns the runs that deliver a message of `author`. `context.time` is when it was written, and `now` the present. */
export function verdictRuns(
  recipients: readonly EnabledRecipient[],
  { message, author, now }: { readonly message: VerdictMessage; readonly author: NodeName; readonly now: number },
  topic: string,
  context: AlertContext,
): AlertRun[] {
  const { cluster, time } = context;
  const { level, headline } = message;
  const delay = now - time >= LATE_MS ? ` (${formatElapsed(now - time)} ago)` : "";
  const subject = `[${cluster}] ${level.toUpperCase()}: ${headline}${delay}`;
  const timestamp = new Date(time).toISOString().replace(/\.\d+/, "");
  const text = `${message.text}\n\nReported by ${author} at ${timestamp}.`;
  const json = { text: escapeForChat(`${subject}\n${text}`), cluster, level, subject, node: author, time: timestamp };
  const variables: Values = {
    QUORATE_ALERT_LEVEL: level,
    QUORATE_ALERT_TEXT: text,
    QUORATE_ALERT_JSON: JSON.stringify(json),
  };
  return buildRuns(recipients, { kind: "verdict", node: author, desc: subject }, topic, context).map((run) => ({
    ...run,
    environment: { ...run.environment, ...variables },
  }));
}

/** Slack reads `<...>` as a link or a mention, and asks for these three entities. Mattermost decodes them too. */
function escapeForChat(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}
