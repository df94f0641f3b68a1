/** Edits a resource's operations, which are identified by name and interval. */
import type { Millis } from "../../model/duration.js";
import type { OperationConfig, Values } from "../configuration.js";

/** Adds an operation, or merges the options into an existing one. */
export function withOperation(
  operations: readonly OperationConfig[],
  name: string,
  interval: Millis,
  options: Values,
): readonly OperationConfig[] {
  const matches = (each: OperationConfig) => each.name === name && each.interval === interval;
  if (!operations.some(matches)) return [...operations, { name, interval, options }];
  return operations.map((each) => (matches(each) ? { ...each, options: { ...each.options, ...options } } : each));
}
