/** `crm maintenance`: suspends management of the whole cluster or of one resource. */

import { suggestName } from "../../core/model/nearest-name.js";
import { shellQuote } from "../../core/model/shell.js";
import { usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { splitLines } from "../common/output.js";
import type { Session } from "../operations/session.js";
import type { Command, Commands, Invocation } from "./command.js";

export const MAINTENANCE: Commands = {
  on: maintenanceCommand("on", "Put the cluster or one resource in maintenance mode: no starts, stops or monitors."),
  off: maintenanceCommand("off", "Take the cluster or one resource out of maintenance mode."),
  action: {
    arguments: "<rsc> <action> [ssh]",
    summary:
      "Run an agent action such as monitor or start on this node, bypassing the scheduler. With `ssh`, run it on all nodes.",
    run: actionCommand,
  },
};

const ACTIONS = ["monitor", "start", "stop", "promote", "demote", "reload", "reload-agent", "notify", "validate-all"];

async function actionCommand({ args, session }: Invocation): Promise<number> {
  const [word = "", operation = "", transport] = args;
  if (transport !== undefined && transport !== "ssh")
    throw usageError(`unexpected argument '${transport}': only ssh may follow the action`);
  if (!ACTIONS.includes(operation)) {
    const hint = suggestName(operation, ACTIONS, `: use one of ${ACTIONS.join(", ")}`);
    throw usageError(`unknown action '${operation}'${hint}`);
  }
  const { requireSinglePart } = await import("./resource/single-part.js");
  const resource = requireSinglePart(await session.state(), word, (id) => [
    "maintenance",
    "action",
    id,
    ...args.slice(1),
  ]);
  const { runForcedOperation } = await import("../operations/forced-operations.js");
  const { lines, exitCode = ExitCode.ok } = await runForcedOperation(session, { resource, operation });
  session.print(lines);
  return transport === undefined
    ? exitCode
    : Math.max(exitCode, await runActionOnOtherNodes(resource, operation, session));
}

/** Runs the action on each of the other nodes in turn, over SSH. */
async function runActionOnOtherNodes(resource: string, operation: string, session: Session): Promise<number> {
  const { resolveTargetNodes, forEachNode, runOnNode } = await import("./cluster/ssh.js");
  const { force, yes } = session.options;
  const consent = `${force ? "--force " : ""}${yes ? "--yes " : ""}`;
  const { others } = await resolveTargetNodes(session, []);
  return forEachNode(session, others, async (remoteNode) => {
    const { code, stdout, stderr } = await runOnNode(
      remoteNode,
      `quorate ${consent}maintenance action ${shellQuote(resource)} ${operation}`,
    );
    session.print(
      [...splitLines(stdout.toString()), ...splitLines(stderr)].map((line) => `${remoteNode.node}: ${line}`),
    );
    return code === ExitCode.ok;
  });
}

function maintenanceCommand(state: "on" | "off", summary: string): Command {
  return { arguments: "[rsc]", summary, run: (call) => setMaintenance(call, state) };
}

async function setMaintenance(call: Invocation, state: "on" | "off"): Promise<number> {
  const [resource] = call.args;
  if (resource !== undefined) {
    const { maintenance } = await import("./resource/commands.js");
    await maintenance({ ...call, args: [resource, state] });
    return ExitCode.ok;
  }
  const { runOptionsCommand } = await import("./configure/options.js");
  return runOptionsCommand("property", { ...call, args: [`maintenance-mode=${state === "on" ? "true" : ""}`] });
}
