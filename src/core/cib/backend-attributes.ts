/**
 * The node attributes in which proxy agents count the servers of each backend: servers-up.RESOURCE.BACKEND and
 * servers-down.RESOURCE.BACKEND.
 */
import { type ResourceId, sortedKeys } from "../model/names.js";
import type { Values } from "./configuration.js";

const UP_PREFIX = "servers-up.";
const DOWN_PREFIX = "servers-down.";

/** A proxy backend, with the number of its servers that are up and down. */
export interface Backend {
  /** The resource id and backend name, such as `haproxy.app`. */
  readonly backend: string;
  readonly up: number;
  readonly down: number;
}

export function backendsIn(attributes: Values): Backend[] {
  return sortedKeys(attributes).flatMap((key) => {
    if (!key.startsWith(UP_PREFIX)) return [];
    const backend = key.slice(UP_PREFIX.length);
    const [up, down] = [parseCount(attributes[key]), parseCount(attributes[DOWN_PREFIX + backend])];
    return up !== undefined && down !== undefined ? [{ backend, up, down }] : [];
  });
}

/** Whether the proxy has servers, and none of them is up in any backend. */
export function hasNoServerUp(backends: readonly Backend[], proxy: ResourceId): boolean {
  const own = backends.filter(({ backend }) => backend.startsWith(`${proxy}.`));
  return own.some(({ down }) => down > 0) && own.every(({ up }) => up === 0);
}

/** Validates the value, because users can set these attributes too. */
function parseCount(text = ""): number | undefined {
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}
