/** The `<tickets>` element of `crm_mon` and `crm_ticket`. */

import { element, type XmlElement } from "../../formats/xml/element.js";
import type { TicketView } from "../cluster/tickets.js";
import { formatDate } from "../text/date.js";

/**
 * Returns the `<tickets>` element, with user-defined attributes only on request. Pacemaker 2.1's schema for `crm_mon`
 * does not allow them.
 */
export function ticketsXml(tickets: readonly TicketView[], withAttributes = false): XmlElement {
  const children = tickets.map(({ name, granted, standby, lastGranted, attributes }) =>
    element("ticket", {
      ...(withAttributes && attributes),
      id: name,
      status: granted ? "granted" : "revoked",
      standby,
      ...(lastGranted !== undefined && { "last-granted": formatDate(lastGranted * 1000) }),
    }),
  );
  return element("tickets", {}, children);
}
