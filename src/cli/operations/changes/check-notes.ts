/** What the passing checks of a proposed resource have to say, such as the timeouts of a unit on each node. */
import { groupBy } from "../../../core/model/collections.js";
import { type NodeName, sortedNames } from "../../../core/model/names.js";
import type { SessionServices } from "../session-services.js";

export interface CheckNote {
  readonly node: NodeName;
  readonly text: string;
}

/** `crm setup` runs its checks before its plan, and the review of its change runs them again. */
const lastPrinted = new WeakMap<SessionServices, readonly string[]>();

/** Prints each text once, with its nodes, unless the session has just printed it. */
export function printCheckNotes(session: SessionServices, notes: readonly CheckNote[]): void {
  const lines = [...groupBy(notes, ({ text }) => text)].map(
    ([text, same]) => `On ${sortedNames(same.map(({ node }) => node)).join(", ")}, ${text}.`,
  );
  const fresh = lines.filter((line) => !lastPrinted.get(session)?.includes(line));
  lastPrinted.set(session, lines);
  if (fresh.length > 0) session.print([...fresh, ""]);
}
