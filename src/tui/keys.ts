/**
 * Key handling of the live screen. Pure: a key that acts on the cluster returns a `crm` command for screen.ts to run.
 */
import { getOwn } from "../core/model/records.js";
import { shellLine } from "../core/model/shell.js";
import {
  type DisplayOptions,
  type FencingHistoryLevel,
  type Section,
  SUMMARY_SECTIONS,
  toggleSections,
  withFencingLevel,
  withSections,
} from "../status/display-options.js";
import { availableActions, type CrmCommand } from "./actions.js";
import { bodyHeight, lastPageTop } from "./frame.js";
import { findItem, type LiveModel, type Page, rebuildTables, selectableItems } from "./model.js";

export interface KeyResult {
  readonly model: LiveModel;
  /** A command to run. Its output belongs to the page that `model` shows. */
  readonly crm?: CrmCommand;
}

const BROWSE = { kind: "browse" } as const;

/**
 * Returns the model after a key press and any `crm` command to run, or "quit". `key` is a printable character or a key
 * name such as `up`, `pagedown` or `C-c`.
 */
export function pressKey(previous: LiveModel, key: string, now: number): KeyResult | "quit" {
  const model = { ...previous, notice: "" };
  if (key === "C-c") return "quit";
  switch (model.mode.kind) {
    case "filter":
      return { model: editFilter(model, key) };
    case "choose": {
      const action = model.mode.actions[Number(key) - 1];
      return { model: { ...model, mode: action ? { kind: "confirm", action } : BROWSE } };
    }
    case "confirm": {
      const { action } = model.mode;
      if (key !== "y") return { model: { ...model, mode: BROWSE, notice: "cancelled" } };
      const page: Page = { kind: "output", id: `crm ${shellLine(action)}`, top: 0, output: ["Running..."] };
      return { model: { ...model, mode: BROWSE, page }, crm: ["--yes", ...action] };
    }
    default:
      if (key === "q") return "quit";
      return key === "enter" && !model.page ? showDetails(model) : { model: browse(model, key, now) };
  }
}

function browse(model: LiveModel, key: string, now: number): LiveModel {
  const display = toggleDisplay(model.display, key);
  if (display) return { ...model, display, page: { kind: "status", id: "", top: 0 } };
  switch (key) {
    case "?":
      return togglePage(model, "help");
    case "v":
      return togglePage(model, "status");
    case "w":
      return togglePage(model, "problems");
    case "/":
      return { ...model, page: undefined, mode: { kind: "filter" } };
    case "p":
      return rebuildTables({ ...model, page: undefined, onlyProblems: !model.onlyProblems });
    case "J":
      return rebuildTables({ ...model, showsIncidents: !model.showsIncidents });
    case "escape":
    case "enter":
      return model.page ? { ...model, page: undefined } : rebuildTables({ ...model, filter: "", onlyProblems: false });
    case "a":
      return offerActions(model);
    default:
      return model.page ? scroll(model, model.page, key, now) : moveSelection(model, key, now);
  }
}

function togglePage(model: LiveModel, kind: Page["kind"]): LiveModel {
  return { ...model, page: model.page?.kind === kind ? undefined : { kind, id: "", top: 0 } };
}

const LAYOUT_KEYS = { n: "groupByNode", r: "inactive", R: "detail", b: "brief" } as const;
const SECTION_KEYS: Readonly<Record<string, readonly Section[]>> = {
  f: ["failcounts"],
  o: ["operations"],
  A: ["attributes"],
  c: ["tickets"],
  L: ["bans"],
  D: SUMMARY_SECTIONS,
};

function toggleDisplay(display: DisplayOptions, key: string): DisplayOptions | undefined {
  const layout = getOwn(LAYOUT_KEYS, key);
  const sections = getOwn(SECTION_KEYS, key);
  if (layout) return { ...display, [layout]: !display[layout] };
  if (sections) return toggleSections(display, sections);
  if (key === "m") return withFencingLevel(display, ((display.fencingLevel + 1) % 4) as FencingHistoryLevel);
  if (key !== "t") return undefined;
  return display.timing ? { ...display, timing: false } : { ...withSections(display, ["operations"]), timing: true };
}

function showDetails(model: LiveModel): KeyResult {
  const item = findItem(model, model.selected);
  if (!item) return { model };
  const page: Page = { kind: "details", id: item.key, top: 0 };
  if (item.target.kind !== "resource") return { model: { ...model, page } };
  const crm = ["why", item.target.resource.id];
  return { model: { ...model, page: { ...page, output: [`Running crm ${shellLine(crm)}...`] } }, crm };
}

/** Acts only on what the screen shows: the selected row, or the subject of a details page. */
function offerActions(model: LiveModel): LiveModel {
  const { connection, cluster, page } = model;
  if (connection.kind !== "connected") return { ...model, notice: "actions are unavailable while disconnected" };
  const item = findItem(model, page ? page.id : model.selected);
  const actions = item && cluster ? availableActions(item.target, cluster.status) : [];
  if (actions.length === 0) return { ...model, notice: "select a node, resource or server in the tables first" };
  return { ...model, mode: { kind: "choose", actions } };
}

/** Returns the position after a navigation key, within 0 and `last`. */
function move(position: number, key: string, pageRows: number, last: number): number {
  const steps = { up: -1, k: -1, down: 1, j: 1, pageup: -pageRows, pagedown: pageRows, home: -Infinity, end: Infinity };
  return Math.max(0, Math.min(last, position + (new Map(Object.entries(steps)).get(key) ?? 0)));
}

function scroll(model: LiveModel, page: Page, key: string, now: number): LiveModel {
  const top = move(page.top, key, Math.max(1, bodyHeight(model, now) - 2), lastPageTop(page, model, now));
  return { ...model, page: { ...page, top } };
}

function moveSelection(model: LiveModel, key: string, now: number): LiveModel {
  const items = selectableItems(model);
  if (key === "tab" || key === "S-tab") {
    const tables = model.tables.filter(({ items: [first] }) => first && items.includes(first));
    const current = tables.findIndex((table) => table.items.some((item) => item.key === model.selected));
    return { ...model, selected: tables.at((current + (key === "tab" ? 1 : -1)) % tables.length)?.items[0]?.key };
  }
  const index = items.findIndex((item) => item.key === model.selected);
  const pageRows = Math.max(1, Math.floor(bodyHeight(model, now) / 2));
  return { ...model, selected: items[move(index, key, pageRows, items.length - 1)]?.key };
}

function editFilter(model: LiveModel, key: string): LiveModel {
  if (key === "enter") return { ...model, mode: BROWSE };
  if (key === "escape") return rebuildTables({ ...model, mode: BROWSE, filter: "" });
  if (key === "backspace") return rebuildTables({ ...model, filter: model.filter.slice(0, -1) });
  const character = key === "space" ? " " : key;
  if (character.length !== 1) return model;
  return rebuildTables({ ...model, filter: model.filter + character, selected: undefined });
}
