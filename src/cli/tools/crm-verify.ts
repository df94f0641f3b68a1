/**
 * `crm_verify`: whether a configuration makes sense, the one in force or a CIB in a file (crm_verify(8)). Errors are always said, for whoever
 * asks wants to know them; warnings with --verbose.
 */
import { writeFileSync } from "node:fs";
import type { ConfigurationResult } from "../../formats/common/configuration-result.js";
import { formatProblem, sortedProblems } from "../../formats/common/problem.js";
import { CommandError, usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import { issuesIn, issueText } from "../operations/configuration-issues.js";
import { readText } from "../operations/configuration-text.js";
import type { Session } from "../operations/session.js";
import { onlyCommand, runTool, type Tool } from "../operations/tool.js";

const CRM_VERIFY: Tool = {
  name: "crm_verify",
  usage: `usage: crm_verify {-L | -x FILE | -X TEXT | -p} [-V] [-S FILE]
  -L, --live-check       the configuration in force
  -x, --xml-file FILE    that of a CIB; -p, --xml-pipe: from standard input; -X, --xml-text TEXT
  -V, --verbose          warnings, too
  -S, --save-xml FILE    write it there as a CIB
Exit codes: 0 valid, 78 invalid, 65 no CIB at all.`,
  options: {
    "live-check": { type: "boolean", short: "L" },
    "xml-file": { type: "string", short: "x" },
    "xml-text": { type: "string", short: "X" },
    "xml-pipe": { type: "boolean", short: "p" },
    "save-xml": { type: "string", short: "S" },
  },
  run,
};

export function crmVerify(argv: readonly string[]): Promise<number> {
  return runTool(CRM_VERIFY, argv);
}

interface Checked {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  /** There is no CIB in it. */
  readonly isForeign?: boolean;
  /** As a CIB. */
  readonly text: () => Promise<string>;
}

async function run(given: Given, session: Session): Promise<Answer> {
  const checked = await check(given, session);
  const file = given.get("save-xml");
  if (file !== undefined) save(file, await checked.text());
  if (checked.errors.length > 0)
    throw new CommandError(
      checked.isForeign ? ExitCode.data : ExitCode.invalidConfiguration,
      checked.errors.join("\n"),
    );
  if (given.has("verbose")) for (const warning of checked.warnings) session.warn(warning);
  return { lines: [], xml: [] };
}

async function check(given: Given, session: Session): Promise<Checked> {
  switch (onlyCommand(given, ["live-check", "xml-file", "xml-text", "xml-pipe"])) {
    case "live-check":
      return checkLive(session);
    case "xml-file":
      return checkText(await readText(given.get("xml-file") ?? ""), given.get("xml-file") ?? "");
    case "xml-pipe":
      return checkText(await readText("-"), "stdin");
    case "xml-text":
      return checkText(given.get("xml-text") ?? "", "--xml-text");
    case undefined:
      throw usageError("which configuration? --live-check, --xml-file FILE, --xml-text TEXT or --xml-pipe");
  }
}

async function checkLive(session: Session): Promise<Checked> {
  const state = await session.state();
  const issues = issuesIn(state.revision.configuration, state);
  const ofKind = (kind: "error" | "warning") => issues.filter(({ severity }) => severity === kind).map(issueText);
  const text = async () => {
    const [{ printCib }, { nodeIdsByName: nodeIdsOf }] = await Promise.all([
      import("../../formats/cib-xml/cib-printer.js"),
      import("../../core/cib/membership-config.js"),
    ]);
    return printCib(state.revision.configuration, { nodeIds: nodeIdsOf(state.layout) });
  };
  return { errors: ofKind("error"), warnings: ofKind("warning"), text };
}

/** Its nodes are those that it names. */
async function checkText(text: string, file: string): Promise<Checked> {
  const [{ readCib }, { parseCibXml }] = await Promise.all([
    import("../../formats/cib-xml/cib-reader.js"),
    import("../../formats/cib-xml/cib-text.js"),
  ]);
  const { nodes } = readCib(text, file);
  const result = parseCibXml(text, file, {
    nodeIds: Object.fromEntries(nodes.map(({ name, id }) => [name, Number(id)])),
  });
  return { ...linesOf(result), text: async () => text };
}

function linesOf(result: ConfigurationResult): Omit<Checked, "text"> {
  if (result.kind === "ok") return { errors: [], warnings: sortedProblems(result.warnings).map(formatProblem) };
  const errors = sortedProblems(result.problems).map(formatProblem);
  return { errors, warnings: [], ...(result.data ? { isForeign: true } : {}) };
}

function save(file: string, text: string): void {
  try {
    writeFileSync(file, text, { mode: 0o600 });
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new CommandError(ExitCode.cannotCreate, `--save-xml ${file}: ${why}`);
  }
}
