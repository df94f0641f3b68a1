/** `crm_diff`: lists the differences between two CIBs as text. Unlike crm_diff(8), it produces no XML patch. */
import type { Configuration } from "../../core/cib/configuration.js";
import { diffConfigurations } from "../../core/cib/editing/diff.js";
import { readCib } from "../../formats/cib-xml/reader.js";
import { formatProblem } from "../../formats/common/problem.js";
import { CommandError, usageError } from "../common/command-error.js";
import type { ParsedOptions } from "../common/command-line.js";
import type { CommandOutput } from "../common/command-output.js";
import { ExitCode } from "../common/exit-codes.js";
import { readText } from "../operations/configuration-text.js";
import { runTool, type Tool } from "../operations/tool.js";

const CRM_DIFF: Tool = {
  name: "crm_diff",
  usage: "{-o FILE | -O XML} {-n FILE | -N XML}",
  description:
    "Compare two CIBs. Lines begin with + (added), - (removed) or ~ (changed). Exits with 1 if the CIBs differ.",
  options: {
    Options: [
      ["-o, --original <file>", "The original CIB."],
      ["-O, --original-string <xml>", "The original CIB, as a string."],
      ["-n, --new <file>", "The new CIB."],
      ["-N, --new-string <xml>", "The new CIB, as a string."],
      ["-c, --cib", "Ignored: the inputs are always CIBs."],
      ["-s, --stdin", "Ignored: use - as a file name to read standard input."],
      ["-u, --no-version", "Ignored: versions are never compared."],
    ],
  },
  unsupported: [["-p, --patch <file>", "use `crm configure load update FILE`"]],
  run,
};

export function crmDiff(argv: readonly string[]): Promise<number> {
  return runTool(CRM_DIFF, argv);
}

async function run(options: ParsedOptions): Promise<CommandOutput> {
  const before = await readInputCib(options, "original");
  const lines = diffConfigurations(before, await readInputCib(options, "new"));
  return { lines, xml: [], exitCode: lines.length === 0 ? ExitCode.ok : ExitCode.error };
}

async function readInputCib(options: ParsedOptions, optionName: "original" | "new"): Promise<Configuration> {
  const file = options.get(optionName);
  const text = options.get(`${optionName}-string`) ?? (file === undefined ? undefined : await readText(file));
  if (text === undefined) throw usageError(`two CIBs are required: add --${optionName} FILE`);
  const { configuration, problems } = readCib(text, file ?? `--${optionName}-string`);
  if (problems.length === 0) return configuration;
  throw new CommandError(ExitCode.data, problems.map(formatProblem).join("\n"));
}
