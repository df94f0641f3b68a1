/**
 * HAProxy, in master-worker mode.
 *
 * In that mode the pid survives reloads, and the listening sockets pass to the new worker without extra configuration, so
 * no connection is refused. HAProxy runs from a copy of its configuration, because the master rereads the file at every
 * reload and must read exactly what was validated.
 */
import { existsSync } from "node:fs";
import { dirname, isAbsolute } from "node:path";
import { serverChangeAttribute } from "../../../core/cib/backend-attributes.js";
import { parseServerStates } from "../../../core/cib/server-states.js";
import { type AgentCall, failure, notConfigured, waitUntil } from "../agent.js";
import type { ServerProcess } from "../processes.js";
import { runProgram, SAFE_FILE } from "../programs.js";
import { requireCopy, writeCopy } from "./configuration.js";
import { makeDirectory, replaceWorkers, startDaemon } from "./control.js";
import { HAPROXY_DESCRIPTION } from "./descriptions.js";
import { fromPath, readText, type SourceReader, statFile, toPath } from "./files.js";
import { listPaths, listStatements } from "./haproxy-configuration.js";
import { ServerOutageWatch } from "./haproxy-outages.js";
import type { HaproxyServer, ServerStatistics } from "./haproxy-replies.js";
import { countSessions, countTraffic, isBackendKnownUp, isUp, parseStatistics } from "./haproxy-replies.js";
import {
  enforceStates,
  launchText,
  queryMaster,
  readServerTable,
  storedStates,
  storeStates,
} from "./haproxy-states.js";
import { parseListener } from "./ports.js";
import { checkCreatable } from "./readiness.js";
import { type NoReply, querySocket } from "./requests.js";
import type { Configuration, Inspection, Server, ServerHealth, ServerKind } from "./server.js";
import { errorIn, problemOf } from "./server.js";
import { countAttributes, resourceOf, stateAttributes } from "./server-attributes.js";
import { TrafficLog } from "./traffic-log.js";

