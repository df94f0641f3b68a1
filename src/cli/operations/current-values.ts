import type { Options, Values } from "../../core/cib/configuration.js";
import { evaluateSets } from "../../core/resources/scheduler/resolve/attribute-sets.js";

/**
 * Returns the values that the scheduler would use now. Rules that test a node, a resource or an operation do not hold.
 */
export function currentValues(options: Options = []): Values {
  return evaluateSets(options, { now: Date.now() });
}
