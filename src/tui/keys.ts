/**
 * Key handling of the live screen. Pure: a key that acts on the cluster returns a `crm` command for screen.ts to run.
 */
import {
  type DisplayOptions,
  type FencingHistoryLevel,
  SUMMARY_SECTIONS,
  toggleSections,
  withFencingLevel,
  withSections,
} from "../status/display-options.js";
import { plainText, type Subject } from "../status/text/lines.js";
import { statusText } from "../status/text/status-text.js";
import { availableActions, type CrmCommand } from "./actions.js";
import { subjectKey } from "./body.js";
import { bodyRows } from "./frame.js";
import { type LiveModel, rebuildBody } from "./model.js";

export interface KeyResult {
  readonly model: LiveModel;
  /** A command to run. Its output is shown in the pane. */
  readonly crm?: CrmCommand;
}

/** `key` is a printable character or a key name such as `up`, `pagedown` or `C-c`. */
export function pressKey(previous: LiveModel, key: string, now: number): KeyResult | "quit" {
  const model = { ...previous, notice: "" };
  if (key === "C-c") return "quit";
  switch (model.mode.kind) {
    case "search":
      return { model: editSearch(model, model.mode.text, key, now) };
    case "choose": {
      const action = model.mode.actions[Number(key) - 1];
      return { model: { ...model, mode: action ? { kind: "confirm", action } : { kind: "browse" } } };
    }
    case "confirm": {
      const { action } = model.mode;
      const browsing: LiveModel = { ...model, mode: { kind: "browse" } };
      if (key !== "y") return { model: { ...browsing, notice: "cancelled" } };
      return { model: { ...browsing, notice: `crm ${action.join(" ")} ...` }, crm: ["--yes", ...action] };
    }
    default:
      return key === "q" ? "quit" : handleBrowseKey(model, key, now);
  }
}

function handleBrowseKey(model: LiveModel, key: string, now: number): KeyResult {
  const display = toggleDisplay(model.display, key);
  if (display) return { model: rebuildBody({ ...model, display, mode: { kind: "browse" } }) };
  const subject = model.body.selectables[model.selected]?.subject;
  switch (key) {
    case "?":
      return { model: { ...model, mode: { kind: model.mode.kind === "help" ? "browse" : "help" }, top: 0 } };
    case "/":
      return { model: { ...model, mode: { kind: "search", text: "" } } };
    case "J":
      return { model: { ...model, showsJournal: !model.showsJournal } };
    case "c":
      return { model: { ...model, notice: "tickets are not supported" } };
    case "j":
      return { model: { ...model, notice: "pending actions are always shown" } };
    case "escape":
      return { model: closePane(model) };
    case "enter":
      return subject ? showDetails(model, subject) : { model };
    case "a":
      return { model: subject ? offerActions(model, subject) : model };
    case "space":
      return { model: subject ? toggleFold(model, subject) : model };
    default:
      return { model: navigate(model, key, now) };
  }
}

function toggleDisplay(display: DisplayOptions, key: string): DisplayOptions | undefined {
  switch (key) {
    case "n":
      return { ...display, groupByNode: !display.groupByNode };
    case "r":
      return { ...display, inactive: !display.inactive };
    case "R":
      return { ...display, detail: !display.detail };
    case "b":
      return { ...display, brief: !display.brief };
    case "f":
      return toggleSections(display, ["failcounts"]);
    case "o":
      return toggleSections(display, ["operations"]);
    case "t":
      return display.timing
        ? { ...display, timing: false }
        : { ...withSections(display, ["operations"]), timing: true };
    case "A":
      return toggleSections(display, ["attributes"]);
    case "L":
      return toggleSections(display, ["bans"]);
    case "D":
      return toggleSections(display, SUMMARY_SECTIONS);
    case "m":
      return withFencingLevel(display, ((display.fencingLevel + 1) % 4) as FencingHistoryLevel);
    default:
      return undefined;
  }
}

// ---- acting on the selection ----

/** Shows a node's details from the status model, or runs `crm explain` for a resource. */
function showDetails(model: LiveModel, { kind, id }: Subject): KeyResult {
  const { status, display } = model;
  if (kind === "resource") return { model: { ...model, notice: `crm explain ${id} ...` }, crm: ["explain", id] };
  if (!status) return { model };
  const nodeDisplay = withSections(display, ["attributes", "failcounts", "links", "fencing-succeeded"]);
  const lines = statusText(status, { ...nodeDisplay, groupByNode: true, detail: true, fencingLevel: 3, onlyNode: id });
  return { model: { ...model, pane: { title: `Node ${id}`, lines, top: 0 } } };
}

