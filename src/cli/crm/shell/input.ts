/** Reads shell input and splits it into words. Quotes, comments and continuation lines follow crm syntax. */
import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { formatProblem } from "../../../formats/common/problem.js";
import { continuesStatement, splitStatements, type Word } from "../../../formats/crm/lexer.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { refuseControlCharacters } from "../command-line/parser.js";

export interface LineSource {
  /** Returns undefined at the end of input. `previousLines` holds the lines that this one continues. */
  next(prompt: string, previousLines: string): Promise<string | undefined>;
  close(): void;
  /** Returns the name of a script and the number of its lines that have been read. */
  progress?(): { readonly file: string; readonly lines: number };
}

/** Returned in place of a line that was cancelled with Ctrl-C. */
export const CANCELLED = "\u0003";

const CONTINUATION_PROMPT = "> ";

/** Reads the next command. Returns no words for a blank or cancelled line, and undefined at the end of input. */
export async function readCommand(lines: LineSource, prompt: string): Promise<readonly Word[] | undefined> {
  const start = lines.progress?.();
  let text = "";
  for (let isContinued = true; isContinued;) {
    const line = await lines.next(text === "" ? prompt : CONTINUATION_PROMPT, text);
    if (line === CANCELLED) return [];
    if (line === undefined && text === "") return undefined;
    isContinued = line !== undefined && continuesStatement(line, text !== "");
    text += `${line ?? ""}\n`;
  }
  const [statement = []] = splitStatements(text, ({ line, column }, message) => {
    throw usageError(start ? formatProblem({ file: start.file, line: start.lines + line, column, message }) : message);
  });
  for (const word of statement) refuseControlCharacters(word.text);
  return statement;
}

/** Reads lines from a file (`-` for standard input) without prompting. */
export function fileInput(file: string): LineSource {
  const input = file === "-" ? process.stdin : createReadStream(file);
  const reader = createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY });
  const lineIterator = reader[Symbol.asyncIterator]();
  let lines = 0;
  return {
    progress: () => ({ file: file === "-" ? "stdin" : file, lines }),
    next: async () => {
      lines++;
      const line = await lineIterator.next().catch((error: Error) => {
        throw new CommandError(ExitCode.noInput, `cannot read ${file}: ${error.message}`);
      });
      return line.done ? undefined : line.value;
    },
    close: () => reader.close(),
  };
}
