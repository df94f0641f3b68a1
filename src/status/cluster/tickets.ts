/** The tickets of a cluster: those with a record in the status, and those that a constraint names. */

import { findTicket, REVOKED_TICKET, type TicketArbitration, type TicketStatus } from "../../core/cib/tickets.js";
import { missingTicketNames } from "../../core/health/forecast/passive-resources.js";
import { formatDuration } from "../../core/model/duration.js";
import { sortedNames } from "../../core/model/names.js";
import type { ClusterState } from "../../core/protocol/client-api.js";

export interface TicketView extends TicketStatus {
  readonly name: string;
}

/** Returns the tickets that have a state or that a constraint names, sorted by name. */
export function ticketViews({ status: { tickets }, revision }: ClusterState): TicketView[] {
  const named = revision.configuration.constraints.flatMap((each) => (each.kind === "ticket" ? [each.ticket] : []));
  const names = sortedNames(new Set([...Object.keys(tickets ?? {}), ...named]));
  return names.map((name) => ({ name, ...(findTicket(tickets, name) ?? REVOKED_TICKET) }));
}

/**
 * Returns a summary of a ticket's arbitration, such as `waiting, 12s left; holder: east`. `now` is in milliseconds
 * since 1970.
 */
export function describeArbitration({ phase, until, holder, target }: TicketArbitration, now: number): string {
  const left =
    until !== undefined && until > now ? `, ${formatDuration(Math.ceil((until - now) / 1000) * 1000)} left` : "";
  const next = target === undefined || target === holder ? "" : `; next: ${target}`;
  return `${phase}${left}${holder === undefined ? "" : `; holder: ${holder}`}${next}`;
}

export function missingTickets(state: ClusterState): TicketView[] {
  const names = missingTicketNames(state);
  return ticketViews(state).filter(({ name }) => names.includes(name));
}
