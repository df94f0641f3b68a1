/**
 * The state of the live screen and its updates. keys.ts handles input and frame.ts lays out the lines. Only screen.ts
 * uses a terminal, so everything else can be tested without one.
 *
 * When the connection is lost, the last status stays on the screen below a banner that marks it as stale.
 */
import type { JournalEntry } from "../core/journal/entry.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { type DisplayOptions, SUMMARY_SECTIONS, withoutSections } from "../status/display-options.js";
import { buildStatusModel, type StatusModel } from "../status/model.js";
import { formatTime } from "../status/text/date.js";
import { describeEntry } from "../status/text/journal-entries.js";
import { type Line, line, styled } from "../status/text/lines.js";
import type { CrmCommand } from "./actions.js";
import { type Body, buildBody, EMPTY_BODY, subjectKey } from "./body.js";
import { predictTakeovers, type TakeoverPlacements } from "./lease-lines.js";

export interface LiveModel {
  readonly display: DisplayOptions;
  readonly rows: number;
  readonly columns: number;
  readonly connection: Connection;
  /** The latest status. Not refreshed while the connection is lost. */
  readonly status?: StatusModel;
  /** Computed once per cluster state, because it takes a scheduler run. */
  readonly successors: TakeoverPlacements;
  readonly body: Body;
  /** The `subjectKey` of each folded heading. */
  readonly folded: ReadonlySet<string>;
  /** Index into `body.selectables`. */
  readonly selected: number;
  /** The number of body lines scrolled off the top. */
  readonly top: number;
  readonly journal: readonly Line[];
  readonly showsJournal: boolean;
  /** Details or command output, shown in place of the journal. */
  readonly pane?: Pane;
  readonly mode: Mode;
  readonly lastSearch: string;
  /** A message in the status bar, cleared by the next key. */
  readonly notice: string;
}

interface Pane {
  readonly title: string;
  readonly lines: readonly Line[];
  readonly top: number;
}

export type Mode =
  | { readonly kind: "browse" }
  | { readonly kind: "help" }
  | { readonly kind: "search"; readonly text: string }
  | { readonly kind: "choose"; readonly actions: readonly CrmCommand[] }
  | { readonly kind: "confirm"; readonly action: CrmCommand };

/** The connection to the local daemon. `since` is in milliseconds since the epoch, like every `now` in this file. */
export type Connection =
  | { readonly kind: "connecting" }
  | { readonly kind: "connected" }
  | { readonly kind: "lost"; readonly why: string; readonly since: number };

/** The summary starts hidden, because the header has its essentials. The `D` key shows it. */
export function newLiveModel(display: DisplayOptions, rows: number, columns: number): LiveModel {
  return {
    display: { ...withoutSections(display, SUMMARY_SECTIONS), nodeDetails: true },
    rows,
    columns,
    connection: { kind: "connecting" },
    successors: {},
    body: EMPTY_BODY,
    folded: new Set(),
    selected: 0,
    top: 0,
    journal: [],
    showsJournal: true,
    mode: { kind: "browse" },
    lastSearch: "",
    notice: "",
  };
}

export function applyState(model: LiveModel, state: ClusterState, now: number): LiveModel {
  const successors = predictTakeovers(state);
  return rebuildBody({ ...model, connection: { kind: "connected" }, status: buildStatusModel(state, now), successors });
}

/** Rebuilds the status for the current time from the unchanged cluster state. */
export function advanceTime(model: LiveModel, now: number): LiveModel {
  const { status, connection } = model;
  if (!status || connection.kind !== "connected") return model;
  return rebuildBody({ ...model, status: buildStatusModel(status.state, now) });
}

export function markDisconnected(model: LiveModel, reason: string, now: number): LiveModel {
  const since = model.connection.kind === "lost" ? model.connection.since : now;
  return { ...model, connection: { kind: "lost", why: reason, since } };
}

export function resize(model: LiveModel, rows: number, columns: number): LiveModel {
  return { ...model, rows, columns };
}

/** `entries` must be sorted oldest first. */
export function applyJournal(model: LiveModel, entries: readonly JournalEntry[]): LiveModel {
  const journal = entries.map((entry) => {
    const { text, style } = describeEntry(entry, () => undefined);
    return line(styled(`${formatTime(entry.time)} `, "quiet"), style ? styled(text, style) : text);
  });
  return { ...model, journal };
}

/** Shows the output of a `crm` command in the pane. */
export function showOutput(model: LiveModel, title: string, lines: readonly string[]): LiveModel {
  return { ...model, notice: "", pane: { title, lines: lines.map((text) => line(text)), top: 0 } };
}

/** Rebuilds the body after one of its inputs has changed. The same node or resource stays selected. */
export function rebuildBody(model: LiveModel): LiveModel {
  if (!model.status) return model;
  const body = buildBody(model.status, model.successors, model.display, model.folded);
  const previousSubject = model.body.selectables[model.selected]?.subject;
  const matchingIndexes = body.selectables.flatMap(({ subject }, index) =>
    previousSubject !== undefined && subjectKey(subject) === subjectKey(previousSubject) ? [index] : [],
  );
  const nearest = matchingIndexes.sort((a, b) => Math.abs(a - model.selected) - Math.abs(b - model.selected))[0];
  const selected = nearest ?? Math.max(0, Math.min(model.selected, body.selectables.length - 1));
  return { ...model, body, selected };
}
