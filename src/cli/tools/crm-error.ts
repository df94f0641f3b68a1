/** `crm_error`: what an exit code of these tools means, a return code of Pacemaker's, or an error number of the system (crm_error(8)). */
import { getSystemErrorMap } from "node:util";
import { element } from "../../formats/xml/element.js";
import { usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { exitCodeName, exitCodeText, KNOWN_EXIT_CODES } from "../common/exit-codes.js";
import { runTool, type Tool } from "../operations/tool.js";
import { RETURN_CODES } from "./crm-error-codes.js";

const CRM_ERROR: Tool = {
  name: "crm_error",
  usage: `usage: crm_error [-n] [-X | -r] [-l] [-- CODE...]
  -X, --exit     the codes are exit codes of tools; else they are error numbers of the system
  -r, --rc       they are what functions of Pacemaker's return, as in its logs
  -n, --name     print their names, too
  -l, --list     all that there are (the default)`,
  words: "codes",
  options: {
    exit: { type: "boolean", short: "X" },
    rc: { type: "boolean", short: "r" },
    name: { type: "boolean", short: "n" },
    list: { type: "boolean", short: "l" },
  },
  run: async (given, _session, words) => answer(given, words),
};

export function crmError(argv: readonly string[]): Promise<number> {
  return runTool(CRM_ERROR, argv);
}

interface Meaning {
  readonly code: number;
  readonly name: string;
  readonly text: string;
}

function answer(given: Given, words: readonly string[]): Answer {
  const { known, meaningOf } = kindOf(given);
  const all = given.has("list") || words.length === 0;
  const meanings = (all ? known : words.map(readCode)).map(meaningOf);
  const xml = meanings.map(({ code, name, text }) =>
    element("result-code", { code: String(code), ...(given.has("name") ? { name } : {}), description: text }),
  );
  return { lines: meanings.map((meaning) => lineOf(meaning, given.has("name"), all)), xml };
}

interface Kind {
  readonly known: readonly number[];
  readonly meaningOf: (code: number) => Meaning;
}

function kindOf(given: Given): Kind {
  if (given.has("exit") && given.has("rc")) throw usageError("a code is of one kind: --exit or --rc");
  if (given.has("exit")) return { known: KNOWN_EXIT_CODES, meaningOf: exitCode };
  if (!given.has("rc")) return { known: systemErrors(), meaningOf: systemError };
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

/** Above 0 they are the system's. */
function returnCode(code: number): Meaning {
  const [name, text] = RETURN_CODES[code] ?? ["Unknown", "Error"];
  return code > 0 ? systemError(code) : { code, name, text };
}

/** Either sign is usual. */
function systemError(code: number): Meaning {
  const [name, text] = getSystemErrorMap().get(-Math.abs(code)) ?? ["Unknown", "unknown error"];
  return { code, name, text: text.charAt(0).toUpperCase() + text.slice(1) };
}

/** Node has some of its own, far above those of the system. */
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
