/**
 * Shrinks a failing fault plan by delta debugging: removes ever smaller chunks of faults while the same rule is still
 * violated.
 */
import type { PlannedFault } from "./plan.js";

export function shrink(
  plan: readonly PlannedFault[],
  /** Returns the rule that a plan violates, if any. */
  broken: (plan: readonly PlannedFault[]) => string | undefined,
  rule: string,
  /** The maximum number of runs. */
  tries: number,
): readonly PlannedFault[] {
  let best = plan;
  let left = tries;
  for (let size = Math.ceil(plan.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let from = 0; from < best.length && left > 0; ) {
      const thinner = [...best.slice(0, from), ...best.slice(from + size)];
      left--;
      if (broken(thinner) === rule) best = thinner;
      else from += size;
    }
  }
  return best;
}
