/** Tunes V8's optimizing compiler for a process that is idle most of the time. */
import { setFlagsFromString } from "node:v8";

/** The bytes of bytecode that a function runs before it is optimized. V8's default is 67,584. */
const INTERRUPT_BUDGET = 2_000_000;

/**
 * By default the heartbeat code becomes hot within minutes, and optimizing it then takes a fifth of the idle daemon's
 * CPU time. Loops over a large configuration still reach the higher threshold within milliseconds.
 */
export function deferOptimization(): void {
  // Later versions of V8 do not have this flag, and would print an error.
  if (process.versions.node.startsWith("20.")) setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET}`);
}
