/** Series of measurements, their summaries, and a table of them. Pure. */

export interface Series {
  readonly label: string;
  /** For example `ms`. */
  readonly unit: string;
  readonly values: readonly number[];
}

export interface Summary {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/** Returns undefined for an empty list. With an even count, the median is the mean of the middle two. */
export function summarize(values: readonly number[]): Summary | undefined {
  const sorted = [...values].sort((a, b) => a - b);
  const min = sorted[0];
  const max = sorted.at(-1);
  const low = sorted[(sorted.length - 1) >> 1];
  const high = sorted[sorted.length >> 1];
  if (min === undefined || max === undefined || low === undefined || high === undefined) return undefined;
  return { median: (low + high) / 2, min, max };
}

/** Formats a header and one aligned line per series. */
export function formatTable(series: readonly Series[]): readonly string[] {
  const header = ["", "median", "min", "max", "", "n"];
  const rows = series.map(({ label, unit, values }) => {
    const summary = summarize(values);
    const numbers = summary ? [summary.median, summary.min, summary.max].map(formatNumber) : ["-", "-", "-"];
    return [label, ...numbers, unit, String(values.length)];
  });
  const widths = header.map((_, column) => Math.max(...[header, ...rows].map((row) => (row[column] ?? "").length)));
  return [header, ...rows].map((row) =>
    row
      .map((cell, column) => pad(cell, column, widths))
      .join("  ")
      .trimEnd(),
  );
}

export function formatMarkdownTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [header, header.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

/** Aligns text left and numbers right. */
function pad(cell: string, column: number, widths: readonly number[]): string {
  const width = widths[column] ?? 0;
  return column === 0 || column === 4 ? cell.padEnd(width) : cell.padStart(width);
}

/** Rounds to about three significant digits. */
function formatNumber(value: number): string {
  const digits = Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2;
  return value.toFixed(digits);
}
