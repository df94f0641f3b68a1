/**
 * Lets an agent tell the daemon that it has not validated the candidate files of a rollout. The agent runs as a program
 * then, and no OCF exit code means "not tested", so it writes a line to standard error.
 */
import { VALIDATION_SKIP_CAUSES, type ValidationSkipCause } from "../core/cib/files/skipped-tests.js";

/** Returns the line, without a newline. */
export function formatSkipCause(cause: ValidationSkipCause): string {
  return `quorate_validation_skipped:${cause}`;
}

/** Returns the cause that an agent has written, or undefined if it has skipped nothing. */
export function parseSkipCause(stderr: string): ValidationSkipCause | undefined {
  const lines = stderr.split("\n");
  return VALIDATION_SKIP_CAUSES.find((cause) => lines.includes(formatSkipCause(cause)));
}
