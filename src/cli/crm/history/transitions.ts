/**
 * `transitions`, `transition`, `latest` and `peinputs`: list transitions and show their triggers, actions and results.
 */

import { type EntryOf, entriesOf, entryKey, type JournalEntry, steadyTime } from "../../../core/journal/entry.js";
import { formatElapsed } from "../../../core/model/duration.js";
import { getOwn } from "../../../core/model/records.js";
import { entryFinder, formatChange, transitionName } from "../../../status/text/journal-entries.js";
import { type Line, line } from "../../../status/text/lines.js";
import { usageError } from "../../common/command-error.js";
import type { Session } from "../../operations/session.js";
import { type Invocation, wantsJson } from "../command.js";
import { entryJson, formatEntries, formatIsoTime, formatJson, formatTimestamp, printLines } from "./format.js";
import { findTransition, inTimeRange, readJournal, reportNoEntries, showSelection } from "./journal.js";

type TransitionEntry = EntryOf<"decided">;

export async function listTransitions({ session, options }: Invocation): Promise<void> {
  const journal = await readJournal(session);
  const transitions = entriesOf(inTimeRange(journal, { session, options }), "decided");
  if (wantsJson(options))
    return session.print([formatJson({ transitions: transitions.map((entry) => transitionJson(entry, journal)) })]);
  printTransitionList(session, transitions, journal);
  if (transitions.length === 0) reportNoEntries(journal, { session, options });
}

/**
 * Lists the names that `transition`, `show` and `diff` accept: `peinputs [A:B | N]... [v]`. `v` adds a summary of each.
 */
export async function listTransitionNames({ args, session, options }: Invocation): Promise<void> {
  const journal = await readJournal(session);
  const transitions = entriesOf(journal, "decided");
  const ranges = args.filter((word) => !/^v+$/.test(word));
  const inRanges = ranges.flatMap((word) => {
    const [first = "", last = first] = word.split(/:(?!.*#)/);
    return transitions.slice(
      transitions.indexOf(findTransition(first, journal)),
      transitions.indexOf(findTransition(last, journal)) + 1,
    );
  });
  const listed = ranges.length > 0 ? inRanges : inTimeRange(transitions, { session, options });
  const isVerbose = ranges.length < args.length;
  if (isVerbose) printTransitionList(session, listed, journal);
  else session.print(listed.map(formatTransitionName));
}

function printTransitionList(session: Session, entries: readonly TransitionEntry[], journal: readonly JournalEntry[]) {
  const lines = entries.map((entry) => formatTransition(entry, journal));
  printLines(session, lines);
}

function formatTransitionName(entry: TransitionEntry): string {
  return transitionName(entry, entry.event.transition);
}

function formatTransition(entry: TransitionEntry, journal: readonly JournalEntry[]): Line {
  const end = findEndEntry(entry, journal);
  const result = end ? `${end.event.how} after ${formatElapsed(steadyTime(end) - steadyTime(entry))}` : "unfinished";
  const changes = entry.event.summary.map(formatChange).join("; ") || "probes and monitors only";
  return line(
    `${formatTimestamp(entry.time)}  ${formatTransitionName(entry)}  ${result}  (${entry.event.why})  ${changes}`,
  );
}

function findEndEntry(entry: JournalEntry, journal: readonly JournalEntry[]): EntryOf<"transition-ended"> | undefined {
  const key = entryKey(entry.id);
  return entriesOf(journal, "transition-ended").find(({ cause }) => cause && entryKey(cause) === key);
}

const SUBCOMMANDS: Readonly<Record<string, (reference: string, call: Invocation) => Promise<void>>> = {
  log: showLog,
  tags: showTags,
  save: async (reference, call) => (await import("./configurations.js")).saveAsShadow(reference, call),
  showdot: async (reference, call) => (await import("./replay.js")).showGraph(reference, call),
};
/** Arguments of crmsh that are accepted and ignored. */
const IGNORED_ARGUMENTS = /^(nograph|actions|v+)$/;

/**
 * Prints a transition (`[N] [nograph] [v] [scores] [actions]`), or runs a subcommand on it (`log|tags|save|showdot
 * [N]`).
 */
export async function transitionCommand(call: Invocation): Promise<void> {
  const args = call.args.filter((word) => !IGNORED_ARGUMENTS.test(word) && word !== "scores");
  const [subcommand] = args;
  const run = getOwn(SUBCOMMANDS, subcommand ?? "");
  const [reference = "-1", ...extraArgs] = run ? args.slice(1) : args;
  if (extraArgs[0] !== undefined && subcommand !== "save")
    throw usageError(`unexpected argument '${extraArgs[0]}' after ${reference}`);
  if (run) return run(reference, { ...call, args: extraArgs });
  const journal = await readJournal(call.session);
  printTransition(findTransition(reference, journal), [], journal, call);
  if (call.args.includes("scores")) await (await import("./replay.js")).showScores(reference, call);
}

/** Shows the last transition, together with the aborted transitions directly before it, whose work it continues. */
export async function showLatestTransition(call: Invocation): Promise<void> {
  const journal = await readJournal(call.session);
  const last = findTransition("-1", journal);
  const earlier = entriesOf(journal, "decided").slice(0, -1);
  const firstAborted = earlier.findLastIndex((entry) => findEndEntry(entry, journal)?.event.how !== "stopped") + 1;
  printTransition(last, earlier.slice(firstAborted), journal, call);
}

function printTransition(
  transition: TransitionEntry,
  aborted: readonly TransitionEntry[],
  journal: readonly JournalEntry[],
  { session, options }: Invocation,
): void {
  const related = relatedEntries([...aborted, transition], journal);
  if (wantsJson(options))
    session.print([formatJson({ ...transitionJson(transition, journal), entries: related.map(entryJson) })]);
  else printLines(session, formatEntries(related, entryFinder(journal), true));
}

/** Collects each transition's trigger, its own entry, and all entries that it caused directly or indirectly. */
function relatedEntries(
  transitions: readonly TransitionEntry[],
  journal: readonly JournalEntry[],
): readonly JournalEntry[] {
  const related = new Set(transitions.flatMap(({ id, cause }) => [entryKey(id), ...(cause ? [entryKey(cause)] : [])]));
  const causes = new Set(transitions.map(({ id }) => entryKey(id)));
  for (const { id, cause, event } of journal) {
    if (!cause || !causes.has(entryKey(cause)) || event.kind === "decided") continue;
    causes.add(entryKey(id));
    related.add(entryKey(id));
  }
  return journal.filter(({ id }) => related.has(entryKey(id)));
}

/** Shows every entry written during the transition, whatever its cause. */
async function showLog(reference: string, call: Invocation): Promise<void> {
  const journal = await readJournal(call.session);
  const transition = findTransition(reference, journal);
  const end = findEndEntry(transition, journal);
  return showSelection(call, journal.slice(journal.indexOf(transition), end && journal.indexOf(end) + 1));
}

/** Prints one line per change, such as `move vip`. */
async function showTags(reference: string, { session }: Invocation): Promise<void> {
  const { event } = findTransition(reference, await readJournal(session));
  session.print(event.summary.map(({ change, subject }) => `${change} ${subject}`));
}

function transitionJson(entry: TransitionEntry, journal: readonly JournalEntry[]): object {
  const end = findEndEntry(entry, journal);
  return {
    transition: formatTransitionName(entry),
    trigger: entry.event.why,
    began: formatIsoTime(entry.time),
    ended: end ? formatIsoTime(end.time) : null,
    how: end?.event.how ?? null,
  };
}
