/** Turns on V8's optimizing compilers, which bin/v8-flags.js has turned off, in a process that needs them. */
import { setFlagsFromString } from "node:v8";
import { type Configuration, isLarge } from "../../core/cib/configuration.js";
import type { Millis } from "../../core/model/duration.js";

/** With less of the token timeout for each node, the heartbeats need so much CPU that it outweighs the memory. */
const MIN_TOKEN_SHARE_MS: Millis = 100;

let isEnabled = false;

/** Applies to all threads, until the process exits. Only the process that sends heartbeats passes `tokenShareMs`. */
export function optimizeIfBusy(configuration: Configuration, tokenShareMs = Number.POSITIVE_INFINITY): void {
  if (isEnabled || (tokenShareMs >= MIN_TOKEN_SHARE_MS && !isLarge(configuration))) return;
  isEnabled = true;
  setFlagsFromString("--opt");
  // Earlier versions do not use this compiler by default.
  if (Number.parseInt(process.versions.node, 10) >= 24) setFlagsFromString("--maglev");
}
