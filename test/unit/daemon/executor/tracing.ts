import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import type { AgentName } from "../../../../src/core/cib/configuration.js";
import type { OperationRun } from "../../../../src/core/protocol/host-io.js";
import { Executor } from "../../../../src/daemon/executor/executor.js";
import { eventually } from "../../../lab/support/eventually.js";
import { Inbox } from "../inbox.js";
import { temporaryDirectory } from "../temporary-directory.js";
import { NO_CALLBACKS, testPaths } from "./executor-fixture.js";

/** Creates an executor whose `run` traces each operation. `traces` is the directory of the trace files. */
export function setUpTracing(context: TestContext) {
  const directory = temporaryDirectory(context);
  const warnings = new Inbox<string>();
  const subject = new Executor(testPaths(directory), { ...NO_CALLBACKS, warn: warnings.put });
  context.after(() => subject.close());
  const run = (agent: AgentName, change: Partial<OperationRun> = {}) => {
    const common = { resource: "vip", agent, operation: "start", interval: 0, timeoutMs: 20_000, params: {} };
    return subject.runOperation({ ...common, trace: {}, ...change });
  };
  return { run, warnings, traces: join(directory, "state", "trace", "vip") };
}

/** Waits for a trace whose file name starts with `name`, and returns the newest one. */
export async function waitForTrace(directory: string, name: string): Promise<string> {
  const listTraces = () =>
    (existsSync(directory) ? readdirSync(directory) : []).filter((file) => file.startsWith(name)).sort();
  await eventually("a trace is written", () =>
    assert.ok(listTraces().some((file) => readFileSync(join(directory, file), "utf8") !== "")),
  );
  return readFileSync(join(directory, listTraces().at(-1) ?? ""), "utf8");
}
