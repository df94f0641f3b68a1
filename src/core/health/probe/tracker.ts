/**
 * The holder's knowledge of one service after some rounds of the address probe.
 *
 * Never: a failure that was seen once is reported; a port that has never answered is expected to, unless it is stated;
 * a confirmed failure ends because no node has tried its port.
 */

import {
  includesEndpoint,
  includesPort,
  isFoundByHolder,
  isSamePort,
  PROBE_CAUSES,
  type ProbedPort,
  type ProbeFailure,
  type ProbeResult,
} from "../../cib/health/probe-results.js";
import { type ErrorStreak, extendStreaks, judgeStreaks } from "./error-streaks.js";
import { judgeAttempts, judgeInspection, withoutIsolatedFailures } from "./judge.js";
import {
  candidatePorts,
  expectedPorts,
  inheritedPorts,
  inspectionRequest,
  isTestable,
  learnUdpPorts,
  mergePorts,
  type ProbePlan,
} from "./plan.js";
import type { Inspection, InspectionRequest, PortAttempt } from "./tasks.js";

/** A server may open its ports one after another, so the search goes on for this many rounds after the first answer. */
const SEARCHES_AFTER_ANSWER = 2;
/** The search backs off to this many rounds, so that a closed firewall does not take it for a port scan. */
const MAX_SEARCH_PAUSE = 100;
/** After this many rounds in which no node could try the ports, their state is unknown. */
const MAX_UNTRIED_ROUNDS = 3;

/** The search for the ports that answer. `pause` and `wait` count rounds. */
type Search =
  /** The definition is new. The next inspection shows which ports of an earlier one the service still has. */
  | { readonly kind: "redefined" }
  | { readonly kind: "unanswered"; readonly pause: number; readonly wait: number }
  | { readonly kind: "answered"; readonly remaining: number }
  | { readonly kind: "ended" };

interface Sighting {
  readonly failure: ProbeFailure;
  readonly isConfirmed: boolean;
}

export interface Tracker {
  readonly plan: ProbePlan;
  readonly learned: readonly ProbedPort[];
  readonly answered: readonly ProbedPort[];
  readonly search: Search;
  /** The failures of the latest inspection, and of the latest attempts. */
  readonly local: readonly Sighting[];
  readonly remote: readonly Sighting[];
  readonly streaks: readonly ErrorStreak[];
  /** Selects the node that tries the ports. It advances after a failure, so that another node confirms that. */
  readonly turn: number;
  readonly untriedRounds: number;
}

/** Returns a tracker that continues from the ports and the confirmed failures that are on record. */
export function startTracker(
  plan: ProbePlan,
  recorded: { readonly digest: string; readonly ports: readonly ProbedPort[] } | undefined,
  failures: readonly ProbeFailure[],
): Tracker {
  const isCurrent = recorded?.digest === plan.digest;
  const learned = isCurrent ? recorded.ports : inheritedPorts(plan, recorded?.ports ?? []);
  const expected = expectedPorts(plan, learned);
  const sightings = failures
    .filter((failure) => failure.port === undefined || includesEndpoint(expected, failure))
    .map((failure) => ({ failure, isConfirmed: true }));
  const isLocal = ({ failure }: Sighting) => isFoundByHolder(failure);
  return {
    plan,
    learned,
    answered: [],
    search: { kind: isCurrent ? "ended" : "redefined" },
    streaks: [],
    local: sightings.filter(isLocal),
    remote: sightings.filter((each) => !isLocal(each)),
    turn: 0,
    untriedRounds: 0,
  };
}

/** Returns what the holder is to inspect in the next round. Further ports are of no use unless another node can try them. */
export function nextInspection(tracker: Tracker, hasProber: boolean): InspectionRequest {
  const { plan, learned, search, remote, untriedRounds } = tracker;
  const testsNetwork = hasProber && (remote.length > 0 || untriedRounds > 0);
  if (search.kind === "redefined")
    return inspectionRequest(plan, expectedPorts(plan, []), { discovers: true, testsNetwork });
  const discovers = hasProber && isSearching(tracker);
  return inspectionRequest(plan, expectedPorts(plan, learned), { discovers, testsNetwork });
}

/** Returns whether the probe should search for ports in this round. The search pauses while a port fails. */
function isSearching({ search, remote }: Tracker): boolean {
  if (remote.length > 0) return false;
  return search.kind === "unanswered" ? search.wait === 0 : search.kind !== "ended";
}

/** Returns the ports that another node is to try in this round. */
export function portsToTry(tracker: Tracker, inspection: Inspection): ProbedPort[] {
  const { plan, learned } = tracker;
  const ports = mergePorts(expectedPorts(plan, learned), isSearching(tracker) ? candidatePorts(plan, inspection) : []);
  return ports.filter((port) => isTestable(plan, port));
}

/** Returns the tracker after the first half of a round. `now` is in milliseconds since 1970. */
export function withInspection(before: Tracker, inspection: Inspection, now: number): Tracker {
  const tracker = before.search.kind === "redefined" ? withoutFormerPorts(before, inspection) : before;
  const { plan, local } = tracker;
  const learned = learnUdpPorts(plan, tracker.learned, inspection);
  const streaks = extendStreaks(tracker.streaks, inspection.replies);
  const failures = [...judgeInspection(plan, inspection, learned, now), ...judgeStreaks(plan, streaks, now)];
  // The handshake of a port that has turned out to be UDP has failed for no reason.
  const remote = tracker.remote.filter(({ failure }) => includesEndpoint(expectedPorts(plan, learned), failure));
  return { ...tracker, learned, streaks, local: confirm(local, failures), remote };
}

