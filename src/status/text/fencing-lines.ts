/** The sections for failed, pending and successful fencing actions, newest first. */

import type { FencingAction, FencingRecord } from "../../core/cib/status.js";
import { at } from "../../core/model/collections.js";
import { isResolved, visibleFencingHistory } from "../../core/resources/fencing/summary.js";
import type { DisplayOptions } from "../display-options.js";
import { isNodeShown } from "../filter.js";
import type { StatusModel } from "../model.js";
import { formatDate } from "./date.js";
import { item, type Line, section, styled } from "./lines.js";

/** Returns the unresolved failures, which get their own section unless the full history is shown. */
export function failedFencingItems(model: StatusModel, options: DisplayOptions): Line[] {
  if (options.sections.has("fencing-succeeded")) return [];
  const failed = fencingHistory(model, options).filter(
    (record) => record.state === "failed" && !isResolved(record, model.state.status),
  );
  return fencingItems(failed, options);
}

/** Renders the full fencing history if it is enabled, or else only the pending actions. */
export function fencingLines(model: StatusModel, options: DisplayOptions): Line[] {
  const records = fencingHistory(model, options);
  if (options.sections.has("fencing-succeeded")) return section("Fencing History:", fencingItems(records, options));
  const pending = records.filter(({ state }) => state === "pending");
  return options.sections.has("fencing-pending")
    ? section("Pending Fencing Actions:", fencingItems(pending, options))
    : [];
}

/** Returns the fencing actions against the nodes that are shown, newest first. */
export function fencingHistory(model: StatusModel, options: DisplayOptions): FencingRecord[] {
  const records = visibleFencingHistory(model.state.status).filter(({ target }) => isNodeShown(target, model, options));
  return records.reverse();
}

/** Below level 3, keeps only the newest record for each combination of target, action and state. */
function fencingItems(newestFirst: readonly FencingRecord[], options: DisplayOptions): Line[] {
  const byKind = Map.groupBy(newestFirst, ({ target, action, state }) => `${target} ${action} ${state}`);
  const records = options.fencingLevel === 3 ? newestFirst : [...byKind.values()].map((alike) => at(alike, 0));
  return records.map((record) => fencingLine(record, options));
}

function fencingLine(record: FencingRecord, options: DisplayOptions): Line {
  const { delegate, progress } = record;
  const byDelegate = delegate ? ` by ${delegate}` : "";
  const lastSuffix = options.fencingLevel === 3 ? "" : " last";
  const action = fencingActionNoun(record.action);
  const prefix = `${action} of ${record.target}${byDelegate} for ${record.origin}${lastSuffix} `;
  const reason = record.reason ? ` (${record.reason})` : "";
  const atTime = ` at ${formatDate(record.time)}`;
  switch (record.state) {
    case "pending":
      return item(1, prefix, styled("pending", "warning"), progress && ` (${progress})`);
    case "failed":
      return item(1, prefix, styled("failed", "bad"), `${reason}${atTime}${progress && `; ${progress}`}`);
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
