/** Shows output that is longer than the screen in the user's pager. */

import { spawnSync } from "node:child_process";
import { formatOutput, type Output } from "../../common/output.js";
import { preference } from "../preferences.js";

/** Makes less exit if the text fits (F), pass colours through (R), and leave the text on the screen (X). */
const LESS_OPTIONS = "FRX";

export function showPage(lines: readonly Output[]): void {
  const text = lines.map((line) => formatOutput(line, true)).join("");
  const { rows } = process.stdout;
  if (rows > 0 && lines.length >= rows && runPager(text)) return;
  process.stdout.write(text);
}

/** Runs the pager. Returns false if it cannot be started. */
function runPager(text: string): boolean {
  const pager = preference("pager") || process.env.PAGER || "less";
  const env = { LESS: LESS_OPTIONS, ...process.env };
  const { status } = spawnSync("/bin/sh", ["-c", pager], { input: text, stdio: ["pipe", "inherit", "inherit"], env });
  return status !== 126 && status !== 127;
}
