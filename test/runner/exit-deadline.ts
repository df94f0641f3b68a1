/** Fails a test file whose process stays alive after its last test, for example because it has left a socket open. */
import { after, beforeEach } from "node:test";

/** Includes the `after` hooks at the top level of the file. */
const EXIT_DEADLINE_MS = 10_000;

/** A test may leave mock timers in place. */
const { setTimeout, clearTimeout } = globalThis;

/** Call before the file defines its tests. */
export function requireExitAfterLastTest(deadlineMs = EXIT_DEADLINE_MS): void {
  let timer: NodeJS.Timeout | undefined;
  after(() => {
    timer = requireExit(deadlineMs);
  });
  // A file can define further tests after an `await` at its top level.
  beforeEach(() => clearTimeout(timer));
}

/** Ends this process with exit code 1 unless it exits within the deadline. */
export function requireExit(deadlineMs = EXIT_DEADLINE_MS): NodeJS.Timeout {
  return setTimeout(() => {
    const resources = process.getActiveResourcesInfo().join(", ");
    console.error(`still running ${deadlineMs / 1000} s after the last test; close what the tests open: ${resources}`);
    process.exit(1);
  }, deadlineMs).unref();
}
