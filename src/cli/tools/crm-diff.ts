/** `crm_diff`: writes the difference between two CIBs as an XML patch, or applies one. See crm_diff(8). */

import { element, type XmlElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";
import { CommandError, usageError } from "../common/command-error.js";
import type { ParsedOptions } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import { type CommandOutput, multiLine } from "../common/output.js";
import { defineTool } from "../operations/tool.js";
import { parseXmlInput, readXmlInput } from "./cib-xml/input.js";
import { applyCibPatch, cibDigest, createCibPatch } from "./cib-xml/versions.js";

export const crmDiff = defineTool({
  name: "crm_diff",
  usage: "{-o FILE | -O XML} {-n FILE | -N XML | -p FILE} [-u | -c]",
  description:
    "Compare two CIBs and print an XML patch for cibadmin --patch, or apply a patch. Exits with 1 if the CIBs differ.",
  options: {
    Options: [
      ["-o, --original <file>", "The original CIB; - is standard input."],
      ["-O, --original-string <xml>", "The original CIB, as a string."],
      ["-n, --new <file>", "The new CIB; - is standard input."],
      ["-N, --new-string <xml>", "The new CIB, as a string."],
      ["-p, --patch <file>", "Apply this patch to the original CIB and print the result."],
      ["-c, --cib", "Add a digest of the new CIB to the patch. With --patch, check the version of the original."],
      ["-u, --no-version", "Leave versions out of the patch, so that it also applies after other changes."],
    ],
  },
  unsupported: [["-s, --stdin", "use - as the name of one file"]],
  run,
});

async function run(options: ParsedOptions): Promise<CommandOutput> {
  if (options.has("cib") && options.has("no-version")) throw usageError("--cib and --no-version cannot be combined");
  const original = await readInput(options, "original");
  if (options.has("patch"))
    return output(applyCibPatch(original, await readInput(options, "patch"), options.has("cib")), ExitCode.ok);
  const changed = await readInput(options, "new");
  if (original.tag !== changed.tag)
    throw new CommandError(ExitCode.data, `cannot compare <${original.tag}> with <${changed.tag}>`);
  const patch = createCibPatch(original, changed, !options.has("no-version"));
  if (!patch) return { lines: [], xml: [] };
  const digest = options.has("cib") ? cibDigest(changed) : undefined;
  return output(element("diff", { ...patch.attributes, digest }, patch.children), ExitCode.error);
}

function output(root: XmlElement, exitCode: number): CommandOutput {
  return { lines: [multiLine(printXml(root))], xml: [root], exitCode };
}

async function readInput(options: ParsedOptions, name: "original" | "new" | "patch"): Promise<XmlElement> {
  const text = options.get(`${name}-string`);
  if (text !== undefined) return parseXmlInput(text, `--${name}-string`, ExitCode.data);
  const file = options.get(name);
  if (file === undefined) throw new CommandError(ExitCode.data, `two inputs are required: add --${name} FILE`);
  return readXmlInput(file, ExitCode.data);
}
