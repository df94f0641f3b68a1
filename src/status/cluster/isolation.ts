/** Finds out from a node's journal whether other nodes may be serving without its knowledge. */
import type { JournalEntry } from "../../core/journal/entry.js";
import type { NodeName } from "../../core/model/names.js";

/**
 * Returns since when the latest partition has lacked quorum, in milliseconds since 1970. Undefined if it has quorum, or
 * has seen all other nodes shut down. `entries` must be in journal order.
 */
export function isolatedSince(entries: readonly JournalEntry[]): number | undefined {
  const inquorateSince = new Map<NodeName, number | undefined>();
  const mayRun = new Set<NodeName>();
  let members: readonly NodeName[] = [];
  let since: number | undefined;
  for (const { event, node: dc, time } of entries) {
    if (event.kind === "view") {
      // A daemon starts without quorum, and cannot know who has returned meanwhile. The DC records only changes.
      const hasRestarted = event.joined.includes(dc);
      since = hasRestarted ? time : inquorateSince.get(dc);
      members = event.members;
      for (const node of [...members, ...event.lost, ...(hasRestarted ? inquorateSince.keys() : [])]) mayRun.add(node);
      for (const node of event.left) mayRun.delete(node);
    } else if (event.kind === "quorum") since = event.quorate ? undefined : time;
    else continue;
    for (const node of members) inquorateSince.set(node, since);
  }
  return [...mayRun].some((node) => !members.includes(node)) ? since : undefined;
}
