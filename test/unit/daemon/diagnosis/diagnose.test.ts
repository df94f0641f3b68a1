/** Logs and journals are the input of the user whose program writes them. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, linkSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { CheckedPrograms } from "../../../../src/daemon/diagnosis/checked-programs.js";
import { diagnose, findApacheLog } from "../../../../src/daemon/diagnosis/diagnose.js";
import { describeFullFileSystems } from "../../../../src/daemon/diagnosis/file-systems.js";
import { senderMatches } from "../../../../src/daemon/diagnosis/haproxy.js";
import { findMissingPrerequisites, parseUnitProperties } from "../../../../src/daemon/diagnosis/unit-properties.js";
import {
  formatEntries,
  parseJournal,
  selectError,
  selectIncident,
  selectKeyEntries,
} from "../../../../src/daemon/diagnosis/units.js";
import { temporaryDirectory } from "../temporary-directory.js";

async function readLog(directory: string, name: string): Promise<readonly string[]> {
  const agent = { class: "ocf", provider: "quorate", type: "process" } as const;
  const params = { logfile: join(directory, name) };
  const subject = { resource: "app", agent, params, checkTarget: undefined, secrets: ["open sesame"] };
  const excerpts = await diagnose(subject, directory, new CheckedPrograms(directory));
  return excerpts[0]?.lines ?? [];
}

test("a log is bounded, and loses its escape sequences and secrets", async (context) => {
  const directory = temporaryDirectory(context);
  const end = [
    `${"x".repeat(292)}open sesame${"x".repeat(999)}`,
    "\u001b[31mred\u001b]0;title\u0007\r\u202eend",
    "db://me:hunter2@db password='a b'",
  ];
  writeFileSync(join(directory, "log"), "old\n".repeat(100_000) + end.join("\n"));
  const lines = await readLog(directory, "log");
  assert.equal(lines.length, 12);
  assert.deepEqual(lines.slice(-3), [`${"x".repeat(292)}******x…`, "red end", "db://me:******@db password=******"]);
});

test("links and FIFOs that another user can have planted are not read", async (context) => {
  const directory = temporaryDirectory(context);
  chmodSync(directory, 0o777);
  writeFileSync(join(directory, "key"), "private\n");
  symlinkSync("key", join(directory, "symbolic"));
  linkSync(join(directory, "key"), join(directory, "hard"));
  execFileSync("mkfifo", [join(directory, "fifo")]);
  assert.match((await readLog(directory, "symbolic")).join(), /^cannot be read: .*symbolic link/);
  assert.match((await readLog(directory, "hard")).join(), /^cannot be read: .*hard links/);
  assert.match((await readLog(directory, "fifo")).join(), /^cannot be read: .*not a regular file/);
});

test("Apache's log is that of the distribution's package", (context) => {
  const root = temporaryDirectory(context);
  assert.equal(findApacheLog(root), "/var/log/apache2/error.log");
  mkdirSync(join(root, "etc/httpd/conf"), { recursive: true });
  writeFileSync(join(root, "etc/httpd/conf/httpd.conf"), "");
  assert.equal(findApacheLog(root), "/var/log/httpd/error_log");
});

const fromProgram = (MESSAGE: unknown, run = "b") => ({ MESSAGE, _PID: "99", _SYSTEMD_INVOCATION_ID: run });
const exit = (EXIT_CODE: string) => ({ MESSAGE: "Main process failed", _PID: "1", INVOCATION_ID: "b", EXIT_CODE });
const journal = (...entries: object[]) =>
  parseJournal(`${entries.map((each) => JSON.stringify(each)).join("\n")}\n{"cut`);

test("a unit's error is the first of its latest run, even before a long stack trace", () => {
  const trace = Array.from({ length: 20 }, (_, index) => fromProgram(`  at fail${index}`));
  const error = fromProgram([...Buffer.from("error in line 14")]);
  const entries = journal(
    fromProgram("old error", "a"),
    fromProgram(null),
    error,
    ...trace,
    fromProgram("fatal"),
    exit("exited"),
  );
  assert.equal(selectError(entries), "error in line 14");
  assert.equal(formatEntries(entries).length, 12);
  assert.match(formatEntries(entries)[0] ?? "", /error in line 14$/);
});

test("the last words of a killed program are not its error", () => {
  assert.equal(selectError(journal(fromProgram("GET /"), exit("killed"))), undefined);
});

test("the key entries are those of the run that failed, although its successor has logged more", () => {
  const successor = Array.from({ length: 20 }, (_, index) => fromProgram(`loaded ${index}`, "c"));
  const entries = journal(fromProgram("hello"), fromProgram("out of memory"), exit("dumped"), ...successor);
  assert.deepEqual(
    selectKeyEntries(entries).map(({ message }) => message),
    ["out of memory", "Main process failed", "loaded 19"],
  );
  assert.match(formatEntries(entries).join(), /out of memory.*Main process failed/);
});

test("an excerpt leaves out earlier incidents", () => {
  const logged = (seconds: number, message: string, run: string) => ({
    ...fromProgram(message, run),
    __REALTIME_TIMESTAMP: seconds * 1e6,
  });
  const entries = journal(
    logged(0, "old", "a"),
    logged(20, "started", "b"),
    logged(80, "crashed", "b"),
    logged(81, "restarted", "c"),
  );
  const selected = (failedAt?: number) => selectIncident(entries, failedAt).map(({ message }) => message);
  assert.deepEqual(selected(80_500), ["started", "crashed", "restarted"]);
  assert.deepEqual(selected(), ["crashed", "restarted"]);
});

test("what a unit lacks is named, unless it is optional", async () => {
  const output = [
    "EnvironmentFiles=/etc/passwd (ignore_errors=no)",
    "EnvironmentFiles=/absent/env (ignore_errors=no)",
    "EnvironmentFiles=/absent/optional (ignore_errors=yes)",
    "EnvironmentFiles=/etc/passw* (ignore_errors=no)",
    "EnvironmentFiles=/absent/*.env (ignore_errors=no)",
    "WorkingDirectory=/absent",
    "User=absent-user",
    "Group=root",
  ];
  assert.deepEqual(await findMissingPrerequisites(parseUnitProperties(output.join("\n"))), [
    "EnvironmentFile=/absent/env: No such file or directory",
    "EnvironmentFile=/absent/*.env: No such file or directory",
    "WorkingDirectory=/absent: No such file or directory",
    "User=absent-user: the account cannot be found",
  ]);
});

test("a file system can run out of space or of inodes", () => {
  assert.deepEqual(describeFullFileSystems("Use% IUse% Mounted on\n 10%    1% /\n100%     - /a b\n  5%  100% /var\n"), [
    "/a b uses 100% of its space",
    "/var uses 100% of its inodes",
  ]);
});

test("HAProxy's journal entries are selected by its executable and users, which no other user can take", async (context) => {
  const link = join(temporaryDirectory(context), "proxy");
  symlinkSync(process.execPath, link);
  const matches = (await senderMatches(link, "userlist all\n user bin password x\nglobal\n user nobody\n")) ?? [];
  assert.equal(matches[0], `_EXE=${process.execPath}`);
  assert.deepEqual(
    matches.filter((match) => !match.startsWith("_EXE=")),
    ["_UID=0", "_UID=65534"],
  );
});
