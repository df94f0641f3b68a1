/** Which failures the undo of a change may clear. */

import { isFailedOperation } from "../cib/operations/operation-result.js";
import { guardedClones } from "../cib/promotion-guard.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { locations } from "../health/forecast/forecast.js";
import { type NodeName, primitiveId, type ResourceId } from "../model/names.js";
import type { ClusterState } from "../protocol/client-api.js";
import { currentView } from "../resources/scheduler/current.js";

/** The values of `on-fail` with which an administrator asks that a failure is not simply tried again. */
const LASTING_RESPONSES = ["block", "stop", "standby", "fence"];

/**
 * Returns whether the primitive has failed on this node in an operation whose `on-fail` is one of `LASTING_RESPONSES`.
 * `now` is wall-clock time in ms.
 */
export function awaitsManualCleanup(state: ClusterState, resource: ResourceId, node: NodeName, now: number): boolean {
  const primitive = currentView(inputWithSecrets(state, now)).settings.primitives.find(({ id }) => id === resource);
  return Object.values(state.status.nodes[node]?.operations ?? {})
    .filter((record) => primitiveId(record.resource) === resource && isFailedOperation(record))
    .flatMap(({ operation, interval }) => primitive?.operation(operation, interval).meta["on-fail"] ?? [])
    .some((response) => LASTING_RESPONSES.includes(response.toLowerCase()));
}

/**
 * Returns whether a cleanup of this primitive on this node can promote no instance except the one that was promoted
 * `before` the change (cib/promotion-guard.ts). `now` is wall-clock time in ms.
 */
export function mayCleanUpAfterUndo(before: ClusterState, resource: ResourceId, node: NodeName, now: number): boolean {
  const clones = guardedClones(before.revision.configuration, resource);
  if (clones.length === 0) return true;
  const view = currentView(inputWithSecrets(before, now));
  const placed = locations(view);
  return view.settings.primitives
    .filter(({ clone }) => clone && clones.includes(clone.id))
    .every(({ id }) => placed.get(id)?.serving.includes(node));
}
