/** Where the shell's lines come from, and how they become words: quotes, comments and continued lines are those of crm text. */
import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { goesOn, splitStatements } from "../../../formats/crm/words.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { refuseControlCharacters } from "../command-line.js";

export interface Lines {
  /** Undefined at the end of input. `begun`: the lines that this one continues. */
  next(prompt: string, begun: string): Promise<string | undefined>;
  close(): void;
}

/** What a line says that was given up with Ctrl-C. */
export const GIVEN_UP = "\u0003";

const CONTINUED = "> ";

/** The words of the next command; none where a line says nothing, undefined at the end of input. */
export async function nextWords(lines: Lines, prompt: string): Promise<readonly string[] | undefined> {
  let text = "";
  for (let open = true; open; ) {
    const line = await lines.next(text === "" ? prompt : CONTINUED, text);
    if (line === GIVEN_UP) return [];
    if (line === undefined && text === "") return undefined;
    open = line !== undefined && goesOn(line, text !== "");
    text += `${line ?? ""}\n`;
  }
  return wordsOf(text);
}

function wordsOf(text: string): readonly string[] {
  const [statement = []] = splitStatements(text, (_at, message) => {
    throw usageError(message);
  });
  const words = statement.map((word) => word.text);
  for (const word of words) refuseControlCharacters(word);
  return words;
}

/** Of a file, or of standard input. Nobody is prompted. */
export function linesOf(file: string): Lines {
  const input = file === "-" ? process.stdin : createReadStream(file);
  const reader = createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY });
  const each = reader[Symbol.asyncIterator]();
  return {
    next: async () => {
      const line = await each.next().catch((error: Error) => {
        throw new CommandError(ExitCode.noInput, `cannot read ${file}: ${error.message}`);
      });
      return line.done ? undefined : line.value;
    },
    close: () => reader.close(),
  };
}
