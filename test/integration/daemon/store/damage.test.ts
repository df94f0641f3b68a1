// Tags: safety
/** Damages each file of the state directory in each way, and checks the loaded state and the reported damage. */

import assert from "node:assert/strict";
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { formatVersion, type Revision, type RevisionVersion } from "../../../../src/core/cib/revisions/revision.js";
import { formatLine } from "../../../../src/daemon/store/checksummed-line.js";
import { Store } from "../../../../src/daemon/store/store.js";
import { revision as revisionCodec } from "../../../../src/wire/codecs/revision.js";
import { logLines } from "../../../unit/daemon/log-lines.js";
import { temporaryDirectory } from "../../../unit/daemon/temporary-directory.js";

const WALL = 1_795_000_000_000;
const OWNER = { cluster: "web", node: "lb1" };

function revision(version: RevisionVersion): Revision {
  return { version, author: "root", time: WALL, comment: "", configuration: EMPTY_CONFIGURATION };
}

async function open(directory: string, owner = OWNER): Promise<Store> {
  return Store.open(directory, owner, logLines().logger, 5);
}

/** Writes epoch 12 and revisions 1.1 and 10.1. `older` gets a copy taken at epoch 7, with revision 1.1 only. */
async function writeState(directory: string, older: string, owner = OWNER): Promise<void> {
  const store = await Store.open(directory, owner, logLines().logger, WALL);
  await store.persist({ kind: "epoch", epoch: 7 });
  await store.persist({ kind: "revision", revision: revision({ epoch: 1, number: 1 }) });
  await store.persist({ kind: "recovered" });
  await store.persist({ kind: "epoch", epoch: 7 });
  cpSync(directory, older, { recursive: true });
  await store.persist({ kind: "revision", revision: revision({ epoch: 10, number: 1 }) });
  await store.persist({ kind: "epoch", epoch: 12 });
  await store.close();
}

interface DamageTarget {
  readonly path: string;
  readonly older: string;
  readonly foreign: string;
}

const DAMAGES: Readonly<Record<string, (target: DamageTarget) => void>> = {
  "end truncated": ({ path }) => truncateSync(path, readFileSync(path).length - 9),
  "a bit flipped": ({ path }) => flipBit(path, 0.495),
  "a bit flipped near the end": ({ path }) => flipBit(path, 0.999),
  emptied: ({ path }) => truncateSync(path, 0),
  missing: ({ path }) => rmSync(path),
  "a directory in its place": ({ path }) => {
    rmSync(path);
    mkdirSync(path);
  },
  unreadable: ({ path }) => {
    rmSync(path);
    symlinkSync(path, path); // A symlink loop is unreadable even for root.
  },
  "an older copy": ({ path, older }) => cpSync(older, path),
  "from another node": ({ path, foreign }) => cpSync(foreign, path),
  "foreign content": ({ path }) => writeFileSync(path, "no\nfile of ours\u0000\n\n"),
};

function flipBit(path: string, fraction: number): void {
  const bytes = readFileSync(path);
  const at = Math.floor(bytes.length * fraction) - 1;
  bytes[at] = (bytes[at] as number) ^ 1;
  writeFileSync(path, bytes);
}

/** `HEALTH EPOCH REVISIONS: DAMAGE`, or `refused: ERROR`. */
const EXPECTED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  epoch: {
    "end truncated": "damaged 12 1.1 10.1: epoch is damaged",
    "a bit flipped": "damaged 10 1.1 10.1: epoch is damaged",
    "a bit flipped near the end": "damaged 12 1.1 10.1: epoch is damaged",
    emptied: "damaged 10 1.1 10.1: epoch is damaged",
    missing: "damaged 10 1.1 10.1: epoch is missing",
    "a directory in its place": "damaged 10 1.1 10.1: epoch was a directory",
    unreadable: "refused: cannot read epoch",
    // Looks like a power failure between a revision and the update of the epoch file. The history supplies the epoch.
    "an older copy": "intact 10 1.1 10.1:",
    "from another node": "refused: epoch belongs to node lb2",
    "foreign content": "damaged 10 1.1 10.1: epoch is damaged",
  },
  history: {
    "end truncated": "damaged 12 1.1: history ends before revision 10.1, which was stored earlier",
    "a bit flipped": "damaged 12 10.1: history is damaged at byte",
    "a bit flipped near the end": "damaged 12 1.1: history is damaged at byte",
    emptied: "damaged 12 : history has no valid header",
    missing: "damaged 12 : history is missing",
    "a directory in its place": "damaged 12 : history was a directory",
    unreadable: "refused: cannot read history",
    "an older copy": "damaged 12 1.1: history ends before revision 10.1, which was stored earlier",
    "from another node": "refused: history belongs to node lb2",
    "foreign content": "damaged 12 : history has no valid header",
  },
  incarnation: {
    "end truncated": "intact 12 1.1 10.1: incarnation is damaged",
    "a bit flipped": "intact 12 1.1 10.1: incarnation is damaged",
    "a bit flipped near the end": "intact 12 1.1 10.1: incarnation is damaged",
    emptied: "intact 12 1.1 10.1: incarnation is damaged",
    missing: "intact 12 1.1 10.1: incarnation is missing",
    "a directory in its place": "intact 12 1.1 10.1: incarnation was a directory",
    unreadable: "refused: cannot read incarnation",
    "an older copy": "intact 12 1.1 10.1:",
    "from another node": "refused: incarnation belongs to node lb2",
    "foreign content": "intact 12 1.1 10.1: incarnation is damaged",
  },
};

