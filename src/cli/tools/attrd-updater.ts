/** `attrd_updater`: queries and changes transient node attributes. See attrd_updater(8). */
import { parseDuration } from "../../core/model/duration.js";
import { sortedKeys } from "../../core/model/names.js";
import { element } from "../../formats/xml/element.js";
import { noSuchObject, usageError } from "../common/command-error.js";
import { type ParsedOptions, selectCommand } from "../common/command-line.js";
import type { CommandOutput } from "../common/command-output.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "../operations/session.js";
import { type Caller, runTool, type Tool, targetNode } from "../operations/tool.js";
import { changeAttribute, readAttribute } from "./node-attribute.js";

const COMMANDS = ["update", "update-both", "update-delay", "query", "delete", "refresh"] as const;

const ATTRD_UPDATER: Tool = {
  name: "attrd_updater",
  usage: "-n NAME {-U VALUE | -Q [-A] | -D} [options]",
  description: "Query and change transient node attributes, which last until the node restarts.",
  options: {
    Commands: [
      ["-U, --update <value>", "Set the attribute.", ["-v"]],
      ["-B, --update-both <value>", "Same as --update."],
      ["-Q, --query", "Print the attribute."],
      ["-D, --delete", "Delete the attribute."],
    ],
    Options: [
      ["-n, --name <name>", "The name of the attribute."],
      ["-N, --node <node>", "The node (default: the local node)."],
      ["-A, --all", "With --query: print the value on every node."],
      [
        "-d, --delay <duration>",
        "Dampen the change: wait this long, so that changes on other nodes take effect together with it.",
      ],
    ],
    "Accepted for compatibility and ignored": [
      ["-Y, --update-delay", "Dampening is set with each update."],
      ["-R, --refresh", "Every node always has all values."],
      ["-p, --private", "Transient attributes are never written to disk."],
      ["-s, --set <set>", "Transient attributes have no sets."],
      ["-S, --section <section>", "The section is always status."],
      ["-l, --lifetime <lifetime>", "The lifetime is always reboot."],
      ["-q, --quiet", "Updates print nothing."],
    ],
  },
  run,
};

export function attrdUpdater(argv: readonly string[], caller?: Caller): Promise<number> {
  return runTool(ATTRD_UPDATER, argv, caller);
}

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput | number> {
  const command = selectCommand(options, COMMANDS);
  if (command === undefined) throw usageError("no command given: add --update VALUE, --query or --delete");
  if (command === "refresh" || command === "update-delay") return ExitCode.ok;
  const name = options.get("name");
  if (!name) throw usageError("no attribute name given: add --name NAME");
  if (command === "query") return query(options, name, session);
  const value = command === "delete" ? undefined : options.get(command);
  await changeAttribute(session, await targetNode(options, session), name, "reboot", value, readDelayMs(options));
  return ExitCode.ok;
}

function readDelayMs(options: ParsedOptions): number {
  const text = options.get("delay");
  if (text === undefined) return 0;
  const delayMs = parseDuration(text);
  if (delayMs === undefined) throw usageError(`invalid --delay '${text}': use a duration such as 5s or 500ms`);
  return delayMs;
}

async function query(options: ParsedOptions, name: string, session: Session): Promise<CommandOutput> {
  const state = await session.state();
  const nodes = options.has("all") ? sortedKeys(state.layout.nodes) : [options.get("node") ?? state.self];
  const attributes = nodes.flatMap((host) => {
    const value = readAttribute(state, host, name, "reboot");
    return value === undefined ? [] : [{ name, host, value }];
  });
  if (attributes.length === 0) throw noSuchObject(`attribute ${name} not found`);
  return {
    lines: attributes.map(({ host, value }) => `name="${name}" host="${host}" value="${value}"`),
    xml: attributes.map((attribute) => element("attribute", attribute)),
  };
}
