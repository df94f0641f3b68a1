/** Turns the observations of a round into the comparisons of one service. See docs/internals/service-health.md. */

import {
  ASPECTS,
  type Aspect,
  type Comparison,
  DIFFERENCE_KINDS,
  type Difference,
  type HolderRecord,
  type Lack,
  type UntestedAspect,
} from "../../cib/health/comparisons.js";
import { awaitsFirstResult, includesEndpoint, type ProbedPort } from "../../cib/health/probe-results.js";
import { at } from "../../model/collections.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import { getOwn } from "../../model/records.js";
import { ADDRESS_FAMILIES, type AddressFamily, isSameSubject, type Subject } from "../../model/subject.js";
import type { Endpoint } from "../survey/survey.js";
import { type AspectResult, COMPARATORS, portSubject } from "./aspects.js";
import { type Departure, findDeparture } from "./departure.js";
import { probersOf, resultOf, tcpPortsOf } from "./firewalls.js";
import { updateRecords, withoutPorts } from "./holder-records.js";
import { earlierComparison, findHolder, type Observations, offerOf, probeOn } from "./observations.js";
import type { StandbyPlan } from "./plan.js";
import { defaultRoutesOf, missingRoute } from "./routes.js";

/** Tools update one node after another, so a difference is a warning only after this time. */
const CONFIRMATION_MS: Millis = 15_000;
/** For each aspect. This bounds the size of the status. */
const MAX_DIFFERENCES = 4;

export interface Judgement {
  readonly comparisons: ReadonlyMap<NodeName, Comparison>;
  readonly records: readonly HolderRecord[];
}

/** Returns the new comparisons and records of a service. While it has no holder, the standbys keep their results. */
export function judgeService(seen: Observations, plan: StandbyPlan, before: readonly HolderRecord[]): Judgement {
  const holder = findHolder(seen, plan);
  const records = updateRecords(before, seen, plan, holder);
  const comparisons = new Map<NodeName, Comparison>();
  for (const node of plan.nodes.filter((each) => each !== holder)) {
    const comparison = holder ? compareStandby(seen, plan, holder, node, records) : earlierComparison(seen, plan, node);
    if (comparison) comparisons.set(node, comparison);
  }
  if (!holder) return { comparisons, records };
  const departure = findDeparture(seen, plan, holder, records);
  const own = departure ? explainDeparture(seen, plan, holder, departure) : compareHolder(seen, plan, holder, records);
  if (own) comparisons.set(holder, own);
  const concluded = records.map((record) => {
    if (record.node === holder) return departure ? { ...record, wasLeft: true } : record;
    // If a lasting difference explains the outage, the warning ends with the repair, and needs no cleanup. A node that
    // is cut off cannot probe its successor, so it would be blamed only after its repair.
    const differences = comparisons.get(record.node)?.differences;
    const isExplained = record.outage?.isBlamed
      ? differences?.every(({ kind }) => kind !== "experience")
      : differences?.some(({ kind, isConfirmed }) => kind === "network" && isConfirmed);
    return isExplained ? withoutPorts(record, ({ cause }) => cause !== "hidden") : record;
  });
  return { comparisons, records: concluded };
}

function explainDeparture(seen: Observations, plan: StandbyPlan, holder: NodeName, departure: Departure): Comparison {
  const earlier = earlierComparison(seen, plan, holder)?.differences ?? [];
  const differences = departure.lacks
    .map((each) => toDifference(seen, plan, each.kind, each, earlier))
    .map((each) => ({ ...each, isConfirmed: true }));
  return { ...uncompared(holder), differences, servesNobody: true, leavesFor: departure.targets };
}

/**
 * Returns what the holder does not serve although the address probe may pass, or undefined if nothing is known. The
 * probe comes from the holder's own network, so only the holder's record shows that it has lost a default route.
 */
function compareHolder(
  seen: Observations,
  plan: StandbyPlan,
  holder: NodeName,
  records: readonly HolderRecord[],
): Comparison | undefined {
  const earlier = earlierComparison(seen, plan, holder)?.differences ?? [];
  const routes = defaultRoutesOf(seen, plan, holder);
  const concerns = ({ subject }: Difference, family: AddressFamily) =>
    subject.kind === "clients" && subject.family === family;
  const lost = (records.find(({ node }) => node === holder)?.routedFamilies ?? []).filter((family) =>
    routes.has(family) ? !routes.get(family) : earlier.some((each) => concerns(each, family)),
  );
  const decided = ADDRESS_FAMILIES.filter((family) => routes.get(family) || lost.includes(family));
  const inherited = inheritedComparison(seen, plan, holder) ?? uncompared(holder);
  const differences = [
    ...inherited.differences.filter((each) => !decided.some((family) => concerns(each, family))),
    ...lost.map((family) => toDifference(seen, plan, "route", missingRoute(family), earlier)),
  ].sort((a, b) => DIFFERENCE_KINDS.indexOf(a.kind) - DIFFERENCE_KINDS.indexOf(b.kind));
  return differences.length > 0 ? { ...inherited, differences, isInherited: true } : undefined;
}

