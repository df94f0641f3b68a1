/** The state of proxy backends, as reported by resource agents. */

import type { NodeName } from "../core/model/names.js";
import { sortedKeys } from "../core/model/names.js";
import { nodeAttributes } from "./attributes.js";
import type { StatusModel } from "./model.js";

const UP_PREFIX = "servers-up.";

const DOWN_PREFIX = "servers-down.";

/** A proxy backend, with the number of its servers that are up and down. */
export interface Backend {
  /** The resource id and backend name, such as `haproxy.app`. */
  readonly backend: string;
  readonly up: number;
  readonly down: number;
}

/**
 * Returns the backends that proxy agents report on a node, or none if the node is offline.
 *
 * Agents publish them in the node attributes servers-up.RESOURCE.BACKEND and servers-down.RESOURCE.BACKEND (see
 * resource-agents/haproxy).
 */
export function nodeBackends(name: NodeName, model: StatusModel): Backend[] {
  const node = model.view.nodes.find((candidate) => candidate.name === name);
  const attributes = node?.online ? nodeAttributes(name, model) : {};
  return sortedKeys(attributes).flatMap((key) => {
    const backend = key.slice(UP_PREFIX.length);
    const [up, down] = [parseCount(attributes[key]), parseCount(attributes[DOWN_PREFIX + backend])];
    return key.startsWith(UP_PREFIX) && up !== undefined && down !== undefined ? [{ backend, up, down }] : [];
  });
}

/** Validates the value, because users can set these attributes too. */
function parseCount(text = ""): number | undefined {
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}
