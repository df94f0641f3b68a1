/** Markdown building blocks. Each function returns one block; the blocks of a page are separated by empty lines. */

export function code(text: string): string {
  return `\`${text}\``;
}

export function codeBlock(language: string, text: string): string {
  return `\`\`\`${language}\n${text.trimEnd()}\n\`\`\``;
}

/** Escapes plain text that Markdown would otherwise treat as HTML or emphasis. Code spans are kept. */
export function prose(text: string): string {
  return text.replace(/`[^`]*`|[<*]/g, (match) => (match.length === 1 ? `\\${match}` : match));
}

export function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const formatRow = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|").replace(/\s+/g, " ")).join(" | ")} |`;
  return [formatRow(headings), `|${"---|".repeat(headings.length)}`, ...rows.map(formatRow)].join("\n");
}

/** Returns a link to a heading on the same page. */
export function headingLink(heading: string): string {
  const anchor = heading.replace(/[^\w -]/g, "").replaceAll(" ", "-");
  return `[${heading}](#${anchor.toLowerCase()})`;
}
