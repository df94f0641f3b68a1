/** `crm_error`: describes exit codes, Pacemaker return codes and system error numbers. See crm_error(8). */
import { getSystemErrorMap } from "node:util";
import { element } from "../../formats/xml/element.js";
import { usageError } from "../common/command-error.js";
import type { ParsedOptions } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { exitCodeName, exitCodeText, KNOWN_EXIT_CODES } from "../common/exit-codes.js";
import { runTool, type Tool } from "../operations/tool.js";
import { RETURN_CODES } from "./crm-error-codes.js";

const CRM_ERROR: Tool = {
  name: "crm_error",
  usage: "[options] [-- CODE...]",
  description: "Describe system error numbers, exit codes or Pacemaker return codes.",
  options: {
    Options: [
      ["-X, --exit", "Treat the codes as exit codes."],
      ["-r, --rc", "Treat the codes as return codes of Pacemaker's library."],
      ["-n, --name", "Also print the symbolic names."],
      ["-l, --list", "List all known codes (default if no code is given)."],
    ],
  },
  hasOperands: true,
  run: async (options) => answer(options, options.operands),
};

export function crmError(argv: readonly string[]): Promise<number> {
  return runTool(CRM_ERROR, argv);
}

interface Meaning {
  readonly code: number;
  readonly name: string;
  readonly text: string;
}

function answer(options: ParsedOptions, words: readonly string[]): Answer {
  const { known, meaningOf } = kindOf(options);
  const all = options.has("list") || words.length === 0;
  const meanings = (all ? known : words.map(readCode)).map(meaningOf);
  const xml = meanings.map(({ code, name, text }) =>
    element("result-code", { code: String(code), ...(options.has("name") ? { name } : {}), description: text }),
  );
  return { lines: meanings.map((meaning) => lineOf(meaning, options.has("name"), all)), xml };
}

interface Kind {
  readonly known: readonly number[];
  readonly meaningOf: (code: number) => Meaning;
}

function kindOf(options: ParsedOptions): Kind {
  if (options.has("exit") && options.has("rc")) throw usageError("a code is of one kind: --exit or --rc");
  if (options.has("exit")) return { known: KNOWN_EXIT_CODES, meaningOf: exitCode };
  if (!options.has("rc")) return { known: systemErrors(), meaningOf: systemError };
  const ofPacemaker = Object.keys(RETURN_CODES).map(Number);
  return { known: [...ofPacemaker, ...systemErrors()].sort((a, b) => a - b), meaningOf: returnCode };
}

function lineOf({ code, name, text }: Meaning, named: boolean, listed: boolean): string {
  if (listed) return `${String(code).padStart(5)}: ${named ? `${name.padEnd(26)}  ` : ""}${text}`;
  return named ? `${name} - ${text}` : text;
}

function exitCode(code: number): Meaning {
  return { code, name: exitCodeName(code), text: exitCodeText(code) };
}

/** Positive return codes are system error numbers. */
function returnCode(code: number): Meaning {
  const [name, text] = RETURN_CODES[code] ?? ["Unknown", "Error"];
  return code > 0 ? systemError(code) : { code, name, text };
}

/** Accepts both signs. */
function systemError(code: number): Meaning {
  const [name, text] = getSystemErrorMap().get(-Math.abs(code)) ?? ["Unknown", "unknown error"];
  return { code, name, text: text.charAt(0).toUpperCase() + text.slice(1) };
}

/** Omits libuv's own error numbers, which are above 1000. */
function systemErrors(): readonly number[] {
  return [...getSystemErrorMap().keys()]
    .map((code) => -code)
    .filter((code) => code < 1000)
    .sort((a, b) => a - b);
}

function readCode(word: string): number {
  if (/^-?\d{1,9}$/.test(word)) return Number(word);
  throw usageError(`'${word}' is no code: a number is`);
}
