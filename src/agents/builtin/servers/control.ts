/**
 * Finds, starts, reloads and stops the processes of a server. It is in one of three states:
 *   stopped    no process of its group exists
 *   running    the process in the pid file has the server's name and is root's, or the last one that did is still alive
 *   orphaned   the main process was killed, but its workers still hold the sockets
 */

import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { MAY_RESUME } from "../../../core/addresses/handover/resumable-stop.js";
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary, unlessThrown } from "../../../core/model/invariant.js";
import { mapValues } from "../../../core/model/records.js";
import { owned } from "../../../linux/descriptor.js";
import { createMemoryFile, forbidGrowth } from "../../../linux/memory-file.js";
import { listTcpSockets, type TcpState } from "../../../linux/netlink/tcp-sockets.js";
import { isOnHost, isSystemUser, listPids, socketsOf, userOf } from "../../../linux/programs.js";
import { findUntrustedComponent } from "../../trusted-path.js";
import { type AgentCall, failure, isShortage, readFileStart, readIfPresent, waitUntil } from "../agent.js";
import { ProcessGroup } from "../process-group.js";
import {
  handlesSignal,
  isOwnProcess,
  listChildren,
  readPidFile,
  readProcess,
  readProcessFile,
  type ServerProcess,
  sendSignal,
  sessionSerialOf,
} from "../processes.js";
import { runProgram, SAFE_FILE, safeFile } from "../programs.js";
import { listDrainedAddresses } from "../vip/handover/routes.js";
import { remoteSocketQuery } from "../vip/handover/sockets.js";
import { statFile } from "./files.js";
import { errorIn, programNames, type ReloadProgress, type ReloadState, type Server, trySaveState } from "./server.js";

/** The time for a server to write its pid file. A short timeout reduces only the first part. */
const START_MS: Millis = 5000;
const EXTRA_START_MS: Millis = 1000;
/** A server that is finishing a reload may be rewriting its pid file. */
const PID_FILE_REWRITE_MS: Millis = 500;
const PID_FILE_REMOVAL_MS: Millis = 1000;
/** The time for a new main process to install its signal handlers. */
const SIGNAL_HANDLER_MS: Millis = 1000;

export const RELOAD_MS: Millis = 10_000;
/** The share of that time to wait after each signal. A main process that has just started may miss the first. */
const RELOAD_WAIT_SHARES = [0.3, 0.7];

const DEFAULT_STOP_TIMEOUT_MS: Millis = 20_000;
/** The time for open requests on a node that drains no address. */
const GRACEFUL_STOP_MS: Millis = 5000;
/** The stop signal is repeated, because HAProxy's main process can lose one that arrives just after it starts. */
const STOP_SIGNAL_INTERVAL_MS: Millis = 1000;
/** The times to exit after SIGTERM, after SIGTERM in a recovery, and after SIGKILL. */
const TERMINATE_MS: Millis = 2000;
const URGENT_TERMINATE_MS: Millis = 500;
const KILL_MS: Millis = 2000;
/** Below the default RestartSec, so that a unit is stopped before `Restart=always` starts it again. */
const DRAIN_POLL_MS: Millis = 50;
/** The kernel keeps sending in these states after the server has closed a socket, but not after a reboot. */
const FLUSHING_STATES: readonly TcpState[] = ["fin-wait-1", "last-ack", "closing"];

const NOBODY_UID = 65534;
/** Workers inherit the file with the output of the start, so another user decides its size. */
const MAX_START_OUTPUT_BYTES = 1024 * 1024;

/** The main process as it was last seen. Stored as `PID START_TICKS [SERIAL]`. */
interface SavedProcess {
  readonly pid: number;
  readonly startTicks: number;
  /** Identifies its session (`sessionSerialOf`), if it led its process group. */
  readonly serial: string | undefined;
}

