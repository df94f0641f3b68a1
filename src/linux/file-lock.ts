/** Exclusive locks that the kernel releases when their holder exits (flock(2)). */
import { closeSync, constants, openSync } from "node:fs";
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
