/** Checks that the hooks which a node at rest skips (core/node/rest.ts) would have had nothing to do. */
import { isDeepStrictEqual } from "node:util";
import type { NodeState } from "../../src/core/node/node.js";
import { type NodeCore, productionCore } from "../node-core.js";
import { Violation } from "./violation.js";

/** The check doubles the cost of a seed, so the fuzzer applies it to one in so many. */
const CHECKED_SEED_INTERVAL = 4;

/** Simulated inputs never arrive at the same instant, so in one seed of so many the daemons wait to form batches. */
const BATCHING_SEED_INTERVAL = 3;
const BATCH_MS = 5;

/** Returns the production core, as the fuzzer runs it for this seed. */
export function productionCoreFor(seed: number): NodeCore<NodeState> {
  const core = seed % BATCHING_SEED_INTERVAL === 0 ? { ...productionCore, batchMs: BATCH_MS } : productionCore;
  return seed % CHECKED_SEED_INTERVAL === 0 ? checkingSkippedHooks(core) : core;
}

/** Returns a core that repeats each step of a node at rest with every hook, and throws if the results differ. */
export function checkingSkippedHooks(core: NodeCore<NodeState>): NodeCore<NodeState> {
  return {
    ...core,
    step(before, input, now) {
      const step = core.step(before, input, now);
      if (!before.rest) return step;
      const complete = core.step({ ...before, rest: undefined }, input, now);
      const fields = (Object.keys(step.state) as (keyof NodeState)[]).filter(
        (field) => field !== "rest" && !isDeepStrictEqual(step.state[field], complete.state[field]),
      );
      if (fields.length === 0 && isDeepStrictEqual(step.effects, complete.effects)) return step;
      throw new Violation("a skipped hook had something to do; see `polls` in core/node/context/subsystem.ts", {
        node: before.settings.self,
        input: input.kind,
        fields,
        effects: step.effects.map(({ kind }) => kind),
        effectsOfAllHooks: complete.effects.map(({ kind }) => kind),
      });
    },
  };
}
