/** Computes the coverage of the contract: each command or option must appear in a scenario line that passed. */
import { ExitCode } from "../../../src/cli/common/exit-codes.js";
import type { ContractItem } from "./contract.js";
import { splitWords } from "./scenario-files.js";
import type { LineResult } from "./scenario-runner.js";

export interface ItemCoverage extends ContractItem {
  readonly verdict: "supported" | "refused" | "missing";
  /** The reason, if the item is missing. */
  readonly reason?: string;
}

export function computeCoverage(
  items: readonly ContractItem[],
  results: readonly LineResult[],
): readonly ItemCoverage[] {
  const levels = new Set(items.map(({ command }) => command));
  const parts = results.flatMap((line) => splitByLevel(line.text, levels).map((part) => ({ ...line, ...part })));
  return items.map((item) => {
    const { command, word } = item;
    const lines = parts.filter((line) => line.command === command && (word === "" || line.words.has(word)));
    return { ...item, ...evaluate(lines) };
  });
}

interface CommandPart {
  readonly command: string;
  readonly words: ReadonlySet<string>;
}

/** Splits a line at its level. The words before the level belong to `crm` itself. */
function splitByLevel(text: string, levels: ReadonlySet<string>): readonly CommandPart[] {
  const [tool = "", ...words] = splitWords(text.replace(/^\w+=\S* /, ""));
  const levelIndex = words.findIndex((word) => levels.has(`${tool} ${word}`));
  const part = (command: string, partWords: readonly string[]) => ({
    command,
    words: new Set(partWords.flatMap((word) => [word, ...word.split(/[=:]/)])),
  });
  if (levelIndex < 0) return [part(tool, words)];
  return [part(tool, words.slice(0, levelIndex)), part(`${tool} ${words[levelIndex]}`, words.slice(levelIndex))];
}

function evaluate(lines: readonly LineResult[]): Pick<ItemCoverage, "verdict" | "reason"> {
  // A usage error does not show that the item is supported.
  const passed = lines.filter(({ mismatch, exitCode }) => mismatch === undefined && exitCode !== ExitCode.usage);
  if (passed.some(({ exitCode }) => exitCode !== ExitCode.unimplemented)) return { verdict: "supported" };
  if (passed.length > 0) return { verdict: "refused" };
  const [line] = lines.filter(({ mismatch }) => mismatch !== undefined);
  return { verdict: "missing", reason: line ? `\`${line.text}\` ${line.mismatch}` : "not in any scenario" };
}
