/** Finds the mistakes that let a service with an automatic ticket run at two sites, or leave it without a second one. */

import { usesWatchdogFencing } from "../../core/cib/options/registry.js";
import { inputWithoutSecrets } from "../../core/client/scheduler-input.js";
import { memberNames } from "../../core/cluster/membership/view.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { tryView } from "../../core/resources/scheduler/checked-view.js";
import { findUnprotected } from "../../core/resources/tickets/dependents.js";
import type { TicketView } from "./tickets.js";

/**
 * Returns the warnings about an automatic ticket, or none for a manual one. The problem that the DC reports comes
 * first. `now` is in milliseconds since 1970.
 */
export function ticketWarnings(state: ClusterState, { name, arbitration }: TicketView, now: number) {
  if (!arbitration) return [];
  const isAlone = arbitration.sites?.every((site) => site === state.cluster);
  const warnings = {
    arbitration: arbitration.problem === undefined ? [] : [arbitration.problem],
    constraints: constraintWarnings(state, name, now),
    watchdog: watchdogWarnings(state),
    alone: isAlone ? ["no other site is online with this ticket, in the same etcd and under the same prefix"] : [],
  };
  return Object.entries(warnings).flatMap(([code, messages]) => messages.map((message) => ({ code, message })));
}

/**
 * Returns a warning if watchdog fencing is off, or if a member's watchdog is not armed. A fence device does not help
 * here, because a site without quorum fences nothing.
 */
export function watchdogWarnings({ revision, status, view }: ClusterState): string[] {
  const risk = "nothing stops the resources of a hung node in a site that has no quorum";
  if (!usesWatchdogFencing(revision.configuration))
    return [`without watchdog fencing, ${risk}: set stonith-watchdog-timeout`];
  const unarmed = memberNames(view).filter((node) => !status.nodes[node]?.watchdogMs);
  return unarmed.length > 0 ? [`the watchdog is not armed on ${unarmed.join(", ")}, so ${risk}`] : [];
}

/**
 * Returns a warning if nothing depends on the ticket, or one for each resource that is only colocated with a dependent.
 * This is expensive, because it builds a scheduler view.
 */
export function constraintWarnings(state: ClusterState, ticket: string, now: number): string[] {
  if (!state.revision.configuration.constraints.some((each) => each.kind === "ticket" && each.ticket === ticket))
    return ["no resource depends on the ticket, so it stops nothing at this site: add an rsc_ticket constraint"];
  const view = tryView(inputWithoutSecrets(state, now));
  const unprotected = view ? findUnprotected(view, ticket) : [];
  return unprotected.map(
    (id) => `${id} is only colocated with a dependent, so no other site waits for its stop: give it an rsc_ticket`,
  );
}
