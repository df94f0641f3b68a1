/** The "Node Attributes" section. */
import type { Values } from "../../core/cib/configuration.js";
import { failureAttributeResource } from "../../core/cib/failure-attributes.js";
import { type NodeName, sortedKeys } from "../../core/model/names.js";
import type { DisplayOptions } from "../display-options.js";
import type { ViewPicture } from "../model.js";
import { heading, item, type Line } from "./lines.js";
import { shownNodes } from "./node-lines.js";

const INTERNAL = /^(#|standby$|shutdown$|terminate$|probe_complete$)/;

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

/** Returns the attributes to list for users, omitting internal ones such as `standby` and fail counts. */
export function listedAttributes(node: NodeName, picture: ViewPicture): Values {
  const isListed = (name: string) => !INTERNAL.test(name) && failureAttributeResource(name) === undefined;
  return Object.fromEntries(Object.entries(shownAttributes(node, picture)).filter(([name]) => isListed(name)));
}

/** Returns a node's transient and permanent attributes, omitting built-in ones such as `#uname`. */
export function shownAttributes(node: NodeName, { view }: ViewPicture): Values {
  const attributes = view.settings.nodesByName.get(node)?.attributes ?? {};
  return Object.fromEntries(Object.entries(attributes).filter(([name]) => !name.startsWith("#")));
}
