/** Describes this site to the arbitration of a ticket. DC only, except for `examine`. */

import type { Configuration } from "../../cib/configuration.js";
import type { TicketOptions } from "../../cib/membership/membership-config.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { findTicket } from "../../cib/tickets.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { viewKey } from "../../model/view-id.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import { leaseInput, type ScheduleInput } from "../../resources/scheduler/input.js";
import { type DependentsReport, examineDependents } from "../../resources/tickets/dependents.js";
import type { Guarantee } from "../../resources/tickets/records.js";
import type { Dependents, Site } from "../../resources/tickets/state.js";
import { waitingTimeMs } from "../../resources/tickets/timing.js";
import { isQuorate, newestRevision } from "../context/queries.js";
import { currentSchedulerInput } from "../controller/scheduler-input.js";
import type { Examination, NodeState, StepContext } from "./state.js";
import { setTicketsState } from "./writer.js";

const SCHEDULER_FAILS: DependentsReport = {
  stopMs: 0,
  misconfiguration: undefined,
  suspension: "the scheduler fails",
  fencingGap: undefined,
  obstacle: undefined,
  activity: "unknown",
  activeOn: [],
  failedStopOn: [],
  unclean: [],
};

/** Examines the dependents of a ticket under `configuration`, or under the current one. Costs a scheduler view. */
export function examine(context: StepContext, ticket: string, configuration?: Configuration): DependentsReport {
  const { timing, status, fileTokenMs } = context.state;
  const current = context.state.dc?.phase === "ready" ? currentSchedulerInput(context) : replicaSnapshot(context);
  const snapshot = { ...current, ...(configuration && { configuration }) };
  const view = tryView(snapshot);
  if (!view) return SCHEDULER_FAILS;
  return examineDependents({ ...view, input: snapshot }, ticket, {
    tokenMs: Math.max(timing.maxMs, clusterProperty(snapshot.configuration, "timing") ?? fileTokenMs),
    watchdogMs: Math.max(0, ...Object.values(status.nodes).map(({ watchdogMs = 0 }) => watchdogMs)),
  });
}

/** Returns the cluster as this node last saw it. */
function replicaSnapshot({ state, self, now }: StepContext): ScheduleInput {
  const { status, nodeIds, membershipConfig } = state;
  const { configuration, previousMembership } = newestRevision(state);
  const quorate = isQuorate(state);
  return {
    configuration,
    status,
    nodeIds,
    quorate,
    ...leaseInput(status, membershipConfig, previousMembership),
    dc: self,
    now: now.wall,
  };
}

/** Returns the longest time for which a daemon that has announced a restart may be away; 0 if there is none. */
export function announcedRestartMs({ status }: NodeState): Millis {
  return Math.max(0, ...Object.values(status.nodes).map(({ restartTimeoutMs = 0 }) => restartTimeoutMs));
}

/**
 * Returns how long another site must wait before it takes the ticket, and what blocks that takeover, if anything.
 * `restartMs` is the time for which a daemon that is about to restart could not stop anything.
 */
export function guaranteeFor(
  context: StepContext,
  { stopMs, misconfiguration, suspension, fencingGap, unclean }: DependentsReport,
  { leaseMs }: TicketOptions,
  restartMs: Millis = 0,
): Guarantee {
  const { state } = context;
  const schedulerFailure = state.status.schedulerError === undefined ? undefined : SCHEDULER_FAILS.suspension;
  const unfenced = unclean.find(({ node, hasDependents }) => hasDependents && isUnfenceable(context, node));
  const blocked =
    misconfiguration ??
    suspension ??
    schedulerFailure ??
    fencingGap ??
    (unfenced && `${unfenced.node} cannot be fenced`);
  const waitMs = waitingTimeMs(leaseMs, stopMs + Math.max(restartMs, announcedRestartMs(state)));
  return { waitMs, ...(blocked !== undefined && { blocked }) };
}

function isUnfenceable({ state: { status }, dc, self }: StepContext, node: NodeName): boolean {
  if (node === self && dc.view.members.length === 1) return true;
  return status.fencing.findLast(({ target, state }) => target === node && state !== "pending")?.state === "failed";
}

/** Rules can depend on the time, so even an idle cluster is examined again after this long. */
const EXAMINATION_LIFETIME_MS: Millis = 60_000;

/** Returns the current examination, which is repeated only if its inputs have changed. */
export function currentExamination(context: StepContext, ticket: string): DependentsReport {
  const { state, dc, now } = context;
  const inputs = [dc.replication.revision, state.status.nodes, state.status.leases, state.timing];
  const known = findTicket(state.tickets.examinations, ticket);
  const isValid = known && now.mono < known.until && inputs.every((input, index) => input === known.inputs[index]);
  if (isValid) return known.report;
  const examination: Examination = {
    report: examine(context, ticket),
    inputs,
    until: now.mono + EXAMINATION_LIFETIME_MS,
  };
  setTicketsState(context, { examinations: { ...state.tickets.examinations, [ticket]: examination } });
  return examination.report;
}

/** Returns the site as of its last examination, which is recent enough for display, but not for a decision. */
export function lastKnownSite(context: StepContext, ticket: string, options: TicketOptions): Site {
  const report = findTicket(context.state.tickets.examinations, ticket)?.report ?? currentExamination(context, ticket);
  return describeSite(context, ticket, options, report);
}

export function currentSite(context: StepContext, ticket: string, options: TicketOptions): Site {
  return describeSite(context, ticket, options, currentExamination(context, ticket));
}

function describeSite(context: StepContext, ticket: string, options: TicketOptions, report: DependentsReport): Site {
  const { state, dc, now } = context;
  const clusterId = state.membershipConfig.etcd?.clusterId ?? "";
  const { obstacle, activity } = report;
  const dependents: Dependents = { guarantee: guaranteeFor(context, report, options), obstacle, activity };
  const hasAllNodes = Object.keys(state.nodeIds).every((node) => dc.reports[node]);
  return {
    name: state.settings.cluster,
    clusterId,
    ticket,
    options,
    // The wall clock tells apart the views of a cluster that has lost its disks.
    freshNonce: [clusterId, viewKey(dc.view.id), state.nextCorrelationId, Math.floor(now.wall)].join("/"),
    standby: findTicket(state.status.tickets, ticket)?.standby ?? false,
    mayRelease:
      report.unclean.length === 0 && (hasAllNodes || now.mono >= dc.installedAt + waitingTimeMs(options.leaseMs, 0)),
    isReplicated: Object.keys(dc.replication.pendingBroadcasts).length === 0,
    dependents,
  };
}
