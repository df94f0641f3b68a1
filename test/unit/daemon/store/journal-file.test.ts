import assert from "node:assert/strict";
import { appendFileSync, existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { KEPT_ENTRIES } from "../../../../src/core/journal/entries.js";
import type { JournalEntry } from "../../../../src/core/journal/entry.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import { JournalFile } from "../../../../src/daemon/store/journal-file.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";

function entry(number: number, epoch = 1): JournalEntry {
  const event = { kind: "quorum", quorate: true, note: publicText`${number} of "3"\nvotes` } as const;
  return { id: { view: { epoch, node: "lb1", incarnation: 1 }, number }, time: number, node: "lb1", event };
}

async function open(path: string, fileBytes?: number) {
  const { logger, lines } = logLines();
  const opened = await JournalFile.open(path, logger, fileBytes === undefined ? {} : { fileBytes });
  return { ...opened, lines };
}

async function reread(path: string): Promise<readonly JournalEntry[]> {
  const { file, entries } = await open(path);
  await file.close();
  return entries;
}

test("appended entries are loaded after a restart, sorted and deduplicated", async (context) => {
  const path = join(temporaryDirectory(context), "journal");
  const { file, entries } = await open(path);
  assert.deepEqual(entries, []);
  await Promise.all([file.append([entry(1, 2)]), file.append([entry(1), entry(2)]), file.append([entry(2)])]);
  await file.close();
  assert.deepEqual(await reread(path), [entry(1), entry(2), entry(1, 2)]);
});

test("a full file is rotated, and the newest entries are kept", async (context) => {
  const path = join(temporaryDirectory(context), "journal");
  const { file } = await open(path, 2000);
  for (let number = 1; number <= 100; number++) await file.append([entry(number)]);
  await file.close();
  for (const part of [path, `${path}.1`]) assert.ok(statSync(part).size <= 2000, part);
  const numbers = (await reread(path)).map(({ id }) => id.number);
  assert.equal(numbers.at(-1), 100);
  assert.ok(numbers.length >= 8, "at least one file's worth of entries is kept");
  assert.deepEqual(
    numbers,
    [...numbers].sort((a, b) => a - b),
  );
});

test("at most KEPT_ENTRIES are loaded", async (context) => {
  const path = join(temporaryDirectory(context), "journal");
  const { file } = await open(path);
  await file.append(Array.from({ length: KEPT_ENTRIES + 10 }, (_, index) => entry(index + 1)));
  await file.close();
  const entries = await reread(path);
  assert.deepEqual([entries.length, entries[0]?.id.number], [KEPT_ENTRIES, 11]);
});

test("a torn last line is truncated before the next append", async (context) => {
  const path = join(temporaryDirectory(context), "journal");
  const { file } = await open(path);
  await file.append([entry(1)]);
  await file.close();
  appendFileSync(path, readFileSync(path, "utf8").slice(0, 40));
  const reopened = await open(path);
  assert.deepEqual(reopened.entries, [entry(1)]);
  await reopened.file.append([entry(2)]);
  await reopened.file.close();
  assert.deepEqual(await reread(path), [entry(1), entry(2)]);
});

test("a corrupt line is skipped, and its offset is logged", async (context) => {
  const path = join(temporaryDirectory(context), "journal");
  const { file } = await open(path);
  await file.append([entry(1), entry(2), entry(3)]);
  await file.close();
  const [first = "", second = "", third = ""] = readFileSync(path, "utf8").split("\n");
  writeFileSync(path, [first, second.replace("quorum", "qu0rum"), third, ""].join("\n"));
  const reopened = await open(path);
  await reopened.file.close();
  assert.deepEqual(reopened.entries, [entry(1), entry(3)]);
  const { msg } = await reopened.lines.take();
  assert.match(msg, new RegExp(`1 damaged line\\(s\\), the first at byte ${first.length + 1}$`));
});

test("a failed append rejects and leaves the file intact", async (context) => {
  const path = join(temporaryDirectory(context), "journal");
  const { file } = await open(path);
  await file.append([entry(1)]);
  await file.close();
  await assert.rejects(file.append([entry(2)]));
  assert.deepEqual(await reread(path), [entry(1)]);
  assert.ok(!existsSync(`${path}.1`));
});
