/** The `crm site` level: tickets, which decide the site at which a service runs. */
import { usageError } from "../../common/command-error.js";
import type { Commands, Invocation } from "../command.js";
import { MANUAL_TICKET_COMMANDS, type TicketCommand } from "./ticket.js";

const TICKET_COMMANDS: ReadonlyMap<string, TicketCommand> = new Map(Object.entries(MANUAL_TICKET_COMMANDS));

export const SITE: Commands = {
  ticket: {
    arguments: "<action> <ticket>",
    summary:
      "Manage a ticket at this site: grant, revoke, standby (stop its resources gracefully), activate, " +
      "show, time (of the last grant) or delete (its state).",
    run: runTicketCommand,
  },
};

function runTicketCommand(call: Invocation): Promise<number> {
  const [action = "", ticket = ""] = call.args;
  const command = TICKET_COMMANDS.get(action);
  if (!command) throw usageError(`unknown action '${action}': use ${[...TICKET_COMMANDS.keys()].join(", ")}`);
  return command(ticket, call);
}
