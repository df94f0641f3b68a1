/** Expiry of location constraints that were made by `move` or `ban` with a lifetime. */
import { parseTime } from "../../model/iso8601.js";
import type { LocationConstraint } from "../configuration.js";

/** Returns the expiry time in milliseconds since the epoch. Undefined if the constraint does not expire. */
export function expiryTime(constraint: Pick<LocationConstraint, "until">): number | undefined {
  return parseTime(constraint.until ?? "");
}

/**
 * Returns whether the constraint's expiry time has been reached. A constraint with an invalid expiry time never
 * expires, which is safer than dropping it. `now` is in milliseconds since the epoch.
 */
export function hasExpired(constraint: LocationConstraint, now: number): boolean {
  const end = expiryTime(constraint);
  return end !== undefined && end <= now;
}
