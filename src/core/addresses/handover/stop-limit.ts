/**
 * A proxy may limit its own graceful stop, as with HAProxy's `hard-stop-after`. It then closes the connections of a drain
 * before `drain_timeout`. Its monitor reports the limit in a node attribute, in milliseconds.
 */
import type { Values } from "../../cib/configuration.js";
import { isValidDuration, type Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";

const PREFIX = "stop-limit.";

/** Returns the node attribute that reports the limit of a proxy's primitive, or none if it has no limit. */
export function stopLimitAttribute(proxy: ResourceId, limitMs: Millis | undefined): Values {
  return limitMs === undefined ? {} : { [PREFIX + proxy]: String(Math.ceil(limitMs)) };
}

/** Returns the limit that a proxy's primitive has reported in a node's attributes, or undefined if there is none. */
export function stopLimitOf(attributes: Values, proxy: ResourceId): Millis | undefined {
  const limitMs = Number(attributes[PREFIX + proxy]);
  return isValidDuration(limitMs) ? limitMs : undefined;
}
