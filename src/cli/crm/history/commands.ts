/**
 * `crm history`: queries the local copy of the replicated journal. It works without a DC.
 *
 * In the shell, `limit`, `detail`, `exclude` and `source` apply to later commands. They also print their result at
 * once, so that they are useful as single commands.
 */

import { expandResourceName } from "../../../core/cib/setups/resource-names.js";
import { entriesOf } from "../../../core/journal/entry.js";
import { parseBoolean } from "../../../core/model/boolean.js";
import { compilePattern } from "../../../core/model/pattern.js";
import { defined } from "../../../formats/common/defined.js";
import { formatDate } from "../../../status/text/date.js";
import { ignoring, usageError } from "../../common/command-error.js";
import { requireNode } from "../../operations/object-names.js";
import { type CommandOption, type Commands, type Invocation, wantsJson } from "../command.js";
import { concernsNode, concernsResource, isNotable } from "./filters.js";
import { formatIsoTime, formatJson } from "./format.js";
import { readJournal, selectedRange, showChanges, showEntries } from "./journal.js";
import { listTransitionNames, listTransitions, showLatestTransition, transitionCommand } from "./transitions.js";

const OUTPUT_FORMAT: CommandOption = { flags: "--output-as <format>", summary: "Output format: text or json." };
const DETAIL: CommandOption = { flags: "--detail", summary: "Include the scheduler's reasons." };
const TIME_RANGE: readonly CommandOption[] = [
  {
    flags: "--from <time>",
    summary:
      "Start time, such as 2026-11-21T09:28, 09:28, yesterday, or 2h for two hours ago (default: an hour before the end).",
  },
  { flags: "--to <time>", summary: "End time (default: now)." },
  DETAIL,
  OUTPUT_FORMAT,
];

export const HISTORY: Commands = {
  info: {
    summary: "Show the period that the journal covers and the number of entries.",
    options: [OUTPUT_FORMAT],
    run: infoCommand,
  },
  latest: {
    summary: "Show the latest transition with its trigger, actions and results.",
    options: [OUTPUT_FORMAT],
    run: showLatestTransition,
  },
  limit: {
    arguments: "[from] [to]",
    summary:
      "Set the time range for later commands and show its entries. Without arguments, reset it to the last hour.",
    options: [DETAIL, OUTPUT_FORMAT],
    run: limitCommand,
  },
  transitions: {
    summary: "List the transitions, one per line.",
    options: TIME_RANGE,
    run: listTransitions,
  },
  transition: {
    arguments: "[arguments...]",
    summary: "Show a transition: N, -N (Nth most recent) or VIEW#N. Syntax: [N] [scores], or log|tags|save|showdot [N]",
    options: [OUTPUT_FORMAT],
    run: transitionCommand,
  },
  graph: {
    arguments: "[transition]",
    summary: "Print the graph of a transition in Graphviz format. To draw it, pipe it to `dot -Tsvg`.",
    run: async (call) => (await import("./replay.js")).showGraph(call.args[0] ?? "-1", call),
  },
  peinputs: {
    arguments: "[arguments...]",
    summary: "List transition names for use with `show` and `diff`. Syntax: [A:B|N]... [v]",
    options: TIME_RANGE.slice(0, 2),
    run: listTransitionNames,
  },
  show: {
    arguments: "<transition> [status]",
    summary: "Show the configuration at the time of a transition or, with `status`, the cluster status.",
    run: async (call) => (await import("./configurations.js")).showConfiguration(call),
  },
  diff: diffCommand(
    "Compare the configuration at two transitions (or `live`). With `status`, also list the operations in between.",
  ),
  wdiff: diffCommand("Same as `diff`."),
  log: {
    arguments: "[node...]",
    summary: "Show all journal entries, or those that concern the given nodes.",
    options: TIME_RANGE,
    run: (call) =>
      showEntries(call, (entry) => call.args.length === 0 || call.args.some((node) => concernsNode(entry, node))),
  },
  events: {
    summary: "Show one line for each change: failures with their outcome, joins, and commands.",
    options: TIME_RANGE,
    run: (call) => (wantsJson(call.options) ? showEntries(call, isNotable) : showChanges(call)),
  },
  resource: {
    arguments: "<rsc...>",
    summary: "Show the entries that concern the given resources.",
    options: TIME_RANGE,
    run: resourceCommand,
  },
  node: {
    arguments: "<node...>",
    summary: "Show the entries that concern the given nodes.",
    options: TIME_RANGE,
    run: nodeCommand,
  },
  detail: {
    arguments: "[level]",
    summary: "Set the level of detail and show all entries: 1 includes the scheduler's reasons, 0 omits them.",
    options: TIME_RANGE,
    run: detailCommand,
  },
  exclude: {
    arguments: "[pattern]",
    summary: "Hide lines that match a regular expression. `exclude clear` removes the filter.",
    run: excludeCommand,
  },
  source: {
    arguments: "[report]",
    summary: "Read the journal from an archive made by `crm report`, or from the cluster (`live`).",
    run: sourceCommand,
  },
  refresh: { arguments: "[force]", summary: "Has no effect: the journal is always up to date.", run: reportUpToDate },
  setnodes: { arguments: "[node...]", summary: "Has no effect: the journal covers all nodes.", run: reportUpToDate },
};

