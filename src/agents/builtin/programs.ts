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
import { pick } from "../../core/model/records.js";
import { timerDelay } from "../../core/model/timer-delay.js";
import { PACKAGE_ROOT, SEARCH_PATH } from "../agent-files.js";
import { type AgentResult, runAgent } from "../agent-process.js";
import { asUser, type Program, type User } from "../as-user.js";
import { type Scope, scopeMover } from "../systemd/scopes.js";
import { trySpawn } from "../try-spawn.js";
import type { AgentCall, Environment } from "./agent.js";

/** Operates on paths that other users may control. The program describes its actions. */
export const SAFE_FILE = join(PACKAGE_ROOT, "resource-agents", "lib", "safe-file");
/** The exit code of `safe-file` if the file system is full, read-only or broken. */
export const DISK_PROBLEM = 2;

/** A program that is blocked in the kernel survives SIGKILL. It is abandoned this long after its timeout. */
const ABANDON_MS: Millis = 2000;

/** All that another user's program inherits. The rest has the resource's parameters, which may be secrets. */
const INHERITED_VARIABLES = ["PATH", "LANG", "TZ", "OCF_RESOURCE_INSTANCE", "QUORATE_SOCKET"];

/** The action, or the background work, that runs a program. An AgentCall fits. */
export interface Caller {
  readonly environment: Environment;
  readonly remainingMs: Millis;
  readonly signal?: AbortSignal;
  trace?(text: string): void;
}

export interface StartOptions {
  /** Changes to the inherited environment. `undefined` removes a variable. */
  readonly environment?: Environment;
  /** Defaults to the caller's user. */
  readonly user?: User | undefined;
  /** A command that opens files for the program, as the caller's user, and then executes its further arguments. */
  readonly wrapper?: readonly string[];
}

export interface ProgramOptions extends StartOptions {
  /** Capped at the caller's remaining time. */
  readonly timeoutMs?: Millis;
  readonly input?: string;
  /**
   * Replaces this file with the standard output and error. A server that daemonises itself needs this: it would keep our
   * pipes, and get SIGPIPE after quorated has exited. No other user may control the path.
   */
  readonly outputFile?: string;
  /** Bytes kept from the start of standard output. The default is enough for messages. */
  readonly keptBytes?: number;
  /** See `LaunchRequest`. */
  readonly limitsLeftovers?: boolean;
  /** Runs the program in a scope of the caller's resource. Set it for a server and for a user's command. */
  readonly scope?: Scope["kind"];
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
  { timeoutMs: limitMs = Number.POSITIVE_INFINITY, input = "", outputFile, keptBytes, ...options }: ProgramOptions = {},
): Promise<ProgramResult> {
  caller.signal?.throwIfAborted();
  caller.trace?.(`running ${command.join(" ")}`);
  const program = prepare(caller, command, options);
  const [path = "", ...args] = outputFile
    ? ["/bin/sh", "-c", 'umask go-w; exec "$@" >"$0" 2>&1', outputFile, ...program.command]
    : program.command;
  const timeoutMs = Math.ceil(Math.min(limitMs, caller.remainingMs));
  const scope = options.scope && scopeOf(caller, options.scope);
  const run = { path, args, input, timeoutMs, scope, environment: program.environment };
  const result = await new Promise<AgentResult>((resolve) => {
    const abandon = () => resolve({ kind: "timed-out", stdout: "", stderr: "" });
    const timer = setTimeout(() => setImmediate(abandon), timerDelay(timeoutMs + ABANDON_MS));
    void runAgent({ ...run, limitsLeftovers: options.limitsLeftovers, ...(keptBytes && { keptBytes }) })
      .then(resolve)
      .finally(() => clearTimeout(timer));
  });
  caller.signal?.throwIfAborted();
  if (result.kind === "not-run" ? result.code === "ECHILD" : "launcherDied" in result)
    throw Object.assign(new Error(`the launcher exited while it ran ${path}`), { code: "EAGAIN" });
  if (result.kind === "not-run" && result.shortage)
    throw Object.assign(new Error(`cannot run ${result.reason}`), { code: result.code });
  if (result.kind === "not-run")
    return { rc: result.code === "ENOENT" ? 127 : 126, stdout: "", stderr: result.reason, timedOut: false };
  const rc = result.kind === "exited" ? result.rc : signalled(result.kind === "signalled" ? result.signal : "SIGTERM");
  return { rc, stdout: result.stdout, stderr: result.stderr, timedOut: result.kind === "timed-out" };
}

