/** Which failures the undo of a change may clear. */
import { guardedClones } from "../cib/promotion-guard.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ClusterState } from "../protocol/client-api.js";
import { currentView } from "../scheduler/current.js";
import { locations, schedulerInput } from "./forecast.js";

/**
 * Whether a cleanup of this primitive on this node can promote no instance except the one that was promoted `before` the
 * change (cib/promotion-guard.ts). `now` is wall-clock time in ms.
 */
export function mayCleanUpAfterUndo(before: ClusterState, resource: ResourceId, node: NodeName, now: number): boolean {
  const clones = guardedClones(before.revision.configuration, resource);
  if (clones.length === 0) return true;
  const view = currentView(schedulerInput(before, now));
  const placed = locations(view);
  return view.settings.primitives
    .filter(({ clone }) => clone && clones.includes(clone.id))
    .every(({ id }) => placed.get(id)?.serving.includes(node));
}
