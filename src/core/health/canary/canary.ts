/**
 * The canary test: one node samples what it serves with the old files, and then with the new ones. After a loss it returns
 * to the old files, which shows whether the new ones were to blame. See docs/internals/managed-files.md.
 *
 * Never: the test goes on for ever.
 */

import { type CanaryReport, mergeReports, portLossName } from "../../cib/files/canary-report.js";
import type { SkippedTest } from "../../cib/files/skipped-tests.js";
import { checkIntervalOf } from "../../cib/health/backend-attributes.js";
import { backendId } from "../../cib/health/backend-states.js";
import type { NodeFacts } from "../../cib/health/node-faults.js";
import { includesEndpoint, isUdp } from "../../cib/health/probe-results.js";
import { isHaproxy } from "../../cib/health/server-states.js";
import type { Millis } from "../../model/duration.js";
import { pick } from "../../model/records.js";
import { PROBE_INTERVAL_MS } from "../probe/tasks.js";
import { NO_REPEATS, requestsToRepeat, type Survey, type SurveyRequest } from "../survey/survey.js";
import { findCoverage } from "./coverage.js";
import { acceptedLosses, expectLosses, findPortChanges, followBackends } from "./intentions.js";
import { includesLoss, type Loss } from "./loss.js";
import { findLosses, helpersIn, mayBeDueToClients, repliesSince, silentProxies } from "./losses.js";
import { type CanaryPlan, hasOnlyProxies } from "./plan.js";
import { worksInHttp } from "./route-losses.js";
import type { Sample } from "./sample.js";
import { withoutRemovedSites } from "./site-losses.js";

export const SAMPLE_INTERVAL_MS: Millis = 300;
/** So many samples in a row must be free of losses. As many with a loss confirm it, also if only every other request fails. */
const SAMPLES = 3;
/** How long a later attempt bears a loss. The server may have one after every reload, for example while it resolves names. */
const LOSS_GRACE_MS: Millis = 8000;
const RECOVERY_MS: Millis = 10_000;
/** The address probe confirms a failure in its second round. The clients' requests are counted meanwhile. */
const HOLDER_MS: Millis = 2 * PROBE_INTERVAL_MS + 500;
/** For a monitor to report. */
const REPORT_MS: Millis = 3000;
const MAX_PHASE_MS: Millis = 60_000;
const MAX_ATTEMPTS = 3;

interface Trial {
  readonly baseline: Sample;
  /** The latest samples without a loss. */
  readonly sound: number;
  /** The counters when the test's own requests had passed and ended. Only the replies since then are those of clients. */
  readonly countedFrom?: Survey["frontends"];
}

interface NewFiles extends Trial {
  readonly kind: "new-files";
  /** The times of the samples with a loss, from the beginning of the phase. */
  readonly lostAt: readonly Millis[];
  /** The accepted losses that any sample has shown. */
  readonly accepted: readonly Loss[];
  /** The latest sample for which the node has made requests. */
  readonly visited?: Sample;
}

interface OldFiles extends Trial {
  readonly kind: "old-files";
  readonly suspects: readonly Loss[];
  /** The old files get as much time to show the loss as the new ones have taken. */
  readonly minMs: Millis;
  /** One of `suspects` has been seen with the old files too. */
  readonly isReproduced: boolean;
}

export type CanaryPhase =
  | { readonly kind: "baseline" }
  | NewFiles
  | OldFiles
  /** A standby keeps its baseline, in case it gets the address before the rollout ends. */
  | {
      readonly kind: "passed";
      readonly skippedTests: readonly SkippedTest[];
      readonly report?: CanaryReport;
      readonly standbyBaseline?: Sample;
    }
  | { readonly kind: "failed"; readonly losses: readonly Loss[] };

export interface Canary {
  readonly plan: CanaryPlan;
  /** The files are a version that the cluster has had before, as with `crm file rollback` or `restore`. */
  readonly isRollback: boolean;
  /** Losses that clients can cause count too. False for certificates, so that a client cannot prevent their renewal. */
  readonly testsTraffic: boolean;
  /** The names of the losses that the administrator intends. */
  readonly intended: readonly string[];
  /** Counts from 1. */
  readonly attempt: number;
  readonly phase: CanaryPhase;
}

export interface CanaryInput {
  readonly sample: Sample;
  /** The time since the node has had the files of this phase. */
  readonly elapsedMs: Millis;
  readonly node: NodeFacts;
  /** The node has an address of the services. */
  readonly isHolder: boolean;
}

