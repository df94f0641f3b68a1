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

/**
 * Returns the newest trace whose file name starts with `name`, once it matches `expected`. The file is written in the
 * background, so a reader can see a part of it.
 */
export function waitForTrace(directory: string, name: string, expected = /\n$/): Promise<string> {
  return eventually("a trace is written", () => {
    const files = existsSync(directory) ? readdirSync(directory) : [];
    const newest = files.sort().findLast((file) => file.startsWith(name));
    assert.ok(newest, `${directory} has no trace of ${name}`);
    const text = readFileSync(join(directory, newest), "utf8");
    assert.match(text, expected);
    return text;
  });
}
