/** The sections for failed, pending and successful fencing actions, newest first. */
import type { FencingAction, FencingRecord } from "../../core/cib/status.js";
import { isResolved, visibleFencingHistory } from "../../core/fencing/summary.js";
import type { DisplayOptions } from "../display-options.js";
import { isNodeShown } from "../filter.js";
import type { StatusModel } from "../model.js";
import { formatDate } from "./date.js";
import { heading, item, type Line, styled } from "./lines.js";

/**
 * Returns the "Failed Fencing Actions" section. Unresolved failures get their own section unless the full history is
 * shown.
 */
export function failedFencingLines(model: StatusModel, options: DisplayOptions): Line[] {
  if (showsFullHistory(options) || !options.sections.has("fencing-failed")) return [];
  return fencingSection("Failed Fencing Actions:", model, options, ["failed"]);
}

/** Renders the full fencing history if it is enabled, or else only the pending actions. */
export function fencingLines(model: StatusModel, options: DisplayOptions): Line[] {
  if (showsFullHistory(options))
    return fencingSection("Fencing History:", model, options, ["failed", "pending", "succeeded"]);
  if (!options.sections.has("fencing-pending")) return [];
  return fencingSection("Pending Fencing Actions:", model, options, ["pending"]);
}

function showsFullHistory({ sections }: DisplayOptions): boolean {
  return sections.has("fencing-succeeded");
}

function fencingSection(
  title: string,
  model: StatusModel,
  options: DisplayOptions,
  states: readonly FencingRecord["state"][],
): Line[] {
  const { status } = model.state;
  const isHidden = (record: FencingRecord) =>
    record.state === "failed" && !showsFullHistory(options) && isResolved(record, status);
  const newestFirst = visibleFencingHistory(status)
    .toReversed()
    .filter((record) => states.includes(record.state) && !isHidden(record));
  const shown = newestFirst.filter(({ target }) => isNodeShown(target, model, options));
  const records = options.fencingLevel === 3 ? shown : lastOfEachKind(shown);
  return records.length > 0 ? [heading(title), ...records.map((record) => fencingLine(record, options))] : [];
}

/** Keeps the newest record for each combination of target, action and state. */
function lastOfEachKind(newestFirst: readonly FencingRecord[]): FencingRecord[] {
  const seen = new Set<string>();
  return newestFirst.filter((record) => {
    const kind = JSON.stringify([record.target, record.action, record.state]);
    return !seen.has(kind) && seen.add(kind);
  });
}

function fencingLine(record: FencingRecord, options: DisplayOptions): Line {
  const byDelegate = record.delegate ? ` by ${record.delegate}` : "";
  const lastSuffix = options.fencingLevel === 3 ? "" : " last";
  const action = fencingActionNoun(record.action);
  const prefix = `${action} of ${record.target}${byDelegate} for ${record.origin}${lastSuffix} `;
  const reason = record.reason ? ` (${record.reason})` : "";
  const atTime = ` at ${formatDate(record.time)}`;
  switch (record.state) {
    case "pending":
      return item(1, prefix, styled("pending", "warning"), record.progress ? ` (${record.progress})` : "");
    case "failed":
      return item(
        1,
        prefix,
        styled("failed", "bad"),
        `${reason}${atTime}${record.progress ? `; ${record.progress}` : ""}`,
      );
    case "succeeded":
      return item(1, prefix, styled("successful", "good"), atTime);
  }
}

/** Returns the action as a noun that can precede "of NODE": `reboot`, `turning off`. */
export function fencingActionNoun(action: FencingAction): string {
  return action === "reboot" ? "reboot" : `turning ${action}`;
}

/** Formats a fencing action with its delegate and device: `reboot of lb1 by lb2 with fence-lb1`. */
export function describeFencing({ action, target, delegate, device }: FencingRecord): string {
  return `${fencingActionNoun(action)} of ${target}${delegate ? ` by ${delegate}` : ""}${device ? ` with ${device}` : ""}`;
}
