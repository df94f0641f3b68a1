/** The core has no clock, randomness or I/O. scripts/import-rules.cjs checks its imports; this checks the globals. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

const CORE = join(process.env.QUORATE_ROOT ?? process.cwd(), "src/core");

test("the core is pure: no clock, randomness, I/O or promises", () => {
  // A Date made from a given time is pure, as long as it is read in UTC.
  const impure =
    /\b(?:Date\.now|new Date(?!\(\w)|get(?:FullYear|Month|Date|Day|Hours|Minutes|TimezoneOffset)|Math\.random|setTimeout|setInterval|setImmediate|queueMicrotask|Promise|async|await|globalThis|performance|crypto|fetch|console)\b(?!-)|\bprocess\./;
  const violations = readdirSync(CORE, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts"))
    .flatMap((file) =>
      codeLines(readFileSync(join(CORE, file), "utf8")).flatMap((line, index) =>
        impure.test(line) ? [`src/core/${file}:${index + 1}: ${line.trim()}`] : [],
      ),
    );
  assert.deepEqual(violations, []);
});

/** The lines of a source file with comments and string literals blanked out. */
function codeLines(text: string): string[] {
  const blank = (match: string) => match.replace(/[^\n]/g, " ");
  return text
    .replace(/\/\*[\s\S]*?\*\//g, blank)
    .replace(/`(?:\\.|[^`\\$]|\$(?!\{))*`/g, blank)
    .replace(/"(?:\\.|[^"\\\n])*"/g, blank)
    .replace(/\/\/[^\n]*/g, blank)
    .split("\n");
}
