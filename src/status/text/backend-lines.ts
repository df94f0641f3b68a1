/** The "Proxy Backends" section: how many servers of each backend are up, by node. */
import type { Backend } from "../backends.js";
import { nodeBackends } from "../backends.js";
import type { DisplayOptions } from "../display-options.js";
import { filterNodes } from "../filter.js";
import type { StatusModel } from "../model.js";
import { heading, item, type Line, type Style, styled } from "./lines.js";

export function backendLines(model: StatusModel, options: DisplayOptions): Line[] {
  if (!options.sections.has("backends")) return [];
  const nodeItems = filterNodes(model, options).flatMap(({ name }) => {
    const lines = nodeBackends(name, model).map(backendLine);
    return lines.length > 0 ? [item(1, `Node: ${name}:`), ...lines] : [];
  });
  return nodeItems.length > 0 ? [heading("Proxy Backends:"), ...nodeItems] : [];
}

function backendLine({ backend, up, down }: Backend): Line {
  const total = up + down;
  const servers = total === 1 ? "server" : "servers";
  return item(2, `${backend}: `, styled(`${up} of ${total} ${servers} up`, backendStyle(up, down)));
}

function backendStyle(up: number, down: number): Style {
  if (up === 0) return "bad";
  return down > 0 ? "warning" : "good";
}
