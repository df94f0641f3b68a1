/**
 * HAProxy, in master-worker mode.
 *
 * In that mode the pid survives reloads, and the listening sockets pass to the new worker without extra configuration, so
 * no connection is refused. A direct start runs from a copy of the configuration, because the master rereads the file at
 * every reload and must read exactly what was validated.
 */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { serverChangeAttribute, unusedBackendAttributes } from "../../../../core/cib/health/backend-attributes.js";
import { parseServerStates } from "../../../../core/cib/health/server-states.js";
import type { Millis } from "../../../../core/model/duration.js";
import { shellQuote } from "../../../../core/model/shell.js";
import { DEFAULT_CONFIGURATIONS, optionValues } from "../../../host-programs.js";
import { type AgentCall, failure, notConfigured, waitUntil } from "../../agent.js";
import { listThreads, type ServerProcess } from "../../processes.js";
import { runProgram, SAFE_FILE } from "../../programs.js";
import { requireCopy, writeCopy } from "../configuration.js";
import { findMain, listWorkers, makeDirectory, replaceWorkers, startDaemon } from "../control.js";
import { HAPROXY_DESCRIPTION } from "../descriptions.js";
import { fromPath, SourceReader, statFile, toPath } from "../files.js";
import { RESPONSE_CHECK_LEVEL } from "../health.js";
import { hasLoadedAllFiles } from "../inputs/loaded-files.js";
import { parseListener } from "../ports.js";
import { checkCreatable } from "../readiness.js";
import { MAX_SOCKET_REPLY_MIB, type NoReply, querySocket } from "../requests.js";
import {
  type Configuration,
  errorIn,
  type Inspection,
  problemOf,
  type Server,
  type ServerHealth,
  type ServerKind,
  type ThreadGroup,
  unitTestCommand,
} from "../server.js";
import {
  countAttributes,
  publishProxyAttributes,
  resourceCommand,
  resourceOf,
  stateAttributes,
} from "../server-attributes.js";
import { TrafficLog } from "../traffic-log.js";
import { runValidation, skipValidation } from "../validation.js";
import { areWorkersRunning, eventLoops } from "../worker-threads.js";
import { listPaths, listStatements, numericOption } from "./configuration.js";
import { DownReasonWatch } from "./down-reasons.js";
import { listCertificates, listReferencedFiles } from "./inputs.js";
import { ServerOutageWatch } from "./outages.js";
import { isLoading, observeReload } from "./reload-progress.js";
import { ReloadWatch } from "./reloads.js";
import {
  countSessions,
  countTraffic,
  type HaproxyServer,
  isBackendKnownUp,
  parseStatistics,
  type ServerStatistics,
} from "./replies.js";
import { findUnusedBackends } from "./routes.js";
import { classifyServers } from "./servers.js";
import { findCommandSocket, findStatsSocket, masterSocketOf, queryWorkers, storeStatsSocket } from "./sockets.js";
import { findIgnoredChange } from "./state-file.js";
import {
  type Enforcement,
  enforceStates,
  launchText,
  overrideCommands,
  readServerTable,
  storedStates,
  storeStates,
} from "./states.js";

/** The arguments select all proxies, the types of row (2: backends, 4: servers), and all servers. */
const SHOW_SERVERS = "show stat -1 6 -1";
/** HAProxy appends a temporary suffix, and the kernel allows 107 bytes. */
const MAX_SOCKET_PATH = 95;
/** The time in which the master must confirm that a worker serves, if the stats socket refuses connections. */
const CONFIRM_SERVING_MS: Millis = 500;
/** Attributes go to all nodes, and a worker, which is not root, chooses their number and length. */
const MAX_ATTRIBUTES = 6000;
const MAX_ATTRIBUTES_LENGTH = 1024 * 1024;

/** A readiness test ends HAProxy this long before its own timeout, to read what HAProxy has printed so far. */
const REPORT_MS: Millis = 1000;

const RELATIVE_DEFAULT_PATH = /^([ \t]*default-path[ \t]+)(config|parent)\b/gm;
const CODE_KEYWORDS = /^(lua-load|lua-load-per-thread|lua-prepend-path|ssl-provider-path)$/;
/** As in `ipv4@` and `tcp6@`. */
const ADDRESS_FAMILY_PREFIX = /(ipv|tcp)[46]?@/g;

