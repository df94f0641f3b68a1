/** Looks up when the cluster itself last started an instance, as opposed to finding it active with a probe. */

import { memoize } from "../../model/records.js";
import { type NodeReport, nodeReports } from "../node-reports.js";
import type { ObservedInstance } from "../observe/observation.js";
import type { CompileContext } from "./context.js";

const historiesById = memoize((state: NodeReport) => new Map(state.histories.map((each) => [each.resource, each])));

export function findNodeState({ input, settings }: CompileContext, node: number): NodeReport | undefined {
  return nodeReports(input).get(settings.nodes[node]?.name ?? "");
}

/** The call id of the latest start or incoming migration: Infinity while it is pending, -Infinity if there is none. */
export function lastStartCallId(context: CompileContext, instance: ObservedInstance, node: number): number {
  return lastCallId(context, instance, node, ["start", "migrate_from"]);
}

/** Like `lastStartCallId`, for any of these operations. */
export function lastCallId(
  context: CompileContext,
  instance: ObservedInstance,
  node: number,
  operations: readonly string[],
): number {
  const state = findNodeState(context, node);
  const records = (state && historiesById(state).get(instance.historyId)?.operations) ?? [];
  const selected = records.filter(({ operation }) => operations.includes(operation));
  return Math.max(...selected.map(({ callId }) => (callId < 0 ? Infinity : callId)));
}
