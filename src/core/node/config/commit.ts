/**
 * Commits configuration revisions. The DC writes one revision at a time.
 *
 * A revision that one member failed to write is still on the other members' disks, where it would be the newest
 * revision after a crash. It is therefore not deleted, but followed by a rollback revision that repeats the previous
 * content.
 *
 * A change of protection takes two revisions (`Revision.pending`), because a node acts on its newest revision without
 * knowing whether it is committed.
 *
 * Never: the DC commits a change before every member of the view has it on disk.
 * Never: a revision number is used twice.
 */

import { findAddressConflicts } from "../../cib/addresses/address-conflicts.js";
import { type Configuration, primitivesOf } from "../../cib/configuration.js";
import type { ManagedFiles } from "../../cib/files/managed-files.js";
import type { Credentials } from "../../cib/membership/credentials.js";
import { confirmedOffNodes, type MembershipConfig } from "../../cib/membership/membership-config.js";
import { effectiveValues } from "../../cib/options/attribute-sets.js";
import { isEmptyVersion } from "../../cib/revisions/history.js";
import {
  type AppliedFile,
  CLUSTER_AUTHOR,
  formatVersion,
  type PendingChange,
  type Revision,
  type RevisionVersion,
  type SecretValues,
} from "../../cib/revisions/revision.js";
import { referencedSecrets } from "../../cib/secrets/secret-values.js";
import { isError, validateChange } from "../../cib/validation/validate.js";
import { describeMissingVotes } from "../../client/missing-votes.js";
import { memberNames } from "../../cluster/membership/view.js";
import { evaluateQuorum } from "../../cluster/quorum/quorum.js";
import { parseBoolean } from "../../model/boolean.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { publicText } from "../../model/public-text.js";
import { pick } from "../../model/records.js";
import type { Refusal } from "../../model/refusal.js";
import { shellLine, shellQuote } from "../../model/shell.js";
import { steadyTiming, type Timing } from "../../model/timing.js";
import { cause, traceCause } from "../../model/trace.js";
import type { RequestOrigin } from "../../protocol/client-api.js";
import { isAvailabilityMode } from "../../resources/fencing/availability-mode.js";
import type { Continuation } from "../context/continuation.js";
import { currentMembershipConfig, currentQuorum, isQuorate } from "../context/queries.js";
import { replyToClient } from "../context/reply.js";
import { abortTransition } from "../controller/abort.js";
import { clearOperationBackoff } from "../controller/backoff.js";
import { currentSchedulerInput } from "../controller/scheduler-input.js";
import { driveFencer } from "../fencer/dispatch.js";
import { journalRevision } from "../journal/replication.js";
import { awaitsProbes, newLeaseError } from "../leases/new-leases.js";
import { withFeatureLevel } from "../peers/compatibility.js";
import { hasJustStartedListening } from "../peers/discovery.js";
import { isOverruled } from "../peers/generations.js";
import { mismatchReports } from "../peers/mismatches.js";
import { allNodesAgreeOnFile, awaitsFirstConfiguration } from "../peers/node-file.js";
import { isRemoved } from "../peers/removal.js";
import { isWitnessUpToDate } from "../quorum/witness-client.js";
import { changeStatus, replicate } from "../replication/broadcast.js";
import { hasOnDisk } from "../replication/history-sync.js";
import { setCommittedRevision } from "../replication/revision-store.js";
import { changesProtection } from "./protection-changes.js";
import type { StepContext } from "./state.js";
import { setConfigDcState } from "./writer.js";

const PENDING_COMMENT = "prepare a change of protection";
/** A new generation skips this many numbers, so that people can tell its revisions from those that it supersedes. */
const GENERATION_GAP = 1000;

