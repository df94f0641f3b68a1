/** The "Node Attributes" section. */

import { sortedKeys } from "../../core/model/names.js";
import { userAttributes } from "../attributes.js";
import type { DisplayOptions } from "../display-options.js";
import { filterNodes } from "../filter.js";
import type { BaseStatusModel } from "../model.js";
import { heading, item, type Line } from "./lines.js";

export function attributeLines(model: BaseStatusModel, options: DisplayOptions): Line[] {
  if (!options.sections.has("attributes")) return [];
  const nodeItems = filterNodes(model, options).flatMap(({ name, online }) => {
    const attributes = online ? userAttributes(name, model) : {};
    const lines = sortedKeys(attributes).map((key) =>
      item(2, `${key.padEnd(32)}\t: ${(attributes[key] ?? "").padEnd(10)}`),
    );
    return lines.length > 0 ? [item(1, `Node: ${name}:`), ...lines] : [];
  });
  return nodeItems.length > 0 ? [heading("Node Attributes:"), ...nodeItems] : [];
}
