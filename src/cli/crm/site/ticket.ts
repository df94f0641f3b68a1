/** The subcommands of `crm site ticket` that query a ticket or change it by hand. */

import { findTicket, type TicketChange } from "../../../core/cib/tickets.js";
import { formatDuration } from "../../../core/model/duration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { recoveryBoundMs } from "../../../core/resources/tickets/timing.js";
import { ticketWarnings } from "../../../status/cluster/ticket-warnings.js";
import { describeArbitration, type TicketView } from "../../../status/cluster/tickets.js";
import { formatDate } from "../../../status/text/date.js";
import { ExitCode } from "../../common/exit-codes.js";
import { changeTicket, describeTicketRisk, requireTicket } from "../../operations/tickets.js";
import type { Invocation } from "../command.js";

export type TicketCommand = (ticket: string, call: Invocation) => Promise<number> | Promise<void>;

export const MANUAL_TICKET_COMMANDS: Readonly<Record<string, TicketCommand>> = {
  grant: changeCommand("Grant", { set: { granted: "true" } }),
  revoke: changeCommand("Revoke", { set: { granted: "false" } }),
  standby: changeCommand("Suspend", { set: { standby: "true" } }),
  activate: changeCommand("Activate", { set: { standby: "false" } }),
  show: async (name, { session }) => {
    const state = await session.state();
    const ticket = requireTicket(state, name);
    const { granted, standby } = ticket;
    session.print([`ticket ${name} is ${granted ? "granted" : "revoked"}${standby ? " [standby]" : ""}`]);
    session.print(arbitrationLines(state, ticket));
  },
  time: async (name, { session }) => {
    const { lastGranted } = requireTicket(await session.state(), name);
    const text =
      lastGranted === undefined ? "has not been granted" : `last time granted on ${formatDate(lastGranted * 1000)}`;
    session.print([`ticket ${name} ${text}`]);
  },
  delete: changeCommand("Delete", { cleanup: true }),
};

function arbitrationLines(state: ClusterState, ticket: TicketView): readonly string[] {
  const options = findTicket(state.membership.tickets, ticket.name);
  const { arbitration } = ticket;
  if (!options || !arbitration) return [];
  const { waitMs = 0, sites } = arbitration;
  const seconds = (ms: number) => `${Math.ceil(ms / 1000)}s`;
  return [
    `Automatic:    ${describeArbitration(arbitration, Date.now())}`,
    `Online sites: ${sites?.join(", ") ?? "unknown"}`,
    `Lease:        ${formatDuration(options.leaseMs)}`,
    `Preferred:    ${options.preferredSite ?? "none"}`,
    `Waiting time: ${seconds(waitMs)}; another site takes over within ${seconds(recoveryBoundMs(options.leaseMs, waitMs))}`,
    ...ticketWarnings(state, ticket, Date.now()).map(({ message }) => `Problem:      ${message}`),
  ];
}

function changeCommand(verb: string, fields: Partial<TicketChange>): TicketCommand {
  return async (ticket, { session }) => {
    const change = { ticket, set: {}, remove: [], ...fields };
    // Only a grant or a revocation may name an unknown ticket, so that a misspelled standby is not taken for a success.
    const known = "granted" in change.set ? undefined : requireTicket(await session.state(), ticket);
    const risk = known?.granted === false ? undefined : describeTicketRisk(change);
    if (risk && !(await session.confirm(`${verb} ticket ${ticket}`, [`WARNING: ${risk}`]))) return ExitCode.error;
    await changeTicket(session, change);
    return ExitCode.ok;
  };
}
