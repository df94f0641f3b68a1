/** Runs real alert agents that log their environment. */
import assert from "node:assert/strict";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import type { AlertRun } from "../../../../src/core/alerts/alert-runs.js";
import { AlertRunner } from "../../../../src/daemon/executor/alert-runner.js";
import { holdTimeout } from "../../../hold-timeout.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";

const RUN: AlertRun = {
  alert: "a",
  recipient: "x",
  label: "a to recipient 1",
  user: "quorate-alert",
  topic: "test",
  path: "/nowhere/alert",
  timeoutMs: 20_000,
  time: 1500,
  timestampFormat: "%s.%06N",
  environment: {},
};

/** Creates an alert agent that any user can run. */
function createAlertAgent(context: TestContext, text: string): { readonly path: string; readonly log: string } {
  const directory = temporaryDirectory(context);
  const path = join(directory, "alert");
  const log = join(directory, "log");
  writeFileSync(path, `#!/bin/sh\n${text}\n`);
  writeFileSync(log, "");
  chmodSync(directory, 0o755);
  chmodSync(path, 0o755);
  chmodSync(log, 0o666);
  return { path, log };
}

test("alerts for one recipient run in order and get the event's timestamp", async (context) => {
  const { logger, lines } = logLines();
  const { path, log } = createAlertAgent(
    context,
    'sleep "$slow"; echo "$number $CRM_alert_timestamp" >> "$log"; exit "$rc"',
  );
  const runner = new AlertRunner(logger, () => undefined);
  const run = (number: string, slow: string, rc: string) =>
    runner.run({ ...RUN, path, environment: { number, slow, rc, log } });
  run("1", "0.2", "0");
  run("2", "0", "0");
  run("3", "0", "3");
  assert.match((await lines.take()).msg, /^alert a to recipient 1 failed: /);
  assert.equal(readFileSync(log, "utf8"), "1 1.500000\n2 1.500000\n3 1.500000\n");
});

test("a hanging alert agent is killed and does not delay other recipients", async (context) => {
  const { logger, lines } = logLines();
  const { path } = createAlertAgent(context, "sleep 1000 & wait");
  const runner = new AlertRunner(logger, () => undefined);
  const expire = holdTimeout(context, 300);
  runner.run({ ...RUN, path, timeoutMs: 300 });
  runner.run({ ...RUN, recipient: "y", label: "a to recipient 2" });
  assert.match((await lines.take()).msg, /^alert a to recipient 2 failed: .*(ENOENT|No such file)/);
  await expire();
  assert.equal((await lines.take()).msg, "alert a to recipient 1 failed: killed after 300 ms");
});

test("alerts are dropped and counted when the queue overflows", async () => {
  const { logger, lines } = logLines();
  const runner = new AlertRunner(logger, () => undefined);
  for (let number = 0; number < 211; number++) runner.run(RUN);
  const { msg } = await lines.until((line) => line.msg.includes("dropped"));
  assert.equal(msg, "10 alerts were dropped because the alert agents could not keep up");
});

test("the log does not quote an alert's password", async (context) => {
  const { logger, lines } = logLines();
  const { path } = createAlertAgent(context, 'echo "$password is wrong"; exit 1');
  await new AlertRunner(logger, () => undefined).runNow({ ...RUN, path, environment: { password: "hunter2" } });
  assert.equal((await lines.take()).msg, "alert a to recipient 1 failed: exit code 1: ****** is wrong");
});

test("an agent runs as its user, or not at all", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (context) => {
  const { path } = createAlertAgent(context, "id -un; exit 1");
  const runner = new AlertRunner(logLines().logger, () => undefined);
  const errorAs = async (user: string) => (await runner.runNow({ ...RUN, path, user })).error ?? "";
  assert.match(await errorAs(RUN.user), /^exit code 1: (quorate-alert|nobody)$/);
  assert.equal(await errorAs("root"), "exit code 1: root");
  assert.equal(await errorAs("no-such-user"), "user no-such-user does not exist");
});

test("an agent of root gets root's HOME", { skip: process.getuid?.() !== 0 && "needs root" }, async (context) => {
  const { path } = createAlertAgent(context, 'echo "$HOME $USER"; exit 1');
  const runner = new AlertRunner(logLines().logger, () => undefined);
  assert.equal((await runner.runNow({ ...RUN, path, user: "root" })).error, "exit code 1: /root root");
});

test("the log quotes neither a recipient nor the token in it", async (context) => {
  const { logger, lines } = logLines();
  const { path } = createAlertAgent(context, 'echo "$CRM_alert_recipient: no hook XXXXXXXXXXXX"; exit 1');
  const recipient = "https://chat.example/hooks/XXXXXXXXXXXX";
  const run = { ...RUN, path, recipient, environment: { CRM_alert_recipient: recipient } };
  await new AlertRunner(logger, () => undefined).runNow(run);
  const line = await lines.take();
  assert.match(line.msg, /no hook/);
  assert.doesNotMatch(JSON.stringify(line), /XXX/);
});
