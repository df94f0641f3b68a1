/** `crm_ticket`: queries and changes tickets. See crm_ticket(8). */

import { findTicket, type TicketChange, ticketAttributes } from "../../core/cib/tickets.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { printConstraint } from "../../formats/cib-xml/print-constraints.js";
import { printTicket } from "../../formats/cib-xml/print-status.js";
import { element, type XmlElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";
import { type TicketView, ticketViews } from "../../status/cluster/tickets.js";
import { formatDate } from "../../status/text/date.js";
import { ticketsXml } from "../../status/xml/ticket-xml.js";
import { CommandError, noSuchObject, usageError } from "../common/command-error.js";
import { type ParsedOptions, selectCommand } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import { type CommandOutput, exactValue, multiLine } from "../common/output.js";
import type { Session } from "../operations/session.js";
import { changeTicket, describeTicketRisk, requireTicket } from "../operations/tickets.js";
import { defineTool } from "../operations/tool.js";

const SET_ADVICE = "the attributes of a ticket are not stored in sets; omit the option";

export const crmTicket = defineTool({
  name: "crm_ticket",
  usage: "[-t TICKET] COMMAND [options]",
  description: "Query and change the tickets of this site. Several changes in one call are applied together.",
  options: {
    Queries: [
      ["-l, --info", "List the tickets and their states."],
      ["-L, --details", "List the tickets with all their attributes."],
      ["-w, --raw", "List the ticket names."],
      ["-q, --query-xml", "Print the state as XML."],
      ["-c, --constraints", "Print the rsc_ticket constraints as XML."],
      ["-G, --get-attr <name>", "Print an attribute, such as granted, standby or last-granted."],
    ],
    Changes: [
      ["-g, --grant", "Grant the ticket to this site. Requires --force."],
      ["-r, --revoke", "Revoke the ticket, which applies its loss policies. Requires --force."],
      ["-s, --standby", "Stop or demote the dependent resources gracefully."],
      ["-a, --activate", "End the standby."],
      ["-S, --set-attr <name>", "Set an attribute to --attr-value."],
      ["-D, --delete-attr <name>", "Delete an attribute."],
      ["-C, --cleanup", "Delete the state of the ticket. Requires --force if it is granted."],
    ],
    Options: [
      ["-t, --ticket <ticket>", "The ticket. Queries default to all tickets."],
      ["-v, --attr-value <value>", "The value for --set-attr."],
      ["-d, --default <value>", "The value that --get-attr prints if the attribute is not set."],
      ["-f, --force", "Confirm a grant or a revocation."],
      ["-Q, --quiet", "Ignored."],
    ],
  },
  unsupported: [
    ["-n, --set-name <id>", SET_ADVICE],
    ["-i, --nvpair <id>", SET_ADVICE],
  ],
  run,
});

const QUERIES = ["info", "details", "raw", "query-xml", "constraints", "get-attr"] as const;
const CHANGES = ["grant", "revoke", "standby", "activate", "set-attr", "delete-attr", "cleanup"] as const;

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput> {
  const change = CHANGES.find((name) => options.has(name));
  const query = selectCommand(options, change ? [...QUERIES, change] : QUERIES);
  if (query === undefined) throw usageError("no command given; see crm_ticket --help");
  if (change) return runChange(readChange(options), session);
  const state = await session.state();
  const name = options.get("ticket");
  if (query === "get-attr") return getAttribute(state, options);
  if (query === "query-xml") return queryXml(state, name);
  if (query === "constraints") return queryConstraints(state, name);
  const tickets = name === undefined ? ticketViews(state) : [requireTicket(state, name)];
  const lines = tickets.map((ticket) => (query === "raw" ? ticket.name : ticketLine(ticket, query === "details")));
  return { lines, xml: [ticketsXml(tickets, query === "details")] };
}

function ticketName(options: ParsedOptions): string {
  const name = options.get("ticket");
  if (name === undefined) throw usageError("no ticket given: add --ticket TICKET");
  return name;
}

function readChange(options: ParsedOptions): TicketChange {
  const [name, value, deleted] = ["set-attr", "attr-value", "delete-attr"].map((option) => options.get(option));
  if (name !== undefined && value === undefined) throw usageError(`no value given for ${name}: add --attr-value VALUE`);
  const grant = selectCommand(options, ["grant", "revoke", "cleanup"]);
  const standby = selectCommand(options, ["standby", "activate", "cleanup"]);
  for (const option of ["set-attr", "delete-attr"]) selectCommand(options, [option, "cleanup"]);
  const ticket = ticketName(options);
  if (options.has("cleanup")) return { ticket, set: {}, remove: [], cleanup: true };
  const set = {
    ...(name !== undefined && value !== undefined && { [name]: value }),
    ...(grant && { granted: String(grant === "grant") }),
    ...(standby && { standby: String(standby === "standby") }),
  };
  return { ticket, set, remove: deleted === undefined ? [] : [deleted] };
}

async function runChange(change: TicketChange, session: Session): Promise<CommandOutput> {
  const risk = session.options.force ? undefined : describeTicketRisk(change);
  if (risk && (!change.cleanup || requireTicket(await session.state(), change.ticket).granted))
    throw new CommandError(ExitCode.notPermitted, `${risk}\nto proceed, add --force`);
  await changeTicket(session, change);
  return { lines: [], xml: [] };
}

/** Returns the value of a ticket's attribute. Like Pacemaker, it reports a missing one only through the exit code. */
function getAttribute({ status }: ClusterState, options: ParsedOptions): CommandOutput {
  const id = ticketName(options);
  const name = options.get("get-attr") ?? "";
  const ticket = findTicket(status.tickets, id);
  const attributes = new Map(Object.entries(ticket ? ticketAttributes(ticket) : {}));
  const value = attributes.get(name) ?? options.get("default");
  if (value === undefined) return { lines: [], xml: [], exitCode: ExitCode.noSuchObject };
  const xml = element("tickets", {}, [element("ticket", { id }, [element("attribute", { name, value })])]);
  return { lines: [exactValue(value)], xml: [xml] };
}

function queryXml({ status: { tickets = {} } }: ClusterState, name: string | undefined): CommandOutput {
  const states = Object.entries(tickets).flatMap(([id, ticket]) =>
    (name ?? id) === id ? printTicket(id, ticket) : [],
  );
  if (states.length === 0) throw noSuchObject(name ? `ticket '${name}' has no state` : "no ticket has a state");
  return xmlOutput("State XML:", name === undefined ? [element("tickets", {}, states)] : states);
}

function queryConstraints({ revision }: ClusterState, name: string | undefined): CommandOutput {
  const constraints = revision.configuration.constraints.filter(
    (each) => each.kind === "ticket" && (name ?? each.ticket) === each.ticket,
  );
  if (constraints.length === 0) throw noSuchObject(`no constraint names ${name ? `ticket '${name}'` : "a ticket"}`);
  return xmlOutput("Constraints XML:", constraints.map(printConstraint));
}

function xmlOutput(title: string, xml: readonly XmlElement[]): CommandOutput {
  return { lines: [title, "", ...xml.map((each) => multiLine(printXml(each)))], xml };
}

function ticketLine(ticket: TicketView, withDetails: boolean): string {
  const { name, granted, standby, lastGranted } = ticket;
  const state = `${name}\t${granted ? "granted" : "revoked"} ${standby ? "[standby]" : " ".repeat(9)}`;
  const time = lastGranted === undefined ? undefined : `'${formatDate(lastGranted * 1000)}'`;
  if (!withDetails) return time ? `${state} last-granted=${time}` : state;
  const attributes = Object.entries({ ...ticketAttributes(ticket), ...(time && { "last-granted": time }) });
  return `${state} (${attributes.map(([key, value]) => `${key}=${value}`).join(", ")})`;
}
