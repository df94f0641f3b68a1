/**
 * The providers' entries in the journal. The journal is on every node's disk, so it also remembers the ids of absent nodes
 * and the last owner, across restarts of the whole cluster.
 */

import type { Values } from "../../cib/configuration.js";
import { type Owner, providerReport, type Sighting } from "../../cib/health/provider-reports.js";
import { KEPT_ENTRIES } from "../../journal/entries.js";
import type { JournalEntry } from "../../journal/entry.js";
import type { EventOf, JournalEvent } from "../../journal/event.js";
import { describeOwnerEvent } from "../../journal/serving-text.js";
import { deepEqual } from "../../model/deep-equal.js";
import { sortedKeys } from "../../model/names.js";
import { getOwn, memoize } from "../../model/records.js";
import { recordLocalEvent } from "../journal/replication.js";
import type { ProviderTarget, StepContext } from "./state.js";

const KINDS = ["address-owner", "provider-servers", "probed-ports"] as const;

/** Returns the few entries that each address searches in each step. The newest has age 1. */
const relevantEntries = memoize((entries: readonly JournalEntry[]) =>
  entries.flatMap(({ event }, index) =>
    KINDS.some((kind) => kind === event.kind) ? { event, age: entries.length - index } : [],
  ),
);

/** Returns the latest matching event, which may still be on its way to the DC. */
function lastEvent<Kind extends (typeof KINDS)[number]>(
  { state, entries: unsent }: StepContext,
  kind: Kind,
  matches: (event: EventOf<Kind>) => boolean,
  maxAge = KEPT_ENTRIES,
): EventOf<Kind> | undefined {
  const { entries, notes } = state.journal;
  const isOfKind = (event: JournalEvent): event is EventOf<Kind> => event.kind === kind;
  return [...relevantEntries(entries).filter(({ age }) => age <= maxAge), ...unsent, ...notes]
    .map(({ event }) => event)
    .filter(isOfKind)
    .findLast(matches);
}

/** Returns the last owner on record, as a sighting that any live one supersedes. */
export function recordedSighting(context: StepContext, { resource, driver }: ProviderTarget): Sighting | undefined {
  const event = lastEvent(context, "address-owner", (each) => each.resource === resource);
  return event && deepEqual(event.addresses, driver.addresses) ? { owner: event.owner, sequence: 0 } : undefined;
}

export function recordOwner(context: StepContext, target: ProviderTarget, owner: Owner): void {
  if (deepEqual(recordedSighting(context, target)?.owner, owner)) return;
  const { resource, driver } = target;
  const event = { kind: "address-owner", resource, addresses: driver.addresses, owner } as const;
  const where = owner.kind === "node" ? owner.node : owner.kind;
  context.trace("info", "provider.owner", { resource, owner: where }, describeOwnerEvent(event));
  recordLocalEvent(context, event);
}

function recordedServers(context: StepContext, { resource, driver }: ProviderTarget, maxAge?: number): Values {
  const event = lastEvent(context, "provider-servers", (each) => each.resource === resource, maxAge);
  return event?.provider === driver.provider ? event.servers : {};
}

/** Returns the id at the provider of each configured node, as far as a node has reported it now or earlier. */
export function knownServers(context: StepContext, target: ProviderTarget): Values {
  const { nodeIds, status } = context.state;
  const recorded = recordedServers(context, target);
  const entries = sortedKeys(nodeIds).flatMap((node) => {
    const server = providerReport(status.nodes[node], target.resource)?.server ?? getOwn(recorded, node);
    return server === undefined ? [] : [[node, server] as const];
  });
  return Object.fromEntries(entries);
}

/** Records the ids when they change, and again before the journal drops their entry. Only the DC does that. */
export function recordServers(context: StepContext, target: ProviderTarget, servers: Values): void {
  if (context.state.dc?.phase !== "ready" || !context.state.journal.sync.done) return;
  if (deepEqual(recordedServers(context, target, KEPT_ENTRIES / 2), servers)) return;
  const { resource, driver } = target;
  recordLocalEvent(context, { kind: "provider-servers", resource, provider: driver.provider, servers });
}

/** Returns the TCP ports on which clients are known to reach the address. */
export function clientPorts(context: StepContext, { service, ports }: ProviderTarget): number[] {
  const probed = lastEvent(context, "probed-ports", (each) => each.service === service)?.ports ?? [];
  return [...new Set([...ports, ...probed.flatMap(({ port, protocol }) => (protocol === "udp" ? [] : port))])];
}
