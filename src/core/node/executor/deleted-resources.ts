/**
 * Finds resources that were deleted from the configuration while the status did not show them as active here, as after
 * a restart of the daemon or a cleanup. The DC probes only configured resources, so the node probes these itself. The scheduler then
 * stops them like any other deleted resource.
 */

import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { compareVersions, type Revision } from "../../cib/revisions/revision.js";
import { type OperationRecord, operationKey } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { actingView } from "../../cluster/membership/membership.js";
import { type NodeName, primitiveId, type ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { currentQuorum, isInMaintenance, newestRevision } from "../context/queries.js";
import { recordOwnResult } from "../replication/status-replica.js";
import { setActive } from "./active-resources.js";
import { setDefinition } from "./definitions.js";
import { allDeletions, runsEarlierVersion } from "./deleted-definitions.js";
import { probeDeleted } from "./operations.js";
import { owedStopOf } from "./owed-stops.js";
import { findPrimitive } from "./revision-lookup.js";
import type { NodeState, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

/** Probes the deleted resources that may be active here but have no result in the status. Called after every step. */
export function probeDeletedResources(context: StepContext): void {
  const { state } = context;
  const { specs, checkedRevision } = state.executor.unreported;
  const revision = arrivingRevision(state);
  // The quorum result arrives with the join's snapshot, which would overwrite the result of an earlier probe.
  if (revision === checkedRevision || !currentQuorum(state) || state.fenced) return;
  setExecutorState(context, { unreported: { specs, checkedRevision: revision } });
  const excused = Object.values(state.executor.owedStops).flatMap(({ cause, spec }) =>
    cause === "excused" ? spec : [],
  );
  const suspects = new Map([...excused, ...Object.values(specs)].map((spec) => [spec.resource, spec]));
  for (const [resource, spec] of suspects) {
    // A resource that no revision has ever had belongs to a cluster whose state is lost, and must keep running.
    if (isConfigured(revision, resource) || !state.revisions.some((each) => isConfigured(each, resource))) continue;
    setActive(context, resource, spec);
    if (reportedResources(context).has(resource)) continue;
    announceProbe(context, revision, spec);
    probeDeleted(context, spec);
  }
}

/** Returns the newest revision, even if it is still being written. The DC plans with it as soon as it is acknowledged. */
function arrivingRevision(state: NodeState): Revision {
  let newest = newestRevision(state);
  for (const write of Object.values(state.writes))
    if ("revision" in write && compareVersions(write.revision.version, newest.version) > 0) newest = write.revision;
  return newest;
}

/**
 * Records the probe as pending if other stops wait for the resource. The DC would otherwise take it for stopped until the
 * result arrives.
 */
function announceProbe(context: StepContext, revision: Revision, { resource, agent }: OperationSpec): void {
  const { state } = context;
  const view = actingView(state.membership);
  const isAwaited = allDeletions(state, revision).some(({ orders }) =>
    orders.some(({ first }) => first.primitives.includes(primitiveId(resource))),
  );
  if (!view || !isAwaited || runsEarlierVersion(state, view.id.node)) return;
  const record: OperationRecord = {
    resource,
    agent,
    operation: "monitor",
    interval: 0,
    callId: 0,
    outcome: "pending",
    rc: OcfRc.notRunning,
    expectedRc: OcfRc.notRunning,
    exitReason: "",
    lastRcChange: context.now.wall,
    execMs: 0,
    queueMs: 0,
    digest: "",
  };
  recordOwnResult(context, operationKey(resource, "monitor", 0), record);
  context.send([view.id.node], { kind: "executed", view: view.id, record });
}

/**
 * Returns whether the operator meant the deleted resource to keep running on the node. Only then does a refresh release
 * it. A maintenance that began after the deletion merely postpones the stop.
 */
export function keepsDeletedResource(state: NodeState, node: NodeName, resource: ResourceId): boolean {
  if (!clusterProperty(newestRevision(state).configuration, "stop-orphan-resources")) return true;
  const { revisions, status } = state;
  const deletion = revisions.findLastIndex((each) => isConfigured(each, resource)) + 1;
  const untilDeletion = deletion > 0 ? revisions.slice(0, deletion + 1) : revisions;
  return isInMaintenance(state, node) && isInMaintenance({ revisions: untilDeletion, status }, node);
}

/**
 * Releases a deleted resource whose history was cleared, or has it probed again. Call it after applying the changes.
 */
export function handleClearedHistory(context: StepContext, changes: readonly StatusChange[]): void {
  if (!changes.some((change) => change.kind === "clear-operations" && change.node === context.self)) return;
  const reported = reportedResources(context);
  forgetDefinitions(context);
  const cleared = Object.entries(context.state.executor.execution.active).filter(([id]) => !reported.has(id));
  const { unreported, owedStops } = context.state.executor;
  // The cleanup of an undo waives no stop.
  if (cleared.length === 0 && !Object.keys(owedStops).some((id) => isStopExcused(context.state, id))) return;
  setExecutorState(context, {
    unreported: { specs: { ...unreported.specs, ...Object.fromEntries(cleared) } },
  });
  const revision = newestRevision(context.state);
  for (const [resource, spec] of cleared)
    if (!isConfigured(revision, resource) && isReleased(context, spec)) setActive(context, resource, undefined);
}

/**
 * Returns whether the deleted resource needs no further stop here. `spec` is its last operation. After a failed stop with
 * `on-fail=ignore`, a probe would only lead to the same stop, forever.
 */
function isReleased({ state, self }: StepContext, { resource, operation, params }: OperationSpec): boolean {
  return (operation === "stop" && params.CRM_meta_on_fail === "ignore") || keepsDeletedResource(state, self, resource);
}

/** Forgets the resources without any record that will need no stop. */
function forgetDefinitions(context: StepContext): void {
  const { state, self } = context;
  const recorded = new Set(Object.values(state.status.nodes[self]?.operations ?? {}).map(({ resource }) => resource));
  for (const [resource, { kind, spec }] of Object.entries(state.executor.definitions)) {
    if (recorded.has(resource)) continue;
    // A probe of the deleted resource would only lead to the same failed stop.
    if (kind === "probe-failed" || isStopExcused(state, resource)) setActive(context, resource, undefined);
    if (isConfigured(newestRevision(state), resource)) continue;
    if (kind === "not-started" || isReleased(context, spec)) setDefinition(context, resource, undefined);
  }
}

function isStopExcused(state: NodeState, resource: ResourceId): boolean {
  return owedStopOf(state, resource)?.cause === "excused";
}

function isConfigured(revision: Revision, resource: ResourceId): boolean {
  return findPrimitive(revision, resource) !== undefined;
}

/** Returns the resources of which the status has a result on this node. */
function reportedResources({ state, self }: StepContext): ReadonlySet<ResourceId> {
  const records = Object.values(state.status.nodes[self]?.operations ?? {});
  return new Set(records.flatMap(({ resource, outcome }) => (outcome === "pending" ? [] : resource)));
}
