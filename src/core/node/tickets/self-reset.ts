/**
 * Resets a node that cannot stop the dependents of a lost automatic ticket. The other sites' waiting time counts on the
 * fencing of such a node, but there may be no peer or no quorum to do that. Needs a watchdog or a reboot command.
 */
import { findTicket } from "../../cib/tickets.js";
import type { Millis } from "../../model/duration.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { isWatchdogArmed } from "../fencer/watchdog.js";
import { announcedRestartMs, currentExamination, examine } from "./site.js";
import type { StopCheck } from "./state.js";
import { setTicketsState } from "./writer.js";

/** The time that the reboot command is given to take effect. */
const REBOOT_MS: Millis = 5000;

/** Resets the last node of a site as soon as a stop has failed. Call on the DC while the ticket is not granted. */
export function resetIfStopFailed(context: StepContext, ticket: string): void {
  const { state, dc, self, now } = context;
  if (dc.view.members.length > 1 || !canReset(state)) return;
  const lease = findTicket(state.tickets.leases, ticket);
  const { waitMs = 0 } = findTicket(state.status.tickets, ticket)?.arbitration ?? {};
  if (!lease || now.mono >= lease.until + waitMs) return;
  const { failedStopOn, suspension } = currentExamination(context, ticket);
  if (suspension === undefined && failedStopOn.includes(self))
    reset(context, ticket, "a stop has failed, and no peer is left for fencing");
}

/**
 * Resets this node if it still has a dependent shortly before the site's stop time ends. Call on every node: the check
 * needs no view and no DC, because a hung disk can prevent both.
 */
export function resetIfStopOverdue(context: StepContext): void {
  const { state, now } = context;
  for (const ticket of Object.keys(state.membershipConfig.tickets ?? {})) {
    const { granted, grantId } = findTicket(state.status.tickets, ticket) ?? {};
    const check = findTicket(state.tickets.stopChecks, ticket);
    // A member learns of a grant before it learns of its lease.
    if (granted && (!check || check.grantId !== grantId))
      storeCheck(context, ticket, { grantId, leaseEnd: now.mono, dueAt: now.mono + state.settings.tokenMs });
  }
  for (const [ticket, check] of Object.entries(state.tickets.stopChecks)) {
    const { until = check.leaseEnd } = findTicket(state.tickets.leases, ticket) ?? {};
    if (until > check.leaseEnd) storeCheck(context, ticket, { ...check, leaseEnd: until, dueAt: until });
    else if (now.mono >= check.dueAt)
      storeCheck(context, ticket, { ...check, dueAt: checkStop(context, ticket, check.leaseEnd) });
  }
}

/** Monotonic time at which `resetIfStopOverdue` has work to do, or Infinity. */
export function stopCheckDeadline({ tickets }: NodeState): number {
  return Math.min(...Object.values(tickets.stopChecks).map(({ dueAt }) => dueAt));
}

/** Returns when to check again; Infinity for never. */
function checkStop(context: StepContext, ticket: string, leaseEnd: number): number {
  const { state, self, now } = context;
  const isGrantedByHand =
    !findTicket(state.membershipConfig.tickets, ticket) && findTicket(state.status.tickets, ticket)?.granted;
  const { stopMs, suspension, activeOn } = examine(context, ticket);
  if (suspension !== undefined) return Number.POSITIVE_INFINITY;
  const resetMs = Math.max(REBOOT_MS, isWatchdogArmed(state) ? (state.settings.watchdog?.timeoutMs ?? 0) : 0);
  const deadline = leaseEnd + stopMs + announcedRestartMs(state) - resetMs;
  if (now.mono < deadline) return deadline;
  if (activeOn.includes(self) && !isGrantedByHand && canReset(state))
    reset(context, ticket, "its resources have not stopped, and another site may soon start them");
  return Number.POSITIVE_INFINITY;
}

function storeCheck(context: StepContext, ticket: string, check: StopCheck): void {
  setTicketsState(context, { stopChecks: { ...context.state.tickets.stopChecks, [ticket]: check } });
}

function canReset(state: NodeState): boolean {
  return !state.fenced && (isWatchdogArmed(state) || state.settings.canReboot === true);
}

function reset(context: StepContext, ticket: string, reason: string): void {
  const { settings } = context.state;
  context.trace(
    "error",
    "ticket.self-reset",
    { ticket },
    `resetting this node: ticket ${ticket} is lost, but ${reason}`,
  );
  if (settings.canReboot) context.emit({ kind: "reboot" });
  // A fenced node stops feeding its watchdog, and tries its stops once more.
  context.send([context.self], { kind: "notify-fenced", incarnation: settings.incarnation });
}
