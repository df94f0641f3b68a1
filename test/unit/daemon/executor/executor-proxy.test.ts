/** The repetition of operations whose worker has died. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { OperationRun } from "../../../../src/core/protocol/host-io.js";
import { ExecutorProxy } from "../../../../src/daemon/executor/executor-proxy.js";
import { RestartingWorker } from "../../../../src/daemon/workers/restarting-worker.js";
import { logLines } from "../log-lines.js";

function operationOf(resource: string, operation: string): OperationRun {
  return { resource, operation, agent: { class: "lsb", type: resource }, interval: 0, timeoutMs: 1000, params: {} };
}

test("a monitor that keeps bringing down the worker does not fail the stop of another resource", async (context) => {
  let monitors = 0;
  // The worker dies in each turn in which it has a monitor.
  async function call(_method: string, { operation }: OperationRun) {
    if (operation === "monitor") monitors++;
    await nextTurn();
    const hasDied = monitors > 0;
    await nextTurn();
    if (operation === "monitor") monitors--;
    if (hasDied) throw new Error("the worker has died");
    return { rc: 0 };
  }
  const prototype = RestartingWorker.prototype as unknown as { spawn(): object };
  context.mock.method(prototype, "spawn", () => ({ call, wasHeardSince: () => true }));
  const executor: ExecutorProxy = Reflect.construct(ExecutorProxy, [{}, {}, logLines().logger, assert.ifError]);
  const [monitor, stop] = await Promise.all([
    executor.runOperation(operationOf("web", "monitor")),
    executor.runOperation(operationOf("db", "stop")),
  ]);
  assert.deepEqual([monitor.rc, stop.rc], [1, 0]);
});
