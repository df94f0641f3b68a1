/**
 * Builds one table per scenario and metric. Each row shows a stack's median, minimum and maximum over all runs, and the
 * ratio of its median to keepalived's at the same timing. Pure.
 */
import { formatNumber, summarize } from "../series.js";
import { baselineOf, CONTENDERS, findContender } from "./contenders.js";
import { METRICS, type Metric, type Outcome } from "./outcome.js";

export interface RunResult extends Outcome {
  /** For example `pacemaker-tuned`. */
  readonly contender: string;
  /** Starts at 1. */
  readonly run: number;
  /** The host's one-minute load average before this run of the stack. */
  readonly load: number;
}

export interface Row {
  readonly contender: string;
  readonly median: number;
  readonly min: number;
  readonly max: number;
  readonly n: number;
  /** Undefined if keepalived's median is missing or 0. */
  readonly ratio?: number;
}

export interface Table {
  readonly scenario: string;
  readonly metric: Metric;
  readonly rows: readonly Row[];
}

const COLUMNS = ["median", "min", "max", "ratio", "n"];

export function buildTables(allResults: readonly RunResult[]): readonly Table[] {
  const scenarios = [...new Set(allResults.map(({ scenario }) => scenario))].sort();
  const metrics = Object.keys(METRICS) as Metric[];
  const tables = scenarios.flatMap((scenario) => {
    const results = allResults.filter((each) => each.scenario === scenario);
    return metrics.map((metric) => ({ scenario, metric, rows: buildRows(results, metric) }));
  });
  return tables.filter(({ rows }) => rows.length > 0);
}

export function buildRows(results: readonly RunResult[], metric: Metric): readonly Row[] {
  const rows = CONTENDERS.flatMap(({ name: contender }) => {
    const values = results.flatMap((each) => (each.contender === contender ? (each.metrics[metric] ?? []) : []));
    const summary = summarize(values);
    return summary ? [{ contender, ...summary, n: values.length }] : [];
  });
  return rows.map((row) => {
    const profile = findContender(row.contender);
    const reference = rows.find(({ contender }) => profile && contender === baselineOf(profile))?.median;
    return reference ? { ...row, ratio: row.median / reference } : row;
  });
}

/** `titles` maps scenario letters to titles. */
export function formatReport(allResults: readonly RunResult[], titles: ReadonlyMap<string, string>): readonly string[] {
  const tables = buildTables(allResults);
  const scenarios = [...new Set(allResults.map(({ scenario }) => scenario))].sort();
  const lines = scenarios.flatMap((scenario) => [
    "",
    `${scenario}: ${titles.get(scenario)}`,
    ...tables.filter((table) => table.scenario === scenario).flatMap(tableLines),
    ...errorLines(allResults.filter((each) => each.scenario === scenario)),
  ]);
  return [loadLine(allResults), ...lines];
}

/** Pacemaker throttles actions under high load, which distorts its results in scenario H. */
function loadLine(allResults: readonly RunResult[]): string {
  const load = summarize(allResults.map((each) => each.load));
  const summary = load
    ? `${formatNumber(load.median)} [${formatNumber(load.min)}..${formatNumber(load.max)}]`
    : "unknown";
  return `host load before each run: ${summary}; Pacemaker throttles itself above the CPU count, which mainly affects H`;
}

function tableLines({ metric, rows }: Table): readonly string[] {
  return [
    formatLine(METRICS[metric], COLUMNS),
    ...rows.map(({ contender, median, min, max, ratio, n }) => {
      const numbers = [median, min, max].map(formatNumber);
      return formatLine(`  ${contender}`, [...numbers, ratio === undefined ? "-" : formatNumber(ratio), String(n)]);
    }),
  ];
}

function errorLines(results: readonly RunResult[]): readonly string[] {
  return results.flatMap(({ contender, run, error }) => {
    return error === undefined ? [] : [`  ${contender}, run ${run}: ${error}`];
  });
}

function formatLine(label: string, cells: readonly string[]): string {
  return label.padEnd(52) + cells.map((cell) => cell.padStart(9)).join("");
}
