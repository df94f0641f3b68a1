/**
 * Changes the token at run time. The property `timing` is the target; `Revision.timing` is what nodes use. The DC moves
 * it to the target in steps (model/timing.ts), one revision each. docs/internals/timing.md has the safety argument.
 *
 * Never: a step is written before every member has the previous one on disk, in a revision of this view's epoch.
 * Never: `maxMs` is lowered while a lease that is based on a longer token may be running.
 */

import type { Configuration } from "../../cib/configuration.js";
import { isEtcdWitness } from "../../cib/membership/membership-config.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { CLUSTER_AUTHOR, compareVersions } from "../../cib/revisions/revision.js";
import { leaseExpiredAt } from "../../cluster/lease/timing.js";
import type { Heartbeat } from "../../cluster/membership/heartbeat.js";
import { memberNames } from "../../cluster/membership/view.js";
import { witnessLeaseMs } from "../../cluster/witness/client.js";
import { DEFAULT_LONGEST_LEASE_MS } from "../../cluster/witness/messages.js";
import { deepEqual } from "../../model/deep-equal.js";
import { formatDuration, type Millis } from "../../model/duration.js";
import { formatTiming, nextTiming, steadyTiming, type Timing } from "../../model/timing.js";
import { cause, traceCause } from "../../model/trace.js";
import { minWatchdogTimeout } from "../../resources/fencing/watchdog.js";
import { newestRevision } from "../context/queries.js";
import { findFeatureObstacle } from "../peers/compatibility.js";
import { isWitnessUpToDate } from "../quorum/witness-client.js";
import { hasOnDisk } from "../replication/history-sync.js";
import { findWriteObstacle, proposeRevision } from "./commit.js";
import type { DcState, NodeState, StepContext } from "./state.js";
import { setConfigDcState, setConfigState, setSharedState } from "./writer.js";

/** Backoff after a member failed to write a revision. */
const RETRY_BACKOFF_MS: Millis = 10_000;

// --- On every node ---

/** Remembers the timing of a revision that a peer has, but this node does not have yet. Returns true if so. */
export function recordPeerTiming(context: StepContext, { revision: version, peerInfo }: Heartbeat): boolean {
  if (compareVersions(version, newestKnown(context.state).version) <= 0) return false;
  setConfigState(context, { peerTiming: { version, timing: peerInfo?.timing } });
  return true;
}

function newestKnown(state: NodeState) {
  const own = newestRevision(state);
  return state.config.peerTiming && compareVersions(state.config.peerTiming.version, own.version) > 0
    ? state.config.peerTiming
    : own;
}

/** Puts the timing of the newest known revision into effect. Returns true if it has changed. */
export function applyTiming(context: StepContext): boolean {
  const { state } = context;
  const timing = newestKnown(state).timing ?? steadyTiming(state.fileTokenMs);
  if (deepEqual(timing, state.timing)) return false;
  setSharedState(context, { timing });
  context.setToken(timing.tokenMs);
  context.emit({ kind: "keepalive-interval", intervalMs: timing.minMs });
  context.trace("info", "config.timing", { ...timing }, `the token timeout is now ${formatTiming(timing)}`);
  return true;
}

/** Returns the token that `configuration` asks for. Without the property, that is the one in quorate.yaml. */
export function targetToken({ fileTokenMs }: NodeState, configuration: Configuration): Millis {
  return clusterProperty(configuration, "timing") ?? fileTokenMs;
}

// --- On the DC ---

/** Returns an error if the witness would refuse its votes after the token is raised to `targetMs`. */
export function witnessTimingError(
  { membershipConfig, timing, quorum: { witness } }: NodeState,
  targetMs: Millis,
): string | undefined {
  const { longestLeaseMs = DEFAULT_LONGEST_LEASE_MS } = witness;
  const leaseMs = witnessLeaseMs(targetMs);
  const { witness: options } = membershipConfig.quorum;
  if (!options || isEtcdWitness(options) || targetMs <= timing.maxMs || leaseMs <= longestLeaseMs) return undefined;
  return (
    `a token timeout of ${formatDuration(targetMs)} needs a witness lease of ${formatDuration(leaseMs)}: ` +
    "raise longest_lease in witness.yaml to that, and restart the witness first"
  );
}

/** Writes the next step of a change when it is due. Runs on the DC after each step once the view is ready. */
export function maintainTiming(context: StepContext): void {
  const { state, dc, now } = context;
  const { revision } = dc.replication;
  if (dc.config.writing || revision.previousMembership) return;
  const current = revision.timing ?? steadyTiming(state.fileTokenMs);
  const next = nextTiming(current, targetToken(state, revision.configuration));
  if (!next || !mayWriteStep(context, next)) {
    if (dc.config.timingStep) setConfigDcState(context, { timingStep: undefined });
    return;
  }
  // An absent node may hold an uncommitted revision with another step. One of this epoch supersedes it.
  const isOwnEpoch = revision.version.epoch === dc.view.id.epoch;
  const timing = isOwnEpoch ? next : current;
  if (!deepEqual(dc.config.timingStep?.timing, timing)) {
    const delayMs = Math.max(stepDelayMs(state, current, timing), revision.revertsParent ? RETRY_BACKOFF_MS : 0);
    setConfigDcState(context, { timingStep: { timing, dueAt: now.mono + delayMs } });
  }
  // An extended lease can outlast the delay.
  const awaitsLeases = timing.maxMs < current.maxMs && state.status.leases?.expired === false;
  if (now.mono >= (context.dc.config.timingStep?.dueAt ?? now.mono) && !awaitsLeases) proposeStep(context, timing);
}

function mayWriteStep(context: StepContext, timing: Timing): boolean {
  const { view } = context.dc;
  const { revision } = context.dc.replication;
  return (
    !findWriteObstacle(context) &&
    !findFeatureObstacle(context, { timing }) &&
    isWitnessUpToDate(context) &&
    memberNames(view).every((node) => hasOnDisk(context, node, revision.version))
  );
}

/** Returns how long `current` must have been on every member's disk before `next` may follow. */
function stepDelayMs({ status }: NodeState, current: Timing, next: Timing): Millis {
  if (next.maxMs < current.maxMs) {
    const deviceMs = Math.max(0, ...Object.values(status.nodes).map(({ watchdogMs = 0 }) => watchdogMs));
    return Math.max(leaseExpiredAt(0, current.maxMs), minWatchdogTimeout(deviceMs, current.maxMs));
  }
  // Heartbeats and acknowledgements must be as recent as the shorter token requires.
  if (next.tokenMs < current.tokenMs) return current.tokenMs;
  // Every lease must have been renewed to its new length before renewals become less frequent.
  return next.minMs > current.minMs ? current.tokenMs : 0;
}

function proposeStep(context: StepContext, timing: Timing): void {
  const { configuration, membership } = context.dc.replication.revision;
  const { minMs, tokenMs, maxMs } = timing;
  const comment = traceCause(
    context,
    cause("timing", [minMs, tokenMs, maxMs], `use token timeout ${formatTiming(timing)}`),
  );
  setConfigDcState(context, { timingStep: undefined });
  const draft = { author: CLUSTER_AUTHOR, comment, configuration, membership, timing };
  proposeRevision(context, draft, (revision) => ({ kind: "commit-revision", revision, message: "" }));
}

/** Returns the monotonic time at which the next step of a timing change is due, or Infinity. */
export function timingDeadline({ config: { timingStep } }: DcState, steppedAt: number): number {
  return timingStep && timingStep.dueAt > steppedAt ? timingStep.dueAt : Number.POSITIVE_INFINITY;
}
