/** Says why a requested move has failed on its target, and where that has left the resource. */

import { whyCommand } from "../cib/setups/resource-names.js";
import type { ClusterStatus } from "../cib/status.js";
import { deepEqual } from "../model/deep-equal.js";
import { primitiveId, type ResourceId } from "../model/names.js";
import { getOwn } from "../model/records.js";
import { needsPromotion, topLevelNamed } from "../resources/scheduler/compile/context.js";
import type { ClusterView } from "../resources/scheduler/current.js";
import { holdersOf, isFailedArrival, type OneShotMove } from "../resources/scheduler/move-request.js";
import type { Change } from "./change.js";

/** Returns the cause of the change's failure, or undefined unless it is a move whose arrival has failed since `before`. */
export function describeFailedMove(change: Change, before: ClusterStatus, view: ClusterView): string | undefined {
  const move = moveOf(change);
  if (!move) return undefined;
  for (const [node, { operations }] of Object.entries(view.input.status.nodes)) {
    const earlier = getOwn(before.nodes, node)?.operations;
    for (const [key, record] of Object.entries(operations)) {
      if (!isFailedArrival(view, move, node, record) || deepEqual(record, getOwn(earlier, key))) continue;
      const id = primitiveId(record.resource);
      const failure = `the ${record.operation === "promote" ? "promotion" : "start"} of ${id} failed on ${node}`;
      return `${failure}, and ${describePlace(view, id)}; for details, run: ${whyCommand(view.input.configuration, id)}`;
    }
  }
  return undefined;
}

function moveOf(change: Change): OneShotMove | undefined {
  if (change.kind === "move") return change;
  if (change.kind !== "edit" || change.edit.kind !== "add-location") return undefined;
  const { resource, node, score } = change.edit;
  return { kind: "move", resource, ...(score > 0 ? { to: node } : { from: node }) };
}

function describePlace(view: ClusterView, id: ResourceId): string {
  const top = topLevelNamed(view, id);
  const nodes = holdersOf(view, id).join(", ");
  if (top && needsPromotion(top)) return nodes ? `the primary is now on ${nodes}` : "there is no primary now";
  return nodes ? `${id} is now on ${nodes}` : `${id} is now stopped`;
}
