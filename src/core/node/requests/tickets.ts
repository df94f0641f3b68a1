/**
 * Requests that change a ticket by hand.
 *
 * Never: a ticket is granted without quorum. A revocation needs none.
 * Never: an acknowledged revocation is undone by a node that missed it (`mergeTickets`).
 */

import {
  applyTicketChange,
  changesGrant,
  findTicket,
  type TicketChange,
  type TicketStatus,
} from "../../cib/tickets.js";
import { ticketChangeError } from "../../cib/validation/tickets.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Refusal } from "../../model/refusal.js";
import { shellQuote } from "../../model/shell.js";
import type { RequestOf, RequestOrigin } from "../../protocol/client-api.js";
import { confirmCurrentRevision, findWriteObstacle } from "../config/commit.js";
import { setTicket } from "../controller/tickets.js";
import { recordRequest } from "./deduplication.js";
import type { StepContext } from "./state.js";

export function changeTicket(
  context: StepContext,
  client: RequestOrigin,
  request: RequestOf<"change-ticket">,
): Refusal | undefined {
  const { tickets } = context.state.status;
  const { ticket: name } = request;
  const before = findTicket(tickets, name);
  const error = ticketChangeError(tickets, request) ?? automaticTicketError(context, request);
  if (error) return { code: "invalid", message: error };
  const changed = applyTicketChange(before, request);
  const after = changed && { ...changed, ...(before?.arbitration && { arbitration: before.arbitration }) };
  const obstacle = findWriteObstacle(context);
  if (obstacle && !isRevocationOnly(before, request))
    return { code: "no-quorum", message: `cannot change ticket ${name}, other than to revoke it: ${obstacle}` };
  if (obstacle) {
    const message = `ticket ${name} may remain granted on other nodes until they rejoin: ${obstacle}`;
    setTicket(context, name, after, { kind: "reply", to: client, message });
    return undefined;
  }
  const isUsable = after?.granted && !after.standby;
  const continuation = isUsable ? ({ kind: "reply", to: client, message: "" } as const) : undefined;
  setTicket(context, name, after, continuation, recordRequest(request));
  // An absent node may still have the grant in memory. A revision from this view proves that its replica is outdated.
  return isUsable ? undefined : confirmCurrentRevision(context, client, "");
}

function isRevocationOnly(before: TicketStatus | undefined, change: TicketChange): boolean {
  const revoked = applyTicketChange(before, { ticket: change.ticket, set: { granted: "false" }, remove: [] });
  return changesGrant(change) && deepEqual(applyTicketChange(before, change), revoked);
}

function automaticTicketError({ state }: StepContext, change: TicketChange): string | undefined {
  if (!findTicket(state.membershipConfig.tickets, change.ticket) || !changesGrant(change)) return undefined;
  const { ticket } = change;
  const advice = `move it with \`crm site switchover ${shellQuote(ticket)} SITE\`, or stop its resources with \`crm site ticket standby ${shellQuote(ticket)}\``;
  return `ticket ${ticket} is granted and revoked automatically: ${advice}`;
}