/** The content of a revision, before the DC assigns its version. */
export interface RevisionDraft {
  readonly requestId?: string | undefined;
  readonly author: string;
  readonly comment: string;
  readonly configuration: Configuration;
  /** Defaults to the current secrets. */
  readonly secrets?: SecretValues;
  /** Defaults to the current credentials. */
  readonly credentials?: Credentials | undefined;
  /** Defaults to the current managed files. */
  readonly files?: ManagedFiles | undefined;
  /** Defaults to the current record. */
  readonly applied?: AppliedFile | undefined;
  readonly restores?: RevisionVersion;
  /** The new membership configuration, if the revision changes it. */
  readonly membership?: MembershipConfig | undefined;
  /** The previous membership configuration, in the joint revision of a change (see `Revision`). */
  readonly previousMembership?: MembershipConfig | undefined;
  /** Defaults to the current timing. */
  readonly timing?: Timing | undefined;
  readonly pending?: PendingChange;
  /** Set by forced quorum. Defaults to the current generation. */
  readonly generation?: number;
}

/** Returns the reason why no new change may be written now, or undefined. */
export function findWriteObstacle(context: StepContext): string | undefined {
  if (!context.dc.replication.revision.pending) return findQuorumObstacle(context);
  return findCompletionObstacle(context) ?? "an earlier change is still being committed";
}

/**
 * Returns why the resources' configuration or the managed files cannot be changed now, or undefined if they can. Unlike
 * other writes (`findWriteObstacle`), a pair in availability mode accepts these on a single node, and merges them at
 * the next join. `configuration` is the one after the change.
 */
export function findChangeObstacle(context: StepContext, configuration?: Configuration): string | undefined {
  const obstacle = findWriteObstacle(context);
  const current = context.dc.replication.revision;
  const { membershipConfig } = context.state;
  if (!obstacle || current.pending || current.previousMembership || !isWritingAlone(context)) return obstacle;
  if (isRemoved(context.state)) return obstacle;
  if (isOverruled(context.state) || confirmedOffNodes(membershipConfig).includes(context.self)) return obstacle;
  // A notice from the peer can bring a revision that every revision of this view would be older than.
  if (current.version.epoch > context.dc.view.id.epoch) return obstacle;
  if (!isAvailabilityMode(current.configuration, membershipConfig)) return obstacle;
  const keepsProtection =
    !configuration ||
    (isAvailabilityMode(configuration, membershipConfig) &&
      !changesProtection(currentSchedulerInput(context), configuration));
  return keepsProtection ? undefined : `this change affects the protection of resources, and ${obstacle}`;
}

/** Returns whether this node is one of a pair, and the other may be writing revisions too. */
function isWritingAlone({ dc, state }: StepContext): boolean {
  const { configuration, forkedFrom } = dc.replication.revision;
  if (dc.view.members.length > 1 || Object.keys(state.nodeIds).length !== 2) return false;
  return forkedFrom !== undefined || isAvailabilityMode(configuration, state.membershipConfig);
}

/**
 * Returns the version and ancestry of the revision that follows `parent`. Both nodes of a pair may be alone in views of
 * the same epoch, so the one with the lower id then uses odd numbers, and the other even ones.
 */
function nextVersion(
  context: StepContext,
  parent: Revision,
  generation?: number,
): Pick<Revision, "version" | "parent" | "forkedFrom"> {
  const { epoch } = context.dc.view.id;
  const number = Math.max(parent.version.number, context.dc.config.lastProposed) + 1;
  if (generation) return { version: { generation, epoch, number: number + GENERATION_GAP }, parent: parent.version };
  const inherited = pick(parent.version, "generation");
  if (!isWritingAlone(context)) return { version: { ...inherited, epoch, number }, parent: parent.version };
  const { nodeIds } = context.state;
  const parity = Number(nodeIds[context.self] === Math.min(...Object.values(nodeIds)));
  return {
    version: { ...inherited, epoch, number: number % 2 === parity ? number : number + 1 },
    parent: parent.version,
    forkedFrom: parent.forkedFrom ?? parent.version,
  };
}

/** Returns whether quorate.yaml will become the first revision as soon as the nodes have listened for an existing cluster. */
export function canLoadNodeFile(context: StepContext): boolean {
  const { state } = context;
  return awaitsFirstConfiguration(state) && allNodesAgreeOnFile(state) && !findWriteObstacle(context);
}

/**
 * Returns whether the DC is busy with something that will end without an administrator, so that requests can wait for
 * it.
 */
