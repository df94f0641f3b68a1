/** Switchovers, and the checks that automatic tickets impose on other requests. DC only. */
import type { Configuration } from "../../cib/configuration.js";
import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import { findTicket } from "../../cib/tickets.js";
import type { Millis } from "../../model/duration.js";
import type { Refusal } from "../../model/refusal.js";
import type { RequestOf, RequestOrigin } from "../../protocol/client-api.js";
import { covers, type Guarantee } from "../../resources/tickets/records.js";
import { hasRecorded, requestSwitchover, reserveGuarantee } from "../../resources/tickets/requests.js";
import { changeStatus } from "../replication/broadcast.js";
import { arbitrationOf, automaticTickets, findOutage, maintainTickets, storeArbitration } from "./dc.js";
import { currentExamination, currentSite, examine, guaranteeFor } from "./site.js";
import type { StepContext } from "./state.js";

/**
 * Requests a switchover, or returns why it is refused. The reply does not wait for its end: the ticket's status shows
 * the progress.
 */
export function switchTicket(
  context: StepContext,
  client: RequestOrigin,
  { ticket, site, force }: RequestOf<"switch-ticket">,
): Refusal | undefined {
  const { state, now } = context;
  const options = findTicket(state.membershipConfig.tickets, ticket);
  if (!options)
    return { code: "no-such-object", message: `${ticket} is not an automatic ticket; see: crm site ticket add` };
  const outage = findOutage(state);
  if (outage !== undefined) return { code: "failed", message: `cannot move ticket ${ticket}: ${outage}` };
  maintainTickets(context);
  const ownSite = currentSite(context, ticket, options);
  const result = requestSwitchover(arbitrationOf(state, ticket), ownSite, site, force, now.mono);
  if ("code" in result) return result;
  storeArbitration(context, ticket, result);
  maintainTickets(context);
  changeStatus(context, [], { kind: "reply", to: client, message: "" });
  return undefined;
}

/** Refuses to make a ticket automatic if the site would not stop its resources, or if it was granted by hand. */
export function checkNewTickets(context: StepContext, target: MembershipConfig): Refusal | undefined {
  const { membershipConfig, status } = context.state;
  for (const ticket of Object.keys(target.tickets ?? {})) {
    if (findTicket(membershipConfig.tickets, ticket)) continue;
    if (findTicket(status.tickets, ticket)?.granted)
      return { code: "conflict", message: `ticket ${ticket} was granted by hand: revoke it first, at every site` };
    const { misconfiguration } = examine(context, ticket);
    if (misconfiguration !== undefined) return refuseMisconfiguration(ticket, misconfiguration);
  }
  return undefined;
}

function refuseMisconfiguration(ticket: string, problem: string): Refusal {
  return {
    code: "invalid",
    message: `this site might not stop when it loses the automatic ticket ${ticket}; ${problem}`,
  };
}

/**
 * Refuses a configuration under which the site would not stop. One under which it needs longer is refused with
 * `try-again` until etcd has recorded that, which this call sets in motion.
 */
export function prepareTicketsFor(context: StepContext, configuration: Configuration): Refusal | undefined {
  const removed = Object.keys(context.state.tickets.stopChecks).find((ticket) =>
    delaysFinalStop(context, ticket, configuration),
  );
  if (removed !== undefined) {
    const message = `ticket ${removed} was removed, and this change would delay the stop on which the other sites count: wait for that stop`;
    return { code: "unsafe", message };
  }
  const changes = automaticTickets(context.state).map(([ticket, options]) => ({
    ticket,
    options,
    report: examine(context, ticket, configuration),
  }));
  for (const { ticket, report } of changes) {
    const { misconfiguration } = report;
    if (misconfiguration !== undefined && currentExamination(context, ticket).misconfiguration === undefined)
      return refuseMisconfiguration(ticket, misconfiguration);
  }
  const [waiting] = changes.filter(({ ticket, options, report }) => {
    const current = guaranteeFor(context, currentExamination(context, ticket), options);
    return !secure(context, ticket, current, guaranteeFor(context, report, options));
  });
  if (!waiting) return undefined;
  const cause = findOutage(context.state) ?? arbitrationOf(context.state, waiting.ticket).failure?.reason;
  const message =
    `ticket ${waiting.ticket}: this change lengthens the stop time, which must be stored in etcd first` +
    `${cause === undefined ? "" : ` (${cause})`}: try again`;
  return { code: "try-again", message };
}

/** Returns whether a configuration would delay the stop after the removal of a ticket. etcd cannot record that delay. */
function delaysFinalStop(context: StepContext, ticket: string, configuration: Configuration): boolean {
  const { membershipConfig, tickets } = context.state;
  const isStopDue = Number.isFinite(findTicket(tickets.stopChecks, ticket)?.dueAt);
  if (!isStopDue || findTicket(membershipConfig.tickets, ticket)) return false;
  const before = examine(context, ticket);
  if (before.activity !== "active" || before.suspension !== undefined) return false;
  const after = examine(context, ticket, configuration);
  return (after.suspension ?? after.misconfiguration) !== undefined || after.stopMs > before.stopMs;
}

/** Returns whether a daemon may be away for `restartMs`. If not, starts recording the longer time in etcd. */
export function prepareTicketsForRestart(context: StepContext, restartMs: Millis): boolean {
  const results = automaticTickets(context.state).map(([ticket, options]) => {
    const report = currentExamination(context, ticket);
    return secure(
      context,
      ticket,
      guaranteeFor(context, report, options),
      guaranteeFor(context, report, options, restartMs),
    );
  });
  return results.every(Boolean);
}

/** Reserves the guarantee `needed`, and returns whether no other site can be relying on a weaker one. */
function secure(context: StepContext, ticket: string, current: Guarantee, needed: Guarantee): boolean {
  const { state, now } = context;
  if (covers(current, needed)) return true;
  maintainTickets(context);
  const arbitration = arbitrationOf(state, ticket);
  storeArbitration(context, ticket, reserveGuarantee(arbitration, needed, now.mono));
  if (hasRecorded(arbitration, needed)) return true;
  if (findTicket(state.status.tickets, ticket)?.granted) return false;
  const lease = findTicket(state.tickets.leases, ticket);
  const isStopping = lease && now.mono < lease.until + current.waitMs;
  return !isStopping || currentExamination(context, ticket).activity === "stopped";
}
