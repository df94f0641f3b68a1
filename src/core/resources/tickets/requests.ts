/** Requests to the arbitration of a ticket from outside: switchovers, and changes that need a longer guarantee. */
import type { Millis } from "../../model/duration.js";
import type { Refusal } from "../../model/refusal.js";
import { shellQuote } from "../../model/shell.js";
import { findObstacle, switchoverTarget } from "./arbitration.js";
import { combineGuarantees, covers, findSite, type Guarantee, isAvailable } from "./records.js";
import type { Arbitration, Site } from "./state.js";

/** Longer than the write of a revision may take. */
const RESERVATION_MS: Millis = 15_000;
/** In leases. A request that was not acted on must not move the ticket much later. */
const REQUEST_LEASES = 2;

/** Makes the site record `guarantee` now, ahead of the change that needs it. */
export function reserveGuarantee(state: Arbitration, guarantee: Guarantee, now: number): Arbitration {
  const earlier = state.reserved && now < state.reserved.until ? state.reserved : undefined;
  const reserved = { ...combineGuarantees(guarantee, earlier ?? guarantee), until: now + RESERVATION_MS };
  return { ...state, reserved, nextPollAt: earlier && covers(earlier, guarantee) ? state.nextPollAt : now };
}

/** Returns whether any successor will honour `guarantee`. */
export function hasRecorded({ tenure, records }: Arbitration, guarantee: Guarantee): boolean {
  const holder = records?.holder;
  return tenure !== undefined && !tenure.unsettled && holder?.nonce === tenure.nonce && covers(holder, guarantee);
}

/** Starts a switchover to the site `to`. With `force`, this site may take over from a lost holder without a guarantee. */
export function requestSwitchover(
  state: Arbitration,
  site: Site,
  to: string,
  force: boolean,
  now: number,
): Arbitration | Refusal {
  const { records, failure } = state;
  const { ticket, options } = site;
  if (!records || now >= records.sentAt + options.leaseMs)
    return {
      code: "try-again",
      message: `cannot read ticket ${ticket}: ${failure?.reason ?? "no response from etcd"}`,
    };
  const target = findSite(records, to);
  if (!target) {
    const live = records.sites.map(({ name }) => name).join(", ") || "none";
    const message = `site ${to} is offline, has no quorum or does not have ticket ${ticket} (online sites: ${live})`;
    return { code: "no-such-object", message };
  }
  const obstacle = to === site.name && !state.tenure ? findObstacle(site) : target.record.obstacle;
  if (obstacle !== undefined)
    return { code: "unsafe", message: `site ${to} cannot take ticket ${ticket}: ${obstacle}` };
  const { holder } = records;
  const rival = findSite(records, switchoverTarget(state, now));
  if (isAvailable(rival) && rival.name !== to && holder?.blocked === undefined)
    return { code: "conflict", message: `ticket ${ticket} is moving to ${rival.name}: try again when it has arrived` };
  if (holder && (holder.releasedTo ?? holder.site) === to && holder.blocked === undefined) return state;
  const until = now + REQUEST_LEASES * options.leaseMs;
  const source = findSite(records, holder?.site);
  if (holder?.site === to && source?.record.granted) return state;
  if (holder?.blocked !== undefined) {
    if (isAvailable(source))
      return { code: "unsafe", message: `site ${holder.site} cannot stop its resources: ${holder.blocked}` };
    if (force && to === site.name) return { ...state, forcedUntil: until, nextPollAt: now };
    return { code: "unsafe", message: describeLostHolder(ticket, holder.site, holder.blocked, to) };
  }
  if (!holder || !source?.record.granted)
    return { code: "conflict", message: `no site holds ticket ${ticket} at the moment: try again when it is granted` };
  return { ...state, requested: { nonce: holder.nonce, to, until }, nextPollAt: now };
}

export function describeLostHolder(ticket: string, holder: string, blocked: string, to: string): string {
  return (
    `${holder} is offline and may still run its resources (${blocked}); ` +
    `once it is certainly down, run at ${to}: crm --force site switchover ${shellQuote(ticket)} ${shellQuote(to)}`
  );
}
