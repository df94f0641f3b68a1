/**
 * Runs programs for built-in agents.
 *
 * All built-in agents share one thread. Whatever can block, such as a user lookup or a path on a network file system,
 * therefore happens in another process, which a timeout can end.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import { join } from "node:path";
import type { Millis } from "../../core/model/duration.js";
import { timerDelay } from "../../core/model/timer-delay.js";
import { PACKAGE_ROOT, SEARCH_PATH } from "../agent-files.js";
import { type AgentResult, runAgent } from "../agent-process.js";
import { trySpawn } from "../try-spawn.js";
import type { AgentCall, Environment } from "./agent.js";

/** Operates on paths that other users may control. The program describes its actions. */
export const SAFE_FILE = join(PACKAGE_ROOT, "resource-agents", "lib", "safe-file");
/** The exit code of `safe-file` if the file system is full, read-only or broken. */
export const DISK_PROBLEM = 2;

/** A program that is blocked in the kernel survives SIGKILL. It is abandoned this long after its timeout. */
const ABANDON_MS: Millis = 2000;

/** The action, or the background work, that runs a program. An AgentCall fits. */
export interface Caller {
  readonly environment: Environment;
  readonly remainingMs: Millis;
  readonly signal?: AbortSignal;
  trace?(text: string): void;
}

export interface ProgramOptions {
  /** Capped at the caller's remaining time. */
  readonly timeoutMs?: Millis;
  readonly input?: string;
  /** Changes to the caller's environment. `undefined` removes a variable. */
  readonly environment?: Environment;
  /**
   * Replaces this file with the standard output and error. A server that daemonises itself needs this: it would keep our
   * pipes, and get SIGPIPE after quorated has exited. No other user may control the path.
   */
  readonly outputFile?: string;
  /** Bytes kept from the start of standard output. The default is enough for messages. */
  readonly keptBytes?: number;
}

export interface ProgramResult {
  /** As in a shell: 127 if the program was not found, 126 if it cannot be run, and 128 + N after signal N. */
  readonly rc: number;
  readonly stdout: string;
  readonly stderr: string;
  /** The program and its process group were killed after `timeoutMs`. */
  readonly timedOut: boolean;
}

/**
 * Runs a program from PATH in its own session, which ends with quorated unless the program has exited by then. Rejects
 * only if the caller has timed out, or with a shortage (`isShortage`) that says nothing about the program.
 */
export async function runProgram(
  caller: Caller,
  command: readonly string[],
  {
    timeoutMs: limitMs = Number.POSITIVE_INFINITY,
    input = "",
    environment,
    outputFile,
    keptBytes,
  }: ProgramOptions = {},
): Promise<ProgramResult> {
  caller.signal?.throwIfAborted();
  caller.trace?.(`running ${command.join(" ")}`);
  const [path = "", ...args] = outputFile
    ? ["/bin/sh", "-c", 'umask go-w; exec "$@" >"$0" 2>&1', outputFile, ...command]
    : command;
  const timeoutMs = Math.ceil(Math.min(limitMs, caller.remainingMs));
  const run = { path, args, input, timeoutMs, environment: variables(caller, environment) };
  const result = await new Promise<AgentResult>((resolve) => {
    const abandon = () => resolve({ kind: "timed-out", stdout: "", stderr: "" });
    const timer = setTimeout(() => setImmediate(abandon), timerDelay(timeoutMs + ABANDON_MS));
    void runAgent({ ...run, ...(keptBytes && { keptBytes }) })
      .then(resolve)
      .finally(() => clearTimeout(timer));
  });
  caller.signal?.throwIfAborted();
  if (result.kind === "not-run" ? result.code === "ECHILD" : "launcherDied" in result)
    throw Object.assign(new Error(`the launcher exited while it ran ${path}`), { code: "EAGAIN" });
  if (result.kind === "not-run")
    return { rc: result.code === "ENOENT" ? 127 : 126, stdout: "", stderr: result.reason, timedOut: false };
  const rc = result.kind === "exited" ? result.rc : signalled(result.kind === "signalled" ? result.signal : "SIGTERM");
  return { rc, stdout: result.stdout, stderr: result.stderr, timedOut: result.kind === "timed-out" };
}

