/** Reads the journal and shows the entries in the selected time range: by default the last hour, or all of a report. */
import type { JournalEntry } from "../../../core/journal/entry.js";
import { formatDate } from "../../../status/text/date.js";
import { entryFinder } from "../../../status/text/journal-entries.js";
import type { Session } from "../../operations/session.js";
import { type Invocation, wantsJson } from "../command.js";
import { entryJson, entryLines, formatEntries, formatJson, formatTimestamp, printLines } from "./format.js";
import { parseTimeRange, type TimeRange } from "./time.js";

const HOUR_MS = 3_600_000;

export async function readJournal(session: Session): Promise<readonly JournalEntry[]> {
  return withoutDuplicates(await session.journal());
}

/** Drops duplicate local events. A node sends an event again if the DC fails before acknowledging it. */
function withoutDuplicates(entries: readonly JournalEntry[]): readonly JournalEntry[] {
  const seen = new Set<string>();
  return entries.filter(({ node: origin, time, event }) => {
    if (!["stall", "disk", "link", "fault", "stopping"].includes(event.kind)) return true;
    const key = JSON.stringify([origin, time, event.kind]);
    return !seen.has(key) && seen.add(key);
  });
}

export function inTimeRange<Entry extends { readonly time: number }>(
  entries: readonly Entry[],
  options: Invocation["options"],
  session: Session,
): readonly Entry[] {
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

export async function showEntries(
  { session, options }: Pick<Invocation, "session" | "options">,
  matches: (entry: JournalEntry) => boolean,
): Promise<void> {
  const journal = await readJournal(session);
  const entries = inTimeRange(journal, options, session).filter(matches);
  if (wantsJson(options)) session.print([formatJson({ entries: entries.map(entryJson) })]);
  else {
    const detailed = options.detail === true || session.historyFilter.detail === true;
    printLines(session, formatEntries(entries, entryFinder(journal), detailed));
    reportIfEmpty(entries, journal, session, options);
  }
}

export async function showChanges({ session, options }: Pick<Invocation, "session" | "options">): Promise<void> {
  const [journal, { findChanges }] = await Promise.all([readJournal(session), import("../../../status/changes.js")]);
  const now = session.report === undefined ? Date.now() : (journal.at(-1)?.time ?? 0);
  const changes = inTimeRange(findChanges(journal, now), options, session);
  const detailed = options.detail === true || session.historyFilter.detail === true;
  printLines(
    session,
    changes.flatMap((change) => entryLines(`${formatTimestamp(change.time)}  `, change, detailed)),
  );
  reportIfEmpty(changes, journal, session, options);
}

/** Tells the user which period the journal covers, if no entry was shown. */
export function reportIfEmpty(
  shown: readonly unknown[],
  journal: readonly JournalEntry[],
  session: Session,
  options: Invocation["options"],
): void {
  const [first] = journal;
  if (shown.length > 0) return;
  const coverage = first ? `the journal starts at ${formatDate(first.time)}` : "the journal is empty";
  const { from, to } = { ...session.historyFilter, ...options };
  const isDefault = from === undefined && to === undefined && session.report === undefined;
  session.info(`no entries ${isDefault ? "in the last hour" : "in this time range"}; ${coverage}`);
}
