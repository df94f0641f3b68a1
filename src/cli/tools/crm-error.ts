/** `crm_error`: describes exit codes and system error numbers. See crm_error(8). */
import { getSystemErrorMap } from "node:util";
import { element } from "../../formats/xml/element.js";
import { usageError } from "../common/command-error.js";
import type { ParsedOptions } from "../common/command-line.js";
import { exitCodeName, exitCodeText, KNOWN_EXIT_CODES } from "../common/exit-codes.js";
import type { CommandOutput } from "../common/output.js";
import { defineTool } from "../operations/tool.js";

export const crmError = defineTool({
  name: "crm_error",
  usage: "[options] [-- CODE...]",
  description: "Describe system error numbers or exit codes.",
  options: {
    Options: [
      ["-X, --exit", "Treat the codes as exit codes."],
      ["-n, --name", "Also print the symbolic names."],
      ["-l, --list", "List all known codes (default if no code is given)."],
    ],
  },
  unsupported: [["-r, --rc", "Quorate never returns the codes of Pacemaker's library; use -X for exit codes"]],
  hasOperands: true,
  run: async (options) => describeCodes(options, options.operands),
});

interface CodeInfo {
  readonly code: number;
  readonly name: string;
  readonly text: string;
}

function describeCodes(options: ParsedOptions, codes: readonly string[]): CommandOutput {
  const [known, describeCode] = options.has("exit")
    ? [KNOWN_EXIT_CODES, describeExitCode]
    : [systemErrorNumbers(), describeSystemError];
  const listAll = options.has("list") || codes.length === 0;
  const infos = (listAll ? known : codes.map(readCode)).map(describeCode);
  const xml = infos.map(({ code, name, text }) =>
    element("result-code", { code: String(code), ...(options.has("name") ? { name } : {}), description: text }),
  );
  return { lines: infos.map((info) => formatCode(info, options.has("name"), listAll)), xml };
}

function formatCode({ code, name, text }: CodeInfo, withName: boolean, asListRow: boolean): string {
  if (asListRow) return `${String(code).padStart(5)}: ${withName ? `${name.padEnd(26)}  ` : ""}${text}`;
  return withName ? `${name} - ${text}` : text;
}

function describeExitCode(code: number): CodeInfo {
  return { code, name: exitCodeName(code), text: exitCodeText(code) };
}

/** Accepts both signs. */
function describeSystemError(code: number): CodeInfo {
  const [name, text] = getSystemErrorMap().get(-Math.abs(code)) ?? ["Unknown", "unknown error"];
  return { code, name, text: text.charAt(0).toUpperCase() + text.slice(1) };
}

/** Omits libuv's own error numbers, which are above 1000. */
function systemErrorNumbers(): readonly number[] {
  return [...getSystemErrorMap().keys()]
    .map((code) => -code)
    .filter((code) => code < 1000)
    .sort((a, b) => a - b);
}

function readCode(text: string): number {
  if (/^-?\d{1,9}$/.test(text)) return Number(text);
  throw usageError(`invalid code '${text}': use an integer`);
}
