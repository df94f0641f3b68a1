/** Changes cluster properties, resource defaults and operation defaults. */

import type { AttributeSet, Configuration, Values } from "../../core/cib/configuration.js";
import { applyEdit } from "../../core/cib/editing/edits.js";
import { applySetChanges, applyValueChanges, type ValueChanges } from "../../core/cib/options/changes.js";
import { findOption } from "../../core/cib/options/option.js";
import { CLUSTER_PROPERTIES, canonicalProperty } from "../../core/cib/options/registry.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";

export function applyOptionChanges(
  configuration: Configuration,
  keyword: "property" | "rsc_defaults" | "op_defaults",
  changes: ValueChanges,
): Configuration {
  const { rscDefaults, rscDefaultSets, opDefaults, opDefaultSets } = configuration;
  const changedField = <P extends string, S extends string>(
    valuesKey: P,
    setsKey: S,
    values: Values,
    existingSets?: readonly AttributeSet[],
  ) =>
    existingSets
      ? { [setsKey]: applySetChanges(existingSets, changes) }
      : { [valuesKey]: applyValueChanges(values, changes) };
  switch (keyword) {
    case "property":
      return applyPropertyChanges(configuration, changes);
    case "rsc_defaults":
      return { ...configuration, ...changedField("rscDefaults", "rscDefaultSets", rscDefaults, rscDefaultSets) };
    case "op_defaults":
      return { ...configuration, ...changedField("opDefaults", "opDefaultSets", opDefaults, opDefaultSets) };
  }
}

function applyPropertyChanges(configuration: Configuration, { set, remove }: ValueChanges): Configuration {
  const edited = applyEdit(configuration, { kind: "property", set, remove }, []);
  return edited.kind === "changed" ? edited.configuration : configuration;
}

/** Returns `name`. Throws CommandError if it is not a cluster property. */
export function requireProperty(name: string): string {
  if (findOption(CLUSTER_PROPERTIES, canonicalProperty(name))) return name;
  const nearest = nearestName(
    name,
    CLUSTER_PROPERTIES.map((option) => option.name),
  );
  const hint = nearest === undefined ? "" : ` (did you mean "${nearest}"?)`;
  throw new CommandError(ExitCode.invalidConfiguration, `unknown property '${name}'${hint}`);
}
