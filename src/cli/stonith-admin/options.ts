/**
 * `stonith_admin OPTIONS`: which one thing is asked, and with what. Options have the names of the field's tool; what is not
 * supported is refused by its name, with what to use instead.
 */
import { type Option, Command as Parser } from "commander";
import type { FencingAction } from "../../core/cib/status.js";
import type { Millis } from "../../core/model/duration.js";
import { notSupported, usageError } from "../common/command-error.js";

export type AdminTask =
  | { readonly kind: "version" }
  | { readonly kind: "help"; readonly text: string }
  | { readonly kind: "installed" }
  | { readonly kind: "registered" }
  | { readonly kind: "devices-for"; readonly node: string }
  | { readonly kind: "targets-of"; readonly device: string }
  | { readonly kind: "metadata"; readonly agent: string }
  | { readonly kind: "query"; readonly device: string }
  /** `node`: `*` for all. */
  | { readonly kind: "history"; readonly node: string; readonly all: boolean }
  | { readonly kind: "last"; readonly node: string }
  | { readonly kind: "validate"; readonly agent: string; readonly params: Readonly<Record<string, string>> }
  | { readonly kind: "shoot"; readonly node: string; readonly action: FencingAction; readonly how: ShotOptions }
  /** `node`: `*` for all. */
  | { readonly kind: "tidy"; readonly node: string }
  | {
      readonly kind: "register";
      readonly device: string;
      readonly agent: string;
      readonly params: Readonly<Record<string, string>>;
    }
  | { readonly kind: "deregister"; readonly device: string }
  /** Without devices the level is taken out. */
  | { readonly kind: "level"; readonly target: string; readonly index: number; readonly devices: readonly string[] }
  | { readonly kind: "confirm"; readonly node: string };

export interface ShotOptions {
  /** Nothing is done if the node was fenced so recently. */
  readonly toleranceMs: Millis;
  readonly delayMs: Millis;
  readonly tag?: string;
}

export interface AdminOptions {
  readonly task: AdminTask;
  readonly timeoutMs: Millis;
  readonly quiet: boolean;
}

const SHOWN: readonly (readonly [string, string])[] = [
  ["-l, --list <node>", "devices that can fence a node"],
  ["-L, --list-registered", "all devices of the configuration"],
  ["-I, --list-installed", "fence agents on this node"],
  ["-s, --list-targets <device>", "the nodes that a device can fence"],
  ["-M, --metadata", "what an agent says of itself; needs --agent"],
  ["-Q, --query <device>", "ask a device whether it answers"],
  ["-H, --history <node>", "the last fencing of a node ('*' for all); with --verbose or -v all of it"],
  ["-c, --cleanup", "with --history: show no longer what has ended"],
  ["-h, --last <node>", "when a node was fenced last"],
  ["-K, --validate", "whether parameters suit an agent; needs --agent"],
  ["-R, --register <device>", "add a fence device to the configuration; needs --agent"],
  ["-D, --deregister <device>", "take a fence device out of the configuration"],
  [
    "-r, --register-level <target>",
    "which devices fence a node (NODE, @PATTERN or NAME=VALUE); needs --index, --device",
  ],
  ["-d, --deregister-level <target>", "take such a level out; needs --index"],
  ["-i, --index <level>", "1 to 9: levels are tried in this order"],
  ["-v, --device [device...]", "a device of the level; all of them must succeed"],
  ["-F, --fence <node>", "turn a node off"],
  ["-B, --reboot <node>", "reboot a node"],
  ["-U, --unfence <node>", "turn a node on"],
  ["-C, --confirm <node>", "tell the cluster that a node is off"],
  ["-a, --agent <agent>", "the agent, with --metadata, --validate and --register"],
  ["-o, --option <name=value...>", "a parameter, with --validate and --register; may be repeated"],
  ["-t, --timeout <seconds>", "how long a fencing may take (default 120)"],
  ["-y, --delay <seconds>", "wait so long before a fencing"],
  ["--tolerance <seconds>", "do nothing if the node was fenced so recently"],
  ["-T, --tag <tag>", "with a fencing: who asks, for the history"],
  ["-b, --broadcast", "taken and without effect: every node has the same history"],
  ["-V, --verbose", "more of it"],
  ["-q, --quiet", "only what was asked for, or only the exit code"],
  ["-$, --version", "the version"],
  ["-?, --help", "this help"],
];

const INSTEAD: Readonly<Record<string, string>> = {
  "-e, --env-option <name>": "--option NAME=VALUE",
  "--output-as <form>": "`crm_mon --output-as json`",
};