/** The stats socket's report on the servers. */
type Statistics =
  | { readonly kind: "answered"; readonly servers: readonly ServerStatistics[] }
  | { readonly kind: NoReply | "too-large" | "not-asked" };

const NOT_ASKED: Statistics = { kind: "not-asked" };

/**
 * Mounts a socket in a chroot, and runs a command even if that fails. The arguments are safe-file, the socket, the mount
 * point and the command. The tmpfs is for a file system that is full or read-only.
 */
const WITH_SOCKET = `
socket=$1 target=$2 directory=\${2%/*}
shift 2
create() { [ -e "$target" ] || { "$0" mkdir "$directory" && "$0" append "$target" true; }; }
{ [ ! -L "$target" ] && [ ! -L "$directory" ] &&
  { create || { mount -n -t tmpfs -o size=4k,mode=755 tmpfs "$directory" && create; }; } &&
  mount -n --bind "$socket" "$target"; } 2>/dev/null || echo "cannot mount $socket at $target: its messages will be lost"
exec "$@"
`;

export class Haproxy implements ServerKind {
  readonly description = HAPROXY_DESCRIPTION;
  readonly packages = ["haproxy"];
  readonly stopSignal = "SIGUSR1";
  readonly drainsInReload = true;
  readonly units = {
    names: ["haproxy.service"],
    defaultFiles: [DEFAULT_CONFIGURATIONS.haproxy],
    reloadSignal: "SIGUSR2" as const,
    filesIn: listSources,
  };
  readonly referencedFiles = listReferencedFiles;
  readonly findIgnoredChange = findIgnoredChange;
  readonly observeReload = observeReload;
  readonly traffic = new TrafficLog();
  private readonly reloads = new ReloadWatch();
  private readonly watches = { outages: new ServerOutageWatch(), reasons: new DownReasonWatch() };
  /** The stats socket in the latest configuration, which saves parsing it at every monitor. */
  private configured:
    | { readonly text: string; readonly parameter: string; readonly socket: string | undefined }
    | undefined;
  /** The same for its unused backends. */
  private unused: { readonly text: string; readonly names: ReadonlySet<string> } | undefined;

  async validateSettings({ settings: { stats_socket: socket } }: Server): Promise<void> {
    if (socket && !isAbsolute(socket))
      throw notConfigured(`parameter stats_socket: '${socket}' is not the absolute path of a Unix socket`);
  }

  async render({ settings, unit }: Server, reader: SourceReader): Promise<string> {
    let text = "";
    for (const path of unit?.files.length ? unit.files : [settings.conf]) text = await appendSource(text, path, reader);
    return text;
  }

  async test(server: Server, { file }: Configuration): Promise<string | undefined> {
    const { call, settings, unit } = server;
    // The unit runs a script, which may set variables or name further files.
    if (unit?.command.length === 0) return skipValidation(call, "unit-script");
    const command = unit ? unitTestCommand(unit, "-c") : [settings.binary, "-c", "-f", file];
    const timeoutMs = call.action === "ready" ? Math.max(REPORT_MS, call.remainingMs - REPORT_MS) : Infinity;
    const result = await runValidation(server, command, timeoutMs);
    if (!result) return undefined;
    const { rc, stdout, stderr, timedOut } = result;
    // Without an error, the configuration may be valid, so the action times out instead of failing.
    if (timedOut && !this.findError(stderr.split("\n"))) {
      call.setExitReason("HAProxy is still reading its configuration: check that the names of its servers resolve");
      if (!call.signal.aborted) await once(call.signal, "abort");
      call.signal.throwIfAborted();
    }
    return rc === 0 ? undefined : errorIn(server, stdout + stderr);
  }

  findError(lines: readonly string[]): string | undefined {
    return lines.find((line) => line.startsWith("[ALERT]"))?.replace(/^[^:]*: */, "");
  }

  listeners(text: string) {
    return listStatements(text, /^bind$/).flatMap(({ words, isConditional }) => {
      const endpoints = isConditional ? [] : (words[1] ?? "").replace(ADDRESS_FAMILY_PREFIX, "").split(",");
      return endpoints.flatMap((endpoint) => parseListener(endpoint, words.includes("transparent")));
    });
  }

  codeFiles(text: string): string[] {
    return listStatements(text, CODE_KEYWORDS).map(({ words }) => toPath(words[1] ?? ""));
  }

