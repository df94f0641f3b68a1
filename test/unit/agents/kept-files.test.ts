import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import {
  listKeptFiles,
  queueWrite,
  readKeptFile,
  settleWrites,
  writeKeptFile,
} from "../../../src/agents/kept-files.js";
import { temporaryDirectory } from "../daemon/temporary-directory.js";

test("while the disk is frozen, readers see each change, and only the newest text waits for it", async (context) => {
  const directory = temporaryDirectory(context);
  const added = join(directory, "added");
  const removed = join(directory, "removed");
  writeFileSync(removed, "old");
  const thaw = Promise.withResolvers<void>();
  void queueWrite("frozen", () => thaw.promise);
  const writes = [writeKeptFile(added, "first"), writeKeptFile(added, "second"), writeKeptFile(removed, undefined)];
  assert.equal(writes[0], writes[1]);
  assert.deepEqual(
    [readKeptFile(added), readKeptFile(removed), listKeptFiles(directory)],
    ["second", undefined, ["added"]],
  );
  assert.equal(existsSync(added), false);
  thaw.resolve();
  await settleWrites();
  assert.deepEqual([readFileSync(added, "utf8"), existsSync(removed)], ["second", false]);
});

test("a write that fails holds up no later one", async (context) => {
  const directory = temporaryDirectory(context);
  writeFileSync(join(directory, "file"), "");
  await assert.rejects(writeKeptFile(join(directory, "file", "below"), "text"));
  await writeKeptFile(join(directory, "next"), "text");
  assert.equal(readFileSync(join(directory, "next"), "utf8"), "text");
});
