import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { SKIP_REASONS, type SkipReason } from "../../../../sim/checks/skip-reasons.js";

const FOLDER = join(process.env.QUORATE_ROOT ?? process.cwd(), "test", "scenario");

/** This one still lacks a scenario. Do not add to the list. */
const UNRECORDED: readonly SkipReason[] = ["nothing shows where clients arrive"];

test("a scenario records each reason for which a check may be skipped", () => {
  const lines = globSync("**/*.scn", { cwd: FOLDER }).flatMap((file) => [
    ...readFileSync(join(FOLDER, file), "utf8").matchAll(/^\| skipped [^:]+: (.+)$/gm),
  ]);
  const recorded = new Set(lines.map(([, reason]) => reason));
  const missing = SKIP_REASONS.filter((reason) => !recorded.has(reason));
  assert.deepEqual(missing.toSorted(), UNRECORDED);
});
