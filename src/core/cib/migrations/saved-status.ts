/**
 * The scheduler's saved inputs have the status as JSON, in which a new list has no default as it has in protobuf.
 * Commit 84332516 saved the results of the address probe without `answered`.
 */
import { isRecord, mapValues } from "../../model/records.js";

/** Takes and returns JSON that has not been validated. Whatever is malformed stays so. */
export function migrateSavedStatus(status: unknown): unknown {
  return changeAt(status, ["nodes", "*", "conditions", "probes", "*"], (result) => ({ answered: [], ...result }));
}

/** `*` in the path stands for every key. */
function changeAt(value: unknown, path: readonly string[], change: (found: object) => object): unknown {
  if (!isRecord(value)) return value;
  const [key, ...rest] = path;
  if (key === undefined) return change(value);
  return mapValues(value, (child, name) => (key === "*" || key === name ? changeAt(child, rest, change) : child));
}
