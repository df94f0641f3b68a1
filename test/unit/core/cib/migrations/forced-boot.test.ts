import assert from "node:assert/strict";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { withForcedQuorum } from "../../../../../src/core/cluster/quorum/adaptation.js";
import type { DiskRecord, DiskState } from "../../../../../src/core/protocol/host-io.js";
import { Store } from "../../../../../src/daemon/store/store.js";
import { readBootId } from "../../../../../src/daemon/system/boot-id.js";
import { frozenPath, openFrozenState } from "../../../../compatibility/frozen-cluster.js";
import { THIRD_RELEASE } from "../../../../compatibility/releases.js";
import { logLines } from "../../../daemon/log-lines.js";

const GENERATION = 1_795_000_000_000;

/** Starts a daemon's store on lb1, writes the records, and returns what the start has found. */
async function start(directory: string, ...records: readonly DiskRecord[]): Promise<DiskState> {
  const store = await Store.open(directory, { cluster: "web", node: "lb1" }, logLines().logger, Date.now());
  for (const record of records) assert.equal(await store.persist(record), undefined);
  await store.close();
  return store.disk;
}

/** Returns the state directory of lb1 after today's daemon has stored a revision that forces quorum on `survivor`. */
async function storeForce(context: TestContext, survivor: string): Promise<string> {
  const { disk, directory } = await openFrozenState(context, THIRD_RELEASE, "lb1");
  assert.equal(disk.forcedBoot, undefined);
  const parent = disk.revisions.at(-1) ?? assert.fail("no revision");
  const membership = withForcedQuorum(parent.membership ?? assert.fail("no nodes"), [survivor]);
  const version = { ...parent.version, generation: GENERATION };
  await start(directory, { kind: "revision", revision: { ...parent, version, parent: parent.version, membership } });
  return directory;
}

function useReleasedEpochFile(directory: string): void {
  cpSync(frozenPath(THIRD_RELEASE, "lb1/var/lib/quorate/epoch"), join(directory, "epoch"));
}

test("a force that a release has stored counts from the upgrade, and only on a survivor", async (context) => {
  for (const survivor of ["lb1", "lb2"]) {
    const directory = await storeForce(context, survivor);
    useReleasedEpochFile(directory);
    const expected = survivor === "lb1" ? { generation: GENERATION, bootId: readBootId() } : undefined;
    assert.deepEqual((await start(directory)).forcedBoot, expected);
    assert.deepEqual((await start(directory)).forcedBoot, expected);
  }
});

test("no later start renews the force, even if the epoch file is lost", async (context) => {
  const directory = await storeForce(context, "lb1");
  const boot = { generation: GENERATION, bootId: 7 };
  assert.equal((await start(directory, { kind: "forced-boot", boot })).forcedBoot, undefined);
  assert.deepEqual((await start(directory)).forcedBoot, boot);
  rmSync(join(directory, "epoch"));
  assert.equal((await start(directory)).forcedBoot, undefined);
});