export function isWriting(context: StepContext): boolean {
  const { config, replication } = context.dc;
  if (hasJustStartedListening(context.state) || canLoadNodeFile(context)) return true;
  return config.writing || (replication.revision.pending !== undefined && !findCompletionObstacle(context));
}

/**
 * Returns why this partition lacks the quorum for a change, or undefined if it has it. With two_node, both partitions
 * are quorate until one has fenced the other, and a change acknowledged in that interval could be lost. A single node
 * therefore waits until its peer is known to be down.
 */
function findQuorumObstacle(context: StepContext): string | undefined {
  const { membershipConfig } = context.state;
  if (!isQuorate(context.state)) {
    const { status } = context.state;
    const quorumNote = currentQuorum(context.state)?.note ?? publicText`not evaluated yet`;
    const partition = {
      self: context.self,
      membership: membershipConfig,
      revision: context.dc.replication.revision,
      view: context.dc.view,
      mismatches: mismatchReports(context.state),
      status,
    };
    return [`this partition has no quorum (${quorumNote}).`, ...describeMissingVotes(partition)].join(" ");
  }
  const { configuration, previousMembership } = context.dc.replication.revision;
  // In this mode nothing fences the peer, so the obstacle lasts until an administrator acts.
  const needsHint = isAvailabilityMode(configuration, membershipConfig);
  if (!membershipConfig.quorum.twoNode && !previousMembership?.quorum.twoNode) return undefined;
  const { nodes } = context.state.status;
  const unconfirmedNode = sortedKeys(nodes).find((node) => ["lost", "unseen"].includes(nodes[node]?.state ?? ""));
  if (unconfirmedNode === undefined) return undefined;
  const hint = needsHint ? ` (if the other node is off, run: crm node clearstate ${shellQuote(unconfirmedNode)})` : "";
  return `${unconfirmedNode} is not confirmed down yet${hint}`;
}

/** Refuses a change that introduces a validation error. `membership` is the one after the change. */
export function validateRevision(
  context: StepContext,
  configuration: Configuration,
  membership: MembershipConfig,
): Refusal | undefined {
  const knownConflicts = findAddressConflicts(
    context.dc.replication.revision.configuration,
    context.state.membershipConfig,
  );
  const conflict = findAddressConflicts(configuration, membership).find((each) => !knownConflicts.includes(each));
  if (conflict) return { code: "invalid", message: conflict };
  const issues = validateChange(
    context.dc.replication.revision.configuration,
    configuration,
    { nodes: sortedKeys(membership.nodes) },
    { nodes: sortedKeys(context.state.nodeIds) },
  );
  const [problem, ...otherErrors] = issues.filter(isError);
  if (!problem) return undefined;
  const hint = problem.hint === undefined ? "" : ` (did you mean "${problem.hint}"?)`;
  const others = otherErrors.length > 0 ? ` (and ${otherErrors.length} more)` : "";
  return { code: "invalid", message: `${problem.path.join(".")}: ${problem.message}${hint}${others}` };
}

/** Proposes an administrator's change of the configuration, and replies with `message` once it is in effect. */
export function proposeChange(
  context: StepContext,
  client: RequestOrigin,
  draft: RevisionDraft,
  message: string,
): void {
  const current = context.dc.replication.revision;
  const { comment, configuration, files, applied, requestId, author } = draft;
  const secrets = selectSecrets(context, draft);
  const pending = {
    comment,
    configuration,
    ...(secrets && { secrets }),
    ...(files && files !== current.files && { files }),
    ...(applied && { applied }),
    ...pick(draft, "restores"),
  };
  const first = changesProtection(currentSchedulerInput(context), configuration)
    ? { ...unchangedContent(current), requestId, author, comment: PENDING_COMMENT, pending }
    : draft;
  proposeRevision(context, first, (revision) => ({ kind: "commit-revision", to: client, revision, message }));
}

function unchangedContent({ configuration, membership, previousMembership }: Revision) {
  return { configuration, membership, previousMembership };
}

/**
 * Returns why the pending change cannot be completed now, or undefined if it can. A node that was lost before it stored
 * the pending change may hold an address without the lease that begins.
 */
