/**
 * Finds out why keepalived 2.2.7, or the cluster after it, would not run a script on this node. The script itself is
 * never run. test/lab/migration/keepalived-reading.test.ts compares the result with keepalived.
 */
import { existsSync, realpathSync, type Stats, statSync } from "node:fs";
import { open } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { defined } from "../formats/common/defined.js";
import type { ScriptCall, ScriptFault } from "../formats/keepalived/disabled-scripts.js";
import { DEFAULT_SCRIPT_USER, DEFAULT_SCRIPT_USERS } from "../formats/keepalived/settings.js";
import type { User } from "./as-user.js";
import { findUnprotected } from "./builtin/checks/local-checkers.js";
import { type Caller, findUser, runProgram } from "./builtin/programs.js";
import { SEARCH_PATH } from "./host-programs.js";
import { readScript } from "./keepalived-files.js";
import { findUntrustedComponent, hasTrustedOwner, isProtected } from "./trusted-path.js";

/** The subject of the host task `read-script`. Only a whole call is examined for a fault. */
export type ScriptQuery = ScriptCall | Pick<ScriptCall, "command">;

export interface ScriptReport {
  /** As `ReadScript` returns it. */
  readonly text?: string;
  readonly fault?: ScriptFault;
}

const CALLER: Caller = { environment: {}, remainingMs: 5000 };
/** The kernel reads this much of a script's first line. */
const SHEBANG_BYTES = 256;

export async function examineScript(query: ScriptQuery): Promise<ScriptReport> {
  return defined("user" in query ? { fault: await findFault(query) } : { text: readScript(query.command) });
}

async function findFault(call: ScriptCall): Promise<ScriptFault | undefined> {
  const user = await findAccount(call);
  if ("kind" in user) return user;
  // keepalived passes a command such as `</dev/tcp/HOST/PORT` to a shell, without examining it.
  if (call.command.startsWith("<")) return undefined;
  const [, , quotedName, bareName] = /^\s*(?:(["'])(.*?)\1|(\S*))/s.exec(call.command) ?? [];
  const name = quotedName ?? bareName ?? "";
  const candidates = name.includes("/") ? [resolve("/", name)] : SEARCH_PATH.map((folder) => join(folder, name));
  const file = candidates.find((candidate) => existsSync(candidate));
  if (file === undefined || !(await canReach(user, file))) return { kind: "missing", name };
  if (!name.includes("/") && user.uid !== 0 && (await searchesPathOnlyAsRoot()))
    return { kind: "no-directory", name: file };
  if (!isExecutableFor(user, statSync(file))) return { kind: "not-executable", name: file };
  const insecure = user.uid === 0 && call.isSecure ? findInsecure(realpathSync(file)) : undefined;
  if (insecure) return { kind: "insecure", name: insecure };
  if (await lacksInterpreter(file)) return { kind: "no-interpreter", name: file };
  const unprotected = user.uid === 0 ? await findUnprotected(CALLER, call.command) : undefined;
  return unprotected ? { kind: "unprotected", name: findUntrustedComponent(unprotected) ?? unprotected } : undefined;
}

/** Returns the script's user, whose `group` is a number. keepalived knows accounts only by their names. */
async function findAccount({ user: specification, isSecure }: ScriptCall): Promise<User | ScriptFault> {
  if (specification === DEFAULT_SCRIPT_USERS) {
    const user =
      (await findUser(CALLER, DEFAULT_SCRIPT_USER)) ?? (isSecure ? undefined : await findUser(CALLER, "root"));
    return user ?? { kind: "no-default-user", name: DEFAULT_SCRIPT_USER };
  }
  const [name = "", group] = specification.split(":");
  const user = /^\d+$/.test(name) ? undefined : await findUser(CALLER, name);
  if (!user) return { kind: "no-user", name };
  if (group === undefined) return user;
  const { stdout, timedOut } = await runProgram(CALLER, ["getent", "group", "--", group]);
  if (timedOut) throw new Error(`the lookup of the group ${group} timed out`);
  const [, , gid] = stdout.split(":");
  return gid === undefined || /^\d+$/.test(group) ? { kind: "no-group", name: group } : { ...user, group: gid };
}

/** Asks the kernel, which also knows access control lists. Without an answer, the file counts as reachable. */
async function canReach(user: User, file: string): Promise<boolean> {
  if (user.uid === 0) return true;
  const { stdout } = await runProgram(CALLER, ["sh", "-c", 'test -e "$1" || echo hidden', "sh", file], { user });
  return stdout.trim() !== "hidden";
}

/** keepalived 2.2.7 fails to change its groups for the search. That is a bug, so other versions are not assumed to have it. */
async function searchesPathOnlyAsRoot(): Promise<boolean> {
  return (await runProgram(CALLER, ["keepalived", "--version"])).stderr.includes("v2.2.7 ");
}

/** keepalived compares the mode with one uid and one gid, so supplementary groups do not count. */
function isExecutableFor({ uid, group }: User, stats: Stats): boolean {
  const bits = uid === 0 ? 0o111 : stats.uid === uid ? 0o100 : stats.gid === Number(group) ? 0o010 : 0o001;
  return stats.isFile() && (stats.mode & bits) !== 0;
}

/** Returns the file, or a directory above it, that keepalived finds insecure. Unlike the cluster, it trusts the group root. */
function findInsecure(path: string): string | undefined {
  const stats = statSync(path);
  const isWritableByRootOnly = hasTrustedOwner(stats) && stats.gid === 0 && (stats.mode & 0o002) === 0;
  if (!isProtected(stats) && !isWritableByRootOnly) return path;
  return path === "/" ? undefined : findInsecure(dirname(path));
}

/** Returns whether the file is a text that execve(2) rejects. A shell would run some of these. */
async function lacksInterpreter(file: string): Promise<boolean> {
  const handle = await open(file);
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(SHEBANG_BYTES)).finally(() => handle.close());
  const start = buffer.toString("utf8", 0, bytesRead);
  if (start.includes("\0")) return false;
  const [, interpreter] = /^#![ \t]*([^ \t\n]+)/.exec(start) ?? [];
  return interpreter === undefined || !existsSync(interpreter);
}
