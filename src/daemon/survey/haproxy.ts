/**
 * HAProxy's part of the survey, and the only place in which the daemon queries it. The agent's monitor reports later, and
 * calls a server up that has not been checked yet. `directory` always has the state files of that agent.
 */
import { isIP } from "node:net";
import { listStatements } from "../../agents/builtin/servers/haproxy/configuration.js";
import {
  type BackendStatistics,
  type FrontendStatistics,
  type HaproxyServer,
  type HaproxyStatistics,
  isUp,
  NO_WEIGHT,
  parseInfo,
  parseServerTable,
  parseStatistics,
  type ServerStatistics,
} from "../../agents/builtin/servers/haproxy/replies.js";
import { findUnusedBackends } from "../../agents/builtin/servers/haproxy/routes.js";
import { classifyServers, nameOf } from "../../agents/builtin/servers/haproxy/servers.js";
import { findCommandSocket, queryWorkers } from "../../agents/builtin/servers/haproxy/sockets.js";
import { countServers } from "../../agents/builtin/servers/server-attributes.js";
import { backendState } from "../../core/cib/health/backend-states.js";
import type { Inspection, ProbedServer } from "../../core/health/probe/tasks.js";
import type { Survey, SurveyedBackend, Upstream } from "../../core/health/survey/survey.js";
import { printable } from "../../core/model/printable.js";
import { parseAlternativeNames } from "./certificates.js";
import { tryServers } from "./handshakes.js";
import type { LoadedPatterns, PatternFile } from "./http-ports.js";
import { lastUnit, loadedConfiguration, stateFile } from "./state-files.js";

/** The arguments select all proxies, the types of row (1: frontends, 2: backends), and all servers. */
const SHOW_STATISTICS = { sections: "show stat -1 3 -1", servers: "show stat" };
/** A worker, which is not root, chooses the number of rows and the addresses in them. */
const MAX_SECTIONS = 2000;
const MAX_UPSTREAMS = 2000;
const MAX_NAME_LENGTH = 100;
const MAX_CERTIFICATES = 32;
const MAX_PATTERN_FILES = 16;
/** For one file. The reply must stay below the limit of `querySocket`. */
const MAX_PATTERNS = 20_000;
const MAX_DETAIL_LENGTH = 200;
/** The values of `check_status` for a check that has passed: L4OK, L6OK, L7OK, L7OKC and PROCOK. */
const PASSED = /OKC?$/;
/** The keywords with which a connection to a server may take another route than the address suggests. */
const OWN_ROUTING = /^(source|namespace|socks4|set-bc-mark|set-bc-tos)$/;

interface HaproxySurvey extends Pick<Survey, "frontends" | "limits">, Pick<Inspection, "replies"> {
  readonly proxy: ProbedServer;
  readonly statistics: HaproxyStatistics;
}

/**
 * Resolves with what the current worker reports, or with undefined if it does not answer. The depth `sections` leaves the
 * servers out, of which there can be thousands.
 */
export async function surveyHaproxy(
  proxy: ProbedServer,
  directory: string,
  depth: keyof typeof SHOW_STATISTICS,
): Promise<HaproxySurvey | undefined> {
  const [info, statistics] = await Promise.all([
    askWorker(proxy, directory, "show info").then(parseInfo),
    askWorker(proxy, directory, SHOW_STATISTICS[depth]).then(parseStatistics),
  ]);
  if (!statistics) return undefined;
  const owned = <Row>(rows: readonly Row[]) =>
    rows.slice(0, MAX_SECTIONS).map((row) => ({ ...row, resource: proxy.resource }));
  const frontends = statistics.frontends.filter(hasShortName);
  const counts = [
    { ...info, section: "global" },
    ...frontends.map((each) => ({ ...each, section: `frontend ${each.name}` })),
  ];
  return {
    proxy,
    statistics,
    frontends: owned(frontends.filter(({ isHttp }) => isHttp).map(countFrontendReplies)),
    limits: owned(
      counts.flatMap(({ section, sessions, limit }) => (limit && sessions >= limit ? { section, limit } : [])),
    ),
    replies: owned(statistics.backends.filter(hasShortName).flatMap(countServerErrors)),
  };
}

/** Resolves with the replies of the current worker, which are empty if it does not answer. */
function askWorker(proxy: ProbedServer, directory: string, ...commands: string[]): Promise<string> {
  const running = {
    call: { stateFile: (key: string) => stateFile(proxy, directory, key) },
    unit: lastUnit(proxy, directory),
  };
  const socket = findCommandSocket(running, loadedConfiguration(proxy, directory));
  return queryWorkers(socket, commands, new AbortController().signal);
}

