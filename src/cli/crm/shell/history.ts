/**
 * Persists the shell's command history in ~/.local/state/quorate/crm_history, readable by its owner only.
 *
 * Lines that may contain a password or a join token are not saved. I/O errors are ignored.
 */

import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { replaceFile, writePrivateFile } from "../../../agents/safe-path.js";
import type { CommandHistory } from "./readline-input.js";

const MAX_LINES = 1000;
const MAX_LINE_LENGTH = 4096;

export function loadHistory(file = join(stateDirectory(), "quorate", "crm_history")): CommandHistory {
  const lines = readLines(file);
  if (lines.length > MAX_LINES) ignoreErrors(() => replaceFile(file, `${lines.slice(-MAX_LINES).join("\n")}\n`));
  return {
    lines: lines.slice(-MAX_LINES).reverse(),
    add: (line) => {
      if (line.length > MAX_LINE_LENGTH || /passw|secret|\bjoin\b.*[\w-]{30}/i.test(line)) return;
      ignoreErrors(() => writePrivateFile(file, `${line}\n`, "append", 0o700));
    },
  };
}

function stateDirectory(): string {
  return process.env.XDG_STATE_HOME || join(homedir(), ".local", "state");
}

function readLines(file: string): string[] {
  return ignoreErrors(() => readFileSync(file, "utf8").split("\n").filter(Boolean)) ?? [];
}

function ignoreErrors<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
