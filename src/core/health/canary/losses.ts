/**
 * Compares two samples of a node, and names what has worked in the first but not in the second.
 *
 * Never: a fault that the first sample has too is a loss.
 */

import { portLossName } from "../../cib/files/canary-report.js";
import { backendId } from "../../cib/health/backend-states.js";
import { isSameSubject, type Protocol } from "../../model/subject.js";
import { FAULT_TEXTS } from "../forecast/fault-texts.js";
import { describeLimit, describeMissingListener } from "../probe/judge.js";
import { failingBackends, missingListeners, removedBackends, serves } from "../survey/compare.js";
import type { Endpoint, FrontendReplies, Survey, SurveyedBackend, Upstream } from "../survey/survey.js";
import { backendLoss, endpointSubject, includesLoss, type Loss, namedLoss } from "./loss.js";
import { newDeadEnds, portsTurnedHttp } from "./route-losses.js";
import { requiredUpstreams, type Sample, unusedBackends } from "./sample.js";
import { lostHandshakes, lostSites, worseCertificates, worseReplies } from "./site-losses.js";

/** Fewer replies say nothing about a frontend. */
const MIN_REPLIES = 20;
/** The rise in the share of each kind of error that is a loss. A new rule may be meant to deny many requests, but not nearly all. */
const ERROR_LIMITS = [
  { count: "failed", maxRise: 0.2, outcome: "get a 5xx status" },
  { count: "rejected", maxRise: 0.2, outcome: "get a 4xx status" },
  { count: "denied", maxRise: 0.8, outcome: "are denied" },
] as const;

/** Returns the losses, with the likely cause first. */
export function findLosses(before: Sample, after: Sample): Loss[] {
  const backends = lostBackends(before, after);
  const servers = closedServers(before, after);
  // One name is enough for one mistake.
  const hasLostServer = ({ endpoint }: Upstream) =>
    servers.some(({ subject }) => isSameSubject(subject, { kind: "server", id: endpoint }));
  const known = [...backends, ...after.upstreams.filter(hasLostServer).map((each) => backendLoss(each))];
  return [
    ...lostListeners(before, after),
    ...portsTurnedHttp(before, after),
    ...backends,
    ...newDeadEnds(before, after).filter((loss) => !includesLoss(known, loss)),
    ...lostHelpers(before, after),
    ...servers,
    ...reachedLimits(before, after),
    ...lostSites(before, after),
    ...worseReplies(before, after),
    ...bypassedBackends(before, after),
    ...lostHandshakes(before, after),
    ...worseCertificates(before, after, after.time),
    ...after.frontends.flatMap((frontend) => risenErrors(before, frontend) ?? []),
    ...newFaults(before, after),
  ];
}

/** Returns whether clients can have caused a loss in this sample. At a connection limit, the node's own requests fail too. */
export function mayBeDueToClients({ kind }: Loss, { limits, faults }: Sample): boolean {
  if (kind === "traffic" || kind === "limit") return true;
  const isAtLimit = limits.length > 0 || faults.some((fault) => fault.kind === "limit");
  return isAtLimit && (kind === "reply" || kind === "check" || kind === "address-probe");
}

/** Returns the proxies that no longer report their backends. That is no loss, because any reader can fill a stats socket. */
export function silentProxies(before: Survey, after: Survey): Survey["reporting"] {
  return before.reporting.filter((resource) => !after.reporting.includes(resource));
}

/** The address probe still expects a failing port that has closed. */
function newFaults({ faults, failingPorts = [] }: Sample, after: Sample): Loss[] {
  const dropped = missingListeners(failingPorts, after.listeners).map(({ port }) => portLossName(port));
  return after.faults.filter((fault) => !includesLoss(faults, fault) && !dropped.includes(fault.name ?? ""));
}

function lostListeners(before: Sample, after: Sample): Loss[] {
  // If the errors have moved to a new port, its number may be a typing error, made while the servers are down.
  const haveErrorsMoved = missingListeners(after.failingPorts ?? [], before.ports).length > 0;
  const required = missingListeners(before.listeners, haveErrorsMoved ? [] : (before.failingPorts ?? []));
  const loss = ({ address, port }: Endpoint, protocol: Protocol): Loss => ({
    kind: "listener",
    subject: endpointSubject({ address, port }, protocol),
    name: portLossName(port, protocol === "udp"),
    reason: describeMissingListener({ address, port, protocol }),
  });
  return [
    ...missingListeners(required, after.listeners).map((each) => loss(each, "tcp")),
    ...missingListeners(before.udpListeners, after.udpListeners).map((each) => loss(each, "udp")),
  ];
}

/**
 * Returns a loss for each backend that has lost its usable servers, or has only backup servers left. A removed or
 * `disabled` backend counts only if the proxy has no usable one left. Both are deliberate: it takes two edits to remove
 * a backend that is in use.
 */
