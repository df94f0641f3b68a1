import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { PROJECT } from "../../../../lab/common/project.js";
import { findUnexplainedCommands } from "../../../../lab/manual/hidden-commands.js";
import { readTestedPages } from "../../../../lab/manual/page.js";

test("no page hides a command that its reader needs", () => {
  const hidden = readTestedPages().flatMap(({ file }) =>
    findUnexplainedCommands(readFileSync(join(PROJECT, file), "utf8")).map((command) => `${file}: crm ${command}`),
  );
  assert.deepEqual(hidden, []);
});

test("a hidden command must be shown, linked to, or marked as staging", () => {
  const step = "<!-- lab:\ncreate_load_balancer\non lb1 crm --yes file add /a; on lb1 crm status\n-->";
  assert.deepEqual(findUnexplainedCommands(step), ["setup load-balancer", "file add"]);
  assert.deepEqual(findUnexplainedCommands(`${step} [lb](load-balancer.md), crm file add /a`), []);
  assert.deepEqual(findUnexplainedCommands("<!-- lab: on lb1 crm resource ban a # staging: the fault -->"), []);
});
