// Tags: safety
/** All processes of a resource have died unobserved, and an unrelated process group has got the number of theirs. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { sendSignal } from "../../../src/agents/builtin/processes.js";
import { eventually } from "../../lab/support/eventually.js";
import { signalAndWait } from "../../lab/support/signals.js";
import { AgentUnderTest, alive, listChildPids, missing } from "../../unit/resource-agents/agent-under-test.js";

const skip = !existsSync("/proc/self/autogroup") && "the kernel has no autogroups";

/** Starts a session whose leader exits, and whose only member calls itself haproxy. */
async function startStranger(context: TestContext, uid?: number): Promise<{ group: number; member: number }> {
  const script = 'exit if fork; $0 = "haproxy"; syswrite STDOUT, $$; sleep 1000';
  const leader = spawn("perl", ["-e", script], { detached: true, cwd: "/", ...(uid && { uid }) });
  const [[member]] = await Promise.all([once(leader.stdout, "data"), once(leader, "exit")]);
  const group = leader.pid as number;
  context.after(() => sendSignal(-group, "SIGKILL"));
  return { group, member: Number(String(member)) };
}

/** A test cannot choose a pid, so it puts the stranger's into the files in which the agent has saved its own. */
async function reuseGroup(context: TestContext, agent: AgentUnderTest, keys: readonly string[]): Promise<number> {
  const pid = agent.watchedPid();
  const all = [pid, ...listChildPids(pid)];
  process.kill(-pid, "SIGKILL");
  await eventually("the resource has died", () => assert.ok(!all.some(alive)));
  const { group, member } = await startStranger(context);
  for (const file of keys.map((key) => join(agent.directory, "state", `${agent.agent}-web:0.${key}`)))
    writeFileSync(file, readFileSync(file, "utf8").replace(/^\d+/, String(group)));
  return member;
}

async function assertIgnored(agent: AgentUnderTest, stranger: number): Promise<void> {
  assert.deepEqual([(await agent.run("monitor")).rc, (await agent.run("stop")).rc, alive(stranger)], [7, 0, true]);
}

test("process ignores a later group with the same number", { skip }, async (context) => {
  const agent = new AgentUnderTest("process", { command: "sleep 1000" });
  context.after(() => agent.dispose());
  assert.equal((await agent.run("start")).rc, 0);
  await assertIgnored(agent, await reuseGroup(context, agent, ["start"]));
});

test("a server ignores a later group with the same number and name", {
  skip: skip || missing("haproxy"),
}, async (context) => {
  const agent = new AgentUnderTest("haproxy");
  context.after(() => agent.dispose());
  const conf = join(agent.directory, "haproxy.cfg");
  writeFileSync(conf, `global\n  maxconn 10\nfrontend web\n  timeout client 1s\n  bind ${agent.directory}/web.sock\n`);
  const start = async () => assert.equal((await agent.run("start", { conf })).rc, 0);
  await start();
  await assertIgnored(agent, await reuseGroup(context, agent, ["pid", "process"]));

  await start();
  await eventually("there is a worker", () => assert.ok(listChildPids(agent.watchedPid()).length > 0));
  const workers = listChildPids(agent.watchedPid());
  // A suspended worker cannot notice that its main process has gone. It ignores the SIGHUP for an orphaned group.
  await signalAndWait(workers, "SIGSTOP");
  await signalAndWait([agent.watchedPid()], "SIGKILL");
  assert.equal((await agent.run("monitor")).rc, 1, "its own orphans still count");
  assert.equal((await agent.run("stop")).rc, 0);
  assert.deepEqual(workers.filter(alive), []);
});

test("a stale pid file does not lead a server to a user's group", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (context) => {
  const agent = new AgentUnderTest("haproxy");
  context.after(() => agent.dispose());
  const { group, member } = await startStranger(context, 12345);
  mkdirSync(join(agent.directory, "state"));
  writeFileSync(join(agent.directory, "state", "haproxy-web:0.pid"), `${group}\n`);
  await assertIgnored(agent, member);
});
