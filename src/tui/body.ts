/**
 * The scrollable part of the live screen: problems, actions in progress, then the status as `crm_mon -1` prints it.
 *
 * Every node and resource name is selectable. Folding a heading hides the lines indented below it.
 */
import type { Millis } from "../core/model/duration.js";
import type { DisplayOptions } from "../status/display-options.js";
import { simpleStatus, type Trouble, troublesOf, type Verdict } from "../status/health.js";
import type { StatusModel } from "../status/model.js";
import { heading, item, joinSections, type Line, plainText, type Subject, styled } from "../status/text/lines.js";
import { statusScreen } from "../status/text/status-text.js";
import type { Heirs } from "./lease-lines.js";
import { movingLines } from "./progress-lines.js";

/** The position of a selectable node or resource name in the body. */
interface Stop {
  readonly line: number;
  readonly span: number;
  readonly about: Subject;
}

export interface Body {
  readonly verdict: Verdict;
  /** How often the body must be rebuilt to update its timers. Absent if it shows none. */
  readonly countsEachMs?: Millis;
  readonly lines: readonly Line[];
  readonly stops: readonly Stop[];
}

export const EMPTY_BODY: Body = { verdict: { exitCode: 2, text: "" }, lines: [], stops: [] };

export function liveBody(
  picture: StatusModel,
  heirs: Heirs,
  display: DisplayOptions,
  folded: ReadonlySet<string>,
): Body {
  const statusLines = statusScreen(picture, display);
  const moving = movingLines(picture, heirs);
  const lines = withoutFolded(joinSections([troubleLines(picture), moving, statusLines]), folded);
  const stops = lines.flatMap((line, at) =>
    line.flatMap(({ about }, span) => (about === undefined ? [] : [{ line: at, span, about }])),
  );
  return { verdict: simpleStatus(picture), lines, stops, ...counting(picture, moving) };
}

/** Lease countdowns show tenths of a second; other timers show seconds. */
function counting({ state, view }: StatusModel, moving: readonly Line[]): Pick<Body, "countsEachMs"> {
  if (state.status.leases?.over === false) return { countsEachMs: 100 };
  const isWaiting = moving.length > 0 || view.nodes.some(({ unclean }) => unclean !== undefined);
  return isWaiting ? { countsEachMs: 1000 } : {};
}

export function subjectKey({ kind, id }: Subject): string {
  return `${kind} ${id}`;
}

function troubleLines(picture: StatusModel): Line[] {
  const troubles = troublesOf(picture);
  return troubles.length > 0 ? [heading("Trouble:"), ...troubles.map(troubleLine)] : [];
}

function troubleLine({ text, critical, about }: Trouble): Line {
  return item(1, { ...styled(text, critical ? "bad" : "warning"), ...(about ? { about } : {}) });
}

function withoutFolded(lines: readonly Line[], folded: ReadonlySet<string>): readonly Line[] {
  if (folded.size === 0) return lines;
  const kept: Line[] = [];
  let hiddenBelow = Number.POSITIVE_INFINITY;
  for (const line of lines) {
    const depth = depthOf(line);
    if (depth > hiddenBelow) continue;
    const title = line.find(({ about }) => about !== undefined)?.about;
    const isFolded = title !== undefined && folded.has(subjectKey(title)) && plainText(line).endsWith(":");
    hiddenBelow = isFolded ? depth : Number.POSITIVE_INFINITY;
    kept.push(isFolded ? [...line, styled(" ...", "quiet")] : line);
  }
  return kept;
}

function depthOf(line: Line): number {
  return /^ */.exec(plainText(line))?.[0].length ?? 0;
}
