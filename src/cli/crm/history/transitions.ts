/**
 * `transitions`, `transition`, `latest` and `peinputs`: list transitions and show their triggers, actions and results.
 */

import { type EntryId, entryKey, type JournalEntry } from "../../../core/journal/entry.js";
import { formatChange, formatElapsed, transitionName } from "../../../status/text/journal-entries.js";
import { type Line, line } from "../../../status/text/lines.js";
import { usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { type Invocation, wantsJson } from "../command.js";
import { findTransition, isTransitionEntry, type TransitionEntry } from "./find-transition.js";
import { entryJson, formatEntries, formatIsoTime, formatJson, formatTimestamp, printLines } from "./format.js";
import { entryFinder, inTimeRange, readJournal, reportIfEmpty, showEntries } from "./journal.js";

export async function listTransitions({ session, options }: Invocation): Promise<number> {
  const all = await readJournal(session);
  const started = inTimeRange(all, options, session).filter(isTransitionEntry);
  if (wantsJson(options))
    session.print([formatJson({ transitions: started.map((entry) => transitionJson(entry, all)) })]);
  else {
    printLines(
      session,
      started.map((entry) => formatTransition(entry, all)),
    );
    reportIfEmpty(started, all, session, options);
  }
  return ExitCode.ok;
}

/**
 * `peinputs [A:B | N]... [v]`: lists the names that `transition`, `show` and `diff` accept. `v` adds a summary of each.
 */
export async function transitionNames({ args, session, options }: Invocation): Promise<number> {
  const all = await readJournal(session);
  const started = all.filter(isTransitionEntry);
  const ranges = args.filter((word) => !/^v+$/.test(word));
  const chosen = ranges.flatMap((word) => {
    const [first = "", last = first] = word.split(/:(?!.*#)/);
    return started.slice(started.indexOf(findTransition(first, all)), started.indexOf(findTransition(last, all)) + 1);
  });
  const listed = ranges.length > 0 ? chosen : inTimeRange(started, options, session);
  const isVerbose = ranges.length < args.length;
  if (isVerbose)
    printLines(
      session,
      listed.map((entry) => formatTransition(entry, all)),
    );
  else session.print(listed.map(formatTransitionName));
  return ExitCode.ok;
}

function formatTransitionName(entry: TransitionEntry): string {
  return transitionName(entry, entry.event.transition);
}

function formatTransition(entry: TransitionEntry, all: readonly JournalEntry[]): Line {
  const end = findEnd(entry, all);
  const result =
    end?.event.kind === "transition-ended"
      ? `${end.event.how} after ${formatElapsed(end.time - entry.time)}`
      : "unfinished";
  const changes = entry.event.summary.map(formatChange).join("; ") || "probes and monitors only";
  return line(
    `${formatTimestamp(entry.time)}  ${formatTransitionName(entry)}  ${result}  (${entry.event.why})  ${changes}`,
  );
}

function findEnd(entry: JournalEntry, all: readonly JournalEntry[]): JournalEntry | undefined {
  return all.find(({ event, cause }) => event.kind === "transition-ended" && isSame(cause, entry.id));
}

function isSame(a: EntryId | undefined, b: EntryId): boolean {
  return a !== undefined && entryKey(a) === entryKey(b);
}

const SUBCOMMANDS: Readonly<Record<string, (reference: string, call: Invocation) => Promise<number>>> = {
  log: showLog,
  tags: showTags,
  save: async (reference, call) => (await import("./configurations.js")).saveAsShadow(reference, call),
  showdot: async (reference, call) => (await import("./replay.js")).showGraph(reference, call),
};
/** Arguments of crmsh that are accepted and ignored. */
const IGNORED_ARGUMENTS = /^(nograph|actions|v+)$/;

/** `[N] [nograph] [v] [scores] [actions]`, `log|tags|save|showdot [N]`. */
export async function transitionCommand(call: Invocation): Promise<number> {
  const args = call.args.filter((word) => !IGNORED_ARGUMENTS.test(word) && word !== "scores");
  const [subcommand] = args;
  const run = subcommand !== undefined && Object.hasOwn(SUBCOMMANDS, subcommand) ? SUBCOMMANDS[subcommand] : undefined;
  const [reference = "-1", ...surplus] = run ? args.slice(1) : args;
  if (surplus[0] !== undefined && subcommand !== "save")
    throw usageError(`unexpected argument '${surplus[0]}' after ${reference}`);
  if (run) return run(reference, { ...call, args: surplus });
  await showTransition(reference, call);
  return call.args.includes("scores") ? (await import("./replay.js")).showScores(reference, call) : ExitCode.ok;
}

/** Shows the last transition, together with the aborted transitions directly before it, whose work it continues. */
export async function showLatestTransition(call: Invocation): Promise<number> {
  const all = await readJournal(call.session);
  const last = findTransition("-1", all);
  const before = all.filter(isTransitionEntry).slice(0, -1);
  const wasAborted = (entry: TransitionEntry) => {
    const end = findEnd(entry, all)?.event;
    return end?.kind === "transition-ended" && end.how === "stopped";
  };
  printTransition(last, before.slice(before.findLastIndex((entry) => !wasAborted(entry)) + 1), all, call);
  return ExitCode.ok;
}

async function showTransition(reference: string, call: Invocation): Promise<void> {
  const all = await readJournal(call.session);
  printTransition(findTransition(reference, all), [], all, call);
}

function printTransition(
  started: TransitionEntry,
  aborted: readonly TransitionEntry[],
  all: readonly JournalEntry[],
  { session, options }: Invocation,
): void {
  const related = relatedEntries([...aborted, started], all);
  if (wantsJson(options))
    session.print([formatJson({ ...transitionJson(started, all), entries: related.map(entryJson) })]);
  else printLines(session, formatEntries(related, entryFinder(all), true));
}

/** Collects each transition's trigger, its own entry, and all entries that it caused directly or indirectly. */
function relatedEntries(started: readonly TransitionEntry[], all: readonly JournalEntry[]): readonly JournalEntry[] {
  const related = new Set(started.flatMap(({ id, cause }) => [entryKey(id), ...(cause ? [entryKey(cause)] : [])]));
  const causes = new Set(started.map(({ id }) => entryKey(id)));
  for (const { id, cause, event } of all) {
    if (!cause || !causes.has(entryKey(cause)) || event.kind === "decided") continue;
    causes.add(entryKey(id));
    related.add(entryKey(id));
  }
  return all.filter(({ id }) => related.has(entryKey(id)));
}

/** Shows every entry written during the transition, whatever its cause. */
async function showLog(reference: string, { session, options }: Invocation): Promise<number> {
  const all = await readJournal(session);
  const started = findTransition(reference, all);
  const last = all.indexOf(findEnd(started, all) ?? (all.at(-1) as JournalEntry));
  const during = new Set(all.slice(all.indexOf(started), last + 1));
  return showEntries({ session, options: { ...options, from: "1970-01-01" } }, (entry) => during.has(entry));
}

/** Prints one line per change, such as `move vip`. */
async function showTags(reference: string, { session }: Invocation): Promise<number> {
  const { event } = findTransition(reference, await readJournal(session));
  session.print(event.summary.map(({ change, subject }) => `${change} ${subject}`));
  return ExitCode.ok;
}

function transitionJson(entry: TransitionEntry, all: readonly JournalEntry[]): object {
  const end = findEnd(entry, all);
  return {
    transition: formatTransitionName(entry),
    trigger: entry.event.why,
    began: formatIsoTime(entry.time),
    ended: end ? formatIsoTime(end.time) : null,
    how: end?.event.kind === "transition-ended" ? end.event.how : null,
  };
}
