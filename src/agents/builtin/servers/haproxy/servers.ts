/** Decides which of HAProxy's servers are reported, and how each is counted. */
import type { ServerOverrides } from "../../../../core/cib/health/server-states.js";
import type { ServerCategory, ServerState } from "../server-attributes.js";
import { type HaproxyServer, isUp, type ServerStatistics } from "./replies.js";

interface ClassifiedServers {
  readonly counted: readonly { readonly backend: string; readonly category: ServerCategory }[];
  readonly listed: readonly ServerState[];
}

/**
 * Returns the servers without the spare slots. A vacant slot is spare while its backend has a regular server. Otherwise
 * the discovery has found nothing, and the slot counts as down.
 */
export function classifyServers(
  statistics: readonly ServerStatistics[],
  table: readonly HaproxyServer[],
  overrides: ServerOverrides,
): ClassifiedServers {
  const states = new Map(table.map((each) => [nameOf(each), each]));
  const isVacant = (server: Named) => states.get(nameOf(server))?.isVacant === true;
  const regular = statistics.filter(({ isBackup }) => !isBackup);
  const withRegularSlot = new Set(regular.map(({ backend }) => backend));
  const withRegularServer = new Set(regular.filter((each) => !isVacant(each)).map(({ backend }) => backend));
  const isSpare = (server: Named) => isVacant(server) && withRegularServer.has(server.backend);
  const passing = new Set(statistics.filter(({ status }) => status === "UP").map(nameOf));
  const weightless = new Set(statistics.filter(({ lacksWeight }) => lacksWeight).map(nameOf));

  const categoryOf = (server: ServerStatistics): ServerCategory => {
    if (isUp(server)) return server.isBackup && withRegularSlot.has(server.backend) ? "backup" : "up";
    if (overrides.get(nameOf(server))?.state === "maint") return "disabled";
    // Maintenance that an agent check or a command on one node's socket has set may be an accident.
    return states.get(nameOf(server))?.isDisabledInFile && !isVacant(server) ? "disabled" : "down";
  };
  return {
    counted: statistics.flatMap((each) => (isSpare(each) ? [] : { backend: each.backend, category: categoryOf(each) })),
    listed: table.flatMap((each): ServerState | [] => {
      if (weightless.has(nameOf(each))) return { ...each, health: "down" };
      // The table does not show that a server tracks the check of another one.
      if (each.admin === "ready" && each.health === "unchecked" && passing.has(nameOf(each)))
        return { ...each, health: "up" };
      if (!isSpare(each)) return each;
      // Otherwise the override would seem to name a server that is no longer in the file.
      return overrides.has(nameOf(each)) ? { ...each, health: "unchecked" } : [];
    }),
  };
}

type Named = Pick<ServerState, "backend" | "server">;

/** Returns `BACKEND/SERVER`. */
export function nameOf({ backend, server }: Named): string {
  return `${backend}/${server}`;
}
