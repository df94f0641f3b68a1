/** Parses the command line of `stonith_admin`. The options are those of stonith_admin(8). */

import type { FencingAction } from "../../core/cib/status.js";
import { type Millis, parseDuration } from "../../core/model/duration.js";
import { notSupported, usageError } from "../common/command-error.js";
import {
  formatHelp,
  HELP_OPTION,
  type ParsedOptions,
  type ProgramSpec,
  parseOptions,
  refuseUnsupportedOptions,
  selectCommand,
  VERSION_OPTION,
} from "../common/command-line.js";

export type AdminTask =
  | { readonly kind: "version" }
  | { readonly kind: "help"; readonly text: string }
  | { readonly kind: "installed" }
  | { readonly kind: "registered" }
  | { readonly kind: "devices-for"; readonly node: string }
  | { readonly kind: "targets-of"; readonly device: string }
  | { readonly kind: "metadata"; readonly agent: string }
  | { readonly kind: "query"; readonly device: string }
  /** `node` is `*` for all nodes. */
  | { readonly kind: "history"; readonly node: string; readonly all: boolean; readonly asXml: boolean }
  | { readonly kind: "last"; readonly node: string }
  | {
      readonly kind: "validate";
      readonly agent: string;
      readonly params: Readonly<Record<string, string>>;
      readonly asXml: boolean;
    }
  | { readonly kind: "fence"; readonly node: string; readonly action: FencingAction; readonly fencing: FencingOptions }
  /** `node` is `*` for all nodes. */
  | { readonly kind: "clear-history"; readonly node: string }
  | {
      readonly kind: "register";
      readonly device: string;
      readonly agent: string;
      readonly params: Readonly<Record<string, string>>;
    }
  | { readonly kind: "deregister"; readonly device: string }
  /** An empty `devices` removes the level. */
  | { readonly kind: "level"; readonly target: string; readonly index: number; readonly devices: readonly string[] }
  | { readonly kind: "confirm"; readonly node: string };

interface FencingOptions {
  /** Skip fencing if the node was fenced within this time. */
  readonly toleranceMs: Millis;
  readonly delayMs: Millis;
  readonly tag?: string;
}

export interface AdminOptions {
  readonly task: AdminTask;
  readonly timeoutMs: Millis;
  readonly quiet: boolean;
}

const STONITH_ADMIN: ProgramSpec = {
  name: "stonith_admin",
  usage: "COMMAND [options]",
  description: "Fence nodes, and query and configure fence devices.",
  options: {
    Queries: [
      ["-l, --list <node>", "List the devices that can fence a node."],
      ["-L, --list-registered", "List the configured devices."],
      ["-I, --list-installed", "List the fence agents installed on this node."],
      ["-s, --list-targets <device>", "List the nodes that a device can fence."],
      ["-M, --metadata", "Print the metadata of --agent."],
      ["-Q, --query <device>", "Check that a device responds."],
      ["-H, --history <node>", "Show the latest fencing actions against a node ('*' for all nodes)."],
      ["-h, --last <node>", "Show when a node was last fenced."],
      ["-K, --validate", "Validate the --option parameters for --agent."],
    ],
    Configuration: [
      ["-R, --register <device>", "Add a fence device. Requires --agent."],
      ["-D, --deregister <device>", "Remove a fence device."],
      [
        "-r, --register-level <target>",
        "Add a fencing level for NODE, @PATTERN or NAME=VALUE. Requires --index and --device.",
      ],
      ["-d, --deregister-level <target>", "Remove a fencing level. Requires --index."],
    ],
    Fencing: [
      ["-F, --fence <node>", "Power a node off."],
      ["-B, --reboot <node>", "Reboot a node."],
      ["-U, --unfence <node>", "Power a node on."],
      ["-C, --confirm <node>", "Tell the cluster that a node is powered off."],
    ],
    Options: [
      ["-a, --agent <agent>", "The fence agent."],
      ["-o, --option <name=value...>", "A device parameter. Can be repeated."],
      ["-i, --index <level>", "The fencing level, 1 to 9. Levels are tried in ascending order."],
      [
        "-v, --device [device...]",
        "The devices of the level, all of which must succeed. With --history: same as --verbose.",
      ],
      ["-c, --cleanup", "With --history: clear the finished actions."],
      ["-t, --timeout <seconds>", "How long to wait for fencing (default: 120)."],
      ["-y, --delay <seconds>", "How long to wait before fencing."],
      ["--tolerance <seconds>", "Do nothing if the node was fenced within this time."],
      ["-T, --tag <tag>", "The requester to record in the fencing history."],
      ["-b, --broadcast", "Ignored: every node has the same history."],
      ["-V, --verbose", "With --history: show all actions."],
      ["-q, --quiet", "Print only the requested values."],
      ["--output-as <format>", "text (default), or xml with --validate and --history."],
      VERSION_OPTION,
      HELP_OPTION,
    ],
  },
  unsupported: [["-e, --env-option <name>", "use --option NAME=VALUE"]],
};

