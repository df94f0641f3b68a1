/**
 * Resets a node that cannot stop the dependents of a lost automatic ticket. The other sites' waiting time counts on the
 * fencing of such a node, but there may be no peer or no quorum to do that. Needs a watchdog or a reboot command.
 */
import { MIN_TICKET_LEASE_MS } from "../../cib/membership/membership-config.js";
import { findTicket } from "../../cib/tickets.js";
import type { Millis } from "../../model/duration.js";
import { isWatchdogArmed } from "../fencer/watchdog.js";
import { announcedRestartMs, currentExamination, examine } from "./site.js";
import type { NodeState, StepContext, StopCheck } from "./state.js";
import { setTicketsState } from "./writer.js";

/** The time that the reboot command is given to take effect. */
const REBOOT_MS: Millis = 5000;
/** The end of a suspension is noticed this much later. The other sites wait for at least one lease more than the stop time. */
const RECHECK_MS: Millis = MIN_TICKET_LEASE_MS;

/** Resets the last node of a site as soon as a stop has failed. Call on the DC while the ticket is not granted. */
export function resetIfStopFailed(context: StepContext, ticket: string): void {
  const { state, dc, self, now } = context;
  if (dc.view.members.length > 1 || !canReset(state)) return;
  const lease = findTicket(state.tickets.leases, ticket);
  const { waitMs = 0 } = findTicket(state.status.tickets, ticket)?.arbitration ?? {};
  // An earlier daemon may have held a lease until this one started.
  if (now.mono >= (lease?.until ?? state.startedAt) + waitMs) return;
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
    const { granted, grantId, arbitration } = findTicket(state.status.tickets, ticket) ?? {};
    const check = findTicket(state.tickets.stopChecks, ticket);
    // A member learns of a grant before it learns of its lease.
    const isNewGrant = granted && arbitration && check?.grantId !== grantId;
    // A restart proves no stop: an earlier daemon may have left dependents running under a grant.
    if (isNewGrant || (!check && !isGrantedByHand(state, ticket)))
      storeCheck(context, ticket, { grantId, since: now.mono, dueAt: now.mono + state.settings.tokenMs });
  }
  for (const [ticket, check] of Object.entries(state.tickets.stopChecks)) {
    const { until = check.since } = findTicket(state.tickets.leases, ticket) ?? {};
    if (isGrantedByHand(state, ticket)) dropCheck(context, ticket);
    else if (until > check.since) storeCheck(context, ticket, { grantId: check.grantId, since: until, dueAt: until });
    else if (now.mono >= check.dueAt || wasOvertaken(state, ticket, check))
      storeCheck(context, ticket, checkStop(context, ticket, check));
  }
}

/** Returns the monotonic time at which `resetIfStopOverdue` has work to do, or Infinity. */
export function stopCheckDeadline({ tickets }: NodeState): number {
  return Math.min(...Object.values(tickets.stopChecks).map(({ dueAt }) => dueAt));
}

function isGrantedByHand({ status }: NodeState, ticket: string): boolean {
  const { granted = false, arbitration } = findTicket(status.tickets, ticket) ?? {};
  return granted && !arbitration;
}

/**
 * Returns whether another site has the ticket before this node has finished with its own grant. That site has waited
 * for the whole stop time, so this is evidence that the local clock has stopped, as in a paused virtual machine.
 */
function wasOvertaken({ status }: NodeState, ticket: string, { grantId, wasSuspended, dueAt }: StopCheck): boolean {
  if (grantId === undefined || wasSuspended || !Number.isFinite(dueAt)) return false;
  const { holder, phase } = findTicket(status.tickets, ticket)?.arbitration ?? {};
  return holder !== undefined && (phase === "idle" || phase === "waiting");
}

/** Resets this node if the stop is overdue. Returns the next check. */
function checkStop(context: StepContext, ticket: string, check: StopCheck): StopCheck {
  const { state, self, now } = context;
  const { stopMs, suspension, activity, activeOn } = examine(context, ticket);
  const done = { ...check, dueAt: Number.POSITIVE_INFINITY };
  const dueAt = now.mono + RECHECK_MS;
  if (suspension !== undefined) {
    // The stop time begins again when the suspension ends. A site that has removed the ticket never records that end.
    const mayResume = activeOn.includes(self) && findTicket(state.membershipConfig.tickets, ticket);
    return mayResume ? { grantId: check.grantId, since: dueAt, dueAt, wasSuspended: true } : done;
  }
  if (activity === "stopped" && !findTicket(state.status.tickets, ticket)?.granted) return done;
  const resetMs = Math.max(REBOOT_MS, isWatchdogArmed(state) ? (state.settings.watchdog?.timeoutMs ?? 0) : 0);
  const allowedMs = Math.max(check.allowedMs ?? 0, stopMs + announcedRestartMs(state));
  const deadline = check.since + allowedMs - resetMs;
  if (now.mono < deadline && !wasOvertaken(state, ticket, check))
    return { ...check, allowedMs, dueAt: Math.min(dueAt, deadline) };
  if (activeOn.includes(self) && canReset(state))
    reset(context, ticket, "its resources have not stopped, and another site may soon start them");
  return done;
}

function dropCheck(context: StepContext, ticket: string): void {
  const { [ticket]: _dropped, ...stopChecks } = context.state.tickets.stopChecks;
  setTicketsState(context, { stopChecks });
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
