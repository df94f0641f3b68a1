/** `attrd_updater`: queries and changes transient node attributes. See attrd_updater(8). */
import { privateAttributeName } from "../../core/cib/private-attributes.js";
import { parseDuration } from "../../core/model/duration.js";
import { sortedKeys } from "../../core/model/names.js";
import { element } from "../../formats/xml/element.js";
import { noSuchObject, usageError } from "../common/command-error.js";
import { lastCommand, type ParsedOptions } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { CommandOutput } from "../common/output.js";
import type { Session } from "../operations/session.js";
import { defineTool, targetNode } from "../operations/tool.js";
import { readAttribute } from "./node-attribute.js";

const COMMANDS = ["update", "update-both", "update-delay", "query", "delete", "refresh"] as const;

export const attrdUpdater = defineTool({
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
      ["-p, --private", "Keep the attribute out of the CIB and the scheduler. Only attrd_updater can read it."],
      ["-A, --all", "With --query: print the value on every node."],
      [
        "-d, --delay <duration>",
        "Dampen the change: wait this long, so that changes on other nodes take effect together with it.",
      ],
    ],
    "Accepted for compatibility and ignored": [
      ["-Y, --update-delay", "Dampening is set with each update."],
      ["-R, --refresh", "Every node always has all values."],
      ["-s, --set <set>", "Transient attributes have no sets."],
      ["-S, --section <section>", "The section is always status."],
      ["-l, --lifetime <lifetime>", "The lifetime is always reboot."],
      ["-q, --quiet", "Updates print nothing."],
    ],
  },
  run,
});

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput | number> {
  const command = lastCommand(options, COMMANDS);
  if (command === undefined) throw usageError("no command given: add --update VALUE, --query or --delete");
  if (command === "refresh" || command === "update-delay") return ExitCode.ok;
  const name = options.get("name");
  if (!name) throw usageError("no attribute name given: add --name NAME");
  if (command === "query") return query(options, name, session);
  // Dampening only postpones the scheduler's reaction, and agents wait until they can read a private value back.
  const delayMs = options.has("private") ? 0 : readDelayMs(options);
  await session.request({
    kind: "set-status-attributes",
    node: await targetNode(options, session),
    ...attributeChange(name, command === "delete" ? undefined : options.get(command), options.has("private")),
    ...(delayMs > 0 && { delayMs }),
  });
  return ExitCode.ok;
}

/**
 * Returns the attributes to set and to remove for an update. An undefined `value` deletes the attribute. Agents omit
 * `--private` when they delete or query, so both look at both forms. A public value hides a private one.
 */
function attributeChange(name: string, value: string | undefined, isPrivate: boolean) {
  const privateName = privateAttributeName(name);
  if (value === undefined) return { set: {}, remove: [name, privateName] };
  return isPrivate ? { set: { [privateName]: value }, remove: [name] } : { set: { [name]: value }, remove: [] };
}

function readDelayMs(options: ParsedOptions): number {
  const text = options.get("delay");
  if (text === undefined) return 0;
  const delayMs = parseDuration(text);
  if (delayMs === undefined) throw usageError(`invalid --delay '${text}': use a duration such as 5s or 500ms`);
  return delayMs;
}

async function query(options: ParsedOptions, name: string, session: Session): Promise<CommandOutput> {
  const state = await session.state({ kind: "nodes" });
  const valueOn = (host: string) =>
    readAttribute(state, host, name, "reboot") ?? readAttribute(state, host, privateAttributeName(name), "reboot");
  const nodesWithValue = sortedKeys(state.membership.nodes).filter((host) => valueOn(host) !== undefined);
  const hosts = options.has("all") ? nodesWithValue : [await targetNode(options, session, state)];
  // As in Pacemaker, an attribute that only other nodes have is empty. mariadb logs a failed query as an error.
  const attributes = hosts.map((host) => ({ name, host, value: valueOn(host) ?? "" }));
  if (nodesWithValue.length === 0) throw noSuchObject(`attribute ${name} not found`);
  return {
    lines: attributes.map(({ host, value }) => `name="${name}" host="${host}" value="${value}"`),
    xml: attributes.map((attribute) => element("attribute", attribute)),
  };
}
