/** The section for the connections that continue on an address's previous node. */
import type { DisplayOptions } from "../display-options.js";
import { describeDrain, listDrains } from "../drains.js";
import { isNodeShown } from "../filter.js";
import type { StatusModel } from "../model.js";
import { heading, item, type Line } from "./lines.js";

export function drainLines(model: StatusModel, options: DisplayOptions): Line[] {
  const drains = listDrains(model.state).filter(({ node }) => isNodeShown(node, model, options));
  if (!options.sections.has("resources") || drains.length === 0) return [];
  return [heading("Draining Connections:"), ...drains.map((drain) => item(1, describeDrain(drain)))];
}
