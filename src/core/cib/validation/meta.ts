/** Validates meta-attributes. Any object may have any of them, as in Pacemaker, but some apply to only one kind. */

import { memoize } from "../../model/records.js";
import type { Resource, Values } from "../configuration.js";
import { findOption, type OptionSpec } from "../options/option.js";
import { CLONE_META, GROUP_META, PRIMITIVE_META, RESOURCE_META } from "../options/registry.js";
import type { Path } from "../path.js";
import type { Issues } from "./issue.js";
import { checkOption, checkText } from "./options.js";

const META_BY_KIND: Readonly<Record<Resource["kind"], readonly OptionSpec[]>> = {
  primitive: PRIMITIVE_META,
  group: GROUP_META,
  clone: CLONE_META,
};

const ALL_META = [...RESOURCE_META, ...Object.values(META_BY_KIND).flat()];

/**
 * Returns the table with the meta-attributes of all resources added. Cached, because `findOption` builds an index for
 * each table.
 */
const withCommonMeta = memoize((specs: readonly OptionSpec[]) => [...RESOURCE_META, ...specs]);

/**
 * Validates the meta-attributes of a resource, or of `rsc_defaults`. Clone options are the only kind-specific options
 * that are inherited from `rsc_defaults`.
 */
export function checkMeta(issues: Issues, path: Path, owner: Resource["kind"] | "rsc_defaults", values: Values): void {
  const table = withCommonMeta(META_BY_KIND[owner === "rsc_defaults" ? "clone" : owner]);
  for (const [name, value] of Object.entries(values)) {
    const itemPath = [...path, name];
    const kinds = Object.entries(META_BY_KIND).flatMap(([kind, specs]) => (findOption(specs, name) ? [kind] : []));
    if (findOption(table, name)) checkOption(issues, itemPath, "resource-meta", table, name, values);
    else if (kinds.length === 0) checkOption(issues, itemPath, "resource-meta", ALL_META, name, values);
    else if (checkText(issues, itemPath, name, value))
      issues.warning(itemPath, `${name} has no effect here: set it on a ${kinds.join(" or a ")}`);
    if (owner === "rsc_defaults" && name === "ordered")
      issues.warning(itemPath, "ordered in rsc_defaults applies to clones, but not to groups");
  }
}
