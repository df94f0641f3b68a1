/** The notify alert agent's choice of command and arguments for each event. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { runAgent } from "../../../src/agents/agent-process.js";
import { alertVariables, testAlertRuns } from "../../../src/core/alerts/alert-runs.js";
import { EMPTY_CONFIGURATION, type Values } from "../../../src/core/cib/configuration.js";

const AGENT = join(fileURLToPath(new URL("../../../../", import.meta.url)), "alert-agents", "notify");
const COMMANDS = { service: "vip", master: "echo up 'a b'", backup: "echo down", fault: "exit 3", any: "echo any" };

async function run(event: Values): Promise<readonly [number, string]> {
  const alert = { kind: "resource", node: "lb1", rsc: "vip", task: "start", rc: "0", target_rc: "0", ...event };
  const environment = { PATH: "/usr/bin:/bin", ...COMMANDS, ...alertVariables(alert) };
  const result = await runAgent({ path: AGENT, args: [], environment, input: "", timeoutMs: 20_000 });
  assert.ok(result.kind === "exited");
  return [result.rc, result.stdout];
}

test("runs the command for the state, then the `any` command", async () => {
  assert.deepEqual(await run({}), [0, "up a b\nany INSTANCE vip MASTER\n"]);
  assert.deepEqual(await run({ task: "stop" }), [0, "down\nany INSTANCE vip BACKUP\n"]);
  assert.deepEqual(await run({ task: "monitor", rc: "7" }), [3, "any INSTANCE vip FAULT\n"]);
});

test("ignores other resources, node events and the address probe", async () => {
  assert.deepEqual(await run({ rsc: "web" }), [0, ""]);
  assert.deepEqual(await run({ task: "address-probe", rc: "1" }), [0, ""]);
  assert.deepEqual(await run({ kind: "node", desc: "lost" }), [0, ""]);
});

test("a test alert checks the commands, and runs none", async () => {
  const cases = { "echo up": 0, "A=b echo up": 0, "/no/such up": 1, "/etc/passwd": 1, "no-such": 1, "echo 'up": 1 };
  for (const [master, rc] of Object.entries(cases)) {
    const alert = { id: "notify", path: AGENT, attributes: { service: "vip", master }, meta: {}, recipients: [] };
    const [alertRun] = testAlertRuns([alert], "lb1", {
      cluster: "web",
      configuration: EMPTY_CONFIGURATION,
      time: 0,
      once: true,
      version: "1",
      sequence: 0,
    });
    const environment = { PATH: "/usr/bin:/bin", ...alertRun?.environment };
    const result = await runAgent({ path: AGENT, args: [], environment, input: "", timeoutMs: 20_000 });
    assert.ok(result.kind === "exited");
    assert.deepEqual([result.rc, result.stdout], [rc, ""], master);
  }
});
