/**
 * Reports violations of safety, such as an address on two nodes, to the test runner, which then fails the file without
 * a rerun. They go to a log as they are seen, because a test may fail for another reason before it looks for them.
 */
import { appendFileSync } from "node:fs";

/** The environment variable with the path of the log. Outside the test runner there is none. */
export const VIOLATION_LOG = "QUORATE_TEST_VIOLATIONS";

export function recordViolation(description: string): void {
  const log = process.env[VIOLATION_LOG];
  if (log !== undefined) appendFileSync(log, `${description}\n`);
}

/** Runs synchronous assertions that no stall can excuse. A failure is recorded, and also ends an `eventually`. */
export function assertSafety(promise: string, assertions: () => void): void {
  try {
    const result: unknown = assertions();
    if (result !== undefined) throw new TypeError("the block must assert synchronously, and return nothing");
  } catch (cause) {
    const description = `it is not true that ${promise}`;
    recordViolation(description);
    throw new Error(description, { cause });
  }
}
