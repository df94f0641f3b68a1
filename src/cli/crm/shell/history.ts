/**
 * Persists the shell's command history in ~/.local/state/quorate/crm_history, readable by its owner only.
 *
 * Lines that may contain a password or a join token are not saved. I/O errors are ignored.
 */
import { appendFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import type { KeptLines } from "./readline-input.js";

const MOST_LINES = 1000;
const LONGEST_LINE = 4096;

export function keptLines(file = join(stateDirectory(), "quorate", "crm_history")): KeptLines {
  const lines = read(file);
  if (lines.length > MOST_LINES) attempt(() => replace(file, lines.slice(-MOST_LINES)));
  return {
    lines: lines.slice(-MOST_LINES).reverse(),
    add: (line) => {
      if (line.length > LONGEST_LINE || /passw|secret|\bjoin\b.*[\w-]{30}/i.test(line)) return;
      attempt(() => {
        mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
        appendFileSync(file, `${line}\n`, { mode: 0o600 });
      });
    },
  };
}

function stateDirectory(): string {
  return process.env.XDG_STATE_HOME || join(homedir(), ".local", "state");
}

function read(file: string): string[] {
  return attempt(() => readFileSync(file, "utf8").split("\n").filter(Boolean)) ?? [];
}

/** Replaces the file atomically, because another shell may be reading it. */
function replace(file: string, lines: readonly string[]): void {
  const draft = `${file}.${process.pid}`;
  writeFileSync(draft, lines.map((line) => `${line}\n`).join(""), { mode: 0o600 });
  renameSync(draft, file);
}

function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
