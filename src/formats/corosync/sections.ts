/** The syntax of corosync.conf(5): nested sections with `key: value` lines. */

import { LINE_END } from "../../core/model/text.js";
import { findLookalikeInLine, findUndecodable } from "../common/lookalikes.js";
import { type Position, quoted, type ReportProblem, START_OF_FILE } from "../common/problem.js";

export interface CorosyncEntry {
  readonly key: string;
  readonly value: string;
  readonly at: Position;
}

export interface Section {
  readonly name: string;
  readonly at: Position;
  readonly entries: CorosyncEntry[];
  readonly sections: Section[];
}

export function readSections(text: string, report: ReportProblem): Section {
  const root: Section = { name: "", at: START_OF_FILE, entries: [], sections: [] };
  const openSections = [root];
  for (const [index, line] of text.split(LINE_END).entries()) {
    const at = { line: index + 1, column: line.search(/\S/) + 1 };
    const trimmed = line.trim();
    const [, section] = /^([^\s:{}]+)\s*\{$/.exec(trimmed) ?? [];
    const [, key, value = ""] = /^([^\s:{}]+)\s*:\s*(.*)$/.exec(trimmed) ?? [];
    const current = openSections.at(-1) ?? root;
    if (trimmed === "" || trimmed.startsWith("#")) continue;
    const problem = findUndecodable(trimmed) ?? findLookalikeInLine(trimmed);
    if (problem) report({ ...at, column: at.column + problem.offset }, problem.message);
    if (section !== undefined) {
      const subsection = { name: section, at, entries: [], sections: [] };
      current.sections.push(subsection);
      openSections.push(subsection);
    } else if (key !== undefined) current.entries.push({ key, value, at });
    else if (trimmed !== "}") report(at, `${quoted(trimmed)} must be \`key: value\`, \`section {\` or \`}\``);
    else if (openSections.length > 1) openSections.pop();
    else report(at, "unmatched }: no section is open");
  }
  for (const { name, at } of openSections.slice(1)) report(at, `the section ${name} is never closed: a } is missing`);
  return root;
}

export function findSections(section: Section, ...names: readonly string[]): readonly Section[] {
  const [name, ...rest] = names;
  if (name === undefined) return [section];
  return section.sections.flatMap((child) => (child.name === name ? findSections(child, ...rest) : []));
}

/** Returns the entries of all these sections. If a key is repeated, the last one counts. */
export function entriesOf(sections: readonly Section[]): ReadonlyMap<string, CorosyncEntry> {
  return new Map(sections.flatMap(({ entries }) => entries.map((entry) => [entry.key, entry] as const)));
}
