/** Finds the socket through which the agent and the daemon's survey reach HAProxy's workers, and sends commands to it. */
import { existsSync } from "node:fs";
import { optionValues } from "../../../host-programs.js";
import { readIfPresent } from "../../agent.js";
import { querySocket } from "../requests.js";
import { type Server, type ServerUnit, trySaveState } from "../server.js";
import { listPaths } from "./configuration.js";

/** The master CLI's prefix for a command to the newest worker that has loaded its configuration. */
export const CURRENT_WORKER = "@1";
/** The state file with the parameter `stats_socket`, because the survey gets no parameters. */
const STATS_PARAMETER = "stats-socket";

export type CommandSocket = { readonly kind: "master" | "stats"; readonly path: string } | { readonly kind: "none" };

/** A running HAProxy, as its state files describe it. A `Server` has this shape. */
interface RunningProxy {
  readonly call: { stateFile(key: string): string };
  readonly unit?: ServerUnit | undefined;
}

/** Stores the parameter `stats_socket` for `findCommandSocket`. */
export function storeStatsSocket({ call, settings: { stats_socket: path = "" } }: Server): void {
  if ((call.loadState(STATS_PARAMETER) ?? "") !== path) trySaveState(call, STATS_PARAMETER, path);
}

/** Returns the socket in the parameter `stats_socket`, or else the first Unix socket of the configuration. */
export function findStatsSocket(parameter: string, configuration: string): string | undefined {
  return parameter || listPaths(configuration, "stats socket")[0];
}

/** Returns the path in the unit's option `-S [unix@]PATH[,OPTIONS]`, if it has one. */
export function masterSocketOf({ command }: ServerUnit): string | undefined {
  return optionValues(command, ["-S"]).flatMap((value) => /^(?:unix@)?(\/[^,]*)/.exec(value)?.[1] ?? [])[0];
}

/** Returns the master socket, or the stats socket of a proxy without one. `configuration` is the active text. */
export function findCommandSocket({ call, unit }: RunningProxy, configuration: string): CommandSocket {
  const master = unit ? masterSocketOf(unit) : call.stateFile("sock");
  if (master && existsSync(master)) return { kind: "master", path: master };
  const stats = findStatsSocket(readIfPresent(call.stateFile(STATS_PARAMETER)).trim(), configuration);
  if (stats) return { kind: "stats", path: stats };
  return master ? { kind: "master", path: master } : { kind: "none" };
}

/**
 * Returns the replies of the current worker and of `oldWorkers` to the commands. The result is empty if the socket does
 * not answer, or cannot reach these workers.
 */
export async function queryWorkers(
  socket: CommandSocket,
  commands: readonly string[],
  signal: AbortSignal,
  oldWorkers: readonly number[] = [],
): Promise<string> {
  if (socket.kind === "none" || (socket.kind === "stats" && oldWorkers.length > 0)) return "";
  if (socket.kind === "stats") return send(socket.path, commands, signal);
  const workers = [CURRENT_WORKER, ...oldWorkers.map((pid) => `@!${pid}`)];
  const addressed = workers.flatMap((worker) => commands.map((command) => `${worker} ${command}`));
  return send(socket.path, addressed, signal);
}

/** Returns the master's own reply. The result is empty if there is no master socket, or it does not answer. */
export async function queryMaster(socket: CommandSocket, command: string, signal: AbortSignal): Promise<string> {
  return socket.kind === "master" ? send(socket.path, [command], signal) : "";
}

async function send(path: string, commands: readonly string[], signal: AbortSignal): Promise<string> {
  const reply = await querySocket(path, commands.join("; "), signal);
  return reply.kind === "answered" ? reply.text : "";
}
