/**
 * Compares two samples of a node, and names what has worked in the first but not in the second.
 *
 * Never: a fault that the first sample has too is a loss.
 */
import { describeLimit, describeMissingListener } from "../address-probe/judge.js";
import type { Configuration } from "../cib/configuration.js";
import { backendId, expectationsOf, requiredBackends } from "../cib/health/backend-states.js";
import { formatClientPort } from "../cib/health/client-ports.js";
import { type NodeFacts, nodeFaults } from "../cib/health/node-faults.js";
import type { ProbeFailure } from "../cib/health/probe-results.js";
import { groupBy } from "../model/collections.js";
import { FAULT_TEXTS } from "../services/fault-texts.js";
import { failingBackends, isRequired, missingListeners, serves, worsenedReplies } from "../survey/compare.js";
import { type FrontendReplies, type Survey, type SurveyedBackend, urlOf } from "../survey/survey.js";
import type { CanaryPlan } from "./plan.js";

/** Fewer replies say nothing about a frontend. */
const MIN_REPLIES = 20;
/** The rise in the share of each kind of error that is a loss. A new rule may be meant to deny many requests, but not nearly all. */
const ERROR_LIMITS = [
  { count: "failed", maxRise: 0.2, outcome: "get a 5xx status" },
  { count: "rejected", maxRise: 0.2, outcome: "get a 4xx status" },
  { count: "denied", maxRise: 0.8, outcome: "are denied" },
] as const;

/** The findings of the address probe that come from the connections and requests of real clients. */
const PROBED_TRAFFIC: Partial<Record<ProbeFailure["cause"], Loss["kind"]>> = {
  limit: "limit",
  "not-accepting": "limit",
  "server-errors": "traffic",
};

export interface Loss {
  readonly kind: "backend" | "listener" | "reply" | "limit" | "traffic" | "check" | "address-probe";
  /** Tells it from the other losses of its kind. */
  readonly subject: string;
  /** A clause, such as `nothing listens on port 80 of 192.0.2.10`. */
  readonly reason: string;
  /** It is read from the status, which lags by some seconds. */
  readonly lags?: boolean;
}

/** A survey without the optional backends, together with what only the node's status knows. */
export interface Sample extends Survey {
  readonly faults: readonly Loss[];
  /** The backends that are optional only because they get no clients. */
  readonly unusedBackends?: readonly SurveyedBackend[];
}

/** Returns a sample. The backends of a proxy that the host cannot ask, such as LVS, are those of its last monitor. */
export function takeSample(plan: CanaryPlan, survey: Survey, configuration: Configuration, node: NodeFacts): Sample {
  const monitored = requiredBackends(configuration, node.attributes).filter(
    ({ resource }) => plan.resources.includes(resource) && !survey.reporting.includes(resource),
  );
  const backends = [...survey.backends.filter((each) => isRequired(configuration, each)), ...monitored];
  const unusedBackends = survey.backends.filter(
    ({ resource, backend, unused }) => unused && !expectationsOf(configuration, resource).has(backend),
  );
  const faults = nodeFaults(configuration, node).flatMap((fault): Loss | [] => {
    const { kind, resource } = fault;
    if (kind === "check" && plan.checks.includes(resource)) {
      const reason = `${FAULT_TEXTS.check.statement(resource, "")} (${fault.reason})`;
      return { kind, subject: resource, reason, lags: true };
    }
    if (kind === "address-probe" && plan.services.includes(fault.service) && fault.cause !== "duplicate") {
      const subject = [resource, fault.address, fault.port, fault.backendName].join();
      return { kind: PROBED_TRAFFIC[fault.cause] ?? kind, subject, reason: fault.reason, lags: true };
    }
    return [];
  });
  return { ...survey, backends, unusedBackends, faults };
}

export function includesLoss(losses: readonly Loss[], { kind, subject }: Loss): boolean {
  return losses.some((each) => each.kind === kind && each.subject === subject);
}

/** Returns the losses, with the likely cause first. */
export function findLosses(before: Sample, after: Sample): Loss[] {
  return [
    ...lostListeners(before, after),
    ...lostBackends(before, after),
    ...lostHelpers(before, after),
    ...reachedLimits(before, after),
    ...worseReplies(before, after),
    ...after.frontends.flatMap((frontend) => risenErrors(before, frontend) ?? []),
    ...after.faults.filter((fault) => !includesLoss(before.faults, fault)),
  ];
}

