/**
 * The "In Progress" section: expiring leases, and pending operations and fencing actions with their elapsed time. If
 * there are none, it shows the DC's current activity, which is known only on the DC.
 */
import { isProbe } from "../core/cib/operation-result.js";
import type { FencingRecord, OperationRecord } from "../core/cib/status.js";
import { type NodeName, sortedKeys } from "../core/model/names.js";
import type { StatusModel } from "../status/model.js";
import { fencingActionNoun } from "../status/text/fencing-lines.js";
import { heading, item, type Line, styled, subjectSpan } from "../status/text/lines.js";
import { leaseLines, type TakeoverPlacements } from "./lease-lines.js";

export function progressLines(status: StatusModel, successors: TakeoverPlacements): Line[] {
  const { state, now } = status;
  const operations = sortedKeys(state.status.nodes).flatMap((node) =>
    Object.values(state.status.nodes[node]?.operations ?? {})
      .filter((record) => record.outcome === "pending" && !isProbe(record))
      .map((record) => operationLine(node, record, status)),
  );
  const fencing = state.status.fencing.filter((record) => record.state === "pending");
  const items = [
    ...leaseLines(status, successors),
    ...operations,
    ...fencing.map((record) => fencingLine(record, now)),
  ];
  const lines = items.length > 0 || state.activity === "" ? items : [item(1, styled(state.activity, "warning"))];
  return lines.length > 0 ? [heading("In Progress:"), ...lines] : [];
}

function operationLine(node: NodeName, record: OperationRecord, { view, now }: StatusModel): Line {
  const { operation, resource, interval, lastRcChange } = record;
  const primitive = view.observation.instances.find(({ historyId }) => historyId === resource)?.resource;
  const timeout = primitive ? ` (timeout ${primitive.operation(operation, interval).timeout / 1000} s)` : "";
  const action = [`${operation} `, subjectSpan("resource", resource), " on ", subjectSpan("node", node)];
  return item(1, ...action, elapsedText(lastRcChange, now), timeout);
}

function fencingLine({ action, target, progress, time }: FencingRecord, now: number): Line {
  const detail = progress === "" ? "" : ` (${progress})`;
  return item(1, `${fencingActionNoun(action)} of `, subjectSpan("node", target), elapsedText(time, now), detail);
}

/** Clamps the duration to zero, because it compares another node's clock with the local one. */
function elapsedText(time: number, now: number): string {
  return `: running for ${Math.max(0, Math.round((now - time) / 1000))} s`;
}
