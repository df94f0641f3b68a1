/** Reads single processes in /proc (proc(5)). Their owners choose their names, which may contain any character. */

import {
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  type Stats,
  statSync,
} from "node:fs";
import { constants as osConstants, uptime } from "node:os";
import { dirname } from "node:path";
import { unlessThrown } from "../../core/model/invariant.js";
import { owned } from "../../linux/descriptor.js";
import { unlessCode } from "../../linux/errors.js";
import { executableOf, listPids, runsProgram, userOf } from "../../linux/programs.js";
import { withPinnedPath } from "../safe-path.js";
import { isTrusted } from "../trusted-path.js";
import { isShortage } from "./agent.js";

/** USER_HZ is 100 on all supported architectures (proc(5)). */
const TICK_MS = 10;
/** Some file systems store times in whole seconds. */
const TOLERANCE_MS = 2000;

export interface ServerProcess {
  readonly pid: number;
  /** At most 15 characters. */
  readonly name: string;
  /** Stopped by a signal or a debugger. */
  readonly isSuspended: boolean;
  readonly parent: number;
  readonly group: number;
  readonly startTicks: number;
}

/** Returns the process as /proc/PID/stat describes it, or undefined if it is gone or a zombie. */
export function readProcess(pid: number): ServerProcess | undefined {
  const stat = readProcessFile(pid, "stat");
  const nameEnd = stat.lastIndexOf(")");
  const [state = "", parent, group, ...rest] = stat.slice(nameEnd + 2).split(" ");
  if (["", "Z", "X"].includes(state)) return undefined;
  return {
    pid,
    name: stat.slice(stat.indexOf("(") + 1, nameEnd),
    isSuspended: state === "T" || state === "t",
    parent: Number(parent),
    group: Number(group),
    startTicks: Number(rest[16]),
  };
}

/** Returns the content of /proc/PID/NAME, or "" if the process is gone. */
export function readProcessFile(pid: number, name: string): string {
  return unlessGone(() => readFileSync(`/proc/${pid}/${name}`, "utf8")) ?? "";
}

/**
 * Returns the pid in a pid file, or undefined if the file is missing or invalid, or if another user can have written it
 * or linked to it. Throws only a shortage: that user can cause many other errors, and a failed stop gets the node
 * fenced.
 */
export function readPidFile(path: string): number | undefined {
  const file = readAnyPidFile(path);
  return file && isTrusted(file.stats) ? file.pid : undefined;
}

/**
 * Returns the pid in a pid file if that process is no newer than the file, and its user or root has written the file. That
 * may be the service's user, so the pid must never get a signal. Ignores a directory such as /tmp. Throws only a shortage.
 */
export function findPidFileWriter(path: string): number | undefined {
  const file = readAnyPidFile(path);
  const found = file && !file.isInPublicDirectory ? readProcess(file.pid) : undefined;
  if (!file || !found || ![0, userOf(found.pid)].includes(file.stats.uid)) return undefined;
  // A file from the future was written before the clock was set back, perhaps before the boot.
  const isCurrent =
    startedAt(found) <= file.stats.mtimeMs + TOLERANCE_MS && file.stats.mtimeMs <= Date.now() + TOLERANCE_MS;
  return isCurrent ? found.pid : undefined;
}

/** Returns when the process was started, in milliseconds since 1970. */
export function startedAt({ startTicks }: ServerProcess): number {
  return Date.now() - 1000 * uptime() + TICK_MS * startTicks;
}

interface PidFile {
  readonly pid: number;
  readonly stats: Stats;
  /** Any user can have created the file. */
  readonly isInPublicDirectory: boolean;
}

function readAnyPidFile(path: string): PidFile | undefined {
  try {
    // EAGAIN is no shortage here: the file's owner holds a lease on it (fcntl(2)).
    return unlessCode(["EAGAIN"], () => withPinnedPath(path, { follow: true }, readPinnedPidFile));
  } catch (error) {
    if (isShortage(error)) throw error;
    return undefined;
  }
}

