/**
 * Shutdown locks in the status (Pacemaker Explained, "Cluster Options", `shutdown-lock`).
 *
 * A lock is a transient attribute of the node, so it is replicated like any other. Its value is the time at which the
 * shutdown began, in seconds since 1970. Unlike other attributes, it outlives the node's daemon. Fencing removes it.
 */
import type { ResourceId } from "../model/names.js";
import type { Values } from "./configuration.js";

const PREFIX = "#shutdown-lock-";

export function lockAttribute(resource: ResourceId): string {
  return PREFIX + resource;
}

/** Returns the attributes that are shutdown locks. */
export function lockAttributes(attributes: Values): Values {
  return Object.fromEntries(Object.entries(attributes).filter(([name]) => name.startsWith(PREFIX)));
}

/** Returns the resources that are locked to a node with these attributes, each with the time of its lock. */
export function lockedResources(attributes: Values): ReadonlyMap<ResourceId, number> {
  const locks = Object.entries(lockAttributes(attributes));
  return new Map(locks.map(([name, since]) => [name.slice(PREFIX.length), Number(since)]));
}
