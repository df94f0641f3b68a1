import type { Backend } from "../backends.js";
import { backendsOn } from "../backends.js";
import type { DisplayOptions } from "../display-options.js";
import { shownNodes } from "../filter.js";
import type { StatusModel } from "../model.js";
import { heading, item, type Line, type Style, styled } from "./lines.js";

export function backendLines(picture: StatusModel, options: DisplayOptions): Line[] {
  if (!options.sections.has("backends")) return [];
  const below = shownNodes(picture, options).flatMap(({ name }) => {
    const lines = backendsOn(name, picture).map(backendLine);
    return lines.length > 0 ? [item(1, `Node: ${name}:`), ...lines] : [];
  });
  return below.length > 0 ? [heading("Proxy Backends:"), ...below] : [];
}

function backendLine({ backend, up, down }: Backend): Line {
  const total = up + down;
  const servers = total === 1 ? "server" : "servers";
  return item(2, `${backend}: `, styled(`${up} of ${total} ${servers} up`, style(up, down)));
}

function style(up: number, down: number): Style {
  if (up === 0) return "bad";
  return down > 0 ? "warning" : "good";
}
