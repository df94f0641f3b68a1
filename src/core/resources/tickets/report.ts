/** Describes the arbitration of a ticket for the status. */
import type { TicketArbitration } from "../../cib/tickets.js";
import type { Now } from "../../model/step.js";
import { findActiveSite, findObstacle, isGranted, switchoverTarget } from "./arbitration.js";
import { findSite, isAvailable } from "./records.js";
import { describeLostHolder } from "./requests.js";
import type { Arbitration, Site, TenurePhase } from "./state.js";

const DISPLAYED_PHASES: Readonly<Record<TenurePhase["kind"], string>> = {
  acquiring: "waiting",
  waiting: "waiting",
  holding: "holding",
  releasing: "releasing",
  stopped: "releasing",
};

/**
 * Returns the arbitration of a ticket as the status shows it. `outage` says why the site is not talking to etcd, if so.
 */
export function describeArbitration(
  state: Arbitration,
  site: Site,
  outage: string | undefined,
  now: Now,
): TicketArbitration {
  const phase = state.tenure?.phase;
  const isCurrent = state.records !== undefined && now.mono < state.records.sentAt + site.options.leaseMs;
  const current = isCurrent ? state : { ...state, records: undefined };
  const holder = findHolder(current, site);
  const target =
    switchoverTarget(current, now.mono) ?? (holder === undefined ? findSuccessor(current, site) : undefined);
  const problem = outage ?? state.failure?.reason ?? findProblem(current, site, now.mono);
  const sites = current.records?.sites.map(({ name }) => name) ?? [];
  const isCounting = phase?.kind === "waiting" && phase.waitUntil > now.mono;
  return {
    phase: phase ? DISPLAYED_PHASES[phase.kind] : "idle",
    waitMs: Math.max(state.longestWaitMs, site.dependents.guarantee.waitMs),
    ...(holder !== undefined && { holder }),
    ...(target !== undefined && { target }),
    ...(isCounting && { until: Math.round(now.wall + phase.waitUntil - now.mono) }),
    ...(problem !== undefined && { problem }),
    ...(sites.length > 0 && { sites }),
  };
}

function findHolder(state: Arbitration, site: Site): string | undefined {
  if (isGranted(state)) return site.name;
  const { records } = state;
  const holder = records && findSite(records, records.holder?.site);
  return holder?.record.granted && holder.name !== site.name ? holder.name : undefined;
}

function findSuccessor({ tenure, records, forcedUntil }: Arbitration, site: Site): string | undefined {
  if (tenure || (records && records.sentAt < forcedUntil)) return site.name;
  const successor = records && findSite(records, records.holder?.releasedTo ?? records.holder?.site);
  return isAvailable(successor) ? successor.name : undefined;
}

function findProblem({ tenure, records }: Arbitration, site: Site, now: number): string | undefined {
  const active = records && findActiveSite(records, site.name);
  if (active && tenure?.phase.kind === "waiting" && now >= tenure.phase.waitUntil)
    return `${active.name} still runs resources that depend on the ticket; stop them there, or power off its nodes`;
  const obstacle = tenure ? undefined : findObstacle(site);
  if (obstacle !== undefined) return `this site cannot take the ticket: ${obstacle}`;
  const holder = records?.holder;
  if (!records || holder?.blocked === undefined) return undefined;
  if (holder.site === site.name || isAvailable(findSite(records, holder.site)))
    return `automatic takeover is suspended because ${holder.site} could not stop its resources: ${holder.blocked}`;
  return describeLostHolder(site.ticket, holder.site, holder.blocked, site.name);
}
