/** `crm node`: standby, maintenance, fencing and attributes of nodes. */

import { allResources, type Values } from "../../../core/cib/configuration.js";
import { parseBoolean } from "../../../core/model/boolean.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import { getOwn } from "../../../core/model/records.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import { currentValues } from "../../operations/current-values.js";
import {
  onlineRequests,
  permanentAttributeRequest,
  removeAttributeRequests,
} from "../../operations/node-attributes.js";
import { removeNodes } from "../../operations/node-removal.js";
import { requireNode } from "../../operations/object-names.js";
import { changeMembership, parseWholeNumber } from "../cluster/membership-requests.js";
import type { Commands, Invocation } from "../command.js";
import { enterStandby } from "./standby.js";

const ALL_NODES_OPTION = [{ flags: "--all", summary: "Apply to all nodes." }];

export const NODE: Commands = {
  standby: {
    arguments: "[nodes...]",
    summary:
      "Move all resources off the given nodes (default: this node). Add `reboot` to end standby when the node restarts. The status shows the text of --comment.",
    options: [
      ...ALL_NODES_OPTION,
      {
        flags: "--drain <duration>",
        summary: "Close the sessions that are still open after this time (default: drain_timeout).",
      },
    ],
    run: async (call) => {
      const state = await call.session.state();
      const { nodes, reboot } = parseNodeArguments(call.args, call.options.all === true, state);
      await enterStandby(call, state, nodes, reboot);
    },
  },
  online: {
    arguments: "[nodes...]",
    summary: "Take the given nodes (default: this node) out of standby.",
    options: ALL_NODES_OPTION,
    run: async ({ args, options, session, line }) => {
      const state = await session.state();
      const { nodes } = parseNodeArguments(args, options.all === true, state);
      await session.requestAll(nodes.flatMap((node) => onlineRequests(state, node, line)));
      for (const node of nodes) session.info(`online node ${node}`);
    },
  },
  maintenance: {
    arguments: "[node]",
    summary: "Stop managing the resources on a node (default: this node), leaving them running.",
    run: async ({ args, session, line }) => {
      const node = nodeOrLocal(args, await session.state());
      await session.request(permanentAttributeRequest(node, { maintenance: "on" }, [], line));
    },
  },
  ready: {
    arguments: "[node]",
    summary: "Take a node (default: this node) out of maintenance mode.",
    run: endMaintenance,
  },
  "accept-listener": {
    arguments: "<node> <port> <uid>",
    summary:
      "Tell the health checks of a node that the user who now listens on this port runs the service, in place of the recorded one.",
    run: acceptListener,
  },
  fence: { arguments: "<node>", summary: "Fence a node. Asks for confirmation.", run: fence },
  clearstate: {
    arguments: "[node]",
    summary: "Declare that a lost node is powered off, so that its resources can be recovered. Asks for confirmation.",
    run: clearState,
  },
  delete: {
    arguments: "<node>",
    summary:
      "Remove a stopped node from the cluster. Asks for confirmation. With --force, also delete references to it.",
    run: (call) => removeNodes(call, [call.args[0] ?? ""]),
  },
  votes: {
    arguments: "<node> <votes>",
    summary: "Set the number of quorum votes of a node.",
    run: async (call) => {
      const node = requireNode(await call.session.state(), call.args[0] ?? "");
      const votes = parseWholeNumber("the number of votes", call.args[1] ?? "");
      await changeMembership(call, { kind: "node-votes", node, votes });
    },
  },
  show: {
    arguments: "[node]",
    summary: "Show nodes and their attributes.",
    run: async ({ args, session }) => {
      const state = await session.state();
      const nodes = args[0] === undefined ? sortedKeys(state.membership.nodes) : [requireNode(state, args[0])];
      session.print(nodes.flatMap((node) => formatNode(node, state)));
    },
  },
  attribute: {
    arguments: "<node> <set|delete|show> <attribute> [value]",
    summary: "Show, set or delete a permanent node attribute.",
    run: (call) => attributeCommand(call, "nodes"),
  },
  "status-attr": {
    arguments: "<node> <set|delete|show> <attribute> [value]",
    summary: "Show, set or delete a transient node attribute, which lasts until the node restarts.",
    run: (call) => attributeCommand(call, "status"),
  },
  utilization: {
    arguments: "<node> <set|delete|show> <capacity> [number]",
    summary: "Show, set or delete a utilization capacity of a node.",
    run: (call) => attributeCommand(call, "utilization"),
  },
  server: {
    arguments: "[nodes...]",
    summary: "Show the link addresses of the given nodes, or list all node names.",
    run: async ({ args, session }) => {
      const state = await session.state();
      const { nodes } = state.membership;
      const lines = args.flatMap((nodeName) => nodes[requireNode(state, nodeName)]?.addresses ?? []);
      session.print(args.length > 0 ? lines : sortedKeys(nodes));
    },
  },
};

/** Parses `[--all | NODE...] [reboot|forever]`. The default is the local node. */
export function parseNodeArguments(args: readonly string[], all: boolean, state: ClusterState) {
  const last = args.at(-1);
  const lifetime = last === "reboot" || last === "forever" ? last : undefined;
  const names = lifetime ? args.slice(0, -1) : args;
  if (all && names.length > 0) throw usageError(`--all cannot be combined with a node name ('${names[0]}')`);
  const nodes = all ? sortedKeys(state.membership.nodes) : names.map((name) => requireNode(state, name));
  return { nodes: nodes.length > 0 ? [...new Set(nodes)] : [state.self], reboot: lifetime === "reboot" };
}

