/** Interprets HAProxy's replies (Management Guide, "CSV format" and "show servers state"). */
import { isServerName, type ServerOverrides } from "../../../core/cib/health/server-states.js";
import { groupBy } from "../../../core/model/collections.js";
import type { ServerState } from "./server-attributes.js";
import type { TrafficCounters } from "./traffic-log.js";

/** A server in the reply to `show stat`. */
export interface ServerStatistics {
  readonly backend: string;
  readonly server: string;
  /** The first word, such as UP, DOWN, or `no` for "no check". */
  readonly status: string;
  readonly isBackup: boolean;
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
  /** It has the keyword `disabled`, and has not been enabled since. */
  readonly isDisabledInFile: boolean;
  /** It is a slot that waits for an address from DNS or from the runtime API, as those of a `server-template` do. */
  readonly isVacant: boolean;
  /** Where clients are sent, unless a health check tries that port. The address may be `-`, and the port 0. */
  readonly unchecked?: { readonly address: string; readonly port: number };
}

/** More rows of statistics do not fit into a reply. A hostile one could consist of millions of empty lines. */
const MAX_LINES = 100_000;
const MAX_COLUMNS = 200;
const MAX_ROW_LENGTH = 2048;
const CSV_FIELD = /(?:"((?:[^"]|"")*)"|([^,]*)),/gy;
const SECTION_NAME = /^[\w.:-]{1,100}$/;
const TYPE_FRONTEND = "0";
const TYPE_SERVER = "2";
/** Bits of srv_admin_state. The bit 0x40 only says that the host name was set at run time, as from an SRV record. */
const MAINTENANCE = 0x01 | 0x02;
const CONFIGURED_MAINTENANCE = 0x04;
const UNRESOLVED = 0x20;
const DRAIN = 0x08 | 0x10;
/** A bit of srv_check_state. */
const CHECK_ENABLED = 0x04;

export function parseStatistics(reply: string): ServerStatistics[] {
  return reply.split("\n", MAX_LINES).flatMap((line) => {
    const fields = line.split(",", 39);
    if (fields[32] !== TYPE_SERVER) return [];
    const [backend = "", server = "", queued, , current] = fields;
    const [status = ""] = (fields[17] ?? "").split(" ");
    const times = { unchangedMs: 1000 * Number(fields[23]) || 0, checkMs: Number(fields[38]) || 0 };
    return {
      backend,
      server,
      status,
      isBackup: fields[20] === "1",
      check: fields[36] ?? "",
      sessions: Number(queued) + Number(current),
      ...times,
    };
  });
}

/**
 * Returns the first `limit` servers that are down, each like `app/web1 (192.0.2.21:80): Layer7 wrong status: 503:
 * Service Unavailable`.
 */
export function describeDownServers(reply: string, limit: number): string[] {
  const [header = "", ...rows] = reply.split("\n", MAX_LINES);
  const columns = header.split(",", MAX_COLUMNS);
  const down = rows.filter((row) => row.split(",", 18)[17]?.startsWith("DOWN"));
  return down.slice(0, limit).map((row) => {
    const fields = [...row.slice(0, MAX_ROW_LENGTH).matchAll(CSV_FIELD)].map(([, quoted, plain]) => quoted ?? plain);
    const field = (name: string) => fields[columns.indexOf(name)] ?? "";
    const result = ["check_desc", "check_code", "last_chk"].map(field).filter(Boolean).join(": ");
    return `${fields[0]}/${fields[1]} (${field("addr")}): ${result || field("status")}`;
  });
}

/** Returns the limits that are reached, by the replies to `show info` and `show stat`. HAProxy leaves further clients waiting. */
export function parseReachedLimits(info: string, statistics: string): { section: string; limit: number }[] {
  const infoValue = (name: string) => new RegExp(`^${name}: (\\d{1,10})$`, "m").exec(info)?.[1];
  const frontends = statistics
    .split("\n", MAX_LINES)
    .map((line) => line.split(",", 7))
    .filter(([name = "", server]) => server === "FRONTEND" && SECTION_NAME.test(name))
    .map(([name, , , , current, , limit]) => ({ section: `frontend ${name}`, current, limit }));
  return [{ section: "global", current: infoValue("CurrConns"), limit: infoValue("Maxconn") }, ...frontends]
    .filter(({ current, limit }) => /^[1-9]\d{0,9}$/.test(limit ?? "") && Number(current) >= Number(limit))
    .map(({ section, limit }) => ({ section, limit: Number(limit) }));
}

