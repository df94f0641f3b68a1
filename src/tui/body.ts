/**
 * The scrollable part of the live screen: problems, actions in progress, then the status as `crm_mon -1` prints it.
 *
 * Every node and resource name is selectable. Folding a heading hides the lines indented below it.
 */
import type { Millis } from "../core/model/duration.js";
import type { DisplayOptions } from "../status/display-options.js";
import { checkHealth, findProblems, type Health, type HealthProblem } from "../status/health.js";
import type { StatusModel } from "../status/model.js";
import { heading, item, joinSections, type Line, plainText, type Subject, styled } from "../status/text/lines.js";
import { statusText } from "../status/text/status-text.js";
import type { TakeoverPlacements } from "./lease-lines.js";
import { progressLines } from "./progress-lines.js";

/** The position of a selectable node or resource name: an index into the body's lines, and into that line's spans. */
interface Selectable {
  readonly line: number;
  readonly span: number;
  readonly subject: Subject;
}

export interface Body {
  readonly health: Health;
  /** How often the body must be rebuilt to update its timers. Absent if it shows none. */
  readonly refreshMs?: Millis;
  readonly lines: readonly Line[];
  readonly selectables: readonly Selectable[];
}

export const EMPTY_BODY: Body = { health: { exitCode: 2, text: "" }, lines: [], selectables: [] };

export function buildBody(
  status: StatusModel,
  successors: TakeoverPlacements,
  display: DisplayOptions,
  folded: ReadonlySet<string>,
): Body {
  const statusLines = statusText(status, display);
  const progress = progressLines(status, successors);
  const lines = withoutFolded(joinSections([problemLines(status), progress, statusLines]), folded);
  const selectables = lines.flatMap((line, index) =>
    line.flatMap(({ subject }, span) => (subject === undefined ? [] : [{ line: index, span, subject }])),
  );
  return { health: checkHealth(status), lines, selectables, ...refreshInterval(status, progress) };
}

/** Lease countdowns show tenths of a second; other timers show seconds. */
function refreshInterval({ state, view }: StatusModel, progress: readonly Line[]): Pick<Body, "refreshMs"> {
  if (state.status.leases?.expired === false) return { refreshMs: 100 };
  const isWaiting = progress.length > 0 || view.nodes.some(({ unclean }) => unclean !== undefined);
  return isWaiting ? { refreshMs: 1000 } : {};
}

export function subjectKey({ kind, id }: Subject): string {
  return `${kind} ${id}`;
}

function problemLines(status: StatusModel): Line[] {
  const problems = findProblems(status);
  return problems.length > 0 ? [heading("Problems:"), ...problems.map(problemLine)] : [];
}

function problemLine({ text, critical, subject }: HealthProblem): Line {
  return item(1, { ...styled(text, critical ? "bad" : "warning"), ...(subject ? { subject } : {}) });
}

function withoutFolded(lines: readonly Line[], folded: ReadonlySet<string>): readonly Line[] {
  if (folded.size === 0) return lines;
  const visibleLines: Line[] = [];
  let foldDepth = Number.POSITIVE_INFINITY;
  for (const line of lines) {
    const depth = indentDepth(line);
    if (depth > foldDepth) continue;
    const titleSubject = line.find(({ subject }) => subject !== undefined)?.subject;
    const isFolded =
      titleSubject !== undefined && folded.has(subjectKey(titleSubject)) && plainText(line).endsWith(":");
    foldDepth = isFolded ? depth : Number.POSITIVE_INFINITY;
    visibleLines.push(isFolded ? [...line, styled(" ...", "quiet")] : line);
  }
  return visibleLines;
}

function indentDepth(line: Line): number {
  return /^ */.exec(plainText(line))?.[0].length ?? 0;
}
