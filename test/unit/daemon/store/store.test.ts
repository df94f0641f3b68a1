import assert from "node:assert/strict";
import { appendFileSync, mkdirSync, readFileSync, renameSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { HISTORY_LIMIT } from "../../../../src/core/cib/revisions/history.js";
import type { Revision } from "../../../../src/core/cib/revisions/revision.js";
import { Store } from "../../../../src/daemon/store/store.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";

const WALL = 1_795_000_000_000;

function revision(number: number): Revision {
  const configuration = { ...EMPTY_CONFIGURATION, properties: optionsOf({ "cluster-name": `web\n${number} "ü"` }) };
  return { version: { epoch: 1, number }, author: "root", time: WALL, comment: "", configuration };
}

async function open(directory: string, wallMs = WALL) {
  const { logger, lines } = logLines();
  return { store: await Store.open(directory, { cluster: "web", node: "lb1" }, logger, wallMs), lines };
}

async function reopen(directory: string): Promise<Store> {
  const { store } = await open(directory);
  await store.close();
  return store;
}

function revisionNumbers(store: Store): number[] {
  return store.disk.revisions.map((each) => each.version.number);
}

test("a new directory is empty, and persisted records survive a restart", async (context) => {
  const directory = join(temporaryDirectory(context), "state");
  const { store } = await open(directory);
  assert.deepEqual(store.disk, { epoch: 0, storageHealth: "empty", damage: [], revisions: [], journal: [] });
  const results = await Promise.all([
    store.persist({ kind: "epoch", epoch: 4 }),
    store.persist({ kind: "revision", revision: revision(1) }),
    store.persist({ kind: "revision", revision: revision(2) }),
    store.persist({ kind: "recovered" }),
    store.persist({ kind: "epoch", epoch: 5 }),
  ]);
  assert.deepEqual(results, [undefined, undefined, undefined, undefined, undefined]);
  await store.close();
  const revisions = [revision(1), revision(2)];
  assert.deepEqual((await reopen(directory)).disk, {
    epoch: 5,
    storageHealth: "intact",
    damage: [],
    revisions,
    journal: [],
  });
});

test("revisions are loaded sorted by version and deduplicated", async (context) => {
  const directory = temporaryDirectory(context);
  const { store } = await open(directory);
  for (const number of [1, 3, 2, 1]) await store.persist({ kind: "revision", revision: revision(number) });
  await store.close();
  assert.deepEqual(revisionNumbers(await reopen(directory)), [1, 2, 3]);
});

test("storage stays empty across restarts until recovered is persisted", async (context) => {
  const directory = temporaryDirectory(context);
  const { store } = await open(directory);
  await store.persist({ kind: "epoch", epoch: 8 });
  await store.persist({ kind: "revision", revision: revision(1) });
  await store.close();
  assert.equal((await reopen(directory)).disk.storageHealth, "empty");
  const { store: secondStore } = await open(directory);
  await secondStore.persist({ kind: "recovered" });
  await secondStore.close();
  assert.equal((await reopen(directory)).disk.storageHealth, "intact");
});

test("the history file is compacted at twice the history limit", async (context) => {
  const directory = temporaryDirectory(context);
  const { store } = await open(directory);
  const write = (number: number) => store.persist({ kind: "revision", revision: revision(number) });
  const lines = () => readFileSync(join(directory, "history"), "utf8").split("\n").length - 2;
  const compactionThreshold = 2 * HISTORY_LIMIT;
  for (let number = 1; number < compactionThreshold; number++) await write(number);
  assert.equal(lines(), compactionThreshold - 1);
  await write(compactionThreshold);
  await write(compactionThreshold + 1); // This write waits for the compaction.
  assert.equal(lines(), HISTORY_LIMIT + 1);
  await store.close();
  const numbers = revisionNumbers(await reopen(directory));
  assert.deepEqual(
    [numbers.length, numbers.at(0), numbers.at(-1)],
    [HISTORY_LIMIT, HISTORY_LIMIT + 2, compactionThreshold + 1],
  );
});

test("a failed compaction loses nothing and does not block writes", async (context) => {
  const directory = temporaryDirectory(context);
  const { store, lines } = await open(directory);
  const compactionThreshold = 2 * HISTORY_LIMIT;
  mkdirSync(join(directory, ".history.new")); // Blocks the temporary file, like a full disk.
  for (let number = 1; number <= compactionThreshold + 1; number++) {
    assert.equal(await store.persist({ kind: "revision", revision: revision(number) }), undefined);
  }
  assert.match((await lines.take()).msg, /will be retried: /);
  await store.close();
  assert.equal(readFileSync(join(directory, "history"), "utf8").split("\n").length - 2, compactionThreshold + 1);
  assert.equal(revisionNumbers(await reopen(directory)).at(-1), compactionThreshold + 1);
});

test("writes beyond the queue limit fail", async (context) => {
  const directory = temporaryDirectory(context);
  const { store } = await open(directory);
  const results = Array.from({ length: 3000 }, (_, epoch) => store.persist({ kind: "epoch", epoch: epoch + 1 }));
  const refused = (await Promise.all(results)).filter((failure) => failure !== undefined);
  assert.ok(refused.length > 0 && refused.every(({ error }) => /the disk is too slow/.test(error)));
  await store.close();
});

test("the incarnation increases with each start, even if the clock went back", async (context) => {
  const directory = temporaryDirectory(context);
  const incarnations: number[] = [];
  for (const wall of [WALL, WALL - 1000, 5]) {
    const { store } = await open(directory, wall);
    incarnations.push(store.incarnation);
    await store.close();
  }
  const [first = 0, second = 0, third = 0] = incarnations;
  assert.ok(first === WALL && first < second && second < third, String(incarnations));
  assert.notEqual(third, WALL + 2, "fixed steps would repeat after a restore from backup");
});

test("the next incarnation is greater than a persisted one", async (context) => {
  const directory = temporaryDirectory(context);
  const { store } = await open(directory, 5);
  assert.equal(await store.persist({ kind: "incarnation", incarnation: WALL }), undefined);
  await store.close();
  const { store: next } = await open(directory, 9);
  await next.close();
  assert.ok(next.incarnation > WALL);
});

test("a failed write returns an error, and later writes succeed", async (context) => {
  const directory = temporaryDirectory(context);
  const { store, lines } = await open(directory);
  // A directory in place of the file simulates a failing disk.
  const path = join(directory, "epoch");
  renameSync(path, `${path}.good`);
  mkdirSync(path);
  assert.match((await store.persist({ kind: "epoch", epoch: 3 }))?.error ?? "", /EISDIR/);
  assert.match((await lines.take()).msg, /cannot write to disk/);
  rmdirSync(path);
  renameSync(`${path}.good`, path);
  assert.equal(await store.persist({ kind: "epoch", epoch: 4 }), undefined);
  await store.close();
  assert.equal((await reopen(directory)).disk.epoch, 4);
});

test("a partial record left by a failed write is truncated before the next one", async (context) => {
  const directory = temporaryDirectory(context);
  const { store } = await open(directory);
  await store.persist({ kind: "revision", revision: revision(1) });
  appendFileSync(join(directory, "history"), '0123 {"half');
  await store.persist({ kind: "revision", revision: revision(2) });
  await store.close();
  assert.deepEqual(revisionNumbers(await reopen(directory)), [1, 2]);
});

test("the record of a retired key survives several restarts", async (context) => {
  const directory = temporaryDirectory(context);
  const { store } = await open(directory);
  await store.persist({ kind: "retired-key", digest: "abc" });
  await store.close();
  await reopen(directory);
  assert.equal((await reopen(directory)).disk.retiredKeyDigest, "abc");
});

test("a removal notice survives several restarts, until it is dropped", async (context) => {
  const directory = temporaryDirectory(context);
  for (const notice of [{ from: "lb2", revision: { generation: 5, epoch: 2, number: 3 } }, undefined]) {
    const { store } = await open(directory);
    await store.persist({ kind: "removal-notice", notice });
    await store.close();
    await reopen(directory);
    assert.deepEqual((await reopen(directory)).disk.removalNotice, notice);
  }
});
