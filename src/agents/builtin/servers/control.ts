/**
 * Finds, starts, reloads and stops the processes of a server. It is in one of three states:
 *   stopped    no process of its group exists
 *   running    the process in the pid file has the server's name and is root's, or the last one that did is still alive
 *   orphaned   the main process was killed, but its workers still hold the sockets
 */
import { closeSync, openSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import { listTcpSockets } from "../../../linux/netlink/tcp-sockets.js";
import { isSystemUser, socketsOf, userOf } from "../../../linux/programs.js";
import { type AgentCall, failure, isShortage, readIfPresent, waitUntil } from "../agent.js";
import { ProcessGroup } from "../process-group.js";
import {
  handlesSignal,
  isOwnProcess,
  listChildren,
  readPidFile,
  readProcess,
  type ServerProcess,
  sendSignal,
  sessionSerialOf,
} from "../processes.js";
import { runProgram, SAFE_FILE, safeFile } from "../programs.js";
import { listDrainedAddresses } from "../vip/handover/routes.js";
import { listSockets } from "../vip/handover/sockets.js";
import { statFile } from "./files.js";
import { errorIn, type Server, trySaveState } from "./server.js";

const START_MS: Millis = 5000;
const RELOAD_MS: Millis = 10_000;
/** The time for open requests on a node that drains no address. */
const GRACEFUL_STOP_MS: Millis = 5000;
const TERMINATE_MS: Millis = 2000;
const SECOND: Millis = 1000;
const DRAIN_POLL_MS: Millis = 200;
const NOBODY = 65534;

/** The configuration may have been edited since the start, which therefore records the path. */
export function pidFileOf({ call, settings }: Server): string {
  return call.loadState("pidfile") || settings.pidfile;
}

/** The saved process counts too, so that a server whose pid file was removed does not look stopped. */
export function findMain(server: Server): ServerProcess | undefined {
  const pid = readPidFile(pidFileOf(server));
  const main = pid === undefined ? undefined : readProcess(pid);
  if (main && hasName(server, main) && isOwnProcess(main.pid)) return main;
  const saved = loadMain(server);
  const current = saved && readProcess(saved.pid);
  return current?.startTicks === saved?.startTicks ? current : undefined;
}

/** `binary` may be a script that executes the server under its usual name. */
function hasName({ name, kind }: Server, candidate: ServerProcess): boolean {
  return [name, kind.debianPackage, kind.description.type].includes(candidate.name);
}

export function saveMain({ call }: Server, { pid, group, startTicks }: ServerProcess): void {
  const value = [pid, startTicks, (group === pid && sessionSerialOf(pid)) || []].flat().join(" ");
  if (call.loadState("process") !== value) trySaveState(call, "process", value);
}

function loadMain({ call }: Server) {
  const [pid, startTicks, serial] = call.loadState("process")?.split(" ") ?? [];
  return pid ? { pid: Number(pid), startTicks: Number(startTicks), serial } : undefined;
}

/** The group in which a dead main process may have left workers. Once that is empty, any user can get its number. */
export function findOrphans(server: Server): ProcessGroup | undefined {
  const saved = loadMain(server);
  const pid = readPidFile(pidFileOf(server)) ?? saved?.pid;
  if (pid === undefined || readProcess(pid)) return undefined;
  return new ProcessGroup(pid, (member) => {
    if (!hasName(server, member)) return false;
    if (saved?.pid === pid && saved.serial) return sessionSerialOf(member.pid) === saved.serial;
    const uid = userOf(member.pid);
    return uid !== undefined && (isSystemUser(uid) || uid === NOBODY);
  });
}

/** Oldest first, without helpers that run other programs. */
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
  // Error messages quote lines of the configuration.
  const privateFile = call.stateFile("out");
  const outputFile = succeeds(() => closeSync(openSync(privateFile, "w", 0o600))) ? privateFile : "/dev/null";
  const { rc } = await runProgram(call, command, { outputFile });
  if (rc !== 0) throw failure(errorIn(server, readIfPresent(outputFile)));
  if (!(await waitUntil(call, call.limitToTimeout(START_MS) + SECOND, () => findMain(server) !== undefined)))
    throw failure(
      `${pidFile} has no running pid, check the server's log: ${errorIn(server, readIfPresent(outputFile))}`,
    );
  return readIfPresent(outputFile);
}