function hasShortName({ name }: { readonly name: string }): boolean {
  return name.length <= MAX_NAME_LENGTH;
}

function countFrontendReplies({ name, deniedRequests, replies }: FrontendStatistics) {
  const { total, clientErrors, serverErrors } = replies;
  const denied = Math.min(deniedRequests, clientErrors);
  return { frontend: name, total, denied, rejected: clientErrors - denied, failed: serverErrors };
}

function countServerErrors({ name, activeServers, failedConnections, replies }: BackendStatistics) {
  // The 503 for a failed connection or an empty backend is HAProxy's own, and its checks report that.
  const errors = activeServers > 0 ? replies.serverErrors - failedConnections : 0;
  return errors > 0 ? [{ backend: name, errors, others: replies.total - replies.serverErrors }] : [];
}

/** Returns a line for each server that is down, such as `app/web1 (192.0.2.21:80): Layer7 wrong status: 503`. */
export function describeDownServers(servers: readonly ServerStatistics[]): string[] {
  return servers
    .filter(({ status, lacksWeight }) => status === "DOWN" || lacksWeight)
    .map((server) => `${nameOf(server)} (${server.endpoint}): ${server.checkDescription}`);
}

/**
 * Resolves with the survey at the depth `servers` and the state of each backend, or with undefined if the worker does not
 * answer. It tries a handshake with the servers whose port HAProxy does not check.
 */
export async function surveyBackends(proxy: ProbedServer, directory: string) {
  const [survey, table] = await Promise.all([
    surveyHaproxy(proxy, directory, "servers"),
    askWorker(proxy, directory, "show servers state").then(parseServerTable),
  ]);
  if (!survey || !table) return undefined;
  const handshakes = await tryUncheckedServers(table);
  const upstreams = survey.statistics.servers.slice(0, MAX_UPSTREAMS).map(
    (server): Upstream => ({
      resource: proxy.resource,
      backend: server.backend.slice(0, MAX_NAME_LENGTH),
      endpoint: printable(server.endpoint.slice(0, MAX_NAME_LENGTH)),
      state: handshakes.get(nameOf(server)) ?? "watched",
    }),
  );
  const unused = findUnusedBackends(loadedConfiguration(proxy, directory), lastUnit(proxy, directory));
  const backends = rateBackends(survey, table, findObstacles(table, handshakes)).map((each) =>
    unused.has(each.backend) ? { ...each, unused: unused.get(each.backend) } : each,
  );
  return { ...survey, upstreams, backends };
}

/**
 * Resolves with the addresses of the servers that get clients, by backend. A server without an IP address is undefined.
 * The result is empty if the worker does not answer, or if its connections may not follow the host's ordinary routes.
 */
