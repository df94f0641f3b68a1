/**
 * Timing rules for watchdog fencing (`stonith-watchdog-timeout`). A node whose membership lease expires is reset by its
 * own watchdog, so the survivors can consider it fenced without reaching it.
 *
 * A node with an armed watchdog feeds it only while it holds a membership lease: it acts in a view that the DC reports
 * as quorate, and every member, while in that view, has acknowledged a heartbeat that the node sent within the lease
 * time. The lease runs from when the heartbeat was *sent*, by the node's own clock, so a delayed acknowledgement cannot
 * extend it.
 *
 * Safety argument. Let T be the moment at which the survivors form a quorate view without the node, and D the timeout
 * of the watchdog device.
 * - Two quorate views either share a member, or the first lost quorum before the second gained it (quorum/, witness/).
 *   A shared member stops acting in the old view when it promises the new one, which is before T. Without a shared
 *   member, the old DC stops reporting quorum by T. So every acknowledged heartbeat was sent before T, and the node
 *   makes its last decision to feed the watchdog before T + lease.
 * - The process may be paused between that decision and the write to the device, but for less than 0.8 D, or the
 *   reset comes first: the previous write was at least 0.2 D before the decision. The device resets the machine at most
 *   D after the write, that is, before T + lease + 1.8 D.
 * - Therefore `stonith-watchdog-timeout` must be at least 1.8 D + lease, plus 19 % for clock drift.
 *
 * Assumptions: all nodes use the same token; the clock rates of any two machines and their devices differ by less than
 * 19 %; the device resets the machine even if the kernel hangs; only this daemon feeds it. The machine is never
 * paused: a virtual machine's watchdog stops with it, even one that the hypervisor emulates.
 *
 * Never: a node is considered fenced unless it reported, from a quorate view, that its watchdog is armed; a partition
 * relies on a watchdog without quorum, or with `two_node`, where both sides are quorate. A daemon that has reported an
 * armed watchdog keeps it armed until it has left cleanly, or until the option is off and every member knows that
 * (node/fencer/watchdog.ts).
 * Rules: Pacemaker Explained, "Cluster Options", stonith-watchdog-timeout. Scenarios: test/scenario/watchdog/
 */

import type { Configuration } from "../../cib/configuration.js";
import { DERIVED } from "../../cib/options/option.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { formatDuration, type Millis, withDrift } from "../../model/duration.js";
import { type Cause, cause } from "../../model/trace.js";

/** The device name in fencing records, as in Pacemaker. */
export const WATCHDOG = "watchdog";

/** The membership lease in token timeouts: long enough for a heartbeat round trip and several lost heartbeats. */
const LEASE_TOKENS = 1.5;
/** A node decides to feed the device only when this fraction of its timeout has passed since the last write. */
export const FEED_GAP_FRACTION = 0.2;
/** The device must outlast a view change, which takes up to three token timeouts and renews no leases. */
const MIN_DEVICE_TIMEOUT_TOKENS = 4;

export interface WatchdogTiming {
  readonly deviceMs: Millis;
  readonly tokenMs: Millis;
  readonly timeoutMs: Millis;
  readonly twoNode: boolean;
}

/**
 * Returns the effective `stonith-watchdog-timeout` for a device: 0 if disabled, and the safe minimum if it is set to
 * -1.
 */
export function watchdogTimeout(configuration: Configuration, deviceMs: Millis, tokenMs: Millis): Millis {
  const timeout = clusterProperty(configuration, "stonith-watchdog-timeout");
  return timeout === DERIVED ? minWatchdogTimeout(deviceMs, tokenMs) : timeout;
}

export function watchdogLeaseMs(tokenMs: Millis): Millis {
  return LEASE_TOKENS * tokenMs;
}

/** Returns the smallest safe `stonith-watchdog-timeout` for a device with the timeout `deviceMs`. */
export function minWatchdogTimeout(deviceMs: Millis, tokenMs: Millis): Millis {
  return Math.ceil(withDrift((2 - FEED_GAP_FRACTION) * deviceMs + watchdogLeaseMs(tokenMs)));
}

/**
 * Returns the reason why watchdog fencing is unsafe or unusable with these settings, or undefined if they are valid.
 */
export function checkWatchdogTiming({ deviceMs, tokenMs, timeoutMs, twoNode }: WatchdogTiming): Cause | undefined {
  const deviceText = `a watchdog timeout of ${formatDuration(deviceMs)}`;
  if (twoNode)
    return cause(
      "two-node",
      [],
      "watchdog fencing is unsafe with two_node, where both sides of a split are quorate; use a fence device or a witness",
    );
  if (deviceMs < MIN_DEVICE_TIMEOUT_TOKENS * tokenMs) {
    return cause(
      "device-timeout-too-short",
      [deviceMs, MIN_DEVICE_TIMEOUT_TOKENS * tokenMs],
      `${deviceText} would reset a healthy node: with a token timeout of ${formatDuration(tokenMs)} it must be at least ${formatDuration(MIN_DEVICE_TIMEOUT_TOKENS * tokenMs)}`,
    );
  }
  const minTimeoutMs = minWatchdogTimeout(deviceMs, tokenMs);
  if (timeoutMs >= minTimeoutMs) return undefined;
  return cause(
    "timeout-too-short",
    [timeoutMs, `needs=${minTimeoutMs}`],
    `stonith-watchdog-timeout is ${formatDuration(timeoutMs)}, but ${deviceText} requires at least ${formatDuration(minTimeoutMs)}`,
  );
}