/** How far a stop has come. A `suspended` process cannot finish its connections, so there is nothing to wait for. */
type ShutdownState = "running" | "suspended" | "exited";

/**
 * Returns the path of the running server's pid file. The configuration may have been edited since the start, which
 * therefore records the path.
 */
export function pidFileOf({ call, settings }: Server): string {
  return call.loadState("pidfile") || settings.pidfile;
}

/**
 * Returns the server's main process, or undefined if it is not running. The saved process counts too, so that a server
 * whose pid file was removed does not look stopped.
 */
export function findMain(server: Server): ServerProcess | undefined {
  const pid = readMainPid(server);
  const main = pid === undefined ? undefined : readProcess(pid);
  if (main && hasName(server, main) && isOwnProcess(main.pid)) return main;
  return findSavedMain(server) ?? (hasTrustedPidFile(server) ? undefined : searchForMain(server));
}

/**
 * Returns whether only root can change the pid file and its directory. Otherwise another user can remove the file, or
 * put that of another instance in its place, even in a sticky directory.
 */
function hasTrustedPidFile(server: Server): boolean {
  const file = pidFileOf(server);
  return [file, dirname(file)].every((path) => unlessThrown(() => findUntrustedComponent(path) === undefined));
}

function readMainPid(server: Server): number | undefined {
  const pid = readPidFile(pidFileOf(server));
  return pid !== undefined && (hasTrustedPidFile(server) || wasStartedFor(server, pid)) ? pid : undefined;
}

/** Returns whether root has started the process with the pid file or the configuration of this resource. */
function wasStartedFor(server: Server, pid: number): boolean {
  if (!isOwnProcess(pid) || !isOnHost(pid)) return false;
  // nginx joins its arguments with spaces, and ends a directive with a semicolon.
  const words = ` ${readProcessFile(pid, "cmdline").replace(/[\0;]/g, " ")} `;
  return [pidFileOf(server), server.settings.conf].some((path) => words.includes(` ${path} `));
}

/**
 * Returns the server's main process from a search of all processes, or undefined if there is none. A test of the
 * configuration has the same arguments, but no workers.
 */
function searchForMain(server: Server): ServerProcess | undefined {
  return listPids()
    .filter((pid) => wasStartedFor(server, pid))
    .flatMap((pid) => readProcess(pid) ?? [])
    .find((each) => hasName(server, each) && each.group === each.pid && listWorkers(each).length > 0);
}

export function findSavedMain(server: Server): ServerProcess | undefined {
  const saved = loadMain(server);
  const current = saved && readProcess(saved.pid);
  return current?.startTicks === saved?.startTicks ? current : undefined;
}

export function hasName(server: Server, candidate: ServerProcess): boolean {
  return programNames(server).includes(candidate.name);
}

export function saveMain({ call }: Server, { pid, group, startTicks }: ServerProcess): void {
  const serial = group === pid ? sessionSerialOf(pid) : undefined;
  const value = serial ? `${pid} ${startTicks} ${serial}` : `${pid} ${startTicks}`;
  if (call.loadState("process") !== value) trySaveState(call, "process", value);
}

function loadMain({ call }: Server): SavedProcess | undefined {
  const [pid, startTicks, serial] = call.loadState("process")?.split(" ") ?? [];
  return pid ? { pid: Number(pid), startTicks: Number(startTicks), serial } : undefined;
}

/** Returns the id of another resource on this node, of any agent, whose server has this main process. */
export function findOtherResource({ call }: Server, { pid, startTicks }: ServerProcess): string | undefined {
  for (const name of existsSync(call.stateDirectory) ? readdirSync(call.stateDirectory) : []) {
    const [, resource] = /^[^-]+-(.+)\.process$/.exec(name) ?? [];
    if (resource === undefined || resource === call.instance) continue;
    const [savedPid, savedTicks] = readIfPresent(join(call.stateDirectory, name)).split(" ").map(Number);
    if (savedPid === pid && savedTicks === startTicks) return resource;
  }
  return undefined;
}

