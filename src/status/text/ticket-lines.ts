/** The section for tickets. Unlike Pacemaker's, it is shown by default, because it explains stopped resources. */

import type { DisplayOptions } from "../display-options.js";
import type { StatusModel } from "../model.js";
import { ticketWarnings } from "../ticket-warnings.js";
import { describeArbitration, type TicketView, ticketViews } from "../tickets.js";
import { formatDate } from "./date.js";
import { heading, item, type Line, styled } from "./lines.js";

export function ticketLines(model: StatusModel, options: DisplayOptions): Line[] {
  const tickets = options.sections.has("tickets") ? ticketViews(model.state) : [];
  return tickets.length > 0 ? [heading("Tickets:"), ...tickets.flatMap((ticket) => ticketItems(ticket, model))] : [];
}

function ticketItems(ticket: TicketView, { state, now }: StatusModel): Line[] {
  const { name, granted, standby, lastGranted, arbitration } = ticket;
  const time = lastGranted === undefined ? "" : ` last-granted="${formatDate(lastGranted * 1000)}"`;
  return [
    item(1, `${name}: ${granted ? "granted" : "revoked"}${standby ? " [standby]" : ""}${time}`),
    ...(arbitration ? [item(2, `automatic: ${describeArbitration(arbitration, now)}`)] : []),
    ...ticketWarnings(state, ticket, now).map((text) => item(2, styled(text, "warning"))),
  ];
}
