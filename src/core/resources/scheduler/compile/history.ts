/** Looks up when the cluster itself last started an instance, as opposed to finding it active with a probe. */

import { at } from "../../../model/collections.js";
import { OcfRc } from "../../../model/ocf.js";
import { getOwn, memoize } from "../../../model/records.js";
import { type NodeReport, nodeReports } from "../node-reports.js";
import type { ObservedInstance } from "../observe/observation.js";
import type { CompileContext } from "./context.js";

const historiesById = memoize((state: NodeReport) => new Map(state.histories.map((each) => [each.resource, each])));

export function findNodeState({ input, settings }: CompileContext, node: number): NodeReport | undefined {
  return nodeReports(input).get(settings.nodes[node]?.name ?? "");
}

/**
 * Returns the call id of the latest start or incoming migration: Infinity while it is pending, -Infinity if there is
 * none.
 */
export function lastStartCallId(context: CompileContext, instance: ObservedInstance, node: number): number {
  return lastCallId(context, instance, node, ["start", "migrate_from"]);
}

/** Returns the facts about a node that `compareHolders` needs. A service uses those of the node's first address. */
export function describeHolder(context: CompileContext, instance: ObservedInstance, node: number) {
  const { addresses } = at(context.settings.nodes, node).conditions;
  const findings =
    instance.resource.availability === "address"
      ? getOwn(addresses, instance.resource.id)
      : Object.values(addresses)[0];
  return { index: node, ...findings, startCallId: lastStartCallId(context, instance, node) };
}

/** Returns the call id of the latest of these operations: Infinity while one is pending, -Infinity if there is none. */
export function lastCallId(
  context: CompileContext,
  instance: ObservedInstance,
  node: number,
  operations: readonly string[],
): number {
  const selected = recordsOn(context, instance, node).filter(({ operation }) => operations.includes(operation));
  return Math.max(...selected.map(({ callId }) => (callId < 0 ? Infinity : callId)));
}

/**
 * Returns the call id with which the cluster gave the instance this role on the node; -Infinity if it has only found it
 * there. A restart of the daemon or a refresh erases that record. The recurring monitor then takes its place, because
 * the cluster starts one only where it keeps the instance.
 */
export function assignmentCallId(
  context: CompileContext,
  instance: ObservedInstance,
  node: number,
  role: "Started" | "Promoted",
): number {
  const isPromoted = role === "Promoted";
  const callId = isPromoted
    ? lastCallId(context, instance, node, ["promote"])
    : lastStartCallId(context, instance, node);
  if (callId >= 0) return callId;
  const monitors = recordsOn(context, instance, node).filter(
    ({ interval, expectedRc }) => interval > 0 && expectedRc === (isPromoted ? OcfRc.promoted : OcfRc.ok),
  );
  return Math.max(...monitors.map((monitor) => monitor.callId));
}

export function recordsOn(context: CompileContext, instance: ObservedInstance, node: number) {
  const state = findNodeState(context, node);
  return (state && historiesById(state).get(instance.historyId)?.operations) ?? [];
}
