/** Shortens the answer of `crm why` until it fits on one screen. The cause, the program's error and the cure always stay. */

import { sum } from "../../../core/model/collections.js";
import { printable } from "../../../core/model/printable.js";
import { withProgramName } from "../../common/terminal.js";

/** A terminal of 80x24, less the row of the next prompt. The size is fixed, so that a pipe gets the same answer. */
const ROWS = 23;
const COLUMNS = 80;

/** How much of each section is shown. Lengths are in characters. */
export interface Detail {
  /** The number of findings of one kind and resource, such as the servers of a proxy. */
  readonly similarFindings: number;
  /** Whether the warnings that are no findings, such as a pin, have their advice. */
  readonly advisesOnWarnings: boolean;
  /** Whether a log is quoted for each node on which it differs, or only once. */
  readonly quotesEveryNode: boolean;
  /** The number of lines from each log. */
  readonly quotedLines: number;
  readonly quoteLength: number;
  /** `brief`: the state of each resource, its first reason, and the reasons that have a command. `cures`: only the last. */
  readonly placement: "all" | "brief" | "cures";
  /** `untested`: without what was compared. `problems`: only the differences and doubts. */
  readonly standbys: "all" | "untested" | "problems";
  readonly incidents: number;
  readonly incidentLength: number;
  readonly hasBlankLines: boolean;
  /** Whether the general advice is shown although a suspected change offers a cure. */
  readonly advisesBesideSuspect: boolean;
}

/** Returns the lines of each section of an answer. */
export type Answer = (detail: Detail) => readonly (readonly string[])[];

export const FULL_DETAIL: Detail = {
  similarFindings: Number.POSITIVE_INFINITY,
  advisesOnWarnings: true,
  quotesEveryNode: true,
  quotedLines: Number.POSITIVE_INFINITY,
  quoteLength: Number.POSITIVE_INFINITY,
  placement: "all",
  standbys: "all",
  incidents: 5,
  incidentLength: Number.POSITIVE_INFINITY,
  hasBlankLines: true,
  advisesBesideSuspect: true,
};

/** Each step adds to those before it. What helps least with a repair goes first. */
const REDUCTIONS: readonly Partial<Detail>[] = [
  { incidents: 3, quotedLines: 6, similarFindings: 6 },
  { incidents: 1 },
  { placement: "brief", quotesEveryNode: false },
  { standbys: "untested" },
  { quotedLines: 4, similarFindings: 3 },
  { placement: "cures" },
  { quotedLines: 3, incidentLength: 90 },
  { hasBlankLines: false },
  { standbys: "problems" },
  { incidents: 0 },
  { advisesOnWarnings: false },
  { quotedLines: 2, similarFindings: 2 },
  { quotedLines: 1, similarFindings: 1 },
  { quoteLength: 230 },
  { advisesBesideSuspect: false },
];

/** Returns the most detailed form that fits, or else the shortest. A shortened one ends by naming `fullCommand`. */
export function fitToScreen(answer: Answer, fullCommand: string): string[] {
  let detail = FULL_DETAIL;
  let lines = answerLines(answer, detail);
  for (const reduction of REDUCTIONS) {
    if (countRows(lines) <= ROWS) break;
    detail = { ...detail, ...reduction };
    lines = [...answerLines(answer, detail), `For all details: ${fullCommand}`];
  }
  return lines;
}

export function answerLines(answer: Answer, detail: Detail): string[] {
  return answer(detail)
    .filter((lines) => lines.length > 0)
    .flatMap((lines, index) => (index > 0 && detail.hasBlankLines ? ["", ...lines] : lines));
}

function countRows(lines: readonly string[]): number {
  return sum(lines.map((line) => Math.max(1, Math.ceil(withProgramName(printable(line)).length / COLUMNS))));
}
