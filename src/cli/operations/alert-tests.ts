/** Runs the alert agents on the nodes, as for a real event, and prints their results. */
import { isDeepStrictEqual } from "node:util";
import { enabledRecipients } from "../../core/alerts/alert-runs.js";
import type { AlertTestResult } from "../../core/alerts/failures.js";
import { NAMED_AGENTS } from "../../core/cib/alert-agents.js";
import type { Configuration } from "../../core/cib/configuration.js";
import { findAlertServiceProblems } from "../../core/cib/validation/alerts.js";
import { memberNames } from "../../core/cluster/membership/view.js";
import { shellLine } from "../../core/model/shell.js";
import { commandFailed, noSuchObject } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { requireNode, unknownObject } from "./object-names.js";
import type { Session } from "./session.js";

/** Returns the exit code of a test. Without `id` it covers all alerts, and without `nodeName` all online nodes. */
export async function testAlerts(session: Session, id?: string, nodeName?: string): Promise<number> {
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
  if (ids.length === 0)
    throw noSuchObject("the cluster has no alert: add one with `crm alert mail` or `crm alert webhook`");
  if (results.length === 0) throw commandFailed(`nothing was sent, because ${id ?? "every alert"} has enabled=false`);
  session.print(
    results.map(({ node, label, error }) => `${node}: ${label}: ${error === undefined ? "ok" : `FAILED: ${error}`}`),
  );
  const tested = alerts.filter((alert) => id === undefined || alert.id === id);
  const failures = results.filter(({ error }) => error !== undefined);
  if (!tested.every(({ path }) => NAMED_AGENTS.includes(path)))
    for (const user of new Set(failures.map((failure) => failure.user)))
      session.info(`a failed alert runs as ${user}; if it needs other rights, define it with \`meta user=NAME\``);
  const problems = tested.flatMap((alert) => findAlertServiceProblems(configuration, alert));
  if (problems.length > 0) throw commandFailed(problems.join("\n"));
  return failures.length === 0 ? ExitCode.ok : ExitCode.error;
}

/** Returns the ids of the enabled mail and webhook alerts that a change adds or alters. */
export function findNewAlerts(before: Configuration, { alerts = [] }: Configuration): string[] {
  return alerts
    .filter((alert) => NAMED_AGENTS.includes(alert.path) && enabledRecipients(alert).length > 0)
    .filter((alert) => !before.alerts?.some((each) => isDeepStrictEqual(each, alert)))
    .map(({ id }) => id);
}

/** Tests alerts that have just been committed. Throws CommandError if one fails. */
export async function testNewAlerts(session: Session, ids: readonly string[]): Promise<void> {
  if (ids.length === 0) return;
  const retest = `\`crm alert ${shellLine(["test", ...(ids.length === 1 ? ids : [])])}\``;
  if (!session.isLive) {
    session.warn(`no test message was sent; once the cluster has this configuration, run ${retest}`);
    return;
  }
  const failed: string[] = [];
  for (const id of ids) if ((await testAlerts(session, id)) !== ExitCode.ok) failed.push(id);
  if (failed.length > 0)
    throw commandFailed(
      `the change is made, but the test of ${failed.join(", ")} has failed; after the repair, run ${retest}`,
    );
  const { view, membership } = await session.state();
  const absent = Object.keys(membership.nodes).filter((node) => !memberNames(view).includes(node));
  if (absent.length > 0) session.warn(`not tested on ${absent.join(", ")}; when all nodes are online, run ${retest}`);
  session.info("each node has sent a test message; check that they have arrived");
}
