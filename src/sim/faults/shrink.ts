/**
 * Shrinks a failing fault plan by delta debugging: removes ever smaller chunks of faults while the same rule is still
 * violated.
 */
import type { PlannedFault } from "./plan.js";

export function shrink(
  plan: readonly PlannedFault[],
  /** Returns the rule that a plan violates, if any. */
  findViolatedRule: (plan: readonly PlannedFault[]) => string | undefined,
  rule: string,
  /** The maximum number of runs. */
  maxRuns: number,
): readonly PlannedFault[] {
  let smallest = plan;
  let runsLeft = maxRuns;
  for (
    let chunkSize = Math.ceil(plan.length / 2);
    chunkSize >= 1;
    chunkSize = chunkSize === 1 ? 0 : Math.ceil(chunkSize / 2)
  ) {
    for (let from = 0; from < smallest.length && runsLeft > 0; ) {
      const candidate = [...smallest.slice(0, from), ...smallest.slice(from + chunkSize)];
      runsLeft--;
      if (findViolatedRule(candidate) === rule) smallest = candidate;
      else from += chunkSize;
    }
  }
  return smallest;
}
