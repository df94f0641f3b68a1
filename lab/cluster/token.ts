/** The token timeouts of lab clusters. */
import type { Millis } from "../../src/core/model/duration.js";
import { LabError } from "../common/command.js";

/** The default. A busy machine does not stall a daemon for this long. */
export const LONG_TOKEN_MS: Millis = 5000;
/** The same, for `crm cluster init --timing` and for `token` in quorate.yaml. */
export const LONG_TOKEN = `${LONG_TOKEN_MS / 1000}s`;

const BUSY_MACHINE = "QUORATE_LAB_BUSY";

/** Declares that other tests run beside this process and its descendants. */
export function declareBusyMachine(): void {
  process.env[BUSY_MACHINE] = "1";
}

export function isBusyMachine(): boolean {
  return process.env[BUSY_MACHINE] !== undefined;
}

/** Throws LabError if the token timeout needs a quiet machine, and other tests run beside this one. */
export function requireSuitableToken(tokenMs: Millis): void {
  if (tokenMs >= LONG_TOKEN_MS || !isBusyMachine()) return;
  throw new LabError(
    `a token timeout of ${tokenMs} ms needs a quiet machine: use the default, or begin the test file with "// Tags: timed"`,
  );
}
