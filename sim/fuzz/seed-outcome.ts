/** The result of one seed, small enough to send from a worker thread. */
import { createHash } from "node:crypto";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeCore } from "../node-core.js";
import { fuzz } from "./fuzz.js";
import type { FuzzOptions } from "./options.js";

export interface SeedOutcome {
  readonly seed: number;
  readonly simulatedMs: Millis;
  /** The SHA-256 of the trace. */
  readonly digest: string;
  /** The violated rule, if any. */
  readonly violatedRule: string | undefined;
  readonly skippedChecks: readonly string[];
}

export function runSeed<State>(options: FuzzOptions, core: NodeCore<State>): SeedOutcome {
  const { simulatedMs, violation, skippedChecks, trace } = fuzz(options, core);
  const digest = createHash("sha256").update(trace().join("\n")).digest("hex");
  return { seed: options.seed, simulatedMs, digest, violatedRule: violation?.rule, skippedChecks };
}
