/**
 * The options of `crm_mon`. Those that this release cannot serve are known, and refused by their name: a monitor that quietly
 * left something out would be worse than none.
 */
import { type Option, Command as Parser } from "commander";
import { parseDuration } from "../../core/model/duration.js";
import {
  DEFAULT_DISPLAY,
  type DisplayOptions,
  type FencingLevel,
  FULL_DISPLAY,
  SUMMARY,
  withFencingLevel,
  withoutSections,
  withSections,
} from "../../status/display-options.js";
import type { PageOptions } from "../../status/html.js";
import type { StatusForm } from "../../status/render.js";
import { notSupported, SITES, usageError } from "../common/command-error.js";
import type { AgentOptions } from "./external-agent.js";
import { exclude, include } from "./sections.js";

export interface MonOptions {
  readonly action: "once" | "live" | "follow" | "version" | "help";
  readonly form: StatusForm;
  readonly display: DisplayOptions;
  /** The live screen is drawn again after this long, even if nothing has changed; a page asks for itself again. */
  readonly intervalMs: number;
  readonly page: PageOptions;
  /** Absent: standard output. */
  readonly outputTo?: string;
  readonly agent?: AgentOptions;
  /** It shall go on in the background. */
  readonly daemonize: boolean;
  readonly pidFile?: string;
  readonly helpText: string;
}

const SHOWN: readonly (readonly [flags: string, summary: string])[] = [
  ["-1, --one-shot", "print the status once and end"],
  ["-i, --interval <time>", "draw again after this long even without a change (default 5s)"],
  ["-n, --group-by-node", "resources below their nodes"],
  ["-r, --inactive", "also what is stopped"],
  ["-f, --failcounts", "fail counts"],
  ["-o, --operations", "the history of operations"],
  ["-t, --timing-details", "operations with their times"],
  ["-A, --show-node-attributes", "node attributes"],
  ["-L", "constraints that keep resources off nodes"],
  ["--neg-locations [prefix]", "the same, only those whose id begins so"],
  ["-D, --hide-headers", "without the summary"],
  ["-R, --show-detail", "node ids, single clone instances, full failures"],
  ["-b, --brief", "counts per agent"],
  ["-m", "fencing history, the last of each kind"],
  ["--fence-history [level]", "0 none, 1 failed and pending, 2 the last of each kind, 3 all"],
  ["-s, --simple-status", "one line and an exit code, for monitoring systems"],
  ["--node <node>", "this node only"],
  ["--resource <rsc>", "this resource only"],
  ["-I, --include <sections>", "also these sections (a list with commas; =list names them)"],
  ["-U, --exclude <sections>", "without these sections"],
  ["--output-as <form>", "console, text, html, json, xml or none"],
  ["--output-to <file>", "a file that always has the newest status (- is standard output)"],
  ["--html-cgi", "html with the header that a web server wants of a program"],
  ["--html-stylesheet <uri>", "html with this stylesheet, too"],
  ["--html-title <title>", "html with this title"],
  ["-d, --daemonize", "go on in the background, with a file or an agent"],
  ["-p, --pid-file <file>", "where the process in the background writes its number"],
  ["-E, --external-agent <file>", "a program that is told of each operation that ends (alerts do that on every node)"],
  ["-e, --external-recipient <recipient>", "what that program is told as its recipient"],
  ["-W, --watch-fencing", "tell it of fencing, too"],
  ["-V, --verbose", "as -R"],
  ["-Q, --quiet", "as -D"],
  ["-$, --version", "the version"],
  ["-?, --help", "this help"],
  ["--help-all", "older options, too"],
];

/** Older names of others. */
const OLDER: readonly (readonly [flags: string, summary: string])[] = [
  ["-h, --as-html <file>", "--output-as=html --output-to=<file>"],
  ["-X, --as-xml", "--output-as=xml"],
  ["-N, --disable-ncurses", "--output-as=text"],
  ["-w, --web-cgi", "--output-as=html --html-cgi"],
];

const INSTEAD: Readonly<Record<string, string>> = {
  "-c, --tickets": SITES,
};

/** Throws CommandError. `screen`: there is a terminal for the live screen. */
export function readMonOptions(argv: readonly string[], screen: boolean): MonOptions {
  const sections: SectionChange[] = [];
  const parser = monParser(sections);
  parse(parser, argv);
  const given = parser.opts();
  for (const [flags, advice] of Object.entries(INSTEAD)) refuseIfGiven(parser, flags, advice);
  const form = readForm(given);
  const outputTo = readFile(given);
  const agent = readAgent(given);
  const daemonize = given.daemonize === true;
  if (daemonize && outputTo === undefined && !agent)
    throw usageError("nobody sees what it does in the background: add --output-to FILE or --external-agent FILE");
  return {
    daemonize,
    action: readAction(given, form, screen && outputTo === undefined && !agent),
    form: form === "console" ? "text" : form,
    display: sections.reduce((options, change) => change(options), readDisplay(given, form)),
    intervalMs: readInterval(given.interval),
    page: readPage(given, form),
    ...(outputTo === undefined ? {} : { outputTo }),
    ...(agent ? { agent } : {}),
    ...(typeof given.pidFile === "string" ? { pidFile: given.pidFile } : {}),
    helpText: helpText(given.helpAll === true ? [...SHOWN, ...OLDER] : SHOWN),
  };
}

type SectionChange = (options: DisplayOptions) => DisplayOptions;