function findCompletionObstacle(context: StepContext): string | undefined {
  const { pending } = context.dc.replication.revision;
  const leaseError = pending && newLeaseError(currentSchedulerInput(context), pending.configuration);
  return findQuorumObstacle(context) ?? (leaseError && `an earlier change is waiting (${leaseError})`);
}

/** Puts a pending change into effect once every future quorum will know of it, whichever DC prepared it. */
export function completePendingChange(context: StepContext, client?: RequestOrigin, message = ""): void {
  const current = context.dc.replication.revision;
  const { pending, author, comment } = current;
  if (!pending || context.dc.config.writing) return;
  if (
    findCompletionObstacle(context) ||
    !isDurable(context) ||
    awaitsProbes(currentSchedulerInput(context), pending.configuration)
  ) {
    const text = "the change is stored, and takes effect as soon as the cluster can complete it";
    replyToClient(context, client, { kind: "refused", code: "outcome-unknown", message: text });
    return;
  }
  const reply = { ...(client && { to: client }), message };
  const draft = { ...unchangedContent(current), author, comment };
  if (isFinal(context)) {
    const secrets = pending.secrets ?? {};
    const completed = { ...draft, ...pending, secrets };
    proposeRevision(context, completed, (revision) => ({ kind: "change-completed", ...reply, revision }));
  } else
    proposeRevision(context, { ...draft, pending }, (revision) => ({ kind: "commit-revision", ...reply, revision }));
}

/**
 * Activates the revision that completes a change, and replies to the client. A member's failure to write this revision
 * undoes nothing: a DC that lacks it would complete the change again.
 */
export function onChangeCompleted(
  context: StepContext,
  client: RequestOrigin | undefined,
  revision: Revision,
  message: string,
): void {
  activateRevision(context, revision);
  replyToClient(context, client, { kind: "done", message });
}

/**
 * Broadcasts a new revision. `dc.writing` blocks further proposals until this one is committed or rolled back.
 *
 * The first revision stores the membership configuration and the token of quorate.yaml, so that a later edit of one
 * node's file cannot separate it from the others.
 */
export function proposeRevision(
  context: StepContext,
  draft: RevisionDraft,
  buildContinuation: (revision: Revision) => Continuation,
): void {
  const {
    membership = currentMembershipConfig(context.state),
    previousMembership,
    requestId,
    generation,
    secrets: _secrets,
    credentials = context.dc.replication.revision.credentials,
    timing = context.dc.replication.revision.timing ?? steadyTiming(context.state.fileTokenMs),
    files = context.dc.replication.revision.files,
    applied = context.dc.replication.revision.applied,
    ...content
  } = draft;
  const secrets = selectSecrets(context, draft);
  const revision = withFeatureLevel(context, {
    ...nextVersion(context, context.dc.replication.revision, generation),
    membership,
    ...(previousMembership ? { previousMembership } : {}),
    ...(requestId ? { requestId } : {}),
    ...content,
    ...(secrets ? { secrets } : {}),
    ...(credentials ? { credentials } : {}),
    timing,
    ...(files ? { files } : {}),
    ...(applied ? { applied } : {}),
    time: context.now.wall,
  });
  setConfigDcState(context, { writing: true, membersWithUncertainWrites: [], lastProposed: revision.version.number });
  replicate(context, memberNames(context.dc.view), { kind: "write-revision", revision }, buildContinuation(revision));
}

/** Returns only the secrets that the draft's configuration still references. */
function selectSecrets(context: StepContext, { configuration, secrets }: RevisionDraft): Revision["secrets"] {
  const currentRevision = context.dc.replication.revision;
  if (!secrets && configuration === currentRevision.configuration) return currentRevision.secrets;
  return referencedSecrets(configuration, secrets ?? currentRevision.secrets).secrets;
}

/**
 * Commits a revision that all members have acknowledged, or rolls it back if one reported an `error`. If quorum depends
 * on the witness, the commit also waits for the witness to store the revision's version.
 */