/**
 * Starts a foreground program in its own session, where it outlives quorated. It has no standard streams.
 *
 * The program runs only after `record` has returned, so that a crash cannot leave it running unknown. Its exit code is
 * undefined while it runs.
 */
export async function startDetached(
  caller: Caller,
  command: readonly string[],
  environment: Environment,
  record?: (pid: number) => void | Promise<void>,
): Promise<{ readonly pid: number; exitCode(): number | undefined }> {
  caller.trace?.(`starting ${command.join(" ")}`);
  const args = ["-c", 'read -r _ && exec "$@" </dev/null', "sh", ...command];
  const env = variables(caller, environment);
  const child = trySpawn(() =>
    spawn("/bin/sh", args, { cwd: "/", env, detached: true, stdio: ["pipe", "ignore", "ignore"] }),
  );
  if (child instanceof Error) throw child;
  child.stdin.on("error", () => undefined);
  try {
    await once(child, "spawn");
    await record?.(child.pid as number);
    await new Promise((resolve) => child.stdin.write("\n", resolve));
  } finally {
    child.stdin.destroy();
    child.unref();
  }
  const exitCode = () => (child.signalCode ? signalled(child.signalCode) : (child.exitCode ?? undefined));
  return { pid: child.pid as number, exitCode };
}

/** `program` is a path, or a name to look up in PATH. */
export async function hasProgram(caller: Caller, program: string): Promise<boolean> {
  return (await runProgram(caller, ["/bin/sh", "-c", 'command -v -- "$0"', program])).rc === 0;
}

/** On failure, standard error has one line that begins with the path. */
export function safeFile(
  caller: Caller,
  action: "append" | "read" | "replace" | "remove" | "mkdir" | "trusted",
  path: string,
  ...args: readonly string[]
): Promise<ProgramResult> {
  return runProgram(caller, [SAFE_FILE, action, path, ...args]);
}

/** `change` is `--update SCORE` or `--delete`. Does nothing outside a cluster. */
export async function setPromotionScore(call: AgentCall, ...change: readonly string[]): Promise<void> {
  if (call.isInCluster && (await runProgram(call, ["crm_attribute", "--promotion", ...change])).rc !== 0)
    call.log("cannot change the promotion score");
}

export interface User {
  readonly name: string;
  readonly uid: number;
  /** A name or a number. */
  readonly group: string;
  readonly home: string;
}

/** Looks up `USER[:GROUP]`. Undefined if the user does not exist. */
export async function findUser(caller: Caller, specification: string): Promise<User | undefined> {
  const [user = "", group] = specification.split(":");
  const { stdout } = await runProgram(caller, ["getent", "passwd", "--", user]);
  const [name, , uid, gid = "", , home = "/"] = stdout.split(":");
  return name ? { name, uid: Number(uid), group: group || gid, home } : undefined;
}

/** Wraps a command so that it runs with the user's groups and home. Without a user, it runs as the caller's. */
export function asUser(user: User | undefined, command: readonly string[]): string[] {
  if (!user) return [...command];
  const { name, uid, group, home } = user;
  const identity = ["/usr/bin/env", `USER=${name}`, `LOGNAME=${name}`, `HOME=${home}`];
  return ["setpriv", "--reuid", String(uid), "--regid", group, "--init-groups", ...identity, ...command];
}

/** A manual run may have a PATH without sbin. Messages are parsed, so they must not be translated. */
function variables({ environment }: Caller, changes: Environment = {}): Record<string, string> {
  const path = new Set([environment.PATH, SEARCH_PATH].flatMap((list) => list?.split(":") ?? []));
  const all = { ...environment, PATH: [...path].join(":"), LC_ALL: "C", ...changes };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}

function signalled(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}
