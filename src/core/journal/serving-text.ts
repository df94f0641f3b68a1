/** Why a node has ceased to provide a service, in the words that the log and the history share. */
import { describeOwner } from "../cib/health/provider-reports.js";
import type { EventOf, ServingDoubt, ServingEnd } from "./event.js";

export function describeServingEnd({ reason, resource }: Pick<ServingEnd, "reason" | "resource">): string {
  const texts = {
    stopped: `${resource} stopped`,
    migrated: `${resource} migrated`,
    failed: `${resource} failed`,
    "check-failed": `check ${resource} failed`,
    "lease-ended": `the lease of ${resource} ended`,
    "no-server": `all servers behind ${resource} are down`,
    unreachable: `${resource} does not answer through its address`,
    undelivered: `the provider delivers ${resource} elsewhere`,
    disabled: `${resource} was disabled or deleted`,
  };
  return texts[reason];
}

export function describeServingDoubt({ service, reason }: ServingDoubt): string {
  const texts = {
    "unconfirmed-failure": `the outage of ${service} is not confirmed`,
    "untested-holder": `${service} runs, but probably serves no client`,
    "answered-elsewhere": `the other node, or another host, answers for ${service}`,
  };
  return texts[reason];
}

/** Returns `failing: REASON`, `passing` or `stopped`, which alerts also say of a check. */
export function describeProbeState({ failures: [first, ...others], isProbed }: EventOf<"address-probe">): string {
  if (!first) return isProbed ? "passing" : "stopped";
  return `failing: ${first.reason}${others.length > 0 ? ` (and ${others.length} more)` : ""}`;
}

export function describeProbeEvent(event: EventOf<"address-probe">): string {
  return `address probe of ${event.service} on ${event.node} ${describeProbeState(event)}`;
}

export function describeOwnerEvent({ resource, owner }: EventOf<"address-owner">): string {
  return `the provider delivers ${resource} to ${describeOwner(owner)}`;
}
