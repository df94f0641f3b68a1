/** Edits a resource's operations, which are identified by name and interval. */
import type { OperationConfig } from "../configuration.js";

/** Adds an operation, or merges the options into an existing one. */
export function withOperation(
  operations: readonly OperationConfig[],
  added: OperationConfig,
): readonly OperationConfig[] {
  const { name, interval, options } = added;
  const matches = (each: OperationConfig) => each.name === name && each.interval === interval;
  if (!operations.some(matches)) return [...operations, added];
  return operations.map((each) => (matches(each) ? { ...each, options: { ...each.options, ...options } } : each));
}
