/** Interprets HAProxy's replies (Management Guide, "CSV format" and "show servers state"). */
import { isServerName, type ServerOverrides } from "../../../core/cib/server-states.js";
import type { ServerState } from "./server-attributes.js";
import type { TrafficCounters } from "./traffic-log.js";

/** A server in the reply to `show stat`. */
export interface ServerStatistics {
  readonly backend: string;
  readonly server: string;
  /** The first word, such as UP, DOWN, or `no` for "no check". */
  readonly status: string;
  /** The result of the last health check. Empty if the server has none. */
  readonly check: string;
  /** Includes queued requests. */
  readonly sessions: number;
  /** The time since the server last went up or down, in steps of a second. */
  readonly unchangedMs: number;
  /** The duration of the last health check. */
  readonly checkMs: number;
}

/** A server in the reply to `show servers state`. */
export interface HaproxyServer extends ServerState {
  readonly adminFlags: number;
}

const TYPE_FRONTEND = "0";
const TYPE_SERVER = "2";
/** Bits of srv_admin_state: forced, inherited, and caused by name resolution. */
const MAINTENANCE = 0x01 | 0x02 | 0x20 | 0x40;
const DRAIN = 0x08 | 0x10;
/** A bit of srv_check_state. */
const CHECK_ENABLED = 0x04;

export function parseStatistics(reply: string): ServerStatistics[] {
  return reply.split("\n").flatMap((line) => {
    const fields = line.split(",", 39);
    if (fields[32] !== TYPE_SERVER) return [];
    const [backend = "", server = "", queued, , current] = fields;
    const [status = ""] = (fields[17] ?? "").split(" ");
    const times = { unchangedMs: 1000 * Number(fields[23]) || 0, checkMs: Number(fields[38]) || 0 };
    return { backend, server, status, check: fields[36] ?? "", sessions: Number(queued) + Number(current), ...times };
  });
}

/** Sums `req_tot` and `scur` over the frontends. A TCP frontend has no requests, so its connections (`stot`) count. */
export function countTraffic(reply: string, servers: readonly ServerStatistics[]): TrafficCounters {
  const lines = reply.split("\n").filter((line) => line.includes(",FRONTEND,"));
  const frontends = lines.map((line) => line.split(",", 49)).filter((fields) => fields[32] === TYPE_FRONTEND);
  return {
    requests: frontends.reduce((sum, fields) => sum + (Number(fields[48]) || Number(fields[7]) || 0), 0),
    sessions: frontends.reduce((sum, fields) => sum + (Number(fields[4]) || 0), 0),
    servers: servers.map(({ backend, server, sessions }) => ({ name: `${backend}/${server}`, sessions })),
  };
}

export function parseServerTable(reply: string): HaproxyServer[] {
  return reply.split("\n").flatMap((line) => {
    const fields = line.split(" ", 14);
    const [, backend = "", , server = "", , operational, flags, weight = ""] = fields;
    if (line.startsWith("#") || fields.length < 14 || !isServerName(`${backend}/${server}`)) return [];
    const adminFlags = Number(flags);
    const admin = adminFlags & MAINTENANCE ? "maint" : adminFlags & DRAIN ? "drain" : "ready";
    const checked = Number(fields[13]) & CHECK_ENABLED ? "up" : "unchecked";
    const health = admin === "maint" ? "unchecked" : operational === "0" ? "down" : checked;
    return { backend, server, admin, adminFlags, health, weight };
  });
}

/** True if a server has passed a health check, or none has one. HAProxy reports UP before the first check completes. */
export function isBackendKnownUp(servers: readonly ServerStatistics[]): boolean {
  const checked = servers.filter(({ check }) => check !== "");
  return checked.length === 0 || checked.some(({ status, check }) => status === "UP" && !check.endsWith("INI"));
}

export function isUp({ status }: ServerStatistics): boolean {
  return status === "UP" || status === "no";
}

/**
 * Returns the sessions by `BACKEND/SERVER`. `statistics` has each server once per worker. Only servers that are out of
 * service are counted, because every new value is a cluster-wide update.
 */
export function countSessions(
  overrides: ServerOverrides,
  statistics: readonly ServerStatistics[],
): Map<string, number> {
  const sessions = new Map<string, number>();
  for (const each of statistics) {
    const name = `${each.backend}/${each.server}`;
    if (overrides.get(name)?.state) sessions.set(name, (sessions.get(name) ?? 0) + each.sessions);
  }
  return sessions;
}
