/**
 * The node attributes in which proxy agents count the servers of each backend: servers-up.RESOURCE.BACKEND and
 * servers-down.RESOURCE.BACKEND. The attribute servers-changed.RESOURCE says when the proxy lost its last server, or
 * regained its first. servers-interval.RESOURCE.BACKEND is the time between two checks of a server in milliseconds, if that is long.
 */

import type { Millis } from "../../model/duration.js";
import { type ResourceId, sortedKeys } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import type { Values } from "../configuration.js";

const UP_PREFIX = "servers-up.";
const DOWN_PREFIX = "servers-down.";
const CHANGED_PREFIX = "servers-changed.";
const INTERVAL_PREFIX = "servers-interval.";
/** A shorter interval is not published. */
const USUAL_INTERVAL_MS: Millis = 2000;

/** A proxy backend, with the number of its servers that are up and down. */
export interface Backend {
  /** The resource id and backend name, such as `haproxy.app`. */
  readonly backend: string;
  readonly up: number;
  readonly down: number;
}

/** `up` and `down`: the backend has had a server, or none, for several seconds. `changing`: it was empty within that time. */
export const BACKEND_TRENDS = ["up", "down", "changing"] as const;
export type BackendTrend = (typeof BACKEND_TRENDS)[number];

export const backendsIn = memoize((attributes: Values): readonly Backend[] =>
  sortedKeys(attributes).flatMap((key) => {
    if (!key.startsWith(UP_PREFIX)) return [];
    const backend = key.slice(UP_PREFIX.length);
    const up = parseCount(attributes[key]);
    const down = parseCount(attributes[DOWN_PREFIX + backend]);
    return up !== undefined && down !== undefined ? [{ backend, up, down }] : [];
  }),
);

export function belongsToProxy(backend: string, proxy: ResourceId): boolean {
  return backend.startsWith(`${proxy}.`);
}

export function isEmptyBackend({ up, down }: Backend): boolean {
  return up === 0 && down > 0;
}

/** Whether the proxy has servers, and none of them is up in any backend. */
export function hasNoServerUp(backends: readonly Backend[], proxy: ResourceId): boolean {
  const own = backends.filter(({ backend }) => belongsToProxy(backend, proxy));
  return own.some(({ down }) => down > 0) && own.every(({ up }) => up === 0);
}

export function checkIntervalAttribute(backend: string, intervalMs: Millis): Values {
  return intervalMs > USUAL_INTERVAL_MS ? { [INTERVAL_PREFIX + backend]: String(Math.round(intervalMs)) } : {};
}

/** The longest time between two checks of a server in the backend. */
export function checkIntervalOf(attributes: Values, backend: string): Millis {
  return parseCount(attributes[INTERVAL_PREFIX + backend]) ?? USUAL_INTERVAL_MS;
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
