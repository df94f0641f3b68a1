import assert from "node:assert/strict";
import { chmodSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { formatLine } from "../../../../src/daemon/store/checksummed-line.js";
import { checkWitnessStateFormat } from "../../../../src/daemon/store/state-format.js";
import { Store } from "../../../../src/daemon/store/store.js";
import { WitnessKeyStore } from "../../../../src/daemon/witness/key-store.js";
import { RevisionsFile } from "../../../../src/daemon/witness/revisions-file.js";
import { keyId } from "../../../../src/wire/psk.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";

const OWNER = { cluster: "web", node: "lb1" };
const copy = (record: object) => formatLine({ sequence: 1, ...record, ...OWNER }).padStart(4096);
const UNVERSIONED_FILES = {
  epoch: copy({ epoch: 5, memory: "whole" }).repeat(2),
  incarnation: copy({ incarnation: 7 }).repeat(2),
  history: formatLine({ history: OWNER }),
};

function directoryWith(context: TestContext, files: Record<string, string>): string {
  const directory = temporaryDirectory(context);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(directory, name), content);
  return directory;
}

function describeDirectory(directory: string): unknown {
  const { mode, ctimeNs } = statSync(directory, { bigint: true });
  return [mode, ctimeNs, readdirSync(directory).map((name) => [name, readFileSync(join(directory, name))])];
}

for (const [title, files, message] of [
  ["an unknown format", { ...UNVERSIONED_FILES, lock: "stale" }, /unknown format.*move it away/],
  ["an unknown format with only a history", { history: UNVERSIONED_FILES.history }, /unknown format/],
  ["an unknown format with only an intact copy", { epoch: `${"x".repeat(4095)}\n${copy({})}` }, /unknown format/],
  ["a newer version", { epoch: copy({ format: 2 }).repeat(2) }, /newer version of Quorate \(format 2\)/],
] as const) {
  test(`the state directory of ${title} is refused and left untouched`, async (context) => {
    const directory = directoryWith(context, files);
    chmodSync(directory, 0o770);
    const before = describeDirectory(directory);
    await assert.rejects(Store.open(directory, OWNER, logLines().logger, 5), message);
    assert.deepEqual(describeDirectory(directory), before);
  });
}

test("a witness refuses the files of an unknown format, and accepts its own", async (context) => {
  const files = { "revisions.json": '{"web":{"epoch":4,"number":2}}', "keys.json": '[{"cluster":"web"}]' };
  for (const [name, content] of Object.entries(files))
    await assert.rejects(checkWitnessStateFormat(directoryWith(context, { [name]: content })), /unknown format/);

  const directory = temporaryDirectory(context);
  const revisions = await RevisionsFile.open(directory);
  revisions.update({ web: { epoch: 4, number: 2 } });
  await revisions.save();
  const key = Buffer.alloc(32, 1);
  const keys = await WitnessKeyStore.open(directory, new Map([["web", key]]));
  await keys.update("web", keyId(key), "stage-key", Buffer.alloc(32, 2));
  await checkWitnessStateFormat(directory);
});
