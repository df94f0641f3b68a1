/** Tracks the leases of automatic tickets. The DC acquires, renews and releases them. */

import type { Subsystem } from "../context/subsystem.js";
import { handleTicketResult, maintainTickets, ticketsDeadline } from "./dc.js";
import { answerLeaseQuery, mergeLeases } from "./leases.js";
import { INITIAL_TICKETS_STATE, type NodeState } from "./state.js";

export const TICKETS = {
  name: "tickets",

  initialState: () => INITIAL_TICKETS_STATE,
  inputs: {
    "etcd-finished": (context, { correlationId, result }) => handleTicketResult(context, correlationId, result),
  },
  messages: {
    "fetch-ticket-leases": (context, message, from) => answerLeaseQuery(context, from.node, message),
    "ticket-leases": (context, { leases, sentAt }) => mergeLeases(context, leases, sentAt),
  },
  reconcile: maintainTickets,
  polls: ({ membershipConfig, status }) => membershipConfig.tickets !== undefined || status.tickets !== undefined,
  deadline: ticketsDeadline,
} as const satisfies Subsystem<NodeState>;
