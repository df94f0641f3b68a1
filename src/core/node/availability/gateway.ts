/** Turns the results of pings into the state of the gateway, for `two-node-mode=availability`. */
import type { Millis } from "../../model/duration.js";
import type { GatewayTracker } from "./state.js";

const INTERVAL_MS: Millis = 1000;
export const GATEWAY_TIMEOUT_MS: Millis = 500;
/**
 * The first failure or success makes the state unknown, and these counts decide it. The time in between exceeds the
 * time that the peer needs to notice the same change, so a gateway that fails or returns for both moves nothing.
 */
const FAILURES_TO_UNREACHABLE = 5;
const SUCCESSES_TO_REACHABLE = 3;
const SUCCESSES_TO_RELIABLE = 10;

/** Returns whether so many pings in a row have succeeded that this node cannot have heavy packet loss. */
export function answersReliably({ streak }: GatewayTracker): boolean {
  return streak >= SUCCESSES_TO_RELIABLE;
}

/** Returns whether no ping is running, and the recent ones have all succeeded or found no gateway. */
export function isSteady(gateway: GatewayTracker): boolean {
  return !gateway.running && (gateway.streak === 0 || answersReliably(gateway));
}

/**
 * Returns the tracker updated with the result of one ping. `responded` is undefined if there is no gateway. `startedAt`
 * is the monotonic time at which the ping began.
 */
export function trackGateway(
  { streak: previous }: GatewayTracker,
  responded: boolean | undefined,
  startedAt: number,
): GatewayTracker {
  if (responded === undefined) return { streak: 0, due: startedAt + INTERVAL_MS };
  const streak = responded ? Math.max(previous, 0) + 1 : Math.min(previous, 0) - 1;
  if (streak <= -FAILURES_TO_UNREACHABLE) return { streak, state: "unreachable", due: startedAt + GATEWAY_TIMEOUT_MS };
  if (streak >= SUCCESSES_TO_REACHABLE) return { streak, state: "reachable", due: startedAt + INTERVAL_MS };
  return { streak, due: startedAt + GATEWAY_TIMEOUT_MS };
}
