/** Begins and ends the periods in which this node provides each service, from its own operations, leases and checks. */

import { constraintReferences } from "../../cib/editing/references.js";
import type { EstimatedTime } from "../../cib/health/backend-attributes.js";
import {
  awaitsOwnCheck,
  clientFaults,
  lacksAllServers,
  newServerChange,
  probeFaultsOf,
} from "../../cib/health/node-faults.js";
import { latestRecords, showsRunning } from "../../cib/operations/latest-records.js";
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import { type NodeStatus, type OperationRecord, operationKey } from "../../cib/status.js";
import { PROBE_INTERVAL_MS } from "../../health/probe/tasks.js";
import { untestedDifferences } from "../../health/probe/untested-holder.js";
import { MAX_MIGRATION_PAUSE_MS, type ServingDoubt, type ServingEnd, type ServingPeriod } from "../../journal/event.js";
import { describeServingEnd } from "../../journal/serving-text.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { resourcesNamed } from "../../resources/scheduler/compile/context.js";
import { primitivesIn } from "../../resources/scheduler/resolve/settings.js";
import { findServices, type Service, type ServicePart } from "../../resources/scheduler/services.js";
import { idleView } from "../context/idle-view.js";
import { newestRevision } from "../context/queries.js";
import { alertOnBackends } from "./backend-alerts.js";
import { scheduleReport } from "./report.js";
import type { StepContext } from "./state.js";
import { setServingState } from "./writer.js";

/** A monitor that starts this soon after a signal from the host was triggered by it. */
const SIGNAL_WINDOW_MS: Millis = 1000;
const STARTS = ["start", "migrate_from"];

/** `unknown`: the resource's history has been cleaned up, or it has not been probed, checked or tested yet. */
type PartState =
  | { readonly kind: "up"; readonly since?: number }
  | { readonly kind: "down"; readonly end: ServingEnd }
  | { readonly kind: "unknown" };

export function noteSignalledFault(context: StepContext): void {
  setServingState(context, { signalledAt: context.now.wall });
}

export function updatePeriods(context: StepContext): void {
  const { state, self, now } = context;
  const before = state.serving;
  const revision = newestRevision(state);
  const ownStatus = state.status.nodes[self];
  const { answering } = state.leases;
  const { addresses: providers } = state.providers;
  const isSameNetwork = answering === before.answering && providers === before.providers;
  if (revision === before.revision && ownStatus === before.ownStatus && isSameNetwork) return;
  const isSameConfiguration = revision.configuration === before.revision?.configuration;
  const services = isSameConfiguration ? before.services : (measuredServices(context) ?? before.services);
  setServingState(context, { revision, ownStatus, answering, providers, services });
  if (!isSameConfiguration)
    for (const { id } of before.services) if (!services.some((service) => service.id === id)) retire(context, id);
  if (!ownStatus) return;
  alertOnBackends(context, ownStatus);
  const records = latestRecords(ownStatus);
  const earlierStatus = before.ownStatus ?? ownStatus;
  const running: ResourceId[] = [];
  const doubts: ServingDoubt[] = [];
  for (const service of services) {
    const parts = service.parts.map((part) => {
      const found = partState(context, part, records.get(part.id), ownStatus);
      const change = newServerChange(revision.configuration, earlierStatus, ownStatus, part.id);
      return withServerChange(found, change, now.wall);
    });
    const states = [...checkStates(context, service, ownStatus), ...parts];
    const wasRunning = before.running.includes(service.id);
    const isUp = states.every(({ kind }) => kind === "up" || (kind === "unknown" && wasRunning));
    if (isUp && service.parts.every(({ id }) => getOwn(providers, id)?.wantsProbe !== false)) running.push(service.id);
    const paths = [...probeStates(context, service, ownStatus), ...deliveryStates(context, service, records)];
    const reason = isUp ? doubtAsHolder(context, service, ownStatus) : doubtAsStandby(service, ownStatus);
    if (reason) doubts.push({ service: service.id, reason });
    if (reason === "untested-holder") paths.push({ kind: "unknown" });
    updatePeriod(context, service, [...states, ...paths], ownStatus);
  }
  if (!deepEqual(running, before.running)) setServingState(context, { running });
  if (deepEqual(doubts, before.doubts)) return;
  setServingState(context, { doubts });
  scheduleReport(context);
}

