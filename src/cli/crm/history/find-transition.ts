/** Looks up transitions in the journal by the names that users give them. */
import type { JournalEntry } from "../../../core/journal/entry.js";
import { formatViewId } from "../../../core/model/view-id.js";
import { noSuchObject, usageError } from "../../common/command-error.js";

export type Decision = JournalEntry & { readonly event: Extract<JournalEntry["event"], { kind: "decided" }> };

export function isDecision(entry: JournalEntry): entry is Decision {
  return entry.event.kind === "decided";
}

/** Finds a transition by `N`, `-N` (Nth most recent) or `VIEW#N`. Throws CommandError if there is none. */
export function findTransition(which: string, all: readonly JournalEntry[]): Decision {
  const begun = all.filter(isDecision);
  if (begun.length === 0) throw noSuchObject("the journal contains no transitions");
  const fromEnd = /^-(\d+)$/.exec(which);
  const [, view, number = ""] = /^(?:(.+)#)?(\d+)$/.exec(which) ?? [];
  if (!fromEnd && number === "")
    throw usageError(`invalid transition '${which}': use N, -N or VIEW#N, such as 7@lb1#3`);
  const found = fromEnd
    ? begun.at(-Math.max(1, Number(fromEnd[1])))
    : begun.findLast(
        ({ id, event }) =>
          event.transition === Number(number) && (view === undefined || formatViewId(id.view) === view),
      );
  if (found) return found;
  throw noSuchObject(`transition ${which} is not in the journal; see \`crm history transitions\``);
}