/**
 * Returns the tracker without the ports that are no longer candidates, and with its search restarted. The other ports
 * stay expected, so that a change during an outage does not end its alarm.
 */
function withoutFormerPorts(tracker: Tracker, inspection: Inspection): Tracker {
  const candidates = candidatePorts(tracker.plan, inspection);
  const learned = tracker.learned.filter((port) => includesPort(candidates, port));
  const remote = tracker.remote.filter(({ failure }) => includesEndpoint(candidates, failure));
  return { ...tracker, learned, remote, search: { kind: "unanswered", pause: 0, wait: 0 } };
}

/** Returns the tracker after the second half of a round. `reported` is empty if no node has answered. */
export function withAttempts(
  tracker: Tracker,
  inspection: Inspection,
  reported: readonly PortAttempt[],
  now: number,
): Tracker {
  const { plan, turn } = tracker;
  const attempts = withoutIsolatedFailures(inspection, reported);
  const passed = attempts.filter(({ outcome }) => outcome === "passed");
  const expected = expectedPorts(plan, tracker.learned);
  const required = attempts.filter((each) => includesPort(expected, each));
  const failures = judgeAttempts(plan, inspection, required, now);
  // A port that appears while another fails may be the mistake.
  const learned = failures.length > 0 ? tracker.learned : mergePorts(tracker.learned, passed);
  const search = failures.length > 0 ? tracker.search : advanceSearch(tracker.search, learned.length > 0);
  const next = { ...tracker, learned, search, answered: mergePorts(tracker.answered, passed) };
  if (attempts.every(({ outcome }) => outcome === "untried")) {
    const untriedRounds = tracker.untriedRounds + 1;
    const remote = untriedRounds < MAX_UNTRIED_ROUNDS ? tracker.remote : untriedFailures(tracker, attempts);
    return { ...next, turn: turn + 1, untriedRounds, remote };
  }
  const hasSucceeded = failures.length === 0 && passed.length > 0;
  const remote = [...confirm(tracker.remote, failures), ...untriedFailures(tracker, attempts)];
  return { ...next, turn: hasSucceeded ? turn : turn + 1, untriedRounds: 0, remote };
}

/** Returns the tracker after a round without another node. The search resumes as soon as there is one. */
export function withoutProber(tracker: Tracker): Tracker {
  return { ...tracker, untriedRounds: MAX_UNTRIED_ROUNDS, remote: untriedFailures(tracker, []) };
}

/** Returns the confirmed failures of the ports about which the attempts say nothing. */
function untriedFailures({ remote }: Tracker, attempts: readonly PortAttempt[]): Sighting[] {
  const tried = attempts.filter(({ outcome }) => outcome !== "untried");
  return remote.filter(({ failure, isConfirmed }) => isConfirmed && !includesEndpoint(tried, failure));
}

export function resultOf({ plan, learned, answered, local, remote, untriedRounds }: Tracker): ProbeResult {
  const ports = expectedPorts(plan, learned);
  const confirmed = remote.filter(({ isConfirmed }) => isConfirmed);
  // A local failure is the likely cause of a confirmed failure, so it need not wait for another round.
  const failures = [...local.filter(({ isConfirmed }) => isConfirmed || confirmed.length > 0), ...confirmed]
    .map(({ failure }) => failure)
    .sort((a, b) => PROBE_CAUSES.indexOf(a.cause) - PROBE_CAUSES.indexOf(b.cause));
  return {
    ports,
    answered: ports.filter((port) => includesPort(answered, port)),
    isProbed: ports.some((port) => isTestable(plan, port)) && untriedRounds < MAX_UNTRIED_ROUNDS,
    failures,
  };
}

/**
 * Returns a sighting for each failure, which is confirmed if `earlier` has it too. A failure keeps its first wording
 * while its cause stays, because each change raises an alert.
 */
function confirm(earlier: readonly Sighting[], failures: readonly ProbeFailure[]): Sighting[] {
  return failures.map((failure) => {
    const first = earlier.find(
      (each) => isSamePort(each.failure, failure) && each.failure.backendName === failure.backendName,
    )?.failure;
    if (!first) return { failure, isConfirmed: false };
    return { failure: first.cause === failure.cause ? first : { ...failure, since: first.since }, isConfirmed: true };
  });
}

function advanceSearch(search: Search, hasAnswered: boolean): Search {
  switch (search.kind) {
    case "unanswered": {
      if (hasAnswered) return { kind: "answered", remaining: SEARCHES_AFTER_ANSWER };
      if (search.wait > 0) return { ...search, wait: search.wait - 1 };
      return { kind: "unanswered", wait: search.pause, pause: Math.min(MAX_SEARCH_PAUSE, 2 * search.pause || 2) };
    }
    case "answered":
      return search.remaining > 1 ? { ...search, remaining: search.remaining - 1 } : { kind: "ended" };
    case "redefined":
    case "ended":
      return search;
  }
}
