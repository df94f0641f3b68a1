/** The options of `crm_mon`. Unsupported options are refused, never ignored, so that no output is silently missing. */

import { parseDuration } from "../../core/model/duration.js";
import { suggestName } from "../../core/model/nearest-name.js";
import { defined } from "../../formats/common/defined.js";
import {
  DEFAULT_DISPLAY,
  type DisplayOptions,
  type FencingHistoryLevel,
  FULL_DISPLAY,
  SECTION_GROUPS,
  SECTIONS,
  type Section,
  SUMMARY_SECTIONS,
  withFencingLevel,
  withoutSections,
  withSections,
} from "../../status/display-options.js";
import type { PageOptions } from "../../status/html.js";
import { usageError } from "../common/command-error.js";
import {
  HELP_OPTION,
  type ParsedOptions,
  type ProgramSpec,
  parseOptions,
  refuseUnsupportedOptions,
  VERSION_OPTION,
} from "../common/command-line.js";
import type { StatusForm } from "../operations/render-status.js";
import type { AgentOptions } from "./external-agent.js";

export interface MonOptions {
  readonly action: "once" | "live" | "follow" | "version" | "help";
  readonly form: StatusForm;
  readonly display: DisplayOptions;
  /** The refresh interval of the live screen and of the HTML page. */
  readonly intervalMs: number;
  readonly page: PageOptions;
  /** Absent for standard output. */
  readonly outputTo?: string;
  readonly agent?: AgentOptions;
  readonly daemonize: boolean;
  readonly pidFile?: string;
}

const CGI_ADVICE =
  "serve the file written by `crm_mon --daemonize --output-as=html --output-to=FILE` instead of using CGI";

export const CRM_MON_PROGRAM: ProgramSpec = {
  name: "crm_mon",
  usage: "[options]",
  description: "Show the cluster status: once, after every change, or as a live screen.",
  options: {
    Mode: [
      ["-1, --one-shot", "Print the status once and exit."],
      ["-s, --simple-status", "Print one line and exit with a Nagios plugin code."],
      ["-i, --interval <duration>", "Redraw at least this often (default: 5s)."],
      ["-d, --daemonize", "Run in the background. Requires --output-to or --external-agent."],
      ["-p, --pid-file <file>", "With --daemonize: write the process ID to this file."],
    ],
    Display: [
      ["-n, --group-by-node", "Group resources by node."],
      ["-r, --inactive", "Show inactive resources."],
      ["-f, --failcounts", "Show fail counts."],
      ["-o, --operations", "Show the operation history."],
      ["-t, --timing-details", "Show the operation history with timing."],
      ["-A, --show-node-attributes", "Show node attributes."],
      ["-c, --tickets", "Show tickets, as is the default."],
      ["-L", "Show negative location constraints."],
      ["--neg-locations [prefix]", "Same as -L, optionally only for IDs with this prefix."],
      ["-m", "Same as --fence-history=2."],
      ["--fence-history [level]", "Fencing history: 0 none, 1 failed and pending, 2 also the latest successes, 3 all."],
      ["-D, --hide-headers", "Hide the cluster summary.", ["-Q", "--quiet"]],
      ["-R, --show-detail", "Show node IDs, individual clone instances and failure details.", ["-V", "--verbose"]],
      ["-b, --brief", "Show only resource counts per agent."],
      ["--node <node>", "Show only this node."],
      ["--resource <rsc>", "Show only this resource."],
      ["-I, --include <sections...>", "Show these comma-separated sections. --include=list prints their names."],
      ["-U, --exclude <sections...>", "Hide these comma-separated sections."],
    ],
    Output: [
      ["--output-as <format>", "console, text, html, json, xml or none."],
      ["--output-to <file>", "Keep the latest status in this file (- is standard output)."],
      ["--html-stylesheet <uri>", "Link an additional stylesheet."],
      ["--html-title <title>", "Set the page title."],
      ["-h, --as-html <file>", "Same as --output-as=html --output-to=FILE."],
      ["-X, --as-xml", "Like --output-as=xml, with the old root element <crm_mon>."],
      ["-N, --disable-ncurses", "Same as --output-as=text."],
    ],
    "Notifications (for cluster-wide notifications, configure an alert instead)": [
      ["-E, --external-agent <file>", "Run this program when a resource operation completes."],
      ["-e, --external-recipient <recipient>", "Pass this recipient to the program."],
      ["-W, --watch-fencing", "Also run the program for fencing events."],
    ],
    "Common options": [VERSION_OPTION, HELP_OPTION],
  },
  unsupported: [
    ["--html-cgi", CGI_ADVICE],
    ["--as-cgi", CGI_ADVICE],
    ["-w, --web-cgi", CGI_ADVICE],
  ],
};

