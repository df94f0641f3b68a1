/**
 * `cibadmin`: the configuration and the status as the XML that agents and scripts of the field read (cibadmin(8)), passwords included.
 *
 * Changes are not made through XML here: each is refused with the command that makes it.
 */

import { schedulerInput } from "../../client/scheduler-input.js";
import { EMPTY_CONFIGURATION } from "../../core/cib/configuration.js";
import { nearestName } from "../../core/model/nearest-name.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { printCib } from "../../formats/cib-xml/cib-printer.js";
import { questionElement } from "../../formats/cib-xml/print-status.js";
import { childOf, type XmlElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";
import { formatDate } from "../../status/text/date.js";
import { CommandError, notSupported, usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "../operations/session.js";
import { onlyCommand, runTool, type Tool } from "../operations/tool.js";

const LOAD = "which takes YAML (`crm configure show yaml`), crm lines or a CIB";

const INSTEAD: Readonly<Record<string, string>> = {
  create: `\`crm configure load update FILE\`, ${LOAD}`,
  modify: `\`crm configure load update FILE\`, ${LOAD}`,
  replace: `\`crm configure load replace FILE\`, ${LOAD}`,
  patch: `\`crm configure load update FILE\`, ${LOAD}`,
  delete: "`crm configure delete ID`",
  "delete-all": "`crm configure delete ID...`",
  upgrade: "an older CIB is upgraded when it is taken over: `crm configure import FILE`",
  bump: "each change has a number of its own: `crm configure history`",
  "md5-sum": "`crm configure history` numbers what was in force",
  "md5-sum-versioned": "`crm configure history` numbers what was in force",
  xpath: "`cibadmin -Q | xmllint --xpath EXPRESSION -`",
  user: "run it as that user",
};

const SECTIONS = [
  "configuration",
  "crm_config",
  "nodes",
  "resources",
  "constraints",
  "tags",
  "fencing-topology",
  "rsc_defaults",
  "op_defaults",
  "status",
];

const CIBADMIN: Tool = {
  name: "cibadmin",
  usage: `usage: cibadmin {-Q [-o SECTION] [-n] | -E -f | -a}
  -Q, --query              configuration and status as a CIB, passwords included
  -o, --scope SECTION      only ${SECTIONS.join(", ")}
  -n, --no-children        only the element itself
  -E, --erase              remove the whole configuration; needs -f, --force
  -a, --empty              an empty CIB
  -l, -s, -t               accepted: it makes no difference
What else is known of it is refused, with the command that does it here.`,
  options: {
    query: { type: "boolean", short: "Q", aliases: ["cib-query"] },
    erase: { type: "boolean", short: "E", aliases: ["cib-erase"] },
    empty: { type: "boolean", short: "a" },
    create: { type: "boolean", short: "C", aliases: ["cib-create"] },
    modify: { type: "boolean", short: "M" },
    replace: { type: "boolean", short: "R", aliases: ["cib-replace"] },
    patch: { type: "boolean", short: "P" },
    delete: { type: "boolean", short: "D", aliases: ["cib-delete"] },
    "delete-all": { type: "boolean", short: "d" },
    upgrade: { type: "boolean", short: "u" },
    bump: { type: "boolean", short: "B" },
    "md5-sum": { type: "boolean", short: "5" },
    "md5-sum-versioned": { type: "boolean", short: "6" },
    scope: { type: "string", short: "o", aliases: ["obj-type"] },
    xpath: { type: "string", short: "A" },
    "node-path": { type: "boolean", short: "e" },
    "no-children": { type: "boolean", short: "n" },
    "allow-create": { type: "boolean", short: "c" },
    "xml-text": { type: "string", short: "X" },
    "xml-file": { type: "string", short: "x" },
    "xml-pipe": { type: "boolean", short: "p" },
    user: { type: "string", short: "U" },
    force: { type: "boolean", short: "f" },
    local: { type: "boolean", short: "l" },
    "sync-call": { type: "boolean", short: "s" },
    timeout: { type: "string", short: "t" },
    node: { type: "string", short: "N" },
  },
  run,
};

export function cibadmin(argv: readonly string[]): Promise<number> {
  return runTool(CIBADMIN, argv);
}

async function run(given: Given, session: Session): Promise<Answer | number> {
  for (const [name, advice] of Object.entries(INSTEAD)) if (given.has(name)) throw notSupported(`--${name}`, advice);
  switch (onlyCommand(given, ["query", "erase", "empty"])) {
    case "query":
      return query(given, await session.state());
    case "empty":
      return textAnswer(printCib(EMPTY_CONFIGURATION));
    case "erase":
      return erase(given, session);
    case undefined:
      throw usageError("what to do with it? --query prints it");
  }
}

function query(given: Given, state: ClusterState): Answer {
  const { version, time, author, configuration } = state.revision;
  // The scheduler is given secrets with their values.
  const cib = questionElement(
    { ...schedulerInput(state, Date.now()), configuration },
    {
      admin_epoch: String(version.epoch),
      epoch: String(version.number),
      num_updates: "0",
      "cib-last-written": formatDate(time),
      "update-user": author,
    },
  );
  const found = sectionOf(cib, given.get("scope"));
  const shown = given.has("no-children") ? { ...found, children: [] } : found;
  return { ...textAnswer(printXml(shown)), xml: [shown] };
}

function sectionOf(cib: XmlElement, name: string | undefined): XmlElement {
  if (name === undefined || name === "cib") return cib;
  const configuration = childOf(cib, "configuration");
  const found = [childOf(cib, name), childOf(configuration, name)].find((each) => each !== undefined);
  if (found && SECTIONS.includes(name)) return found;
  const nearest = nearestName(name, SECTIONS);
  throw usageError(
    `there is no section '${name}'${nearest === undefined ? `: ${SECTIONS.join(", ")}` : `, nearest: ${nearest}`}`,
  );
}

function textAnswer(text: string): Answer {
  return { lines: text.trimEnd().split("\n"), xml: [] };
}

async function erase(given: Given, session: Session): Promise<number> {
  if (!given.has("force"))
    throw new CommandError(
      ExitCode.unsafe,
      "this removes every resource, constraint and option; add --force to mean it",
    );
  const { runCrmCommand } = await import("../crm/main.js");
  return runCrmCommand("configure", "erase", { words: [], line: "cibadmin --erase", options: {}, session });
}
