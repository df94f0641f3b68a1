/**
 * The live screen as data, and what news make of it. Keys are in keys.ts, the lines that are shown in frame.ts; the painter (screen.ts) only
 * puts them on a terminal, so everything that a person sees is tested without one.
 *
 * A lost connection freezes the picture under a line that says so and since when: an old picture is better than none, but
 * never passes for a new one.
 */
import type { JournalEntry } from "../core/journal/entry.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { type DisplayOptions, SUMMARY, withoutSections } from "../status/display-options.js";
import { type StatusModel, takePicture } from "../status/model.js";
import { formatTime } from "../status/text/date.js";
import { tell } from "../status/text/journal-words.js";
import { type Line, line, styled } from "../status/text/lines.js";
import type { CrmLine } from "./actions.js";
import { type Body, EMPTY_BODY, liveBody, subjectKey } from "./body.js";
import { type Heirs, heirsOf } from "./lease-lines.js";

export interface LiveModel {
  readonly display: DisplayOptions;
  readonly rows: number;
  readonly columns: number;
  readonly connection: Connection;
  /** The newest that was seen, at the time when it was still so. */
  readonly picture?: StatusModel;
  /** Of the picture's state. */
  readonly heirs: Heirs;
  readonly body: Body;
  /** Keys of subjects. */
  readonly folded: ReadonlySet<string>;
  /** Of the stops of the body. */
  readonly selected: number;
  /** Lines of the body that have gone out at the top. */
  readonly top: number;
  readonly journal: readonly Line[];
  readonly showsJournal: boolean;
  /** What is known of one subject, instead of the journal. */
  readonly pane?: Pane;
  readonly mode: Mode;
  readonly searched: string;
  /** An answer to the last key, until the next one. */
  readonly notice: string;
}

export interface Pane {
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

/** The head of the screen says in two lines what the summary says in eight: `D` shows it. */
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

/** Nothing has changed up to now. */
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

/** Oldest first. */
export function journalSeen(model: LiveModel, entries: readonly JournalEntry[]): LiveModel {
  const journal = entries.map((entry) => {
    const { text, style } = tell(entry, () => undefined);
    return line(styled(`${formatTime(entry.time)} `, "quiet"), style ? styled(text, style) : text);
  });
  return { ...model, journal };
}

/** A line of `crm` has said this. */
export function answered(model: LiveModel, title: string, lines: readonly string[]): LiveModel {
  return { ...model, notice: "", pane: { title, lines: lines.map((text) => line(text)), top: 0 } };
}

/** After anything that the body is made of has changed: the same subject stays selected, wherever it is now. */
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