export function nextSurvey({ plan: { servers, addresses }, intended, phase }: Canary): SurveyRequest {
  if (!("baseline" in phase)) return { servers, addresses, requests: NO_REPEATS };
  // Any port may replace a stated one that is meant to close.
  const isClosing = (port: number) => phase.kind === "new-files" && intended.includes(portLossName(port));
  return {
    servers,
    addresses: addresses.map((each) => (each.ports?.some(isClosing) ? { address: each.address } : each)),
    requests: hasEndedRequests(phase) ? "none" : requestsToRepeat(phase.baseline),
  };
}

/** Returns whether the files that are being tested may close this port without a loss, because it gave only errors. */
export function isFailingPort({ phase }: Canary, port: number): boolean {
  const closed = phase.kind === "passed" ? phase.report?.closedPorts : undefined;
  const ports = "baseline" in phase ? phase.baseline.failingPorts : closed;
  return ports?.some((each) => each.port === port) ?? false;
}

/** Returns the test after one more sample. */
export function advanceCanary(canary: Canary, input: CanaryInput): Canary {
  const { phase } = canary;
  switch (phase.kind) {
    case "baseline":
      return { ...canary, phase: takeBaseline(canary, input) };
    case "new-files":
      return { ...canary, phase: judgeNewFiles(canary, withCounters(phase, input), input) };
    case "old-files": {
      const next = judgeOldFiles(canary, withCounters(phase, input), input);
      return { ...canary, phase: next, attempt: canary.attempt + (next.kind === "baseline" ? 1 : 0) };
    }
    case "passed":
    case "failed":
      return canary;
  }
}

/** Returns the test after the survey for its baseline has failed. An empty baseline would let any file pass as tested. */
export function withoutBaseline(canary: Canary, elapsedMs: Millis): Canary {
  if (elapsedMs < RECOVERY_MS) return canary;
  const skippedTests = canary.plan.resources.map((resource): SkippedTest => ({ resource, cause: "no-survey" }));
  return { ...canary, phase: { kind: "passed", skippedTests } };
}

/** Returns the test that a node resumes when it has become the holder, or undefined if it has not passed as a standby. */
export function resumeAsHolder(canary: Canary): Canary | undefined {
  const baseline = canary.phase.kind === "passed" ? canary.phase.standbyBaseline : undefined;
  return baseline && { ...canary, phase: beginComparison(baseline) };
}

/** Returns the phase in which the new files are compared with `baseline`. */
export function beginComparison(baseline: Sample): CanaryPhase {
  return { kind: "new-files", baseline, sound: 0, lostAt: [], accepted: [] };
}

function hasEndedRequests({ sound, countedFrom }: Trial): boolean {
  return sound >= SAMPLES || countedFrom !== undefined;
}

function withCounters<Phase extends Trial>(phase: Phase, { sample }: CanaryInput): Phase {
  return hasEndedRequests(phase) ? { countedFrom: sample.frontends, ...phase } : phase;
}

function compare({ testsTraffic, isRollback }: Canary, { baseline, countedFrom }: Trial, sample: Sample): Loss[] {
  const optional = followBackends(baseline, sample)
    .filter(({ expectation }) => expectation === "optional")
    .map(backendId);
  const losses = findLosses(baseline, {
    ...sample,
    backends: sample.backends.filter((each) => !optional.includes(backendId(each))),
    frontends: countedFrom ? repliesSince(countedFrom, sample.frontends) : [],
  });
  // A rollback removes the sites and certificates that the last version has added, and may return a web port to HTTP.
  const isUndone = (loss: Loss) =>
    isRollback &&
    (loss.kind === "site" || loss.kind === "certificate" || (loss.kind === "protocol" && worksInHttp(loss, sample)));
  return losses.filter((loss) => !isUndone(loss) && (testsTraffic || !mayBeDueToClients(loss, sample)));
}

function takeBaseline({ plan, isRollback, phase }: Canary, { sample, elapsedMs }: CanaryInput): CanaryPhase {
  if (hasUntestedBackend(sample) && elapsedMs < MAX_PHASE_MS) return phase;
  // A rollback removes the ports that the last version has added. While a port is missing, another may be the typing error.
  const mayDropPorts =
    isRollback || plan.probedPorts.some((port) => !isUdp(port) && !includesEndpoint(sample.listeners, port));
  const listeners = sample.listeners.filter((each) => !mayDropPorts || includesEndpoint(plan.probedPorts, each));
  const replies = sample.replies.filter((each) => includesEndpoint(listeners, each));
  return beginComparison({ ...sample, listeners, replies });
}

