/**
 * The mutable copy of the state that one step works on. Subsystems reach it only through writer.ts.
 *
 * The previous state is never modified. It is copied once and the copy is changed in place, because most steps are
 * heartbeats, which make several small changes.
 */

import { invariant } from "../../model/invariant.js";
import type { DcState, NodeState } from "./state.js";

/** The key under which a StepContext holds its draft. The import rules keep it inside context/. */
export const DRAFT = Symbol("draft");

export type Mutable<State> = { -readonly [Field in keyof State]: State[Field] };

export class StateDraft {
  readonly state: Mutable<NodeState>;
  /** The copy of the DC's state, made at the first write. */
  #dc: Mutable<DcState> | undefined;

  constructor(before: NodeState) {
    this.state = copyNodeState(before);
  }

  get dc(): Mutable<DcState> {
    const { dc } = this.state;
    invariant(dc, "only the DC may write DC state", { node: this.state.settings.self });
    if (this.#dc !== dc) {
      this.#dc = copyDcState(dc);
      this.state.dc = this.#dc;
    }
    return this.#dc;
  }

  /** Returns a function that undoes all changes since this call. */
  savepoint(): () => void {
    const saved = copyNodeState(this.state);
    // The next write must copy the DC's state instead of changing the saved one.
    this.#dc = undefined;
    return () => Object.assign(this.state, saved);
  }
}

/** Lists the fields because V8 copies a literal several times faster than a spread, and each heartbeat makes a copy. */
function copyNodeState(state: NodeState): Mutable<NodeState> {
  return {
    settings: state.settings,
    membership: state.membership,
    membershipConfig: state.membershipConfig,
    examinedRevision: state.examinedRevision,
    timing: state.timing,
    fileTokenMs: state.fileTokenMs,
    peerTiming: state.peerTiming,
    membershipConfigSince: state.membershipConfigSince,
    nodeIds: state.nodeIds,
    links: state.links,
    linksWithoutCarrier: state.linksWithoutCarrier,
    status: state.status,
    statusView: state.statusView,
    statusSequence: state.statusSequence,
    supersededResults: state.supersededResults,
    revisions: state.revisions,
    unwrittenVersions: state.unwrittenVersions,
    storageHealth: state.storageHealth,
    storageDamage: state.storageDamage,
    reservedEpoch: state.reservedEpoch,
    reserveRetryAt: state.reserveRetryAt,
    writes: state.writes,
    etcd: state.etcd,
    tickets: state.tickets,
    witness: state.witness,
    etcdDevice: state.etcdDevice,
    journal: state.journal,
    stalls: state.stalls,
    progress: state.progress,
    peerInfo: state.peerInfo,
    hints: state.hints,
    hintedAt: state.hintedAt,
    hasWrongKeyFile: state.hasWrongKeyFile,
    runningPreflight: state.runningPreflight,
    watchdog: state.watchdog,
    heartbeatAcks: state.heartbeatAcks,
    leases: state.leases,
    handoverData: state.handoverData,
    readinessPlan: state.readinessPlan,
    readinessChecks: state.readinessChecks,
    readinessDue: state.readinessDue,
    files: state.files,
    reloads: state.reloads,
    readiness: state.readiness,
    readinessSent: state.readinessSent,
    readinessRound: state.readinessRound,
    heldFailures: state.heldFailures,
    resourceChecks: state.resourceChecks,
    twoNode: state.twoNode,
    twoNodeAttributes: state.twoNodeAttributes,
    peerExits: state.peerExits,
    revisionSentAt: state.revisionSentAt,
    fencedButAlive: state.fencedButAlive,
    execution: state.execution,
    fenceRuns: state.fenceRuns,
    deviceQueries: state.deviceQueries,
    forcedOperations: state.forcedOperations,
    fencer: state.fencer,
    dc: state.dc,
    forwardedRequests: state.forwardedRequests,
    alertSequence: state.alertSequence,
    keys: state.keys,
    stopping: state.stopping,
    outdated: state.outdated,
    restart: state.restart,
    fenced: state.fenced,
    nextCorrelationId: state.nextCorrelationId,
    settled: state.settled,
    wakeAt: state.wakeAt,
    steppedAt: state.steppedAt,
    startedAt: state.startedAt,
  };
}

function copyDcState(state: DcState): Mutable<DcState> {
  return {
    view: state.view,
    phase: state.phase,
    reports: state.reports,
    statusReplicas: state.statusReplicas,
    fetchesSent: state.fetchesSent,
    revision: state.revision,
    nextSequence: state.nextSequence,
    memberStores: state.memberStores,
    pendingBroadcasts: state.pendingBroadcasts,
    journal: state.journal,
    transition: state.transition,
    nextTransitionId: state.nextTransitionId,
    backoff: state.backoff,
    startDelays: state.startDelays,
    schedulerFailures: state.schedulerFailures,
    warnings: state.warnings,
    rescheduleReason: state.rescheduleReason,
    schedulerRun: state.schedulerRun,
    lastSchedulerInput: state.lastSchedulerInput,
    uncommittedMembers: state.uncommittedMembers,
    revalidation: state.revalidation,
    pendingMoves: state.pendingMoves,
    readinessRequests: state.readinessRequests,
    gatedFor: state.gatedFor,
    rolloutWait: state.rolloutWait,
    journaledResults: state.journaledResults,
    reloadRequests: state.reloadRequests,
    calls: state.calls,
    inFlightActions: state.inFlightActions,
    abortDeadline: state.abortDeadline,
    lastInFlightResult: state.lastInFlightResult,
    nextCallId: state.nextCallId,
    recheckAt: state.recheckAt,
    clockOffset: state.clockOffset,
    claimEndsAt: state.claimEndsAt,
    graceEndsAt: state.graceEndsAt,
    lastProposed: state.lastProposed,
    quorumInputs: state.quorumInputs,
    quorateSince: state.quorateSince,
    installedAt: state.installedAt,
    proposalRetryAt: state.proposalRetryAt,
    timingStep: state.timingStep,
    pendingReconfiguration: state.pendingReconfiguration,
    writing: state.writing,
    preflight: state.preflight,
    membersWithUncertainWrites: state.membersWithUncertainWrites,
    awaitingWitnessAck: state.awaitingWitnessAck,
    pendingFetch: state.pendingFetch,
    backoffUntil: state.backoffUntil,
    earlyResults: state.earlyResults,
    dampenedAttributes: state.dampenedAttributes,
    queue: state.queue,
    earlyShutdownRequests: state.earlyShutdownRequests,
    restartRequests: state.restartRequests,
  };
}
