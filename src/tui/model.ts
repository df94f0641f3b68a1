/**
 * The state of the live screen and its updates. keys.ts handles input and frame.ts lays out the lines. Only screen.ts
 * uses a terminal, so everything else can be tested without one.
 *
 * When the connection is lost, the last status stays on the screen below a banner that marks it as stale.
 */
import type { JournalEntry } from "../core/journal/entry.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { type DisplayOptions, SUMMARY, withoutSections } from "../status/display-options.js";
import { type StatusModel, takePicture } from "../status/model.js";
import { formatTime } from "../status/text/date.js";
import { tell } from "../status/text/journal-entries.js";
import { type Line, line, styled } from "../status/text/lines.js";
import type { CrmLine } from "./actions.js";
import { type Body, EMPTY_BODY, liveBody, subjectKey } from "./body.js";
import { type Heirs, heirsOf } from "./lease-lines.js";

export interface LiveModel {
  readonly display: DisplayOptions;
  readonly rows: number;
  readonly columns: number;
  readonly connection: Connection;
  /** The latest status. Not refreshed while the connection is lost. */
  readonly picture?: StatusModel;
  /** Computed once per cluster state, because it takes a scheduler run. */
  readonly heirs: Heirs;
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
  readonly searched: string;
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
  | { readonly kind: "choose"; readonly actions: readonly CrmLine[] }
  | { readonly kind: "confirm"; readonly action: CrmLine };

export type Connection =
  | { readonly kind: "connecting" }
  | { readonly kind: "connected" }
  | { readonly kind: "lost"; readonly why: string; readonly since: number };

/** The summary starts hidden, because the header has its essentials. The `D` key shows it. */
export function newLiveModel(display: DisplayOptions, rows: number, columns: number): LiveModel {
  return {
    display: { ...withoutSections(display, SUMMARY), nodeFacts: true },
    rows,
    columns,
    connection: { kind: "connecting" },
    heirs: {},
    body: EMPTY_BODY,
    folded: new Set(),
    selected: 0,
    top: 0,
    journal: [],
    showsJournal: true,
    mode: { kind: "browse" },
    searched: "",
    notice: "",
  };
}

export function stateSeen(model: LiveModel, state: ClusterState, now: number): LiveModel {
  const heirs = heirsOf(state);
  return rebuilt({ ...model, connection: { kind: "connected" }, picture: takePicture(state, now), heirs });
}

/** Rebuilds the status for the current time from the unchanged cluster state. */
export function stillSo(model: LiveModel, now: number): LiveModel {
  const { picture, connection } = model;
  if (!picture || connection.kind !== "connected") return model;
  return rebuilt({ ...model, picture: takePicture(picture.state, now) });
}

export function connectionLost(model: LiveModel, why: string, now: number): LiveModel {
  const since = model.connection.kind === "lost" ? model.connection.since : now;
  return { ...model, connection: { kind: "lost", why, since } };
}

export function resized(model: LiveModel, rows: number, columns: number): LiveModel {
  return { ...model, rows, columns };
}

/** `entries` must be sorted oldest first. */
export function journalSeen(model: LiveModel, entries: readonly JournalEntry[]): LiveModel {
  const journal = entries.map((entry) => {
    const { text, style } = tell(entry, () => undefined);
    return line(styled(`${formatTime(entry.time)} `, "quiet"), style ? styled(text, style) : text);
  });
  return { ...model, journal };
}

/** Shows the output of a `crm` command in the pane. */
export function answered(model: LiveModel, title: string, lines: readonly string[]): LiveModel {
  return { ...model, notice: "", pane: { title, lines: lines.map((text) => line(text)), top: 0 } };
}

/** Rebuilds the body after one of its inputs has changed. The same node or resource stays selected. */
export function rebuilt(model: LiveModel): LiveModel {
  if (!model.picture) return model;
  const body = liveBody(model.picture, model.heirs, model.display, model.folded);
  const before = model.body.stops[model.selected]?.about;
  const same = body.stops.flatMap(({ about }, index) =>
    before !== undefined && subjectKey(about) === subjectKey(before) ? [index] : [],
  );
  const nearest = same.sort((a, b) => Math.abs(a - model.selected) - Math.abs(b - model.selected))[0];
  const selected = nearest ?? Math.max(0, Math.min(model.selected, body.stops.length - 1));
  return { ...model, body, selected };
}
