/**
 * Parses HAProxy's replies into typed rows (Management Guide, "CSV format" and "show servers state"). Columns are found by
 * the names in the header. A worker, which is not root, writes the replies, so a row with an invalid name is dropped.
 */

import { isIP } from "node:net";
import type { DownReason } from "../../../../core/cib/health/server-attributes.js";
import { isServerName, type ServerOverrides } from "../../../../core/cib/health/server-states.js";
import { canonicalAddress } from "../../../../core/model/ip-address.js";
import type { ServerState } from "../server-attributes.js";
import type { TrafficCounters } from "../traffic-log.js";

/** The reply to `show stat`. Its counters start when HAProxy loads a configuration. */
export interface HaproxyStatistics {
  readonly frontends: readonly FrontendStatistics[];
  readonly backends: readonly BackendStatistics[];
  readonly servers: readonly ServerStatistics[];
}

interface SectionStatistics {
  readonly name: string;
  /** The HTTP replies: all, those with a 4xx status, and those with a 5xx status. */
  readonly replies: { readonly total: number; readonly clientErrors: number; readonly serverErrors: number };
}

export interface FrontendStatistics extends SectionStatistics, SessionCount {
  readonly isHttp: boolean;
  /** A TCP frontend has no requests, so its connections count. */
  readonly requests: number;
  /** Includes the denials that get no reply, or another status than 4xx. */
  readonly deniedRequests: number;
}

interface SessionCount {
  readonly sessions: number;
  /** The value of `maxconn`, if it is reported. */
  readonly limit: number | undefined;
}

export interface BackendStatistics extends SectionStatistics {
  /** HAProxy has no server to which it would send a new client. */
  readonly isDown: boolean;
  /** The usable servers, without the backups. */
  readonly activeServers: number;
  readonly failedConnections: number;
}

export interface ServerStatistics {
  readonly backend: string;
  readonly server: string;
  /** The first word, such as UP, DOWN, or `no` for "no check". */
  readonly status: string;
  readonly isBackup: boolean;
  /** The status says that it works, but the backend's row shows that no server of its kind has a weight above 0. */
  readonly lacksWeight?: true;
  /** The result of the last health check. Empty if the server has none. */
  readonly check: string;
  /** The same in words, such as `Layer7 wrong status: 503: Service Unavailable`. It can quote the server. */
  readonly checkDescription: string;
  /** Why the last health check has failed, if it has. */
  readonly failure?: DownReason | undefined;
  /** `ADDRESS:PORT`, for display only. */
  readonly endpoint: string;
  /** Includes queued requests. */
  readonly sessions: number;
  /** The time since the server last went up or down, in steps of a second. */
  readonly unchangedMs: number;
  /** The duration of the last health check. */
  readonly checkMs: number;
}

/** Where HAProxy connects for a server, and how. A setting is undefined if it is not known. */
export interface ServerTarget {
  readonly address?: string | undefined;
  readonly port?: string | undefined;
  /** `none` if the checks go to `address`. */
  readonly checkAddress?: string | undefined;
  readonly checkPort?: string | undefined;
  readonly tls?: "ssl" | "no-ssl" | undefined;
}

/** A server in the reply to `show servers state`. */
export interface HaproxyServer extends ServerState {
  readonly adminFlags: number;
  readonly target: ServerTarget;
  /** It has the keyword `disabled`, and has not been enabled since. */
  readonly isDisabledInFile: boolean;
  /** It is a slot that waits for an address from DNS or from the runtime API, as those of a `server-template` do. */
  readonly isVacant: boolean;
  /** Where clients are sent, unless a health check tries that port. The address may be `-`, and the port 0. */
  readonly unchecked?: { readonly address: string; readonly port: number };
}

export const NO_WEIGHT = "it has the weight 0";

/** More rows of statistics do not fit into a reply. A hostile one could consist of millions of empty lines. */
const MAX_LINES = 100_000;
const MAX_COLUMNS = 200;
const MAX_TABLE_COLUMNS = 40;
const MAX_ROW_LENGTH = 2048;
const CSV_FIELD = /(?:"((?:[^"]|"")*)"|([^,]*)),/gy;
/** Values of the column `type`. */
const TYPE_FRONTEND = "0";
const TYPE_BACKEND = "1";
const TYPE_SERVER = "2";
/** Bits of srv_admin_state. The bit 0x40 only says that the host name was set at run time, as from an SRV record. */
const MAINTENANCE = 0x01 | 0x02;
const CONFIGURED_MAINTENANCE = 0x04;
const UNRESOLVED = 0x20;
const DRAIN = 0x08 | 0x10;
/** A bit of srv_check_state. */
const CHECK_ENABLED = 0x04;

/** Returns the field in the named column, which is empty if the row has none. */
type Row = (column: string) => string;

/** Yields the rows that follow a header. A reply from several workers has a header for each. */
function* readRows(reply: string, split: (line: string) => string[]): Generator<Row> {
  let header: ReadonlyMap<string, number> | undefined;
  for (const line of reply.split("\n", MAX_LINES)) {
    const columns = header;
    if (line.startsWith("# ")) {
      header = new Map(split(line.slice(2)).map((name, index) => [name, index]));
    } else if (columns) {
      const fields = split(line);
      yield (column) => fields[columns.get(column) ?? fields.length] ?? "";
    }
  }
}