const SHOW_SERVERS = "show stat -1 4 -1";
const SHOW_FRONTENDS_AND_SERVERS = "show stat -1 5 -1";
/** HAProxy appends a temporary suffix, and the kernel allows 107 bytes. */
const MAX_SOCKET_PATH = 95;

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
  readonly debianPackage = "haproxy";
  readonly stopSignal = "SIGUSR1";
  readonly traffic = new TrafficLog();
  private readonly outages = new ServerOutageWatch();
  private configured = { text: "", socket: "" };

  async validateSettings({ settings: { stats_socket: socket } }: Server): Promise<void> {
    if (socket && !isAbsolute(socket))
      throw notConfigured(`parameter stats_socket: '${socket}' is not the absolute path of a Unix socket`);
  }

  /** Rewrites `default-path`, so that paths relative to the original file still resolve from the copy. */
  async render({ settings: { conf } }: Server, reader: SourceReader): Promise<string> {
    const isDirectory = (await reader.stat(conf))?.isDirectory();
    const names = isDirectory ? (await reader.list(conf)).filter((name) => /^[^.].*\.cfg$/.test(name)) : undefined;
    let text = "";
    for (const file of names?.map((name) => `${conf}/${name}`) ?? [conf])
      text += (text === "" || text.endsWith("\n") ? "" : "\n") + (await reader.read(file));
    const origin = fromPath(isDirectory ? conf : dirname(conf));
    return text.replace(/^([ \t]*default-path[ \t]+)(config|parent)\b/gm, (_, start, base) => {
      return `${start}origin ${origin}${base === "parent" ? "/.." : ""}`;
    });
  }

  async test(server: Server, { file }: Configuration): Promise<string | undefined> {
    const { rc, stdout, stderr } = await runProgram(server.call, [server.settings.binary, "-c", "-f", file]);
    return rc === 0 ? undefined : errorIn(server, stdout + stderr);
  }

  findError(lines: readonly string[]): string | undefined {
    return lines.find((line) => line.startsWith("[ALERT]"))?.replace(/^[^:]*: */, "");
  }

  listeners(text: string) {
    return listStatements(text, /^bind$/).flatMap(({ words, isConditional }) => {
      const endpoints = isConditional ? [] : (words[1] ?? "").replace(/(ipv|tcp)[46]?@/g, "").split(",");
      return endpoints.flatMap((endpoint) => parseListener(endpoint, words.includes("transparent")));
    });
  }

  async certificates({ call }: Server, text: string): Promise<string[]> {
    const names: string[] = [];
    let base = "";
    for (const { words } of listStatements(text, /^(crt-base|bind|server|default-server|server-template)$/)) {
      if (words[0] === "crt-base") base = `${words[1]}/`;
      const after = (option: string) => words.filter((_, index) => words[index - 1] === option);
      const lists = [];
      for (const file of after("crt-list")) lists.push(await readText(call, toPath(file)));
      const listed = lists.join("\n").match(/(?<=^[ \t]*)[^\s#]+/gm) ?? [];
      for (const name of [...after("crt"), ...listed]) names.push(toPath(isAbsolute(name) ? name : base + name));
    }
    return names;
  }

  async checkHost({ call, settings }: Server, text: string): Promise<void> {
    for (const path of [settings.pidfile, ...listUnixSockets(text)]) await checkCreatable(call, path);
    const root = listPaths(text, "chroot", false).at(-1);
    if (root && !(await statFile(call, root))?.isDirectory())
      throw failure(`${settings.conf}: the chroot ${root} does not exist: run 'mkdir -p ${root}'`);
  }

  delaysStop(text: string): boolean {
    return listStatements(text, /^grace$/).length > 0;
  }

  async launch(server: Server, { file, text }: Configuration): Promise<void> {
    const { call, settings } = server;
    storeStates(server);
    await makeSocketDirectories(call, text ?? "");
    call.clearState("sock");
    // Without a writable state directory, serving matters more than server_states. The monitor then reports it.
    const launchFile = text !== undefined && writeCopy(call, "launch", launchText(server, text));
    const master = call.stateFile("sock");
    const hasMaster = launchFile && Buffer.byteLength(master) <= MAX_SOCKET_PATH && !master.includes(",");
    const options = ["-f", launchFile || file, ...(hasMaster ? ["-S", `${master},mode,600`] : [])];
    const command = [settings.binary, "-W", "-D", ...options, "-p", settings.pidfile];
    const output = await startDaemon(server, await withLogSocket(call, text ?? "", command), settings.pidfile);
    for (const message of output.match(/^cannot mount.*/m) ?? []) call.log(message);
    await finishStates(server, text ?? "");
  }

  backendTest(server: Server, text: string) {
    const { call, settings } = server;
    const socket = this.statsSocket(server, text);
    if (socket) return async () => hasUsableServer(await readServers(call, socket));
    call.log(`no stats socket in ${settings.conf}: the state of HAProxy and its backends will not be monitored`);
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
    await finishStates(server, text);
  }

  /** Never fails, because the cluster would then restart HAProxy. The monitor retries, and reports what is not in force. */
  async applySettings(server: Server, text: string): Promise<boolean> {
    if (!updateStates(server, text)) return false;
    const { problem, needsReload } = await enforceStates(server, text);
    const reloadProblem = needsReload && text && (await problemOf(this.reload(server, text, text)));
    for (const message of [problem, reloadProblem]) if (message) server.call.log(message);
    return true;
  }

  selectOldWorkers(workers: readonly ServerProcess[]): readonly ServerProcess[] {
    return workers.slice(0, -1);
  }

  async check(inspection: Inspection): Promise<ServerHealth> {
    const { call, level, configuration, warnings } = inspection;
    const socket = this.statsSocket(inspection, configuration);
    // Asked first, so that a worker that hangs costs only one time limit.
    const servers = socket && level >= 10 ? await checkSocket(inspection, socket, this.traffic) : undefined;
    if (call.action === "monitor") {
      if (call.isProbe) updateStates(inspection, configuration);
      const { table, hasChanged, problem } = await enforceStates(inspection, configuration);
      if (problem) warnings.push(`server_states is not in force: ${problem}`);
      const entries = storedStates(inspection).split(/\s+/);
      const malformed = entries.find((entry) => entry && parseServerStates(entry).size === 0);
      if (malformed) warnings.push(`parameter server_states: ignoring the invalid entry '${malformed}'`);
      const current = hasChanged && servers ? await readServers(call, socket) : servers;
      await publish(inspection, this.outages, typeof current === "object" ? current : [], table);
    }
    const hasServed = async () => !socket || hasUsableServer(servers ?? (await readServers(call, socket)));
    return { isResponsive: servers !== undefined, hasServed };
  }

  async report(inspection: Inspection): Promise<void> {
    const socket = this.statsSocket(inspection, inspection.configuration);
    const servers = socket ? await readServers(inspection.call, socket) : [];
    if (typeof servers === "object")
      await publish(inspection, this.outages, servers, await readServerTable(inspection.call));
  }

  /** Empty if there is no usable one. */
  private statsSocket({ settings }: Server, text: string): string {
    if (text !== this.configured.text) this.configured = { text, socket: listPaths(text, "stats socket")[0] ?? "" };
    return settings.stats_socket || this.configured.socket;
  }
}

function listUnixSockets(text: string): string[] {
  return [...listPaths(text, "stats socket"), ...listPaths(text, "bind")];
}

/** They are usually under /run, which is empty after boot, and HAProxy does not create them. */
async function makeSocketDirectories(call: AgentCall, text: string): Promise<void> {
  for (const directory of new Set(listUnixSockets(text).map((path) => dirname(path))))
    await makeDirectory(call, directory);
}

/**
 * A chrooted HAProxy looks for its syslog socket inside the chroot, where journald does not listen. Like Debian's
 * haproxy.service, the command mounts the socket there, in a mount namespace that ends with HAProxy.
 */
async function withLogSocket(call: AgentCall, text: string, command: string[]): Promise<string[]> {
  const [root, [socket]] = [listPaths(text, "chroot").at(-1), listPaths(text, "log")];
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
  if (hasChanged && text) writeCopy(server.call, "launch", launchText(server, text));
  return hasChanged;
}

/** A new worker already has the overrides from its configuration, except that drained servers only have a weight of 0. */
async function finishStates(server: Server, text: string): Promise<void> {
  server.call.clearState("released");
  if (storedStates(server)) await enforceStates(server, text);
}

function hasUsableServer(reply: readonly ServerStatistics[] | NoReply): boolean {
  return typeof reply === "object" && isBackendKnownUp(reply);
}

/**
 * Undefined, with a warning, if only the socket is lost. Another HAProxy with the same configuration replaces the socket
 * file, and a reload does not restore it.
 */
async function checkSocket({ call, main, warnings }: Inspection, socket: string, traffic: TrafficLog) {
  const servers = await readServers(call, socket, traffic);
  if (typeof servers === "object") return servers;
  const isServing = async () => /^Stopping: 0$/m.test(await queryMaster(call, "@1 show info"));
  if (servers !== "refused" || !(await waitUntil(call, 500, isServing)))
    throw failure(`haproxy (pid ${main.pid}) is running, but its stats socket ${socket} did not respond within 1 s`);
  warnings.push(`the stats socket ${socket} was removed or replaced: run 'crm resource restart ${resourceOf(call)}'`);
  return undefined;
}

async function readServers(
  call: AgentCall,
  socket: string,
  traffic?: TrafficLog,
): Promise<ServerStatistics[] | NoReply> {
  const reply = await querySocket(socket, SHOW_FRONTENDS_AND_SERVERS, call.signal);
  if (typeof reply === "string") return reply;
  if (!/^#/m.test(reply.text)) return "invalid";
  const servers = parseStatistics(reply.text);
  traffic?.record(countTraffic(reply.text, servers), Date.now());
  return servers;
}

/** If a worker does not answer, the sessions are left out rather than underestimated. */
async function publish(
  inspection: Inspection,
  outages: ServerOutageWatch,
  servers: readonly ServerStatistics[],
  table: readonly HaproxyServer[] = [],
): Promise<void> {
  const { call, configuration, oldWorkers } = inspection;
  const change = outages.observe(servers, configuration, Date.now());
  const overrides = parseServerStates(storedStates(inspection));
  const request = ["@1", ...oldWorkers.map((pid) => `@!${pid}`)]
    .map((worker) => `${worker} ${SHOW_SERVERS}`)
    .join("; ");
  const needsSessions = table.length > 0 && [...overrides.values()].some(({ state }) => state);
  const statistics = needsSessions ? parseStatistics(await queryMaster(call, request)) : [];
  call.publishAttributes({
    ...countAttributes(resourceOf(call), servers, isUp),
    ...stateAttributes(resourceOf(call), table, countSessions(overrides, statistics)),
    ...(change && serverChangeAttribute(resourceOf(call), change)),
  });
}
