/**
 * Applies the `server_states` parameter of the haproxy agent.
 *
 * A running HAProxy is changed through the master CLI, which also reaches the workers from before a reload. It forgets
 * these changes at every reload. A direct start therefore reads the launch file, which is the active configuration with the
 * overrides added to the server lines. A unit reads its own files, so reloads.ts repeats the commands.
 *
 * Monitor and reload enforce the value that the last start, reload-agent or probe has stored, not their own parameter:
 * an operation with the previous parameters may still run after reload-agent.
 */
import { existsSync } from "node:fs";
import { parseServerStates } from "../../../../core/cib/health/server-states.js";
import type { Millis } from "../../../../core/model/duration.js";
import { type AgentCall, waitUntil } from "../../agent.js";
import { type Server, trySaveState } from "../server.js";
import { resourceCommand } from "../server-attributes.js";
import { configuredSettings, listServers, withOverrides } from "./configuration.js";
import { type HaproxyServer, parseServerTable } from "./replies.js";
import { type CommandSocket, CURRENT_WORKER, findCommandSocket, queryWorkers } from "./sockets.js";

/** The master drops its connections when it executes itself again, shortly after every start and reload. */
const MASTER_WAIT_MS: Millis = 500;
/** The bits of srv_admin_state that `set server` controls. */
const FORCED_MAINTENANCE = 0x01;
const FORCED_DRAIN = 0x08;

export interface Enforcement {
  /** The servers afterwards. Undefined if the master CLI does not answer. */
  readonly table: readonly HaproxyServer[] | undefined;
  readonly hasChanged: boolean;
  /** Why an override is not in force. */
  readonly problem?: string;
  /** A weight needs a reload: algorithms such as `balance source` cannot change it at run time. */
  readonly needsReload?: boolean;
}

export function storedStates({ call, settings }: Server): string {
  return call.loadState("states") ?? settings.server_states ?? "";
}

/** Makes the parameter the value to enforce, and returns whether it differs. The old one is kept until it is undone. */
export function storeStates({ call, settings }: Server): boolean {
  const requested = (settings.server_states ?? "").split(/\s+/).filter(Boolean).join(" ");
  const previous = call.loadState("states") ?? "";
  if (requested === previous) return false;
  if (previous) trySaveState(call, "released", `${call.loadState("released") ?? ""} ${previous}`);
  trySaveState(call, "states", requested);
  return true;
}

/** Returns the content of the launch file: the configuration with the stored server states applied. */
export function launchText(server: Server, text: string): string {
  return withOverrides(text, parseServerStates(storedStates(server)));
}

/** Brings the current worker in line with the stored overrides. `configuration` is the active text. */
export async function enforceStates(server: Server, configuration: string): Promise<Enforcement> {
  const { call } = server;
  const socket = findCommandSocket(server, configuration);
  let table = await readServerTable(call, socket);
  if (!storedStates(server) && call.loadState("released") === undefined) return { table, hasChanged: false };
  const commands = table ? planCommands(server, configuration, table) : [];
  let refusal = "";
  for (const command of commands) {
    call.log(command);
    const reply = await queryWorkers(socket, [command], call.signal);
    refusal ||= /.+/.exec(reply)?.[0] ?? "";
  }
  const hasChanged = commands.length > 0;
  if (hasChanged) table = await readServerTable(call, socket);
  if (socket.kind === "none")
    return {
      table,
      hasChanged,
      problem: `add 'stats socket /run/haproxy.sock level admin' to ${server.settings.conf}`,
    };
  if (!table) {
    const advice = `if this persists, run '${resourceCommand(call, "restart")}'`;
    return { table, hasChanged, problem: `HAProxy's ${socket.kind} socket does not respond: ${advice}` };
  }
  const [refused] = hasChanged ? planCommands(server, configuration, table) : [];
  if (!refused) call.clearState("released");
  const problem = refused && `HAProxy did not accept '${refused}': ${refusal}`;
  return { table, hasChanged, ...(problem && { problem, needsReload: refusal.includes("static") }) };
}

/** Leaves alone whatever the cluster has never overridden. The weight must be right whenever the server is ready. */
function planCommands(server: Server, configuration: string, table: readonly HaproxyServer[]): string[] {
  const overrides = parseServerStates(storedStates(server));
  const released = parseServerStates(server.call.loadState("released"));
  const configured = listServers(released.size > 0 ? configuration : "");
  return table.flatMap(({ backend, server: serverName, adminFlags, weight: currentWeight }) => {
    const name = `${backend}/${serverName}`;
    const override = overrides.get(name);
    const line = configured.get(name);
    const original = line && released.has(name) ? configuredSettings(line) : undefined;
    const state = override?.state ?? (released.get(name)?.state && (original?.state ?? "ready"));
    const weight = state === "drain" ? undefined : (override?.weight ?? original?.weight);
    const currentState = adminFlags & FORCED_MAINTENANCE ? "maint" : adminFlags & FORCED_DRAIN ? "drain" : "ready";
    const changes = [
      state && state !== currentState && `set server ${name} state ${state}`,
      weight !== undefined && weight !== Number(currentWeight) && `set server ${name} weight ${weight}`,
    ].filter((command) => typeof command === "string");
    return state === "ready" ? changes.reverse() : changes;
  });
}

/** Returns the master CLI's commands that give a new worker the stored overrides. */
export function overrideCommands(server: Server): string[] {
  return [...parseServerStates(storedStates(server))].flatMap(([name, { state, weight }]) => [
    ...(state ? [`${CURRENT_WORKER} set server ${name} state ${state}`] : []),
    ...(weight === undefined ? [] : [`${CURRENT_WORKER} set server ${name} weight ${weight}`]),
  ]);
}

/** Returns the servers of the current worker, or undefined if the socket does not answer. */
export async function readServerTable(call: AgentCall, socket: CommandSocket): Promise<HaproxyServer[] | undefined> {
  if (socket.kind === "none" || !existsSync(socket.path)) return undefined;
  let table: HaproxyServer[] | undefined;
  await waitUntil(call, MASTER_WAIT_MS, async () => {
    table = parseServerTable(await queryWorkers(socket, ["show servers state"], call.signal));
    return table !== undefined;
  });
  return table;
}