/**
 * Returns the group in which a dead main process may have left workers. Once that is empty, any user can get its
 * number.
 */
export function findOrphans(server: Server): ProcessGroup | undefined {
  const saved = loadMain(server);
  const pid = readMainPid(server) ?? saved?.pid;
  if (pid === undefined || readProcess(pid)) return undefined;
  return new ProcessGroup(pid, (member) => {
    if (!hasName(server, member)) return false;
    if (saved?.pid === pid && saved.serial) return sessionSerialOf(member.pid) === saved.serial;
    const uid = userOf(member.pid);
    return uid !== undefined && (isSystemUser(uid) || uid === NOBODY_UID);
  });
}

/** Returns the process whose workers accept new connections: `main`, or its successor. */
export function servingMain({ kind }: Server, main: ServerProcess): ServerProcess {
  return kind.findSuccessor?.(main) ?? main;
}

/** Returns the workers of a main process, oldest first, without helpers that run other programs. */
export function listWorkers(main: ServerProcess): ServerProcess[] {
  return listChildren(main.pid)
    .flatMap((pid) => readProcess(pid) ?? [])
    .filter(({ name }) => name === main.name)
    .sort((a, b) => a.startTicks - b.startTicks || a.pid - b.pid);
}

export async function killOrphans(server: Server): Promise<void> {
  const { call, kind, name } = server;
  const group = findOrphans(server);
  if (!group || (await group.waitUntilGone(call, kind.orphanGraceMs ?? 0))) return;
  call.log(`killing the orphaned workers of ${name} (main process ${group.id} has exited)`);
  await group.kill(call);
}

/** Creates a missing directory, such as one under /run after a boot. */
export async function makeDirectory(call: AgentCall, path: string): Promise<void> {
  if ((await statFile(call, path))?.isDirectory()) return;
  if ((await safeFile(call, "mkdir", path)).rc !== 0) call.log(`cannot create ${path}`);
}

/** Removes a stale pid file, and tells whether the server could write a new one. */
export async function preparePidFile(call: AgentCall, file: string): Promise<boolean> {
  if (dirname(file) !== call.stateDirectory) {
    await makeDirectory(call, dirname(file));
    return (await safeFile(call, "replace", file, "")).rc === 0 && (await safeFile(call, "remove", file)).rc === 0;
  }
  return succeeds(() => {
    writeFileSync(file, "\n");
    rmSync(file);
  });
}

/** Runs a command that daemonises, and waits for its pid file. Resolves with what it has printed. */
export async function startDaemon(server: Server, command: readonly string[], pidFile: string): Promise<string> {
  const { call } = server;
  // HAProxy would start without its pid file, and then run unmanaged.
  if (!(await preparePidFile(call, pidFile)))
    throw failure(`cannot write the pid file ${pidFile}: check the free space, or set the parameter pidfile`);
  trySaveState(call, "pidfile", pidFile);
  // The server's workers run as another user, and would inherit the parameters, which may be secrets.
  const environment = mapValues(call.environment, (value, name) =>
    name.startsWith("OCF_RESKEY_") ? undefined : value,
  );
  using output = owned(createMemoryFile("start-output"));
  const outputFile = `/proc/${process.pid}/fd/${output.fd}`;
  const readOutput = () => readFileStart(outputFile, MAX_START_OUTPUT_BYTES);
  // Without error_log, nginx would go on to write a line to this file for every bad request.
  const limitOutput = () => succeeds(() => forbidGrowth(output.fd));
  try {
    const { rc } = await runProgram(call, command, { outputFile, environment, scope: "resource" });
    if (rc !== 0) throw failure(errorIn(server, readOutput()));
    if (!(await waitForMain(server, call.limitToTimeout(START_MS) + EXTRA_START_MS)))
      throw failure(`${pidFile} has no running pid, check the server's log: ${errorIn(server, readOutput())}`);
    if (!limitOutput())
      throw failure(`a process of ${server.name} prevents the limit on its output: check its modules and scripts`);
    return readOutput();
  } catch (error) {
    limitOutput();
    throw error;
  }
}

