/** The node attributes that describe a standby. They are stored beside `standby`, and count only while that is set. */

import { parseBoolean } from "../model/boolean.js";
import { type Millis, parseDuration } from "../model/duration.js";
import type { Values } from "./configuration.js";
import type { ValueChanges } from "./options/changes.js";

/** Limits the node's drains. Commands store a number of seconds. */
export const STANDBY_DRAIN = "standby-drain";
export const STANDBY_COMMENT = "standby-comment";
export const STANDBY_ATTRIBUTES = ["standby", STANDBY_DRAIN, STANDBY_COMMENT] as const;

export function hasStandby(attributes: Values): boolean {
  return parseBoolean(attributes.standby ?? "") === true;
}

/** Returns the limit of the node's drains, or Infinity. `attributes` are its permanent and transient ones. */
export function standbyDrainMs(attributes: Values): Millis {
  return (hasStandby(attributes) ? parseDuration(attributes[STANDBY_DRAIN] ?? "") : undefined) ?? Infinity;
}

/** Returns the change, which also removes the limit and the comment if it ends a standby. Any tool may send it. */
export function withEndOfStandby<Change extends ValueChanges>(change: Change): Change {
  const { set, remove } = change;
  const ends = "standby" in set ? !hasStandby(set) : remove.includes("standby");
  const added = [STANDBY_DRAIN, STANDBY_COMMENT].filter((name) => !(name in set) && !remove.includes(name));
  return ends ? { ...change, remove: [...remove, ...added] } : change;
}