/** Throws CommandError. `hasScreen` says whether the terminal can show the live screen. */
export function readMonOptions(argv: readonly string[], hasScreen: boolean): MonOptions {
  // Commander would read `-m3` as `-m -3`. Pacemaker's crm_mon also accepts the level only with the long name.
  const optionWithLevel = argv.find((argument) => /^-[1a-zA-Z]*m\d/.test(argument));
  if (optionWithLevel)
    throw usageError(`'${optionWithLevel}': give the level as --fence-history=${optionWithLevel.at(-1)}`);
  const options = parseOptions(CRM_MON_PROGRAM, argv);
  refuseUnsupportedOptions(CRM_MON_PROGRAM, options);
  const format = readFormat(options);
  const outputTo = readOutputFile(options);
  const agent = readAgent(options);
  const daemonize = options.has("daemonize");
  const pidFile = options.get("pid-file");
  if (daemonize && outputTo === undefined && !agent)
    throw usageError("--daemonize needs a destination: add --output-to FILE or --external-agent FILE");
  return {
    daemonize,
    action: readAction(options, format, hasScreen && outputTo === undefined && !agent),
    form: format === "console" ? "text" : format,
    display: applySections(options, readDisplay(options, format)),
    intervalMs: parseIntervalMs(options.get("interval") ?? "5s"),
    page: readPageOptions(options, format),
    ...defined({ outputTo, agent, pidFile }),
  };
}

type Format = StatusForm | "console";

const FORMATS: readonly Format[] = ["console", "text", "html", "json", "xml", "none"];

function readFormat(options: ParsedOptions): Format {
  if (options.has("simple-status")) return "simple";
  if (options.has("as-xml")) return "legacy-xml";
  if (options.has("as-html")) return "html";
  if (options.has("disable-ncurses")) return "text";
  const name = options.get("output-as") ?? "console";
  const format = FORMATS.find((known) => known === name);
  if (format === undefined) throw usageError(`unknown output format '${name}': use ${FORMATS.join(", ")}`);
  return format;
}

function readOutputFile(options: ParsedOptions): string | undefined {
  const file = options.get("as-html") ?? options.get("output-to");
  return file === "-" ? undefined : file;
}

function readAgent(options: ParsedOptions): AgentOptions | undefined {
  const path = options.get("external-agent");
  const recipient = options.get("external-recipient");
  const fencing = options.has("watch-fencing");
  if (path !== undefined) return { path, fencing, ...(recipient === undefined ? {} : { recipient }) };
  if (recipient === undefined && !fencing) return undefined;
  throw usageError("--external-recipient and --watch-fencing require --external-agent FILE");
}

function readPageOptions(options: ParsedOptions, format: Format): PageOptions {
  const title = options.get("html-title");
  const stylesheet = options.get("html-stylesheet");
  if ((title ?? stylesheet) !== undefined && format !== "html")
    throw usageError("--html-stylesheet and --html-title require --output-as=html");
  return { title: title ?? "Cluster Status", ...(stylesheet === undefined ? {} : { stylesheet }) };
}

