/**
 * The state of tickets in the status section (Pacemaker Explained, "Multi-Site Clusters and Tickets").
 *
 * A ticket without a record counts as revoked. The status is not stored on disk, so a restart of all nodes revokes
 * every ticket.
 */

import { parseBoolean } from "../model/boolean.js";
import type { Name } from "../model/names.js";
import { getOwn, mapValues } from "../model/records.js";
import type { Values } from "./configuration.js";

export interface TicketState {
  readonly granted: boolean;
  /** The dependent resources stop as if the ticket were revoked, but are neither fenced nor frozen. */
  readonly standby: boolean;
  /** Seconds since 1970. */
  readonly lastGranted?: number;
  readonly attributes: Values;
}

export interface TicketStatus extends TicketState {
  /** Identifies the latest grant. It is kept after a revocation, so that a join can tell which grant was revoked. */
  readonly grantId?: Name;
  /** Present for an automatic ticket. */
  readonly arbitration?: TicketArbitration;
}

export interface TicketArbitration {
  /** The name of the cluster that holds the ticket. Absent if there is none or it is unknown. */
  readonly holder?: Name;
  /** The state of this site: `idle`, `waiting`, `holding` or `releasing`. */
  readonly phase: Name;
  /** The site that is about to get the ticket, by a switchover or after its wait. */
  readonly target?: Name;
  /** How long a takeover waits for the previous holder to stop, in milliseconds. */
  readonly waitMs?: number;
  /** When the phase ends, in milliseconds since 1970 by the DC's clock. */
  readonly until?: number;
  /** Why this site cannot acquire or renew the ticket, and the remedy. */
  readonly problem?: string;
  /** The sites that are online and have the ticket as an automatic one. Absent while etcd cannot be read. */
  readonly sites?: readonly Name[];
}

/** By ticket name. */
export type Tickets = Readonly<Record<string, TicketStatus>>;

export const REVOKED_TICKET: TicketState = { granted: false, standby: false, attributes: {} };

/**
 * Returns the entry of a ticket, or undefined. Ignores inherited properties, because the name is user input and could
 * be `constructor`.
 */
export function findTicket<T>(tickets: Readonly<Record<string, T>> | undefined, name: string): T | undefined {
  return getOwn(tickets, name);
}

/**
 * Returns the state of a ticket as the scheduler should see it. During a switchover the resources stop as in standby,
 * so that `loss-policy=fence` fences no node.
 */
export function schedulingState({ arbitration, ...ticket }: TicketStatus): TicketState {
  return arbitration?.phase === "releasing" ? { ...ticket, standby: true } : ticket;
}

/** Returns the state as the attributes of `<ticket_state>`. */
export function ticketAttributes({ granted, standby, lastGranted, attributes }: TicketState): Values {
  const time = lastGranted !== undefined && { "last-granted": String(lastGranted) };
  return { granted: String(granted), standby: String(standby), ...time, ...attributes };
}

/**
 * Returns the state that the attributes of `<ticket_state>` describe, the inverse of `ticketAttributes`. A malformed
 * value counts as unset.
 */
export function parseTicket({
  granted = "",
  standby = "",
  "last-granted": time = "",
  ...attributes
}: Values): TicketState {
  return {
    granted: parseBoolean(granted) ?? false,
    standby: parseBoolean(standby) ?? false,
    ...(/^\d+$/.test(time) && { lastGranted: Number(time) }),
    attributes,
  };
}

/** Sets and removes `ticketAttributes`, or with `cleanup` removes the whole record. */
export interface TicketChange {
  readonly ticket: string;
  readonly set: Values;
  readonly remove: readonly string[];
  readonly cleanup?: boolean;
}

export function changesGrant({ set, remove, cleanup = false }: TicketChange): boolean {
  return cleanup || "granted" in set || remove.includes("granted");
}

/** Returns undefined if the change removes the record. */
export function applyTicketChange(before: TicketState | undefined, change: TicketChange): TicketState | undefined {
  if (change.cleanup) return undefined;
  const kept = Object.entries(ticketAttributes(before ?? REVOKED_TICKET)).filter(
    ([name]) => !change.remove.includes(name),
  );
  return parseTicket({ ...Object.fromEntries(kept), ...change.set });
}

/** Returns the ids of the grants that a replica knows to be revoked. */
export function revokedGrants(tickets: Tickets = {}): readonly string[] {
  return Object.values(tickets).flatMap(({ granted, grantId }) => (granted || grantId === undefined ? [] : [grantId]));
}

/**
 * Returns the tickets of a new view. Automatic tickets are left to the arbitration.
 *
 * Only the newest quorate replica can pass on a grant, but any member can pass on its
 * revocation, because a partition may revoke a ticket without quorum.
 *
 * `isOutdated`: a later quorate view wrote a revision, but no member remembers its status. It may have revoked any ticket.
 */
export function mergeTickets(newest: Tickets, revoked: readonly string[], isOutdated: boolean): Tickets {
  return mapValues(newest, (ticket) => {
    if (!ticket.granted || ticket.arbitration) return ticket;
    const { grantId = "", ...rest } = ticket;
    if (revoked.includes(grantId)) return { ...ticket, granted: false };
    // Without its id, the dropped grant cannot be taken for a revocation by a partition that still has it.
    return isOutdated ? { ...rest, granted: false } : ticket;
  });
}
