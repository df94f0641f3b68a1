/** Narrows the incidents to those of one service. */

import { isFailedOperation } from "../../core/cib/operations/operation-result.js";
import { entriesOf, type JournalEntry } from "../../core/journal/entry.js";
import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import { hasDispatchEntry, isFailureGroup } from "./grouping.js";
import type { EntryGroup } from "./incident.js";

export interface IncidentScope {
  /** The ids of the service, its primitives and its checks. */
  readonly ids: readonly ResourceId[];
  /** The managed files that its primitives read. */
  readonly paths: readonly string[];
}

/**
 * Returns whether the incident involves a resource or a file of the service, the node that was providing it, or the
 * cluster's ability to run anything.
 */
export function isInScope(group: EntryGroup, scope: IncidentScope, journal: readonly JournalEntry[]): boolean {
  if (group.kind === "quorum-loss") return true;
  const isOwn = (id: ResourceId) => scope.ids.includes(primitiveId(id));
  const wasServing = (node: NodeName) => servicesAt(journal, node, group.first.time).some(isOwn);
  return group.entries.some(({ event, node }): boolean => {
    switch (event.kind) {
      case "scheduler":
        return true;
      case "rollout":
        return event.paths.some((path) => scope.paths.includes(path));
      case "address-probe":
        return isOwn(event.service);
      case "check":
        return isOwn(event.check);
      case "operation":
        return isOwn(event.resource) && (hasDispatchEntry(event) || isFailedOperation(event));
      case "repair":
      case "address-owner":
      case "retry":
        return isOwn(event.resource);
      case "ordered":
        return event.actions.some(({ resource }) => isOwn(resource));
      case "view":
        return [...event.lost, ...event.left].some(wasServing);
      case "fencing":
        return wasServing(event.record.target);
      case "link":
        return wasServing(node) || wasServing(event.peer);
      case "awaited":
      case "fault":
        return wasServing(event.peer);
      case "stall":
      case "disk":
      case "stopping":
        return wasServing(node);
      // A transition also lists what an earlier incident has left undone, so only its dispatched actions count.
      case "decided":
      case "transition-ended":
      case "command":
      case "revision":
      case "quorum":
      case "probed-ports":
      case "provider-servers":
      case "holders":
      case "verdict":
      case "verdict-delivered":
      case "serving":
        return false;
      default:
        return event satisfies never;
    }
  });
}

/** Returns the services that the node had last reported at `time`, in milliseconds since 1970. */
function servicesAt(journal: readonly JournalEntry[], node: NodeName, time: number): ResourceId[] {
  const report = entriesOf(journal, "serving").findLast((each) => each.node === node && each.time <= time);
  return report?.event.periods.flatMap(({ service, end }) => (end ? [] : service)) ?? [];
}

/** Returns the group without the operations of other services. A failure keeps them, because they may be its cause. */
export function narrowToScope(group: EntryGroup, { ids }: IncidentScope): EntryGroup {
  if (isFailureGroup(group)) return group;
  const isKept = ({ resource }: { readonly resource: ResourceId }) =>
    resource === "" || ids.includes(primitiveId(resource));
  const entries = group.entries.flatMap((entry): JournalEntry | [] => {
    const { event } = entry;
    if (event.kind === "ordered") return { ...entry, event: { ...event, actions: event.actions.filter(isKept) } };
    return event.kind === "operation" && !isKept(event) ? [] : entry;
  });
  return { ...group, entries };
}
