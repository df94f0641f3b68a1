/**
 * The fault plan for several sites. It consists of episodes. Each begins with a fault that can move the ticket, and adds
 * commands, ordinary faults and faults of etcd while the holder is stopping. Independent faults would rarely overlap
 * with a takeover.
 *
 * The plan stays within the assumptions of docs/internals/tickets.md: fencing works, and a site without watchdogs has
 * one fault of its nodes or its network at a time, so that it can always fence an unresponsive node.
 */
import type { Millis } from "../../src/core/model/duration.js";
import type { Request } from "../../src/core/protocol/client-api.js";
import type { Fault } from "../faults/fault.js";
import { faultGenerators, type PlannedFault, type TimedFault } from "../faults/plan.js";
import { Random } from "../random.js";
import { commandRequest } from "../scenario/commands.js";
import { ETCD_LINK_CONDITIONS } from "../world/etcd.js";
import type { SiteFuzzOptions } from "./options.js";
import { type FuzzSites, fuzzSites, type SiteOptions, TICKET, TICKET_RESOURCES } from "./site-clusters.js";

type SiteFault = Omit<PlannedFault, "number">;

/** Faults may begin this long before the main fault of their episode. */
const LEAD_MS: Millis = 8000;

/** Faults that may cost a node its place in the quorate partition, or need it to be fenced. */
const NODE_FAULTS: readonly Fault["kind"][] = [
  "power-cut",
  "daemon-killed",
  "frozen",
  "slow-loop",
  "clean-stop",
  "upgrade",
  "partition",
  "bad-link",
  "bad-network",
  "interface-down",
  "partial-partition",
  "flapping-link",
  "bad-tcp",
  "hang",
  "bad-agent",
];
const EXCLUDED_FAULTS: readonly Fault["kind"][] = ["bad-device", "replaced-node"];

/** Returns the length of an episode, which is long enough for a takeover. */
export function episodeMs({ tokenMs, leaseMs }: FuzzSites): Millis {
  return 35_000 + 2 * leaseMs + 15 * tokenMs;
}

/**
 * Returns the plan for the case that the site with the index `holder` has the ticket at the start of each episode. The
 * plans for different holders differ only in the sites and nodes that they name.
 */
export function planSiteFaults(options: SiteFuzzOptions, holder = 0): readonly PlannedFault[] {
  const setup = fuzzSites(options);
  const random = new Random(options.seed, "plan of sites");
  const plan: SiteFault[] = [];
  for (let from = 0; from < options.minutes * 60_000; from += episodeMs(setup)) {
    const episode = planEpisode(setup, holder, random);
    plan.push(...episode.map((planned) => ({ ...planned, at: from + LEAD_MS + planned.at })));
  }
  return plan.sort((a, b) => a.at - b.at).map((planned, number) => ({ ...planned, number }));
}

/** Returns the faults of one episode. Times are relative to the main fault. */
function planEpisode(setup: FuzzSites, holder: number, random: Random): readonly SiteFault[] {
  const { sites, leaseMs } = setup;
  const other = (holder + 1 + random.integer(sites.length - 1)) % sites.length;
  const anySite = () => random.pick([holder, other]);
  const soon = () => random.between(-LEAD_MS / 4, leaseMs + random.pick([1000, 15_000]));
  const lengthMs = episodeMs(setup) - LEAD_MS;
  const durationMs = random.chance(0.7) ? lengthMs : random.between(1000, lengthMs);
  const main = drawMainFault(siteAt(setup, holder), siteAt(setup, other), random);
  const plan: SiteFault[] = [{ at: 0, site: main.kind === "command" ? anySite() : holder, durationMs, fault: main }];
  if (random.chance(0.5))
    plan.push({ at: random.between(-LEAD_MS, 2000), site: holder, ...drawCommand(setup, random) });
  for (let count = random.integer(3); count > 0; count--)
    plan.push({ at: soon(), ...drawEtcdFault(siteAt(setup, anySite()), leaseMs, random) });
  for (const planned of drawOrdinaryFaults(setup, holder, random.integer(5), random))
    plan.push({ ...planned, at: soon(), site: holder });
  for (const planned of drawOrdinaryFaults(setup, other, random.integer(2), random))
    plan.push({ ...planned, at: random.chance(0.5) ? soon() : random.between(0, lengthMs / 2), site: other });
  return plan;
}

function siteAt({ sites }: FuzzSites, index: number): SiteOptions {
  return sites[index] as SiteOptions;
}