async function waitForMain(server: Server, limitMs: Millis): Promise<ServerProcess | undefined> {
  let main: ServerProcess | undefined;
  await waitUntil(server.call, limitMs, () => {
    main = findMain(server);
    return main !== undefined;
  });
  return main;
}

async function requireMain(server: Server): Promise<ServerProcess> {
  const main = await waitForMain(server, PID_FILE_REWRITE_MS);
  if (!main) throw failure(`${server.name} is not running: start it instead`);
  return main;
}

/** Sends a signal to the main process, once it has installed its handler. Until then the signal would kill it. */
export async function signalMain(server: Server, signal: NodeJS.Signals): Promise<void> {
  const main = await requireMain(server);
  await waitUntil(server.call, SIGNAL_HANDLER_MS, () => handlesSignal(main.pid, signal));
  sendSignal(main.pid, signal);
}

/** Begins to follow a reload that is about to be requested. For most servers, a new worker proves it. */
export async function observeReload(server: Server, main: ServerProcess): Promise<ReloadProgress> {
  if (server.kind.observeReload) return server.kind.observeReload(server, main);
  const oldWorkers = new Set(listChildren(main.pid));
  return async () => (listChildren(main.pid).some((pid) => !oldWorkers.has(pid)) ? "done" : "not-begun");
}

/** Makes the main process start new workers, which take over the sockets while the old ones drain. */
export async function replaceWorkers(server: Server, signal: NodeJS.Signals): Promise<void> {
  const { call, name } = server;
  const progress = await observeReload(server, await requireMain(server));
  const limitMs = call.limitToTimeout(RELOAD_MS);
  let state = "not-begun" as ReloadState;
  const isDone = async () => {
    state = await progress();
    return state === "done";
  };
  for (const share of RELOAD_WAIT_SHARES) {
    if (state === "not-begun") await signalMain(server, signal);
    if (await waitUntil(call, share * limitMs, isDone)) return;
  }
  const problem = state === "loading" ? "has not loaded its configuration" : "started no new worker";
  throw failure(`${name} ${problem} within ${Math.floor(limitMs / 1000)} s of ${signal}: check its log`);
}

/** Stops the server, whatever its state. `configuration` is the active text. */
export async function stopServer(server: Server, configuration: string): Promise<void> {
  const { call } = server;
  const main = findMain(server);
  if (main) {
    const shutdown = new Shutdown(server, main, configuration);
    await shutdown.finishRequests();
    await shutdown.terminate();
    await shutdown.flushSockets();
  } else await killOrphans(server);
  const pidFile = pidFileOf(server);
  if (dirname(pidFile) === call.stateDirectory) succeeds(() => rmSync(pidFile));
  else if (readPidFile(pidFile))
    await runProgram(call, [SAFE_FILE, "remove", pidFile], { timeoutMs: PID_FILE_REMOVAL_MS });
  for (const key of ["pidfile", "process"]) succeeds(() => call.clearState(key));
}

/** Returns whether the stop follows a failure. */
export function isRecovery(call: AgentCall): boolean {
  return call.parameter("CRM_meta_recovery") === "true";
}

/** Returns whether the stop may become resumable (resumable-stop.ts). */
export function mayResume(call: AgentCall): boolean {
  return call.parameter(MAY_RESUME) === "true";
}

/** Returns whether the cluster wants the server back that this stop is ending. */
export function isResumed(call: AgentCall): boolean {
  return mayResume(call) && call.isStartQueued;
}

/**
 * Asks the server to stop, and waits a few seconds for open requests, or as long as the node drains an address. Then
 * sends SIGTERM, and SIGKILL. The scheduler adds the drain to the stop's timeout (docs/internals/handover.md), so that
 * timeout is too long to detect a server that hangs. Only one that is seen to be stopping gets that time.
 */
