import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import * as lists from "../../runner/file-lists.js";
import { filesOfShard, suiteFiles } from "../../runner/suites.js";

test("the runner's lists name no file that has been moved or deleted", () => {
  const missing = Object.values(lists)
    .flat()
    .filter((path) => !existsSync(path));
  assert.deepEqual(missing, []);
});

test("the shards together run each file once", () => {
  const files = suiteFiles("full");
  const shards = [1, 2, 3].map((index) => filesOfShard(files, { index, count: 3 }));
  assert.deepEqual(shards.flat().sort(), files.toSorted());
  for (const shard of shards) assert.ok(shard.length >= Math.floor(files.length / 3));
});
