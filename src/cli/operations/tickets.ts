/** Ticket operations that `crm_ticket` and `crm site ticket` share. */
import { changesGrant, type TicketChange } from "../../core/cib/tickets.js";
import { parseBoolean } from "../../core/model/boolean.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { type TicketView, ticketViews } from "../../status/cluster/tickets.js";
import { noSuchObject } from "../common/command-error.js";
import type { Session } from "./session.js";

/** Throws CommandError if the ticket has neither a record nor a constraint. */
export function requireTicket(state: ClusterState, name: string): TicketView {
  const ticket = ticketViews(state).find((each) => each.name === name);
  if (!ticket) throw noSuchObject(`No such ticket '${name}'`);
  return ticket;
}

/**
 * Returns the risk that the user must accept before this change, or undefined if it neither grants nor revokes the
 * ticket.
 */
export function describeTicketRisk(change: TicketChange): string | undefined {
  if (!changesGrant(change)) return undefined;
  const { ticket, set } = change;
  return parseBoolean(set.granted ?? "")
    ? `nothing verifies that ticket ${ticket} is revoked, and its resources are stopped, at the other sites`
    : `revoking ticket ${ticket} applies its loss policies; to stop its resources gracefully, put it in standby first`;
}

export async function changeTicket(session: Session, change: TicketChange): Promise<void> {
  const warning = await session.request({ kind: "change-ticket", ...change });
  if (warning) session.warn(warning);
}