export function commitRevision(
  context: StepContext,
  client: RequestOrigin | undefined,
  revision: Revision,
  message: string,
  error: string,
): void {
  if (error) {
    rollBackRevision(context, client, revision, error);
    return;
  }
  if (!isWitnessUpToDate(context)) {
    setConfigDcState(context, { awaitingWitnessAck: { to: client, revision, message } });
    return;
  }
  activateRevision(context, revision);
  if (revision.pending) completePendingChange(context, client, message);
  else replyToClient(context, client, { kind: "done", message });
}

/** Commits the revision that was waiting for the witness, if the witness has stored it. Returns true if so. */
export function commitIfWitnessStored(context: StepContext): boolean {
  const { awaitingWitnessAck } = context.dc.config;
  if (!awaitingWitnessAck || !isQuorate(context.state) || !isWitnessUpToDate(context)) return false;
  setConfigDcState(context, { awaitingWitnessAck: undefined });
  commitRevision(context, awaitingWitnessAck.to, awaitingWitnessAck.revision, awaitingWitnessAck.message, "");
  return true;
}

/** Writes a revision that undoes `failed`. The client gets its reply only after that write. */
export function rollBackRevision(
  context: StepContext,
  client: RequestOrigin | undefined,
  failed: Revision,
  error: string,
): void {
  const {
    requestId: _,
    forkedFrom: _forkedFrom,
    merged: _merged,
    restores: _restores,
    ...current
  } = context.dc.replication.revision;
  const revision: Revision = {
    ...current,
    revertsParent: true,
    ...nextVersion(context, failed),
    author: CLUSTER_AUTHOR,
    time: context.now.wall,
    comment: traceCause(
      context,
      cause(
        "rollback",
        [formatVersion(failed.version)],
        `roll back ${formatVersion(failed.version)}: not every member could write it`,
      ),
    ),
  };
  setConfigDcState(context, { lastProposed: revision.version.number });
  const members = memberNames(context.dc.view);
  const buildContinuation: Continuation = {
    kind: "rollback-written",
    ...(client ? { to: client } : {}),
    revision,
    error: `${error}${adviseOnStandby(current.configuration, failed.configuration)}`,
  };
  replicate(context, members, { kind: "write-revision", revision }, buildContinuation);
}

/** Returns the end of the error for a standby that could not be stored, or else "". A transient standby needs no disk. */
function adviseOnStandby(current: Configuration, failed: Configuration): string {
  const isInStandby = ({ nodes }: Configuration, node: NodeName) =>
    parseBoolean(effectiveValues(nodes[node]?.attributes).standby ?? "") === true;
  const nodes = sortedKeys(failed.nodes).filter((node) => isInStandby(failed, node) && !isInStandby(current, node));
  if (nodes.length === 0) return "";
  return `; for a standby that needs no disk space and lasts until the node restarts, run: crm node standby ${shellLine(nodes)} reboot`;
}

/** Replies once every member has stored the rollback revision, or has failed to. `error` caused the rollback. */
export function onRollbackWritten(
  context: StepContext,
  client: RequestOrigin | undefined,
  revision: Revision,
  error: string,
): void {
  activateRevision(context, revision);
  const refusal: Refusal = isRevertFinal(context, revision)
    ? { code: "failed", message: `the configuration was not changed: ${error}` }
    : { code: "outcome-unknown", message: `the change was reverted, but not on every disk: ${error}` };
  replyToClient(context, client, { kind: "refused", ...refusal });
}

/**
 * Returns false if a crash could bring the reverted change back: a member may have it on disk without the rollback, or
 * an absent node that was sent the change (`sendRevisionToNonMember`) could form a quorum with members that lack the
 * rollback.
 */
function isRevertFinal(context: StepContext, { version, parent = version }: Revision): boolean {
  const mayKeepChange = (node: NodeName) =>
    !hasOnDisk(context, node, version) &&
    (hasOnDisk(context, node, parent) || context.dc.config.membersWithUncertainWrites.includes(node));
  return !memberNames(context.dc.view).some(mayKeepChange) && (hasAllNodes(context) || isDurable(context));
}

/**
 * Replies `done` once a quorum has confirmed the current revision. For requests that find nothing left to change.
 *
 * The DC's own copy proves nothing. The DC may be partitioned without knowing it, so every member must answer once
 * more. Also, an absent node may hold an unacknowledged revision with a higher version, which would win when that node
 * returns. A view that has not written a revision yet therefore writes an unchanged one, like the no-op entry of a new
 * Raft leader.
 */