export async function listServerAddresses(
  proxy: ProbedServer,
  directory: string,
): Promise<Map<string, (string | undefined)[]>> {
  const statements = listStatements(loadedConfiguration(proxy, directory), /^(?!#|balance$)/);
  if (statements.some(({ words }) => words.some((word) => OWN_ROUTING.test(word)))) return new Map();
  const table = parseServerTable(await askWorker(proxy, directory, "show servers state")) ?? [];
  const backends = Map.groupBy(table.filter(isUsable), ({ backend }) => backend);
  return new Map([...backends].map(([name, servers]) => [name, servers.map(({ target }) => target.address)]));
}

function rateBackends(
  { proxy: { resource }, statistics }: HaproxySurvey,
  table: readonly HaproxyServer[],
  obstacles: ReadonlyMap<string, string>,
) {
  const servers = statistics.servers.map((each) => {
    const obstacle = obstacles.get(nameOf(each));
    return obstacle ? { ...each, status: "DOWN", checkDescription: obstacle } : each;
  });
  const serversByBackend = Map.groupBy(servers, ({ backend }) => backend);
  const counted = Map.groupBy(classifyServers(servers, table, new Map()).counted, ({ backend }) => backend);
  const names = new Set(statistics.backends.filter(hasShortName).map(({ name }) => name));
  return [...names].slice(0, MAX_SECTIONS).map((backend): SurveyedBackend => {
    const categories = counted.get(backend)?.map(({ category }) => category);
    if (!categories) return { resource, backend, state: "serverless" };
    const own = serversByBackend.get(backend) ?? [];
    const state = backendState(countServers(backend, categories));
    if (state === "up") return { resource, backend, state: isTested(own) ? state : "untested" };
    const [detail] = describeDownServers(own);
    return { resource, backend, state, detail: detail && printable(detail.slice(0, MAX_DETAIL_LENGTH)) };
  });
}

/** Returns whether a server that gets clients has passed its last check, or has none. */
function isTested(servers: readonly ServerStatistics[]): boolean {
  const regular = servers.filter(({ isBackup }) => !isBackup);
  return (regular.length > 0 ? regular : servers).some(
    (each) => isUp(each) && (each.check === "" || PASSED.test(each.check)),
  );
}

function isUsable({ admin, health }: HaproxyServer): boolean {
  return admin === "ready" && (health === "up" || health === "unchecked");
}

/** Resolves with the result of a handshake with each server that gets clients on a port without a check, by `BACKEND/SERVER`. */
async function tryUncheckedServers(table: readonly HaproxyServer[]): Promise<Map<string, Upstream["state"]>> {
  const targets = table
    .filter((server) => isUsable(server) && server.weight !== "0")
    .flatMap((server) => (server.unchecked ? { ...server.unchecked, name: nameOf(server) } : []));
  const resultOf = await tryServers(targets);
  return new Map(targets.map((target) => [target.name, resultOf(target)]));
}

/** Returns the reasons why servers that HAProxy calls up would serve no client, by `BACKEND/SERVER`. */
function findObstacles(table: readonly HaproxyServer[], handshakes: ReadonlyMap<string, Upstream["state"]>) {
  const obstacles = new Map<string, string>();
  for (const server of table.filter(isUsable)) {
    const name = nameOf(server);
    if (server.weight === "0") obstacles.set(name, NO_WEIGHT);
    if (handshakes.get(name) === "closed") obstacles.set(name, "it accepts no connection");
  }
  return obstacles;
}

/** Resolves with one DNS name of each certificate that the current worker has loaded, in alphabetical order. */
export async function listCertificateNames(proxy: ProbedServer, directory: string): Promise<string[]> {
  // A semicolon or a space in a file's name would end the command.
  const files = (await askWorker(proxy, directory, "show ssl cert")).match(/^[\w/][\w/.*@+-]*$/gm) ?? [];
  if (files.length === 0) return [];
  const commands = files.slice(0, MAX_CERTIFICATES).map((file) => `show ssl cert ${file}`);
  const details = await askWorker(proxy, directory, ...commands);
  const lists = details.match(/^Subject Alternative Name: .*/gm) ?? [];
  return lists.flatMap((list) => parseAlternativeNames(list).find((name) => !isIP(name)) ?? []).sort();
}

/** Resolves with the entries that the current worker has loaded from these files, or with undefined if it does not answer. */
export async function readPatternFiles(
  proxy: ProbedServer,
  directory: string,
  files: readonly PatternFile[],
): Promise<LoadedPatterns[] | undefined> {
  const queries: { readonly command: string; readonly file: PatternFile }[] = [];
  for (const [kind, wanted] of Map.groupBy(files, (file) => file.kind)) {
    const index = await askWorker(proxy, directory, `show ${kind}`);
    // HAProxy 3.4 shows these files only on a socket with the level admin.
    if (index.startsWith("Permission denied")) continue;
    if (!index.startsWith("# id") || !index.endsWith("\n\n")) return undefined;
    for (const [line, id, path = ""] of index.matchAll(/^(\d+) \((\S+)\) .*/gm)) {
      const size = Number(/ entry_cnt=(\d+)$/.exec(line)?.[1] ?? 0);
      const uses = wanted.filter((file) => file.path === path);
      if (size > MAX_PATTERNS || uses.length === 0) continue;
      // The command has the file's number, because a semicolon in its name would begin another command.
      const selectsBackend = uses.some((file) => file.selectsBackend);
      queries.push({ command: `show ${kind} #${id}`, file: { kind, path, selectsBackend } });
    }
  }
  const replies = await Promise.all(
    queries.slice(0, MAX_PATTERN_FILES).map(({ command }) => askWorker(proxy, directory, command)),
  );
  // Each entry begins with its address in memory, and a complete reply ends with an empty line.
  if (!replies.every((reply) => reply === "\n" || (reply.startsWith("0x") && reply.endsWith("\n\n")))) return undefined;
  return queries.slice(0, MAX_PATTERN_FILES).map(({ file }, index) => ({
    ...file,
    entries: (replies[index] ?? "").split("\n", MAX_PATTERNS).flatMap((entry) => {
      const [, key, value = ""] = entry.split(" ", 3);
      return key === undefined ? [] : { key, value };
    }),
  }));
}