  /**
   * Returns the files of the rings, and the pid file of a unit. The sockets are left out, because Debian gives their
   * directory to HAProxy's user.
   */
  async writtenPaths({ unit }: Server, text: string): Promise<string[]> {
    // `-p` overrides `pidfile`. A direct start always passes it, and a script may.
    const pidFiles = unit?.command.length ? [...optionValues(unit.command, ["-p"]), ...listPaths(text, "pidfile")] : [];
    return [...listPaths(text, "backing-file"), ...pidFiles.slice(0, 1).filter(isAbsolute)];
  }

  loadsUnknownFiles(text: string): boolean {
    return listStatements(text, /^lua-load/).length > 0;
  }

  certificates(server: Server, text: string): Promise<string[]> {
    return listCertificates(server, text, new SourceReader(server.call));
  }

  async checkHost({ call, settings }: Server, text: string): Promise<void> {
    for (const path of [settings.pidfile, ...listUnixSockets(text)]) await checkCreatable(call, path);
    const root = listPaths(text, "chroot", false).at(-1);
    if (root && !(await statFile(call, root))?.isDirectory())
      throw failure(`${settings.conf}: the chroot ${root} does not exist: run 'mkdir -p ${shellQuote(root)}'`);
  }

  delaysStop(text: string): boolean {
    return listStatements(text, /^grace$/).length > 0;
  }

