/**
 * `transitions`, `transition`, `latest` and `peinputs`: list transitions and show their triggers, actions and results.
 */
import { type Decision, findTransition, isDecision } from "./find-transition.js";
import { type EntryId, entryKey, type JournalEntry } from "../../../core/journal/entry.js";
import { spanText, summaryText, transitionName } from "../../../status/text/journal-words.js";
import { type Line, line } from "../../../status/text/lines.js";
import { usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { type Call, wantsJson } from "../command.js";
import { entryJson, entryLines, iso, json, print, stamp } from "./format.js";
import { finder, inWindow, readJournal, sayIfEmpty, show } from "./journal.js";

export async function transitions({ session, options }: Call): Promise<number> {
  const all = await readJournal(session);
  const begun = inWindow(all, options, session).filter(isDecision);
  if (wantsJson(options)) session.print([json({ transitions: begun.map((entry) => transitionJson(entry, all)) })]);
  else {
    print(
      session,
      begun.map((entry) => transitionLine(entry, all)),
    );
    sayIfEmpty(begun, all, session, options);
  }
  return ExitCode.ok;
}

/**
 * `peinputs [A:B | N]... [v]`: lists the names that `transition`, `show` and `diff` accept. `v` adds a summary of each.
 */
export async function transitionNames({ words, session, options }: Call): Promise<number> {
  const all = await readJournal(session);
  const begun = all.filter(isDecision);
  const ranges = words.filter((word) => !/^v+$/.test(word));
  const chosen = ranges.flatMap((word) => {
    const [first = "", last = first] = word.split(/:(?!.*#)/);
    return begun.slice(begun.indexOf(findTransition(first, all)), begun.indexOf(findTransition(last, all)) + 1);
  });
  const listed = ranges.length > 0 ? chosen : inWindow(begun, options, session);
  const isVerbose = ranges.length < words.length;
  if (isVerbose)
    print(
      session,
      listed.map((entry) => transitionLine(entry, all)),
    );
  else session.print(listed.map(nameOf));
  return ExitCode.ok;
}

function nameOf(entry: Decision): string {
  return transitionName(entry, entry.event.transition);
}

function transitionLine(entry: Decision, all: readonly JournalEntry[]): Line {
  const end = endOf(entry, all);
  const how =
    end?.event.kind === "transition-ended" ? `${end.event.how} after ${spanText(end.time - entry.time)}` : "unfinished";
  const what = entry.event.summary.map(summaryText).join("; ") || "probes and monitors only";
  return line(`${stamp(entry.time)}  ${nameOf(entry)}  ${how}  (${entry.event.why})  ${what}`);
}

function endOf(entry: JournalEntry, all: readonly JournalEntry[]): JournalEntry | undefined {
  return all.find(({ event, cause }) => event.kind === "transition-ended" && isSame(cause, entry.id));
}

function isSame(a: EntryId | undefined, b: EntryId): boolean {
  return a !== undefined && entryKey(a) === entryKey(b);
}

const PARTS: Readonly<Record<string, (which: string, call: Call) => Promise<number>>> = {
  log: logOf,
  tags: tagsOf,
  save: async (which, call) => (await import("./configurations.js")).saveAsShadow(which, call),
  showdot: async (which, call) => (await import("./replay.js")).showGraph(which, call),
};
/** Arguments of crmsh that are accepted and ignored. */
const ACCEPTED = /^(nograph|actions|v+)$/;

/** `[N] [nograph] [v] [scores] [actions]`, `log|tags|save|showdot [N]`. */
export async function transition(call: Call): Promise<number> {
  const words = call.words.filter((word) => !ACCEPTED.test(word) && word !== "scores");
  const [part] = words;
  const run = part !== undefined && Object.hasOwn(PARTS, part) ? PARTS[part] : undefined;
  const [which = "-1", ...surplus] = run ? words.slice(1) : words;
  if (surplus[0] !== undefined && part !== "save")
    throw usageError(`unexpected argument '${surplus[0]}' after ${which}`);
  if (run) return run(which, { ...call, words: surplus });
  await showTransition(which, call);
  return call.words.includes("scores") ? (await import("./replay.js")).showScores(which, call) : ExitCode.ok;
}

/** Shows the last transition, together with the aborted transitions directly before it, whose work it continues. */
export async function latest(call: Call): Promise<number> {
  const all = await readJournal(call.session);
  const last = findTransition("-1", all);
  const before = all.filter(isDecision).slice(0, -1);
  const wasStopped = (entry: Decision) => {
    const end = endOf(entry, all)?.event;
    return end?.kind === "transition-ended" && end.how === "stopped";
  };
  tell(last, before.slice(before.findLastIndex((entry) => !wasStopped(entry)) + 1), all, call);
  return ExitCode.ok;
}

async function showTransition(which: string, call: Call): Promise<void> {
  const all = await readJournal(call.session);
  tell(findTransition(which, all), [], all, call);
}

function tell(
  begun: Decision,
  stopped: readonly Decision[],
  all: readonly JournalEntry[],
  { session, options }: Call,
): void {
  const story = storyOf([...stopped, begun], all);
  if (wantsJson(options)) session.print([json({ ...transitionJson(begun, all), entries: story.map(entryJson) })]);
  else print(session, entryLines(story, finder(all), true));
}

/** Collects each transition's trigger, its own entry, and all entries that it caused directly or indirectly. */
function storyOf(begun: readonly Decision[], all: readonly JournalEntry[]): readonly JournalEntry[] {
  const story = new Set(begun.flatMap(({ id, cause }) => [entryKey(id), ...(cause ? [entryKey(cause)] : [])]));
  const tops = new Set(begun.map(({ id }) => entryKey(id)));
  for (const { id, cause, event } of all) {
    if (!cause || !tops.has(entryKey(cause)) || event.kind === "decided") continue;
    tops.add(entryKey(id));
    story.add(entryKey(id));
  }
  return all.filter(({ id }) => story.has(entryKey(id)));
}

/** Shows every entry written during the transition, whatever its cause. */
async function logOf(which: string, { session, options }: Call): Promise<number> {
  const all = await readJournal(session);
  const begun = findTransition(which, all);
  const last = all.indexOf(endOf(begun, all) ?? (all.at(-1) as JournalEntry));
  const during = new Set(all.slice(all.indexOf(begun), last + 1));
  return show({ session, options: { ...options, from: "1970-01-01" } }, (entry) => during.has(entry));
}

/** Prints one line per change, such as `move vip`. */
async function tagsOf(which: string, { session }: Call): Promise<number> {
  const { event } = findTransition(which, await readJournal(session));
  session.print(event.summary.map(({ change, subject }) => `${change} ${subject}`));
  return ExitCode.ok;
}

function transitionJson(entry: Decision, all: readonly JournalEntry[]): object {
  const end = endOf(entry, all);
  return {
    transition: nameOf(entry),
    trigger: entry.event.why,
    began: iso(entry.time),
    ended: end ? iso(end.time) : null,
    how: end?.event.kind === "transition-ended" ? end.event.how : null,
  };
}
