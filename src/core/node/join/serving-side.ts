/** Finds the node of a pair that serves the clients at a join, and the merged configurations that would stop it. */
import type { Revision } from "../../cib/revision.js";
import { withSecretValues } from "../../cib/secret-values.js";
import { type ClusterStatus, NEW_NODE_STATUS } from "../../cib/status.js";
import { compareHolders } from "../../cib/two-node.js";
import { limitIssues } from "../../cib/validation/limits.js";
import { isError, validateChange } from "../../cib/validation/validate.js";
import { type NodeName, primitiveId, type ResourceId } from "../../model/names.js";
import { getOwn, mapValues } from "../../model/records.js";
import { tryView } from "../../scheduler/checked-view.js";
import type { ScheduleInput } from "../../scheduler/input.js";
import { schedule } from "../../scheduler/schedule.js";
import { holding } from "../availability/duplicate-addresses.js";
import { EMPTY_STATUS } from "../context/state.js";
import type { StepContext } from "./state.js";

type Content = Pick<Revision, "configuration" | "secrets">;

/** The node that holds an address, or the one that keeps it if both do. Undefined if neither holds one. */
export function findServingSide(
  context: StepContext,
  sides: readonly (readonly [NodeName, Revision])[],
): NodeName | undefined {
  const holders = sides.flatMap(([node, revision]) => {
    const status = context.dc.reports[node]?.nodeStatus;
    const addresses = sharedResources(context, node, revision).filter(({ availability }) => availability === "address");
    const resource = addresses.find(({ id }) => holding(status, id) === "holds")?.id;
    if (!status || resource === undefined) return [];
    const starts = Object.values(status.operations).filter(
      (record) => record.resource === resource && ["start", "migrate_from"].includes(record.operation),
    );
    const startCallId = Math.max(...starts.map(({ callId }) => callId));
    return { node, startCallId, gateway: getOwn(status.conditions?.addresses, resource)?.gateway };
  });
  return holders.sort(compareHolders)[0]?.node;
}

/** Returns a test that accepts a configuration if it is valid, and stops nothing that `serving` serves with `own`. */
export function mergeCheck(
  context: StepContext,
  own: Revision,
  other: Revision,
  serving: NodeName | undefined,
): (merged: Content) => boolean {
  const nodes = [own, other].flatMap(({ membership }) => Object.keys(membership?.nodes ?? context.state.nodeIds));
  const scope = { nodes: [...new Set(nodes)] };
  return (merged) => {
    if (limitIssues(withSecretValues(merged), scope.nodes.length).length > 0) return false;
    if (validateChange(own.configuration, merged.configuration, scope).some(isError)) return false;
    if (serving === undefined) return true;
    try {
      const served = sharedResources(context, serving, own).map(({ id }) => id);
      const stops = plannedStops(inputAlone(context, serving, merged)).filter((id) => served.includes(id));
      const expected = stops.length > 0 ? plannedStops(inputAlone(context, serving, own)) : [];
      return stops.every((id) => expected.includes(id));
    } catch {
      // The DC could not schedule this configuration either.
      return false;
    }
  };
}

/** The resources that availability mode lets both nodes run. */
function sharedResources(context: StepContext, node: NodeName, content: Content) {
  return tryView(inputAlone(context, node, content))?.settings.primitives.filter((each) => each.availability) ?? [];
}

function plannedStops(input: ScheduleInput): readonly ResourceId[] {
  return schedule(input).graph.actions.flatMap((action) =>
    action.kind === "resource" && action.operation === "stop" ? primitiveId(action.instance) : [],
  );
}

/** Leaves out the peer, because a planned move to it, as for a preference, keeps the service up. */
function inputAlone({ dc, state, now }: StepContext, node: NodeName, content: Content): ScheduleInput {
  const nodes: ClusterStatus["nodes"] = mapValues(
    state.nodeIds,
    (_, name) => (name === node && dc.reports[node]?.nodeStatus) || { ...NEW_NODE_STATUS, state: "left" },
  );
  return {
    configuration: withSecretValues(content),
    status: { ...EMPTY_STATUS, nodes },
    nodeIds: state.nodeIds,
    quorate: true,
    twoNode: true,
    now: now.wall,
  };
}
