/** `crm --complete LINE`, which the bash completion calls (deploy/bash-completion). */
import { ExitCode } from "../../common/exit-codes.js";
import type { Terminal } from "../../common/terminal.js";
import { Session } from "../../operations/session.js";
import { effectiveOptions, parseTopLevelArguments, topLevelOptionNames } from "../command-line/parser.js";
import { complete } from "./completion.js";

/** Prints the candidates for the last word of `line`, the text between `crm` and the cursor, one per line. */
export async function printCompletions(line: string, terminal: Terminal): Promise<number> {
  const previousWords = line.trimStart().split(/\s+/);
  const prefix = previousWords.pop() ?? "";
  const { words, options } = parseTopLevelArguments(previousWords);
  if (words.length === 0 && prefix.startsWith("-")) {
    for (const name of topLevelOptionNames()) if (name.startsWith(prefix)) terminal.print(`${name} `);
    return ExitCode.ok;
  }
  const session = new Session(terminal, effectiveOptions(options));
  const loadSource = async () => (await import("./completion-source.js")).completionSource(session);
  try {
    const [candidates] = await complete([...words, prefix].join(" "), undefined, loadSource);
    for (const candidate of candidates) terminal.print(candidate);
    return ExitCode.ok;
  } finally {
    session.close();
  }
}
