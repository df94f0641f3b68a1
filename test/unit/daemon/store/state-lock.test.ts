import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { findLockHolder, lockStateDirectory } from "../../../../src/daemon/store/state-lock.js";
import { processStartTime } from "../../../../src/linux/process-start-time.js";
import { temporaryDirectory } from "../temporary-directory.js";

const lockBriefly = (directory: string) => lockStateDirectory(directory)[Symbol.dispose]();

/** Starts a process, and returns the record that a daemon of 0.8.0 with its pid would write. */
function startProcess(context: TestContext) {
  const child = spawn("sleep", ["1000"]);
  context.after(() => child.kill());
  const pid = child.pid ?? 0;
  const bootId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  return { child, record: { pid, startTime: processStartTime(pid), bootId } };
}

test("a second daemon is refused with the pid of the first, also without a record", (context) => {
  const directory = temporaryDirectory(context);
  using _lock = lockStateDirectory(directory);
  const inUse = new RegExp(`in use by process ${process.pid}\\b`);
  assert.throws(() => lockBriefly(directory), inUse);
  writeFileSync(join(directory, "lock"), "");
  assert.throws(() => lockBriefly(directory), inUse);
});

test("a child process does not keep the lock", (context) => {
  const directory = temporaryDirectory(context);
  const lock = lockStateDirectory(directory);
  startProcess(context);
  lock[Symbol.dispose]();
  assert.doesNotThrow(() => lockBriefly(directory));
});

test("a daemon of 0.8.0 is found by its file or its link, while it runs", async (context) => {
  const directory = temporaryDirectory(context);
  const path = join(directory, "lock");
  const { child, record } = startProcess(context);
  const inUse = new RegExp(`in use by process ${child.pid}\\b`);
  writeFileSync(path, JSON.stringify(record));
  assert.throws(() => lockBriefly(directory), inUse);
  rmSync(path);
  symlinkSync(Object.values(record).join(" "), path);
  assert.throws(() => lockBriefly(directory), inUse);
  child.kill("SIGKILL");
  await once(child, "exit");
  assert.equal(findLockHolder(directory), undefined);
  assert.doesNotThrow(() => lockBriefly(directory));
});

test("stale and unparsable records are replaced by one that 0.8.0 reads", (context) => {
  const directory = temporaryDirectory(context);
  const path = join(directory, "lock");
  const { record } = startProcess(context);
  const stale = [
    { ...record, startTime: "1" },
    { ...record, bootId: "before" },
  ];
  for (const text of [...stale.map((each) => JSON.stringify(each)), "", "{}", "x".repeat(200)]) {
    writeFileSync(path, text);
    assert.equal(findLockHolder(directory), undefined);
    lockBriefly(directory);
    const own = { ...record, pid: process.pid, startTime: processStartTime(process.pid) };
    assert.deepEqual(JSON.parse(readFileSync(path, "utf8")), own);
  }
});

test("an unreadable lock prevents the start", (context) => {
  const directory = temporaryDirectory(context);
  mkdirSync(join(directory, "lock"));
  assert.throws(() => lockBriefly(directory), /cannot read .*lock .*check that no quorated is running, then remove it/);
});