export function confirmCurrentRevision(
  context: StepContext,
  client: RequestOrigin,
  message: string,
): Refusal | undefined {
  const obstacle = findChangeObstacle(context);
  if (obstacle) return { code: "no-quorum", message: `cannot confirm the current configuration: ${obstacle}` };
  const { version, configuration, membership: membershipConfig, previousMembership } = context.dc.replication.revision;
  if (isFinal(context) && isDurable(context)) {
    changeStatus(context, [], { kind: "reply", to: client, message });
    return undefined;
  }
  const draft = {
    author: CLUSTER_AUTHOR,
    comment: traceCause(
      context,
      cause("confirm", [formatVersion(version)], `confirm revision ${formatVersion(version)}`),
    ),
    configuration,
    membership: membershipConfig,
    previousMembership,
  };
  proposeRevision(context, draft, (revision) => ({ kind: "commit-revision", to: client, revision, message }));
  return undefined;
}

/** Returns whether no absent node can hold a revision that would supersede the current one. */
function isFinal(context: StepContext): boolean {
  return context.dc.replication.revision.version.epoch === context.dc.view.id.epoch || hasAllNodes(context);
}

function hasAllNodes(context: StepContext): boolean {
  return sortedKeys(context.state.nodeIds).every((node) => context.dc.reports[node]);
}

/** Returns whether every future quorum will know of the current revision. */
function isDurable(context: StepContext): boolean {
  const { version, previousMembership } = context.dc.replication.revision;
  const members = memberNames(context.dc.view);
  const holders = members.filter((node) => isEmptyVersion(version) || hasOnDisk(context, node, version));
  if (holders.length === members.length) return isWitnessUpToDate(context);
  const membershipConfig = currentMembershipConfig(context.state);
  if (membershipConfig.quorum.twoNode) return false;
  return evaluateQuorum({
    members: holders,
    config: membershipConfig,
    previousConfig: previousMembership,
    allSeen: true,
    witnessVotes: 0,
  }).quorate;
}

/**
 * Puts a written revision into effect. A change of only the membership configuration does not abort the transition:
 * placement depends on quorum, not on the vote counts. The exception is two_node, which changes what protects
 * leased addresses.
 */
export function activateRevision(context: StepContext, revision: Revision): void {
  const { configuration, secrets, previousMembership } = context.dc.replication.revision;
  const isTwoNodeSwitched =
    previousMembership &&
    !revision.previousMembership &&
    previousMembership.quorum.twoNode !== revision.membership?.quorum.twoNode;
  setConfigDcState(context, { writing: false });
  setCommittedRevision(context, revision);
  if (!revision.pending)
    journalRevision(context, revision, false, deletedPrimitives(configuration, revision.configuration));
  if (revision.configuration === configuration && revision.secrets === secrets && !isTwoNodeSwitched) return;
  driveFencer(context, { kind: "changed" });
  clearOperationBackoff(context);
  abortTransition(
    context,
    cause(
      "configuration",
      [formatVersion(revision.version)],
      `configuration changed to revision ${formatVersion(revision.version)}`,
    ),
  );
}

/** Records that a member's write timed out or was interrupted, so the revision may or may not be on its disk. */
export function markWriteInDoubt(context: StepContext, node: NodeName): void {
  if (!context.dc.config.membersWithUncertainWrites.includes(node))
    setConfigDcState(context, { membersWithUncertainWrites: [...context.dc.config.membersWithUncertainWrites, node] });
}

/** Bounds the size of a journal entry. */
const MAX_RECORDED_DELETIONS = 50;

function deletedPrimitives(before: Configuration, after: Configuration): string[] {
  const idsOf = ({ resources }: Configuration) => resources.flatMap(primitivesOf).map(({ id }) => id);
  const kept = new Set(idsOf(after));
  return idsOf(before)
    .filter((id) => !kept.has(id))
    .slice(0, MAX_RECORDED_DELETIONS);
}
