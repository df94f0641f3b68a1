/**
 * ACLs refer to CIB elements, but the configuration model is what takes effect. Checking the CIB is sound only if it
 * determines the model. This module finds the exceptions by comparing a model with the one read back from its CIB. The
 * comparison is generic, so it also covers fields that are added to the model later.
 */
import type { Configuration } from "../cib/configuration.js";

type PlainObject = Readonly<Record<string, unknown>>;

/** Returns the values of `model` that differ in `readBack`, by dotted path. Normally there are none. */
export function valuesLostInCib(model: Configuration, readBack: Configuration): ReadonlyMap<string, unknown> {
  const lostValues = new Map<string, unknown>();
  const { xmlNotes: _, ...effective } = model;
  collectDifferences(effective, readBack, [], lostValues);
  return lostValues;
}

function collectDifferences(
  model: unknown,
  readBack: unknown,
  path: readonly string[],
  lostValues: Map<string, unknown>,
): void {
  if (model === readBack) return;
  if (!isContainer(model) || !isContainer(readBack)) {
    lostValues.set(path.join("."), model);
    return;
  }
  const modelFields = normalize(model ?? {});
  const readBackFields = normalize(readBack ?? {});
  for (const key of new Set([...Object.keys(modelFields), ...Object.keys(readBackFields)])) {
    // Conversion to a CIB generates missing ids.
    if (key === "id" && !modelFields.id) continue;
    // The spelling of a field has no effect. An option of that name would be a string.
    if (key === "spelling" && isContainer(modelFields[key]) && isContainer(readBackFields[key])) continue;
    const id = Array.isArray(model) && (modelFields[key] as PlainObject | undefined)?.id;
    collectDifferences(modelFields[key], readBackFields[key], [...path, id ? String(id) : key], lostValues);
  }
}

/** Returns whether the value is a list, a record or absent. An absent list or record is the same as an empty one. */
function isContainer(value: unknown): value is PlainObject | undefined {
  return value === undefined || typeof value === "object";
}

/**
 * Returns the values of a list that has a single set without a rule, and anything else unchanged. Such a set is read
 * back without its id and score, and means the same.
 */
function normalize(fields: PlainObject): PlainObject {
  const isSingleSet = Array.isArray(fields) && fields.length === 1 && fields[0]?.values && !fields[0].rule;
  return isSingleSet ? fields[0].values : fields;
}