function readPinnedPidFile(path: string): PidFile | undefined {
  if (!lstatSync(path, { throwIfNoEntry: false })?.isFile()) return undefined;
  const flags = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY | constants.O_NOFOLLOW;
  using file = owned(openSync(path, flags));
  const stats = fstatSync(file.fd);
  if (!stats.isFile() || stats.nlink > 1) return undefined;
  const buffer = Buffer.alloc(64);
  const text = buffer.toString("latin1", 0, readSync(file.fd, buffer));
  const pid = Number(/^[ \t]*(\d{1,9})[ \t]*(\n|$)/.exec(text)?.[1]);
  const isInPublicDirectory = (statSync(dirname(path)).mode & constants.S_IWOTH) !== 0;
  return pid > 1 ? { pid, stats, isInPublicDirectory } : undefined;
}

/**
 * Returns the pids of the children of a process. Most kernels list each thread's children (CONFIG_PROC_CHILDREN).
 * Otherwise all processes have to be read.
 */
export function listChildren(pid: number): number[] {
  if (!existsSync(`/proc/${pid}/task/${pid}/children`))
    return listPids().filter((each) => readProcess(each)?.parent === pid);
  return listThreads(pid)
    .flatMap((thread) => readProcessFile(pid, `task/${thread}/children`).match(/\d+/g) ?? [])
    .map(Number);
}

/** Returns the ids of the threads of a process, or none if it is gone. */
export function listThreads(pid: number): number[] {
  return unlessGone(() => readdirSync(`/proc/${pid}/task`).map(Number)) ?? [];
}

/**
 * Returns whether no other user can have started the process, and so chosen its name. The user ID alone does not prove
 * that: any user can leave a setuid program such as sudo blocked.
 */
export function isOwnProcess(pid: number): boolean {
  const executable = executableOf(pid);
  return executable !== undefined && runsProgram(pid, executable);
}

/**
 * Identifies the session of a process until the next boot. The kernel reuses the ids of sessions and groups, but gives each
 * new session an autogroup with a serial number, which its children inherit (sched(7)). Undefined if the process is gone,
 * or the kernel lacks CONFIG_SCHED_AUTOGROUP.
 */
export function sessionSerialOf(pid: number): string | undefined {
  return /^\/autogroup-(-?\d+)/.exec(readProcessFile(pid, "autogroup"))?.[1];
}

/** Returns whether the process catches or blocks the signal, and so would survive it. */
export function handlesSignal(pid: number, signal: NodeJS.Signals): boolean {
  return isInSignalSet(pid, /\nSig(?:Blk|Cgt):\t(\w+)/g, signal);
}

/** Returns whether the process has installed a handler for the signal. */
export function catchesSignal(pid: number, signal: NodeJS.Signals): boolean {
  return isInSignalSet(pid, /\nSigCgt:\t(\w+)/g, signal);
}

function isInSignalSet(pid: number, sets: RegExp, signal: NodeJS.Signals): boolean {
  const masks = [...readProcessFile(pid, "status").matchAll(sets)];
  return masks.some(([, mask]) => (BigInt(`0x${mask}`) >> BigInt(osConstants.signals[signal] - 1)) & 1n);
}

/** Returns false if there is no such process, or it may not be signalled. */
export function sendSignal(pid: number, signal: NodeJS.Signals | number): boolean {
  return unlessThrown(() => process.kill(pid, signal)) ?? false;
}

/**
 * Returns the result of `read`, or undefined if the process is gone or inaccessible. Other errors, such as a lack of
 * descriptors, must not make a running server look stopped.
 */
function unlessGone<T>(read: () => T): T | undefined {
  return unlessCode(["ENOENT", "ESRCH", "ENOTDIR", "ELOOP", "EACCES", "EPERM"], read);
}
