/** A power failure cannot be injected here, so this checks the order of the operations that surviving one depends on. */
import assert from "node:assert/strict";
import { readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { overwrite, replaceFile } from "../../../../src/daemon/store/durable-file.js";
import { temporaryDirectory } from "../temporary-directory.js";

/** Records, for each sync, what was synced and what the file at `path` contained when the sync had finished. */
async function recordSyncs(context: TestContext, directory: string, path: string): Promise<string[]> {
  const handle = await open(directory);
  const prototype: FileHandle = Object.getPrototypeOf(handle);
  await handle.close();
  const syncs: string[] = [];
  for (const method of ["sync", "datasync"] as const) {
    const original = prototype[method];
    context.mock.method(prototype, method, async function (this: FileHandle) {
      const target = readlinkSync(`/proc/self/fd/${this.fd}`);
      const synced = target === directory ? "the directory" : readFileSync(target, "utf8");
      await original.call(this);
      syncs.push(`synced ${synced}; the file is ${readFileSync(path, "utf8")}`);
    });
  }
  return syncs;
}

test("replaceFile syncs the new content before the rename, and the directory after it", async (context) => {
  const directory = temporaryDirectory(context);
  const path = join(directory, "epoch");
  writeFileSync(path, "old");
  const syncs = await recordSyncs(context, directory, path);
  await replaceFile(path, "new");
  assert.deepEqual(syncs, ["synced new; the file is old", "synced the directory; the file is new"]);
});

test("overwrite syncs after it has written", async (context) => {
  const directory = temporaryDirectory(context);
  const path = join(directory, "epoch");
  writeFileSync(path, "old");
  const syncs = await recordSyncs(context, directory, path);
  await overwrite(path, "dd", 1);
  assert.deepEqual(syncs, ["synced odd; the file is odd"]);
});
