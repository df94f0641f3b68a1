/** `crm_diff`: what two configurations say differently, in lines for people (crm_diff(8) makes an XML patch of it, which nothing here takes). */
import type { Configuration } from "../../core/cib/configuration.js";
import { diffConfigurations } from "../../core/cib/difference.js";
import { readCib } from "../../formats/cib-xml/cib-reader.js";
import { formatProblem } from "../../formats/common/problem.js";
import { CommandError, notSupported, usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import { readText } from "../operations/configuration-text.js";
import { runTool, type Tool } from "../operations/tool.js";

const CRM_DIFF: Tool = {
  name: "crm_diff",
  usage: `usage: crm_diff {-o FILE | -O TEXT} {-n FILE | -N TEXT}
What the second CIB says otherwise than the first: + for what is new, - for what is gone, ~ for what has changed.`,
  options: {
    original: { type: "string", short: "o" },
    "original-string": { type: "string", short: "O" },
    new: { type: "string", short: "n" },
    "new-string": { type: "string", short: "N" },
    patch: { type: "string", short: "p" },
    cib: { type: "boolean", short: "c" },
    stdin: { type: "boolean", short: "s" },
    "no-version": { type: "boolean", short: "u" },
  },
  run,
};

export function crmDiff(argv: readonly string[]): Promise<number> {
  return runTool(CRM_DIFF, argv);
}

async function run(given: Given): Promise<Answer> {
  if (given.has("patch")) throw notSupported("--patch", "`crm configure load update FILE` takes changes over");
  const before = await read(given, "original");
  const lines = diffConfigurations(before, await read(given, "new"));
  return { lines, xml: [], exitCode: lines.length === 0 ? ExitCode.ok : ExitCode.error };
}

async function read(given: Given, which: "original" | "new"): Promise<Configuration> {
  const file = given.get(which);
  const text = given.get(`${which}-string`) ?? (file === undefined ? undefined : await readText(file));
  if (text === undefined) throw usageError(`compare what? add --${which} FILE`);
  const { configuration, problems } = readCib(text, file ?? `--${which}-string`);
  if (problems.length === 0) return configuration;
  throw new CommandError(ExitCode.data, problems.map(formatProblem).join("\n"));
}
