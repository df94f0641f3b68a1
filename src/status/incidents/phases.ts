/** Derives the timed phases of an incident from its journal entries. */

import { isFailedOperation } from "../../core/cib/operations/operation-result.js";
import { entriesOf, type JournalEntry } from "../../core/journal/entry.js";
import type { DispatchedAction } from "../../core/journal/event.js";
import { at } from "../../core/model/collections.js";
import { primitiveId } from "../../core/model/names.js";
import { sameViewId } from "../../core/model/view-id.js";
import { actionTarget, hasDispatchEntry } from "./grouping.js";
import type { EntryGroup, IncidentPhase } from "./incident.js";

type Timing = Pick<IncidentPhase, "start" | "end" | "state">;

/** A dispatched resource operation and its result. */
export interface TimedAction extends DispatchedAction, Timing {}

/** Retries can go on for hours, so only the first and last phases are kept. */
const MAX_PHASES = 16;
/** Operations that are further apart waited for something else, and so are separate phases. */
const MAX_GAP_MS = 250;

const MIGRATION_DIRECTIONS: Readonly<Record<string, string>> = { migrate_to: "from", migrate_from: "to" };

export function findPhases(group: EntryGroup): IncidentPhase[] {
  const actions = timedActions(group);
  const fencing = fencingPhases(group);
  const phases = [
    ...detectionPhase(group),
    ...fencing,
    ...leasePhase(group, actions, fencing),
    ...actionPhases(actions),
  ];
  phases.sort((a, b) => a.start - b.start);
  return phases.length > MAX_PHASES ? [...phases.slice(0, MAX_PHASES / 2), ...phases.slice(-MAX_PHASES / 2)] : phases;
}

/** Lists up to three names: `vip, proxy`, or else counts them: `12 resources`. */
export function listResources(resources: readonly string[]): string {
  const names = [...new Set(resources.map(primitiveId))];
  return names.length > 3 ? `${names.length} resources` : names.join(", ");
}

function detectionPhase({ first: { event, time } }: EntryGroup): IncidentPhase[] {
  if (event.kind === "check" && !event.isPassing) {
    const label = `Detect failure of ${event.check}`;
    return [{ kind: "detection", label, start: Math.min(event.since, time), end: time, state: "done" }];
  }
  if (event.kind !== "view" || event.silentMs === undefined) return [];
  const label = `Detect loss of ${event.lost.join(", ")}`;
  return [{ kind: "detection", label, start: time - event.silentMs, end: time, state: "done" }];
}

function fencingPhases(group: EntryGroup): IncidentPhase[] {
  const phases = new Map<string, IncidentPhase>();
  for (const entry of entriesOf(group.entries, "fencing")) {
    const { id, action, target, state, tookMs = 0 } = entry.event.record;
    const start = phases.get(id)?.start ?? entry.time - tookMs;
    const timing: Timing =
      state === "pending"
        ? { ...unfinished(entry, group), start }
        : { start, end: entry.time, state: state === "failed" ? "failed" : "done" };
    if (action === "on") phases.set(id, { kind: "other", label: `Unfence ${target}`, ...timing });
    else phases.set(id, { kind: "fencing", label: `Fence ${target}`, ...timing });
  }
  return [...phases.values()];
}

/**
 * Returns the phase in which the cluster waited for leases to expire, if there was one. The wait for the leases counts
 * only if a start followed their expiry without waiting for fencing or quorum.
 */
function leasePhase(
  { kind, first, entries }: EntryGroup,
  actions: readonly TimedAction[],
  fencing: readonly IncidentPhase[],
): IncidentPhase[] {
  if (kind === "quorum-loss" || first.event.kind !== "view" || first.event.lost.length === 0) return [];
  const decision = entriesOf(entries, "decided").find(({ event }) => event.leasesExpiredAt !== undefined);
  if (!decision) return [];
  const fencedAt = Math.min(...fencing.flatMap(({ state, end }) => (state === "done" ? (end ?? []) : [])));
  if (!actions.some(({ operation, start }) => operation === "start" && start >= decision.time && start < fencedAt))
    return [];
  const end = Math.max(first.time, decision.event.leasesExpiredAt ?? 0);
  return [{ kind: "lease-expiry", label: "Wait for lease expiry", start: first.time, end, state: "done" }];
}

