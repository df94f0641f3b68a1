/**
 * Runs the arbitration of each automatic ticket (core/resources/tickets) on the DC, and grants or revokes the ticket to match.
 *
 * Never: the scheduler of a new view sees a grant whose lease no member knows to be running.
 * Never: a DC without quorum renews a lease. It keeps the grant until the lease ends, in case quorum returns.
 */
import type { TicketOptions } from "../../cib/membership/membership-config.js";
import { findTicket, REVOKED_TICKET, type TicketArbitration, type TicketStatus } from "../../cib/tickets.js";
import type { EtcdResult } from "../../cluster/etcd/messages.js";
import { actingView } from "../../cluster/membership/membership.js";
import { deepEqual } from "../../model/deep-equal.js";
import { formatDuration, type Millis } from "../../model/duration.js";
import { sameViewId } from "../../model/view-id.js";
import {
  expireTenure,
  handleResult,
  isGranted,
  poll,
  pollDeadline,
  requestTimeoutMs,
  suspend,
} from "../../resources/tickets/arbitration.js";
import { describeArbitration } from "../../resources/tickets/report.js";
import {
  type Arbitration,
  type ArbitrationStep,
  INITIAL_ARBITRATION,
  type Tenure,
} from "../../resources/tickets/state.js";
import { isQuorate } from "../context/queries.js";
import { setTicket } from "../controller/tickets.js";
import { findEtcdObstacle, sendEtcdRequest } from "../etcd/connection.js";
import { leaseQueryDeadline, mergeLeases, queryLeases, recordLease } from "./leases.js";
import { resetIfStopFailed, resetIfStopOverdue, stopCheckDeadline } from "./self-reset.js";
import { currentSite, lastKnownSite } from "./site.js";
import { INITIAL_TICKETS_STATE, type NodeState, type StepContext } from "./state.js";
import { setTicketsState } from "./writer.js";

/** The displayed end of a wait is derived from two clocks, and is not replicated again for a smaller difference. */
const DISPLAY_TOLERANCE_MS: Millis = 1000;

/**
 * Advances the automatic tickets on the DC, queries their leases on a member, and checks for overdue stops. Called in
 * every reconciliation pass, before the scheduler may run.
 */
export function maintainTickets(context: StepContext): void {
  const { state } = context;
  if (!state.membershipConfig.tickets && !state.status.tickets && stopCheckDeadline(state) > context.now.mono) return;
  if (state.dc?.phase === "ready") {
    dropRemovedTickets(context);
    if (!sameViewId(state.tickets.view, state.dc.view.id)) continueFromEarlierView(context);
    for (const [ticket, options] of automaticTickets(state)) advance(context, ticket, options);
  } else if (!state.dc && actingView(state.membership)) {
    const { arbitrations, requests, examinations, view } = INITIAL_TICKETS_STATE;
    if (state.tickets.view) setTicketsState(context, { arbitrations, requests, examinations, view });
    queryLeases(context);
  }
  resetIfStopOverdue(context);
}

export function automaticTickets({ membershipConfig }: NodeState): readonly [string, TicketOptions][] {
  return Object.entries(membershipConfig.tickets ?? {});
}

export function arbitrationOf({ tickets }: NodeState, ticket: string): Arbitration {
  return findTicket(tickets.arbitrations, ticket) ?? INITIAL_ARBITRATION;
}

export function storeArbitration(context: StepContext, ticket: string, arbitration: Arbitration): void {
  const { arbitrations } = context.state.tickets;
  if (arbitration !== findTicket(arbitrations, ticket))
    setTicketsState(context, { arbitrations: { ...arbitrations, [ticket]: arbitration } });
}

/**
 * Revokes the automatic tickets that are no longer configured. The record stays in etcd, so that another site waits as
 * it would for a lost one.
 */
function dropRemovedTickets(context: StepContext): void {
  const { state } = context;
  for (const [ticket, { arbitration, ...status }] of Object.entries(state.status.tickets ?? {})) {
    if (!arbitration || findTicket(state.membershipConfig.tickets, ticket)) continue;
    const { [ticket]: _removed, ...arbitrations } = state.tickets.arbitrations;
    setTicketsState(context, { arbitrations });
    setTicket(context, ticket, { ...status, granted: false });
  }
}

function continueFromEarlierView(context: StepContext): void {
  const { state, dc } = context;
  for (const { ticketLeases = {} } of Object.values(dc.reports)) mergeLeases(context, ticketLeases, dc.installedAt);
  const arbitrations = automaticTickets(state).map(([ticket]) => {
    const own = suspend(arbitrationOf(state, ticket));
    const isWaiting = own.tenure?.phase.kind === "waiting" || own.tenure?.phase.kind === "acquiring";
    const tenure = inheritedTenure(state, ticket) ?? (isWaiting ? own.tenure : undefined);
    return [ticket, { ...own, tenure, nextPollAt: context.now.mono }] as const;
  });
  setTicketsState(context, { arbitrations: Object.fromEntries(arbitrations), view: dc.view.id });
}

/**
 * Returns the tenure that a new DC continues, if any. The status says whether the site still has its tenure, and the
 * lease says for how long.
 */
function inheritedTenure({ status, tickets }: NodeState, ticket: string): Tenure | undefined {
  const { granted, arbitration } = findTicket(status.tickets, ticket) ?? {};
  const lease = findTicket(tickets.leases, ticket);
  if (!lease || !arbitration) return undefined;
  const { phase, target: to } = arbitration;
  if (phase === "releasing" && to !== undefined)
    return { ...lease, phase: { kind: "releasing", to, revoked: !granted }, unsettled: true };
  return granted ? { ...lease, phase: { kind: "holding" }, unsettled: true } : undefined;
}

