/**
 * The "In Progress" section: expiring leases, and pending operations and fencing actions with their elapsed time. If
 * there are none, it shows the DC's current activity, which is known only on the DC.
 */
import { isProbe } from "../core/cib/operation-result.js";
import type { FencingRecord, OperationRecord } from "../core/cib/status.js";
import { type NodeName, sortedKeys } from "../core/model/names.js";
import type { StatusModel } from "../status/model.js";
import { fencedAction } from "../status/text/fencing-lines.js";
import { heading, item, type Line, naming, styled } from "../status/text/lines.js";
import { type Heirs, leaseLines } from "./lease-lines.js";

export function movingLines(picture: StatusModel, heirs: Heirs): Line[] {
  const { state, now } = picture;
  const operations = sortedKeys(state.status.nodes).flatMap((node) =>
    Object.values(state.status.nodes[node]?.operations ?? {})
      .filter((record) => record.outcome === "pending" && !isProbe(record))
      .map((record) => operationLine(node, record, picture)),
  );
  const fencing = state.status.fencing.filter((record) => record.state === "pending");
  const named = [...leaseLines(picture, heirs), ...operations, ...fencing.map((record) => fencingLine(record, now))];
  const lines = named.length > 0 || state.activity === "" ? named : [item(1, styled(state.activity, "warning"))];
  return lines.length > 0 ? [heading("Under way:"), ...lines] : [];
}

function operationLine(node: NodeName, record: OperationRecord, { view, now }: StatusModel): Line {
  const { operation, resource, interval, lastRcChange } = record;
  const primitive = view.observation.instances.find(({ historyId }) => historyId === resource)?.resource;
  const most = primitive ? ` of at most ${primitive.operation(operation, interval).timeout / 1000} s` : "";
  const what = [`${operation} `, naming("resource", resource), " on ", naming("node", node)];
  return item(1, ...what, since(lastRcChange, now), most);
}

function fencingLine({ action, target, progress, time }: FencingRecord, now: number): Line {
  const what = progress === "" ? "" : ` (${progress})`;
  return item(1, `${fencedAction(action)} of `, naming("node", target), since(time, now), what);
}

/** Clamps the duration to zero, because it compares another node's clock with the local one. */
function since(time: number, now: number): string {
  return `: for ${Math.max(0, Math.round((now - time) / 1000))} s`;
}
