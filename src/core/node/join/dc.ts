/**
 * The DC's side of the join: brings all members of a new view to the same revision and status.
 *
 * The DC collects a report from each member, fetches the newest revision and the status replicas, merges the replicas,
 * and broadcasts the result. A member is the authority on its own operations. For any other node, the replica that saw
 * it last wins. Replicas are ranked by the last quorate view that they followed, so one-shot requests and fencing
 * records of an inquorate partition do not take precedence.
 *
 * The DC waits only briefly for a member to write the newest revision: other disks have it, and one slow disk must not
 * block the cluster.
 *
 * Never: the scheduler runs before every member has the revision and the status.
 * Never: a node that dropped out of the view has a state other than `lost`, unless it left cleanly or was fenced.
 */

import { mergeHolders } from "../../cib/addresses/address-holders.js";
import { confirmedOffNodes } from "../../cib/membership/membership-config.js";
import { STOP_ATTRIBUTE } from "../../cib/node-stops.js";
import {
  migrationsUnknownToSource,
  reprobeChanges,
  unconfirmedAtViewChange,
  unconfirmedFromSource,
} from "../../cib/operations/migrations.js";
import { findRevision, isEmptyVersion } from "../../cib/revisions/history.js";
import { compareVersions, type Revision } from "../../cib/revisions/revision.js";
import { lockAttributes } from "../../cib/shutdown-locks.js";
import { type ClusterStatus, NEW_NODE_STATUS, type NodeStatus } from "../../cib/status.js";
import { applyChanges, type StatusChange } from "../../cib/status-changes.js";
import { mergeTickets, type Tickets } from "../../cib/tickets.js";
import { memberNames } from "../../cluster/membership/view.js";
import { hasForceEnded } from "../../cluster/quorum/quorum.js";
import { invariant } from "../../model/invariant.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { pick } from "../../model/records.js";
import { storedText } from "../../model/trace.js";
import { compareViewIds, type ViewId, viewKey } from "../../model/view-id.js";
import type { MemberReport } from "../../protocol/peer-messages.js";
import { effectiveMembershipConfig, newestRevision } from "../context/queries.js";
import { EMPTY_STATUS } from "../context/state.js";
import { requestFirstSchedulerRun } from "../controller/abort.js";
import { completeInterruptedFencings, mergeFencingHistory } from "../fencer/history.js";
import { mergePeerExitReports, startGracePeriods } from "../fencer/restart-grace.js";
import { mergeLastSeenReports } from "../leases/takeover.js";
import { laterBootsAmong } from "../peers/forced-boots.js";
import { computeQuorumStatus, markQuorate } from "../quorum/quorum-status.js";
import { awaitsWitness } from "../quorum/witness-client.js";
import { changeStatus, replicate } from "../replication/broadcast.js";
import { hasOnDisk, syncHistory } from "../replication/history-sync.js";
import { initMemberStore } from "../replication/member-stores.js";
import { setCommittedRevision } from "../replication/revision-store.js";
import { logMemberDamage } from "../replication/state-recovery.js";
import { advanceMerge, beginMerge, collectForMerge } from "./merge.js";
import { shouldWaitForNewNodes } from "./new-node-wait.js";
import { distrustStaleDownStates } from "./stale-down-state.js";
import type { StepContext } from "./state.js";
import { setJoinDcState, setSharedDcState } from "./writer.js";

export function handleJoinReport(context: StepContext, from: NodeName, report: MemberReport): void {
  setSharedDcState(context, { reports: { ...context.dc.reports, [from]: report } });
  initMemberStore(context, from, report);
  logMemberDamage(context, from, report);
  mergePeerExitReports(context, report.peerExits);
  mergeLastSeenReports(context, report.lastSeen);
}

/** Stores a revision that the DC has fetched from a member. */
export function handleFetchedRevision(context: StepContext, revision: Revision): void {
  if (collectForMerge(context, revision) || findRevision(context.state.revisions, revision.version)) return;
  context.persist({ kind: "revision", revision }, { kind: "fetched", view: context.dc.view.id, revision });
}

