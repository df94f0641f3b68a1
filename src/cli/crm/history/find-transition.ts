/** Looks up transitions in the journal by the names that users give them. */
import type { JournalEntry } from "../../../core/journal/entry.js";
import { formatViewId } from "../../../core/model/view-id.js";
import { noSuchObject, usageError } from "../../common/command-error.js";

export type TransitionEntry = JournalEntry & { readonly event: Extract<JournalEntry["event"], { kind: "decided" }> };

export function isTransitionEntry(entry: JournalEntry): entry is TransitionEntry {
  return entry.event.kind === "decided";
}

/** Finds a transition by `N`, `-N` (Nth most recent) or `VIEW#N`. Throws CommandError if there is none. */
export function findTransition(reference: string, journal: readonly JournalEntry[]): TransitionEntry {
  const transitions = journal.filter(isTransitionEntry);
  if (transitions.length === 0) throw noSuchObject("the journal contains no transitions");
  const fromEnd = /^-(\d+)$/.exec(reference);
  const [, view, number = ""] = /^(?:(.+)#)?(\d+)$/.exec(reference) ?? [];
  if (!fromEnd && number === "")
    throw usageError(`invalid transition '${reference}': use N, -N or VIEW#N, such as 7@lb1#3`);
  const transition = fromEnd
    ? transitions.at(-Math.max(1, Number(fromEnd[1])))
    : transitions.findLast(
        ({ id, event }) =>
          event.transition === Number(number) && (view === undefined || formatViewId(id.view) === view),
      );
  if (transition) return transition;
  throw noSuchObject(`transition ${reference} is not in the journal; see \`crm history transitions\``);
}
