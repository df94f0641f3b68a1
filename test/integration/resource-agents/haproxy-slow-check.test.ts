import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { AgentCall } from "../../../src/agents/builtin/agent.js";
import { BuiltInAgents } from "../../../src/agents/builtin/built-in-agents.js";
import { exitReason } from "../../../src/daemon/executor/exit-reason.js";
import { holdTimeout } from "../../hold-timeout.js";
import { eventually, lineWritten } from "../../lab/support/eventually.js";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";

const TIMEOUT_MS = 100_000;
/** The time before HAProxy starts. Without it, one of the agent's own timers would have the length of the timeout. */
const ELAPSED_MS = 100;
/** The agent ends HAProxy a second early, so that it can still give a reason. */
const PROGRAM_TIMEOUT_MS = TIMEOUT_MS - ELAPSED_MS - 1000;

test("the readiness test of an HAProxy that waits for a name server gives a reason", async (context) => {
  // The program's timeout depends on the remaining time, which is exact only if the test moves the clock.
  let now = 0;
  context.mock.method(performance, "now", () => now);
  const expireProgram = holdTimeout(context, PROGRAM_TIMEOUT_MS);
  const expireAction = holdTimeout(context, TIMEOUT_MS);
  const agents = new BuiltInAgents();
  context.after(() => agents.close());
  const check = async (instance: string, output: string) => {
    const directory = temporaryDirectory(context);
    const binary = join(directory, "haproxy");
    writeFileSync(binary, `#!/bin/sh\necho '${output}' >&2\necho >"$0.ready"\nexec sleep 600\n`, { mode: 0o755 });
    const environment = {
      HA_RSCTMP: directory,
      OCF_RESOURCE_INSTANCE: instance,
      OCF_RESKEY_binary: binary,
      OCF_RESKEY_conf: binary,
    };
    const running = agents.run({ type: "haproxy", action: "ready", environment, timeoutMs: TIMEOUT_MS, host: {} });
    now += ELAPSED_MS;
    await lineWritten(`${binary}.ready`);
    await expireProgram();
    const result = await running;
    return `${result.kind}: ${exitReason(result, TIMEOUT_MS)}`;
  };
  assert.match(await check("one", "[ALERT] (1) : could not resolve a"), /^exited: .*could not resolve a$/);

  const reasons = context.mock.method(AgentCall.prototype, "setExitReason").mock;
  const silent = check("two", "");
  await eventually("the agent has a reason", () => assert.ok(reasons.callCount() > 0));
  await expireAction();
  assert.match(await silent, /^timed-out: .*names of its servers resolve$/);
});