function monParser(sections: SectionChange[]): Parser {
  const parser = new Parser("crm_mon")
    .helpOption(false)
    .allowExcessArguments(false)
    .exitOverride()
    .configureOutput({ writeOut: () => undefined, writeErr: () => undefined });
  for (const [flags, summary] of [...SHOWN, ...OLDER]) parser.option(flags, summary);
  for (const flags of Object.keys(INSTEAD)) parser.option(flags);
  // Sections count from left to right, so they are noted as they come.
  parser.on("option:include", (list: string) => sections.push((options) => include(options, list)));
  parser.on("option:exclude", (list: string) => sections.push((options) => exclude(options, list)));
  return parser;
}

function parse(parser: Parser, argv: readonly string[]): void {
  // Commander would take `-m3` for `-m -3`; the field's tool wants the value with the long name.
  const joined = argv.find((word) => /^-[1a-zA-Z]*m\d/.test(word));
  if (joined) throw usageError(`'${joined}': give the level as --fence-history=${joined.at(-1)}`);
  try {
    parser.parse(argv, { from: "user" });
  } catch (error) {
    const text = error instanceof Error ? error.message : String(error);
    throw usageError(text.replace(/^error: /, "").replace(/\s*\n\s*/g, " "));
  }
}

function refuseIfGiven(parser: Parser, flags: string, advice: string): void {
  const option = parser.options.find((candidate: Option) => candidate.flags === flags);
  if (option && parser.getOptionValue(option.attributeName()) !== undefined) {
    throw notSupported(`the option ${option.short} (${option.long})`, advice);
  }
}

type Given = Readonly<Record<string, unknown>>;

type Form = StatusForm | "console";

const FORMS: readonly Form[] = ["console", "text", "html", "json", "xml", "none"];

function readForm(given: Given): Form {
  if (given.simpleStatus === true) return "simple";
  if (given.asXml === true) return "xml";
  if (given.asHtml !== undefined || given.webCgi === true) return "html";
  if (given.disableNcurses === true) return "text";
  const form = FORMS.find((known) => known === (given.outputAs ?? "console"));
  if (form === undefined) throw usageError(`unknown output form '${String(given.outputAs)}': use ${FORMS.join(", ")}`);
  return form;
}

function readFile(given: Given): string | undefined {
  const file = given.asHtml ?? given.outputTo;
  return file === undefined || file === "-" ? undefined : String(file);
}

function readAgent(given: Given): AgentOptions | undefined {
  const { externalAgent: path, externalRecipient: recipient } = given;
  const fencing = given.watchFencing === true;
  if (typeof path === "string") return { path, fencing, ...(typeof recipient === "string" ? { recipient } : {}) };
  if (recipient === undefined && !fencing) return undefined;
  throw usageError("--external-recipient and --watch-fencing are for --external-agent FILE");
}

function readPage(given: Given, form: Form): PageOptions {
  const wanted = ["htmlCgi", "htmlStylesheet", "htmlTitle"].some((name) => given[name] !== undefined);
  if (wanted && form !== "html")
    throw usageError("--html-cgi, --html-stylesheet and --html-title are for --output-as=html");
  return {
    title: String(given.htmlTitle ?? "Cluster Status"),
    cgi: given.htmlCgi === true || given.webCgi === true,
    ...(given.htmlStylesheet === undefined ? {} : { stylesheet: String(given.htmlStylesheet) }),
  };
}

/** Programs read one document; people, and whoever reads a file, the newest one. */
function readAction(given: Given, form: Form, screen: boolean): MonOptions["action"] {
  if (given.version === true) return "version";
  if (given.help === true || given.helpAll === true) return "help";
  if (given.oneShot === true || form === "simple" || form === "none") return "once";
  if (form !== "console" && form !== "text" && readFile(given) === undefined) return "once";
  return form === "console" && screen ? "live" : "follow";
}

function readDisplay(given: Given, form: Form): DisplayOptions {
  const on = (name: string) => given[name] === true;
  let options: DisplayOptions = {
    ...(form === "xml" ? FULL_DISPLAY : DEFAULT_DISPLAY),
    groupByNode: on("groupByNode"),
    inactive: on("inactive"),
    timing: on("timingDetails"),
    detail: on("showDetail") || on("verbose"),
    brief: on("brief"),
    ...(typeof given.node === "string" ? { onlyNode: given.node } : {}),
    ...(typeof given.resource === "string" ? { onlyResource: given.resource } : {}),
  };
  if (on("failcounts")) options = withSections(options, ["failcounts"]);
  if (on("operations") || on("timingDetails")) options = withSections(options, ["operations"]);
  if (on("showNodeAttributes")) options = withSections(options, ["attributes"]);
  if (on("hideHeaders") || on("quiet")) options = withoutSections(options, SUMMARY);
  if (on("L") || given.negLocations !== undefined) options = withBans(options, given.negLocations);
  const level = on("m") ? 2 : readLevel(given.fenceHistory);
  return level === undefined ? options : withFencingLevel(options, level);
}

function withBans(options: DisplayOptions, prefix: unknown): DisplayOptions {
  return { ...withSections(options, ["bans"]), banPrefix: typeof prefix === "string" ? prefix : "" };
}

/** The bare option means 2. */
function readLevel(value: unknown): FencingLevel | undefined {
  if (value === undefined) return undefined;
  const level = ([0, 1, 2, 3] as const).find((candidate) => value === String(candidate));
  if (level === undefined && value !== true)
    throw usageError(`unknown fencing level '${String(value)}': use 0, 1, 2 or 3`);
  return level ?? 2;
}

function readInterval(value: unknown): number {
  if (value === undefined) return 5000;
  const interval = parseDuration(String(value));
  if (interval === undefined || interval === 0)
    throw usageError(`'${String(value)}' is no interval: use 5, 5s or 500ms`);
  return interval;
}

function helpText(shown: typeof SHOWN): string {
  const parser = new Parser("crm_mon").helpOption(false).description("show the status of the cluster");
  for (const [flags, summary] of shown) parser.option(flags, summary);
  return parser.helpInformation();
}
