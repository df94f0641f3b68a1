/** Turns on V8's optimizing compilers, which bin/v8-flags.js has turned off, in a process that needs them. */
import { setFlagsFromString } from "node:v8";
import { type Configuration, isLarge } from "../../core/cib/configuration.js";
import type { Millis } from "../../core/model/duration.js";

/** With a shorter token timeout, the heartbeats need so much CPU that it outweighs the memory. */
const SHORT_TOKEN_MS: Millis = 300;

let isEnabled = false;

/** Applies to all threads, until the process exits. Only the process that sends heartbeats passes `tokenMs`. */
export function optimizeIfBusy(configuration: Configuration, tokenMs = Number.POSITIVE_INFINITY): void {
  if (isEnabled || (tokenMs >= SHORT_TOKEN_MS && !isLarge(configuration))) return;
  isEnabled = true;
  setFlagsFromString("--opt");
  // Earlier versions do not use this compiler by default.
  if (Number.parseInt(process.versions.node, 10) >= 24) setFlagsFromString("--maglev");
}
