/**
 * Errors and warnings about an input file, each with a position and an optional "did you mean" hint.
 *
 * Parsers collect problems and continue, so that one run reports them all. The list is capped, because a binary file
 * that is read by accident would produce millions.
 */
export { quoteInput as quoted } from "../../core/cib/validation/issue.js";

import { nameLookalike } from "./lookalikes.js";

export interface Position {
  /** 1-based. */
  readonly line: number;
  /** 1-based, in UTF-16 code units. */
  readonly column: number;
}

export interface Problem extends Position {
  readonly file: string;
  readonly message: string;
  /** The nearest valid name. */
  readonly hint?: string;
}

/** Records a problem and returns, so that parsing continues. */
export type ReportProblem = (at: Position, message: string, hint?: string) => void;

export const START_OF_FILE: Position = { line: 1, column: 1 };

const MAX_PROBLEMS = 100;

/** Creates an empty list of problems in `file`, and the function that appends to it. */
export function createProblemList(
  file: string,
  limit = MAX_PROBLEMS,
): { readonly problems: Problem[]; readonly report: ReportProblem } {
  const problems: Problem[] = [];
  const report: ReportProblem = ({ line, column }, message, hint) => {
    if (problems.length >= limit) return;
    problems.push({ file, line, column, message, ...(hint === undefined ? {} : { hint }) });
  };
  return { problems, report };
}

/** Returns the problem as `FILE:LINE:COL: message (did you mean "x"?)`. */
export function formatProblem(problem: Problem): string {
  return `${problem.file}:${problem.line}:${problem.column}: ${nameLookalike(problemText(problem))}`;
}

/** Formats a problem without its position. */
export function problemText({ message, hint }: Pick<Problem, "message" | "hint">): string {
  return hint === undefined ? message : `${message} (did you mean "${hint}"?)`;
}

/** Sorts by position. */
export function sortedProblems(problems: readonly Problem[]): Problem[] {
  return [...problems].sort((a, b) => a.line - b.line || a.column - b.column);
}