for (const [file, cases] of Object.entries(EXPECTED)) {
  test(`${file}: damage is detected and reported, and the corrupt file is kept`, async (context) => {
    for (const [damage, expected] of Object.entries(cases)) {
      const directory = await createDamagedState(context, file, damage);
      const actual = await describeLoad(directory);
      assert.ok(actual.startsWith(expected), `${file} ${damage}: got ${actual}, expected ${expected}`);
      if (actual.startsWith("damaged")) await assertStaysDamaged(directory, damage);
    }
  });
}

async function createDamagedState(context: TestContext, file: string, damage: string): Promise<string> {
  const [directory, older, foreign] = [0, 1, 2].map(() => temporaryDirectory(context)) as [string, string, string];
  await writeState(directory, older);
  await writeState(foreign, temporaryDirectory(context), { cluster: "web", node: "lb2" });
  DAMAGES[damage]?.({ path: join(directory, file), older: join(older, file), foreign: join(foreign, file) });
  return directory;
}

async function describeLoad(directory: string): Promise<string> {
  try {
    const store = await open(directory);
    await store.close();
    const { storageHealth: health, epoch, revisions, damage = [] } = store.disk;
    const versions = revisions.map(({ version }) => formatVersion(version)).join(" ");
    return `${health} ${epoch} ${versions}: ${damage.map((text) => text.replaceAll(`${directory}/`, "")).join("; ")}`;
  } catch (error) {
    assert.equal((error as Error).name, "StateDirectoryError");
    return `refused: ${(error as Error).message.replaceAll(`${directory}/`, "")}`;
  }
}

/** The health stays `damaged` after the repair, until `recovered` is persisted. */
async function assertStaysDamaged(directory: string, damage: string): Promise<void> {
  const reopened = await open(directory);
  assert.deepEqual([reopened.disk.storageHealth, reopened.disk.damage], ["damaged", []], damage);
  await reopened.persist({ kind: "recovered" });
  await reopened.close();
  assert.match(await describeLoad(directory), /^intact/);
  const kept = readdirSync(directory).filter((name) => name.endsWith(".corrupt"));
  const nothingToKeep = ["missing", "an older copy", "end truncated"].includes(damage);
  assert.ok(kept.length === 1 || nothingToKeep, `${damage}: ${kept.join(" ")}`);
}

test("a missing directory is empty storage, without reported damage", async (context) => {
  assert.equal(await describeLoad(join(temporaryDirectory(context), "never")), "empty 0 : ");
});

test("a directory with only the incarnation file is damaged", async (context) => {
  const directory = temporaryDirectory(context);
  await writeState(directory, temporaryDirectory(context));
  for (const file of ["epoch", "history"]) rmSync(join(directory, file));
  assert.equal(await describeLoad(directory), "damaged 0 : epoch is missing; history is missing");
});

for (const addition of [{ futureField: "x" }, { featureLevel: 1000 }]) {
  test(`a history with ${JSON.stringify(addition)} is refused and left unchanged`, async (t) => {
    const directory = join(temporaryDirectory(t), "state");
    await writeState(directory, `${directory}.older`);
    const path = join(directory, "history");
    const stored = revisionCodec.toWire(revision({ epoch: 12, number: 2 })) as object;
    appendFileSync(path, formatLine({ revision: { ...stored, ...addition } }));
    const before = readFileSync(path);
    await assert.rejects(open(directory), {
      name: "StateFormatError",
      message: /written by a newer version of Quorate/,
    });
    assert.deepEqual(readFileSync(path), before);
  });

  test(`a superseded revision with ${JSON.stringify(addition)} is skipped, and stays in the file`, async (t) => {
    const directory = join(temporaryDirectory(t), "state");
    await writeState(directory, `${directory}.older`);
    const path = join(directory, "history");
    const stored = (number: number) => revisionCodec.toWire(revision({ epoch: 20, number })) as object;
    appendFileSync(path, formatLine({ revision: { ...stored(1), ...addition } }) + formatLine({ revision: stored(2) }));
    const before = readFileSync(path);
    const loaded = await describeLoad(directory);
    assert.match(loaded, /^intact .*20\.2/);
    assert.doesNotMatch(loaded, /20\.1/);
    assert.deepEqual(readFileSync(path), before);
  });
}
