/** The witness's persistent minimum revisions. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { CorruptRevisionsFile, RevisionsFile } from "../../../../src/daemon/witness/revisions-file.js";
import { temporaryDirectory } from "../temporary-directory.js";

test("the last holder survives a restart", async (context) => {
  const directory = temporaryDirectory(context);
  const file = await RevisionsFile.open(directory);
  const holders = { web: { epoch: 4, node: "a", incarnation: 2 } };
  file.update({}, holders);
  await file.save();
  assert.deepEqual((await RevisionsFile.open(directory)).holders, holders);
});

test("saved revisions are loaded again", async (context) => {
  const directory = join(temporaryDirectory(context), "deep", "state");
  const file = await RevisionsFile.open(directory);
  assert.deepEqual(file.minRevisions, {});
  assert.ok(file.isSaved);
  file.update({ web: { epoch: 3, number: 9 } });
  assert.equal(file.isSaved, false);
  const saving = [file.save(), file.save()];
  file.update({ web: { epoch: 3, number: 9 }, db: { epoch: 1, number: 2 } });
  await Promise.all(saving);
  assert.ok(file.isSaved);
  assert.deepEqual((await RevisionsFile.open(directory)).minRevisions, {
    web: { epoch: 3, number: 9 },
    db: { epoch: 1, number: 2 },
  });
});

test("a failed write is retried", async (context) => {
  const directory = join(temporaryDirectory(context), "state");
  const file = await RevisionsFile.open(directory);
  rmSync(directory, { recursive: true });
  file.update({ web: { epoch: 3, number: 9 } });
  await assert.rejects(file.save(), /ENOENT/);
  assert.equal(file.isSaved, false);
  mkdirSync(directory);
  await file.save();
  assert.equal(
    readFileSync(join(directory, "revisions.json"), "utf8"),
    '{"format":1,"clusters":{"web":{"epoch":3,"number":9}}}\n',
  );
});

for (const text of ["", "{", "[]", "null", '{"web":3}', '{"web":{"epoch":-1,"number":0}}', '{"web":{"epoch":1}}']) {
  test(`a damaged file is refused, with advice: ${text}`, async (context) => {
    const directory = temporaryDirectory(context);
    writeFileSync(join(directory, "revisions.json"), text);
    await assert.rejects(RevisionsFile.open(directory), (error) => {
      assert.ok(error instanceof CorruptRevisionsFile);
      assert.match(error.message, /revisions.json is damaged: remove it when all nodes/);
      return true;
    });
  });
}
