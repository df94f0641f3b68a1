/**
 * Commit 84332516 accepted a globally unique clone of a systemd unit, although all its instances on a node are one unit.
 *
 * A running cluster keeps such a clone, because a change would restart it. A restore has to pass validation.
 */
import type { ResourceId } from "../../model/names.js";
import type { Configuration } from "../configuration.js";
import { mapResources } from "../editing/map-resources.js";
import { mapSets } from "../options/attribute-sets.js";
import { applyValueChanges } from "../options/changes.js";
import { findSharedUnit } from "../validation/resources.js";

const ANONYMOUS = { set: {}, remove: ["globally-unique", "clone-node-max"] };

/** Returns the configuration with anonymous clones in their place, and their ids. */
export function migrateUniqueUnitClones(stored: Configuration): {
  readonly configuration: Configuration;
  readonly clones: readonly ResourceId[];
} {
  const clones = stored.resources.filter((each) => each.kind === "clone" && findSharedUnit(each)).map(({ id }) => id);
  const configuration = mapResources(stored, (each) =>
    clones.includes(each.id)
      ? { ...each, meta: mapSets(each.meta, (values) => applyValueChanges(values, ANONYMOUS)) }
      : each,
  );
  return { configuration, clones };
}
