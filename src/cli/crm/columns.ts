/** Formats lists and tables for an 80-column terminal. */
const WIDTH = 80;

/** Arranges names side by side in columns of equal width. */
export function formatColumns(names: readonly string[]): string[] {
  const columnWidth = Math.max(...names.map((name) => name.length)) + 2;
  const perRow = Math.max(1, Math.floor(WIDTH / columnWidth));
  const rows = Array.from({ length: Math.ceil(names.length / perRow) }, (_, index) =>
    names.slice(index * perRow, (index + 1) * perRow),
  );
  return rows.map((row) =>
    row
      .map((name) => name.padEnd(columnWidth))
      .join("")
      .trimEnd(),
  );
}

/** Aligns the cells of each column. The last column is not padded. */
export function formatTable(rows: readonly (readonly string[])[]): string[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [index, cell] of row.entries()) widths[index] = Math.max(widths[index] ?? 0, cell.length);
  return rows.map((row) =>
    row.map((cell, index) => (index < row.length - 1 ? cell.padEnd(widths[index] ?? 0) : cell)).join("  "),
  );
}

/** Breaks text at spaces into lines of at most `width` characters, each starting with `indent`. */
export function wrapText(text: string, indent: string, width = WIDTH): string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + word.length < width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(`${indent}${word}`);
  }
  return lines;
}