export function handleStatusReplica(context: StepContext, from: NodeName, replica: ClusterStatus): void {
  setJoinDcState(context, { statusReplicas: { ...context.dc.join.statusReplicas, [from]: replica } });
}

/**
 * Advances the gathering phase; runs after every step. Requests missing data once, and starts the synchronisation when
 * all reports, the newest revision and the status replicas have arrived, and the witness has answered if quorum depends
 * on it.
 */
export function advanceJoin(context: StepContext): void {
  const { view, reports, phase } = context.dc;
  if (phase !== "gathering" || memberNames(view).some((node) => !reports[node])) return;
  const newest = newestReport(reports);
  const holders = chooseReplicaHolders(reports);
  if (!context.dc.join.fetchesSent) fetchMissingData(context, newest, holders);
  if (advanceMerge(context)) return;

  const { statusReplicas } = context.dc.join;
  const lacksNewestRevision = compareVersions(newest.report.revision, newestRevision(context.state).version) > 0;
  if (lacksNewestRevision || holders.some((node) => !statusReplicas[node]) || awaitsWitness(context)) return;
  const newestFirst = holders.flatMap((node) => statusReplicas[node] ?? []);
  if (shouldWaitForNewNodes(context, context.dc, newestFirst)) return;
  const nodes = mergeNodeStatuses(context, newestFirst);
  synchronise(
    context,
    mergeReplicas(context, nodes, newestFirst),
    reprobeInterruptedMigrations(context, nodes, newestFirst),
  );
}

function fetchMissingData(
  context: StepContext,
  newest: { node: NodeName; report: MemberReport },
  holders: readonly NodeName[],
): void {
  const { view } = context.dc;
  const others = holders.filter((node) => node !== context.self);
  const ownReplica = holders.includes(context.self) ? { [context.self]: context.state.status } : {};
  setJoinDcState(context, { fetchesSent: true, statusReplicas: ownReplica });
  const { revision } = newest.report;
  if (!beginMerge(context) && compareVersions(revision, newestRevision(context.state).version) > 0)
    context.send([newest.node], { kind: "fetch-revision", view: view.id, version: revision });
  if (others.length > 0) context.send(others, { kind: "fetch-status", view: view.id });
}

function newestReport(reports: Readonly<Record<NodeName, MemberReport>>): { node: NodeName; report: MemberReport } {
  const entries = sortedKeys(reports).flatMap((node) => {
    const report = reports[node];
    return report ? [{ node, report }] : [];
  });
  const newest = entries.reduce((best, entry) =>
    compareVersions(entry.report.revision, best.report.revision) > 0 ? entry : best,
  );
  return newest;
}

/**
 * Chooses the members whose status replicas to fetch, newest view first.
 *
 * Members that followed the same DC differ only in the last changes, so the one that is furthest ahead is enough. After
 * partitions merge there is one replica per partition, each of which knows most about the nodes on its side.
 */
function chooseReplicaHolders(reports: Readonly<Record<NodeName, MemberReport>>): readonly NodeName[] {
  const holders = new Map<string, { node: NodeName; view: ViewId; number: number }>();
  for (const node of sortedKeys(reports)) {
    const { statusView: view, statusNumber: number = 0 } = reports[node] ?? {};
    if (!view) continue;
    const bestSoFar = holders.get(viewKey(view));
    if (!bestSoFar || number > bestSoFar.number) holders.set(viewKey(view), { node, view, number });
  }
  const newestFirst = [...holders.values()].sort((a, b) => compareViewIds(b.view, a.view));
  return newestFirst.map(({ node }) => node);
}

/**
 * Broadcasts the newest revision and the merged status.
 *
 * `reprobes` clears the operation history of migration targets so that they are probed again. It is sent before the
 * snapshot, which no longer records those migrations: a node that is cut off between the two messages is asked again in
 * the next view.
 */
