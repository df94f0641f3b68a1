/**
 * The node attributes in which proxy agents count the servers of each backend: servers-up.RESOURCE.BACKEND and
 * servers-down.RESOURCE.BACKEND. The attribute servers-changed.RESOURCE says when the proxy lost its last server, or
 * regained its first.
 */
import type { Millis } from "../model/duration.js";
import { type ResourceId, sortedKeys } from "../model/names.js";
import type { Values } from "./configuration.js";

const UP_PREFIX = "servers-up.";
const DOWN_PREFIX = "servers-down.";
const CHANGED_PREFIX = "servers-changed.";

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

/** A time in milliseconds since 1970, which may be up to `errorMs` too early or too late. */
export interface EstimatedTime {
  readonly time: number;
  readonly errorMs: Millis;
}

export function serverChangeAttribute(proxy: ResourceId, { time, errorMs }: EstimatedTime): Values {
  return { [CHANGED_PREFIX + proxy]: `${Math.round(time)} ${Math.round(errorMs)}` };
}

/**
 * The time of the change, if the proxy has lost its last server or regained its first between two versions of a node's
 * attributes. An old time that is published again, for example after a rejoin, does not count.
 */
export function newServerChange(before: Values, after: Values, proxy: ResourceId): EstimatedTime | undefined {
  const value = after[CHANGED_PREFIX + proxy];
  if (value === undefined || value === before[CHANGED_PREFIX + proxy]) return undefined;
  if (hasNoServerUp(backendsIn(before), proxy) === hasNoServerUp(backendsIn(after), proxy)) return undefined;
  const match = /^(\d{1,15}) (\d{1,9})$/.exec(value);
  return match ? { time: Number(match[1]), errorMs: Number(match[2]) } : undefined;
}

/** Validates the value, because users can set these attributes too. */
function parseCount(text = ""): number | undefined {
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}
