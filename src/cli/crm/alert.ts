/** `crm alert`: sets up a mail or a webhook, and tests alerts. */
import { ownAgentOf, WEBHOOK_FORMATS } from "../../core/cib/alert-agents.js";
import type { Alert } from "../../core/cib/configuration.js";
import { OBSCURED } from "../../core/cib/secrets/passwords.js";
import { shellLine } from "../../core/model/shell.js";
import { mailAlert, webhookAlert } from "../../formats/common/named-alerts.js";
import { usageError } from "../common/command-error.js";
import { testAlerts, testNewAlerts } from "../operations/alert-tests.js";
import { readSecretLine, requireDecoded } from "../operations/configuration-text.js";
import type { Commands, Invocation } from "./command.js";

const nameOption = (name: string) => ({
  flags: "--name <id>",
  summary: `The alert's id. The default is ${name}. An alert with this id is replaced.`,
});

export const ALERT: Commands = {
  mail: {
    arguments: "<address...>",
    summary: "Send a mail when a service is down, after a failover, and when all is well again. Ends with a test.",
    options: [
      nameOption("mail"),
      {
        flags: "--sender <address>",
        summary: "The sender, as ADDRESS or 'NAME <ADDRESS>'. The default is hacluster@HOST.",
      },
      { flags: "--smtp-server <host[:port]>", summary: "Deliver to this server, instead of each node's sendmail." },
      {
        flags: "--smtp-user <name>",
        summary: "Log in to that server, over TLS. The password is read from standard input.",
      },
    ],
    run: mailCommand,
  },
  webhook: {
    arguments: "<url>",
    summary:
      "Post the same messages to a URL, as for Slack, Mattermost or ntfy. With -, the URL is read from standard input.",
    options: [
      nameOption("webhook"),
      { flags: "--format <format>", summary: `${WEBHOOK_FORMATS.join(" or ")}. The default is json.` },
    ],
    run: webhookCommand,
  },
  test: {
    arguments: "[id] [node]",
    summary: "Send a test alert from each online node, and show the results.",
    run: ({ args: [id, node], session }) => testAlerts(session, id, node),
  },
};

type TextOptions = Readonly<Record<string, string | undefined>>;

async function mailCommand(call: Invocation): Promise<void> {
  const { name = "mail", sender, smtpServer: server, smtpUser: user } = call.options as TextOptions;
  if (user !== undefined && server === undefined) throw usageError("--smtp-user needs --smtp-server");
  const password = user === undefined ? undefined : await readSecret(call, `Password of ${user}: `);
  await addAlert(call, { id: name, ...mailAlert(call.args, { sender, server, user, password }) });
}

async function webhookCommand(call: Invocation): Promise<void> {
  const [argument = ""] = call.args;
  const { name = "webhook", format } = call.options as TextOptions;
  const url = argument === "-" ? await readSecret(call, "URL of the webhook: ") : argument;
  await addAlert(call, { id: name, ...webhookAlert(url, format) });
}

/** Returns a line that is typed without an echo, or the first line of a pipe. */
async function readSecret({ session: { terminal } }: Invocation, prompt: string): Promise<string> {
  const line =
    terminal.isTty && terminal.promptSecret
      ? requireDecoded((await terminal.promptSecret(prompt)) ?? "", "-")
      : await readSecretLine("-");
  if (!line) throw usageError("nothing was entered, and nothing was changed");
  return line;
}

/** Commits the alert, and tests it. Throws CommandError if the test fails; the alert then stays. */
async function addAlert({ session }: Invocation, alert: Alert): Promise<void> {
  const { revision } = await session.state();
  const { alerts = [] } = revision.configuration;
  const existing = alerts.find(({ id }) => id === alert.id);
  if (existing && ownAgentOf(existing) !== ownAgentOf(alert))
    throw usageError(`the alert ${alert.id} exists, and runs ${existing.path}: choose another id with --name`);
  const replacement = { ...alert, meta: existing?.path === alert.path ? existing.meta : {} };
  const updated = existing ? alerts.map((each) => (each === existing ? replacement : each)) : [...alerts, alert];
  const configuration = { ...revision.configuration, alerts: updated };
  const command = ["crm", "alert", ownAgentOf(alert) ?? "", "--name", alert.id];
  const comment = session.options.comment ?? `${shellLine(command)} ${OBSCURED}`;
  await session.request({ kind: "replace-configuration", configuration, base: revision.version, comment });
  if (existing) session.info(`replaced the alert ${alert.id}; to have a second one, choose another id with --name`);
  await testNewAlerts(session, [alert.id]);
}
