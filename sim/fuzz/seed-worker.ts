/** A worker thread of seed-pool.ts: runs each seed that it receives against one core. */
import { parentPort, workerData } from "node:worker_threads";
import { findCore } from "./mutants.js";
import type { FuzzOptions } from "./options.js";
import { runSeed } from "./seed-outcome.js";

const { core } = workerData as { readonly core: string };
parentPort?.on("message", (options: FuzzOptions) => {
  parentPort?.postMessage(runSeed(options, findCore(core, options.seed)));
});
