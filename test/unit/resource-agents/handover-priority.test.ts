/** Tests the priority that the vip agent takes for a planned move. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

const LIBRARY = fileURLToPath(new URL("../../../../resource-agents/lib/handover.sh", import.meta.url));
const RAISE = `. "$0"; raise_session_priority; cat /proc/self/autogroup`;

const canRaise = spawnSync("setsid", ["--wait", "sh", "-c", "echo -1 >/proc/self/autogroup"]).status === 0;
const skip = !canRaise && "needs autogroups and CAP_SYS_NICE";

test("a move raises the priority of the agent's own session", { skip }, () => {
  const { stdout } = spawnSync("setsid", ["--wait", "sh", "-c", RAISE, LIBRARY], { encoding: "utf8" });
  assert.match(stdout, / nice -10\n$/);
});

test("an agent that is run by hand leaves the priority of the caller's session alone", { skip }, () => {
  const before = readFileSync("/proc/self/autogroup", "utf8");
  assert.equal(spawnSync("sh", ["-c", RAISE, LIBRARY], { encoding: "utf8" }).stdout, before);
});
