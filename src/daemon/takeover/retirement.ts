/**
 * Retires a program that runs outside the cluster, and restores it. Both can be repeated after an interruption.
 *
 * keepalived is killed. In a normal stop it would remove its addresses, routes and IPVS table, hand the addresses to its
 * peer, and run scripts that may stop the proxy.
 *
 * Never: a program is stopped before the record of how to start it again is on disk.
 */

import { execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { SEARCH_PATH } from "../../agents/agent-files.js";
import { readIfPresent } from "../../agents/builtin/agent.js";
import { readProcess, sendSignal } from "../../agents/builtin/processes.js";
import { isWantedUnit } from "../../agents/builtin/servers/units/competitors.js";
import { findHostProcesses, findMainProcesses, readCommand } from "../../agents/host-programs.js";
import { pacemakerSecretPath } from "../../agents/pacemaker-secrets.js";
import type { SecretValues } from "../../core/cib/revisions/revision.js";
import type { Millis } from "../../core/model/duration.js";
import { HOST_PROXIES, type HostProgram } from "../../core/protocol/host-tasks.js";
import { unitOf } from "../../linux/programs.js";
import type { AgentDirectories } from "../executor/ocf-environment.js";
import { replaceFile } from "../store/durable-file.js";

/** `persistent` keeps the records of retired programs across reboots. `watch` has the pids of running resources, and `temporary` their state files. */
export type Directories = Pick<AgentDirectories, "persistent" | "watch" | "temporary">;

/** How a program ran. */
interface Retirement {
  readonly command: readonly string[];
  readonly cwd: string;
  /** Absent if no unit of its own ran the program. */
  readonly unit?: string | undefined;
  /** The units that started it at boot. */
  readonly enabledUnits: readonly string[];
}

const TIMEOUT_MS: Millis = 20_000;
/** Pacemaker's nodes leave one after the other. A client waits 60 seconds for an answer. */
const STOP_TIMEOUT_MS: Millis = 50_000;
const POLL_MS: Millis = 20;
/** A program that rejects its configuration has exited by then. */
const STARTUP_MS: Millis = 300;
/** Makes a stop kill only the main process, because scripts may have started the proxy within keepalived's unit. */
const KILL_SETTINGS = "[Service]\nExecStop=\nKillMode=process\nKillSignal=SIGKILL\nSuccessExitStatus=SIGKILL\n";

/** Returns the main processes that do not belong to a resource. */
export function findUnmanaged(program: HostProgram, { watch }: Directories): number[] {
  const files = existsSync(watch) ? readdirSync(watch) : [];
  const managed = files.flatMap((file) => readIfPresent(join(watch, file)).split("\n"));
  return findMainProcesses(program).filter((pid) => !managed.includes(String(pid)));
}

export function isUnitEnabled(unit: string): boolean {
  return hasSystemd() && isWantedUnit(unit);
}

export async function retire(program: HostProgram, directories: Directories): Promise<void> {
  const [main] = findUnmanaged(program, directories);
  if (main !== undefined) {
    mkdirSync(directories.persistent, { recursive: true, mode: 0o700 });
    const record = readRecord(program, directories) ?? (await describeProcess(program, main));
    await replaceFile(recordPath(program, directories), JSON.stringify(record));
  }
  const record = readRecord(program, directories);
  if (!record) throw new Error("it is not running");
  const { unit } = record;
  const processes = findHostProcesses(program).filter((pid) => pid === main || readProcess(pid)?.parent === main);
  if (program === "keepalived") await kill(processes, unit);
  else if (unit) await systemctl("stop", unit);
  else if (main !== undefined) sendSignal(main, "SIGTERM");
  await waitUntil(() => !processes.some(readProcess), "it has not exited", STOP_TIMEOUT_MS);
  for (const each of record.enabledUnits) await systemctl("disable", each);
}

export async function restore(program: HostProgram, directories: Directories): Promise<void> {
  const record = readRecord(program, directories);
  if (!record) return;
  const { command, cwd, unit, enabledUnits } = record;
  const isRunning = () => findUnmanaged(program, directories).length > 0;
  if (unit) await systemctl("start", unit);
  else if (!isRunning()) await startCommand(command, cwd);
  await delay(STARTUP_MS);
  await waitUntil(isRunning, "it does not run: check its configuration and its log");
  for (const each of enabledUnits) await systemctl("enable", each);
  rmSync(recordPath(program, directories), { force: true });
}

/** Writes the files that `cibsecret set` would copy to every node over SSH: each value, and its MD5 hash. */
export async function storePacemakerSecrets(secrets: SecretValues): Promise<void> {
  for (const [resource, values] of Object.entries(secrets)) {
    for (const [name, value] of Object.entries(values)) {
      const path = pacemakerSecretPath(resource, name);
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      await replaceFile(path, `${value}\n`);
      await replaceFile(`${path}.sign`, `${createHash("md5").update(value).digest("hex")}\n`);
    }
  }
}

/**
 * Returns the command that `restore` would run, now or after `retire`, or undefined if the program is neither retired
 * nor running.
 */
export async function restoreCommand(program: HostProgram, directories: Directories) {
  const [main] = findUnmanaged(program, directories);
  // The process may exit while it is described.
  const running = async () => (main ? describeProcess(program, main).catch(() => undefined) : undefined);
  const record = readRecord(program, directories) ?? (await running());
  return record?.unit ? ["systemctl", "start", record.unit] : record?.command;
}

/** Returns the unit that runs the process, unless that is another program's, such as cron's. */
export async function findOwnUnit(program: HostProgram, pid: number): Promise<string | undefined> {
  const owner = unitOf(pid);
  const isOwner = async (unit: string) =>
    unit === `${program}.service` || Number(await systemctl("show", "--value", "--property=MainPID", unit)) === pid;
  return owner !== undefined && hasSystemd() && (await isOwner(owner)) ? owner : undefined;
}

async function describeProcess(program: HostProgram, pid: number): Promise<Retirement> {
  const unit = await findOwnUnit(program, pid);
  // A proxy is retired only if it runs outside a unit, and the cluster may then use the unit.
  const isProxy = HOST_PROXIES.some((proxy) => proxy === program);
  return {
    command: readCommand(pid),
    cwd: readlinkSync(`/proc/${pid}/cwd`),
    unit,
    enabledUnits: isProxy ? [] : [...new Set([unit ?? [], `${program}.service`].flat())].filter(isUnitEnabled),
  };
}

/**
 * Kills the processes, and stops their unit if they have one. All processes are suspended first, because each one
 * cleans up when it sees that another has died.
 */
async function kill(processes: readonly number[], unit: string | undefined): Promise<void> {
  const killAll = (signal: NodeJS.Signals) => {
    for (const pid of processes) sendSignal(pid, signal);
  };
  killAll("SIGSTOP");
  if (unit === undefined) return killAll("SIGKILL");
  const dropIn = `/run/systemd/system/${unit}.d/~quorate-takeover.conf`;
  try {
    mkdirSync(dirname(dropIn), { recursive: true });
    writeFileSync(dropIn, KILL_SETTINGS);
    await systemctl("daemon-reload");
    await systemctl("stop", unit);
    killAll("SIGKILL");
  } finally {
    killAll("SIGCONT");
    rmSync(dropIn, { force: true });
    await systemctl("daemon-reload");
  }
}

async function startCommand([program = "", ...args]: readonly string[], cwd: string): Promise<void> {
  const child = spawn(program, args, { cwd, env: { PATH: SEARCH_PATH }, detached: true, stdio: "ignore" });
  await once(child, "spawn");
  child.unref();
}

async function systemctl(...args: readonly string[]): Promise<string> {
  const run = promisify(execFile)("systemctl", args, { env: { PATH: SEARCH_PATH }, timeout: STOP_TIMEOUT_MS });
  const { stdout } = await run.catch(({ stderr, message }: Error & { readonly stderr?: string }) => {
    throw new Error(stderr?.trim() || message);
  });
  return stdout;
}

async function waitUntil(condition: () => boolean, problem: string, timeoutMs = TIMEOUT_MS): Promise<void> {
  for (const deadline = performance.now() + timeoutMs; !condition(); await delay(POLL_MS))
    if (performance.now() > deadline) throw new Error(problem);
}

function hasSystemd(): boolean {
  return existsSync("/run/systemd/system");
}

function recordPath(program: HostProgram, directories: Pick<Directories, "persistent">): string {
  return join(directories.persistent, `retired-${program}.json`);
}

/** Returns the record of a program's retirement, or undefined if it is not retired. */
export function readRecord(program: HostProgram, directories: Pick<Directories, "persistent">): Retirement | undefined {
  const path = recordPath(program, directories);
  return existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : undefined;
}
