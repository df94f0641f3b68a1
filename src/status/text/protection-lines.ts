/** The "Protection" section of the text status: what keeps each resource from running twice when a node is lost. */
import { groupBy } from "../../core/model/collections.js";
import { summarizeProtection } from "../../core/scheduler/protection-summary.js";
import type { DisplayOptions } from "../display-options.js";
import { isHistoryShown } from "../filter.js";
import type { StatusModel } from "../model.js";
import { heading, item, type Line, styled } from "./lines.js";

/** Resources with the same protection share a line. */
export function protectionLines(model: StatusModel, options: DisplayOptions): Line[] {
  const { view } = model;
  if (!options.sections.has("protection")) return [];
  const summaries = view.settings.primitives
    .filter(({ id, isFenceDevice }) => !isFenceDevice && isHistoryShown(id, model, options))
    .map((resource) => ({ id: resource.id, ...summarizeProtection(view, resource) }));
  const items = [...groupBy(summaries, ({ text }) => text)].map(([text, group]) => {
    const style = group.some(({ hasGap }) => hasGap) ? "warning" : "good";
    return item(1, `${group.map(({ id }) => id).join(" ")}: `, styled(text, style));
  });
  return items.length > 0 ? [heading("Protection:"), ...items] : [];
}
