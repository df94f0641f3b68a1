/** Resolves the `--scope` and `--xpath` options of cibadmin. */
import { suggestName } from "../../../core/model/nearest-name.js";
import { childOf, element, type XmlElement } from "../../../formats/xml/element.js";
import { type Address, updateAt, withChild } from "../../../formats/xml/tree.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import type { ParsedOptions } from "../../common/command-line.js";

const TOP_SECTIONS = ["configuration", "status"];

export const SECTIONS = [
  ...TOP_SECTIONS,
  ...["crm_config", "nodes", "resources", "constraints", "rsc_defaults", "op_defaults"],
  ...["acls", "fencing-topology", "tags", "alerts"],
];

/** Returns the section that `--scope` names, or undefined for the whole CIB. `--xpath` takes precedence. */
export function scopeName(options: ParsedOptions): string | undefined {
  const name = options.get("scope");
  if (name === undefined || name === "cib" || name === "all" || options.has("xpath")) return undefined;
  if (SECTIONS.includes(name)) return name;
  const hint = suggestName(name, SECTIONS, `: use one of ${SECTIONS.join(", ")}`);
  throw usageError(`unknown section '${name}'${hint}`);
}

/** Returns the elements that `--xpath` or `--scope` selects, in document order, or the root if neither is given. */
export async function selectTargets(cib: XmlElement, options: ParsedOptions): Promise<readonly Address[]> {
  const expression = options.get("xpath");
  if (expression === undefined) {
    const address = sectionAddress(cib, scopeName(options));
    return address ? [address] : [];
  }
  const result = (await import("../../../formats/xml/xpath.js")).selectElements(cib, expression);
  // Pacemaker has no exit code for a malformed expression, and reports it like one that matches nothing.
  if (result.kind === "error") throw noSuchObject(`invalid XPath '${expression}': ${result.message}`);
  return result.matches;
}

/** Throws CommandError (exit code 105) if nothing was selected. */
export function requireMatches(matches: readonly Address[], options: ParsedOptions): readonly [Address, ...Address[]] {
  const [first, ...others] = matches;
  if (first) return [first, ...others];
  const expression = options.get("xpath");
  const reason =
    expression === undefined ? `the CIB has no <${scopeName(options)}> section` : `nothing matches '${expression}'`;
  // Some callers look for Pacemaker's wording of ENXIO.
  throw noSuchObject(`No such device or address: ${reason}`);
}

export function sectionAddress(cib: XmlElement, name: string | undefined): Address | undefined {
  if (name === undefined) return [];
  const isTop = TOP_SECTIONS.includes(name);
  const top = cib.children.findIndex(({ tag }) => tag === (isTop ? name : "configuration"));
  if (top < 0) return undefined;
  if (isTop) return [top];
  const index = cib.children[top]?.children.findIndex(({ tag }) => tag === name) ?? -1;
  return index < 0 ? undefined : [top, index];
}

/** Adds an optional section, such as `<alerts>`, if it is missing. */
export function withSection(cib: XmlElement, name: string | undefined): XmlElement {
  const parent = name !== undefined && sectionAddress(cib, TOP_SECTIONS.includes(name) ? undefined : "configuration");
  if (!parent) return cib;
  return updateAt(cib, parent, (at) => (childOf(at, name) ? at : withChild(at, element(name))));
}
