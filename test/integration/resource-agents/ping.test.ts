/** The `ping` agent, with loopback hosts only. test/lab/agents/ping-cluster.test.ts covers its use in a cluster. */
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { AgentUnderTest } from "../../unit/resource-agents/agent-under-test.js";

/** In the reserved network 240.0.0.0/4, so never reachable. */
const UNREACHABLE = "240.0.0.1";
const skip = process.getuid?.() === 0 ? false : "needs root";

let ping: AgentUnderTest;
let updaterLog: string;

/** Installs a fake `attrd_updater` that logs its arguments. */
beforeEach(() => {
  ping = new AgentUnderTest("ping", {
    host_list: `127.0.0.1, ${UNREACHABLE} 127.0.0.2`,
    multiplier: "100",
    timeout: "200ms",
  });
  const tools = join(ping.directory, "tools");
  updaterLog = join(ping.directory, "attrd_updater.log");
  mkdirSync(tools);
  writeFileSync(join(tools, "attrd_updater"), `#!/bin/sh\necho "$*" >>"${updaterLog}"\n`);
  chmodSync(join(tools, "attrd_updater"), 0o755);
  const baseEnvironment = ping.environment.bind(ping);
  ping.environment = (params) => ({
    ...baseEnvironment(params),
    PATH: `${tools}:${process.env.PATH}`,
    QUORATE_SOCKET: "yes",
  });
});
afterEach(() => ping.dispose());

test("publishes the number of reachable hosts, and deletes the attribute on stop", { skip }, async () => {
  assert.equal((await ping.run("monitor")).rc, 7);
  for (const action of ["start", "monitor", "stop"]) assert.equal((await ping.run(action)).rc, 0, action);
  assert.equal((await ping.run("monitor")).rc, 7);
  assert.deepEqual(readFileSync(updaterLog, "utf8").trim().split("\n"), [
    "--name pingd --update-both 200 --delay 0ms",
    "--name pingd --update-both 200 --delay 5000ms",
    "--name pingd --delete",
  ]);
});

test("stop deletes the attribute that start set, even if the name parameter has changed", { skip }, async () => {
  await ping.run("start", { name: "reach" });
  await ping.run("stop", { name: "other" });
  assert.match(readFileSync(updaterLog, "utf8"), /--name reach --delete\n$/);
});

test("unreachable hosts fail the monitor only if failure_score is set", { skip }, async () => {
  const host_list = UNREACHABLE;
  await ping.run("start", { host_list });
  assert.equal((await ping.run("monitor", { host_list, attempts: "1" })).rc, 0);
  const { rc, reason } = await ping.run("monitor", { host_list, attempts: "1", failure_score: "1" });
  assert.equal(rc, 1);
  assert.match(reason, /pingd=0 is below failure_score=1: 0 of 1 hosts answer: no reply from 240.0.0.1/);
});
