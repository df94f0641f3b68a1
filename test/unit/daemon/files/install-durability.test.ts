import assert from "node:assert/strict";
import { existsSync, readFileSync, readlinkSync, realpathSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { basename, join } from "node:path";
import { test } from "node:test";
import { installFiles } from "../../../../src/daemon/files/install.js";
import { temporaryDirectory } from "../temporary-directory.js";
import { localFile } from "./local-file.js";

test("syncs all files before it renames one, and the directory afterwards", async (context) => {
  const root = realpathSync(temporaryDirectory(context));
  const files = ["a", "b"].map((name) => localFile(join(root, name), `text of ${name}`));
  const anyHandle = await open(root);
  await anyHandle.close();
  const syncs: { readonly synced: string; readonly installed: readonly string[] }[] = [];
  context.mock.method(Object.getPrototypeOf(anyHandle), "sync", async function (this: FileHandle) {
    const target = readlinkSync(`/proc/self/fd/${this.fd}`);
    syncs.push({
      synced: target === root ? "the directory" : readFileSync(target, "utf8"),
      installed: files.filter(({ path }) => existsSync(path)).map(({ path }) => basename(path)),
    });
  });
  await installFiles(files, []);
  // The files are synced at the same time.
  const [first, second] = syncs.slice(0, 2).toSorted((a, b) => a.synced.localeCompare(b.synced));
  assert.deepEqual(
    [first, second, ...syncs.slice(2)],
    [
      { synced: "text of a", installed: [] },
      { synced: "text of b", installed: [] },
      { synced: "the directory", installed: ["a", "b"] },
    ],
  );
});
