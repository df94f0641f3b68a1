/** The "Node Attributes" section. */

import { sortedKeys } from "../../core/model/names.js";
import { listedAttributes } from "../attributes.js";
import type { DisplayOptions } from "../display-options.js";
import { shownNodes } from "../filter.js";
import type { ViewPicture } from "../model.js";
import { heading, item, type Line } from "./lines.js";

export function attributeLines(picture: ViewPicture, options: DisplayOptions): Line[] {
  if (!options.sections.has("attributes")) return [];
  const below = shownNodes(picture, options).flatMap(({ name, online }) => {
    const attributes = online ? listedAttributes(name, picture) : {};
    const lines = sortedKeys(attributes).map((key) =>
      item(2, `${key.padEnd(32)}\t: ${(attributes[key] ?? "").padEnd(10)}`),
    );
    return lines.length > 0 ? [item(1, `Node: ${name}:`), ...lines] : [];
  });
  return below.length > 0 ? [heading("Node Attributes:"), ...below] : [];
}
