/**
 * `crm backend`: drains, disables, enables and weights the servers of HAProxy on all nodes.
 *
 * Except for `expect`, a command only changes the resource's `server_states` parameter (core/cib/health/server-states.ts).
 * The agent does the rest.
 */

import { MAX_WEIGHT, parseWeight, type ServerOverride } from "../../../core/cib/health/server-states.js";
import { backendCommand } from "../../../core/health/forecast/backend-command.js";
import { type BackendServer, describeServerState, serverName } from "../../../status/health/backends.js";
import { usageError } from "../../common/command-error.js";
import { multiLine } from "../../common/output.js";
import { formatTable } from "../columns.js";
import { type Commands, type Invocation, wantsJson } from "../command.js";
import { changeServers } from "./change.js";
import { expect, warnOfUnknownBackends } from "./expect.js";
import { NO_QUORUM_HINT, NO_REPORT_HINT, readProxies } from "./selection.js";

const RESOURCE_OPTION = { flags: "--resource <rsc>", summary: "Only this proxy resource. The default is all." };

const CHANGE_OPTIONS = [
  RESOURCE_OPTION,
  { flags: "--timeout <duration>", summary: "With --wait, how long to wait. The default is 5min." },
];

export const BACKEND: Commands = {
  list: {
    arguments: "[backend]",
    summary: "Show the state, health and weight of the servers of HAProxy and LVS.",
    options: [RESOURCE_OPTION, { flags: "--output-as <format>", summary: "text or json." }],
    run: list,
  },
  drain: {
    arguments: "<server...>",
    summary: "Send no new clients to BACKEND/SERVER. With --wait, wait until its sessions have ended.",
    options: CHANGE_OPTIONS,
    run: (call) => changeServers(call, call.args, ({ override }) => ({ ...override, state: "drain" })),
  },
  disable: {
    arguments: "<server...>",
    summary: "Put BACKEND/SERVER in maintenance: no health checks, and no requests even from persistent clients.",
    options: CHANGE_OPTIONS,
    run: (call) => changeServers(call, call.args, ({ override }) => ({ ...override, state: "maint" })),
  },
  enable: {
    arguments: "<server...>",
    summary: "Undo drain or disable, or forget a server that is no longer in haproxy.cfg.",
    options: CHANGE_OPTIONS,
    run: (call) => changeServers(call, call.args, enabled),
  },
  weight: {
    arguments: "<server> <weight>",
    summary: `Set the weight of BACKEND/SERVER: 0 to ${MAX_WEIGHT}, or \`default\` for the one in haproxy.cfg.`,
    options: CHANGE_OPTIONS,
    run: setWeight,
  },
  expect: {
    arguments: "<backend> <all|one|optional>",
    summary:
      "Say which servers are meant to be up: all (the default), at least one, or possibly none. Separate several backends with commas.",
    options: [RESOURCE_OPTION],
    run: expect,
  },
};

function enabled({ override: { state: _, ...weight }, health }: BackendServer): ServerOverride {
  return health === "missing" ? {} : weight;
}

async function setWeight(call: Invocation): Promise<void> {
  const [name = "", text = ""] = call.args;
  const weight = parseWeight(text);
  if (weight === undefined && text !== "default")
    throw usageError(`invalid weight '${text}': use a number from 0 to ${MAX_WEIGHT}, or default`);
  return changeServers(call, [name], ({ override: { weight: _, ...state } }) =>
    weight === undefined ? state : { ...state, weight },
  );
}

async function list({ args: [backend], options, session }: Invocation): Promise<void> {
  const isJson = wantsJson(options);
  const state = await session.state();
  const { servers, unreported, isIsolated } = readProxies(state, options, backend);
  if (isJson) session.print([multiLine(JSON.stringify(servers, undefined, 2))]);
  else if (servers.length > 0)
    session.print(
      formatTable([
        ["RESOURCE", "SERVER", "STATE", "HEALTH", "WEIGHT", "SESSIONS", "EXPECT", "REASON"],
        ...servers.map(row),
      ]),
    );
  if (isIsolated) session.warn(NO_QUORUM_HINT);
  else for (const id of unreported) session.warn(`${id} reports no servers: ${NO_REPORT_HINT}`);
  if (backend === undefined) warnOfUnknownBackends(session, state, servers);
  for (const server of servers.filter(({ health }) => health === "missing")) {
    const name = serverName(server);
    session.warn(
      `${name} is no longer in the configuration of ${server.resource}; run: ${backendCommand("enable", [name])}`,
    );
  }
}

function row(server: BackendServer): string[] {
  const { resource, health, weight, sessions, override, reports } = server;
  const downOn = reports.filter((report) => report.health === "down").map(({ node }) => node);
  return [
    resource,
    serverName(server),
    describeServerState(server),
    health === "partial" ? `down on ${downOn.join(" ")}` : health,
    override.weight === undefined ? String(weight ?? "-") : `${weight} (set)`,
    String(sessions ?? "-"),
    server.isUnused ? `${server.expectation} (no frontend uses it)` : server.expectation,
    server.reason ?? "-",
  ];
}