/** Sends a signal to the main process, once it has installed its handler. Until then the signal would kill it. */
export async function signalMain(server: Server, signal: NodeJS.Signals): Promise<ServerProcess> {
  // A server that is finishing an earlier reload may be rewriting its pid file.
  await waitUntil(server.call, SECOND / 2, () => findMain(server) !== undefined);
  const main = findMain(server);
  if (!main) throw failure(`${server.name} is not running: start it instead`);
  await waitUntil(server.call, SECOND, () => handlesSignal(main.pid, signal));
  sendSignal(main.pid, signal);
  return main;
}

/** Makes the main process start new workers, which take over the sockets while the old ones drain. */
export async function replaceWorkers(server: Server, signal: NodeJS.Signals): Promise<void> {
  const { call, name } = server;
  const childrenOf = (main: ServerProcess | undefined) => (main ? listChildren(main.pid) : []);
  await waitUntil(call, SECOND / 2, () => findMain(server) !== undefined);
  const before = new Set(childrenOf(findMain(server)));
  const limitMs = call.limitToTimeout(RELOAD_MS);
  // A main process that has just started may miss the first signal.
  for (const share of [0.3, 0.7]) {
    const main = await signalMain(server, signal);
    if (await waitUntil(call, share * limitMs, () => childrenOf(main).some((pid) => !before.has(pid)))) return;
  }
  throw failure(`${name} started no new worker within ${Math.floor(limitMs / 1000)} s of ${signal}: check its log`);
}

/** Stops the server, whatever its state. `configuration` is the active text. */
export async function stopServer(server: Server, configuration: string): Promise<void> {
  const { call } = server;
  const main = findMain(server);
  if (main) await new Shutdown(server, main, configuration).run();
  else await killOrphans(server);
  const pidFile = pidFileOf(server);
  if (dirname(pidFile) === call.stateDirectory) succeeds(() => rmSync(pidFile));
  else if (readPidFile(pidFile)) await runProgram(call, [SAFE_FILE, "remove", pidFile], { timeoutMs: SECOND });
  for (const key of ["pidfile", "process"]) succeeds(() => call.clearState(key));
}

/**
 * Asks the server to stop, and waits a few seconds for open requests, or as long as the node drains an address. Then
 * sends SIGTERM, and SIGKILL. The scheduler adds the drain to the stop's timeout (docs/internals/handover.md), so that
 * timeout is too long to detect a server that hangs. Only one that is seen to be stopping gets that time.
 */
class Shutdown {
  private readonly group: ProcessGroup;
  /** A main process that something else has started may not lead its own group. */
  private readonly processes: readonly ServerProcess[];

  constructor(
    private readonly server: Server,
    private readonly main: ServerProcess,
    private readonly configuration: string,
  ) {
    this.group = new ProcessGroup(main.pid, ({ name }) => name === main.name);
    this.group.rememberMembers();
    this.processes = [main, ...listWorkers(main)];
  }

