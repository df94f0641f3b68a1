/** Checks that no instance is ever active twice, and that no clone ever has too many promoted instances. */

import { OcfRc } from "../../../model/ocf.js";
import type { Action } from "../graph.js";
import { nodeReports, type OperationHistory } from "../node-reports.js";
import { isPresumedStopped, nodeName, type Replay, type Timeline, unsafeAction, type Violation } from "./replay.js";

export function* checkSingleActivity(replay: Replay): Iterable<Violation> {
  const starting = replay.changing.filter(
    ({ instance, changes }) => instance.kind !== "anonymous" && changes.some(({ effect }) => effect === "start"),
  );
  if (starting.length === 0) return;
  const recorded = recordedAsRunning(replay, starting);
  for (const timeline of starting) {
    const { instance, changes } = timeline;
    const holders = [...instance.active.map(({ node }) => node), ...(recorded.get(instance.historyId) ?? [])];
    for (const [position, { action, node }] of changes.filter(({ effect }) => effect === "start").entries()) {
      if (position > 0) yield unsafeAction(action, "is the second start of the instance");
      const resumesMigration = action.operation === "migrate_from" && instance.migration?.target === node;
      const source = resumesMigration ? instance.migration?.source : undefined;
      const holder = holders.find(
        (holderNode) =>
          holderNode !== node && holderNode !== source && !isReleased(replay, timeline, holderNode, action),
      );
      if (holder === undefined) continue;
      yield unsafeAction(action, `can run while the resource is active on ${nodeName(replay, holder)}`);
    }
  }
}

/**
 * Returns the online nodes whose latest record says that an instance runs, by history id. This reads the input instead
 * of the observation, so that an instance that the observe stage has missed is not started twice.
 */
function recordedAsRunning({ model }: Replay, timelines: readonly Timeline[]): ReadonlyMap<string, readonly number[]> {
  const running = new Map(timelines.map(({ instance }) => [instance.historyId, [] as number[]]));
  for (const [name, { histories }] of nodeReports(model.input)) {
    const node = model.observation.nodes.find((each) => each.name === name);
    if (node?.presence !== "online") continue;
    for (const { resource, operations } of histories)
      if (running.has(resource) && endsRunning(operations)) running.get(resource)?.push(node.index);
  }
  return running;
}

/**
 * Returns whether the records clearly show a running instance: the last one-time operation is a successful start or
 * probe, and nothing has failed since.
 */
function endsRunning(records: readonly OperationHistory[]): boolean {
  const showsRunning = ({ operation, rc, status }: OperationHistory) =>
    (operation === "start" || operation === "monitor") && status === 0 && rc === OcfRc.ok;
  const last = Math.max(...records.filter(({ interval }) => interval === 0).map(({ callId }) => callId));
  return last >= 0 && records.every((record) => (record.callId >= 0 && record.callId < last) || showsRunning(record));
}

/** Returns whether the instance has certainly given up its role on `node` when `action`, a start or promote, begins. */
function isReleased(replay: Replay, { instance, changes }: Timeline, node: number, action: Action): boolean {
  const { model, precedence, fencing } = replay;
  const demoteSuffices = action.kind === "resource" && action.operation === "promote";
  const release = changes.find(
    (change) => change.node === node && (change.effect === "stop" || (demoteSuffices && change.effect === "demote")),
  );
  return (
    isPresumedStopped(model, instance, model.observation.nodes[node]) ||
    precedence.precedes(release?.action, action) ||
    precedence.precedes(fencing[node], action)
  );
}

/**
 * Yields a violation for each promotion that can exceed `promoted-max` or `promoted-node-max` (Pacemaker Explained,
 * "Clone Options").
 */
export function* checkPromotionLimits(replay: Replay): Iterable<Violation> {
  const { observation } = replay.model;
  const promoting = replay.changing.filter(({ changes }) => changes.some(({ effect }) => effect === "promote"));
  for (const { id, clone } of new Set(promoting.map(({ instance }) => instance.resource))) {
    const timelines = (observation.instancesOf.get(id) ?? []).map(({ index }) => replay.timelines[index] as Timeline);
    for (const { action, node, effect } of timelines.flatMap(({ changes }) => changes)) {
      if (effect !== "promote") continue;
      const promoted = timelines.flatMap((timeline) => promotedDuring(replay, timeline, action));
      if (promoted.length > (clone?.promotedMax ?? 0)) yield unsafeAction(action, "can exceed promoted-max");
      else if (promoted.filter((other) => other === node).length > (clone?.promotedNodeMax ?? 0)) {
        yield unsafeAction(action, "can exceed promoted-node-max");
      }
    }
  }
}

/** Returns the nodes on which the instance can be promoted by the time that `promotion` completes. */
function promotedDuring(replay: Replay, timeline: Timeline, promotion: Action): number[] {
  const stillPromoted = timeline.instance.active.filter(
    ({ node, role, demoteFailed }) =>
      (role === "Promoted" || demoteFailed) && !isReleased(replay, timeline, node, promotion),
  );
  const newlyPromoted = timeline.changes.filter(
    ({ effect, action }) => effect === "promote" && !replay.precedence.precedes(promotion, action),
  );
  return [...new Set([...stillPromoted, ...newlyPromoted].map(({ node }) => node))];
}
