/** Converts the Markdown of docs/reference to man(7) macros. Tables become tagged paragraphs, which fit any width. */
import MarkdownIt, { type Token } from "markdown-it";

const FONTS: Readonly<Record<string, string>> = {
  strong_open: "\\fB",
  strong_close: "\\fR",
  em_open: "\\fI",
  em_close: "\\fR",
  softbreak: " ",
  hardbreak: " ",
};

/** Escapes text so that it is shown literally, even at the start of a line. Long words may break after punctuation. */
export function escapeRoff(text: string): string {
  return text
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replaceAll("'", "\\(aq")
    .replaceAll("`", "\\(ga")
    .replace(/^\./gm, "\\&.")
    .replace(/\S{50,}/g, (word) => word.replace(/[|,/]/g, "$&\\:"));
}

/** Keeps the line breaks and spacing, but wraps lines that are too long for the terminal. */
export function literalLines(text: string): string {
  const lines = text.trimEnd().split("\n");
  return lines.map((line) => (line === "" ? ".sp" : `${escapeRoff(line)}\n.br`)).join("\n");
}

/** Converts one paragraph of `--help` output. A list under a heading becomes a section. */
export function helpBlock(block: string): string {
  const [, heading, list] = /^(\S.*):\n(.*(?:\n.*)*)/.exec(block) ?? [];
  if (heading === undefined || list === undefined) return `.PP\n${escapeRoff(block)}`;
  const items = list.split(/\n(?= {2}\S)/).map((item) => {
    const [term = "", ...text] = item.trim().split(/\s{2,}/);
    return `.TP\n\\fB${escapeRoff(term)}\\fR\n\\&${escapeRoff(text.join(" "))}`;
  });
  return [".SH", escapeRoff(heading.toUpperCase()), ...items].join("\n");
}

/** Returns the page as roff, without its title. Headings of level 2 become sections, and deeper ones subsections. */
export function markdownToRoff(markdown: string): string {
  const tokens = new MarkdownIt().parse(markdown.replace(/^<!--.*-->$/gm, "").replace(/^# .*/m, ""), {});
  const lines: string[] = [];
  let headers: string[] = [];
  let column = 0;
  for (const [index, token] of tokens.entries()) {
    const parent = tokens[index - 1];
    if (token.type === "fence") lines.push(...codeBlock(token.content));
    if (token.type === "table_open") headers = [];
    if (token.type === "tr_open") column = 0;
    if (token.type !== "inline") continue;
    const text = inlineToRoff(token);
    if (parent?.type === "heading_open") lines.push(parent.tag === "h2" ? ".SH" : ".SS", text);
    else if (parent?.type === "th_open") headers.push(text);
    else if (parent?.type === "td_open") lines.push(...tableCell(text, column++, headers));
    else lines.push(tokens[index - 2]?.type === "list_item_open" ? ".IP \\(bu 2" : ".PP", text);
  }
  return lines.join("\n");
}

function codeBlock(text: string): string[] {
  if (text.startsWith("Usage: ")) return text.trim().split("\n\n").map(helpBlock);
  return [".PP", ".RS 4", literalLines(text), ".RE"];
}

function tableCell(text: string, column: number, headers: readonly string[]): string[] {
  if (column === 0) return [".TP", text || "\\&"];
  if (text === "") return [];
  const hasLabel = headers.length > 2 && !/^(Description|Meaning|)$/.test(headers[column] ?? "");
  return [hasLabel ? `${headers[column]}: ${text}` : text, ".br"];
}

function inlineToRoff({ children }: Token): string {
  const parts = (children ?? []).map(({ type, content }) =>
    type === "code_inline" ? `\\fB${escapeRoff(content)}\\fR` : (FONTS[type] ?? escapeRoff(content)),
  );
  return parts.join("");
}
