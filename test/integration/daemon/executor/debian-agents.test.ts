/** Runs Debian's OCF agents with the real executor. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import type { AgentName } from "../../../../src/core/cib/configuration.js";
import { setUpTracing, waitForTrace } from "../../../unit/daemon/executor/tracing.js";

const IPADDR2: AgentName = { class: "ocf", provider: "heartbeat", type: "IPaddr2" };
const skip = existsSync("/usr/lib/ocf/resource.d/heartbeat/IPaddr2")
  ? false
  : "the package resource-agents is not installed";

test("tracing a Debian agent records its shell commands and preserves its exit reason", { skip }, async (context) => {
  const { run, traces } = setUpTracing(context);
  const params = { ip: "no address", passwd: "secret" };
  const plain = await run(IPADDR2, { params, trace: undefined as never });
  const traced = await run(IPADDR2, { params });
  assert.deepEqual([traced.rc, traced.exitReason], [plain.rc, plain.exitReason]);
  const text = await waitForTrace(traces, "vip.start.", /^\+ exit \d+$/m);
  assert.doesNotMatch(text, /secret/);
});

test("ocf:heartbeat:Dummy starts, is monitored and stops", { skip }, async (context) => {
  const { run } = setUpTracing(context);
  const codes: number[] = [];
  for (const operation of ["monitor", "start", "monitor", "stop", "monitor"]) {
    codes.push((await run({ ...IPADDR2, type: "Dummy" }, { operation })).rc);
  }
  assert.deepEqual(codes, [7, 0, 0, 0, 7]);
});