/**
 * Returns the counts of HTTP replies for each backend that has an active server (`act`) and has had an error. The 503 for a
 * failed connection (`econ`) is HAProxy's own, and its checks report that.
 */
export function parseReplyCounts(statistics: string): { backend: string; errors: number; others: number }[] {
  return statistics.split("\n", MAX_LINES).flatMap((line) => {
    const fields = line.split(",", 44);
    const count = (column: number) => Number(fields[column]) || 0;
    const [backend = "", server] = fields;
    if (server !== "BACKEND" || !SECTION_NAME.test(backend) || count(19) === 0) return [];
    // The columns 39 to 43 are hrsp_1xx to hrsp_5xx.
    const errors = count(43) - count(13);
    return errors > 0 ? { backend, errors, others: count(39) + count(40) + count(41) + count(42) } : [];
  });
}

/** Returns the frontends or backends in a reply to `show stat`, with their mode and their counts of HTTP replies. */
export function parseSections(statistics: string, kind: "FRONTEND" | "BACKEND") {
  return statistics.split("\n", MAX_LINES).flatMap((line) => {
    if (!line.includes(kind)) return [];
    const fields = line.split(",", 76);
    const count = (column: number) => Number(fields[column]) || 0;
    const [name = "", server] = fields;
    if (server !== kind || !SECTION_NAME.test(name)) return [];
    const total = count(39) + count(40) + count(41) + count(42) + count(43);
    // `dreq` also counts the denials that get no reply, or another status.
    const denied = Math.min(count(10), count(42));
    return {
      name,
      isHttp: fields[75] === "http",
      replies: { total, denied, rejected: count(42) - denied, failed: count(43) },
    };
  });
}

/** Sums `req_tot` and `scur` over the frontends. A TCP frontend has no requests, so its connections (`stot`) count. */
export function countTraffic(reply: string, servers: readonly ServerStatistics[]): TrafficCounters {
  const lines = reply.split("\n", MAX_LINES).filter((line) => line.includes(",FRONTEND,"));
  const frontends = lines.map((line) => line.split(",", 49)).filter((fields) => fields[32] === TYPE_FRONTEND);
  return {
    requests: frontends.reduce((sum, fields) => sum + (Number(fields[48]) || Number(fields[7]) || 0), 0),
    sessions: frontends.reduce((sum, fields) => sum + (Number(fields[4]) || 0), 0),
    servers: servers.map(({ backend, server, sessions }) => ({ name: `${backend}/${server}`, sessions })),
  };
}

export function parseServerTable(reply: string): HaproxyServer[] {
  const rows = reply
    .split("\n", MAX_LINES)
    .map((line) => line.split(" ", 22))
    .filter(
      (fields) => !fields[0]?.startsWith("#") && fields.length >= 14 && isServerName(`${fields[1]}/${fields[3]}`),
    );
  // The servers of a backend that have the same host name and port share the addresses of that name.
  const poolOf = (fields: readonly string[]) => `${fields[1]} ${fields[17]} ${fields[18]}`;
  const pools = groupBy(rows, poolOf);
  return rows.map((fields) => {
    const [, backend = "", , server = "", address = "", operational, flags, weight = ""] = fields;
    const adminFlags = Number(flags);
    const admin = adminFlags & MAINTENANCE ? "maint" : adminFlags & DRAIN ? "drain" : "ready";
    const isUnresolved = (adminFlags & UNRESOLVED) !== 0;
    const working = Number(fields[13]) & CHECK_ENABLED ? "up" : "unchecked";
    const stopped = isUnresolved ? "unresolved" : "down";
    const health = admin === "maint" ? "unchecked" : operational === "0" ? stopped : working;
    const isDisabledInFile = admin === "maint" && (adminFlags & CONFIGURED_MAINTENANCE) !== 0;
    const hasSrvRecord = (fields[19] ?? "-") !== "-";
    const isPooled = hasSrvRecord || pools.get(poolOf(fields))?.length !== 1;
    const isVacant = isUnresolved ? isPooled : isDisabledInFile && address === "0.0.0.0";
    const port = Number(fields[18]);
    const isPortChecked = working === "up" && (Number(fields[21]) || port) === port;
    const unchecked = isPortChecked ? {} : { unchecked: { address, port } };
    return { backend, server, admin, adminFlags, health, weight, isDisabledInFile, isVacant, ...unchecked };
  });
}

/**
 * Returns true if a server has passed a health check, or none has one. HAProxy reports UP before the first check
 * completes.
 */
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
