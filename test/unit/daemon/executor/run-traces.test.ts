/** Traces of real agent runs. */
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { AgentName } from "../../../../src/core/cib/configuration.js";
import { MAX_TRACES } from "../../../../src/daemon/executor/run-traces.js";
import { setUpTracing, waitForTrace } from "./tracing.js";

const DUMMY: AgentName = { class: "ocf", provider: "quorate", type: "Dummy" };

test("a trace records the command, environment and result, with secrets masked", async (context) => {
  const { run, traces } = setUpTracing(context);
  await run(DUMMY, { operation: "monitor", interval: 10_000, params: { password: "se/cret", state: "/x/se/cret" } });
  const text = await waitForTrace(traces, "vip.monitor_10s.");
  assert.match(text, /^command: \/.*\/Dummy monitor\nbegan: .*Z\nended: .*Z, exit code 7 \(not running\)\n/);
  assert.match(text, /^OCF_RESKEY_password=\*{6}\nOCF_RESKEY_state=\/x\/\*{6}$/m);
  assert.doesNotMatch(text, /cret/);
  assert.equal(statSync(traces).mode & 0o777, 0o700);
});

test("pruning removes only the oldest traces of the same operation", async (context) => {
  const { run, traces } = setUpTracing(context);
  mkdirSync(traces, { recursive: true });
  const old = Array.from({ length: MAX_TRACES }, (_, n) => `vip.start.20200101T000000.${String(n).padStart(3, "0")}Z`);
  for (const file of [...old, "vip.start.notes", "vip.stop.20200101T000000.000Z"])
    writeFileSync(join(traces, file), "");
  await run(DUMMY, { params: { state: join(traces, "state") } });
  await waitForTrace(traces, "vip.start.2");
  const files = readdirSync(traces);
  assert.deepEqual(
    [old[0], old[1], "vip.start.notes"].map((file) => files.includes(file ?? "")),
    [false, true, true],
  );
  assert.equal(files.filter((file) => file.startsWith("vip.start.2")).length, MAX_TRACES);
  assert.ok(files.includes("vip.stop.20200101T000000.000Z"));
});

test("failure to write a trace is logged and does not fail the operation", async (context) => {
  const { run, warnings } = setUpTracing(context);
  const result = await run(DUMMY, { operation: "monitor", trace: { directory: "/dev/null/x" } });
  assert.equal(result.rc, 7);
  assert.match(await warnings.take(), /^vip: cannot write the trace of monitor: ENOTDIR/);
});
