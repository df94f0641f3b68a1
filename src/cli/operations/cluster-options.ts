/** Changes cluster properties, resource defaults and operation defaults. */

import type { Configuration } from "../../core/cib/configuration.js";
import { changeProperties } from "../../core/cib/options/agent-properties.js";
import { changeOptions, type ValueChanges } from "../../core/cib/options/changes.js";
import { findOption } from "../../core/cib/options/option.js";
import { CLUSTER_PROPERTIES, canonicalProperty } from "../../core/cib/options/registry.js";
import { suggestName } from "../../core/model/nearest-name.js";
import { invalidConfiguration } from "../common/command-error.js";

export const SECTION_BY_KEYWORD = {
  property: "properties",
  rsc_defaults: "rscDefaults",
  op_defaults: "opDefaults",
} as const;

export type OptionKeyword = keyof typeof SECTION_BY_KEYWORD;

/** Throws OverriddenOptionError. */
export function applyOptionChanges(
  configuration: Configuration,
  keyword: OptionKeyword,
  changes: ValueChanges,
): Configuration {
  const section = SECTION_BY_KEYWORD[keyword];
  const before = configuration[section];
  const after = section === "properties" ? changeProperties(before, changes) : changeOptions(before, changes);
  return { ...configuration, [section]: after };
}

/** Returns `name`. Throws CommandError if it is not a cluster property. */
export function requireProperty(name: string): string {
  if (findOption(CLUSTER_PROPERTIES, canonicalProperty(name))) return name;
  const names = CLUSTER_PROPERTIES.map((option) => option.name);
  throw invalidConfiguration(`unknown property '${name}'${suggestName(name, names)}`);
}
