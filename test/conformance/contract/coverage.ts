/** What the lines that were typed prove of the contract: each word of it must stand in one that was answered as it should. */
import { ExitCode } from "../../../src/cli/common/exit-codes.js";
import type { Promised } from "./contract.js";
import { wordsOf } from "./scenario-files.js";
import type { Answered } from "./scenario-runner.js";

export interface Judged extends Promised {
  readonly verdict: "supported" | "instead" | "missing";
  /** Of what is missing. */
  readonly why?: string;
}

export function judge(promises: readonly Promised[], answered: readonly Answered[]): readonly Judged[] {
  const levels = new Set(promises.map(({ command }) => command));
  const typed = answered.flatMap((line) => partsOf(line.text, levels).map((part) => ({ ...line, ...part })));
  return promises.map((promise) => {
    const { command, word } = promise;
    const lines = typed.filter((line) => line.command === command && (word === "" || line.words.has(word)));
    return { ...promise, ...verdictOn(lines) };
  });
}

interface Part {
  readonly command: string;
  readonly words: ReadonlySet<string>;
}

/** What stands before the first level that is named belongs to `crm` itself. */
function partsOf(text: string, levels: ReadonlySet<string>): readonly Part[] {
  const [tool = "", ...words] = wordsOf(text.replace(/^\w+=\S* /, ""));
  const at = words.findIndex((word) => levels.has(`${tool} ${word}`));
  const part = (command: string, some: readonly string[]) => ({
    command,
    words: new Set(some.flatMap((word) => [word, ...word.split(/[=:]/)])),
  });
  if (at < 0) return [part(tool, words)];
  return [part(tool, words.slice(0, at)), part(`${tool} ${words[at]}`, words.slice(at))];
}

function verdictOn(lines: readonly Answered[]): Pick<Judged, "verdict" | "why"> {
  // That something is refused as mistyped proves nothing of it.
  const right = lines.filter(({ wrong, exitCode }) => wrong === undefined && exitCode !== ExitCode.usage);
  if (right.some(({ exitCode }) => exitCode !== ExitCode.unimplemented)) return { verdict: "supported" };
  if (right.length > 0) return { verdict: "instead" };
  const [line] = lines.filter(({ wrong }) => wrong !== undefined);
  return { verdict: "missing", why: line ? `\`${line.text}\` ${line.wrong}` : "never typed" };
}