/**
 * Starts a foreground program in its own session and scope, where it outlives quorated. It has no standard streams.
 *
 * The program runs only after `record` has returned, so that a crash cannot leave it running unknown. Its exit code is
 * undefined while it runs.
 */
export async function startDetached(
  caller: Caller,
  command: readonly string[],
  options: StartOptions,
  record?: (pid: number) => void | Promise<void>,
): Promise<{ readonly pid: number; exitCode(): number | undefined }> {
  caller.trace?.(`starting ${command.join(" ")}`);
  const program = prepare(caller, command, options);
  const args = ["-c", 'read -r _ && exec "$@" </dev/null', "sh", ...program.command];
  const child = trySpawn(() =>
    spawn("/bin/sh", args, { cwd: "/", env: program.environment, detached: true, stdio: ["pipe", "ignore", "ignore"] }),
  );
  if (child instanceof Error) throw child;
  child.stdin.on("error", () => undefined);
  try {
    await once(child, "spawn");
    const pid = child.pid as number;
    await Promise.all([scopeMover()?.move(pid, scopeOf(caller, "resource"), caller.remainingMs), record?.(pid)]);
    await new Promise((resolve) => child.stdin.write("\n", resolve));
  } finally {
    child.stdin.destroy();
    child.unref();
  }
  const exitCode = () => (child.signalCode ? signalled(child.signalCode) : (child.exitCode ?? undefined));
  return { pid: child.pid as number, exitCode };
}

/** Returns whether a program is installed. `program` is a path, or a name to look up in PATH. */
export async function hasProgram(caller: Caller, program: string): Promise<boolean> {
  return (await runProgram(caller, ["/bin/sh", "-c", 'command -v -- "$0"', program])).rc === 0;
}

/**
 * Runs the `safe-file` helper on a path, and returns its result. On failure, standard error has one line that begins
 * with the path.
 */
export function safeFile(
  caller: Caller,
  action: "append" | "read" | "replace" | "remove" | "mkdir" | "trusted",
  path: string,
  ...args: readonly string[]
): Promise<ProgramResult> {
  return runProgram(caller, [SAFE_FILE, action, path, ...args]);
}

/**
 * Changes the resource's promotion score on this node. `change` is `--update SCORE` or `--delete`. Does nothing outside
 * a cluster.
 */
export async function setPromotionScore(call: AgentCall, ...change: readonly string[]): Promise<void> {
  if (call.isInCluster && (await runProgram(call, ["crm_attribute", "--promotion", ...change])).rc !== 0)
    call.log("cannot change the promotion score");
}

/** Looks up `USER[:GROUP]`. Undefined if the user does not exist. Rejects if the lookup times out. */
export async function findUser(caller: Caller, specification: string): Promise<User | undefined> {
  const [user = "", group] = specification.split(":");
  const { stdout, timedOut } = await runProgram(caller, ["getent", "passwd", "--", user]);
  if (timedOut) throw Object.assign(new Error(`the lookup of the user ${user} timed out`), { code: "ETIMEDOUT" });
  const [name, , uid, gid = "", , home = "/"] = stdout.split(":");
  return name ? { name, uid: Number(uid), group: group || gid, home } : undefined;
}

function scopeOf({ environment }: Caller, kind: Scope["kind"]): Scope {
  return { kind, owner: environment.OCF_RESOURCE_INSTANCE || "default" };
}

function prepare(
  caller: Caller,
  command: readonly string[],
  { user, environment, wrapper = [] }: StartOptions,
): Program {
  const inherited = user ? pick(caller.environment, ...INHERITED_VARIABLES) : caller.environment;
  const own = { command, environment: variables(inherited, environment) };
  const program = user ? asUser(user, own) : own;
  return { ...program, command: [...wrapper, ...program.command] };
}

/**
 * Returns the environment for a program, with the standard PATH appended and the C locale. A manual run may have a PATH
 * without sbin. Messages are parsed, so they must not be translated.
 */
function variables(environment: Environment, changes: Environment = {}): Record<string, string> {
  const path = new Set([environment.PATH, SEARCH_PATH].flatMap((list) => list?.split(":") ?? []));
  const all = { ...environment, PATH: [...path].join(":"), LC_ALL: "C", ...changes };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}

function signalled(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}