export class Shutdown {
  private readonly group: ProcessGroup;
  /** A main process that something else has started may not lead its own group. */
  private readonly processes: readonly ServerProcess[];
  /** The main process, and its successor if it has one. */
  private readonly mainProcesses: readonly ServerProcess[];
  /** In a recovery, an address may be waiting for this stop. */
  private readonly isUrgent: boolean;
  private readonly drainDeadline: Millis;
  private hasFinishedRequests = false;

  constructor(
    private readonly server: Server,
    private readonly main: ServerProcess,
    private readonly configuration: string,
  ) {
    this.group = new ProcessGroup(main.pid, ({ name }) => name === main.name);
    this.group.rememberMembers();
    this.processes = [main, ...listWorkers(main)];
    this.mainProcesses = [...new Set([main, servingMain(server, main)])];
    const { call, kind } = server;
    this.isUrgent = isRecovery(call) && kind.stopSignal !== "SIGTERM";
    const timeoutMs = Number(call.parameter("CRM_meta_timeout")) || DEFAULT_STOP_TIMEOUT_MS;
    const elapsedMs = Math.max(0, timeoutMs - call.remainingMs);
    this.drainDeadline = performance.now() + call.limitToTimeout(timeoutMs) - elapsedMs;
  }

  /**
   * Lets the server finish its open requests, unless the stop is urgent. Never rejects: a failed stop gets the node
   * fenced, so an error in watching the drain only ends the wait.
   */
  async finishRequests(): Promise<void> {
    try {
      this.hasFinishedRequests = !this.isUrgent && (await this.stopGracefully()) === "exited";
    } catch (error) {
      this.server.call.log(`cannot wait for open requests: ${errorSummary(error)}`);
    }
  }

  /** Waits until the kernel has sent the last responses of a drain. Never rejects. */
  async flushSockets(): Promise<void> {
    const { call } = this.server;
    if (!this.hasFinishedRequests) return;
    const isFlushed = (addresses: readonly string[]) =>
      !hasDrainedSockets(this.server, this.configuration, addresses, FLUSHING_STATES);
    await waitWhileDraining(call, this.drainDeadline, isFlushed).catch((error) => {
      call.log(`cannot wait for the last responses: ${errorSummary(error)}`);
    });
  }

  /** Ends the processes that are left. */
  async terminate(): Promise<void> {
    const { call, name } = this.server;
    const { isUrgent } = this;
    if (this.hasFinishedRequests) return;
    call.signal.throwIfAborted();
    if (!this.isSuspended()) {
      if (!isUrgent) call.log(`${name} still has connections: closing them`);
      this.signalIfAlive("SIGTERM");
      if (await this.waitForExit(isUrgent ? URGENT_TERMINATE_MS : TERMINATE_MS)) return;
    }
    await this.kill();
  }

  private async stopGracefully(): Promise<ShutdownState> {
    const { call, kind } = this.server;
    const deadline = Math.min(this.drainDeadline, performance.now() + GRACEFUL_STOP_MS);
    const hasEnded = async () => (await this.state()) !== "running";
    await waitUntil(call, SIGNAL_HANDLER_MS, async () => handlesSignal(this.main.pid, kind.stopSignal) || hasEnded());
    trySaveState(call, "stopping", identify(this.main));
    while (performance.now() < deadline && !(await hasEnded())) {
      this.signalIfAlive(kind.stopSignal);
      await waitUntil(call, Math.min(STOP_SIGNAL_INTERVAL_MS, deadline - performance.now()), hasEnded);
    }
    if (!(await hasEnded()) && !this.ignoresStop()) await waitWhileDraining(call, this.drainDeadline, hasEnded);
    return this.state();
  }

