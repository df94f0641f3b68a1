/**
 * Builds one table per scenario and metric. Each row shows a stack's median, minimum and maximum over all runs, and the
 * ratio of its median to Quorate's in the same profile. Pure.
 */
import { short, summarize } from "../series.js";
import { FIGURES, type Figure, type Outcome } from "./outcome.js";

export interface Played extends Outcome {
  /** For example `pacemaker-tuned`. */
  readonly contender: string;
  /** Starts at 1. */
  readonly run: number;
  /** The host's one-minute load average before the turn. */
  readonly load: number;
}

export interface Row {
  readonly contender: string;
  readonly median: number;
  readonly min: number;
  readonly max: number;
  readonly n: number;
  /** Undefined if Quorate's median is missing or 0. */
  readonly ratio?: number;
}

export interface Table {
  readonly scenario: string;
  readonly figure: Figure;
  readonly rows: readonly Row[];
}

const REFERENCE = "quorate";
const COLUMNS = ["median", "min", "max", "ratio", "n"];

export function tablesOf(all: readonly Played[]): readonly Table[] {
  const scenarios = [...new Set(all.map(({ scenario }) => scenario))].sort();
  const figures = Object.keys(FIGURES) as Figure[];
  const tables = scenarios.flatMap((scenario) => {
    const played = all.filter((each) => each.scenario === scenario);
    return figures.map((figure) => ({ scenario, figure, rows: rowsOf(played, figure) }));
  });
  return tables.filter(({ rows }) => rows.length > 0);
}

function rowsOf(played: readonly Played[], figure: Figure): readonly Row[] {
  const contenders = [...new Set(played.map(({ contender }) => contender))];
  const rows = contenders.flatMap((contender) => {
    const values = played.flatMap((each) => (each.contender === contender ? (each.figures[figure] ?? []) : []));
    const summary = summarize(values);
    return summary ? [{ contender, ...summary, n: values.length }] : [];
  });
  return rows.map((row) => {
    const manner = row.contender.split("-").at(-1);
    const reference = rows.find(({ contender }) => contender === `${REFERENCE}-${manner}`)?.median;
    return reference ? { ...row, ratio: row.median / reference } : row;
  });
}

/** `titles` maps scenario letters to titles. */
export function reportLines(all: readonly Played[], titles: ReadonlyMap<string, string>): readonly string[] {
  const tables = tablesOf(all);
  const scenarios = [...new Set(all.map(({ scenario }) => scenario))].sort();
  const lines = scenarios.flatMap((scenario) => [
    "",
    `${scenario}: ${titles.get(scenario)}`,
    ...tables.filter((table) => table.scenario === scenario).flatMap(tableLines),
    ...troubleLines(all.filter((each) => each.scenario === scenario)),
  ]);
  return [loadLine(all), ...lines];
}

/** Pacemaker throttles actions under high load, which distorts its results in scenario H. */
function loadLine(all: readonly Played[]): string {
  const load = summarize(all.map((each) => each.load));
  const words = load ? `${short(load.median)} [${short(load.min)}..${short(load.max)}]` : "unknown";
  return `host load before each turn: ${words}; Pacemaker throttles itself above the CPU count, which mainly affects H`;
}

function tableLines({ figure, rows }: Table): readonly string[] {
  return [
    line(FIGURES[figure], COLUMNS),
    ...rows.map(({ contender, median, min, max, ratio, n }) => {
      const numbers = [median, min, max].map(short);
      return line(`  ${contender}`, [...numbers, ratio === undefined ? "-" : short(ratio), String(n)]);
    }),
  ];
}

function troubleLines(played: readonly Played[]): readonly string[] {
  return played.flatMap(({ contender, run, trouble }) => {
    return trouble === undefined ? [] : [`  ${contender}, run ${run}: ${trouble}`];
  });
}

function line(what: string, cells: readonly string[]): string {
  return what.padEnd(52) + cells.map((cell) => cell.padStart(9)).join("");
}