function lostBackends(before: Sample, after: Sample): Loss[] {
  return [...Map.groupBy(before.backends, ({ resource }) => resource)].flatMap(([resource, earlier]): Loss[] => {
    const later = after.backends.filter((each) => each.resource === resource);
    if (later.length === 0 && silentProxies(before, after).includes(resource)) return [];
    const lags = !after.reporting.includes(resource);
    const putToUse = unusedBackends(before)
      .filter(serves)
      .filter((old) => later.some((each) => backendId(each) === backendId(old)));
    const lost = failingBackends([...earlier, ...putToUse], later);
    if (lost.length > 0 || !earlier.some(serves) || later.some(serves))
      return lost.map((each) => ({ ...failingBackend(each), lags }));
    const reason = `no backend of ${resource} has a usable server`;
    return [{ ...namedLoss("backend", { kind: "resource", id: resource }, reason), lags }];
  });
}

/** Returns the unused backends whose state the proxy's rules read. */
export function helpersIn(sample: Sample): SurveyedBackend[] {
  return unusedBackends(sample).filter(({ unused }) => unused === "helper");
}

/**
 * Returns the helpers that have lost their servers, if no helper of that proxy has one left. Helpers take turns, as
 * those of Redis Sentinel do, but without any of them the rules may send clients nowhere.
 */
function lostHelpers(before: Sample, after: Sample): Loss[] {
  return [...Map.groupBy(helpersIn(after), ({ resource }) => resource)].flatMap(([resource, later]) => {
    const earlier = helpersIn(before).filter((each) => each.resource === resource);
    const lost = later.some(serves) ? [] : failingBackends(earlier, later);
    return lost.map(failingBackend);
  });
}

/** Returns the backends that still exist, but no longer get clients. That is no loss if another has taken their place. */
function bypassedBackends(before: Sample, after: Sample): Loss[] {
  if (removedBackends(after.backends, before.backends).length > 0) return [];
  const served = new Set(before.backends.filter(serves).map(backendId));
  return unusedBackends(after)
    .filter((each) => served.has(backendId(each)))
    .map((each) => backendLoss(each, `no frontend sends clients to backend ${each.backend}`));
}

/** Returns the servers that accept no connection, and have either done so before or are new. The proxy does not check them. */
function closedServers(before: Sample, after: Sample): Loss[] {
  const doubtful = new Set(
    before.upstreams.flatMap(({ endpoint, state }) => (state === "closed" || state === "untried" ? endpoint : [])),
  );
  const unseen = silentProxies(after, before);
  // The loss of a whole backend includes its servers.
  const lost = new Set(failingBackends(before.backends, after.backends).map(backendId));
  return requiredUpstreams(after)
    .filter(({ state, endpoint }) => state === "closed" && !doubtful.has(endpoint))
    .filter((each) => !unseen.includes(each.resource) && !lost.has(backendId(each)))
    .map(({ endpoint: id }) => namedLoss("server", { kind: "server", id }, `the server ${id} accepts no connection`));
}

function failingBackend(lost: SurveyedBackend): Loss {
  const kind = lost.state === "backup-only" ? lost.state : "empty-backend";
  const statement = FAULT_TEXTS[kind].statement(lost.backend, "");
  return backendLoss(lost, lost.detail ? `${statement}: ${lost.detail}` : statement);
}

function reachedLimits(before: Sample, after: Sample): Loss[] {
  return after.limits
    .filter(({ resource }) => !before.limits.some((each) => each.resource === resource))
    .map((limit) => namedLoss("limit", { kind: "resource", id: limit.resource }, describeLimit(limit)));
}

/** Returns the replies that the frontends have sent between two readings of their counters. */
export function repliesSince(earlier: Survey["frontends"], later: Survey["frontends"]): FrontendReplies[] {
  return later.map((counts) => {
    const start = findFrontend(earlier, counts);
    const since = (count: "total" | "denied" | "rejected" | "failed") => counts[count] - (start?.[count] ?? 0);
    return {
      ...counts,
      total: since("total"),
      denied: since("denied"),
      rejected: since("rejected"),
      failed: since("failed"),
    };
  });
}

function findFrontend(frontends: Survey["frontends"], { resource, frontend }: FrontendReplies) {
  return frontends.find((each) => each.resource === resource && each.frontend === frontend);
}

/**
 * Returns a loss if the frontend's share of errors has risen too much, or else undefined. Only real clients know all
 * paths that matter. If the frontend had too few requests before, the return to the old files shows what is normal.
 */
function risenErrors(before: Sample, later: FrontendReplies): Loss | undefined {
  const { resource, frontend, total } = later;
  const earlier = findFrontend(before.frontends, later);
  if (!earlier || total < MIN_REPLIES) return undefined;
  const riseOf = (count: "denied" | "rejected" | "failed") =>
    later[count] / total - (earlier.total < MIN_REPLIES ? 0 : earlier[count] / earlier.total);
  // The requests that got a 5xx status before may now get another error.
  const repaired = Math.max(0, -riseOf("failed"));
  const exceeded = ERROR_LIMITS.find(({ count, maxRise }) => riseOf(count) - repaired > maxRise);
  if (!exceeded) return undefined;
  const reason = `${later[exceeded.count]} of ${total} requests to frontend ${frontend} ${exceeded.outcome}`;
  return { ...namedLoss("traffic", { kind: "frontend", id: frontend }, reason), resource };
}
