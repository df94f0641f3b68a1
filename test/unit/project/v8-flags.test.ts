import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";

/** V8 enlarges the young generation if many objects survive a collection. Prints its greatest size in MiB. */
const BUSY_PROGRAM = `
require("./bin/v8-flags.js").tuneV8();
const space = () => require("node:v8").getHeapSpaceStatistics().find((each) => each.space_name === "new_space");
const kept = [];
let peak = 0;
(function allocate(round) {
  kept[round % 50] = Array.from({ length: 10000 }, (_, index) => ({ index }));
  peak = Math.max(peak, space().space_size);
  if (round < 400) setImmediate(allocate, round + 1);
  else console.log(peak / 2 ** 20);
})(0);`;

test("V8 knows all flags, and the young generation of a busy program stays within 4 MiB", () => {
  const { stdout, stderr } = spawnSync(process.execPath, ["-e", BUSY_PROGRAM], { encoding: "utf8" });
  assert.equal(stderr, "");
  assert.ok(Number.parseFloat(stdout) <= 4, stdout);
});
