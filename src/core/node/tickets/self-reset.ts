/**
 * Resets the last node of a site that has lost an automatic ticket and cannot stop its dependents. The other sites'
 * waiting time counts on the fencing of such a node, but no peer is left to do that.
 */
import { findTicket } from "../../cib/tickets.js";
import type { StepContext } from "../context/step-context.js";
import { isWatchdogArmed } from "../fencer/watchdog.js";
import { currentExamination } from "./site.js";

/** Call on the DC while the ticket is not granted. Does nothing without a watchdog or a reboot command. */
export function resetIfUnableToStop(context: StepContext, ticket: string): void {
  const { state, dc, self, now } = context;
  if (dc.view.members.length > 1 || !(isWatchdogArmed(state) || state.settings.canReboot)) return;
  const lease = findTicket(state.tickets.leases, ticket);
  const { waitMs = 0 } = findTicket(state.status.tickets, ticket)?.arbitration ?? {};
  if (!lease || now.mono >= lease.until + waitMs) return;
  const { unclean, suspension } = currentExamination(context, ticket);
  if (suspension !== undefined || !unclean.some(({ node, hasDependents }) => node === self && hasDependents)) return;
  const text = `ticket ${ticket} is lost, but this node cannot stop its resources, and no peer is left to fence it`;
  context.trace("error", "ticket.self-reset", { ticket }, text);
  if (state.settings.canReboot) context.emit({ kind: "reboot" });
  // A fenced node stops feeding its watchdog, and tries its stops once more.
  context.send([self], { kind: "notify-fenced", incarnation: state.settings.incarnation });
}
