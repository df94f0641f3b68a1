/** Applies the comma-separated section lists of `crm_mon --include` and `--exclude`. */

import { nearestName } from "../../core/model/nearest-name.js";
import {
  type DisplayOptions,
  SECTION_GROUPS,
  SECTIONS,
  type Section,
  withoutSections,
  withSections,
} from "../../status/display-options.js";
import { MULTI_SITE_ADVICE, notSupported, usageError } from "../common/command-error.js";

export function includeSections(options: DisplayOptions, list: string): DisplayOptions {
  let shown = options;
  for (const item of splitList(list)) {
    const [name = "", prefix = ""] = item.split(":", 2);
    if (name === "none") shown = withoutSections(shown, SECTIONS);
    shown = withSections(shown, parseSection(name));
    if (name === "bans") shown = { ...shown, banPrefix: prefix };
  }
  return shown;
}

export function excludeSections(options: DisplayOptions, list: string): DisplayOptions {
  let shown = options;
  for (const item of splitList(list)) {
    shown = item === "none" ? withSections(shown, SECTIONS) : withoutSections(shown, parseSection(item));
  }
  return shown;
}

function splitList(list: string): string[] {
  return list.split(",").filter((item) => item !== "");
}

function parseSection(name: string): readonly Section[] {
  const known = [...SECTIONS, ...Object.keys(SECTION_GROUPS)].sort();
  if (name === "list") throw usageError(`the sections are: ${known.join(", ")}`);
  if (name === "tickets") throw notSupported("the section tickets", MULTI_SITE_ADVICE);
  const group = SECTION_GROUPS[name];
  if (group) return group;
  const section = SECTIONS.find((candidate) => candidate === name);
  if (section) return [section];
  const nearest = nearestName(name, known);
  throw usageError(
    `unknown section '${name}'${nearest ? ` (did you mean "${nearest}"?)` : `, known: ${known.join(", ")}`}`,
  );
}
