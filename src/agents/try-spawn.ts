import type { ChildProcess } from "node:child_process";

/**
 * Calls `spawn` and returns either the child or an error.
 *
 * Node.js reports a failed spawn in three ways: it throws (ENOMEM, E2BIG), returns a child without streams (EMFILE,
 * ENFILE), or emits `error` on a complete child (ENOENT, EAGAIN). The caller still has to listen for the last.
 */
export function trySpawn<Child extends ChildProcess>(spawn: () => Child): Child | NodeJS.ErrnoException {
  try {
    const child = spawn();
    if (child.stdio !== undefined) return child;
    child.on("error", () => undefined);
    return Object.assign(new Error("too many open files"), { code: "EMFILE" });
  } catch (error) {
    return error as NodeJS.ErrnoException;
  }
}
