/** Predicates that select journal entries: notable ones, and those that concern a resource or a node. */
import { isBookkeeping } from "../../../core/journal/bookkeeping.js";
import type { JournalEntry } from "../../../core/journal/entry.js";
import { primitiveId } from "../../../core/model/names.js";
import { isFailure } from "../../../status/text/journal-entries.js";

export function isNotable({ event }: JournalEntry): boolean {
  switch (event.kind) {
    case "ordered":
    case "serving":
    case "probed-ports":
    case "provider-servers":
    case "holders":
      return false;
    case "verdict-delivered":
      return event.isSkipped === true;
    case "operation":
      return isFailure(event);
    case "decided":
      return event.summary.length > 0;
    case "transition-ended":
      return event.how === "failed";
    case "command":
      return event.refused !== undefined || !isBookkeeping(event.command);
    default:
      return true;
  }
}

/** Returns whether a journal entry is about the resource. A clone instance such as `api:0` also matches `api`. */
export function concernsResource({ event }: JournalEntry, resource: string): boolean {
  const matches = (id: string | undefined) => id === resource || primitiveId(id ?? "") === resource;
  switch (event.kind) {
    case "decided":
      return event.summary.some(
        ({ subject, change, fault }) =>
          change !== "fence" && change !== "unfence" && [subject, fault?.id].some(matches),
      );
    case "ordered":
      return event.actions.some((action) => matches(action.resource));
    case "operation":
    case "repair":
    case "address-owner":
    case "retry":
      return matches(event.resource);
    case "check":
      return matches(event.check);
    case "address-probe":
      return matches(event.service) || event.failures.some((failure) => matches(failure.resource));
    case "probed-ports":
      return matches(event.service);
    case "command":
      return matches(event.command.resource);
    case "serving":
      return event.periods.some(({ service, end }) => matches(service) || matches(end?.resource));
    default:
      return false;
  }
}

export function concernsNode({ event, node: origin }: JournalEntry, nodeName: string): boolean {
  switch (event.kind) {
    case "view":
      return [event.joined, event.lost, event.left].some((nodes) => nodes.includes(nodeName));
    case "decided":
      return event.summary.some(({ subject, from, to }) => [subject, from, to].includes(nodeName));
    case "ordered":
      return event.actions.some((action) => action.node === nodeName);
    case "operation":
    case "check":
    case "address-probe":
    case "retry":
    case "rollout":
      return event.node === nodeName;
    case "fencing":
      return event.record.target === nodeName || event.record.delegate === nodeName;
    case "command":
      return [event.command.node, event.command.to, event.command.from].includes(nodeName);
    case "link":
    case "fault":
      return origin === nodeName || event.peer === nodeName;
    case "awaited":
      return event.peer === nodeName;
    case "address-owner":
      return origin === nodeName || (event.owner.kind === "node" && event.owner.node === nodeName);
    case "probed-ports":
    case "provider-servers":
    case "holders":
    case "verdict-delivered":
    case "stall":
    case "disk":
    case "scheduler":
    case "repair":
    case "serving":
    case "stopping":
      return origin === nodeName;
    case "quorum":
    case "transition-ended":
    case "revision":
    case "verdict":
      return false;
  }
}
