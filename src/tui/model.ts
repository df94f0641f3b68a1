/**
 * The state of the live screen and its updates. keys.ts handles input and frame.ts lays out the rows. Only screen.ts
 * and terminal.ts do I/O, so everything else can be tested without a terminal.
 *
 * When the connection is lost, the last status stays on the screen and is marked as stale.
 */
import { isDeepStrictEqual } from "node:util";
import type { JournalEntry } from "../core/journal/entry.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { DEFAULT_DISPLAY, type DisplayOptions, SUMMARY_SECTIONS, withoutSections } from "../status/display-options.js";
import { findIncidents, type Incident } from "../status/incidents/incidents.js";
import { buildStatusModel, type StatusModel } from "../status/model.js";
import { buildOverview, type Overview } from "../status/overview/overview.js";
import type { CrmCommand } from "./actions.js";
import { predictTakeovers, type TakeoverPlacements } from "./leases.js";
import type { Item, Table } from "./table.js";
import { buildTables, type TableFilter } from "./tables.js";

export interface LiveModel extends TableFilter {
  readonly columns: number;
  readonly connection: Connection;
  /** Not refreshed while the connection is lost. */
  readonly cluster?: ClusterData;
  /** Newest first. */
  readonly incidents: readonly Incident[];
  /** Why the daemon refused to send the journal. */
  readonly journalError?: string | undefined;
  readonly showsIncidents: boolean;
  readonly tables: readonly Table[];
  /** The key of the selected item. */
  readonly selected?: string | undefined;
  /** Shown in place of the tables. */
  readonly page?: Page | undefined;
  readonly mode: Mode;
  /** A message in place of the key bar, cleared by the next key. */
  readonly notice: string;
}

export interface ClusterData {
  readonly status: StatusModel;
  readonly overview: Overview;
  /** Computed once per cluster state, because it takes a scheduler run. */
  readonly successors: TakeoverPlacements;
}

export interface Page {
  readonly kind: "details" | "status" | "problems" | "help" | "output";
  /** For `details` the key of the item, and for `output` the command line. */
  readonly id: string;
  /** The number of lines scrolled off the top. */
  readonly top: number;
  /** The output of the page's `crm` command. */
  readonly output?: readonly string[];
}

type Mode =
  | { readonly kind: "browse" }
  | { readonly kind: "filter" }
  | { readonly kind: "choose"; readonly actions: readonly CrmCommand[] }
  | { readonly kind: "confirm"; readonly action: CrmCommand };

/** The connection to the local daemon. `since` is in milliseconds since the epoch, like every `now` in this file. */
export type Connection =
  | { readonly kind: "connecting" }
  | { readonly kind: "connected" }
  | { readonly kind: "lost"; readonly why: string; readonly since: number };

/** Opens the text view if the options ask for something that the tables do not show. */
export function newLiveModel(display: DisplayOptions, rows: number, columns: number): LiveModel {
  const { onlyNode: _, onlyResource: __, ...membership } = display;
  const fitsTables = isDeepStrictEqual({ ...membership, inactive: false }, DEFAULT_DISPLAY);
  return {
    // The header has the essentials of the summary. The `D` key shows the rest.
    display: withoutSections(display, SUMMARY_SECTIONS),
    filter: "",
    onlyProblems: false,
    rows,
    columns,
    connection: { kind: "connecting" },
    incidents: [],
    traffic: [],
    showsIncidents: true,
    tables: [],
    page: fitsTables ? undefined : { kind: "status", id: "", top: 0 },
    mode: { kind: "browse" },
    notice: "",
  };
}

export function applyState(model: LiveModel, state: ClusterState, now: number): LiveModel {
  const status = buildStatusModel(state, now);
  const successors = model.cluster?.status.state === state ? model.cluster.successors : predictTakeovers(state);
  const cluster = { status, overview: buildOverview(status), successors };
  return rebuildTables({ ...model, connection: { kind: "connected" }, cluster });
}

/** Rebuilds the status for the current time from the unchanged cluster state. */
export function advanceTime(model: LiveModel, now: number): LiveModel {
  const { cluster, connection } = model;
  return cluster && connection.kind === "connected" ? applyState(model, cluster.status.state, now) : model;
}

export function markDisconnected(model: LiveModel, reason: string, now: number): LiveModel {
  const since = model.connection.kind === "lost" ? model.connection.since : now;
  return { ...model, connection: { kind: "lost", why: reason, since } };
}

/** Returns the model with the incidents in `entries`, which must be sorted oldest first. */
export function applyJournal(model: LiveModel, entries: readonly JournalEntry[]): LiveModel {
  return rebuildTables({ ...model, incidents: findIncidents(entries), journalError: undefined });
}

/** Shows the output of a `crm` command, unless the user has left the page that ran it. */
export function showOutput(model: LiveModel, pageId: string, output: readonly string[]): LiveModel {
  const { page } = model;
  if (page?.id === pageId) return { ...model, page: { ...page, output } };
  return pageId.startsWith("crm ") ? { ...model, notice: `${pageId}: ${output.at(-1)}` } : model;
}

export function selectableItems({ tables, showsIncidents }: LiveModel): Item[] {
  return tables.flatMap(({ name, items }) => (name === "incidents" && !showsIncidents ? [] : items));
}

export function findItem(model: LiveModel, key: string | undefined): Item | undefined {
  return selectableItems(model).find((item) => item.key === key);
}

/** Rebuilds the tables after one of their inputs has changed. The same item stays selected while it exists. */
export function rebuildTables(model: LiveModel): LiveModel {
  if (!model.cluster) return model;
  const next = { ...model, tables: buildTables(model.cluster.status, model.cluster.overview, model.incidents, model) };
  if (findItem(next, model.selected)) return next;
  const items = selectableItems(next);
  const named = items.find(({ key }) => key.toLowerCase().includes(` ${model.filter.toLowerCase()}`));
  return { ...next, selected: (named ?? items[0])?.key };
}
