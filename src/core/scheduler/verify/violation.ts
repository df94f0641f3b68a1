/** What the verifier reports. */

/** The safety properties that every transition must have. */
export type Property = "graph" | "life-cycle" | "exclusion" | "fencing" | "order" | "placement";

export interface Violation {
  readonly property: Property;
  /** Names resources, nodes and actions, never parameter values. */
  readonly message: string;
  /** Ids of the actions that are unsafe to execute. Empty if the fault is a missing action. */
  readonly actions: readonly number[];
}
