import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type TestContext, test } from "node:test";
import { AgentCall } from "../../../../src/agents/builtin/agent.js";
import { ProcessGroup } from "../../../../src/agents/builtin/process-group.js";
import { readProcess, sendSignal } from "../../../../src/agents/builtin/processes.js";
import { eventually } from "../../../lab/support/eventually.js";

const call = new AgentCall("process", "stop", {}, new AbortController().signal);

/** Runs `body` as the leader of a process group whose parent never reaps it. Resolves with the leader's pid. */
async function startGroup(context: TestContext, body: string): Promise<number> {
  const script = `if (!fork) { setpgrp; ${body}; syswrite STDOUT, $$; exit } <STDIN>`;
  const parent = spawn("perl", ["-e", script]);
  const leader = Number(String(await once(parent.stdout, "data")));
  context.after(() => {
    sendSignal(-leader, "SIGKILL");
    parent.kill();
  });
  await eventually("the leader has exited", () => assert.equal(readProcess(leader), undefined));
  return leader;
}

test("a group of zombies is gone", async (context) => {
  const leader = await startGroup(context, "");
  assert.ok(sendSignal(-leader, 0));
  assert.equal(await new ProcessGroup(leader).isAlive(), false);
});

test("an orphan keeps its group alive, even if its name imitates a zombie", async (context) => {
  const orphan = 'pipe my $in, my $out; if (!fork) { $0 = "a) Z 1 1\\nb) Z"; close $out; sleep 1000; exit }';
  const leader = await startGroup(context, `${orphan} close $out; <$in>`);
  assert.equal(await new ProcessGroup(leader, ({ name }) => name === "other").isAlive(), false);
  const group = new ProcessGroup(leader);
  assert.equal(await group.isAlive(), true);
  await group.kill(call);
  assert.equal(await group.isAlive(), false);
});