function nodeOrLocal(args: readonly string[], state: ClusterState): NodeName {
  return args[0] === undefined ? state.self : requireNode(state, args[0]);
}

async function endMaintenance({ args, session, line }: Invocation): Promise<void> {
  const state = await session.state();
  const node = nodeOrLocal(args, state);
  const requests: Request[] = [];
  for (const { id, name } of findUnmanagedSettings(state)) {
    const question = `Resource ${id} has its own ${name} setting and would stay unmanaged. Do you want to remove the setting`;
    const edit = { kind: "resource-meta" as const, resource: id, set: {}, remove: [name] };
    if (await session.offer(question)) requests.push({ kind: "edit", edit, comment: line });
    else session.warn(`${id} stays unmanaged because of its own ${name} setting`);
  }
  await session.requestAll([...requests, ...removeAttributeRequests(state, node, "maintenance", line)]);
}

/** Finds the meta-attributes that keep a resource unmanaged regardless of its node's maintenance mode. */
export function findUnmanagedSettings(state: ClusterState): { readonly id: string; readonly name: string }[] {
  return allResources(state.revision.configuration).flatMap(({ id, meta }) => [
    ...(parseBoolean(currentValues(meta)["is-managed"] ?? "") === false ? [{ id, name: "is-managed" }] : []),
    ...(parseBoolean(currentValues(meta).maintenance ?? "") === true ? [{ id, name: "maintenance" }] : []),
  ]);
}

async function fence({ args, session }: Invocation): Promise<void> {
  const node = requireNode(await session.state(), args[0] ?? "");
  const notice = [`Fencing stops ${node} immediately. Its resources will be recovered on other nodes.`];
  session.info(await session.request({ kind: "fence", node }, { question: `Do you want to fence ${node}`, notice }));
}

async function clearState({ args, session }: Invocation): Promise<void> {
  const state = await session.state();
  const node = nodeOrLocal(args, state);
  const { formatLastKnownState } = await import("./last-known-state.js");
  const warning = `If ${node} is still running, its resources will run on two nodes and data may be lost.`;
  const notice = [...formatLastKnownState(node, state, Date.now()), warning];
  const question = `Do you confirm that ${node} is off`;
  session.info(await session.request({ kind: "confirm-fenced", node }, { question, notice }));
}

/** Formats a node as `lb1(1): member`, followed by its permanent attributes. */
export function formatNode(node: NodeName, state: ClusterState): string[] {
  const status = state.status.nodes[node]?.state;
  const offline = status === "member" ? "" : "(offline)";
  const attributes = currentValues(state.revision.configuration.nodes[node]?.attributes);
  return [
    `${node}(${state.membership.nodes[node]?.id}): member${offline}`,
    ...sortedKeys(attributes).map((name) => `\t${name}=${attributes[name]}`),
  ];
}

type AttributeScope = "nodes" | "status" | "utilization";

async function attributeCommand({ args, session, line }: Invocation, scope: AttributeScope): Promise<void> {
  const [nodeName = "", action = "", name = "", value] = args;
  const state = await session.state();
  const node = requireNode(state, nodeName);
  if (action === "show") session.print([formatAttribute(state, node, name, scope)]);
  else await session.request(attributeRequest(node, action, name, value, scope, line));
}

/** Formats an attribute as `scope=nodes name=NAME value=VALUE`. Throws CommandError if it is not set. */
export function formatAttribute(state: ClusterState, node: NodeName, name: string, scope: AttributeScope): string {
  const values = attributesInScope(state, node, scope);
  const value = getOwn(values, name);
  if (value === undefined) throw noSuchObject(`Attribute '${name}' not found for '${node}'`);
  return `scope=${scope === "status" ? scope : "nodes"}  name=${name} value=${value}`;
}

function attributesInScope({ revision, status }: ClusterState, node: NodeName, scope: AttributeScope): Values {
  const config = revision.configuration.nodes[node];
  if (scope === "status") return status.nodes[node]?.attributes ?? {};
  return currentValues(scope === "nodes" ? config?.attributes : config?.utilization);
}

export function attributeRequest(
  node: NodeName,
  action: string,
  name: string,
  value: string | undefined,
  scope: AttributeScope,
  comment: string,
): Request {
  const { set, remove } = attributeChange(action, name, value);
  if (scope === "nodes") return permanentAttributeRequest(node, set, remove, comment);
  if (scope === "status") return { kind: "set-status-attributes", node, set, remove };
  return { kind: "edit", edit: { kind: "node-utilization", node, set, remove }, comment };
}

function attributeChange(action: string, name: string, value: string | undefined) {
  if (action === "set") {
    if (value === undefined) throw usageError(`the value of ${name} is missing: set ATTRIBUTE VALUE`);
    return { set: { [name]: value }, remove: [] };
  }
  if (action !== "delete") throw usageError(`unknown action '${action}': use set, delete or show`);
  if (value !== undefined) throw usageError(`unexpected argument '${value}' after delete ${name}`);
  return { set: {}, remove: [name] };
}

async function acceptListener({ args: [name = "", port = "", uid = ""], session }: Invocation): Promise<void> {
  const node = requireNode(await session.state(), name);
  if (!/^\d{1,5} \d{1,10}$/.test(`${port} ${uid}`))
    throw usageError("the port and the uid must be numbers, as in: crm node accept-listener lb1 8080 1001");
  await session.request({ kind: "change-host", node, task: "accept-listener", subject: `${port} ${uid}` });
  if (!session.options.dryRun) session.info(`${node} accepts uid ${uid} as the service on port ${port}`);
}