/** Returns what a holder lacked as a standby, unless that is disproved. It may be the only evidence of an outage. */
function inheritedComparison(seen: Observations, plan: StandbyPlan, holder: NodeName): Comparison | undefined {
  const earlier = earlierComparison(seen, plan, holder);
  if (!earlier) return undefined;
  const probe = probeOn(seen, holder, plan.service);
  // The return of another node disproves nothing until that node has tried the ports.
  const awaitsProbe = earlier.isInherited === true && probe !== undefined && awaitsFirstResult(probe);
  const isUntested = awaitsProbe || probersOf(seen, plan, holder, holder).length === 0;
  const differences = earlier.differences.filter(
    (each) => each.isConfirmed && (isUntested || outlastsTakeover(seen, plan, holder, earlier.holder, each)),
  );
  if (differences.length === 0) return undefined;
  const servesNobody = isUntested && earlier.servesNobody;
  return { ...uncompared(earlier.holder), differences, servesNobody, isInherited: true };
}

/**
 * Returns whether a difference of the new `holder` stands although another node can probe it. The address probe takes
 * over for its own ports. For anything else, the `former` holder stays the standard.
 */
function outlastsTakeover(
  seen: Observations,
  plan: StandbyPlan,
  holder: NodeName,
  former: NodeName,
  { kind, subject }: Difference,
): boolean {
  if (kind === "experience" || kind === "network" || former === holder || !plan.nodes.includes(former)) return false;
  const probed = probeOn(seen, holder, plan.service)?.ports ?? [];
  if (probed.some((port) => isSameSubject(portSubject(plan, port), subject))) return false;
  const served = offerOf(seen, former, plan);
  const offered = offerOf(seen, holder, plan);
  if (!served || !offered) return true;
  const result = COMPARATORS[kind]({ seen, plan, holder: former, standby: holder, served, offered });
  return result.kind === "compared"
    ? result.lacks.some((each) => isSameSubject(each.subject, subject))
    : result.kind === "unobserved";
}

function uncompared(holder: NodeName): Comparison {
  return { holder, compared: [], untested: [], differences: [], servesNobody: false };
}

/** Returns the comparison, or undefined if nothing is known about the standby. */
function compareStandby(
  seen: Observations,
  plan: StandbyPlan,
  holder: NodeName,
  standby: NodeName,
  records: readonly HolderRecord[],
): Comparison | undefined {
  const earlier = earlierComparison(seen, plan, standby);
  const record = records.find(({ node }) => node === standby);
  const served = offerOf(seen, holder, plan);
  const offered = offerOf(seen, standby, plan);
  if (!(served && offered) && !earlier && !record?.outage?.isBlamed) return undefined;
  const compareAspect = (aspect: Aspect): AspectResult => {
    if (served && offered) return COMPARATORS[aspect]({ seen, plan, holder, standby, served, offered });
    const applies = earlier?.compared.includes(aspect) || earlier?.untested.some((each) => each.aspect === aspect);
    const reason = publicText`${served ? standby : holder} could not be surveyed`;
    return applies || aspect === "firewall" ? { kind: "unobserved", reason } : { kind: "inapplicable" };
  };
  const results = ASPECTS.map((aspect) => ({ aspect, result: compareAspect(aspect) }));
  const known = earlier?.differences ?? [];
  const observed = results.flatMap(({ aspect, result }): Difference[] => {
    if (result.kind === "unobserved") return known.filter(({ kind }) => kind === aspect);
    if (result.kind !== "compared") return [];
    return result.lacks.slice(0, MAX_DIFFERENCES).map((each) => toDifference(seen, plan, aspect, each, known));
  });
  const outage = record?.outage;
  const explains = ({ kind, subject, isConfirmed }: Difference, port: Endpoint) =>
    isConfirmed && (kind === "network" || isSameSubject(subject, portSubject(plan, port)));
  const unexplained = (outage?.isBlamed ? outage.ports : []).filter(
    (port) => !observed.some((each) => explains(each, port)),
  );
  const experience = unexplained.map((port) => experienceOf(plan, port, outage?.since ?? seen.now));
  const differences = [...observed, ...experience.slice(0, MAX_DIFFERENCES)];
  const found = results.flatMap(({ result }) => (result.kind === "compared" ? result.lacks : []));
  const lost = [...found, ...experience].map(({ subject }) => subject);
  const isStale = results.some(
    ({ aspect, result }) => result.kind === "unobserved" && observed.some(({ kind }) => kind === aspect),
  );
  const arpDoubt = findArpDoubt(seen, plan, holder, standby, records);
  return {
    holder,
    compared: results.flatMap(({ aspect, result }) => (result.kind === "compared" ? aspect : [])),
    untested: results.flatMap(({ aspect, result }) => untestedOf(aspect, result)),
    differences,
    servesNobody:
      observed.some(({ kind }) => kind === "network") ||
      coversService(seen, plan, holder, lost) ||
      (isStale && earlier?.servesNobody === true),
    ...(arpDoubt && { arpDoubt }),
    ...(record?.servedAt !== undefined && { servedAt: record.servedAt }),
  };
}

