/** Reads the journal and shows the entries in the selected time range: by default the last hour, or all of a report. */
import { type EntryOf, entriesOf, entryKey, type JournalEntry } from "../../../core/journal/entry.js";
import { formatViewId } from "../../../core/model/view-id.js";
import { formatDate } from "../../../status/text/date.js";
import { entryFinder } from "../../../status/text/journal-entries.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import type { Session } from "../../operations/session.js";
import { type Invocation, wantsJson } from "../command.js";
import { entryJson, entryLines, formatEntries, formatJson, formatTimestamp, printLines } from "./format.js";
import { parseTimeRange, type TimeRange } from "./time.js";

const HOUR_MS = 3_600_000;

type Query = Pick<Invocation, "session" | "options">;

/** Drops duplicate local events. A node sends an event again if the DC fails before acknowledging it. */
export async function readJournal(session: Session): Promise<readonly JournalEntry[]> {
  const seen = new Set<string>();
  return (await session.journal()).filter(({ node: origin, time, event }) => {
    if (!["stall", "disk", "link", "fault", "stopping"].includes(event.kind)) return true;
    const key = JSON.stringify([origin, time, event.kind]);
    return !seen.has(key) && seen.add(key);
  });
}

/** Finds a transition by `N`, `-N` (Nth most recent) or `VIEW#N`. Throws CommandError if there is none. */
export function findTransition(reference: string, journal: readonly JournalEntry[]): EntryOf<"decided"> {
  const transitions = entriesOf(journal, "decided");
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

export function inTimeRange<T extends Pick<JournalEntry, "time">>(entries: readonly T[], query: Query): T[] {
  const { session, options } = query;
  const { from, to } = { ...session.historyFilter, ...options };
  const { since, until } = selectedRange(session, from?.toString(), to?.toString());
  const first = entries.findIndex(({ time }) => since <= time);
  // The entries that follow a recent one are recent too, even if a clock has been set back.
  if (from === undefined && to === undefined && first >= 0) return entries.slice(first);
  return entries.filter(({ time }) => since <= time && time <= until);
}

/** Throws CommandError if the range is invalid. */
export function selectedRange(session: Session, from: string | undefined, to: string | undefined): TimeRange {
  return parseTimeRange({ from, to }, Date.now(), session.report === undefined ? HOUR_MS : Number.POSITIVE_INFINITY);
}

export async function showEntries(query: Query, matches: (entry: JournalEntry) => boolean): Promise<void> {
  const { session, options } = query;
  const journal = await readJournal(session);
  const entries = inTimeRange(journal, query).filter(matches);
  if (wantsJson(options)) return session.print([formatJson({ entries: entries.map(entryJson) })]);
  printLines(session, formatEntries(entries, entryFinder(journal), wantsDetail(query)));
  if (entries.length === 0) reportNoEntries(journal, query);
}

/** Shows these entries of the journal, however old they are. */
export function showSelection({ session, options }: Query, entries: readonly JournalEntry[]): Promise<void> {
  const ids = new Set(entries.map(({ id }) => entryKey(id)));
  return showEntries({ session, options: { ...options, from: "1970-01-01" } }, ({ id }) => ids.has(entryKey(id)));
}

export async function showChanges(query: Query): Promise<void> {
  const { session } = query;
  const [journal, { findChanges }] = await Promise.all([readJournal(session), import("../../../status/changes.js")]);
  const now = session.report === undefined ? Date.now() : (journal.at(-1)?.time ?? 0);
  const changes = inTimeRange(findChanges(journal, now), query);
  const lines = changes.flatMap((each) => entryLines(`${formatTimestamp(each.time)}  `, each, wantsDetail(query)));
  printLines(session, lines);
  if (changes.length === 0) reportNoEntries(journal, query);
}

function wantsDetail({ session, options }: Query): boolean {
  return options.detail === true || session.historyFilter.detail === true;
}

/** Tells the user which period the journal covers. */
export function reportNoEntries([first]: readonly JournalEntry[], { session, options }: Query): void {
  const coverage = first ? `the journal starts at ${formatDate(first.time)}` : "the journal is empty";
  const { from, to } = { ...session.historyFilter, ...options };
  const isDefault = from === undefined && to === undefined && session.report === undefined;
  session.info(`no entries ${isDefault ? "in the last hour" : "in this time range"}; ${coverage}`);
}