function synchronise(context: StepContext, status: ClusterStatus, reprobes: readonly StatusChange[]): void {
  const members = memberNames(context.dc.view);
  const revision = newestRevision(context.state);
  setSharedDcState(context, { phase: "syncing" });
  setCommittedRevision(context, revision);
  const outdatedMembers = isEmptyVersion(revision.version)
    ? []
    : members.filter((node) => !hasOnDisk(context, node, revision.version));
  if (outdatedMembers.length > 0)
    replicate(context, outdatedMembers, { kind: "write-revision", revision }, { kind: "join" });
  const quorum = computeQuorumStatus(context);
  if (quorum.quorate) markQuorate(context);
  if (reprobes.length > 0) changeStatus(context, reprobes, { kind: "join" });
  const snapshot = { ...applyChanges(status, reprobes, context.self), quorum };
  replicate(context, members, { kind: "snapshot", status: snapshot }, { kind: "join" });
}

/**
 * Returns the status of each node: a member's own report, or else the last known status. `replicas` is ordered newest
 * first.
 *
 * The node list comes from the newest revision, which may only just have been fetched, so that resources on recently
 * added nodes are known too.
 */
function mergeNodeStatuses(context: StepContext, replicas: readonly ClusterStatus[]): ClusterStatus["nodes"] {
  const config = effectiveMembershipConfig(context.state);
  const names = sortedKeys(config.nodes);
  const members = memberNames(context.dc.view);
  const hasEnded = hasForceEnded(config, { members, laterBoots: laterBootsAmong(context.state, members) });
  const confirmedOff = hasEnded ? [] : confirmedOffNodes(config);
  return Object.fromEntries(
    names.map((node) => {
      const reported = context.dc.reports[node]?.nodeStatus;
      const lastKnown = lastKnownStatus(replicas, node);
      if (!reported) return [node, statusOfNonMember(lastKnown ?? NEW_NODE_STATUS, confirmedOff.includes(node))];
      return [node, withShutdownLocks(statusOfMember(reported, lastKnown), replicas[0]?.nodes[node])];
    }),
  );
}

/**
 * Returns a member's status after the join. Conditions and transient attributes survive an announced restart. Their
 * loss would move resources.
 */
function statusOfMember(reported: NodeStatus, lastKnown: NodeStatus | undefined): NodeStatus {
  if (!lastKnown?.restartTimeoutMs || lastKnown.incarnation === reported.incarnation) return reported;
  const { shutdown: _shutdown, [STOP_ATTRIBUTE]: _request, ...kept } = lastKnown.attributes;
  return { ...pick(lastKnown, "conditions"), ...reported, attributes: { ...kept, ...reported.attributes } };
}

/**
 * Returns `status` with the shutdown locks of `before`. A node that returns from a shutdown does not know its locks.
 * They come from the newest quorate replica, because the node may have been in a later view on its own.
 */
function withShutdownLocks(status: NodeStatus, before: NodeStatus | undefined): NodeStatus {
  if (before?.state !== "left") return status;
  return { ...status, attributes: { ...status.attributes, ...lockAttributes(before.attributes) } };
}

function mergeReplicas(
  context: StepContext,
  nodes: ClusterStatus["nodes"],
  replicas: readonly ClusterStatus[],
): ClusterStatus {
  const fencing = mergeFencingHistory(replicas, context.state.journal.entries, inFlightFencingIds(context));
  const knownHolders = replicas.find((each) => each.addressHolders)?.addressHolders;
  const reportedHolders = Object.values(context.dc.reports).flatMap((report) => report.addressHolders ?? []);
  const addressHolders = mergeHolders(knownHolders, reportedHolders);
  return {
    nodes: startGracePeriods(context, distrustStaleDownStates(context, nodes)),
    ...completeInterruptedFencings(context, replicas[0] ?? EMPTY_STATUS, fencing),
    ...((knownHolders || addressHolders.length > 0) && { addressHolders }),
    ...(replicas[0]?.requestIds && { requestIds: replicas[0].requestIds }),
    ...(replicas[0]?.tickets && { tickets: mergeReportedTickets(context, replicas[0].tickets) }),
  };
}