function judgeNewFiles(canary: Canary, earlier: NewFiles, input: CanaryInput): CanaryPhase {
  const { sample, elapsedMs } = input;
  const { plan, attempt, intended } = canary;
  const { baseline } = earlier;
  const found = compare(canary, earlier, sample);
  const accepted = acceptedLosses(found, intended, earlier.accepted);
  const losses = found.filter((loss) => !accepted.includes(loss));
  const phase = {
    ...earlier,
    accepted: [...earlier.accepted, ...accepted.filter((loss) => !includesLoss(earlier.accepted, loss))],
    visited: (hasEndedRequests(earlier) && earlier.visited) || sample,
  };
  if (losses.length === 0) {
    const sound = phase.sound + 1;
    const knowsBackends = !hasUntestedBackend(sample) && silentProxies(baseline, sample).length === 0;
    const isCertain = sound >= SAMPLES && elapsedMs >= holdMs(plan, input) && knowsBackends;
    if (!isCertain && elapsedMs < MAX_PHASE_MS) return { ...phase, sound };
    const report = buildReport(canary, phase, sample);
    const passed = { kind: "passed", skippedTests: skippedBackendTests(plan, baseline, sample), report } as const;
    return input.isHolder ? passed : { ...passed, standbyBaseline: baseline };
  }
  const lostAt = [...phase.lostAt, elapsedMs];
  const hasGracePeriod = attempt > 1 || losses.every(({ mayEnd }) => mayEnd);
  const isConfirmed = lostAt.length >= SAMPLES && (!hasGracePeriod || elapsedMs - Math.min(...lostAt) >= LOSS_GRACE_MS);
  if (!isConfirmed) return { ...phase, sound: 0, lostAt };
  return { kind: "old-files", baseline, sound: 0, suspects: losses, minMs: elapsedMs, isReproduced: false };
}

function buildReport({ plan, intended }: Canary, phase: NewFiles, last: Sample): CanaryReport {
  const { baseline, accepted, visited = last } = phase;
  return mergeReports([
    {
      ...findCoverage(plan, { ...withoutRemovedSites(baseline, visited), faults: last.faults }, baseline),
      ...findPortChanges(plan, baseline, last, intended),
      losses: accepted.map((loss) => pick(loss, "name", "reason")),
      expectations: [...followBackends(baseline, last), ...expectLosses(accepted, last)],
    },
  ]);
}

/** Returns an entry for each HAProxy whose backends could not be compared. That needs their states in both samples. */
function skippedBackendTests({ servers }: CanaryPlan, baseline: Sample, sample: Sample): SkippedTest[] {
  return servers.filter(isHaproxy).flatMap(({ resource }): SkippedTest | [] => {
    const backendsIn = ({ backends }: Sample) => backends.filter((each) => each.resource === resource);
    const isKnown = (each: Sample) => each.reporting.includes(resource) || backendsIn(each).length > 0;
    if (!isKnown(baseline) || !isKnown(sample) || silentProxies(baseline, sample).includes(resource))
      return { resource, cause: "no-statistics" };
    return backendsIn(sample).some(({ state }) => state === "untested") ? { resource, cause: "pending-checks" } : [];
  });
}

/** Waits for the recovery even if the verdict is clear, so that the next rollout does not take the damage for its baseline. */
function judgeOldFiles(canary: Canary, phase: OldFiles, input: CanaryInput): CanaryPhase {
  const { sample, elapsedMs } = input;
  const { plan, attempt } = canary;
  const losses = compare(canary, phase, sample);
  const isReproduced = phase.isReproduced || losses.some((loss) => !loss.lags && includesLoss(phase.suspects, loss));
  const sound = losses.length > 0 || hasUntestedBackend(sample) ? 0 : phase.sound + 1;
  const limitMs = hasUntestedBackend(sample) ? MAX_PHASE_MS : RECOVERY_MS + holdMs(plan, input);
  const hasRecovered = sound >= SAMPLES && elapsedMs >= phase.minMs;
  if (!hasRecovered && elapsedMs < Math.min(limitMs, MAX_PHASE_MS)) return { ...phase, sound, isReproduced };
  const isToBlame = !isReproduced && phase.suspects.some((suspect) => !includesLoss(losses, suspect));
  // Only its files make a proxy close a port. The old ones cannot reopen it if another program has taken it meanwhile.
  const hasClosedPort = hasOnlyProxies(plan) && phase.suspects.some(({ kind }) => kind === "listener");
  return isToBlame || hasClosedPort || attempt === MAX_ATTEMPTS
    ? { kind: "failed", losses: phase.suspects }
    : { kind: "baseline" };
}

function hasUntestedBackend(sample: Sample): boolean {
  return [...sample.backends, ...helpersIn(sample)].some(({ state }) => state === "untested");
}

/** Returns the time after which the slowest source would have shown a loss. */
function holdMs(plan: CanaryPlan, { sample, node, isHolder }: CanaryInput): Millis {
  const monitored = sample.backends
    .filter(({ resource }) => !sample.reporting.includes(resource))
    .map((backend) => 2 * checkIntervalOf(node.attributes, backendId(backend)) + REPORT_MS);
  return Math.max(plan.checkDelayMs, isHolder ? HOLDER_MS : 0, ...monitored);
}
