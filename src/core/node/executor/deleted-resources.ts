/**
 * Finds resources that were deleted from the configuration while the status did not show them as active here, as after
 * a restart of the daemon or a cleanup. The DC probes only configured resources, so the node probes these itself. The scheduler then
 * stops them like any other deleted resource.
 */

import { clusterProperty } from "../../cib/options/registry.js";
import type { Revision } from "../../cib/revisions/revision.js";
import type { StatusChange } from "../../cib/status-changes.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { currentQuorum, isInMaintenance, newestRevision } from "../context/queries.js";
import { setActive } from "./active-resources.js";
import { setDefinition } from "./definitions.js";
import { probeDeleted } from "./operations.js";
import { owedStopOf } from "./owed-stops.js";
import { findPrimitive } from "./revision-lookup.js";
import type { NodeState, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

/** Probes the deleted resources that may be active here but have no result in the status. Called after every step. */
export function probeDeletedResources(context: StepContext): void {
  const { state } = context;
  const { specs, checkedRevision } = state.executor.unreported;
  const revision = newestRevision(state);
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
    if (!reportedResources(context).has(resource)) probeDeleted(context, spec);
  }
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
  for (const [resource] of cleared)
    if (!isConfigured(revision, resource) && keepsDeletedResource(context.state, context.self, resource))
      setActive(context, resource, undefined);
}

/** Forgets the resources without any record that will need no stop. */
function forgetDefinitions(context: StepContext): void {
  const { state, self } = context;
  const recorded = new Set(Object.values(state.status.nodes[self]?.operations ?? {}).map(({ resource }) => resource));
  for (const [resource, { kind }] of Object.entries(state.executor.definitions)) {
    if (recorded.has(resource)) continue;
    // A probe of the deleted resource would only lead to the same failed stop.
    if (kind === "probe-failed" || isStopExcused(state, resource)) setActive(context, resource, undefined);
    if (isConfigured(newestRevision(state), resource)) continue;
    if (kind === "not-started" || keepsDeletedResource(state, self, resource))
      setDefinition(context, resource, undefined);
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
