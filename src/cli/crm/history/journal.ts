/** Reads the journal and shows the entries in the selected time range: by default the last hour, or all of a report. */
import { type EntryId, entryKey, type JournalEntry } from "../../../core/journal/entry.js";
import { formatDate } from "../../../status/text/date.js";
import type { FindEntry } from "../../../status/text/journal-words.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";
import { type Call, wantsJson } from "../command.js";
import { entryJson, entryLines, json, print } from "./format.js";
import { parseTime } from "./time.js";

const HOUR_MS = 3_600_000;

export async function readJournal(session: Session): Promise<readonly JournalEntry[]> {
  return withoutRepetition(await session.journal());
}

/** Drops duplicate local events. A node sends an event again if the DC fails before acknowledging it. */
function withoutRepetition(entries: readonly JournalEntry[]): readonly JournalEntry[] {
  const seen = new Set<string>();
  return entries.filter(({ node: where, time, event }) => {
    if (!["stall", "disk", "link", "fault", "stopping"].includes(event.kind)) return true;
    const note = JSON.stringify([where, time, event.kind]);
    return !seen.has(note) && seen.add(note);
  });
}

export function inWindow<Entry extends JournalEntry>(
  entries: readonly Entry[],
  options: Call["options"],
  session: Session,
): readonly Entry[] {
  const now = Date.now();
  const { from, to } = { ...session.looking, ...options };
  const usual = session.report === undefined ? now - HOUR_MS : Number.NEGATIVE_INFINITY;
  const since = typeof from === "string" ? parseTime(from, now) : usual;
  const until = typeof to === "string" ? parseTime(to, now) : Number.POSITIVE_INFINITY;
  return entries.filter(({ time }) => since <= time && time <= until);
}

export async function show(
  { session, options }: Pick<Call, "session" | "options">,
  wanted: (entry: JournalEntry) => boolean,
): Promise<number> {
  const all = await readJournal(session);
  const entries = inWindow(all, options, session).filter(wanted);
  if (wantsJson(options)) session.print([json({ entries: entries.map(entryJson) })]);
  else {
    const detailed = options.detail === true || session.looking.detail === true;
    print(session, entryLines(entries, finder(all), detailed));
    sayIfEmpty(entries, all, session, options);
  }
  return ExitCode.ok;
}

export function sayIfEmpty(
  shown: readonly JournalEntry[],
  all: readonly JournalEntry[],
  session: Session,
  options: Call["options"],
): void {
  const [first] = all;
  if (shown.length > 0) return;
  const back = first ? `the journal starts at ${formatDate(first.time)}` : "the journal is empty";
  const { from } = { ...session.looking, ...options };
  session.info(
    `no entries ${from === undefined && session.report === undefined ? "in the last hour" : "in this time range"}; ${back}`,
  );
}

export function finder(entries: readonly JournalEntry[]): FindEntry {
  const byId = new Map(entries.map((entry) => [entryKey(entry.id), entry]));
  return (id: EntryId) => byId.get(entryKey(id));
}
