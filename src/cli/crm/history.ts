/**
 * `crm history`: queries the local copy of the replicated journal. It works without a DC.
 *
 * In the shell, `limit`, `detail`, `exclude` and `source` apply to later commands. They also print their result at
 * once, so that they are useful as single commands.
 */
import type { JournalEvent } from "../../core/journal/event.js";
import { compilePattern, type Pattern } from "../../core/model/pattern.js";
import { formatDate } from "../../status/text/date.js";
import { usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { knownNode } from "../operations/object-names.js";
import type { Call, CommandOption, Commands } from "./command.js";
import { concernsNode, concernsResource, isNotable } from "./history/filters.js";
import { readJournal, show } from "./history/journal.js";
import { iso, json, wantsJson } from "./history/telling.js";
import { latest, transition, transitionNames, transitions } from "./history/transitions.js";

const FORM: CommandOption = { flags: "--output-as <form>", summary: "text or json" };
const DETAIL: CommandOption = { flags: "--detail", summary: "with the reasons of each decision" };
const WINDOW: readonly CommandOption[] = [
  { flags: "--from <time>", summary: "since then (default: 1h ago): 2026-11-21T09:28, 09:28, or 2h for so long ago" },
  { flags: "--to <time>", summary: "until then (default: now)" },
  DETAIL,
  FORM,
];

export const HISTORY: Commands = {
  info: { arguments: "", summary: "how far the journal goes back, and what is in it", options: [FORM], run: info },
  latest: {
    arguments: "",
    summary: "the last transition: trigger, decision, actions, results",
    options: [FORM],
    run: latest,
  },
  limit: {
    arguments: "[from] [to]",
    summary: "all that happened in that time, which is looked at from now on; without a time the last hour again",
    options: [DETAIL, FORM],
    run: limit,
  },
  transitions: { arguments: "", summary: "one line for each transition", options: WINDOW, run: transitions },
  transition: {
    arguments: "[words...]",
    summary:
      "one transition: N, -N for the Nth from the end, VIEW#N of a certain view; with scores; log|tags|save|showdot N",
    options: [FORM],
    run: transition,
  },
  graph: {
    arguments: "[transition]",
    summary: "what a transition was to do, and in which order, for Graphviz: `| dot -Tsvg >FILE` draws it",
    run: async (call) => (await import("./history/replay.js")).showGraph(call.words[0] ?? "-1", call),
  },
  peinputs: {
    arguments: "[words...]",
    summary: "the names of transitions, as `show` and `diff` take them: [A:B|N]... [v]",
    options: WINDOW.slice(0, 2),
    run: transitionNames,
  },
  show: {
    arguments: "<transition> [what]",
    summary: "the configuration that a transition was decided on; status: where everything ran then",
    run: async (call) => (await import("./history/configurations.js")).showConfiguration(call),
  },
  diff: difference("what changed in the configuration from one transition to another, or to `live`; status: and ran"),
  wdiff: difference("the same"),
  log: {
    arguments: "[node...]",
    summary: "all that happened, or what these nodes had to do with",
    options: WINDOW,
    run: (call) =>
      show(call, (entry) => call.words.length === 0 || call.words.some((node) => concernsNode(entry, node))),
  },
  events: {
    arguments: "",
    summary: "what an operator should know of: views, quorum, fencing, failures, changes, stalls",
    options: WINDOW,
    run: (call) => show(call, isNotable),
  },
  resource: {
    arguments: "<rsc...>",
    summary: "what was decided and done about these resources",
    options: WINDOW,
    run: (call) => show(call, (entry) => call.words.some((resource) => concernsResource(entry, resource))),
  },
  node: { arguments: "<node...>", summary: "what these nodes had to do with", options: WINDOW, run: node },
  detail: {
    arguments: "[level]",
    summary: "all that happened: 1 with the reasons of each decision, 0 without; it stays so",
    options: WINDOW,
    run: detail,
  },
  exclude: {
    arguments: "[pattern]",
    summary: "leave out lines that match a regular expression; `clear`: leave out none",
    run: exclude,
  },
  source: {
    arguments: "[report]",
    summary: "look at a report (crm report) or a session, or at the cluster again: live",
    run: source,
  },
  session: {
    arguments: "[what] [name]",
    summary: "keep the journal under a name: save|load|update|delete|pack NAME, list",
    run: async (call) => (await import("./history/sessions.js")).sessions(call),
  },
  refresh: { arguments: "[force]", summary: "nothing to do: the journal is always current", run: isCurrent },
  setnodes: { arguments: "[node...]", summary: "nothing to do: the journal knows the nodes", run: isCurrent },
};

function difference(summary: string) {
  return {
    arguments: "<from> <to> [what...]",
    summary,
    run: async (call: Call) => (await import("./history/configurations.js")).diff(call),
  };
}

async function info({ session, options }: Call): Promise<number> {
  const entries = await readJournal(session);
  const [first, last] = [entries[0], entries.at(-1)];
  const count = (kind: JournalEvent["kind"]) => entries.filter(({ event }) => event.kind === kind).length;
  const facts = {
    entries: entries.length,
    from: first ? iso(first.time) : null,
    to: last ? iso(last.time) : null,
    views: count("view"),
    transitions: count("decided"),
    commands: count("command"),
  };
  if (wantsJson(options)) session.print([json(facts)]);
  else if (!first || !last) session.print(["The journal is empty."]);
  else {
    session.print([
      ...(session.report === undefined ? [] : [`Source: ${session.report}`]),
      `Period: ${formatDate(first.time)} - ${formatDate(last.time)}`,
      `Entries: ${facts.entries}`,
      `Views: ${facts.views}`,
      `Transitions: ${facts.transitions}`,
      `Commands: ${facts.commands}`,
    ]);
  }
  return ExitCode.ok;
}

async function limit(call: Call): Promise<number> {
  const { words, session } = call;
  const [from, to] = words;
  const { from: _from, to: _to, ...others } = session.looking;
  session.looking = { ...others, ...(from === undefined ? {} : { from }), ...(to === undefined ? {} : { to }) };
  return from === undefined ? info(call) : show(call, () => true);
}

async function detail(call: Call): Promise<number> {
  const [level = "1"] = call.words;
  if (level !== "0" && level !== "1") throw usageError(`'${level}' is no level of detail: use 0 or 1`);
  call.session.looking = { ...call.session.looking, detail: level === "1" };
  return show(call, () => true);
}

async function exclude(call: Call): Promise<number> {
  const { words, session } = call;
  const [pattern] = words;
  const { exclude: before, ...others } = session.looking;
  if (pattern === undefined) session.print(before ? [before.source] : []);
  else if (pattern === "clear") session.looking = others;
  else {
    session.looking = { ...others, exclude: asPattern(pattern) };
    return show(call, () => true);
  }
  return ExitCode.ok;
}

function asPattern(text: string): Pattern {
  const pattern = compilePattern(text);
  if (!pattern) throw usageError(`'${text}' is no regular expression`);
  return pattern;
}

async function source(call: Call): Promise<number> {
  const { words, session } = call;
  const [name] = words;
  if (name === "live") session.report = undefined;
  else if (name !== undefined) {
    const before = session.report;
    session.report = name;
    await session.journal().catch((error) => {
      session.report = before;
      throw error;
    });
  }
  session.print([session.report ?? "live"]);
  return ExitCode.ok;
}

async function isCurrent({ session }: Call): Promise<number> {
  session.info("there is nothing to do: the journal is the same on every node, and always current");
  return ExitCode.ok;
}

async function node(call: Call): Promise<number> {
  // A report may come from another cluster, so its node names cannot be checked.
  const state = call.session.report === undefined ? await call.session.state() : undefined;
  if (state) for (const name of call.words) knownNode(state, name);
  return show(call, (entry) => call.words.some((name) => concernsNode(entry, name)));
}
