/** The `crm site` level: tickets, which decide the site at which a service runs. */

import { usageError } from "../../common/command-error.js";
import type { Commands, Invocation } from "../command.js";
import { ADD_OPTIONS, AUTOMATIC_TICKET_COMMANDS, SWITCHOVER } from "./automatic.js";
import { MANUAL_TICKET_COMMANDS, type TicketCommand } from "./ticket.js";

const TICKET_COMMANDS: ReadonlyMap<string, TicketCommand> = new Map(
  Object.entries({ ...MANUAL_TICKET_COMMANDS, ...AUTOMATIC_TICKET_COMMANDS }),
);

export const SITE: Commands = {
  ticket: {
    arguments: "<action> <ticket>",
    summary:
      "Manage a ticket at this site: grant, revoke, standby (stop its resources gracefully), activate, " +
      "show, time (of the last grant) or delete (its state). " +
      "add makes it automatic, through etcd, and remove undoes that.",
    options: ADD_OPTIONS,
    run: runTicketCommand,
  },
  switchover: SWITCHOVER,
};

function runTicketCommand(call: Invocation) {
  const [action = "", ticket = ""] = call.args;
  const command = TICKET_COMMANDS.get(action);
  if (!command) throw usageError(`unknown action '${action}': use ${[...TICKET_COMMANDS.keys()].join(", ")}`);
  if (action !== "add" && (call.options.lease !== undefined || call.options.preferred !== undefined))
    throw usageError("--lease and --preferred apply only to `crm site ticket add`");
  return command(ticket, call);
}
