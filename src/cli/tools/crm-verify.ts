/** `crm_verify`: validates the live configuration or a CIB. Errors are always printed. See crm_verify(8). */

import { writePrivateFile } from "../../agents/safe-path.js";
import { formatProblem, type Problem, sortedProblems } from "../../formats/common/problem.js";
import { printXml } from "../../formats/xml/printer.js";
import { CommandError, failingAs, usageError } from "../common/command-error.js";
import { type ParsedOptions, selectCommand } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { CommandOutput } from "../common/output.js";
import { findIssues, formatIssue } from "../operations/configuration-issues.js";
import { readText } from "../operations/configuration-text.js";
import type { Session } from "../operations/session.js";
import { defineTool } from "../operations/tool.js";

export const crmVerify = defineTool({
  name: "crm_verify",
  usage: "{-L | -x FILE | -X XML | -p} [options]",
  description:
    "Validate a configuration. Exits with 0 if it is valid, 78 if it is invalid, and 65 if the input is not a CIB.",
  options: {
    Input: [
      ["-L, --live-check", "The configuration of the running cluster."],
      ["-x, --xml-file <file>", "A CIB in a file."],
      ["-X, --xml-text <xml>", "A CIB in a string."],
      ["-p, --xml-pipe", "A CIB on standard input."],
    ],
    Options: [
      ["-S, --save-xml <file>", "Save the configuration as a CIB."],
      ["-V, --verbose", "Also print warnings."],
    ],
  },
  run,
});

interface VerificationResult {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  /** Whether the input is not a CIB at all. */
  readonly isNotCib?: boolean;
  /** Returns the configuration as CIB XML. */
  readonly text: () => Promise<string>;
}

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput> {
  const verification = await check(options, session);
  const file = options.get("save-xml");
  if (file !== undefined) {
    const text = await verification.text();
    failingAs(ExitCode.cannotCreate, `--save-xml ${file}`, () => writePrivateFile(file, text));
  }
  const { errors, isNotCib } = verification;
  if (errors.length > 0)
    throw new CommandError(isNotCib ? ExitCode.data : ExitCode.invalidConfiguration, errors.join("\n"));
  if (options.has("verbose")) for (const warning of verification.warnings) session.warn(warning);
  return { lines: [], xml: [] };
}

async function check(options: ParsedOptions, session: Session): Promise<VerificationResult> {
  switch (selectCommand(options, ["live-check", "xml-file", "xml-text", "xml-pipe"])) {
    case "live-check":
      // A file may be too broken to yield a state, and its problems should have positions.
      if (session.file !== undefined && session.shadow === undefined)
        return checkText(await readText(session.file), session.file);
      return checkLive(session);
    case "xml-file":
      return checkText(await readText(options.get("xml-file") ?? ""), options.get("xml-file") ?? "");
    case "xml-pipe":
      return checkText(await readText("-"), "stdin");
    case "xml-text":
      return checkText(options.get("xml-text") ?? "", "--xml-text");
    case undefined:
      throw usageError("no input given: add --live-check, --xml-file FILE, --xml-text TEXT or --xml-pipe");
  }
}

async function checkLive(session: Session): Promise<VerificationResult> {
  const state = await session.state();
  const issues = findIssues(state.revision.configuration, state);
  const formatIssuesWith = (kind: "error" | "warning") =>
    issues.filter(({ severity }) => severity === kind).map(formatIssue);
  const text = async () => printXml((await session.readCibXml()).element);
  return { errors: formatIssuesWith("error"), warnings: formatIssuesWith("warning"), text };
}

/** Validates a CIB against its own node list. */
async function checkText(text: string, file: string): Promise<VerificationResult> {
  const [{ readCib }, { parseCibXml }] = await Promise.all([
    import("../../formats/cib-xml/reader.js"),
    import("../../formats/cib-xml/parser.js"),
  ]);
  const { nodes } = readCib(text, file).status.imported;
  const result = parseCibXml(text, file, {
    nodeIds: Object.fromEntries(nodes.map(({ name, id }) => [name, Number(id)])),
  });
  const format = (problems: readonly Problem[]) => sortedProblems(problems).map(formatProblem);
  if (result.kind === "ok") return { errors: [], warnings: format(result.warnings), text: async () => text };
  return { errors: format(result.problems), warnings: [], isNotCib: result.wrongFormat, text: async () => text };
}
