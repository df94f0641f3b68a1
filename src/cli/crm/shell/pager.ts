/** An answer that is longer than the screen is shown by a pager; which one is a matter of preference. */
import { spawnSync } from "node:child_process";
import { preference } from "../preferences.js";

/** less: what fits is just printed, colours stay, and the text is still there afterwards. */
const LESS_OPTIONS = "FRX";

export function showPage(lines: readonly string[]): void {
  const text = lines.map((line) => `${line}\n`).join("");
  const { rows } = process.stdout;
  if (rows > 0 && lines.length >= rows && isPaged(text)) return;
  process.stdout.write(text);
}

/** False where there is no such program. */
function isPaged(text: string): boolean {
  const pager = preference("pager") || process.env.PAGER || "less";
  const env = { LESS: LESS_OPTIONS, ...process.env };
  const { status } = spawnSync("/bin/sh", ["-c", pager], { input: text, stdio: ["pipe", "inherit", "inherit"], env });
  return status !== 126 && status !== 127;
}
