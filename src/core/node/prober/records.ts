/**
 * The address probe's entries in the journal. The journal is on every node's disk, so it also remembers which ports have
 * answered, across moves and restarts of the whole cluster. A revision would get in the way of the administrator's changes.
 */

import { includesPort, type ProbeFailure } from "../../cib/health/probe-results.js";
import type { ProbePlan } from "../../health/probe/plan.js";
import { resultOf, type Tracker } from "../../health/probe/tracker.js";
import { KEPT_ENTRIES } from "../../journal/entries.js";
import type { JournalEntry } from "../../journal/entry.js";
import type { EventOf } from "../../journal/event.js";
import { describeProbeEvent } from "../../journal/serving-text.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { ResourceId } from "../../model/names.js";
import { getOwn, memoize } from "../../model/records.js";
import { recordLocalEvent } from "../journal/replication.js";
import type { StepContext } from "./state.js";

/** Returns the few entries that concern the probe, which each service searches in each round. The newest has age 1. */
const probeEntries = memoize((entries: readonly JournalEntry[]) => {
  const found: { readonly event: JournalEntry["event"]; readonly age: number }[] = [];
  entries.forEach(({ event }, index) => {
    if (event.kind === "probed-ports" || event.kind === "address-probe" || (event.kind === "revision" && event.deleted))
      found.push({ event, age: entries.length - index });
  });
  return found;
});

/** Returns the last record of the ports that have answered, unless the service has been deleted since. */
export function recordedPorts(
  { state }: StepContext,
  plan: ProbePlan,
  maxAge = KEPT_ENTRIES,
): EventOf<"probed-ports"> | undefined {
  const { entries, notes } = state.journal;
  const last = [...probeEntries(entries).filter(({ age }) => age <= maxAge), ...notes].findLast(({ event }) => {
    if (event.kind === "probed-ports") return event.service === plan.service;
    return (
      event.kind === "revision" &&
      !event.orphaned &&
      plan.addresses.some(({ resource }) => event.deleted?.includes(resource))
    );
  })?.event;
  return last?.kind === "probed-ports" ? last : undefined;
}

/** Returns the failures that this node has recorded, unless they have ended. */
export function recordedFailures(context: StepContext, service: ResourceId): readonly ProbeFailure[] {
  const last = lastEvent(context, service);
  return last?.node === context.self ? last.failures : [];
}

/** Records what a round has changed. The ports are recorded again before the journal drops their entry. */
export function recordRound(context: StepContext, tracker: Tracker): void {
  const { plan, learned: ports } = tracker;
  const { service, digest } = plan;
  const recorded = recordedPorts(context, plan, KEPT_ENTRIES / 2);
  const known = recorded?.digest === digest ? recorded.ports : [];
  if (tracker.search.kind !== "redefined" && !ports.every((port) => includesPort(known, port)))
    recordLocalEvent(context, { kind: "probed-ports", service, digest, ports });
  // No port can answer before a provider has switched.
  if (plan.addresses.some(({ resource }) => getOwn(context.state.providers.reports, resource)?.delivery === "waiting"))
    return;
  const { failures, isProbed } = resultOf(tracker);
  if (!deepEqual(failures, lastEvent(context, service)?.failures ?? []))
    record(context, { kind: "address-probe", service, node: context.self, failures, isProbed });
}

/** Records that this node no longer probes a service that had failures. */
export function recordEnd(context: StepContext, service: ResourceId): void {
  record(context, { kind: "address-probe", service, node: context.self, failures: [], isProbed: false });
}

function record(context: StepContext, event: EventOf<"address-probe">): void {
  const causes = event.failures.map(({ cause }) => cause);
  context.trace(
    causes.length > 0 ? "warn" : "info",
    "local.address-probe",
    { service: event.service, causes },
    describeProbeEvent(event),
  );
  recordLocalEvent(context, event);
}

/** Returns the service's latest address probe event, which may still be on its way to the DC. */
function lastEvent({ state, entries: unsent }: StepContext, service: ResourceId): EventOf<"address-probe"> | undefined {
  const { entries, notes } = state.journal;
  const last = [...probeEntries(entries), ...unsent, ...notes].findLast(
    ({ event }) => event.kind === "address-probe" && event.service === service,
  )?.event;
  return last?.kind === "address-probe" ? last : undefined;
}
