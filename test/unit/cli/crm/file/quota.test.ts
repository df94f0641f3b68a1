import assert from "node:assert/strict";
import { symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { FileQuota } from "../../../../../src/cli/crm/file/quota.js";
import { temporaryDirectory } from "../../../daemon/temporary-directory.js";
import { SITE_PEM } from "../../../status/file-states.js";

const MIB = 2 ** 20;

function sparseFiles(context: TestContext, ...sizes: readonly number[]): string[] {
  const directory = temporaryDirectory(context);
  return sizes.map((size, index) => {
    const path = join(directory, String(index));
    writeFileSync(path, "");
    truncateSync(path, size);
    return path;
  });
}

test("the number of files counts those that are already managed, each once", async () => {
  const paths = Array.from({ length: 500 }, (_, index) => `/missing/${index}`);
  await assert.rejects(new FileQuota([SITE_PEM]).reserve(paths), /too many managed files: 501, and the limit is 500/);
  await new FileQuota([SITE_PEM]).reserve([SITE_PEM.path, ...paths.slice(1)]);
});

test("sizes are known without reading, also through links and sources", async (context) => {
  const paths = sparseFiles(context, 16 * MIB, 16 * MIB, 16 * MIB, 16 * MIB, 1);
  const tooMuch = /would take 65 MiB: the limit is 64 MiB/;
  await new FileQuota([]).reserve(paths.slice(0, 4));
  await assert.rejects(new FileQuota([]).reserve(paths), tooMuch);
  for (const path of paths) symlinkSync(path, `${path}.link`);
  await assert.rejects(new FileQuota([]).reserve(paths.map((path) => `${path}.link`)), tooMuch);
  await assert.rejects(new FileQuota([]).reserve(["/a"], [paths.slice(3)]), /\/a is too large: .* 16 MiB/);
});

test("a file may grow if a later one shrinks, and a template's rendering does not count", async (context) => {
  const [grown = "", shrunk = "", rendered = ""] = sparseFiles(context, 16 * MIB, 0, 17 * MIB);
  const managed = ["/a", "/b", "/c", shrunk].map((path) => ({ ...SITE_PEM, path, size: 16 * MIB }));
  const quota = new FileQuota([...managed, { ...SITE_PEM, path: rendered, size: 0, template: { values: {} } }]);
  await quota.reserve([grown, shrunk, rendered]);
  assert.throws(() => quota.record([{ path: rendered, data: { hash: "", size: 1 } }]), /the limit is 64 MiB/);
});
