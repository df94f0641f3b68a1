/** Exclusive locks that the kernel releases when their holder exits (flock(2)). */

import { closeSync, constants, openSync, readdirSync, readFileSync, statSync } from "node:fs";
import { unlessCode } from "./errors.js";
import { SystemError, systemCall } from "./libc.js";

const LOCK_EX = 2;
const LOCK_NB = 4;

const flock = systemCall<[fd: number, operation: number]>("int flock(int, int)");

/**
 * Returns a descriptor that holds the lock until its last copy is closed, or undefined if the file is locked already.
 * Creates the file with mode 0600, because any user who can open it can lock it.
 */
export function tryLockFile(file: string): number | undefined {
  const fd = openSync(file, constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW, 0o600);
  try {
    flock(fd, LOCK_EX | LOCK_NB);
    return fd;
  } catch (error) {
    closeSync(fd);
    if (error instanceof SystemError && error.code === "EAGAIN") return undefined;
    throw error;
  }
}

/** Returns the pid of the process that has locked the file, if this process can see it. */
export function findFileLocker(file: string): number | undefined {
  const identify = (path: string) => {
    const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
    return stats && `${stats.dev}:${stats.ino}`;
  };
  const wanted = identify(file);
  if (wanted === undefined) return undefined;
  // On Btrfs and overlayfs, /proc/locks names another device than stat(2), so the descriptors decide.
  const hasOpened = (pid: number) =>
    unlessCode(["ENOENT", "EACCES"], () =>
      readdirSync(`/proc/${pid}/fd`).some((fd) => identify(`/proc/${pid}/fd/${fd}`) === wanted),
    );
  const locks = readFileSync("/proc/locks", "latin1").matchAll(/^\d+: FLOCK +ADVISORY +WRITE +(\d+) \w+:\w+:(\d+) /gm);
  return locks
    .filter(([, , inode]) => wanted.endsWith(`:${inode}`))
    .map(([, pid]) => Number(pid))
    .find(hasOpened);
}
