/** Removes known secret values from places that they reach indirectly: agent output, comments and older revisions. */

import type { AlertRun } from "../alerts/alert-runs.js";
import type { Alert, Configuration, Values } from "../cib/configuration.js";
import type { Revision } from "../cib/revisions/revision.js";
import { mapParams, OBSCURED } from "../cib/secrets/passwords.js";
import { lookUpSecret, SECRET_PLACEHOLDER } from "../cib/secrets/secret-values.js";
import { obscureUrlPasswords, obscureWebhooks, urlPasswords, webhookSecrets } from "../cib/secrets/url-secrets.js";
import type { JournalEvent } from "../journal/event.js";
import { mapValues, memoize } from "../model/records.js";
import type { Response } from "../protocol/client-api.js";

/** Shorter values occur in ordinary text, which masking would garble while giving the value away. */
const MIN_MASKED_LENGTH = 4;
export const CREDENTIAL_NAME = /passw|secret|token|community|webhook_url/i;

type Mask = (text: string) => string;

/** Returns a function that obscures every occurrence of the values, longest first. */
export function valueMask(values: Iterable<string>): Mask {
  const sorted = [...new Set(values)]
    .filter(({ length }) => length >= MIN_MASKED_LENGTH)
    .sort((a, b) => b.length - a.length);
  return (text) => text && sorted.reduce((masked, value) => masked.replaceAll(value, OBSCURED), text);
}

/**
 * Returns a function that masks the revision's secrets, the passwords of URLs, and the parameters that are named like
 * credentials. Masking keeps them out of logs and off administrators' screens.
 * Protection from other users comes from projection.ts instead.
 */
export const credentialMask = memoize((revision: Revision): Mask => {
  const maskValues = valueMask(credentialValues(revision));
  return (text) => obscureUrlPasswords(maskValues(text));
});

export function credentialValues({ configuration, secrets = {} }: Revision): string[] {
  const values = Object.values(secrets).flatMap((each) => Object.values(each));
  mapParams(configuration, (_owner, name, value) => {
    if (CREDENTIAL_NAME.test(name) && value !== SECRET_PLACEHOLDER) values.push(value);
    values.push(...urlPasswords(value));
    return value;
  });
  return values;
}

/** Returns the values that an alert agent's output must not reveal. */
export function alertRunSecrets({ recipient, environment }: AlertRun): string[] {
  const credentials = Object.entries(environment).flatMap(([name, value]) => (CREDENTIAL_NAME.test(name) ? value : []));
  const addresses = recipient.split(/[\s,]+/);
  return [recipient, ...addresses, ...credentials, ...Object.values(environment).flatMap(webhookSecrets)];
}

/** Returns a request's comment without the passwords of URLs, and without the webhooks of `alerts`. */
export function maskComment(comment: string, alerts: readonly Alert[] = []): string {
  const values = alerts.flatMap(({ attributes, recipients }) => [
    ...Object.values(attributes),
    ...recipients.flatMap((recipient) => [recipient.value, ...Object.values(recipient.attributes)]),
  ]);
  const secrets = new Set(values.flatMap(webhookSecrets));
  const isWebhook = (word: string) => webhookSecrets(word).some((part) => secrets.has(part));
  return comment.replace(/\S+/g, (word) => (isWebhook(word) ? obscureWebhooks(word) : obscureUrlPasswords(word)));
}

/** Returns a past configuration for display, without recipients and the secrets in the URLs of alerts. */
export function obscureAlerts(configuration: Configuration): Configuration {
  const obscure = (attributes: Values) => mapValues(attributes, obscureWebhooks);
  const alerts = configuration.alerts?.map((alert) => ({
    ...alert,
    attributes: obscure(alert.attributes),
    recipients: alert.recipients.map((each) => ({ ...each, value: OBSCURED, attributes: obscure(each.attributes) })),
  }));
  return alerts ? { ...configuration, alerts } : configuration;
}

/**
 * Returns the result with the credentials in its exit reason masked. Agents quote their parameters when they fail, and
 * the exit reason goes into the status, the journal and the log.
 */
export function maskExitReason<T extends { readonly exitReason: string }>(result: T, revision: Revision): T {
  return result.exitReason === "" ? result : { ...result, exitReason: credentialMask(revision)(result.exitReason) };
}

/**
 * Hides the values of current secrets in the history and journal from before they were stashed. An older revision
 * refers to the secret instead, so a rollback to it restores the same value.
 */
export function withoutStashedValues(response: Response, current: Revision): Response {
  if (!current.secrets) return response;
  const mask = credentialMask(current);
  if (response.kind === "journal")
    return { ...response, entries: response.entries.map((each) => ({ ...each, event: maskEvent(each.event, mask) })) };
  if (response.kind !== "history") return response;
  const revisions = response.revisions.map((revision) => ({
    ...revision,
    comment: mask(revision.comment),
    configuration: mapParams(revision.configuration, (owner, name, value) =>
      lookUpSecret(current.secrets, owner, name) === value ? SECRET_PLACEHOLDER : value,
    ),
  }));
  return { ...response, revisions };
}

function maskEvent(event: JournalEvent, mask: Mask): JournalEvent {
  if (event.kind === "revision") return { ...event, comment: mask(event.comment) };
  if (event.kind !== "command") return event;
  return { ...event, command: { ...event.command, comment: mask(event.command.comment) } };
}
