/** Changes the state of tickets on the DC. */

import type { StatusChange } from "../../cib/status-changes.js";
import { findTicket, REVOKED_TICKET, schedulingState, type TicketStatus } from "../../cib/tickets.js";
import { cause } from "../../model/trace.js";
import { viewKey } from "../../model/view-id.js";
import type { Continuation } from "../context/continuation.js";
import { changeStatus } from "../replication/broadcast.js";
import { abortTransition } from "./abort.js";
import type { StepContext } from "./state.js";

/**
 * Replicates the new state of a ticket, or removes its record if `ticket` is undefined. A grant sets `lastGranted` and
 * `grantId`. The scheduler runs only if the change can affect resources.
 */
export function setTicket(
  context: StepContext,
  name: string,
  ticket: TicketStatus | undefined,
  continuation: Continuation = { kind: "nothing" },
  extraChanges: readonly StatusChange[] = [],
): void {
  const before: TicketStatus = findTicket(context.state.status.tickets, name) ?? REVOKED_TICKET;
  const status = ticket && { ...ticket, ...grantFields(context, before, ticket) };
  changeStatus(context, [{ kind: "ticket", name, ...(status && { status }) }, ...extraChanges], continuation);
  const { granted, standby } = status ?? REVOKED_TICKET;
  if (granted === before.granted && standby === before.standby) {
    if (schedulingState(status ?? REVOKED_TICKET).standby !== schedulingState(before).standby)
      abortTransition(context, cause("switchover", [name], `the switchover of ticket ${name} began or ended`));
    return;
  }
  const state = `${granted ? "granted" : "revoked"}${standby ? " (standby)" : ""}`;
  const message = `ticket ${name} is ${state}`;
  context.trace("info", "ticket.changed", { ticket: name, granted, standby }, message);
  abortTransition(context, cause("ticket", [name], message));
}

function grantFields({ dc, now }: StepContext, before: TicketStatus, after: TicketStatus): Partial<TicketStatus> {
  if (after.granted && !before.granted)
    return {
      grantId: `${viewKey(dc.view.id)}/${dc.replication.nextSequence}`,
      lastGranted: Math.floor(now.wall / 1000),
    };
  return before.grantId === undefined ? {} : { grantId: before.grantId };
}
