/** `cibadmin`: queries and changes the CIB as XML. Queries include passwords. See cibadmin(8). */

import { EMPTY_CONFIGURATION } from "../../core/cib/configuration.js";
import { CIB_FEATURE_SET, CIB_SCHEMA } from "../../formats/cib-xml/printer.js";
import { element, type XmlElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";
import { elementAt, pathOf } from "../../formats/xml/tree.js";
import { unsafe, usageError } from "../common/command-error.js";
import { type ParsedOptions, selectCommand } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import { type CommandOutput, multiLine } from "../common/output.js";
import type { Session } from "../operations/session.js";
import { defineTool } from "../operations/tool.js";
import { CHANGE_COMMANDS, changeCib } from "./cib-xml/change.js";
import { requireMatches, SECTIONS, selectTargets } from "./cib-xml/selection.js";

export const cibadmin = defineTool({
  name: "cibadmin",
  usage: "COMMAND [-o SECTION | -A XPATH] [-X XML | -x FILE | -p]",
  description: "Query or change the CIB as XML. Changes are validated like those of crm configure.",
  hasOperands: true,
  options: {
    Commands: [
      ["-Q, --query", "Print the CIB, including passwords.", ["--cib-query"]],
      ["-C, --create", "Add the input to the section. Fails if it exists.", ["--cib-create"]],
      ["-M, --modify", "Merge the input into the element with the same tag and id."],
      ["-R, --replace", "Replace the element with the same tag and id, or the whole CIB.", ["--cib-replace"]],
      ["-P, --patch", "Apply a patch from crm_diff."],
      ["-D, --delete", "Delete the first element that matches the input or --xpath.", ["--cib-delete"]],
      ["-d, --delete-all", "Delete all elements that match --xpath. Requires --force."],
      ["-E, --erase", "Erase the whole configuration. Requires --force.", ["--cib-erase"]],
      ["-B, --bump", "Increase the version of the configuration."],
      ["-u, --upgrade", "Convert a CIB file to the current schema. Requires --force."],
      ["-a, --empty", "Print an empty CIB. The name of a schema may follow."],
    ],
    Input: [
      ["-X, --xml-text <xml>", "Take the XML from this argument."],
      ["-x, --xml-file <file>", "Read the XML from a file."],
      ["-p, --xml-pipe", "Read the XML from standard input."],
    ],
    Options: [
      ["-o, --scope <section>", `Limit the command to one section: ${SECTIONS.join(", ")}.`, ["--obj-type"]],
      ["-A, --xpath <expression>", "Limit the command to the elements that an XPath 1.0 expression selects."],
      ["-e, --node-path", "With --query and --xpath, print the paths of the matches."],
      ["-n, --no-children", "With --query, print elements without their content."],
      ["-c, --allow-create", "With --modify, create the element if it does not exist."],
      ["-f, --force", "Confirm a dangerous command, and skip the check of agents and their parameters."],
    ],
    "Accepted for compatibility and ignored": [
      ["-l, --local", "Queries are always answered by the local node, and changes always reach all nodes."],
      ["-N, --node <node>", "Queries are always answered by the local node."],
      ["-s, --sync-call", "Calls are always synchronous."],
      ["-t, --timeout <seconds>", "The timeout is fixed."],
    ],
  },
  unsupported: [
    ["-5, --md5-sum", "identify a configuration by its version; see `crm configure history`"],
    ["-6, --md5-sum-versioned", "identify a configuration by its version; see `crm configure history`"],
    ["-U, --user <user>", "run the command as that user"],
    ["-S, --show-access [format]", "run `cibadmin --query` as that user"],
  ],
  run,
});

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput | number> {
  const command = selectCommand(options, ["query", "empty", "erase", ...CHANGE_COMMANDS]);
  const unexpected = options.operands[command === "empty" ? 1 : 0];
  if (unexpected !== undefined) throw usageError(`unexpected argument '${unexpected}'`);
  switch (command) {
    case undefined:
      throw usageError("no command given: add --query, --create, --modify, --replace, --patch or --delete");
    case "query":
      return query(options, (await session.readCibXml()).element);
    case "empty":
      return output(emptyCib(options.operands[0] ?? CIB_SCHEMA));
    case "erase":
      return erase(options, session);
    default:
      await changeCib(command, options, session);
      return ExitCode.ok;
  }
}

async function query(options: ParsedOptions, cib: XmlElement): Promise<CommandOutput> {
  const addresses = requireMatches(await selectTargets(cib, options), options);
  if (options.has("node-path") && options.has("xpath"))
    return { lines: addresses.map((address) => pathOf(cib, address)), xml: [] };
  const matches = addresses
    .map((address) => elementAt(cib, address))
    .map((match) => (options.has("no-children") ? { ...match, children: [] } : match));
  return output(matches.length === 1 ? (matches[0] as XmlElement) : element("xpath-query", {}, matches));
}

function emptyCib(schema: string): XmlElement {
  const sections = ["crm_config", "nodes", "resources", "constraints"].map((tag) => element(tag));
  return element(
    "cib",
    { crm_feature_set: CIB_FEATURE_SET, "validate-with": schema, epoch: 1, num_updates: 0, admin_epoch: 0 },
    [element("configuration", {}, sections), element("status")],
  );
}

function output(root: XmlElement): CommandOutput {
  return { lines: [multiLine(printXml(root))], xml: [root] };
}

async function erase(options: ParsedOptions, session: Session): Promise<number> {
  if (!options.has("force"))
    throw unsafe("--erase deletes all resources, constraints and options; add --force to confirm");
  const { validateAndStage } = await import("../operations/staging.js");
  const state = await session.pendingChanges.state();
  const { nodes } = state.revision.configuration;
  return validateAndStage({ session, line: "cibadmin --erase" }, state, { ...EMPTY_CONFIGURATION, nodes }, true);
}
