/**
 * The syntax of templates: `{{NAME}}` stands for a value, and all other bytes stay as they are. No proxy's own syntax
 * uses double braces.
 */
import type { Values } from "../../core/cib/configuration.js";
import { getOwn } from "../../core/model/records.js";
import { shellQuote } from "../../core/model/shell.js";

const PLACEHOLDER = /\{\{ *([A-Za-z_][\w-]*) *\}\}/g;

/** Returns the names of the placeholders, each once. */
export function placeholdersIn(template: Buffer): string[] {
  return [...new Set(Array.from(template.toString("latin1").matchAll(PLACEHOLDER), ([, name = ""]) => name))];
}

/** Returns the template with its placeholders replaced. `values` are those of one node. Throws if one is missing. */
export function renderTemplate(path: string, template: Buffer, values: Values): Buffer {
  const rendered = template.toString("latin1").replace(PLACEHOLDER, (_placeholder, name: string) => {
    const value = getOwn(values, name);
    if (value !== undefined) return Buffer.from(value).toString("latin1");
    const remedy = `on another node, run: crm file add ${shellQuote(path)} --set ${shellQuote(values.node ?? "NODE")}:${shellQuote(name)}=VALUE`;
    throw new Error(`{{${name}}} in ${path} has no value for ${values.node}; ${remedy}`);
  });
  return Buffer.from(rendered, "latin1");
}

/**
 * Turns a node's edited file back into a template, by restoring the lines that had placeholders. An edit may replace
 * such a line with one that has placeholders again. Otherwise it is unclear what the other nodes should get, and the
 * result is the number of the template's line, from 1.
 */
export function restorePlaceholders(template: Buffer, rendered: Buffer, edited: Buffer): Buffer | number {
  const [before = [], after = [], lines = []] = [template, rendered, edited].map((each) =>
    each.toString("latin1").split("\n"),
  );
  const restored = [...lines];
  const namesIn = (text: readonly string[]) => placeholdersIn(Buffer.from(text.join("\n"), "latin1"));
  const written = namesIn(lines);
  const positions = (all: readonly string[], line: string | undefined) =>
    all.flatMap((each, index) => (each === line ? index : []));
  // A value has no line break, so the template and its result have corresponding lines.
  for (const [index, line] of before.entries()) {
    if (line === after[index]) continue;
    const expected = positions(after, after[index]);
    const found = positions(lines, after[index]);
    if (expected.length === found.length) restored[found[expected.indexOf(index)] ?? 0] = line;
    else if (found.length > 0 || !namesIn([line]).every((name) => written.includes(name))) return index + 1;
  }
  return Buffer.from(restored.join("\n"), "latin1");
}
