/** Validates ticket names and changes. Both end up in XML attributes, and names in etcd keys too. */

import { parseBoolean } from "../../model/boolean.js";
import { findTicket, type TicketChange, type Tickets } from "../tickets.js";
import { quoteInput } from "./issue.js";
import { LIMITS, nameLengthError, utf8Length } from "./limits.js";

/** These limits keep the status small enough for one message. */
const MAX_TICKETS = 100;
const MAX_ATTRIBUTES = 32;
const MAX_VALUE_BYTES = 256;

export function ticketNameError(name: string): string | undefined {
  if (/^\w[\w.-]*$/.test(name) && name.length <= LIMITS.nameLength && !(name in {})) return undefined;
  return (
    nameLengthError(name) ??
    `${quoteInput(name)} is not a valid ticket name: use only letters, digits, ".", "_" and "-"`
  );
}

/** Returns why the change is invalid, or undefined. */
export function ticketChangeError(tickets: Tickets | undefined, change: TicketChange): string | undefined {
  const before = findTicket(tickets, change.ticket);
  if (!before && !change.cleanup && Object.keys(tickets ?? {}).length >= MAX_TICKETS)
    return `a cluster can have at most ${MAX_TICKETS} tickets: remove one with \`crm_ticket --ticket NAME --cleanup\``;
  const { granted: _granted, standby: _standby, "last-granted": _time, ...added } = change.set;
  if (Object.keys({ ...before?.attributes, ...added }).length > MAX_ATTRIBUTES)
    return `a ticket can have at most ${MAX_ATTRIBUTES} attributes: delete some first`;
  return ticketNameError(change.ticket) ?? Object.entries(change.set).map(attributeError).find(Boolean);
}

function attributeError([name, value]: readonly [string, string]): string | undefined {
  if (!/^(?!xml|id$)[a-z_][\w.-]*$/i.test(name) || name.length > LIMITS.nameLength || name in {})
    return nameLengthError(name) ?? `${quoteInput(name)} is not a valid name for a ticket attribute`;
  if (name === "granted" || name === "standby")
    return parseBoolean(value) === undefined ? `${name} is ${quoteInput(value)}, but must be true or false` : undefined;
  if (name === "last-granted" && !/^\d{1,11}$/.test(value))
    return `last-granted is ${quoteInput(value)}, but must be a time in seconds since 1970`;
  if (utf8Length(value) > MAX_VALUE_BYTES || /\p{Cc}/u.test(value))
    return `the value of ${name} must be one line of at most ${MAX_VALUE_BYTES} bytes`;
  return undefined;
}
