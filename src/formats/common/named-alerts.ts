/** The alerts that `crm alert mail`, `crm alert webhook` and their short forms in a file stand for. */
import { MAIL_AGENT, WEBHOOK_AGENT } from "../../core/cib/alert-agents.js";
import type { Alert } from "../../core/cib/configuration.js";
import { WEBHOOK_URL } from "../../core/cib/secrets/passwords.js";
import { defined } from "./defined.js";

type MailOptions = Readonly<Record<"sender" | "server" | "user" | "password", string | undefined>>;

export function mailAlert(
  addresses: readonly string[],
  { sender, server, user, password }: MailOptions,
): Omit<Alert, "id"> {
  return {
    path: MAIL_AGENT,
    attributes: defined({ email_sender: sender, smtp_server: server, smtp_user: user, password }),
    meta: {},
    recipients: addresses.map((value) => ({ value, attributes: {}, meta: {} })),
  };
}

export function webhookAlert(url: string, format: string | undefined): Omit<Alert, "id"> {
  return { path: WEBHOOK_AGENT, attributes: defined({ [WEBHOOK_URL]: url, format }), meta: {}, recipients: [] };
}