  async run(): Promise<void> {
    const { call, kind, name } = this.server;
    // In a recovery, an address may be waiting for this stop.
    const isUrgent = call.parameter("CRM_meta_recovery") === "true" && kind.stopSignal !== "SIGTERM";
    // A failed stop gets the node fenced, so an error in watching the drain only ends the wait.
    const abandonDrain = (error: unknown) => call.log(`cannot wait for open requests: ${errorSummary(error)}`);
    if (!isUrgent && (await this.stopGracefully().catch(abandonDrain))) return;
    call.signal.throwIfAborted();
    if (!this.isSuspended()) {
      if (!isUrgent) call.log(`${name} still has connections: closing them`);
      if (this.isMainAlive()) sendSignal(this.main.pid, "SIGTERM");
      if (await waitUntil(call, isUrgent ? SECOND / 2 : TERMINATE_MS, () => this.isGone())) return;
    }
    for (const { pid } of this.survivors()) sendSignal(pid, "SIGKILL");
    await this.group.kill(call);
    if (!(await waitUntil(call, TERMINATE_MS, () => this.isGone())))
      throw failure(`${name} has survived SIGKILL: inspect it with 'ps -eo pid,pgid,stat,wchan,args'`);
  }

  /** Resolves with whether the server has exited. */
  private async stopGracefully(): Promise<boolean> {
    const { call, kind } = this.server;
    const timeoutMs = Number(call.parameter("CRM_meta_timeout")) || 20_000;
    const drainDeadline = performance.now() + call.limitToTimeout(timeoutMs);
    const deadline = performance.now() + call.limitToTimeout(GRACEFUL_STOP_MS);
    const hasEnded = async () => this.isSuspended() || (await this.isGone());
    await waitUntil(call, SECOND, async () => handlesSignal(this.main.pid, kind.stopSignal) || (await hasEnded()));
    // The signal is repeated, because HAProxy's main process can lose one that arrives just after it starts.
    while (performance.now() < deadline && !(await hasEnded())) {
      if (this.isMainAlive()) sendSignal(this.main.pid, kind.stopSignal);
      await waitUntil(call, Math.min(SECOND, deadline - performance.now()), hasEnded);
    }
    if (!(await hasEnded()) && !this.ignoresStop()) await waitWhileDraining(call, drainDeadline, hasEnded);
    if (!(await this.isGone())) return false;
    // The kernel keeps sending after the server has closed a socket, but not after a reboot.
    await waitWhileDraining(call, drainDeadline, (addresses) => {
      return listSockets(addresses, ["fin-wait-1", "last-ack", "closing"]).connections.length === 0;
    });
    return true;
  }

  /** Closing the listeners is the first step of a graceful stop. */
  private ignoresStop(): boolean {
    const { kind } = this.server;
    if (kind.delaysStop?.(this.configuration)) return false;
    const ports = kind.listeners(this.configuration).map((listener) => listener.ports);
    const listeners = listTcpSockets({ states: ["listening"], ports, maxPerUser: 0 });
    const survivors = listeners.length > 0 ? this.survivors() : [];
    return [...survivors.slice(0, 1), ...survivors.slice(-1)].some(({ pid }) => {
      const own = socketsOf(pid);
      return listeners.some(({ inode }) => own.has(inode));
    });
  }

  private survivors(): ServerProcess[] {
    return this.processes.flatMap(({ pid, startTicks }) => {
      const current = readProcess(pid);
      return current?.startTicks === startTicks ? current : [];
    });
  }

  private isMainAlive(): boolean {
    return readProcess(this.main.pid)?.startTicks === this.main.startTicks;
  }

  /** A suspended process cannot finish its connections, so there is nothing to wait for. */
  private isSuspended(): boolean {
    return this.survivors().some((each) => each.isSuspended);
  }

  private async isGone(): Promise<boolean> {
    return this.survivors().length === 0 && !(await this.group.isAlive());
  }
}

async function waitWhileDraining(
  { signal }: AgentCall,
  deadline: Millis,
  isDone: (addresses: readonly string[]) => boolean | Promise<boolean>,
): Promise<void> {
  for (let addresses = listDrainedAddresses(); addresses.length > 0; addresses = listDrainedAddresses()) {
    if (performance.now() >= deadline || (await isDone(addresses))) return;
    await delay(DRAIN_POLL_MS, undefined, { signal });
  }
}

function succeeds(operation: () => void): boolean {
  try {
    operation();
    return true;
  } catch (error) {
    if (isShortage(error)) throw error;
    return false;
  }
}