function mergeReportedTickets(context: StepContext, newest: Tickets): Tickets {
  const reports = Object.values(context.dc.reports);
  const revoked = reports.flatMap((report) => report.revokedGrants ?? []);
  const { epoch } = newestRevision(context.state).version;
  return mergeTickets(
    newest,
    revoked,
    reports.every(({ statusView }) => (statusView?.epoch ?? 0) < epoch),
  );
}

function lastKnownStatus(replicas: readonly ClusterStatus[], node: NodeName): NodeStatus | undefined {
  return replicas.flatMap((replica) => replica.nodes[node] ?? []).reduce(newerStatus, undefined);
}

/**
 * Returns the changes that force a probe wherever an interrupted migration may have arrived
 * (cib/operations/migrations.ts).
 */
function reprobeInterruptedMigrations(
  context: StepContext,
  nodes: ClusterStatus["nodes"],
  replicas: readonly ClusterStatus[],
): readonly StatusChange[] {
  const names = sortedKeys(nodes);
  // A restarted daemon does not know which migrations its previous incarnation started.
  const fromRestartedSources = names.flatMap((node) => {
    const lastKnown = lastKnownStatus(replicas, node);
    return lastKnown && lastKnown.incarnation !== nodes[node]?.incarnation
      ? unconfirmedFromSource(nodes, lastKnown)
      : [];
  });
  const unknownToSource = names.flatMap((node) =>
    migrationsUnknownToSource(nodes, node, context.dc.reports[node]?.incomingMigrations ?? []),
  );
  return [...fromRestartedSources, ...unconfirmedAtViewChange(nodes), ...unknownToSource].flatMap(reprobeChanges);
}

function inFlightFencingIds(context: StepContext): readonly string[] {
  return Object.values(context.state.fencer.coordinator.attempts).map(({ id }) => id);
}

/** Returns the status from the later view. Within one view, `fenced` and `left` supersede `lost`. */
function newerStatus(current: NodeStatus | undefined, other: NodeStatus): NodeStatus {
  if (!current || other.epoch > current.epoch) return other;
  const isKnownDown = other.state === "fenced" || other.state === "left";
  return other.epoch === current.epoch && isKnownDown && current.state === "lost" ? other : current;
}

/**
 * Returns the status of a node outside the view. The confirmation of forced quorum outlasts a restart of the daemons,
 * but not a sighting of the node.
 */
function statusOfNonMember(lastKnown: NodeStatus, isConfirmedOff: boolean): NodeStatus {
  if (lastKnown.state === "unseen" && isConfirmedOff) return { ...lastKnown, state: "fenced" };
  return lastKnown.state === "member" ? { ...lastKnown, state: "lost" } : lastKnown;
}

/** Makes the view ready once the last broadcast of the join is acknowledged. Called for each of them. */
export function onJoinBroadcastAcknowledged(context: StepContext, error: string): void {
  invariant(context.dc.phase !== "gathering", "a join broadcast must not be acknowledged while gathering", {
    view: context.dc.view.id,
  });
  if (error) {
    context.trace(
      "warn",
      "config.sync-incomplete",
      { cause: storedText(error) },
      `the newest configuration is not on every disk yet: ${error}`,
    );
  }
  const pending = Object.values(context.dc.replication.pendingBroadcasts).some(
    (broadcast) => broadcast.then.kind === "join",
  );
  if (pending || context.dc.phase === "ready") return;
  setSharedDcState(context, { phase: "ready" });
  requestFirstSchedulerRun(context);
  context.trace("info", "dc.ready", {}, "join complete: all members have the same configuration and status");
  syncHistory(context);
}
