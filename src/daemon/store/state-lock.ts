/**
 * Allows one daemon per state directory. Two daemons would overwrite each other's epochs and revisions.
 *
 * The main process holds an flock(2) on STATE/lock, so the lock outlasts a worker and ends with a crash. Node.js closes
 * the descriptor in every child. The file is never removed, because two daemons could then lock different files.
 *
 * The file also names its last holder. A daemon of 0.8.0 or earlier takes no flock, and has only that record.
 */

import { ftruncateSync, readFileSync, readlinkSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { unlessThrown } from "../../core/model/invariant.js";
import { owned } from "../../linux/descriptor.js";
import { findFileLocker, tryLockFile } from "../../linux/file-lock.js";
import { processStartTime } from "../../linux/process-start-time.js";
import { readKernelBootId } from "../system/boot-id.js";
import { StateDirectoryError } from "./state-owner.js";

const LOCK_FILE = "lock";

export class StateDirectoryInUse extends Error {
  override readonly name = "StateDirectoryInUse";

  constructor(directory: string, pid: number | undefined) {
    const holder = pid === undefined ? "another process" : `process ${pid}`;
    super(`${directory} is in use by ${holder}: another quorated is running on this node; stop it first`);
  }
}

/** Throws StateDirectoryInUse, StateDirectoryError or the file system's error. */
export function lockStateDirectory(directory: string): Disposable {
  const path = join(directory, LOCK_FILE);
  const recorded = findRecordedHolder(path);
  if (recorded !== undefined && recorded !== process.pid) throw new StateDirectoryInUse(directory, recorded);
  if (readLink(path) !== undefined) rmSync(path, { force: true });
  const fd = tryLockFile(path);
  if (fd === undefined) throw new StateDirectoryInUse(directory, findLockHolder(directory));
  // A full disk must not keep the daemon from starting.
  unlessThrown(() => ftruncateSync(fd, writeSync(fd, describeProcess(process.pid))));
  return owned(fd);
}

/** Returns the pid of the running daemon, if any. Takes no lock, which would turn away a daemon that is starting. */
export function findLockHolder(directory: string): number | undefined {
  const path = join(directory, LOCK_FILE);
  return findRecordedHolder(path) ?? findFileLocker(path);
}

/** A record is stale if its process has exited, the pid was reused, or the machine has rebooted. */
function findRecordedHolder(path: string): number | undefined {
  const record = readRecord(path);
  const pid = Number(/\d+/.exec(record)?.[0]);
  return record === describeProcess(pid) ? pid : undefined;
}

function describeProcess(pid: number): string {
  return JSON.stringify({ pid, startTime: processStartTime(pid), bootId: readKernelBootId().trim() });
}

function readRecord(path: string): string {
  // On a full disk, 0.8.0 keeps its record in the target of a symbolic link.
  const [pid, startTime, bootId] = readLink(path)?.split(" ") ?? [];
  if (pid !== undefined) return JSON.stringify({ pid: Number(pid), startTime, bootId });
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return "";
    const hint = code === "EACCES" ? "run the command as root" : "check that no quorated is running, then remove it";
    throw new StateDirectoryError(`cannot read ${path} (${message}): ${hint}`);
  }
}

function readLink(path: string): string | undefined {
  return unlessThrown(() => readlinkSync(path));
}
