/** The verifier's findings. */
import { type Action, describeAction } from "../graph.js";

/** The safety properties that every transition must have. */
export type SafetyProperty = "graph" | "life-cycle" | "exclusion" | "fencing" | "order" | "placement";

export interface Violation {
  readonly property: SafetyProperty;
  /** Names resources, nodes and actions, never parameter values. */
  readonly message: string;
  /** The action that is unsafe to execute. Absent if the fault is that an action is missing. */
  readonly action?: Action;
}

/** `problem` continues a sentence whose subject is the action. */
export function unsafeAction(property: SafetyProperty, action: Action, problem: string): Violation {
  return { property, action, message: `"${describeAction(action)}" ${problem}` };
}

export function missingOrdering(property: SafetyProperty, first: Action, then: Action): Violation {
  return unsafeAction(property, then, `does not wait for "${describeAction(first)}"`);
}