/** Throws CommandError for an invalid command line or an unsupported option. */
export function readAdminOptions(argv: readonly string[]): AdminOptions {
  const options = parseOptions(STONITH_ADMIN, argv);
  refuseUnsupportedOptions(STONITH_ADMIN, options);
  return { task: readTask(options), timeoutMs: readSecondsAsMs(options, "timeout", 120), quiet: options.has("quiet") };
}

function readTask(options: ParsedOptions): AdminTask {
  const tag = options.get("tag");
  const fencing: FencingOptions = {
    toleranceMs: readSecondsAsMs(options, "tolerance", 0),
    delayMs: readSecondsAsMs(options, "delay", 0),
    ...(tag === undefined ? {} : { tag }),
  };
  const all = options.has("verbose") || options.has("device");
  const asXml = wantsXml(options);
  const commands: Readonly<Record<string, (value: string) => AdminTask>> = {
    version: () => ({ kind: "version" }),
    help: () => ({ kind: "help", text: formatHelp(STONITH_ADMIN) }),
    "list-installed": () => ({ kind: "installed" }),
    "list-registered": () => ({ kind: "registered" }),
    list: (node) => ({ kind: "devices-for", node }),
    "list-targets": (device) => ({ kind: "targets-of", device }),
    metadata: () => ({ kind: "metadata", agent: readAgent(options) }),
    query: (device) => ({ kind: "query", device }),
    history: (node) =>
      options.has("cleanup") ? { kind: "clear-history", node } : { kind: "history", node, all, asXml },
    last: (node) => ({ kind: "last", node }),
    validate: () => ({ kind: "validate", agent: readAgent(options), params: readParams(options), asXml }),
    fence: (node) => ({ kind: "fence", node, action: "off", fencing }),
    reboot: (node) => ({ kind: "fence", node, action: "reboot", fencing }),
    unfence: (node) => ({ kind: "fence", node, action: "on", fencing }),
    confirm: (node) => ({ kind: "confirm", node }),
    register: (device) => ({ kind: "register", device, agent: readAgent(options), params: readParams(options) }),
    deregister: (device) => ({ kind: "deregister", device }),
    "register-level": (target) => ({ kind: "level", target, index: readLevel(options), devices: readDevices(options) }),
    "deregister-level": (target) => ({ kind: "level", target, index: readLevel(options), devices: [] }),
  };
  const command = selectCommand(options, Object.keys(commands)) ?? "";
  const task = commands[command]?.(options.get(command) ?? "");
  if (!task) throw usageError("no command given; see stonith_admin --help");
  return task;
}

function wantsXml(options: ParsedOptions): boolean {
  const format = options.get("output-as") ?? "text";
  const hasXml = options.has("validate") || (options.has("history") && !options.has("cleanup"));
  if (format === "text" || (format === "xml" && hasXml)) return format === "xml";
  throw notSupported("--output-as", "use `crm_mon --output-as json`");
}

function readAgent(options: ParsedOptions): string {
  const name = options.get("agent");
  if (name === undefined) throw usageError("no agent given: add --agent NAME");
  return name.replace(/^stonith:/, "");
}

function readLevel(options: ParsedOptions): number {
  const index = options.get("index");
  if (index === undefined) throw usageError("no fencing level given: add --index with a number from 1 to 9");
  if (!/^[1-9]$/.test(index)) throw usageError(`invalid --index '${index}': use a number from 1 to 9`);
  return Number(index);
}

function readDevices(options: ParsedOptions): readonly string[] {
  const devices = options.all("device").filter((device) => device !== "");
  if (devices.length === 0) throw usageError("no devices given: add --device ID");
  return devices;
}

function readParams(options: ParsedOptions): Readonly<Record<string, string>> {
  return Object.fromEntries(
    options.all("option").map((pair) => {
      const equalsIndex = pair.indexOf("=");
      if (equalsIndex < 1) throw usageError(`invalid parameter '${pair}': use NAME=VALUE`);
      return [pair.slice(0, equalsIndex), pair.slice(equalsIndex + 1)];
    }),
  );
}

function readSecondsAsMs(options: ParsedOptions, name: string, defaultSeconds: number): Millis {
  const text = options.get(name) ?? String(defaultSeconds);
  const durationMs = parseDuration(text);
  if (durationMs === undefined)
    throw usageError(`invalid --${name} '${text}': use seconds, or a duration such as 2min`);
  return durationMs;
}
