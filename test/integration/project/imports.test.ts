import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";

test("imports follow scripts/import-rules.cjs and form no cycle", () => {
  const cwd = process.env.QUORATE_ROOT ?? process.cwd();
  const { status, stdout, stderr } = spawnSync("npm", ["run", "--silent", "check:imports"], { cwd, encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
});
