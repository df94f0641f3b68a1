/**
 * Files written by version 0.1 must still load. Never regenerate the directories in test/fixtures/state-0.1. When a
 * field is renamed, translate it on loading and change only expected.json.
 */
import assert from "node:assert/strict";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { readReportJournal } from "../../../../src/cli/operations/saved-journal.js";
import { readSavedSchedulerInput } from "../../../../src/client/saved-scheduler-input.js";
import { Store } from "../../../../src/daemon/store/store.js";
import { WitnessKeyStore } from "../../../../src/daemon/witness/key-store.js";
import { RevisionsFile } from "../../../../src/daemon/witness/revisions-file.js";
import { keyId } from "../../../../src/wire/psk.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";

const FIXTURE = "test/fixtures/state-0.1";
const WRITTEN_AT = 1_795_000_000_000;
const expected = JSON.parse(readFileSync(join(FIXTURE, "expected.json"), "utf8"));

function copyFixture(context: TestContext, name: string): string {
  const directory = temporaryDirectory(context);
  cpSync(join(FIXTURE, name), directory, { recursive: true });
  return directory;
}

test("a node loads its epoch, incarnation, revisions and journal", async (context) => {
  const store = await Store.open(copyFixture(context, "node"), { cluster: "web", node: "lb1" }, logLines().logger, 0);
  await store.close();
  const { revisions, journal } = expected;
  assert.deepEqual(store.disk, { epoch: 5, storageHealth: "intact", damage: [], revisions, journal });
  assert.ok(store.incarnation > WRITTEN_AT);
});

test("a saved scheduler input loads", async () => {
  process.env.QUORATE_SOCKET = join(FIXTURE, "node", "quorated.sock");
  assert.deepEqual(await readSavedSchedulerInput(WRITTEN_AT, WRITTEN_AT), expected.schedulerInput);
});

test("the journal of a report loads", () => {
  assert.deepEqual(readReportJournal(join(FIXTURE, "report")), expected.journal);
});

test("a witness loads its minimum revisions and rotated keys", async (context) => {
  const directory = copyFixture(context, "witness");
  const { minRevisions } = await RevisionsFile.open(directory);
  assert.deepEqual(minRevisions, { web: { epoch: 4, number: 2 }, mail: { epoch: 1, number: 7 } });

  const [retired, current, staged] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2), Buffer.alloc(32, 3)];
  const keys = await WitnessKeyStore.open(directory, new Map([["web", retired]]));
  const accepted = [retired, current, staged].map((key) => keys.find("web", keyId(key)));
  assert.deepEqual(accepted, [undefined, current, staged]);
});
