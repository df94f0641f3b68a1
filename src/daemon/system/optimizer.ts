/** Undoes the savings of bin/v8-flags.js in a process that needs speed more than memory. */
import { setFlagsFromString } from "node:v8";
import { type Configuration, countPrimitives, isLarge } from "../../core/cib/configuration.js";
import type { Millis } from "../../core/model/duration.js";

/** With more nodes, the heartbeats need so much CPU that it outweighs the memory. */
const MAX_UNOPTIMIZED_NODES = 10;
/**
 * The compilers' threads have the main thread's real-time priority, so on a machine with few cores they stall it for up
 * to 200 ms. That would end a lease under a shorter token timeout.
 */
const MIN_TOKEN_MS: Millis = 1000;
/** The compilers save a third of the CPU time of an HTTP check. */
const MAX_UNOPTIMIZED_CHECKS = 20;

/** Up to this size, compiling costs more than it saves, because the code gets hot only during a failover. */
const MAX_UNOPTIMIZED_PRIMITIVES = 500;

const appliedFlags = new Set<string>();

/**
 * Enables V8's optimizing compilers and a larger heap if the cluster is big enough to need them. Only the process that
 * sends heartbeats passes its nodes and token.
 */
export function optimizeIfBusy(configuration: Configuration, nodeCount = 0, tokenMs: Millis = 0): void {
  if (isLarge(configuration)) letHeapGrow();
  const hasManyHeartbeats = nodeCount > MAX_UNOPTIMIZED_NODES && tokenMs >= MIN_TOKEN_MS;
  if (hasManyHeartbeats || countPrimitives(configuration) > MAX_UNOPTIMIZED_PRIMITIVES) enableCompilers();
}

/**
 * Enables V8's optimizing compilers and a larger heap if the executor has many health checks, whose attempts take up
 * its idle time.
 */
export function optimizeForChecks(checkCount: number): void {
  if (checkCount <= MAX_UNOPTIMIZED_CHECKS) return;
  letHeapGrow();
  enableCompilers();
}

/** Stops V8 from optimizing for size. A tight heap would need a full collection every few seconds. */
function letHeapGrow(): void {
  setFlag("--no-optimize-for-size");
}

function enableCompilers(): void {
  setFlag("--opt");
  setFlag("--maglev");
}

/** Applies to all threads, until the process exits. */
function setFlag(flag: string): void {
  if (!appliedFlags.has(flag)) setFlagsFromString(flag);
  appliedFlags.add(flag);
}
