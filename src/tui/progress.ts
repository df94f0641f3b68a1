/**
 * The work in progress: expiring leases, fencing, drains, and pending operations with their elapsed time. If there are
 * none, it is the DC's current activity, which is known only on the DC.
 */
import { isProbe } from "../core/cib/operations/operation-result.js";
import type { FencingRecord, OperationRecord } from "../core/cib/status.js";
import { type NodeName, primitiveId, sortedKeys } from "../core/model/names.js";
import type { StatusModel } from "../status/model.js";
import { listDrains, summarizeDrains } from "../status/resources/drains.js";
import { fencingActionNoun } from "../status/text/fencing-lines.js";
import { plainText } from "../status/text/lines.js";
import { explainFencing } from "../status/text/node-lines.js";
import { leaseTexts, type TakeoverPlacements } from "./leases.js";

export function progressTexts(status: StatusModel, successors: TakeoverPlacements): string[] {
  const { state, now } = status;
  const operations = sortedKeys(state.status.nodes).flatMap((node) =>
    Object.values(state.status.nodes[node]?.operations ?? {})
      .filter((record) => record.outcome === "pending" && record.interval === 0 && !isProbe(record))
      .map((record) => operationText(node, record, status)),
  );
  const fencing = state.status.fencing.filter((record) => record.state === "pending");
  const texts = [
    ...leaseTexts(status, successors),
    ...fencing.map((record) => fencingText(record, now)),
    ...waitingTexts(status, fencing),
    ...(state.revision.files?.rollout?.files ?? []).map(({ path }) => `rolling out ${path}`),
    ...summarizeDrains(listDrains(state)),
    ...operations,
  ];
  return texts.length > 0 || state.activity === "" ? texts : [state.activity];
}

/** Says why an unclean node is not being fenced. */
function waitingTexts(status: StatusModel, fencing: readonly FencingRecord[]): string[] {
  return status.view.nodes.flatMap((node) => {
    const reason = explainFencing(node, status).at(-1);
    const isBeingFenced = fencing.some(({ target }) => target === node.name);
    return reason && !isBeingFenced ? `${node.name}: ${plainText([reason])}` : [];
  });
}

function operationText(node: NodeName, record: OperationRecord, { view, now }: StatusModel): string {
  const { operation, resource, interval, lastRcChange } = record;
  const primitive = view.observation.instancesOf.get(primitiveId(resource))?.[0]?.resource;
  const timeout = primitive ? ` (timeout ${primitive.operation(operation, interval).timeout / 1000} s)` : "";
  return `${operation} ${resource} on ${node}${elapsedText(lastRcChange, now)}${timeout}`;
}

function fencingText({ action, target, progress, time }: FencingRecord, now: number): string {
  return `${fencingActionNoun(action)} of ${target}${elapsedText(time, now)}${progress === "" ? "" : ` (${progress})`}`;
}

/** Clamps the duration to zero, because it compares another node's clock with the local one. */
function elapsedText(time: number, now: number): string {
  return `: running for ${Math.max(0, Math.round((now - time) / 1000))} s`;
}