/** Returns why it is unknown whether clients reach a service that runs here, or undefined. */
function doubtAsHolder(
  { state, self }: StepContext,
  { id }: Service,
  status: NodeStatus,
): ServingDoubt["reason"] | undefined {
  const { configuration } = newestRevision(state);
  if (probeFaultsOf(configuration, status, id).some(({ doubt }) => doubt)) return "unconfirmed-failure";
  return untestedDifferences(configuration, state.status, id, self).length > 0 ? "untested-holder" : undefined;
}

/** Returns why the absent node of a pair may provide the service, or undefined. */
function doubtAsStandby({ parts }: Service, { conditions }: NodeStatus): ServingDoubt["reason"] | undefined {
  return parts.some(({ id }) => getOwn(conditions?.addresses, id)?.use === "in-use") ? "answered-elsewhere" : undefined;
}

/** Returns a `down` state for each address that a provider does not deliver here. */
function deliveryStates(
  { state, now }: StepContext,
  { parts }: Service,
  records: ReadonlyMap<ResourceId, OperationRecord>,
): PartState[] {
  return parts.flatMap(({ id: resource }): PartState | [] => {
    if (getOwn(state.providers.reports, resource)?.delivery !== "waiting") return [];
    const reason = records.get(resource)?.operation === "migrate_to" ? "migrated" : "undelivered";
    return { kind: "down", end: { time: now.wall, reason, resource } };
  });
}

/**
 * Returns a `down` state if the address probe finds that the service serves nobody. The service ended with its last
 * port, on average half an interval before the probe noticed that.
 */
function probeStates({ state }: StepContext, { id }: Service, status: NodeStatus): PartState[] {
  const faults = probeFaultsOf(newestRevision(state).configuration, status, id);
  if (!faults.some(({ effect }) => effect === "serves-nobody")) return [];
  const errorMs = PROBE_INTERVAL_MS / 2;
  const time = Math.max(...faults.map(({ since }) => since)) - errorMs;
  return [{ kind: "down", end: { time, errorMs, reason: "unreachable", resource: id } }];
}

/**
 * Returns a `down` state for each failing check, and an `unknown` one for each awaited check. The service ended with
 * the first failed attempt, before `fall` was reached.
 */
function checkStates({ state, now }: StepContext, { parts }: Service, status: NodeStatus): PartState[] {
  const { configuration } = newestRevision(state);
  const failing = clientFaults(configuration, status, parts).filter(({ kind }) => kind === "check");
  const awaited = parts.filter(({ id }) => awaitsOwnCheck(configuration, status, id));
  return [
    ...failing.map(
      ({ resource, since: time = now.wall }): PartState => ({
        kind: "down",
        end: { time, reason: "check-failed", resource },
      }),
    ),
    ...awaited.map((): PartState => ({ kind: "unknown" })),
  ];
}

/**
 * Returns the services whose outages are recorded. A service that depends on a ticket may run at another site, so this
 * cluster cannot tell whether it is down.
 */
function measuredServices(context: StepContext): Service[] | undefined {
  const compileContext = idleView(context);
  if (!compileContext) return undefined;
  const ticketed = compileContext.input.configuration.constraints
    .flatMap((constraint) => (constraint.kind === "ticket" ? constraintReferences(constraint) : []))
    .flatMap((id) => resourcesNamed(compileContext, id).flatMap(primitivesIn));
  return findServices(compileContext).filter(
    ({ kind, parts }) => kind !== "background" && !ticketed.some(({ id }) => parts.some((part) => part.id === id)),
  );
}

/**
 * Ends the period of a service that is no longer meant to run. The DC adds an empty period, which ends an outage of a
 * service that no node provides.
 */
function retire(context: StepContext, service: ResourceId): void {
  const time = context.now.wall;
  const open = findOpenPeriod(context, service);
  if (!open && !context.state.dc) return;
  const period = open ?? { service, since: time, isLeased: false, wasFound: false };
  replacePeriod(context, open, { ...period, end: { time, reason: "disabled", resource: service } });
}

function updatePeriod(
  context: StepContext,
  { id, parts }: Service,
  states: readonly PartState[],
  { operations }: NodeStatus,
): void {
  const open = findOpenPeriod(context, id);
  const down = states.find((part) => part.kind === "down");
  if (open && down) {
    logServiceEnd(context, id, down.end);
    // A start in the future shows that the clock has been set back.
    const time = open.since > context.now.wall ? down.end.time : Math.max(open.since, down.end.time);
    replacePeriod(context, open, { ...open, end: { ...down.end, time } });
  } else if (!open && states.every((part) => part.kind === "up")) {
    const isLeased = parts.some((part) => context.state.leases.holder.leased.includes(part.id));
    const starts = parts.flatMap((part) =>
      STARTS.flatMap((operation) => operations[operationKey(part.id, operation, 0)] ?? []),
    );
    const origin = { wasFound: starts.length === 0, ...(arrivedByMigration(starts) && { wasMigrated: true }) };
    const since = Math.min(context.now.wall, ...states.flatMap((part) => part.since ?? []));
    context.trace("info", "local.service-up", { service: id }, `service ${id} is up on this node`);
    replacePeriod(context, undefined, { service: id, since, isLeased, ...origin });
  }
}

