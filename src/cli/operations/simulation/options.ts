/** The options of `crm_simulate`, which `crm configure simulate` also uses. */

import { usageError } from "../../common/command-error.js";
import {
  type ParsedOptions,
  type ProgramSpec,
  parseOptions,
  refuseUnsupportedOptions,
  VERSION_OPTION,
} from "../../common/command-line.js";

export type SimulateOptions = Readonly<ReturnType<typeof readSimulateOptions>>;

export type SimulationSource =
  { readonly kind: "live" } | { readonly kind: "stdin" } | { readonly kind: "file"; readonly path: string };

/**
 * The synthetic events to apply before scheduling. `up`, `down` and `fail` hold node names; `grant`, `revoke`,
 * `standby` and `activate` hold ticket IDs.
 */
export type Modifications = Readonly<ReturnType<typeof readModifications>>;

/** An operation result, parsed from text such as `vip_monitor_10000@lb1=7`. */
export interface InjectedResult {
  readonly text: string;
  readonly resource: string;
  readonly operation: string;
  /** In milliseconds; 0 for an operation that does not recur. */
  readonly interval: number;
  readonly node: string;
  readonly rc: number;
}

const PROFILE_ADVICE = "use `time crm_simulate -R -x FILE`";

export const CRM_SIMULATE: ProgramSpec = {
  name: "crm_simulate",
  usage: "[-R | -S | -X] [-L | -x FILE | -p] [options]",
  description: "Show what the cluster would do. The running cluster is never changed.",
  options: {
    Commands: [
      ["-R, --run", "Run the scheduler and show the planned actions."],
      ["-S, --simulate", "Also simulate the transition and show the resulting status."],
      ["-X, --in-place", "Same as --simulate, and write the result back to the input file."],
    ],
    Input: [
      ["-L, --live-check", "The running cluster (default)."],
      ["-x, --xml-file <file>", "A CIB XML or Quorate YAML file."],
      ["-p, --xml-pipe", "Standard input."],
    ],
    "Synthetic events (can be repeated)": [
      ["-u, --node-up <node...>", "Bring a node online."],
      ["-d, --node-down <node...>", "Take a node offline."],
      ["-f, --node-fail <node...>", "Mark a node as lost."],
      ["-i, --op-inject <result...>", "Record an operation result first. The format is RSC_OP_INTERVALms@NODE=RC."],
      ["-F, --op-fail <result...>", "Use this result if the simulated transition runs the operation."],
      ["-q, --quorum <0|1>", "Set whether the cluster has quorum."],
      ["-w, --watchdog <0|1>", "Set whether a watchdog device is available."],
      ["-t, --set-datetime <time>", "Set the current time (ISO 8601)."],
      ["-g, --ticket-grant <ticket...>", "Grant a ticket."],
      ["-r, --ticket-revoke <ticket...>", "Revoke a ticket."],
      ["-b, --ticket-standby <ticket...>", "Put a ticket in standby."],
      ["-e, --ticket-activate <ticket...>", "Activate a ticket."],
    ],
    Display: [
      ["--why", "Explain each planned action."],
      ["-s, --show-scores", "Show placement scores."],
      ["-U, --show-utilization", "Show node capacities before and after."],
      ["-A, --show-attrs", "Show node attributes."],
      ["-c, --show-failcounts", "Show fail counts."],
      ["-Q, --quiet", "Show only the requested sections."],
      ["-V, --verbose", "Ignored."],
      ["--output-as <format>", "Output format. Only text is supported."],
    ],
    "Output files (- is standard output)": [
      ["-I, --save-input <file>", "Save the input."],
      ["-O, --save-output <file>", "Save the resulting CIB."],
      ["-G, --save-graph <file>", "Save the transition graph as XML."],
      ["-D, --save-dotfile <file>", "Save the transition graph for Graphviz."],
      ["-a, --all-actions", "With --save-dotfile: include blocked actions."],
    ],
    "Common options": [VERSION_OPTION, ["-?, --help", "Show this help.", ["-h", "--help-all"]]],
  },
  unsupported: [
    ["-P, --profile <dir>", PROFILE_ADVICE],
    ["-N, --repeat <count>", PROFILE_ADVICE],
  ],
};

/** Throws a usage error for an invalid command line. */
export function readSimulateOptions(argv: readonly string[]) {
  const options = parseOptions(CRM_SIMULATE, argv);
  refuseUnsupportedOptions(CRM_SIMULATE, options);
  const outputAs = options.get("output-as");
  if (outputAs !== undefined && outputAs !== "text") throw usageError(`unknown output format '${outputAs}': use text`);
  const inPlace = options.has("in-place");
  const simulate = inPlace || options.has("simulate") || options.has("op-fail");
  return {
    show: (["help", "version"] as const).find((name) => options.has(name)),
    run: simulate || needsScheduler(options),
    simulate,
    inPlace,
    attributes: options.has("show-attrs"),
    failCounts: options.has("show-failcounts"),
    scores: options.has("show-scores"),
    utilization: options.has("show-utilization"),
    why: options.has("why"),
    quiet: options.has("quiet"),
    allActions: options.has("all-actions"),
    source: readSource(options),
    modifications: readModifications(options),
    /** The results that `--op-fail` gives to operations of the simulated transition. */
    failing: options.all("op-fail").map(parseInjectedResult),
    time: options.get("set-datetime"),
    saveInput: options.get("save-input"),
    saveOutput: options.get("save-output"),
    saveGraph: options.get("save-graph"),
    saveDot: options.get("save-dotfile"),
  };
}

/** Returns whether an option needs the scheduler's output. */
function needsScheduler(options: ParsedOptions): boolean {
  const names = ["run", "why", "show-scores", "show-utilization", "save-graph", "save-dotfile"];
  return names.some((name) => options.has(name));
}

function readSource(options: ParsedOptions): SimulationSource {
  const path = options.get("xml-file");
  if (options.has("xml-pipe")) return { kind: "stdin" };
  if (path !== undefined) return path === "-" ? { kind: "stdin" } : { kind: "file", path };
  return { kind: "live" };
}

function readModifications(options: ParsedOptions) {
  return {
    quorum: options.get("quorum"),
    watchdog: options.get("watchdog"),
    up: options.all("node-up"),
    down: options.all("node-down"),
    fail: options.all("node-fail"),
    grant: options.all("ticket-grant"),
    revoke: options.all("ticket-revoke"),
    standby: options.all("ticket-standby"),
    activate: options.all("ticket-activate"),
    inject: options.all("op-inject").map(parseInjectedResult),
  };
}

/** A resource ID may contain underscores. An operation name does not, except for migrate_to and migrate_from. */
const RESULT_SYNTAX = /^(.+?)_(migrate_to|migrate_from|[a-z-]+)_(\d+)(?:ms)?@([^@=]+)=(\d+)$/;

function parseInjectedResult(text: string): InjectedResult {
  const match = RESULT_SYNTAX.exec(text);
  if (!match)
    throw usageError(
      `invalid operation result '${text}': use RSC_OP_INTERVAL@NODE=RC, such as vip_monitor_10000@lb1=7`,
    );
  const [, resource = "", operation = "", interval, node = "", rc] = match;
  return { text, resource, operation, interval: Number(interval), node, rc: Number(rc) };
}
