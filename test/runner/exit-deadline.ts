/** Fails a test file whose process exits before its last test, or stays alive after it, for example with an open socket. */
import { after, beforeEach } from "node:test";

/** Includes the `after` hooks at the top level of the file. */
const EXIT_DEADLINE_MS = 10_000;

/** A test may leave mock timers in place. */
const { setTimeout, clearTimeout } = globalThis;

/**
 * Fails the test file if its process exits early, or still runs `deadlineMs` after the last test. Call before the file
 * defines its tests.
 */
export function requireExitAfterLastTest(deadlineMs = EXIT_DEADLINE_MS): void {
  refuseEarlyExit();
  let timer: NodeJS.Timeout | undefined;
  after(() => {
    timer = requireExit(deadlineMs);
  });
  // A file can define further tests after an `await` at its top level.
  beforeEach(() => clearTimeout(timer));
}

/** Makes `process.exit(0)` a failure. The runner would otherwise not notice that the remaining tests have not run. */
export function refuseEarlyExit(): void {
  const fail = (code: number) => {
    if (code !== 0) return;
    console.error("process.exit(0) has ended the tests early");
    process.exitCode = 1;
  };
  process.once("exit", fail);
  // Only a process that has run out of work emits this event.
  process.once("beforeExit", () => process.off("exit", fail));
}

/** Ends this process with exit code 1 unless it exits within the deadline. */
export function requireExit(deadlineMs = EXIT_DEADLINE_MS): NodeJS.Timeout {
  return setTimeout(() => {
    const resources = process.getActiveResourcesInfo().join(", ");
    console.error(`still running ${deadlineMs / 1000} s after the last test; close what the tests open: ${resources}`);
    process.exit(1);
  }, deadlineMs).unref();
}
