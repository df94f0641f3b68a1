import assert from "node:assert/strict";
import { open, readFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { AppendOnlyFile } from "../../../../src/daemon/store/append-only-file.js";
import { temporaryDirectory } from "../temporary-directory.js";

test("a record whose sync failed is not left for the next start to load", async (context) => {
  const path = join(temporaryDirectory(context), "history");
  const file = await AppendOnlyFile.open(path, 0);
  context.after(() => file.close());
  await file.append(Buffer.from("stored\n"));
  const handle = await open(path);
  await handle.close();
  context.mock.method(Object.getPrototypeOf(handle), "datasync", () => Promise.reject(new Error("EIO")));
  await assert.rejects(file.append(Buffer.from("refused\n")), /EIO/);
  assert.equal(await readFile(path, "utf8"), "stored\n");
});