function splitCsv(line: string): string[] {
  if (!line.includes('"')) return line.split(",", MAX_COLUMNS);
  const fields: string[] = [];
  for (const [, quoted, plain = ""] of line.slice(0, MAX_ROW_LENGTH).matchAll(CSV_FIELD)) {
    if (fields.length === MAX_COLUMNS) break;
    fields.push(quoted?.replaceAll('""', '"') ?? plain);
  }
  return fields;
}

/** Returns 0 for a field that is empty or no count. */
function toCount(field = ""): number {
  return /^\d{1,15}$/.test(field) ? Number(field) : 0;
}

/** Returns the rows of a reply to `show stat`, or undefined if it has no header. */
export function parseStatistics(reply: string): HaproxyStatistics | undefined {
  if (!/^#/m.test(reply)) return undefined;
  const frontends: FrontendStatistics[] = [];
  const backends: BackendStatistics[] = [];
  const servers: ServerStatistics[] = [];
  for (const row of readRows(reply, splitCsv)) {
    if (!isServerName(`${row("pxname")}/${row("svname")}`)) continue;
    if (row("type") === TYPE_FRONTEND) frontends.push(toFrontend(row));
    if (row("type") === TYPE_BACKEND) backends.push(toBackend(row));
    if (row("type") === TYPE_SERVER) servers.push(toServer(row));
  }
  const byName = new Map(backends.map((each) => [each.name, each]));
  return { frontends, backends, servers: servers.map((each) => withBackendState(each, byName.get(each.backend))) };
}

/** A server with the weight 0 keeps the status UP. Only the row of its backend shows that no other one takes its clients. */
function withBackendState(server: ServerStatistics, backend: BackendStatistics | undefined): ServerStatistics {
  if (!backend || !isUp(server)) return server;
  if (!backend.isDown && (server.isBackup || backend.activeServers > 0)) return server;
  return { ...server, lacksWeight: true, failure: "no-weight", checkDescription: NO_WEIGHT };
}

function toSection(row: Row): SectionStatistics {
  const repliesOf = (statusClass: number) => toCount(row(`hrsp_${statusClass}xx`));
  const total = [1, 2, 3, 4, 5].reduce((sum, statusClass) => sum + repliesOf(statusClass), 0);
  return { name: row("pxname"), replies: { total, clientErrors: repliesOf(4), serverErrors: repliesOf(5) } };
}

function toFrontend(row: Row): FrontendStatistics {
  return {
    ...toSection(row),
    isHttp: row("mode") === "http",
    sessions: toCount(row("scur")),
    limit: toCount(row("slim")) || undefined,
    requests: toCount(row("req_tot")) || toCount(row("stot")),
    deniedRequests: toCount(row("dreq")),
  };
}

function toBackend(row: Row): BackendStatistics {
  return {
    ...toSection(row),
    isDown: row("status").startsWith("DOWN"),
    activeServers: toCount(row("act")),
    failedConnections: toCount(row("econ")),
  };
}

function toServer(row: Row): ServerStatistics {
  return {
    backend: row("pxname"),
    server: row("svname"),
    status: row("status").replace(/ .*/, ""),
    isBackup: row("bck") === "1",
    check: row("check_status"),
    checkDescription: ["check_desc", "check_code", "last_chk"].map(row).filter(Boolean).join(": ") || row("status"),
    failure: toFailure(row),
    endpoint: row("addr"),
    sessions: toCount(row("qcur")) + toCount(row("scur")),
    unchangedMs: 1000 * toCount(row("lastchg")),
    checkMs: toCount(row("check_duration")),
  };
}

/** By the column `check_status`. */
const CHECK_FAILURES: ReadonlyMap<string, DownReason> = new Map([
  ["SOCKERR", "connect-failed"],
  ["L4CON", "connect-failed"],
  ["L4TOUT", "connect-timeout"],
  ["L6TOUT", "tls-failed"],
  ["L6RSP", "tls-failed"],
  ["L7TOUT", "reply-timeout"],
  ["L7RSP", "bad-reply"],
  ["L7STS", "bad-reply"],
  ["PROCERR", "command-failed"],
  ["PROCTOUT", "command-failed"],
  ["HANA", "traffic"],
]);

function toFailure(row: Row): DownReason | undefined {
  if (row("status") === "DOWN (agent)") return "agent";
  // The asterisk means that the next check is in progress.
  const status = row("check_status").replace(/^\* /, "");
  if (status === "L7STS" && /^[1-9]\d\d$/.test(row("check_code"))) return Number(row("check_code"));
  // HAProxy reports the error number only as its text.
  if (status === "L4CON" && row("last_chk").includes("Connection refused")) return "refused";
  if (status === "L4CON" && /No route to host|Network is unreachable/.test(row("last_chk"))) return "unreachable";
  return CHECK_FAILURES.get(status);
}

/** Returns the sessions of the whole process in a reply to `show info`. */
export function parseInfo(reply: string): SessionCount {
  const countOf = (name: string) => toCount(new RegExp(`^${name}: (.*)`, "m").exec(reply)?.[1]);
  return { sessions: countOf("CurrConns"), limit: countOf("Maxconn") || undefined };
}

/** Returns the process that has written a reply to `show info`. */
export function parseWorkerPid(reply: string): number | undefined {
  return toCount(/^Pid: (.*)/m.exec(reply)?.[1]) || undefined;
}

/** The master's reply to `show proc`. */
interface MasterState {
  /** Includes the reloads that have failed. */
  readonly reloads: number;
  /** The latest reload has failed. HAProxy reports this from version 2.5 on. */
  readonly hasFailed: boolean;
  /** The worker of the latest start or reload, which may still be loading. */
  readonly newestWorker: number | undefined;
}

/** Returns undefined if the reply does not describe a master. */
export function parseProcesses(reply: string): MasterState | undefined {
  const [, reloads, failures] = /^\d+ +master +(\d+)(?: \[failed: (\d+)\])?/m.exec(reply) ?? [];
  if (reloads === undefined) return undefined;
  const newestWorker = toCount(/^# workers\n(\d+) /m.exec(reply)?.[1]) || undefined;
  return { reloads: Number(reloads), hasFailed: toCount(failures) > 0, newestWorker };
}

export function countTraffic({ frontends, servers }: HaproxyStatistics): TrafficCounters {
  return {
    requests: frontends.reduce((sum, { requests }) => sum + requests, 0),
    sessions: frontends.reduce((sum, { sessions }) => sum + sessions, 0),
    servers: servers.map(({ backend, server, sessions }) => ({ name: `${backend}/${server}`, sessions })),
  };
}

/** Returns the servers in a reply to `show servers state`, or undefined if it has no header. */
export function parseServerTable(reply: string): HaproxyServer[] | undefined {
  if (!reply.includes("be_name")) return undefined;
  const rows = [...readRows(reply, (line) => line.split(" ", MAX_TABLE_COLUMNS))].filter(
    (row) => row("srv_check_state") !== "" && isServerName(`${row("be_name")}/${row("srv_name")}`),
  );
  // The servers of a backend that have the same host name and port share the addresses of that name.
  const poolOf = (row: Row) => ["be_name", "srv_fqdn", "srv_port"].map(row).join(" ");
  const pools = Map.groupBy(rows, poolOf);
  return rows.map((row) => {
    const server = { backend: row("be_name"), server: row("srv_name"), weight: row("srv_uweight") };
    const address = row("srv_addr");
    const adminFlags = toCount(row("srv_admin_state"));
    const admin = adminFlags & MAINTENANCE ? "maint" : adminFlags & DRAIN ? "drain" : "ready";
    const isUnresolved = (adminFlags & UNRESOLVED) !== 0;
    const working = toCount(row("srv_check_state")) & CHECK_ENABLED ? "up" : "unchecked";
    const stopped = isUnresolved ? "unresolved" : "down";
    const health = admin === "maint" ? "unchecked" : row("srv_op_state") === "0" ? stopped : working;
    const isDisabledInFile = admin === "maint" && (adminFlags & CONFIGURED_MAINTENANCE) !== 0;
    const hasSrvRecord = !["", "-"].includes(row("srvrecord"));
    const isPooled = hasSrvRecord || pools.get(poolOf(row))?.length !== 1;
    const isVacant = isUnresolved ? isPooled : isDisabledInFile && address === "0.0.0.0";
    const port = toCount(row("srv_port"));
    const isPortChecked = working === "up" && (toCount(row("srv_check_port")) || port) === port;
    const unchecked = isPortChecked ? {} : { unchecked: { address, port } };
    return { ...server, admin, adminFlags, health, isDisabledInFile, isVacant, target: toTarget(row), ...unchecked };
  });
}

function toTarget(row: Row): ServerTarget {
  const addressIn = (column: string) => (isIP(row(column)) ? canonicalAddress(row(column)) : undefined);
  const port = toCount(row("srv_port"));
  const endpoint = { address: addressIn("srv_addr"), port: String(port) };
  // Old versions of HAProxy neither report nor save the other settings.
  if (row("srv_check_addr") === "") return endpoint;
  return {
    ...endpoint,
    checkAddress: addressIn("srv_check_addr") ?? "none",
    checkPort: String(toCount(row("srv_check_port")) || port),
    tls: row("srv_use_ssl") === "1" ? "ssl" : "no-ssl",
  };
}

/**
 * Returns true if a server has passed a health check, or none has one. HAProxy reports UP before the first check
 * completes.
 */
export function isBackendKnownUp(servers: readonly ServerStatistics[]): boolean {
  const checked = servers.filter(({ check }) => check !== "");
  return checked.length === 0 || checked.some(({ status, check }) => status === "UP" && !check.endsWith("INI"));
}

export function isUp({ status, lacksWeight }: ServerStatistics): boolean {
  return (status === "UP" || status === "no") && !lacksWeight;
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
