/**
 * The node attributes in which proxy agents count the servers of each backend: servers-up.RESOURCE.BACKEND and
 * servers-down.RESOURCE.BACKEND. The attribute servers-changed.RESOURCE says when the proxy lost its last server, or
 * regained its first. servers-interval.RESOURCE.BACKEND is the time between two checks of a server in milliseconds, if that is long.
 * servers-backup.* and servers-disabled.* are further counts, which are absent if they are 0.
 * servers-unused.RESOURCE.BACKEND is 1 if no frontend sends clients to the backend.
 */

import type { Millis } from "../../model/duration.js";
import { type ResourceId, sortedNames } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import type { Values } from "../configuration.js";
import { isBackendName } from "./backend-expectations.js";

const UP_PREFIX = "servers-up.";
const DOWN_PREFIX = "servers-down.";
const BACKUP_PREFIX = "servers-backup.";
const DISABLED_PREFIX = "servers-disabled.";
const UNUSED_PREFIX = "servers-unused.";
const CHANGED_PREFIX = "servers-changed.";
const INTERVAL_PREFIX = "servers-interval.";
/** A shorter interval is not published. */
const USUAL_INTERVAL_MS: Millis = 2000;

/** A proxy backend, with the number of its servers that are up and down. */
export interface BackendCounts {
  /** The resource id and backend name, such as `haproxy.app`. */
  readonly id: string;
  readonly up: number;
  readonly down: number;
  /** How many of `up` only stand in for the regular servers. */
  readonly backup: number;
  /** How many of `down` are disabled by `crm backend` or in the proxy's configuration. */
  readonly disabled: number;
}

/**
 * For several seconds, the backend has had a regular server (`up`), only backup servers (`backup`), or none (`down`).
 * `changing`: it has gone from one of these to another within that time.
 */
export const BACKEND_TRENDS = ["up", "down", "changing", "backup"] as const;
export type BackendTrend = (typeof BACKEND_TRENDS)[number];

export const backendsIn = memoize((attributes: Values): readonly BackendCounts[] =>
  sortedNames(Object.keys(attributes).filter((key) => key.startsWith(UP_PREFIX))).flatMap((key) => {
    const id = key.slice(UP_PREFIX.length);
    const up = parseCount(attributes[key]);
    const down = parseCount(attributes[DOWN_PREFIX + id]);
    const backup = parseCount(attributes[BACKUP_PREFIX + id]) ?? 0;
    const disabled = parseCount(attributes[DISABLED_PREFIX + id]) ?? 0;
    return up !== undefined && down !== undefined ? [{ id, up, down, backup, disabled }] : [];
  }),
);

export function belongsToProxy(backend: string, proxy: ResourceId): boolean {
  return backend.startsWith(`${proxy}.`);
}

/** Returns the attributes from which `backendsIn` reads these counts. */
export function backendAttributes({ id, up, down, backup, disabled }: BackendCounts): Values {
  return {
    [UP_PREFIX + id]: String(up),
    [DOWN_PREFIX + id]: String(down),
    ...(backup > 0 && { [BACKUP_PREFIX + id]: String(backup) }),
    ...(disabled > 0 && { [DISABLED_PREFIX + id]: String(disabled) }),
  };
}

/** Returns the attributes from which `isUnusedBackend` reads that these backends get no clients. */
export function unusedBackendAttributes(proxy: ResourceId, names: Iterable<string>): Values {
  return Object.fromEntries([...names].filter(isBackendName).map((name) => [`${UNUSED_PREFIX}${proxy}.${name}`, "1"]));
}

/** Returns whether no frontend sends clients to the backend with this id. */
export function isUnusedBackend(attributes: Values, id: string): boolean {
  return attributes[UNUSED_PREFIX + id] === "1";
}

export function checkIntervalAttribute(backend: string, intervalMs: Millis): Values {
  return intervalMs > USUAL_INTERVAL_MS ? { [INTERVAL_PREFIX + backend]: String(Math.round(intervalMs)) } : {};
}

/** Returns the longest time between two checks of a server in the backend. */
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

/** Returns the time of the change, if the proxy has published another one between two versions of a node's attributes. */
export function publishedServerChange(before: Values, after: Values, proxy: ResourceId): EstimatedTime | undefined {
  const value = after[CHANGED_PREFIX + proxy];
  if (value === undefined || value === before[CHANGED_PREFIX + proxy]) return undefined;
  const match = /^(\d{1,15}) (\d{1,9})$/.exec(value);
  return match ? { time: Number(match[1]), errorMs: Number(match[2]) } : undefined;
}

/** Validates the value, because users can set these attributes too. */
function parseCount(text = ""): number | undefined {
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}
