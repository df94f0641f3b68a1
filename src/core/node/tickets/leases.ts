/**
 * Shares the leases of automatic tickets within the site, so that a new DC can continue them without an interruption.
 *
 * A lease travels as its remaining time, which the receiver counts from a moment before it was measured: a member from
 * sending its query, and a new DC from the start of its view. No delay can therefore extend a lease.
 */
import { findTicket } from "../../cib/tickets.js";
import { actingView } from "../../cluster/membership/membership.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { mapValues } from "../../model/records.js";
import type { MessageOf, RemainingTicketLeases } from "../../protocol/peer-messages.js";
import { pollIntervalMs } from "../../resources/tickets/timing.js";
import type { NodeState, StepContext, TicketLease } from "./state.js";
import { setTicketsState } from "./writer.js";

/** A query can be lost, and a member that knows no lease resets itself after the stop time (self-reset.ts). */
const MAX_QUERY_INTERVAL_MS: Millis = 1000;

export function remainingTicketLeases({ state, now }: StepContext): RemainingTicketLeases {
  return mapValues(state.tickets.leases, ({ nonce, until }) => ({ nonce, remainingMs: until - now.mono }));
}

/** Keeps whichever lease of the ticket ends last. */
export function recordLease(context: StepContext, ticket: string, lease: TicketLease): void {
  const { leases } = context.state.tickets;
  const known = findTicket(leases, ticket);
  if (!known || lease.until > known.until) setTicketsState(context, { leases: { ...leases, [ticket]: lease } });
}

/**
 * Records the ticket leases that another node has reported. `since` is a monotonic time before the sender measured the
 * leases.
 */
export function mergeLeases(context: StepContext, leases: RemainingTicketLeases, since: number): void {
  for (const [ticket, { nonce, remainingMs }] of Object.entries(leases))
    recordLease(context, ticket, { nonce, until: since + remainingMs });
}

export function answerLeaseQuery(
  context: StepContext,
  from: NodeName,
  { view, sentAt }: MessageOf<"fetch-ticket-leases">,
): void {
  context.send([from], { kind: "ticket-leases", view, sentAt, leases: remainingTicketLeases(context) });
}

/** Asks the DC for the leases at least twice per renewal. */
export function queryLeases(context: StepContext): void {
  const { state, now } = context;
  const view = actingView(state.membership);
  if (!view || now.mono < leaseQueryDeadline(state)) return;
  const intervalMs = Math.min(MAX_QUERY_INTERVAL_MS, pollIntervalMs(shortestGrantedLeaseMs(state)) / 2);
  setTicketsState(context, { nextQueryAt: now.mono + intervalMs });
  context.send([view.id.node], { kind: "fetch-ticket-leases", view: view.id, sentAt: now.mono });
}

/**
 * Returns the monotonic time of the next query for ticket leases. It is Infinity unless this node is a member, but not
 * the DC, of a site that holds an automatic ticket.
 */
export function leaseQueryDeadline(state: NodeState): number {
  const isNeeded = !state.dc && actingView(state.membership) && Number.isFinite(shortestGrantedLeaseMs(state));
  return isNeeded ? state.tickets.nextQueryAt : Number.POSITIVE_INFINITY;
}

function shortestGrantedLeaseMs({ membershipConfig, status }: NodeState): number {
  const granted = Object.entries(membershipConfig.tickets ?? {}).filter(
    ([ticket]) => findTicket(status.tickets, ticket)?.granted,
  );
  return Math.min(...granted.map(([, { leaseMs }]) => leaseMs));
}

/**
 * Returns whether the site has just lost an automatic ticket, and may be unable to tell the other sites what still runs
 * here.
 */
export function isEvacuating({ tickets, status }: NodeState, now: number): boolean {
  return Object.entries(tickets.leases).some(([ticket, { until }]) => {
    const { problem, waitMs = 0 } = findTicket(status.tickets, ticket)?.arbitration ?? {};
    return problem !== undefined && now >= until && now < until + waitMs;
  });
}