/** Returns whether clients can have caused a loss in this sample. At a connection limit, the node's own requests fail too. */
export function mayBeDueToClients({ kind }: Loss, { limits, faults }: Sample): boolean {
  switch (kind) {
    case "traffic":
    case "limit":
      return true;
    case "reply":
    case "check":
    case "address-probe":
      return limits.length > 0 || faults.some((fault) => fault.kind === "limit");
    case "backend":
    case "listener":
      return false;
  }
}

/** Returns the proxies that no longer report their backends. That is no loss, because any reader can fill a stats socket. */
export function silentProxies(before: Survey, after: Survey): Survey["reporting"] {
  return before.reporting.filter((resource) => !after.reporting.includes(resource));
}

function lostListeners(before: Sample, after: Sample): Loss[] {
  const tcp = missingListeners(before.listeners, after.listeners).map((listener) => ({
    subject: formatClientPort(listener),
    reason: describeMissingListener(listener),
  }));
  const udp = missingListeners(before.udpListeners, after.udpListeners).map((listener) => ({
    subject: `udp ${formatClientPort(listener)}`,
    reason: `nothing listens on UDP port ${listener.port} of ${listener.address}`,
  }));
  return [...tcp, ...udp].map((loss) => ({ ...loss, kind: "listener" }));
}

/**
 * Returns a loss for each backend that has lost its usable servers, or has only backup servers left. A removed or
 * `disabled` backend counts only if the proxy has no usable one left. Both are deliberate: it takes two edits to remove
 * a backend that is in use.
 */
function lostBackends(before: Sample, after: Sample): Loss[] {
  return [...groupBy(before.backends, ({ resource }) => resource)].flatMap(([resource, earlier]): Loss[] => {
    const later = after.backends.filter((each) => each.resource === resource);
    if (later.length === 0 && silentProxies(before, after).includes(resource)) return [];
    const lags = !after.reporting.includes(resource);
    const putToUse = (before.unusedBackends ?? [])
      .filter(serves)
      .filter((old) => later.some((each) => backendId(each) === backendId(old)));
    const lost = failingBackends([...earlier, ...putToUse], later);
    if (lost.length === 0 && earlier.some(serves) && !later.some(serves))
      return [{ kind: "backend", subject: resource, reason: `no backend of ${resource} has a usable server`, lags }];
    return lost.map((each) => ({ kind: "backend", subject: backendId(each), reason: describeBackend(each), lags }));
  });
}

/** Returns the unused backends whose state the proxy's rules read. */
export function helpersIn({ unusedBackends = [] }: Sample): SurveyedBackend[] {
  return unusedBackends.filter(({ unused }) => unused === "helper");
}

/**
 * Returns the helpers that have lost their servers, if no helper of that proxy has one left. Helpers take turns, as
 * those of Redis Sentinel do, but without any of them the rules may send clients nowhere.
 */
function lostHelpers(before: Sample, after: Sample): Loss[] {
  return [...groupBy(helpersIn(after), ({ resource }) => resource)].flatMap(([resource, later]) => {
    const earlier = helpersIn(before).filter((each) => each.resource === resource);
    const lost = later.some(serves) ? [] : failingBackends(earlier, later);
    return lost.map((each): Loss => ({ kind: "backend", subject: backendId(each), reason: describeBackend(each) }));
  });
}

function describeBackend({ backend, state, detail }: SurveyedBackend): string {
  const statement = FAULT_TEXTS[state === "backup-only" ? state : "empty-backend"].statement(backend, "");
  return detail ? `${statement}: ${detail}` : statement;
}

function reachedLimits(before: Sample, after: Sample): Loss[] {
  return after.limits
    .filter(({ resource }) => !before.limits.some((each) => each.resource === resource))
    .map((limit) => ({ kind: "limit", subject: limit.resource, reason: describeLimit(limit) }));
}

/** Returns a loss for each request that gets a worse reply, unless the new configuration shows that this is meant. */
export function worseReplies(before: Survey, after: Survey): Loss[] {
  return worsenedReplies(before, after).map(({ earlier, later }) => {
    const url = urlOf(later);
    return {
      kind: "reply",
      subject: url,
      reason: `${url} gives ${later.description} instead of ${earlier.description}`,
    };
  });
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
  const exceeded = ERROR_LIMITS.find(({ count, maxRise }) => {
    const usual = earlier.total < MIN_REPLIES ? 0 : earlier[count] / earlier.total;
    return later[count] / total - usual > maxRise;
  });
  if (!exceeded) return undefined;
  const reason = `${later[exceeded.count]} of ${total} requests to frontend ${frontend} ${exceeded.outcome}`;
  return { kind: "traffic", subject: `${resource} ${frontend}`, reason };
}
