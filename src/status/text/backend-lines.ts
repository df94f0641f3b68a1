/** The "Proxy Backends" section: how many servers of each backend are up. */
import { type NodeName, sortedKeys } from "../../core/model/names.js";
import type { DisplayOptions } from "../display-options.js";
import type { StatusModel } from "../model.js";
import { shownAttributes } from "./attribute-lines.js";
import { heading, item, type Line, type Style, styled } from "./lines.js";
import { shownNodes } from "./node-lines.js";

const UP = "servers-up.";
const DOWN = "servers-down.";

export interface Backend {
  /** The resource id and backend name, such as `haproxy.app`. */
  readonly backend: string;
  readonly up: number;
  readonly down: number;
}

export function backendLines(picture: StatusModel, options: DisplayOptions): Line[] {
  if (!options.sections.has("backends")) return [];
  const below = shownNodes(picture, options).flatMap(({ name }) => {
    const lines = backendsOn(name, picture).map(backendLine);
    return lines.length > 0 ? [item(1, `Node: ${name}:`), ...lines] : [];
  });
  return below.length > 0 ? [heading("Proxy Backends:"), ...below] : [];
}

/**
 * Returns the backends that proxy agents report on a node, or none if the node is offline.
 *
 * Agents publish them in the node attributes servers-up.RESOURCE.BACKEND and servers-down.RESOURCE.BACKEND (see
 * resource-agents/haproxy).
 */
export function backendsOn(name: NodeName, picture: StatusModel): Backend[] {
  const node = picture.view.nodes.find((each) => each.name === name);
  const attributes = node?.online ? shownAttributes(name, picture) : {};
  return sortedKeys(attributes).flatMap((key) => {
    const backend = key.slice(UP.length);
    const [up, down] = [count(attributes[key]), count(attributes[DOWN + backend])];
    return key.startsWith(UP) && up !== undefined && down !== undefined ? [{ backend, up, down }] : [];
  });
}

function backendLine({ backend, up, down }: Backend): Line {
  const total = up + down;
  const servers = total === 1 ? "server" : "servers";
  return item(2, `${backend}: `, styled(`${up} of ${total} ${servers} up`, style(up, down)));
}

/** Validates the value, because users can set these attributes too. */
function count(text = ""): number | undefined {
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}

function style(up: number, down: number): Style {
  if (up === 0) return "bad";
  return down > 0 ? "warning" : "good";
}
