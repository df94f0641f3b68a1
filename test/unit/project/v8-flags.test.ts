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
  if (round < 100) setImmediate(allocate, round + 1);
  else console.log(peak / 2 ** 20);
})(0);`;

test("V8 knows all flags, and the young generation of a busy program stays within 8 MiB", () => {
  const { stdout, stderr } = spawnSync(process.execPath, ["-e", BUSY_PROGRAM], { encoding: "utf8" });
  assert.equal(stderr, "");
  assert.ok(Number.parseFloat(stdout) <= 8, stdout);
});

/** Prints whether V8 has optimized a hot function after the process has seen this cluster. */
const optimizingProgram = ({ primitives = 1, nodes = 3, tokenMs = 1000 }) => `
require("./bin/v8-flags.js").tuneV8();
function isOptimized() {
  const hot = new Function("n", "let sum = " + Math.random() + "; while (n--) sum += n; return sum");
  for (let round = 0; round < 20000; round++) hot(100);
  return %ActiveTierIsTurbofan(hot);
}
import("./dist/src/daemon/system/optimizer.js").then(({ optimizeIfBusy }) => {
  optimizeIfBusy({ resources: Array.from({ length: ${primitives} }, () => ({ kind: "primitive" })) }, ${nodes}, ${tokenMs});
  console.log(isOptimized());
});`;

function isOptimized(cluster: Parameters<typeof optimizingProgram>[0]): boolean {
  const options = ["--allow-natives-syntax", "--no-concurrent-recompilation", "-e", optimizingProgram(cluster)];
  return JSON.parse(spawnSync(process.execPath, options, { encoding: "utf8" }).stdout);
}

test("only a large configuration or many nodes turn the optimizing compiler on", () => {
  const clusters = [{ primitives: 500, nodes: 10 }, { primitives: 501 }, { nodes: 11 }];
  assert.deepEqual(clusters.map(isOptimized), [false, true, true]);
});

test("heartbeats never turn the optimizing compiler on if its stalls would end a lease", () => {
  assert.deepEqual([{ tokenMs: 120 }, { tokenMs: 120, nodes: 16 }].map(isOptimized), [false, false]);
});
