/** Summarises the results as a Markdown page. Pure. */
import { formatNumber } from "../series.js";
import { checkGoals } from "./goals.js";
import type { Metric } from "./outcome.js";
import { buildRows, type Row, type RunResult } from "./report.js";

/** `introduction` says how and where the results were measured. `titles` maps scenario letters to titles. */
export function formatSummary(
  results: readonly RunResult[],
  titles: ReadonlyMap<string, string>,
  introduction: string,
): string {
  const goals = checkGoals(results).map(({ contender, description, measured, isMet }) => {
    return [description, contender, measured, isMet ? "met" : "**missed**"];
  });
  const sections = [...titles.keys()].sort().flatMap((letter) => {
    const rows = outageRows(results.filter(({ scenario }) => scenario === letter));
    return rows.length === 0 ? [] : [`## ${letter}: ${titles.get(letter)}`, formatTable(OUTAGE_HEADER, rows)];
  });
  const blocks = [
    "# Quorate, Pacemaker and keepalived",
    introduction,
    ...(goals.length === 0 ? [] : [formatTable(["Goal", "Stack", "Measured", "Result"], goals)]),
    "Cells show the median and the range. The outage is the longest gap between two responses. [All figures](tables.txt).",
    ...sections,
    "![Service availability over time in the median run](timeline.svg)",
  ];
  return `${blocks.join("\n\n")}\n`;
}

const OUTAGE_HEADER = [
  "Stack",
  "Outage, ms",
  "Ratio to keepalived",
  "Failed requests in 10 s",
  "Two answered, ms",
  "Runs",
];

function outageRows(results: readonly RunResult[]): readonly (readonly string[])[] {
  return buildRows(results, "downtime").map((row) => {
    const cell = (metric: Metric) =>
      formatRange(buildRows(results, metric).find((each) => each.contender === row.contender));
    const ratio = row.ratio === undefined ? "" : formatNumber(row.ratio);
    return [row.contender, formatRange(row), ratio, cell("failed"), cell("conflict"), String(row.n)];
  });
}

function formatRange(row: Row | undefined): string {
  if (!row) return "";
  const [median, min, max] = [row.median, row.min, row.max].map(Math.round);
  return min === max ? `${median}` : `${median} (${min} to ${max})`;
}

function formatTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [header, header.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}
