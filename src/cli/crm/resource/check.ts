/** `crm resource check`: runs health checks now, and prints each node's result. */

import type { CheckAttempt } from "../../../core/cib/health/check-results.js";
import { listChecks } from "../../../core/cib/health/checks.js";
import { memberNames } from "../../../core/cluster/membership/view.js";
import type { NodeName } from "../../../core/model/names.js";
import { getOwn } from "../../../core/model/records.js";
import { shellQuote } from "../../../core/model/shell.js";
import { noSuchObject } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { requireNode, requirePrimitives } from "../../operations/object-names.js";
import type { Invocation } from "../command.js";

export async function checkCommand({ args, session }: Invocation): Promise<number> {
  const [name, nodeName] = args;
  const state = await session.state();
  const { configuration } = state.revision;
  const ids = name === undefined ? undefined : requirePrimitives(state, name, "all").map(({ id }) => id);
  const checks = listChecks(configuration).filter(
    (check) =>
      !check.isTimer &&
      (!ids || ids.includes(check.id) || check.dependents.some(({ resource }) => ids.includes(resource))),
  );
  if (checks.length === 0) throw noSuchObject(`${name ?? "the cluster"} has no health check`);
  const attemptOn = async (node: NodeName, subject: string) => {
    const reply = session.request({ kind: "inspect-host", node, task: "run-check", subject });
    return { node, attempt: JSON.parse(await reply) as CheckAttempt };
  };
  let isSound = true;
  for (const check of checks) {
    // A command may have side effects, so it runs where the check does not only if the user names that node.
    const running = memberNames(state.view).filter((node) =>
      getOwn(state.status.nodes[node]?.conditions?.checks, check.id),
    );
    const nodes = nodeName === undefined ? running : [requireNode(state, nodeName)];
    const results = await Promise.all(nodes.map((node) => attemptOn(node, check.id)));
    const passing = results.filter(({ attempt }) => attempt.hasPassed).length;
    isSound &&= check.passesOn === "one" ? passing === 1 : passing > 0 && passing === results.length;
    const lines = results.map(({ node, attempt: { hasPassed, reason, output } }) => {
      return `  ${node}: ${hasPassed ? "passing" : "failing"}: ${reason}${output ? `: ${output}` : ""}`;
    });
    const none = `  no node has a result; to run it anyway: crm resource check ${shellQuote(check.id)} NODE`;
    session.print([`${check.id} (${check.description})`, ...(lines.length > 0 ? lines : [none])]);
  }
  return isSound ? ExitCode.ok : ExitCode.error;
}