/**
 * Returns the action that the options select. Machine-readable formats are printed once, unless they go to a file,
 * which is kept up to date.
 */
function readAction(options: ParsedOptions, format: Format, hasScreen: boolean): MonOptions["action"] {
  if (options.has("version")) return "version";
  if (options.has("help")) return "help";
  if (options.has("one-shot") || format === "simple" || format === "none") return "once";
  if (format !== "console" && format !== "text" && readOutputFile(options) === undefined) return "once";
  return format === "console" && hasScreen ? "live" : "follow";
}

function readDisplay(options: ParsedOptions, format: Format): DisplayOptions {
  let display: DisplayOptions = {
    ...(format === "xml" || format === "legacy-xml" ? FULL_DISPLAY : DEFAULT_DISPLAY),
    groupByNode: options.has("group-by-node"),
    inactive: options.has("inactive"),
    timing: options.has("timing-details"),
    detail: options.has("show-detail"),
    brief: options.has("brief"),
    ...defined({ onlyNode: options.get("node"), onlyResource: options.get("resource") }),
  };
  if (options.has("failcounts")) display = withSections(display, ["failcounts"]);
  if (options.has("operations") || options.has("timing-details")) display = withSections(display, ["operations"]);
  if (options.has("show-node-attributes")) display = withSections(display, ["attributes"]);
  if (options.has("tickets")) display = withSections(display, ["tickets"]);
  if (options.has("hide-headers")) display = withoutSections(display, SUMMARY_SECTIONS);
  if (options.has("L") || options.has("neg-locations"))
    display = { ...withSections(display, ["bans"]), banPrefix: options.get("neg-locations") ?? "" };
  const level = options.has("m") ? "2" : options.get("fence-history");
  return level === undefined ? display : withFencingLevel(display, parseFencingLevel(level || "2"));
}

/** Applies the comma-separated lists of `--include` and `--exclude` from left to right. */
function applySections(options: ParsedOptions, initial: DisplayOptions): DisplayOptions {
  let display = initial;
  for (const [name, list] of options.entries) {
    const items = list.split(",").filter((item) => item !== "");
    if (name === "include") display = items.reduce(includeSection, display);
    if (name === "exclude") display = items.reduce(excludeSection, display);
  }
  return display;
}

function parseFencingLevel(text: string): FencingHistoryLevel {
  const level = ([0, 1, 2, 3] as const).find((candidate) => text === String(candidate));
  if (level === undefined) throw usageError(`unknown fencing level '${text}': use 0, 1, 2 or 3`);
  return level;
}

function parseIntervalMs(text: string): number {
  const intervalMs = parseDuration(text);
  if (!intervalMs) throw usageError(`invalid interval '${text}': use a duration such as 5s or 500ms`);
  return intervalMs;
}

function includeSection(display: DisplayOptions, item: string): DisplayOptions {
  const [name = "", banPrefix = ""] = item.split(":", 2);
  const included = withSections(name === "none" ? withoutSections(display, SECTIONS) : display, parseSection(name));
  return name === "bans" ? { ...included, banPrefix } : included;
}

function excludeSection(display: DisplayOptions, item: string): DisplayOptions {
  return item === "none" ? withSections(display, SECTIONS) : withoutSections(display, parseSection(item));
}

function parseSection(name: string): readonly Section[] {
  const sectionNames = [...SECTIONS, ...Object.keys(SECTION_GROUPS)].sort();
  if (name === "list") throw usageError(`the sections are: ${sectionNames.join(", ")}`);
  const group = SECTION_GROUPS[name];
  if (group) return group;
  const section = SECTIONS.find((candidate) => candidate === name);
  if (section) return [section];
  throw usageError(
    `unknown section '${name}'${suggestName(name, sectionNames, `, known: ${sectionNames.join(", ")}`)}`,
  );
}