function offerActions(model: LiveModel, subject: Subject): LiveModel {
  const actions = model.status ? availableActions(subject, model.status) : [];
  if (model.connection.kind !== "connected") return { ...model, notice: "actions are unavailable while disconnected" };
  return actions.length > 0 ? { ...model, mode: { kind: "choose", actions } } : model;
}

function toggleFold(model: LiveModel, subject: Subject): LiveModel {
  const key = subjectKey(subject);
  const otherKeys = [...model.folded].filter((foldedKey) => foldedKey !== key);
  return rebuildBody({ ...model, folded: new Set(model.folded.has(key) ? otherKeys : [...otherKeys, key]) });
}

function closePane({ pane: _, ...model }: LiveModel): LiveModel {
  return { ...model, mode: { kind: "browse" } };
}

// ---- navigation ----

function navigate(model: LiveModel, key: string, now: number): LiveModel {
  const pageRows = Math.max(1, bodyRows(model, now) - 1);
  if (model.pane && (key === "pageup" || key === "pagedown")) {
    const lastLine = Math.max(0, model.pane.lines.length - 1);
    const top = Math.max(0, Math.min(lastLine, model.pane.top + (key === "pagedown" ? pageRows : -pageRows)));
    return { ...model, pane: { ...model.pane, top } };
  }
  const { selectables, lines } = model.body;
  const currentLine = selectables[model.selected]?.line ?? 0;
  const indexAbove = selectables.findLastIndex(({ line }) => line < currentLine);
  const targets: Readonly<Record<string, number>> = {
    left: model.selected - 1,
    right: model.selected + 1,
    up: selectables.findIndex(({ line }) => line === selectables[indexAbove]?.line),
    down: selectables.findIndex(({ line }) => line > currentLine),
    pageup: selectables.findIndex(({ line }) => line >= currentLine - pageRows),
    pagedown: selectables.findLastIndex(({ line }) => line <= currentLine + pageRows),
    home: 0,
    end: selectables.length - 1,
  };
  const target = targets[key];
  if (target === undefined) return model;
  // Scroll past the last selectable name, so that the remaining lines can be read.
  if (target < 0 || target >= selectables.length)
    return { ...model, top: key === "down" ? Math.max(0, lines.length - pageRows - 1) : 0 };
  return select(model, target, now);
}

function select(model: LiveModel, selected: number, now: number): LiveModel {
  const selectedLine = model.body.selectables[selected]?.line ?? 0;
  const rows = bodyRows(model, now);
  const isNearTop = selected === 0 || selectedLine < rows - 1;
  const top =
    isNearTop && selectedLine < rows ? 0 : Math.min(Math.max(model.top, selectedLine - rows + 2), selectedLine);
  return { ...model, selected, top };
}

function editSearch(model: LiveModel, text: string, key: string, now: number): LiveModel {
  if (key === "escape") return { ...model, mode: { kind: "browse" } };
  if (key === "backspace") return { ...model, mode: { kind: "search", text: text.slice(0, -1) } };
  if (key === "enter")
    return findNext({ ...model, mode: { kind: "browse" }, lastSearch: text || model.lastSearch }, now);
  const character = key === "space" ? " " : key;
  return character.length === 1 ? { ...model, mode: { kind: "search", text: text + character } } : model;
}

/** Selects the next match after the current selection, wrapping around at the end. */
function findNext(model: LiveModel, now: number): LiveModel {
  const { selectables, lines } = model.body;
  const query = model.lastSearch.toLowerCase();
  const searchOrder = selectables.map((_, index) => (model.selected + 1 + index) % selectables.length);
  const isMatch = (index: number) => {
    const selectable = selectables[index];
    return (
      selectable !== undefined &&
      plainText([lines[selectable.line]?.[selectable.span] ?? { text: "" }])
        .toLowerCase()
        .includes(query)
    );
  };
  const match = query === "" ? undefined : searchOrder.find(isMatch);
  return match === undefined ? { ...model, notice: `'${model.lastSearch}' not found` } : select(model, match, now);
}
