/**
 * ACLs refer to CIB elements, but the configuration model is what takes effect. Checking the CIB is sound only if it
 * determines the model. This module finds the exceptions by comparing a model with the one read back from its CIB. The
 * comparison is generic, so it also covers fields that are added to the model later.
 */
import type { AttributeSet, Configuration } from "../cib/configuration.js";

type Fields = Readonly<Record<string, unknown>>;

/** The values of `model` that differ in `readBack`, by dotted path. Normally there are none. */
export function valuesLostInCib(model: Configuration, readBack: Configuration): ReadonlyMap<string, unknown> {
  const found = new Map<string, unknown>();
  const { xmlNotes: _, ...effective } = model;
  compare(effective, readBack, [], found);
  return found;
}

function compare(model: unknown, readBack: unknown, path: readonly string[], found: Map<string, unknown>): void {
  if (model === readBack) return;
  if (!isContainer(model) || !isContainer(readBack)) {
    found.set(path.join("."), model);
    return;
  }
  const [ours, theirs] = [normalize(model ?? {}), normalize(readBack ?? {})];
  for (const key of new Set([...Object.keys(ours), ...Object.keys(theirs)])) {
    // Conversion to a CIB generates missing ids.
    if (key === "id" && !ours.id) continue;
    const id = Array.isArray(model) && (ours[key] as Fields | undefined)?.id;
    compare(ours[key], theirs[key], [...path, id ? String(id) : key], found);
  }
}

/** An absent list or record is the same as an empty one. */
function isContainer(value: unknown): value is Fields | undefined {
  return value === undefined || typeof value === "object";
}

/** Maps each field of attribute sets to the corresponding field of plain values. */
const PLAIN_FIELDS = {
  propertySets: "properties",
  rscDefaultSets: "rscDefaults",
  opDefaultSets: "opDefaults",
  attributeSets: "attributes",
  utilizationSets: "utilization",
  paramSets: "params",
  metaSets: "meta",
};

/** A single set without a rule is read back as plain values, and means the same. */
function normalize(fields: Fields): Fields {
  let result = fields;
  for (const [sets, plain] of Object.entries(PLAIN_FIELDS)) {
    const [only, ...others]: readonly AttributeSet[] = Array.isArray(fields[sets]) ? fields[sets] : [];
    if (only && !only.rule && others.length === 0 && Object.keys(fields[plain] ?? {}).length === 0)
      result = { ...result, [sets]: undefined, [plain]: only.values };
  }
  return result;
}