function diffCommand(summary: string) {
  return {
    arguments: "<from> <to> [status|html...]",
    summary,
    run: async (call: Invocation) => (await import("./configurations.js")).diff(call),
  };
}

async function infoCommand({ session, options }: Invocation): Promise<void> {
  const entries = await readJournal(session);
  const first = entries[0];
  const last = entries.at(-1);
  const summary = {
    entries: entries.length,
    from: first ? formatIsoTime(first.time) : null,
    to: last ? formatIsoTime(last.time) : null,
    views: entriesOf(entries, "view").length,
    transitions: entriesOf(entries, "decided").length,
    commands: entriesOf(entries, "command").length,
  };
  if (wantsJson(options)) session.print([formatJson(summary)]);
  else if (!first || !last) session.print(["The journal is empty."]);
  else {
    session.print([
      ...(session.report === undefined ? [] : [`Source: ${session.report}`]),
      `Period: ${formatDate(first.time)} - ${formatDate(last.time)}`,
      `Entries: ${summary.entries}`,
      `Views: ${summary.views}`,
      `Transitions: ${summary.transitions}`,
      `Commands: ${summary.commands}`,
    ]);
  }
}

async function limitCommand(call: Invocation): Promise<void> {
  const { args, session } = call;
  const [from, to] = args;
  // An invalid range that was stored would make every later command fail.
  selectedRange(session, from, to);
  const { from: _from, to: _to, ...otherFilters } = session.historyFilter;
  session.historyFilter = { ...otherFilters, ...defined({ from, to }) };
  return from === undefined ? infoCommand(call) : showEntries(call, () => true);
}

async function detailCommand(call: Invocation): Promise<void> {
  const [level = "1"] = call.args;
  const detail = parseBoolean(level);
  if (detail === undefined) throw usageError(`invalid detail level '${level}': use 0 or 1`);
  call.session.historyFilter = { ...call.session.historyFilter, detail };
  return showEntries(call, () => true);
}

async function excludeCommand(call: Invocation): Promise<void> {
  const { args, session } = call;
  const [pattern] = args;
  const { exclude: currentPattern, ...otherFilters } = session.historyFilter;
  if (pattern === undefined) session.print(currentPattern ? [currentPattern.source] : []);
  else if (pattern === "clear") session.historyFilter = otherFilters;
  else {
    const exclude = compilePattern(pattern);
    if (!exclude) throw usageError(`'${pattern}' is not a valid regular expression`);
    session.historyFilter = { ...otherFilters, exclude };
    return showEntries(call, () => true);
  }
}

async function sourceCommand({ args: [name], session }: Invocation): Promise<void> {
  if (name === "live") session.report = undefined;
  else if (name !== undefined) {
    const previousReport = session.report;
    session.report = name;
    await session.journal().catch((error) => {
      session.report = previousReport;
      throw error;
    });
  }
  session.print([session.report ?? "live"]);
}

async function reportUpToDate({ session }: Invocation): Promise<void> {
  session.info("nothing to do: the journal covers all nodes and is always up to date");
}

async function resourceCommand(call: Invocation): Promise<void> {
  // The journal can also be read from a report, or while the daemon is down.
  const state = call.session.report === undefined ? await call.session.state().catch(ignoring()) : undefined;
  const configuration = state?.revision.configuration;
  const ids = configuration ? call.args.flatMap((word) => expandResourceName(configuration, word, "all")) : call.args;
  return showEntries(call, (entry) => ids.some((id) => concernsResource(entry, id)));
}

async function nodeCommand(call: Invocation): Promise<void> {
  // A report may come from another cluster, so its node names cannot be checked.
  const state = call.session.report === undefined ? await call.session.state() : undefined;
  if (state) for (const name of call.args) requireNode(state, name);
  return showEntries(call, (entry) => call.args.some((name) => concernsNode(entry, name)));
}
