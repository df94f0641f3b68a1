/**
 * `cibadmin`: prints the configuration and status as CIB XML, including passwords. See cibadmin(8).
 *
 * Changes through XML are refused with the `crm` command to use instead.
 */

import { buildSchedulerInput } from "../../client/scheduler-input.js";
import { EMPTY_CONFIGURATION } from "../../core/cib/configuration.js";
import { nearestName } from "../../core/model/nearest-name.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { schedulerInputElement } from "../../formats/cib-xml/print-status.js";
import { printCib } from "../../formats/cib-xml/printer.js";
import { childOf, type XmlElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";
import { formatDate } from "../../status/text/date.js";
import { CommandError, usageError } from "../common/command-error.js";
import { type ParsedOptions, selectCommand } from "../common/command-line.js";
import type { CommandOutput } from "../common/command-output.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "../operations/session.js";
import { runTool, type Tool } from "../operations/tool.js";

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
  usage: "{-Q [-o SECTION] [-n] | -E -f | -a}",
  description: "Print the configuration and status as CIB XML. To change the configuration, use crm configure.",
  options: {
    Commands: [
      ["-Q, --query", "Print the CIB, including passwords.", ["--cib-query"]],
      ["-E, --erase", "Erase the whole configuration. Requires --force.", ["--cib-erase"]],
      ["-a, --empty", "Print an empty CIB."],
    ],
    Options: [
      ["-o, --scope <section>", `Print only one section: ${SECTIONS.join(", ")}.`, ["--obj-type"]],
      ["-n, --no-children", "Print only the top-level element."],
      ["-f, --force", "Confirm --erase."],
    ],
    "Accepted for compatibility and ignored": [
      ["-l, --local", "Queries are always answered by the local node."],
      ["-N, --node <node>", "Queries are always answered by the local node."],
      ["-s, --sync-call", "Calls are always synchronous."],
      ["-t, --timeout <seconds>", "The timeout is fixed."],
      ["-e, --node-path", "Applies only to unsupported commands."],
      ["-c, --allow-create", "Applies only to unsupported commands."],
      ["-X, --xml-text <xml>", "Applies only to unsupported commands."],
      ["-x, --xml-file <file>", "Applies only to unsupported commands."],
      ["-p, --xml-pipe", "Applies only to unsupported commands."],
    ],
  },
  unsupported: [
    [
      "-C, --create",
      "use `crm configure load update FILE`, which accepts YAML, crm syntax and CIB XML",
      ["--cib-create"],
    ],
    ["-M, --modify", "use `crm configure load update FILE`, which accepts YAML, crm syntax and CIB XML"],
    [
      "-R, --replace",
      "use `crm configure load replace FILE`, which accepts YAML, crm syntax and CIB XML",
      ["--cib-replace"],
    ],
    ["-P, --patch", "use `crm configure load update FILE`, which accepts YAML, crm syntax and CIB XML"],
    ["-D, --delete", "use `crm configure delete ID`", ["--cib-delete"]],
    ["-d, --delete-all", "use `crm configure delete ID...`"],
    ["-u, --upgrade", "use `crm configure import FILE`, which upgrades older CIBs"],
    ["-B, --bump", "every change gets a new version; see `crm configure history`"],
    ["-5, --md5-sum", "identify a configuration by its version; see `crm configure history`"],
    ["-6, --md5-sum-versioned", "identify a configuration by its version; see `crm configure history`"],
    ["-A, --xpath <expression>", "use `cibadmin -Q | xmllint --xpath EXPRESSION -`"],
    ["-U, --user <user>", "run the command as that user"],
  ],
  run,
};

export function cibadmin(argv: readonly string[]): Promise<number> {
  return runTool(CIBADMIN, argv);
}

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput | number> {
  switch (selectCommand(options, ["query", "erase", "empty"])) {
    case "query":
      return query(options, await session.state());
    case "empty":
      return textOutput(printCib(EMPTY_CONFIGURATION));
    case "erase":
      return erase(options, session);
    case undefined:
      throw usageError("no command given: add --query, --erase or --empty");
  }
}

function query(options: ParsedOptions, state: ClusterState): CommandOutput {
  const { version, time, author, configuration } = state.revision;
  // The scheduler input has secrets resolved, so print the stored configuration instead.
  const cib = schedulerInputElement(
    { ...buildSchedulerInput(state, Date.now()), configuration },
    {
      admin_epoch: String(version.epoch),
      epoch: String(version.number),
      num_updates: "0",
      "cib-last-written": formatDate(time),
      "update-user": author,
    },
  );
  const section = findSection(cib, options.get("scope"));
  const printed = options.has("no-children") ? { ...section, children: [] } : section;
  return { ...textOutput(printXml(printed)), xml: [printed] };
}

function findSection(cib: XmlElement, name: string | undefined): XmlElement {
  if (name === undefined || name === "cib") return cib;
  const configuration = childOf(cib, "configuration");
  const section = [childOf(cib, name), childOf(configuration, name)].find((each) => each !== undefined);
  if (section && SECTIONS.includes(name)) return section;
  const nearest = nearestName(name, SECTIONS);
  throw usageError(
    `unknown section '${name}'${nearest === undefined ? `: use one of ${SECTIONS.join(", ")}` : ` (did you mean "${nearest}"?)`}`,
  );
}

function textOutput(text: string): CommandOutput {
  return { lines: text.trimEnd().split("\n"), xml: [] };
}

async function erase(options: ParsedOptions, session: Session): Promise<number> {
  if (!options.has("force"))
    throw new CommandError(
      ExitCode.unsafe,
      "--erase deletes all resources, constraints and options; add --force to confirm",
    );
  const { validateAndStage } = await import("../operations/staging.js");
  const state = await session.pendingChanges.state();
  const { nodes } = state.revision.configuration;
  return validateAndStage({ session, line: "cibadmin --erase" }, state, { ...EMPTY_CONFIGURATION, nodes }, true);
}
