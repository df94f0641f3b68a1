/** Tunes V8 for the simulator, which spreads its time evenly over thousands of small functions. */
import { setFlagsFromString } from "node:v8";

/**
 * Makes V8 optimize less eagerly on Node.js 20. With the defaults, optimizing the simulator's many functions costs more
 * CPU time than it saves in a run of a few minutes. Later versions of V8 have a cheaper compiler for such code, and
 * lack some of these flags.
 */
export function tuneCompilerForSimulation(): void {
  if (!process.versions.node.startsWith("20.")) return;
  for (const flag of ["--interrupt-budget=1000000", "--no-turbo-inlining"]) setFlagsFromString(flag);
}
