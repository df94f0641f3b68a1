/** Turns on V8's optimizing compilers, which bin/v8-flags.js has turned off, in a process that needs them. */
import { setFlagsFromString } from "node:v8";
import { type Configuration, isLarge } from "../../core/cib/configuration.js";
import type { Millis } from "../../core/model/duration.js";

/** With more nodes, the heartbeats need so much CPU that it outweighs the memory. */
const MAX_UNOPTIMIZED_NODES = 10;
/**
 * The compilers' threads have the main thread's real-time priority, so on a machine with few cores they stall it for up
 * to 200 ms. That would end a lease under a shorter token timeout.
 */
const MIN_TOKEN_MS: Millis = 1000;

let isEnabled = false;

/** Applies to all threads, until the process exits. Only the process that sends heartbeats passes its nodes and token. */
export function optimizeIfBusy(configuration: Configuration, nodeCount = 0, tokenMs: Millis = 0): void {
  const hasManyHeartbeats = nodeCount > MAX_UNOPTIMIZED_NODES && tokenMs >= MIN_TOKEN_MS;
  if (isEnabled || !(hasManyHeartbeats || isLarge(configuration))) return;
  isEnabled = true;
  setFlagsFromString("--opt");
  // Earlier versions do not use this compiler by default.
  if (Number.parseInt(process.versions.node, 10) >= 24) setFlagsFromString("--maglev");
}