/** Returns the incident's resource operations in the order of their dispatch. */
export function timedActions(group: EntryGroup): TimedAction[] {
  const actions: TimedAction[] = [];
  let pending: number[] = [];
  for (const entry of group.entries) {
    const { event, time } = entry;
    if (event.kind === "ordered") {
      const timing = unfinished(entry, group);
      for (const action of event.actions.filter(({ resource }) => resource !== ""))
        pending.push(actions.push({ ...action, ...timing }) - 1);
    } else if (event.kind === "operation" && hasDispatchEntry(event)) {
      const isStart = (index: number) => at(actions, index).operation === "start";
      const onTarget = pending
        .filter((index) => actionTarget(at(actions, index)) === actionTarget(event))
        // A start that resumes a proxy is dispatched before its stop has ended, and gets a result of its own.
        .filter((index, _, all) => event.operation !== "stop" || index !== all.at(-1) || !isStart(index));
      const isAnswered = (index: number) => at(actions, index).operation === event.operation;
      const instance = actions[onTarget.find(isAnswered) ?? onTarget[0] ?? -1]?.resource;
      // A later transition can dispatch an operation again, or replace it. A replaced one reports no result.
      const last = onTarget.findLast(isAnswered) ?? Number.POSITIVE_INFINITY;
      // Each transition renumbers the instances of an anonymous clone, and their results have no number.
      const isAnonymous = primitiveId(event.resource) === event.resource;
      const ended = onTarget.filter(
        (index) => index <= last && (isAnonymous || at(actions, index).resource === instance),
      );
      for (const index of ended) {
        const state = !isAnswered(index) ? "interrupted" : isFailedOperation(event) ? "failed" : "done";
        if (at(actions, index).state === "running" || isAnswered(index))
          actions[index] = { ...at(actions, index), end: time, state };
      }
      pending = pending.filter((index) => !ended.includes(index));
    }
  }
  return actions;
}

/** Returns the timing of an action without a result. It cannot be running once its view has ended. */
function unfinished(entry: JournalEntry, { entries, supersededAt }: EntryGroup): Timing {
  const later = entries.slice(entries.indexOf(entry)).find(({ id }) => !sameViewId(id.view, entry.id.view));
  const end = later?.time ?? supersededAt;
  const start = entry.time;
  return end === undefined ? { start, state: "running" } : { start, end: Math.max(start, end), state: "interrupted" };
}

/** Merges the operations of one kind on one node into a phase, unless one fails or a resource is repeated. */
function actionPhases(actions: readonly TimedAction[]): IncidentPhase[] {
  const batches: TimedAction[][] = [];
  for (const action of actions) {
    const batch = batches.findLast(([first]) => first?.operation === action.operation && first.node === action.node);
    const isSeparate = (other: TimedAction) =>
      other.resource === action.resource || hasFailed(other) !== hasFailed(action);
    const follows = ({ end = action.start }: TimedAction) => action.start - end <= MAX_GAP_MS;
    if (batch?.some(follows) && !batch.some(isSeparate)) batch.push(action);
    else batches.push([action]);
  }
  return batches.map(toPhase);
}

function hasFailed({ state }: TimedAction): boolean {
  return state === "failed" || state === "interrupted";
}

function toPhase(batch: readonly TimedAction[]): IncidentPhase {
  const { operation, node, start, state } = at(batch, 0);
  const verb = operation.replace(/_(to|from)$/, "").replace(/^./, (letter) => letter.toUpperCase());
  const label = `${verb} ${listResources(batch.map(({ resource }) => resource))} ${MIGRATION_DIRECTIONS[operation] ?? "on"} ${node}`;
  const kind = (["start", "stop"] as const).find((each) => each === operation) ?? "other";
  if (batch.some((action) => action.state === "running")) return { kind, label, start, state: "running" };
  return { kind, label, start, end: Math.max(...batch.map(({ end }) => end ?? start)), state };
}
