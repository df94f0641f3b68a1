/** Tells the three syntaxes of a configuration apart without loading a parser. ../file-kind.ts goes on from there. */

export type Syntax = "yaml" | "crm" | "xml";

/** An indicator of YAML, or a key and its colon. No statement of crm syntax, corosync or keepalived begins so. */
const YAML_START = /^\s*(---|%YAML|%TAG|!!(map|seq)|[{["'&]|[-?]\s|[^\s!:{}$@]+\s*:)/;

/** Decides by the first line that is not a comment. `crm` stands for any text that consists of statements. */
export function detectSyntax(text: string): Syntax {
  const [firstLine = ""] = /^[^\S\r\n]*[^\s#].*/m.exec(text) ?? [];
  if (/^\s*<(?!<)/.test(firstLine)) return "xml";
  return YAML_START.test(firstLine) ? "yaml" : "crm";
}
