/**
 * `crm status`: one line for each service. In a pipe or with a keyword, it shows the verdict and then the same as
 * `crm_mon -1`, because scripts parse that format.
 */

import {
  DEFAULT_DISPLAY,
  type DisplayOptions,
  FULL_DISPLAY,
  SUMMARY_SECTIONS,
  withoutSections,
  withSections,
} from "../../status/display-options.js";
import { usageError } from "../common/command-error.js";
import type { StatusForm } from "../operations/render-status.js";
import type { Command, Invocation } from "./command.js";
import { matchWord } from "./command-line/abbreviations.js";

type DisplayChange = (options: DisplayOptions) => DisplayOptions;

/** A keyword changes the display, or selects an output format other than text. */
const KEYWORDS = new Map<string, DisplayChange | StatusForm>([
  ["bynode", (options) => ({ ...options, groupByNode: true })],
  ["inactive", (options) => ({ ...options, inactive: true })],
  ["ops", (options) => withSections(options, ["operations"])],
  ["timing", (options) => ({ ...withSections(options, ["operations"]), timing: true })],
  ["failcounts", (options) => withSections(options, ["failcounts"])],
  ["tickets", (options) => withSections(options, ["tickets"])],
  ["noheaders", (options) => withoutSections(options, SUMMARY_SECTIONS)],
  ["detail", (options) => ({ ...options, detail: true })],
  ["brief", (options) => ({ ...options, brief: true })],
  ["full", withFullDetail],
  ["verbose", (options) => ({ ...options, detail: true })],
  ["quiet", (options) => withoutSections(options, SUMMARY_SECTIONS)],
  ["simple", "simple"],
  ["html", "html"],
  ["xml", "xml"],
]);

/** Returns the options with the detail of `crm_mon -ncrft`. */
function withFullDetail(options: DisplayOptions): DisplayOptions {
  const withHistory = withSections(options, ["failcounts", "operations"]);
  return { ...withHistory, groupByNode: true, inactive: true, timing: true };
}

export interface StatusArguments {
  readonly display: DisplayOptions;
  readonly form: StatusForm;
}

export function parseStatusArguments(args: readonly string[], isScreen = false): StatusArguments {
  const keywords = args.map(parseKeyword);
  const defaultForm = isScreen && args.length === 0 ? "services" : "text";
  const form = keywords.find((meaning) => typeof meaning === "string") ?? defaultForm;
  const initialDisplay =
    form === "xml" ? FULL_DISPLAY : withSections({ ...DEFAULT_DISPLAY, inactive: args.length === 0 }, ["protection"]);
  const display = keywords.reduce<DisplayOptions>(
    (current, change) => (typeof change === "string" ? current : change(current)),
    initialDisplay,
  );
  return { display, form };
}

function parseKeyword(word: string): DisplayChange | StatusForm {
  const match = matchWord(word, KEYWORDS);
  if (match.kind === "ambiguous")
    throw usageError(`ambiguous argument '${word}': it could be ${match.candidates.join(", ")}`);
  if (match.kind === "unknown") {
    const hint = match.nearest ? ` (did you mean "${match.nearest}"?)` : `, known: ${[...KEYWORDS.keys()].join(" ")}`;
    throw usageError(`unknown argument '${word}'${hint}`);
  }
  return match.value;
}

async function status({ args, options, session }: Invocation): Promise<number> {
  const { display, form } = parseStatusArguments(args, session.options.isScreen);
  if (options.json && args.length > 0) throw usageError("--json always has the whole status, so it takes no arguments");
  const withVerdict = SUMMARY_SECTIONS.some((section) => display.sections.has(section));
  const request = { display, form: options.json ? "json" : form, colour: session.options.colour, withVerdict } as const;
  // Load the renderer while waiting for the daemon.
  const [state, { renderStatus }] = await Promise.all([session.state(), import("../operations/render-status.js")]);
  const output = renderStatus(state, Date.now(), { ...request, columns: process.stdout.columns || undefined });
  session.print(output.lines);
  return output.exitCode;
}

export const STATUS: Command = {
  arguments: `[${[...KEYWORDS.keys()].join("|")}...]`,
  summary: "Show the services and their problems. A pipe or any keyword gets Pacemaker's format.",
  options: [{ flags: "--json", summary: "Print the status and the verdict as JSON." }],
  run: status,
};
