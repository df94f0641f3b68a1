/** Formats the results of the scheduler benchmark, one line at a time. Pure. */
import type { Cost } from "./command-cost.js";
import { costRatio, type Measured, medianCost, overallStatus, type Row, timeWithoutStartup } from "./comparison.js";
import { formatSize, type Growth, growthExponent } from "./sizes.js";

const WIDTHS = [12, 4, 7, 11, 11, 9, 7, 18, 7, 11, 11];

export const HEADER = [
  "                       Quorate (whole command)                     Pacemaker                  Pacemaker / Quorate",
  formatCells(["size", "mode", "rounds", "total s", "net s", "warm ms", "MiB", "total s", "MiB", "time", "memory"]),
] as const;

export const LEGEND = "Medians. net s: total minus Node.js start-up. warm ms: the scheduler alone, after JIT warm-up.";

export function formatRow(row: Row): string {
  const rounds = String(Math.max(row.ours.length, row.theirs.length));
  const netMs = timeWithoutStartup(row);
  return formatCells([
    row.size,
    row.mode,
    rounds,
    formatSeconds(row.ours),
    netMs === undefined ? "-" : formatRounded(netMs / 1000),
    row.warmMs === undefined ? "" : formatRounded(row.warmMs),
    formatMib(row.ours),
    formatSeconds(row.theirs),
    formatMib(row.theirs),
    formatRatio(costRatio(row, "ms")),
    formatRatio(costRatio(row, "mib")),
  ]);
}

/** Formats each program's time at each size, with the estimated growth exponent. */
export function formatGrowth(growth: Growth, rows: readonly Row[]): readonly string[] {
  const programs = [
    ["Quorate, warm", rows.map(({ warmMs }) => warmMs)],
    ["Quorate's -R", rows.map(({ ours }) => exactValue(medianCost(ours, "ms")))],
    ["Pacemaker's -R", rows.map(({ theirs }) => exactValue(medianCost(theirs, "ms")))],
  ] as const;
  const column = (text: string) => text.padStart(14);
  return [
    "",
    `ms by ${growth.dimension}`.padEnd(20) + growth.sizes.map((size) => column(formatSize(size))).join(""),
    ...programs.map(([program, timesMs]) => {
      const exponent = growthExponent(growth, timesMs);
      const figures = timesMs.map((ms) => column(ms === undefined ? "-" : formatRounded(ms))).join("");
      return `${program.padEnd(20)}${figures}${exponent === undefined ? "" : `   ~ n^${exponent.toFixed(1)}`}`;
    }),
  ];
}

function exactValue(measured: Measured | undefined): number | undefined {
  return measured && !measured.isLowerBound ? measured.value : undefined;
}

function formatSeconds(costs: readonly Cost[]): string {
  const status = overallStatus(costs);
  if (!status) return "-";
  if (status.kind === "failed") return status.reason;
  const { value, isLowerBound } = medianCost(costs, "ms") ?? { value: Number.NaN, isLowerBound: false };
  return isLowerBound ? `more than ${(value / 1000).toFixed(0)}` : formatRounded(value / 1000);
}

/** Returns the median peak memory as a table cell. For a program that did not finish, this is its peak until then. */
function formatMib(costs: readonly Cost[]): string {
  if (costs.length === 0) return "-";
  const peak = medianCost(costs, "mib")?.value ?? Math.max(...costs.map((cost) => cost.mib));
  return peak.toFixed(0);
}

function formatRatio(ratio: Measured | undefined): string {
  if (!ratio) return "-";
  return `${ratio.isLowerBound ? "over " : ""}${formatRounded(ratio.value)}`;
}

function formatCells(texts: readonly string[]): string {
  return texts
    .map((text, column) => (column < 2 ? text.padEnd(WIDTHS[column] ?? 0) : text.padStart(WIDTHS[column] ?? 0)))
    .join("")
    .trimEnd();
}

/** Rounds to about three significant digits. */
export function formatRounded(value: number): string {
  return value.toFixed(Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2);
}
