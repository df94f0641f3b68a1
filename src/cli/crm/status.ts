/** The top-level commands of `crm`. `crm status` shows the same as `crm_mon -1`, with keywords instead of options. */

import {
  DEFAULT_DISPLAY,
  type DisplayOptions,
  FULL_DISPLAY,
  SUMMARY,
  withoutSections,
  withSections,
} from "../../status/display-options.js";
import type { StatusForm } from "../../status/render.js";
import { notSupported, SITES, usageError } from "../common/command-error.js";
import { matchWord } from "./abbreviations.js";
import type { Call, CommandOption, Commands } from "./command.js";
import { EXPLAIN, WHY } from "./explanation.js";

type Change = (options: DisplayOptions) => DisplayOptions;

const WORDS: ReadonlyMap<string, Change> = new Map<string, Change>([
  ["bynode", (options) => ({ ...options, groupByNode: true })],
  ["inactive", (options) => ({ ...options, inactive: true })],
  ["ops", (options) => withSections(options, ["operations"])],
  ["timing", (options) => ({ ...withSections(options, ["operations"]), timing: true })],
  ["failcounts", (options) => withSections(options, ["failcounts"])],
  ["noheaders", (options) => withoutSections(options, SUMMARY)],
  ["detail", (options) => ({ ...options, detail: true })],
  ["brief", (options) => ({ ...options, brief: true })],
  ["full", full],
  ["verbose", (options) => ({ ...options, detail: true })],
  ["quiet", (options) => withoutSections(options, SUMMARY)],
]);

/** The output formats other than text. */
const FORMS: ReadonlyMap<string, StatusForm> = new Map<string, StatusForm>([
  ["simple", "simple"],
  ["html", "html"],
  ["xml", "xml"],
]);

/** Equivalent to `crm_mon -nrft`. crmsh also adds tickets, which are not supported. */
function full(options: DisplayOptions): DisplayOptions {
  const shown = withSections(options, ["failcounts", "operations"]);
  return { ...shown, groupByNode: true, inactive: true, timing: true };
}

export interface StatusWords {
  readonly display: DisplayOptions;
  readonly form: StatusForm;
}

export function readStatusWords(words: readonly string[]): StatusWords {
  const meanings = words.map(readWord);
  const form = meanings.find((meaning) => typeof meaning === "string") ?? "text";
  const start = form === "xml" ? FULL_DISPLAY : { ...DEFAULT_DISPLAY, inactive: words.length === 0 };
  const display = meanings.reduce<DisplayOptions>(
    (so, change) => (typeof change === "string" ? so : change(so)),
    start,
  );
  return { display, form };
}

function readWord(word: string): Change | StatusForm {
  const all = new Map<string, Change | StatusForm | "tickets">([...WORDS, ...FORMS, ["tickets", "tickets"]]);
  const match = matchWord(word, all);
  if (match.kind === "ambiguous")
    throw usageError(`ambiguous word '${word}': it could be ${match.candidates.join(", ")}`);
  if (match.kind === "unknown") {
    const hint = match.nearest ? `nearest: ${match.nearest}` : `known: ${[...WORDS.keys(), ...FORMS.keys()].join(" ")}`;
    throw usageError(`unknown word '${word}', ${hint}`);
  }
  if (match.value === "tickets") throw notSupported("`crm status tickets`", SITES);
  return match.value;
}

async function status({ words, session }: Call): Promise<number> {
  const request = { ...readStatusWords(words), colour: session.options.colour };
  // Load the renderer while waiting for the daemon.
  const [state, { statusOutput }] = await Promise.all([session.state(), import("../../status/render.js")]);
  const output = statusOutput(state, Date.now(), request);
  session.print(output.lines);
  return output.exitCode;
}

const REPORT_OPTIONS: readonly CommandOption[] = [
  { flags: "-f, --from <time>", summary: "since then (default: 12h): 2026-11-21T09:28, 09:28, or 2h for so long ago" },
  { flags: "-t, --to <time>", summary: "until then (default: now)" },
  { flags: "-l, --log <file...>", summary: "a log to take in, too" },
  { flags: "-E, --extra <file...>", summary: "any other file to take in" },
  { flags: "-p, --secret <name...>", summary: "mask what is called so, too, as in usern*" },
  { flags: "-s, --sanitize", summary: "mask passwords: always done" },
  { flags: "-S, --single-node", summary: "ask this node only: always so, and it tells of the whole cluster" },
  { flags: "-Q, --quick", summary: "do nothing that takes long: always so" },
  { flags: "-n, --nodes <names>", summary: "not supported: see -S" },
  { flags: "-u, --user <name>", summary: "not supported: see -S" },
  { flags: "-L, --look-for <pattern>", summary: "not supported: look into the log yourself" },
  { flags: "-M, --no-own-log", summary: "without the daemon's log" },
  { flags: "-d, --directory", summary: "leave a folder instead of an archive" },
];

export const TOP_LEVEL: Commands = {
  status: {
    arguments: `[${[...WORDS.keys(), ...FORMS.keys()].join("|")}...]`,
    summary: "show nodes and resources",
    run: status,
  },
  verify: {
    arguments: "[scores]",
    summary: "check the configuration, and say what the cluster would do next",
    run: async (call) => (await import("./what-next.js")).verify(call),
  },
  simulate: {
    arguments: "",
    summary: "what would happen if nodes went offline, were lost, or came back",
    options: [
      { flags: "--down <node...>", summary: "a node leaves, as when its daemon is stopped" },
      { flags: "--fail <node...>", summary: "a node is lost, and must be fenced" },
      { flags: "--up <node...>", summary: "a node is online" },
    ],
    run: async (call) => (await import("./what-next.js")).simulate(call),
  },
  report: {
    arguments: "[destination]",
    summary: "an archive for those who look for a cause: journal, configuration, status, versions, the daemon's log",
    options: REPORT_OPTIONS,
    run: async (call) => (await import("./report.js")).report(call),
  },
  explain: EXPLAIN,
  why: WHY,
};