/** Returns why the DC must not talk to etcd, or undefined. */
export function findOutage(state: NodeState): string | undefined {
  return isQuorate(state) ? findEtcdObstacle(state) : "this partition has no quorum";
}

function advance(context: StepContext, ticket: string, options: TicketOptions): void {
  const { state, now } = context;
  const arbitration = expireTenure(arbitrationOf(state, ticket), now.mono);
  const mayPoll = findOutage(state) === undefined;
  apply(
    context,
    ticket,
    options,
    mayPoll ? poll(arbitration, ticket, options.leaseMs, now.mono) : { state: suspend(arbitration) },
  );
  if (!isGranted(arbitration)) resetIfStopFailed(context, ticket);
}

/** Handles etcd's answer to a ticket request, unless it belongs to another subsystem or the request was abandoned. */
export function handleTicketResult(context: StepContext, correlationId: number, result: EtcdResult): void {
  const { state, now } = context;
  const found = automaticTickets(state).find(
    ([ticket]) => findTicket(state.tickets.requests, ticket) === correlationId,
  );
  const isCurrentDc = state.dc?.phase === "ready" && sameViewId(state.tickets.view, state.dc.view.id);
  if (!found || !isCurrentDc || findOutage(state) !== undefined) return;
  const [ticket, options] = found;
  const site = currentSite(context, ticket, options);
  apply(context, ticket, options, handleResult(arbitrationOf(state, ticket), result, site, now.mono));
}

function apply(context: StepContext, ticket: string, options: TicketOptions, step: ArbitrationStep): void {
  const phaseBefore = arbitrationOf(context.state, ticket).tenure?.phase.kind;
  storeArbitration(context, ticket, step.state);
  if (step.request) {
    const correlationId = sendEtcdRequest(context, step.request, requestTimeoutMs(options.leaseMs));
    setTicketsState(context, { requests: { ...context.state.tickets.requests, [ticket]: correlationId } });
  }
  const { tenure } = step.state;
  const phase = tenure?.phase.kind;
  if (tenure && phase !== "acquiring" && phase !== "waiting")
    recordLease(context, ticket, { nonce: tenure.nonce, until: tenure.until });
  // A release needs a round of acknowledgements that begins after the stop, even if the status is unchanged.
  publish(context, ticket, options, phase === "stopped" && phaseBefore !== "stopped");
}

function publish(context: StepContext, ticket: string, options: TicketOptions, mustBroadcast: boolean): void {
  const { state, now } = context;
  const before: TicketStatus = findTicket(state.status.tickets, ticket) ?? REVOKED_TICKET;
  const current = arbitrationOf(state, ticket);
  const phase = current.tenure?.phase.kind;
  const granted = phase === "holding" || (phase === "releasing" && before.granted);
  const arbitration = describeArbitration(current, lastKnownSite(context, ticket, options), findOutage(state), now);
  if (!mustBroadcast && granted === before.granted && isSameDisplay(before.arbitration, arbitration)) return;
  logChanges(context, ticket, before.arbitration, arbitration);
  setTicket(context, ticket, { ...before, granted, arbitration });
}

function isSameDisplay(before: TicketArbitration | undefined, after: TicketArbitration): boolean {
  const isNear = Math.abs((before?.until ?? 0) - (after.until ?? 0)) < DISPLAY_TOLERANCE_MS;
  return isNear && deepEqual({ ...before, until: 0 }, { ...after, until: 0 });
}

function logChanges(
  context: StepContext,
  ticket: string,
  before: TicketArbitration | undefined,
  after: TicketArbitration,
): void {
  const { phase, problem, target, until, waitMs = 0 } = after;
  const prefix = `ticket ${ticket}:`;
  if (problem !== undefined && problem !== before?.problem)
    context.trace("warn", "ticket.problem", { ticket }, `${prefix} ${problem}`);
  if (until !== undefined && before?.until === undefined) {
    const text = `${prefix} recorded for this site; waiting ${formatDuration(waitMs)} for any previous holder to stop`;
    context.trace("info", "ticket.waiting", { ticket, waitMs }, text);
  }
  if (phase === "releasing" && before?.phase !== phase)
    context.trace(
      "info",
      "ticket.switchover",
      { ticket, target },
      `${prefix} stopping resources for a switchover to ${target}`,
    );
  if (before?.phase === "holding" && (phase === "idle" || phase === "waiting"))
    context.trace(
      "error",
      "ticket.lost",
      { ticket },
      `${prefix} lost: ${problem ?? "its lease has ended, or its record in etcd was replaced"}`,
    );
}

/** Returns the monotonic time at which `maintainTickets` has work to do, or Infinity. */
export function ticketsDeadline(state: NodeState): number {
  return Math.min(arbitrationDeadline(state), stopCheckDeadline(state));
}

function arbitrationDeadline(state: NodeState): number {
  if (!state.membershipConfig.tickets) return Number.POSITIVE_INFINITY;
  if (state.dc?.phase !== "ready") return leaseQueryDeadline(state);
  const mayPoll = findOutage(state) === undefined;
  const deadlines = automaticTickets(state).flatMap(([ticket]) => {
    const arbitration = arbitrationOf(state, ticket);
    return [...(arbitration.tenure ? [arbitration.tenure.until] : []), ...(mayPoll ? [pollDeadline(arbitration)] : [])];
  });
  return Math.min(...deadlines);
}