  stopLimitMs(text: string): Millis | undefined {
    const [statement = ""] = text.match(/^[ \t]*hard-stop-after[ \t].*/gm)?.slice(-1) ?? [];
    return numericOption(statement.split(/[\s"'#]+/), "hard-stop-after");
  }

  async launch(server: Server, { file, text }: Configuration): Promise<void> {
    const { call, settings } = server;
    storeStates(server);
    await makeSocketDirectories(call, text ?? "");
    call.clearState("sock");
    // Without a writable state directory, serving matters more than server_states. The monitor then reports it.
    const launchFile = text !== undefined && writeCopy(call, "launch", launchText(server, text));
    const options = launchFile ? ["-f", launchFile, ...masterSocketOptions(call)] : ["-f", file];
    const command = [settings.binary, "-W", "-D", ...options, "-p", settings.pidfile];
    const output = await startDaemon(server, await withLogSocket(call, text ?? "", command), settings.pidfile);
    for (const message of output.match(/^cannot mount.*/m) ?? []) call.log(message);
  }

  backendTest(server: Server, text: string) {
    const { call, settings } = server;
    const socket = this.statsSocket(server, text);
    if (socket) return async () => hasUsableServer(await readServers(call, socket), this.unusedBackends(server, text));
    call.log(`no stats socket in ${settings.conf}: a HAProxy that hangs will not be noticed, unless url is set`);
    return undefined;
  }

  async reload(server: Server, text: string, previous: string): Promise<void> {
    const { call } = server;
    await makeSocketDirectories(call, text);
    requireCopy(call, "launch", launchText(server, text));
    try {
      await replaceWorkers(server, "SIGUSR2");
    } catch (error) {
      if (previous) writeCopy(call, "launch", launchText(server, previous));
      throw error;
    }
  }

  /**
   * Enforces the stored server states after a start or reload. Even a launch file leaves work to do: it gives drained
   * servers only a weight of 0.
   */
  async afterLoad(server: Server, text: string): Promise<void> {
    if (["start", "migrate_from"].includes(server.call.action)) storeStates(server);
    storeStatsSocket(server);
    server.call.clearState("released");
    this.watchReloads(server);
    if (storedStates(server)) await enforceStates(server, text);
  }

  close(): void {
    this.reloads.close();
  }

  /**
   * Applies changed server states. Never fails, because the cluster would then
   * restart HAProxy. The monitor retries, and reports what is not in force.
   */
  async applySettings(server: Server, text: string): Promise<void> {
    storeStatsSocket(server);
    if (!updateStates(server, text)) return;
    this.watchReloads(server);
    const { problem, needsReload } = await enforceStates(server, text);
    if (problem) server.call.log(problem);
    // The reload would also load a saved map or certificate.
    if (needsReload && text && !server.unit && (await hasLoadedAllFiles(server, findMain(server), "configuration"))) {
      const reloadProblem = await problemOf(this.reload(server, text, text));
      if (reloadProblem) server.call.log(reloadProblem);
      else await this.afterLoad(server, text);
    }
  }

  selectOldWorkers(workers: readonly ServerProcess[]): readonly ServerProcess[] {
    return withoutLoading(workers).slice(0, -1);
  }

  listThreadGroups({ main }: Inspection): ThreadGroup[] {
    return withoutLoading(listWorkers(main))
      .slice(-1)
      .map(({ pid }) => eventLoops(listThreads(pid)));
  }

  async check(inspection: Inspection): Promise<ServerHealth> {
    const { call, level, configuration } = inspection;
    storeStatsSocket(inspection);
    const socket = this.statsSocket(inspection, configuration);
    // Asked first, so that a worker that hangs costs only one time limit.
    const statistics =
      socket && level >= RESPONSE_CHECK_LEVEL ? await checkSocket(inspection, socket, this.traffic) : NOT_ASKED;
    const unused = this.unusedBackends(inspection, configuration);
    const isResponsive = statistics.kind === "answered";
    // The master could not reach the worker either, and unanswered requests would use up its own connections.
    if (statistics.kind === "timeout") await publish(inspection, this.watches, unused, statistics);
    else if (call.action === "monitor") {
      const { table, hasChanged } = await monitorStates(inspection);
      this.watchReloads(inspection);
      const current = hasChanged && isResponsive ? await readServers(call, socket) : statistics;
      await publish(inspection, this.watches, unused, current, table);
    }
    const hasServed = async () =>
      !socket || hasUsableServer(isResponsive ? statistics : await readServers(call, socket), unused);
    return { isResponsive, hasServed };
  }

  async report(inspection: Inspection): Promise<void> {
    const { call, configuration } = inspection;
    const statistics = await readServers(call, this.statsSocket(inspection, configuration));
    if (statistics.kind === "answered" || statistics.kind === "not-asked")
      await publish(
        inspection,
        this.watches,
        this.unusedBackends(inspection, configuration),
        statistics,
        await readServerTable(call, findCommandSocket(inspection, configuration)),
      );
  }

  private watchReloads(server: Server): void {
    const path = server.unit && masterSocketOf(server.unit);
    if (path) this.reloads.update(path, overrideCommands(server));
  }

  private unusedBackends({ unit }: Server, text: string): ReadonlySet<string> {
    if (this.unused?.text !== text) this.unused = { text, names: new Set(findUnusedBackends(text, unit).keys()) };
    return this.unused.names;
  }

  private statsSocket({ settings }: Server, text: string): string | undefined {
    const parameter = settings.stats_socket ?? "";
    if (this.configured?.text !== text || this.configured.parameter !== parameter)
      this.configured = { text, parameter, socket: findStatsSocket(parameter, text) };
    return this.configured.socket;
  }
}

/** Leaves out a new worker that has not replaced its predecessor yet, and may still fail. */
function withoutLoading(workers: readonly ServerProcess[]): readonly ServerProcess[] {
  const newest = workers.at(-1);
  return newest && workers.length > 1 && isLoading(newest) ? workers.slice(0, -1) : workers;
}

/** Returns the configuration files and directories on a command line (haproxy(1)). */
function listSources(command: readonly string[]): string[] {
  const [directory = ""] = optionValues(command, ["-C"]);
  const listed = command.includes("--") ? command.slice(command.indexOf("--") + 1) : [];
  return [...optionValues(command, ["-f"]), ...listed].map((file) => (isAbsolute(file) ? file : join(directory, file)));
}

/** Rewrites `default-path`, so that paths relative to the original file still resolve from the copy. */
async function appendSource(before: string, path: string, reader: SourceReader): Promise<string> {
  const isDirectory = (await reader.stat(path))?.isDirectory();
  let text = before;
  for (const file of isDirectory ? await listConfigurationFiles(reader, path) : [path]) {
    if (text !== "" && !text.endsWith("\n")) text += "\n";
    text += await reader.read(file);
  }
  const origin = fromPath(isDirectory ? path : dirname(path));
  return text.replace(RELATIVE_DEFAULT_PATH, (_, start, base) => {
    return `${start}origin ${origin}${base === "parent" ? "/.." : ""}`;
  });
}

/** Returns the files that HAProxy reads from a directory. */
async function listConfigurationFiles(reader: SourceReader, directory: string): Promise<string[]> {
  const names = await reader.list(directory);
  return names.filter((name) => name.endsWith(".cfg") && !name.startsWith(".")).map((name) => `${directory}/${name}`);
}

/** Returns the options that create the master socket, or none if HAProxy cannot use its path. */
function masterSocketOptions(call: AgentCall): string[] {
  const path = call.stateFile("sock");
  const isUsable = Buffer.byteLength(path) <= MAX_SOCKET_PATH && !path.includes(",");
  return isUsable ? ["-S", `${path},mode,600`] : [];
}

function listUnixSockets(text: string): string[] {
  return [...listPaths(text, "stats socket"), ...listPaths(text, "bind")];
}

/**
 * Creates the directories of the configuration's Unix sockets. They are usually under /run, which is empty after boot,
 * and HAProxy does not create them.
 */
async function makeSocketDirectories(call: AgentCall, text: string): Promise<void> {
  for (const directory of new Set(listUnixSockets(text).map((path) => dirname(path))))
    await makeDirectory(call, directory);
}

/**
 * Returns the command, wrapped if necessary so that HAProxy can log. A chrooted HAProxy looks for its syslog socket
 * inside the chroot, where journald does not listen. Like Debian's haproxy.service, the command mounts the socket
 * there, in a mount namespace that ends with HAProxy.
 */
async function withLogSocket(call: AgentCall, text: string, command: string[]): Promise<string[]> {
  const root = listPaths(text, "chroot").at(-1);
  const [socket] = listPaths(text, "log");
  const isSocket = async (path: string) => (await statFile(call, path))?.isSocket();
  if (!root || !socket || !(await isSocket(socket))) return command;
  // Without systemd, a socket in the chroot is the syslog daemon's own. Unlike a mount, it survives that one's restart.
  if (!existsSync("/run/systemd/system") && (await isSocket(root + socket))) return command;
  const unshare = ["unshare", "--mount", "--propagation", "slave"];
  if ((await runProgram(call, [...unshare, "true"])).rc === 0)
    return [...unshare, "/bin/sh", "-c", WITH_SOCKET, SAFE_FILE, socket, root + socket, ...command];
  call.log(`cannot create a mount namespace: HAProxy cannot log to ${socket} from its chroot`);
  return command;
}

/** Stores changed overrides for a running HAProxy. The launch file gets them for a reload that bypasses the agent. */
function updateStates(server: Server, text: string): boolean {
  const hasChanged = storeStates(server);
  if (hasChanged && text && !server.unit) writeCopy(server.call, "launch", launchText(server, text));
  return hasChanged;
}

/** Enforces `server_states`, and adds a warning for what is not in force. */
async function monitorStates(inspection: Inspection): Promise<Enforcement> {
  const { call, configuration, warnings } = inspection;
  if (call.isProbe) updateStates(inspection, configuration);
  const enforcement = await enforceStates(inspection, configuration);
  if (enforcement.problem) warnings.push(`server_states is not in force: ${enforcement.problem}`);
  const entries = storedStates(inspection).split(/\s+/);
  const malformed = entries.find((entry) => entry && parseServerStates(entry).size === 0);
  if (malformed) warnings.push(`parameter server_states: ignoring the invalid entry '${malformed}'`);
  return enforcement;
}

function withClients(servers: readonly ServerStatistics[], unused: ReadonlySet<string>): ServerStatistics[] {
  return servers.filter(({ backend }) => !unused.has(backend));
}

function hasUsableServer(statistics: Statistics, unused: ReadonlySet<string>): boolean {
  return statistics.kind === "answered" && isBackendKnownUp(withClients(statistics.servers, unused));
}

/** Throws an AgentFailure if HAProxy hangs. Only adds a warning if it serves, but its statistics cannot be read. */
async function checkSocket(inspection: Inspection, socket: string, traffic: TrafficLog): Promise<Statistics> {
  const { call, main, warnings } = inspection;
  const statistics = await readServers(call, socket, traffic);
  if (statistics.kind === "answered") return statistics;
  if (statistics.kind === "too-large") {
    warnings.push(
      `the backends are not monitored: ${socket} sends more than ${MAX_SOCKET_REPLY_MIB} MiB of statistics`,
    );
    return statistics;
  }
  // All stats sockets share one limit, even the read-only ones and the master's connection to the worker.
  if (statistics.kind === "timeout" && (await areWorkersRunning(inspection))) {
    warnings.push(
      `the backends are not monitored: ${socket} does not respond; close idle connections to HAProxy's stats sockets, or raise 'stats maxconn'`,
    );
    return statistics;
  }
  // Another HAProxy with the same configuration replaces the socket file, and a reload does not restore it.
  if (statistics.kind === "refused" && (await waitUntil(call, CONFIRM_SERVING_MS, () => isServing(inspection)))) {
    warnings.push(`the stats socket ${socket} was removed or replaced: run '${resourceCommand(call, "restart")}'`);
    return statistics;
  }
  throw failure(`haproxy (pid ${main.pid}) is running, but its stats socket ${socket} did not respond within 1 s`);
}

async function isServing(server: Inspection): Promise<boolean> {
  const socket = findCommandSocket(server, server.configuration);
  return /^Stopping: 0$/m.test(await queryWorkers(socket, ["show info"], server.call.signal));
}

async function readServers(call: AgentCall, socket: string | undefined, traffic?: TrafficLog): Promise<Statistics> {
  if (!socket) return NOT_ASKED;
  const reply = await querySocket(socket, "show stat", call.signal);
  if (reply.kind !== "answered") return reply;
  const statistics = parseStatistics(reply.text);
  if (!statistics) return { kind: "invalid" };
  traffic?.record(countTraffic(statistics), Date.now());
  return { kind: "answered", servers: statistics.servers };
}

/** Publishes the state of the servers as node attributes. */
async function publish(
  inspection: Inspection,
  { outages, reasons }: { readonly outages: ServerOutageWatch; readonly reasons: DownReasonWatch },
  unused: ReadonlySet<string>,
  statistics: Statistics,
  table: readonly HaproxyServer[] = [],
): Promise<void> {
  const { call, configuration, warnings } = inspection;
  const resource = resourceOf(call);
  const answered = statistics.kind === "answered" ? statistics.servers : [];
  const servers = statistics.kind === "not-asked" && table.length > 0 ? await askMaster(inspection) : answered;
  const change = outages.observe(withClients(servers, unused), configuration, Date.now());
  const sessions = table.length > 0 ? await readSessions(inspection) : undefined;
  const intervals = outages.checkIntervals(configuration);
  const { counted, listed } = classifyServers(servers, table, parseServerStates(storedStates(inspection)));
  const attributes = {
    ...countAttributes(resource, counted, ({ category }) => category, intervals),
    ...unusedBackendAttributes(resource, unused),
    ...stateAttributes(resource, listed, sessions),
    ...(change && serverChangeAttribute(resource, change)),
  };
  const explained = stateAttributes(resource, reasons.explain(listed, servers, performance.now()), sessions);
  // The reasons must not end the monitoring of a large proxy just when many servers fail.
  const published = [{ ...attributes, ...explained }, attributes].find(fitsIntoStatus);
  if (!published) warnings.push("the backends are not monitored: HAProxy reports too many of them");
  publishProxyAttributes(inspection, published);
}

function fitsIntoStatus(attributes: Readonly<Record<string, string>>): boolean {
  return Object.keys(attributes).length <= MAX_ATTRIBUTES && JSON.stringify(attributes).length <= MAX_ATTRIBUTES_LENGTH;
}

/** Returns the statistics without a stats socket. The table of servers does not say which are backups. */
async function askMaster(inspection: Inspection): Promise<readonly ServerStatistics[]> {
  const socket = findCommandSocket(inspection, inspection.configuration);
  return parseStatistics(await queryWorkers(socket, [SHOW_SERVERS], inspection.call.signal))?.servers ?? [];
}

/**
 * Returns the session counts of the servers that are out of service. If a worker does not answer, the counts are left
 * out, not underestimated.
 */
async function readSessions(inspection: Inspection): Promise<ReadonlyMap<string, number>> {
  const overrides = parseServerStates(storedStates(inspection));
  if (![...overrides.values()].some(({ state }) => state)) return new Map();
  const { call, configuration, oldWorkers } = inspection;
  const reply = await queryWorkers(
    findCommandSocket(inspection, configuration),
    [SHOW_SERVERS],
    call.signal,
    oldWorkers,
  );
  return countSessions(overrides, parseStatistics(reply)?.servers ?? []);
}