  private async kill(): Promise<void> {
    const { call, name } = this.server;
    for (const { pid } of this.survivors()) sendSignal(pid, "SIGKILL");
    await this.group.kill(call);
    if (!(await this.waitForExit(KILL_MS)))
      throw failure(`${name} has survived SIGKILL: inspect it with 'ps -eo pid,pgid,stat,wchan,args'`);
  }

  /**
   * Returns whether the server still has its listeners although it was told to stop. Closing the listeners is the first
   * step of a graceful stop.
   */
  private ignoresStop(): boolean {
    const { kind } = this.server;
    if (kind.delaysStop?.(this.configuration)) return false;
    const ports = listenerPorts(this.server, this.configuration);
    const rootListeners = listTcpSockets({ states: ["listening"], ports, maxPerUser: 0 });
    if (rootListeners.length === 0) return false;
    const survivors = this.survivors();
    const oldestAndNewest = [...survivors.slice(0, 1), ...survivors.slice(-1)];
    return oldestAndNewest.some(({ pid }) => {
      const own = socketsOf(pid);
      return rootListeners.some(({ inode }) => own.has(inode));
    });
  }

  private survivors(): ServerProcess[] {
    return this.processes.flatMap(({ pid, startTicks }) => {
      const current = readProcess(pid);
      return current?.startTicks === startTicks ? current : [];
    });
  }

  private signalIfAlive(signal: NodeJS.Signals): void {
    for (const { pid, startTicks } of this.mainProcesses)
      if (readProcess(pid)?.startTicks === startTicks) sendSignal(pid, signal);
  }

  private isSuspended(): boolean {
    return this.survivors().some((each) => each.isSuspended);
  }

  private async state(): Promise<ShutdownState> {
    if (this.isSuspended()) return "suspended";
    return this.survivors().length > 0 || (await this.group.isAlive()) ? "running" : "exited";
  }

  private waitForExit(limitMs: Millis): Promise<boolean> {
    return waitUntil(this.server.call, limitMs, async () => (await this.state()) === "exited");
  }
}

/** Returns whether a stop has asked this process to exit. The stop ends with the daemon, but the process may drain for minutes. */
export function wasAskedToStop({ call }: Server, main: ServerProcess): boolean {
  return call.loadState("stopping") === identify(main);
}

const identify = ({ pid, startTicks }: ServerProcess) => `${pid} ${startTicks}`;

/**
 * Returns whether a connection to the addresses is in one of the states. The sockets of other services do not count,
 * unless this server's ports are unknown.
 */
export function hasDrainedSockets(
  server: Server,
  configuration: string,
  addresses: readonly string[],
  states: readonly TcpState[],
): boolean {
  if (addresses.length === 0) return false;
  const ports = listenerPorts(server, configuration);
  const query = remoteSocketQuery(addresses, states);
  return listTcpSockets(ports.length > 0 ? { ...query, ports } : query).length > 0;
}

function listenerPorts({ kind }: Server, configuration: string) {
  return kind.listeners(configuration).map((listener) => listener.ports);
}

/**
 * Waits until `isDone`, the deadline, or the end of this node's last drain. A start that came just too late to resume the
 * server also ends the wait, because the drain's own connections had ended by then.
 */
async function waitWhileDraining(
  call: AgentCall,
  deadline: Millis,
  isDone: (addresses: readonly string[]) => boolean | Promise<boolean>,
): Promise<void> {
  for (let addresses = listDrainedAddresses(); addresses.length > 0; addresses = listDrainedAddresses()) {
    if (performance.now() >= deadline || isResumed(call) || (await isDone(addresses))) return;
    await delay(DRAIN_POLL_MS, undefined, { signal: call.signal });
  }
}

/** Throws only a shortage, which says nothing about the operation. */
function succeeds(operation: () => void): boolean {
  try {
    operation();
    return true;
  } catch (error) {
    if (isShortage(error)) throw error;
    return false;
  }
}