/** Throws CommandError. */
export function readAdminOptions(argv: readonly string[]): AdminOptions {
  const parser = new Parser("stonith_admin")
    .helpOption(false)
    .allowExcessArguments()
    .exitOverride()
    .configureOutput({ writeOut: () => undefined, writeErr: () => undefined });
  for (const [flags, summary] of SHOWN) parser.option(flags, summary);
  for (const flags of Object.keys(INSTEAD)) parser.option(flags);
  parse(parser, argv);
  for (const [flags, advice] of Object.entries(INSTEAD)) refuseIfGiven(parser, flags, advice);
  if (parser.args[0] !== undefined) throw usageError(`unexpected argument '${parser.args[0]}'`);
  const given = parser.opts();
  const task = readTask(given);
  return { task, timeoutMs: seconds("timeout", given.timeout, 120), quiet: given.quiet === true };
}

function parse(parser: Parser, argv: readonly string[]): void {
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
    throw notSupported(`the option ${option.long ?? flags}`, `use ${advice}`);
  }
}

type Given = Readonly<Record<string, unknown>>;

function readTask(given: Given): AdminTask {
  const text = (name: string) => (typeof given[name] === "string" ? given[name] : undefined);
  const of = (name: string, make: (value: string) => AdminTask): readonly AdminTask[] => {
    const value = text(name);
    return value === undefined ? [] : [make(value)];
  };
  const flag = (name: string, make: () => AdminTask): readonly AdminTask[] => (given[name] === true ? [make()] : []);
  const tag = text("tag");
  const how: ShotOptions = {
    toleranceMs: seconds("tolerance", given.tolerance, 0),
    delayMs: seconds("delay", given.delay, 0),
    ...(tag === undefined ? {} : { tag }),
  };
  const all = given.verbose === true || given.device !== undefined;
  const tasks: readonly AdminTask[] = [
    ...flag("version", () => ({ kind: "version" })),
    ...flag("help", () => ({ kind: "help", text: helpText() })),
    ...flag("listInstalled", () => ({ kind: "installed" })),
    ...flag("listRegistered", () => ({ kind: "registered" })),
    ...of("list", (node) => ({ kind: "devices-for", node })),
    ...of("listTargets", (device) => ({ kind: "targets-of", device })),
    ...flag("metadata", () => ({ kind: "metadata", agent: agentOf(text("agent")) })),
    ...of("query", (device) => ({ kind: "query", device })),
    ...of("history", (node) => (given.cleanup === true ? { kind: "tidy", node } : { kind: "history", node, all })),
    ...of("last", (node) => ({ kind: "last", node })),
    ...flag("validate", () => ({ kind: "validate", agent: agentOf(text("agent")), params: readParams(given.option) })),
    ...of("fence", (node) => ({ kind: "shoot", node, action: "off", how })),
    ...of("reboot", (node) => ({ kind: "shoot", node, action: "reboot", how })),
    ...of("unfence", (node) => ({ kind: "shoot", node, action: "on", how })),
    ...of("confirm", (node) => ({ kind: "confirm", node })),
    ...of("register", (device) => {
      return { kind: "register", device, agent: agentOf(text("agent")), params: readParams(given.option) };
    }),
    ...of("deregister", (device) => ({ kind: "deregister", device })),
    ...of("registerLevel", (target) => {
      return { kind: "level", target, index: levelOf(text("index")), devices: devicesOf(given.device) };
    }),
    ...of("deregisterLevel", (target) => ({ kind: "level", target, index: levelOf(text("index")), devices: [] })),
  ];
  const [task, other] = tasks;
  if (!task) throw usageError("name one thing to do, as in --list-registered; --help lists them");
  if (other) throw usageError("name only one thing to do");
  return task;
}

function agentOf(name: string | undefined): string {
  if (name === undefined) throw usageError("which agent? add --agent NAME");
  return name.replace(/^stonith:/, "");
}

function levelOf(index: string | undefined): number {
  if (index === undefined) throw usageError("which level? add --index 1 to 9");
  if (!/^[1-9]$/.test(index)) throw usageError(`--index ${index}: 1 to 9`);
  return Number(index);
}

function devicesOf(given: unknown): readonly string[] {
  const devices = Array.isArray(given) ? given.map(String) : [];
  if (devices.length === 0) throw usageError("with which devices? add --device ID");
  return devices;
}

function readParams(words: unknown): Readonly<Record<string, string>> {
  const list = Array.isArray(words) ? words.map(String) : [];
  return Object.fromEntries(
    list.map((word) => {
      const at = word.indexOf("=");
      if (at < 1) throw usageError(`'${word}' is no parameter: NAME=VALUE`);
      return [word.slice(0, at), word.slice(at + 1)];
    }),
  );
}

function seconds(what: string, given: unknown, byDefault: number): Millis {
  if (given === undefined) return byDefault * 1000;
  if (!/^\d{1,6}$/.test(String(given))) throw usageError(`--${what} ${String(given)}: whole seconds`);
  return Number(given) * 1000;
}

function helpText(): string {
  const lines = SHOWN.map(([flags, summary]) => `  ${flags.padEnd(32)} ${summary}`);
  return ["usage: stonith_admin OPTIONS", ...lines].join("\n");
}
