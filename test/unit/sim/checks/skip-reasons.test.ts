import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { SKIP_REASONS, type SkipReason } from "../../../../sim/checks/skip-reasons.js";

const FOLDER = join(process.env.QUORATE_ROOT ?? process.cwd(), "test", "scenario");

/** These still lack a scenario. Do not add to them. */
const UNRECORDED: readonly SkipReason[] = [
  "a lost node may return during a wait",
  "a machine was paused",
  "a migration is stuck",
  "a node is down or cut off",
  "a node was fenced",
  "a resource waits for a fence device",
  "an operation has failed on a node",
  "no single node has the instances to promote",
  "nothing shows where clients arrive",
  "the paused node was fenced",
];

test("a scenario records each reason for which a check may be skipped", () => {
  const lines = globSync("**/*.scn", { cwd: FOLDER }).flatMap((file) => [
    ...readFileSync(join(FOLDER, file), "utf8").matchAll(/^\| skipped [^:]+: (.+)$/gm),
  ]);
  const recorded = new Set(lines.map(([, reason]) => reason));
  const missing = SKIP_REASONS.filter((reason) => !recorded.has(reason));
  assert.deepEqual(missing.toSorted(), UNRECORDED);
});
