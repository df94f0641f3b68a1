/** `crm alert test`: runs the alert agents on the nodes, as for a real event, and prints their results. */
import type { AlertTestResult } from "../../core/alerts/failures.js";
import { findAlertServiceProblems } from "../../core/cib/validation/alert-services.js";
import { memberNames } from "../../core/membership/view.js";
import { commandFailed, noSuchObject } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { requireNode, unknownObject } from "../operations/object-names.js";
import type { Commands, Invocation } from "./command.js";

export const ALERT: Commands = {
  test: {
    arguments: "[id] [node]",
    summary: "Send a test alert from each online node, and show the results.",
    run: testCommand,
  },
};

async function testCommand({ args: [id, nodeName], session }: Invocation): Promise<number> {
  const state = await session.state();
  const nodes = nodeName === undefined ? memberNames(state.view) : [requireNode(state, nodeName)];
  if (nodes.length === 0) throw commandFailed("no node is online");
  // The daemon is asked first: it refuses the users from whom the alerts are hidden.
  const answers = await Promise.all(
    nodes.map(async (node) => {
      const answer = await session.request({ kind: "inspect-host", node, task: "test-alert", subject: id ?? "" });
      return (JSON.parse(answer) as AlertTestResult[]).map((result) => ({ ...result, node }));
    }),
  );
  const results = answers.flat();
  const { configuration } = state.revision;
  const { alerts = [] } = configuration;
  const ids = alerts.map((alert) => alert.id);
  if (id !== undefined && !ids.includes(id)) throw unknownObject(id, ids);
  if (ids.length === 0) throw noSuchObject("the cluster has no alert: add one with `crm configure alert`");
  if (results.length === 0) throw commandFailed(`nothing was sent, because ${id ?? "every alert"} has enabled=false`);
  session.print(
    results.map(({ node, label, error }) => `${node}: ${label}: ${error === undefined ? "ok" : `FAILED: ${error}`}`),
  );
  const failures = results.filter(({ error }) => error !== undefined);
  for (const user of new Set(failures.map((failure) => failure.user)))
    session.info(`a failed alert runs as ${user}; if it needs other rights, define it with \`meta user=NAME\``);
  const problems = alerts
    .filter((alert) => id === undefined || alert.id === id)
    .flatMap((alert) => findAlertServiceProblems(configuration, alert));
  if (problems.length > 0) throw commandFailed(problems.join("\n"));
  return failures.length === 0 ? ExitCode.ok : ExitCode.error;
}
