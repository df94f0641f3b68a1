/**
 * Tells the host when the cluster is done with a proxy, so that its systemd unit is left as it was found. A stop is not
 * enough for that: a node that is in standby or offline during the deletion runs none.
 *
 * Never: a unit is kept or started beside the proxy that replaces it, or started during maintenance.
 */

import { traitsOf } from "../../cib/agent-traits.js";
import { primitivesOf } from "../../cib/configuration.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { clusterProperty } from "../../cib/options/registry.js";
import type { Revision } from "../../cib/revisions/revision.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import type { ProxyRelease } from "../../protocol/host-io.js";
import { currentQuorum, isInMaintenance, newestRevision } from "../context/queries.js";
import type { NodeState, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

const primitivesIn = memoize(({ configuration }: Revision) => configuration.resources.flatMap(primitivesOf));
const proxiesIn = memoize((revision: Revision) =>
  primitivesIn(revision).flatMap(({ id, agent }) => (traitsOf(agent).role === "proxy" ? id : [])),
);

/** Returns the proxies that the revisions have deleted, oldest first. A proxy that the same change adds is the successor. */
const findDeletedProxies = memoize((revisions: readonly Revision[]): ReadonlyMap<ResourceId, ProxyRelease> => {
  const deleted = new Map<ResourceId, ProxyRelease>();
  let before: readonly ResourceId[] = [];
  for (const revision of revisions) {
    const after = proxiesIn(revision);
    const successor = after.find((id) => !before.includes(id));
    for (const id of before.filter((each) => !after.includes(each))) {
      const hasOtherAgent = primitivesIn(revision).some((each) => each.id === id);
      if (hasOtherAgent) deleted.set(id, { kind: "forget" });
      else deleted.set(id, successor ? { kind: "pass-on", successor } : { kind: "restore" });
    }
    for (const id of after) deleted.delete(id);
    before = after;
  }
  return deleted;
});

/** Returns the operation, with `CRM_meta_deleted` if it stops a proxy that was deleted without a successor. */
export function withDeletion({ revisions }: NodeState, spec: OperationSpec): OperationSpec {
  if (spec.operation !== "stop" || traitsOf(spec.agent).role !== "proxy") return spec;
  // A meta-attribute of this name must not keep the proxy from stopping.
  const { CRM_meta_deleted: _configured, ...params } = spec.params;
  const isDeleted = findDeletedProxies(revisions).get(primitiveId(spec.resource))?.kind === "restore";
  return { ...spec, params: isDeleted ? { ...params, CRM_meta_deleted: "true" } : params };
}

/** Releases each deleted proxy once it needs no stop here. Called after every step. */
export function releaseDeletedProxies(context: StepContext): void {
  const { state, self } = context;
  const { releasedProxies } = state.executor;
  const deleted = findDeletedProxies(state.revisions);
  if (deleted.size + releasedProxies.length === 0 || !currentQuorum(state) || state.fenced) return;
  const finished = [...deleted].filter(([resource]) => !mayNeedStop(state, resource));
  const due = finished.filter(([resource]) => !releasedProxies.includes(resource));
  if (due.length === 0 && finished.length === releasedProxies.length) return;
  setExecutorState(context, { releasedProxies: finished.map(([resource]) => resource) });
  const mayStart =
    clusterProperty(newestRevision(state).configuration, "stop-orphan-resources") && !isInMaintenance(state, self);
  for (const [resource, planned] of due) {
    const release: ProxyRelease = planned.kind === "restore" && !mayStart ? { kind: "forget" } : planned;
    context.emit({ kind: "release-proxy", resource, release });
  }
}

function mayNeedStop({ executor }: NodeState, resource: ResourceId): boolean {
  const started = Object.values(executor.definitions).filter(({ kind }) => kind !== "not-started");
  return [...started, ...Object.values(executor.execution.calls)].some(
    ({ spec }) => primitiveId(spec.resource) === resource && traitsOf(spec.agent).role === "proxy",
  );
}
