// Tags: fast
/** The `notify` agent's states, arguments and users. */
import assert from "node:assert/strict";
import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { AgentUnderTest, type Params } from "../../unit/resource-agents/agent-under-test.js";

const skip = process.getuid?.() === 0 ? false : "needs root";
let agent: AgentUnderTest;
let script: string;
let log: string;

beforeEach(() => {
  agent = new AgentUnderTest("notify", {
    master_user: "root",
    backup_user: "root",
    fault_user: "root",
    any_user: "root",
  });
  script = join(agent.directory, "script");
  log = join(agent.directory, "log");
  writeFileSync(script, `#!/bin/sh\necho "$*" >>${log}\nexit 1\n`, { mode: 0o755 });
});
afterEach(() => agent.dispose());

async function exitCodes(actions: string, params: Params): Promise<readonly number[]> {
  const codes = [];
  for (const action of actions.split(" ")) codes.push((await agent.run(action, params)).rc);
  return codes;
}

const logLines = () => readFileSync(log, "utf8").trimEnd().split("\n");

test("each change of state is reported once, with keepalived's arguments", async () => {
  const params = { any: `${script} first`, subject: "INSTANCE VI", priority: "110" };
  const codes = await exitCodes("monitor start start promote monitor demote monitor stop stop", params);
  assert.deepEqual(codes, [7, 0, 0, 0, 8, 0, 0, 0, 0]);
  assert.deepEqual(
    logLines(),
    ["BACKUP", "MASTER", "BACKUP", "STOP"].map((state) => `first INSTANCE VI ${state} 110`),
  );
});

test("a recurring monitor leaves a promoted instance in the state MASTER", async () => {
  assert.deepEqual(
    await exitCodes("start promote monitor", { any: script, subject: "VI", priority: "1", CRM_meta_interval: "2000" }),
    [0, 0, 8],
  );
  assert.deepEqual(logLines(), ["VI BACKUP 1", "VI MASTER 1"]);
});

/** Returns a command that ends only after five seconds, and then writes to the log. */
const slowCommand = () => `sleep 5; ${script} done`;

test("the scheduler can set how long a promotion waits for its command", async () => {
  assert.deepEqual(await exitCodes("start promote", { master: slowCommand(), CRM_meta_script_wait: "1" }), [0, 0]);
  assert.equal(existsSync(log), false);
});

test("a stop does not wait for its command until it times out", async () => {
  const params = { stop: slowCommand(), stop_user: "root", CRM_meta_timeout: "3000" };
  assert.deepEqual(await exitCodes("start stop", params), [0, 0]);
  assert.equal(existsSync(log), false);
});

test("a failing check or a missing interface turns BACKUP into FAULT", async () => {
  const params = { backup: `${script} backup`, fault: `${script} fault`, checks: "up=1", CRM_meta_interval: "2000" };
  const setCheck = (value: number) =>
    writeFileSync(join(agent.directory, "state", "check-up.answers"), `${value} 0 up\n`);
  await agent.run("start", params);
  for (const value of [1, 0, 0, 1]) {
    setCheck(value);
    await agent.run("monitor", params);
  }
  await agent.run("monitor", { ...params, checks: "link:missing0" });
  assert.deepEqual(logLines(), ["backup", "fault", "backup", "fault"]);
});

test("a command runs as the first user that exists", { skip }, async () => {
  chmodSync(agent.directory, 0o1777);
  await agent.run("start", { backup: `id -un >${log}`, backup_user: "no-such-user nobody root" });
  assert.deepEqual(logLines(), ["nobody"]);
});

test("a command without a user does not run as root", { skip }, async () => {
  chmodSync(agent.directory, 0o1777);
  await exitCodes("start stop", { stop: `id -un >${log}` });
  assert.match(logLines().join(), /^(quorate-alert|nobody)$/);
});

test("a script that another user can modify is not run as root", { skip }, async () => {
  chmodSync(script, 0o777);
  assert.deepEqual(
    await exitCodes("start monitor promote monitor", { backup: script, master: `sh ${script}` }),
    [0, 190, 0, 191],
  );
  assert.equal(existsSync(log), false);
});
