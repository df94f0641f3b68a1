/** The ticket table of the overview. */

import { describeArbitration, ticketViews } from "../cluster/tickets.js";
import type { StatusModel } from "../model.js";
import type { TicketRow } from "./schema.js";

export function ticketRows({ state, now }: StatusModel): TicketRow[] {
  return ticketViews(state).map(({ name, granted, standby, lastGranted, arbitration }) => ({
    name,
    state: {
      text: `${granted ? "granted" : "revoked"}${standby ? " (standby)" : ""}`,
      tone: granted && !standby ? "good" : "quiet",
    },
    ...(lastGranted !== undefined && { lastGranted: lastGranted * 1000 }),
    ...(arbitration && {
      arbitration: { text: describeArbitration(arbitration, now), tone: arbitration.problem ? "warning" : "quiet" },
    }),
  }));
}