/**
 * Returns whether the parts that started last came with their connections. A replica of a clone was there before them.
 */
function arrivedByMigration(starts: readonly OperationRecord[]): boolean {
  const sorted = starts.toSorted((a, b) => a.callId - b.callId);
  const latest = [...new Map(sorted.map((record) => [record.resource, record])).values()];
  const migrations = latest.filter(({ operation }) => operation === "migrate_from");
  return sorted.at(-1)?.operation === "migrate_from" && migrations.every(keptConnections);
}

/**
 * Returns whether the record is of a migration that kept the connections. An agent that falls back to a plain move
 * succeeds, but gives an exit reason (docs/internals/handover.md).
 */
function keptConnections({ operation, exitReason }: OperationRecord): boolean {
  return (operation === "migrate_to" || operation === "migrate_from") && !exitReason;
}

/**
 * Logs that a service is down on this node, unless that is logged elsewhere. The executor logs a stop or a migration,
 * and the lease subsystem the end of a lease.
 */
function logServiceEnd(context: StepContext, service: ResourceId, end: ServingEnd): void {
  if (end.reason === "stopped" || end.reason === "migrated" || end.reason === "lease-ended") return;
  const text = `service ${service} is down on this node: ${describeServingEnd(end)}`;
  context.trace("warn", "local.service-down", { service, reason: end.reason }, text);
}

function findOpenPeriod({ state }: StepContext, id: ResourceId): ServingPeriod | undefined {
  return state.serving.periods.find(({ service, end }) => service === id && end === undefined);
}

function replacePeriod(context: StepContext, old: ServingPeriod | undefined, period: ServingPeriod): void {
  setServingState(context, { periods: [...context.state.serving.periods.filter((each) => each !== old), period] });
  // The target reports first, or the journal would show an outage between the two reports.
  scheduleReport(context, period.end?.reason === "migrated" ? MAX_MIGRATION_PAUSE_MS : 0);
}

function partState(
  context: StepContext,
  { id, mustBePromoted }: ServicePart,
  record: OperationRecord | undefined,
  ownStatus: NodeStatus,
): PartState {
  const { state, now } = context;
  const down = (reason: ServingEnd["reason"], time = now.wall) =>
    ({ kind: "down", end: { time, reason, resource: id } }) as const;
  if (record && isFailedOperation(record))
    return { kind: "down", end: { ...estimateFailureTime(context, record), reason: "failed", resource: id } };
  if (record && !showsRunning(record, mustBePromoted)) return down(keptConnections(record) ? "migrated" : "stopped");
  if (state.leases.holder.leased.includes(id) && !state.serving.answering.includes(id)) {
    const silentSince = getOwn(state.leases.silentSince, id) ?? now.mono;
    return down("lease-ended", now.wall - (now.mono - silentSince));
  }
  if (lacksAllServers(newestRevision(state).configuration, ownStatus, id)) return down("no-server");
  return { kind: record ? "up" : "unknown" };
}

/**
 * Returns the part's state, dated to the change of its servers. The proxy's health checks and its monitor both take
 * time, so the proxy's own estimate replaces the current time.
 */
function withServerChange(part: PartState, change: EstimatedTime | undefined, now: number): PartState {
  if (!change || change.time > now) return part;
  if (part.kind === "up") return { kind: "up", since: change.time };
  return part.kind === "down" && part.end.reason === "no-server" ? { ...part, end: { ...part.end, ...change } } : part;
}

/**
 * Returns when a failure probably began, and the margin of error. A fault that only a recurring monitor has noticed
 * began half an interval before that monitor, on average.
 */
function estimateFailureTime(
  { state }: StepContext,
  { lastRcChange, execMs, interval }: OperationRecord,
): Pick<ServingEnd, "time" | "errorMs"> {
  const startedAt = lastRcChange - execMs;
  const { signalledAt } = state.serving;
  if (Math.abs(startedAt - signalledAt) <= SIGNAL_WINDOW_MS) return { time: signalledAt };
  return { time: startedAt - interval / 2, errorMs: interval / 2 };
}