function drawMainFault({ nodes }: SiteOptions, other: SiteOptions, random: Random): Fault {
  const condition = random.pick(ETCD_LINK_CONDITIONS.filter((each) => each !== "ok"));
  return random.pick<Fault>([
    { kind: "etcd-link", nodes, condition: "cut" },
    { kind: "etcd-link", nodes, condition: "cut" },
    { kind: "etcd-link", nodes, condition },
    { kind: "etcd-link", nodes, condition },
    { kind: "command", request: switchTicket(other.name) },
    { kind: "command", request: switchTicket(other.name) },
    { kind: "command", request: switchTicket(other.name) },
    { kind: "etcd-keys-deleted" },
    { kind: "blackout" },
  ]);
}

/** Draws a command that changes the time that the site needs to stop. */
function drawCommand(setup: FuzzSites, random: Random): TimedFault {
  const timeoutMs = random.pick([1000, 2000, 6000]);
  const configuration = setup.configuration(timeoutMs);
  const fault = random.pick<Fault>([
    { kind: "command", request: configureTicket(random.pick([3000, 15_000]), setup.preferredSite) },
    { kind: "command", request: setMaintenance(true), undo: setMaintenance(false) },
    {
      kind: "command",
      request: { kind: "replace-configuration", configuration, comment: `timeouts of ${timeoutMs} ms` },
    },
  ]);
  return { fault, durationMs: random.between(1000, episodeMs(setup)) };
}

function drawEtcdFault({ nodes }: SiteOptions, leaseMs: Millis, random: Random): TimedFault {
  const fault = random.pick<Fault>([
    { kind: "etcd-keys-deleted" },
    { kind: "etcd-leases-revoked" },
    { kind: "etcd-restored", keepsClusterId: true },
    { kind: "etcd-restored", keepsClusterId: true },
    { kind: "etcd-link", nodes, condition: random.pick(["hold-requests", "lose-responses"]) },
  ]);
  return { fault, durationMs: random.between(100, 3 * leaseMs) };
}

/** Returns up to `count` faults and commands that a single cluster can have too. */
function drawOrdinaryFaults(setup: FuzzSites, site: number, count: number, random: Random): readonly TimedFault[] {
  const { nodes, tokenMs } = siteAt(setup, site);
  const cluster = { nodes, tokenMs, links: 1, devices: ["power"], etcd: true, witness: false, leased: false };
  const faults = Array.from({ length: count }, () => {
    const subjects = { node: random.pick(nodes), resource: random.pick(TICKET_RESOURCES) };
    if (random.chance(0.2)) return drawOrdinaryCommand(subjects.node, subjects.resource, tokenMs, random);
    const context = { ...cluster, ...subjects, random, isPromotable: false, diskLoss: false };
    return random.pickWeighted(faultGenerators(cluster))(context);
  }).filter(({ fault }) => !EXCLUDED_FAULTS.includes(fault.kind));
  const affectsNodes = ({ fault }: TimedFault) => NODE_FAULTS.includes(fault.kind);
  return faults.filter((each) => setup.watchdog || !affectsNodes(each) || each === faults.find(affectsNodes));
}

function drawOrdinaryCommand(node: string, resource: string, tokenMs: Millis, random: Random): TimedFault {
  const [request, undo] = random
    .pick([
      [`node standby ${node}`, `node online ${node}`],
      [`configure property timing=${random.pick([0.5, 1.5, 3]) * tokenMs}ms`, `configure property timing=${tokenMs}ms`],
      [`resource move ${resource} ${node}`],
      [`resource restart ${resource}`],
      ["resource cleanup"],
    ])
    .map((line) => commandRequest(line.split(" ")));
  const fault = { kind: "command", request: request as Request, ...(undo && { undo }) } as const;
  return { fault, durationMs: random.between(1000, 20_000) };
}

export function switchTicket(site: string): Request {
  return { kind: "switch-ticket", ticket: TICKET, site, force: false };
}

export function configureTicket(leaseMs: Millis, preferredSite: string | undefined): Request {
  const edit = {
    kind: "ticket",
    ticket: TICKET,
    options: { leaseMs, ...(preferredSite && { preferredSite }) },
  } as const;
  return { kind: "change-membership", edits: [edit], force: false, comment: `lease of ${leaseMs} ms` };
}

export function setMaintenance(enabled: boolean): Request {
  const edit = { kind: "property", set: { "maintenance-mode": String(enabled) }, remove: [] } as const;
  return { kind: "edit", edit, comment: `maintenance ${enabled}` };
}
