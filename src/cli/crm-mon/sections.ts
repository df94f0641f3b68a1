/** Applies the comma-separated section lists of `crm_mon --include` and `--exclude`. */

import { suggestName } from "../../core/model/nearest-name.js";
import {
  type DisplayOptions,
  SECTION_GROUPS,
  SECTIONS,
  type Section,
  withoutSections,
  withSections,
} from "../../status/display-options.js";
import { usageError } from "../common/command-error.js";

export function includeSections(options: DisplayOptions, list: string): DisplayOptions {
  let display = options;
  for (const item of splitList(list)) {
    const [name = "", prefix = ""] = item.split(":", 2);
    if (name === "none") display = withoutSections(display, SECTIONS);
    display = withSections(display, parseSection(name));
    if (name === "bans") display = { ...display, banPrefix: prefix };
  }
  return display;
}

export function excludeSections(options: DisplayOptions, list: string): DisplayOptions {
  let display = options;
  for (const item of splitList(list)) {
    display = item === "none" ? withSections(display, SECTIONS) : withoutSections(display, parseSection(item));
  }
  return display;
}

function splitList(list: string): string[] {
  return list.split(",").filter((item) => item !== "");
}

function parseSection(name: string): readonly Section[] {
  const sectionNames = [...SECTIONS, ...Object.keys(SECTION_GROUPS)].sort();
  if (name === "list") throw usageError(`the sections are: ${sectionNames.join(", ")}`);
  const group = SECTION_GROUPS[name];
  if (group) return group;
  const section = SECTIONS.find((candidate) => candidate === name);
  if (section) return [section];
  throw usageError(
    `unknown section '${name}'${suggestName(name, sectionNames, `, known: ${sectionNames.join(", ")}`)}`,
  );
}
