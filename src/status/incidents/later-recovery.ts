/**
 * Finds the end of an incident that its own entries leave unresolved. The repair often belongs to another incident, such
 * as a cleanup or the return of a node, or to none.
 */
import { isFailedOperation } from "../../core/cib/operations/operation-result.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import type { DispatchedAction, JournalEvent } from "../../core/journal/event.js";
import { type NodeName, primitiveId } from "../../core/model/names.js";
import { OcfRc } from "../../core/model/ocf.js";
import { sameViewId } from "../../core/model/view-id.js";
import { isFailureGroup } from "./grouping.js";
import type { EntryGroup } from "./incident.js";
import type { TimedAction } from "./phases.js";

interface Problem {
  readonly since: number;
  readonly isEndedBy: (entry: JournalEntry) => boolean;
}

const SHOWS_RUNNING = ["start", "migrate_from", "monitor"];

/**
 * Returns when the last of the incident's problems ended, in milliseconds since 1970, or undefined if one remains.
 * `actions` has the final action of each resource.
 */
export function findLaterRecovery(
  group: EntryGroup,
  actions: readonly TimedAction[],
  journal: readonly JournalEntry[],
): number | undefined {
  if (group.kind === "quorum-loss") return undefined;
  const isStopUnwanted = group.kind === "node-loss" || isFailureGroup(group);
  const unfinished = actions.filter(
    ({ state, operation }) => state === "failed" || (isStopUnwanted && operation === "stop"),
  );
  // If the cluster has acted on a failure, the actions tell what is left of it.
  const faults = group.entries.filter(({ event }) => actions.length === 0 || event.kind === "fencing");
  const problems = [
    ...unfinished.map((action) => actionProblem(action, journal)),
    ...faults.flatMap((entry) => entryProblems(entry, journal)),
  ];
  const later = journal.slice(journal.indexOf(group.first) + 1);
  const ends: number[] = [];
  for (const { since, isEndedBy } of problems) {
    const end = later.find((entry) => entry.time >= since && isEndedBy(entry));
    if (!end) return undefined;
    ends.push(end.time);
  }
  return ends.length > 0 ? Math.max(...ends) : undefined;
}

function actionProblem(action: TimedAction, journal: readonly JournalEntry[]): Problem {
  const { resource, operation, node, state } = action;
  const isCloneInstance = resource !== primitiveId(resource);
  // Deleting a resource that cannot be stopped leaves it running.
  const isStuck = state === "failed" && operation === "stop";
  return {
    since: action.end ?? action.start,
    isEndedBy: ({ event }) =>
      (state === "failed" && repeatsSuccessfully(event, action)) ||
      (!isStuck && deletes(event, resource)) ||
      (operation !== "promote" && endsResourceFailure(event, resource, isCloneInstance ? node : undefined)) ||
      (operation !== "promote" && !isStuck && !isCloneInstance && reunitesWithHolder(event, action, journal)),
  };
}

/**
 * Returns whether the event is a view that ends a split between `node` and a node that runs the resource. That node may
 * have started it before `node` gave it up, or have run it all along, so no later operation shows the recovery.
 */
function reunitesWithHolder(
  view: JournalEvent,
  { resource, node }: Pick<DispatchedAction, "resource" | "node">,
  journal: readonly JournalEntry[],
): boolean {
  if (view.kind !== "view" || view.joined.length === 0 || !view.members.includes(node)) return false;
  const position = journal.findIndex(({ event }) => event === view);
  const earlier = journal.slice(0, position);
  return view.members.some((other) => {
    const side = earlier.findLast(({ event }) => event.kind === "view" && event.members.includes(other))?.event;
    return side?.kind === "view" && !side.members.includes(node) && wasLastSeenRunning(earlier, resource, other);
  });
}

/** Returns whether the node's last entry about the resource shows it running. A report of a service outlasts its start. */
function wasLastSeenRunning(entries: readonly JournalEntry[], resource: string, node: NodeName): boolean {
  for (const { event, node: origin } of entries.toReversed()) {
    if (event.kind === "operation" && event.node === node && event.resource === resource)
      return endsResourceFailure(event, resource);
    if (event.kind !== "serving" || origin !== node) continue;
    if (event.periods.some(({ service, end }) => service === resource && !end)) return true;
  }
  return false;
}

function deletes(event: JournalEvent, resource: string): boolean {
  return event.kind === "revision" && (event.deleted ?? []).includes(primitiveId(resource));
}

function repeatsSuccessfully(event: JournalEvent, { resource, operation, node }: DispatchedAction): boolean {
  if (event.kind !== "operation" || event.operation !== operation || isFailedOperation(event)) return false;
  return primitiveId(event.resource) === primitiveId(resource) && (event.node === node || operation === "promote");
}

/** Returns whether the resource runs again, on `node` if that is given, or its service is no longer meant to run. */
function endsResourceFailure(event: JournalEvent, resource: string, node?: NodeName): boolean {
  const id = primitiveId(resource);
  if (event.kind === "serving")
    return event.periods.some(({ service, end }) => service === id && end?.reason === "disabled");
  if (event.kind !== "operation" || primitiveId(event.resource) !== id || isFailedOperation(event)) return false;
  const isAbsent = event.rc === OcfRc.notRunning || event.rc === OcfRc.notInstalled;
  return SHOWS_RUNNING.includes(event.operation) && !isAbsent && (node === undefined || event.node === node);
}

function entryProblems({ id, time, node, event: fault }: JournalEntry, journal: readonly JournalEntry[]): Problem[] {
  const endedBy = (isEndedBy: Problem["isEndedBy"]) => [{ since: time, isEndedBy }];
  switch (fault.kind) {
    case "operation":
    case "repair":
      if (fault.kind === "operation" && !isFailedOperation(fault)) return [];
      return endedBy(
        ({ event }) =>
          endsResourceFailure(event, fault.resource) ||
          deletes(event, fault.resource) ||
          reunitesWithHolder(event, { resource: fault.resource, node }, journal),
      );
    case "check":
      if (fault.isPassing) return [];
      return endedBy(
        ({ event }) =>
          event.kind === "check" && event.isPassing && event.check === fault.check && event.node === fault.node,
      );
    case "fencing":
      return fault.record.state === "failed" ? endedBy(({ event }) => endsFencing(event, fault.record.target)) : [];
    // A new daemon, or a new DC, does not know of these faults. It reports them again if they last.
    case "disk":
      return endedBy(({ event }) => hasJoined(event, node));
    case "scheduler":
      return endedBy((entry) => entry.event.kind === "decided" && !sameViewId(entry.id.view, id.view));
    default:
      return [];
  }
}

function endsFencing(event: JournalEvent, target: NodeName): boolean {
  if (event.kind === "fencing") return event.record.target === target && event.record.state === "succeeded";
  return hasJoined(event, target);
}

function hasJoined(event: JournalEvent, node: NodeName): boolean {
  return event.kind === "view" && event.joined.includes(node);
}