function toDifference(
  { now }: Observations,
  plan: StandbyPlan,
  kind: Aspect,
  { subject, reason }: Lack,
  earlier: readonly Difference[],
): Difference {
  const first = earlier.find((each) => each.kind === kind && isSameSubject(each.subject, subject));
  // The clock may have been set back, or may be that of another DC.
  const since = Math.min(first?.since ?? now, now);
  const isConfirmed = first?.isConfirmed === true || now - since >= CONFIRMATION_MS;
  return { kind, resource: ownerOf(plan, subject), subject, reason, since, isConfirmed };
}

/** Returns the primitive of the address that a port names, or else that of the first address. */
function ownerOf({ addresses }: StandbyPlan, subject: Subject): ResourceId {
  const named = addresses.find(({ address }) => subject.kind === "port" && address === subject.address);
  return (named ?? at(addresses, 0)).resource;
}

function experienceOf(plan: StandbyPlan, port: Endpoint, since: number): Difference {
  const subject = portSubject(plan, port);
  const reason = publicText`it was unreachable when this node last held the address`;
  return { kind: "experience", resource: ownerOf(plan, subject), subject, reason, since, isConfirmed: true };
}

/** Returns what a node's record says, for the time until the node has been compared. Undefined if it has no fault. */
export function recalledComparison(plan: StandbyPlan, { node, outage }: HolderRecord): Comparison | undefined {
  if (!outage?.isBlamed) return undefined;
  const differences = outage.ports.slice(0, MAX_DIFFERENCES).map((port) => experienceOf(plan, port, outage.since));
  return { ...uncompared(node), differences, servesNobody: outage.isWhole };
}

function untestedOf(aspect: Aspect, result: AspectResult): UntestedAspect[] {
  if (result.kind === "inapplicable") return [];
  const reason = result.kind === "compared" ? result.gap : result.reason;
  return reason ? [{ aspect, reason }] : [];
}

/** Returns whether `lost` has all ports that clients are known to use. */
function coversService(seen: Observations, plan: StandbyPlan, holder: NodeName, lost: readonly Subject[]): boolean {
  const isLost = (port: Endpoint & Partial<ProbedPort>) =>
    lost.some((each) => isSameSubject(each, portSubject(plan, port)));
  const probed = probeOn(seen, holder, plan.service)?.ports ?? [];
  const tcp = tcpPortsOf(seen, plan, holder);
  const ports = probed.length > 0 ? probed : [...tcp, ...(offerOf(seen, holder, plan)?.udpListeners ?? [])];
  // A DNS check uses UDP, even on a port without a protocol.
  const lacksUdp = (port: Endpoint) => !includesEndpoint(tcp, port) && isLost({ ...port, protocol: "udp" });
  return ports.length > 0 && ports.every((port) => isLost(port) || lacksUdp(port));
}

/** Returns why the network may ignore the standby's claim to the address, unless a move has already worked. */
function findArpDoubt(
  seen: Observations,
  plan: StandbyPlan,
  holder: NodeName,
  standby: NodeName,
  records: readonly HolderRecord[],
): PublicText | undefined {
  if (plan.isRouted || records.filter(({ servedAt }) => servedAt !== undefined).length > 1) return undefined;
  const routes = plan.addresses.flatMap(({ address }) => resultOf(seen, holder, standby, address) ?? []);
  if (routes.some(({ isRouted }) => isRouted)) return publicText`${holder} reaches ${standby} only through a gateway`;
  const cloud = getOwn(seen.surveys, standby)?.cloud;
  if (cloud !== undefined) return publicText`the firmware of ${standby} names the cloud ${cloud}`;
  return routes.length > 0 ? undefined : earlierComparison(seen, plan, standby)?.arpDoubt;
}
