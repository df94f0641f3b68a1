/**
 * Gives the addresses of `two-node-mode=availability` a lifetime in the kernel and renews it, so that a holder whose
 * daemon is dead or frozen gives them up. Unlike a lease, a renewal needs nobody's consent.
 *
 * An address is permanent while no other node could take it: it is unmanaged, or the peer's machine does not answer.
 *
 * Never: an address is renewed after its lifetime has ended, because a renewal would add it again.
 */

import { implementsLease } from "../../cib/agent-traits.js";
import type { NodeStatus } from "../../cib/status.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { resourcesBeingAdded } from "../executor/active-resources.js";
import { forgetResources } from "../executor/operations.js";
import { longestRestartGraceMs } from "../fencer/restart-grace.js";
import type { Lifetime, NodeState, StepContext } from "./state.js";
import { setAvailabilityState } from "./writer.js";

const RENEWAL_INTERVAL_MS: Millis = 1000;
/** The time that the peer has to add and announce the address before it disappears here. */
const TAKEOVER_MS: Millis = 1000;

/**
 * Returns the lifetime to give an address. It outlasts the peer's wait for a restart of this daemon, so that clients
 * see no gap whether or not it restarts.
 */
export function addressLifetimeMs({ timing }: NodeState): Millis {
  return longestRestartGraceMs(timing.maxMs) + RENEWAL_INTERVAL_MS + TAKEOVER_MS;
}

export function renewLifetimes(context: StepContext): void {
  const { availability, executor, leases } = context.state;
  if (!availability.twoNode && Object.keys(availability.lifetimes).length === 0) return;
  const held = Object.values(executor.execution.active)
    .filter(({ agent }) => implementsLease(agent))
    .map(({ resource }) => resource);
  // All addresses are renewed with the first that is due, in one call to the kernel.
  const isDue = held.some((resource) => isRenewalDue(getOwn(availability.lifetimes, resource), context.now.mono));
  const entries = [...new Set([...held, ...Object.keys(availability.lifetimes)])].flatMap((resource) => {
    // An agent that adds the address makes it permanent, and the host learns of it only afterwards.
    if (leases.holder.leased.includes(resource) || resourcesBeingAdded(executor.execution.calls).has(resource))
      return [];
    const current = getOwn(availability.lifetimes, resource);
    if (current && hasExpired(current, context.now.mono)) return [[resource, current] as const];
    if (Object.hasOwn(executor.withdrawnAddresses, resource))
      return [[resource, { kind: "limited", seconds: 0, renewedAt: context.now.mono }] as const];
    return held.includes(resource) ? [[resource, renew(context, resource, current, isDue)] as const] : [];
  });
  const lifetimes = Object.fromEntries(entries);
  if (!deepEqual(lifetimes, availability.lifetimes)) setAvailabilityState(context, { lifetimes });
}

function renew(context: StepContext, resource: ResourceId, current: Lifetime | undefined, isDue: boolean): Lifetime {
  const { state, now, self } = context;
  const watch = getOwn(state.availability.twoNode?.addresses, resource);
  if (!watch || (watch.usage && watch.isPeerPresent === false)) {
    if (current?.kind !== "permanent") context.emit({ kind: "lease", resource, seconds: Infinity });
    return { kind: "permanent" };
  }
  const seconds = Math.ceil((addressLifetimeMs(state) + (state.status.nodes[self]?.restartTimeoutMs ?? 0)) / 1000);
  const isCurrent = current?.kind === "limited" && current.seconds === seconds;
  if (isCurrent && !isDue) return current;
  context.emit({ kind: "lease", resource, seconds });
  return { kind: "limited", seconds, renewedAt: now.mono };
}

function isRenewalDue(lifetime: Lifetime | undefined, now: number): boolean {
  return lifetime?.kind === "limited" && now >= lifetime.renewedAt + RENEWAL_INTERVAL_MS && !hasExpired(lifetime, now);
}

function hasExpired(lifetime: Lifetime, now: number): boolean {
  return lifetime.kind === "limited" && now >= lifetime.renewedAt + lifetime.seconds * 1000;
}

/** Returns the monotonic time of the next renewal after `now`, or Infinity. */
export function renewalDeadline({ availability: { lifetimes } }: NodeState, now: number): number {
  const times = Object.values(lifetimes).map((each) =>
    each.kind === "limited" ? each.renewedAt + RENEWAL_INTERVAL_MS : Infinity,
  );
  return Math.min(...times.filter((time) => time > now));
}

/**
 * Removes the records of addresses that were withdrawn, or expired during a freeze, from a join report. The new DC then
 * probes them.
 */
export function dropEndedLifetimes(
  context: StepContext,
  operations: NodeStatus["operations"],
): NodeStatus["operations"] {
  const entries = Object.entries(context.state.availability.lifetimes);
  const expired = entries.flatMap(([resource, lifetime]) => (hasExpired(lifetime, context.now.mono) ? resource : []));
  const ended = [...expired, ...Object.keys(context.state.executor.withdrawnAddresses)];
  if (ended.length === 0) return operations;
  forgetResources(context, ended);
  setAvailabilityState(context, { lifetimes: Object.fromEntries(entries.filter(([each]) => !ended.includes(each))) });
  return Object.fromEntries(Object.entries(operations).filter(([, { resource }]) => !ended.includes(resource)));
}
