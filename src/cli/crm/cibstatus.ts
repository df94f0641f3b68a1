/**
 * `crm cibstatus`: injects simulated events (lost nodes, failed operations, loss of quorum) for the `simulate` commands
 * of this level and of `configure`. The events last for the shell session and never affect the cluster.
 */

import { resolve } from "node:path";
import { withDefaultMonitor } from "../../core/cib/agent-defaults.js";
import { allResources } from "../../core/cib/configuration.js";
import { parseBoolean } from "../../core/model/boolean.js";
import { suggestName } from "../../core/model/nearest-name.js";
import { OcfRc } from "../../core/model/ocf.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { notSupported, usageError } from "../common/command-error.js";
import { requireNode, requireResource } from "../operations/object-names.js";
import type { Session } from "../operations/session.js";
import type { Commands, Invocation } from "./command.js";
import { onlyActiveNode } from "./resource/placement-arguments.js";
import { requireSinglePart } from "./resource/single-part.js";

export const CIBSTATUS: Commands = {
  node: {
    arguments: "<node> <state>",
    summary: "Simulate a node state: online, offline (clean shutdown) or unclean (lost).",
    run: injectNodeState,
  },
  op: {
    arguments: "<operation> <rsc> <result> [status] [node]",
    summary: "Simulate an operation result: an OCF exit code, or a name such as not_running or generic.",
    run: injectOperation,
  },
  ticket: {
    arguments: "<ticket> <action>",
    summary: "Simulate a ticket change: grant, revoke, standby or activate.",
    run: injectTicket,
  },
  quorum: { arguments: "<bool>", summary: "Simulate having or losing quorum.", run: injectQuorum },
  show: {
    summary: "List the simulated events.",
    run: async ({ session }) => {
      session.print(session.syntheticEvents.map((flag) => flag.replace("--", "").replace("=", " ")));
    },
  },
  origin: {
    summary: "Show where the status comes from: a file or `live`.",
    run: async ({ session }) => {
      session.print([session.statusFile ?? "live"]);
    },
  },
  load: {
    arguments: "<source>",
    summary: "Load the status from a CIB file, or from the cluster (`live`), and clear the simulated events.",
    run: load,
  },
  save: { arguments: "<file>", summary: "Save the status, including the simulated events, to a CIB file.", run: save },
  run: {
    summary: "Show the actions that the cluster would take.",
    run: (call) => simulate(call, "--run"),
  },
  simulate: {
    summary: "Show the actions that the cluster would take, and the resulting status.",
    run: (call) => simulate(call, "--simulate"),
  },
};

function injectEvent(session: Session, flag: string): void {
  session.syntheticEvents = [...session.syntheticEvents, flag];
  session.info("recorded for this shell session; use `run` or `simulate` to see the effect");
}

const SIMULATE_OPTION_BY_NODE_STATE: Readonly<Record<string, string>> = {
  online: "node-up",
  offline: "node-down",
  unclean: "node-fail",
};

async function injectNodeState({ args, session }: Invocation): Promise<void> {
  const [name = "", state = ""] = args;
  const flag = SIMULATE_OPTION_BY_NODE_STATE[state];
  if (!flag) throw usageError(`unknown state '${state}': use ${Object.keys(SIMULATE_OPTION_BY_NODE_STATE).join(", ")}`);
  return injectEvent(session, `--${flag}=${requireNode(await session.state(), name)}`);
}

const EXIT_CODE_BY_NAME: Readonly<Record<string, number>> = {
  success: OcfRc.ok,
  generic: 1,
  args: 2,
  unimplemented: 3,
  perm: 4,
  installed: 5,
  configured: 6,
  not_running: OcfRc.notRunning,
  master: 8,
  failed_master: 9,
};

async function injectOperation({ args, session }: Invocation): Promise<void> {
  const [operation = "", rsc = "", result = "", ...optionalArgs] = args;
  const state = await session.state();
  const resource = requireResource(
    state,
    requireSinglePart(state, rsc, (id) => ["cibstatus", "op", operation, id, ...args.slice(2)]),
  );
  const rc = EXIT_CODE_BY_NAME[result] ?? (/^\d{1,3}$/.test(result) ? Number(result) : undefined);
  if (rc === undefined) {
    throw usageError(
      `unknown result '${result}'${suggestName(result, Object.keys(EXIT_CODE_BY_NAME), ": use a number")}`,
    );
  }
  const [status = "done", nodeName] =
    optionalArgs.length === 1 && optionalArgs[0] !== undefined && isNode(state, optionalArgs[0])
      ? ["done", optionalArgs[0]]
      : optionalArgs;
  if (status !== "done")
    throw notSupported(`the operation status ${status}`, "specify only a result; use generic for a timeout");
  const node = nodeName === undefined ? onlyActiveNode(resource, state, Date.now()) : requireNode(state, nodeName);
  return injectEvent(
    session,
    `--op-inject=${resource}_${operation}_${configuredIntervalMs(state, resource, operation)}@${node}=${rc}`,
  );
}

function isNode({ membership }: ClusterState, word: string): boolean {
  return Object.hasOwn(membership.nodes, word);
}

/** Returns the interval in milliseconds of the first configured operation with this name, or 0 if there is none. */
function configuredIntervalMs({ revision }: ClusterState, id: string, operation: string): number {
  const configured = allResources(revision.configuration).find((resource) => resource.id === id);
  if (configured?.kind !== "primitive")
    throw usageError(`${id} is a ${configured?.kind}; only a primitive has operations`);
  return (
    withDefaultMonitor(configured.agent, configured.operations).find(({ name }) => name === operation)?.interval ?? 0
  );
}

const TICKET_CHANGES = ["grant", "revoke", "standby", "activate"];

async function injectTicket({ args: [name = "", change = ""], session }: Invocation): Promise<void> {
  if (!TICKET_CHANGES.includes(change))
    throw usageError(`unknown action '${change}': use ${TICKET_CHANGES.join(", ")}`);
  return injectEvent(session, `--ticket-${change}=${name}`);
}

async function injectQuorum({ args, session }: Invocation): Promise<void> {
  const value = parseBoolean(args[0] ?? "");
  if (value === undefined) throw usageError(`'${args[0]}' is not a boolean: use true or false`);
  return injectEvent(session, `--quorum=${value ? 1 : 0}`);
}

async function load({ args: [source = ""], session }: Invocation): Promise<void> {
  const file = source === "live" ? undefined : resolve(source);
  if (file !== undefined) await (await import("./configure/plan.js")).readStatusFile(file);
  session.statusFile = file;
  session.syntheticEvents = [];
}

async function save({ args: [file = ""], session }: Invocation): Promise<void> {
  await (await import("./configure/plan.js")).runSimulation(session, [`--save-input=${resolve(file)}`]);
  session.info(`saved the status to ${file}`);
}

async function simulate({ session }: Invocation, mode: string): Promise<void> {
  session.print(await (await import("./configure/plan.js")).runSimulation(session, [mode, "--why"]));
}
