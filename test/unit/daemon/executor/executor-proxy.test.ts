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
  const executor: ExecutorProxy = Reflect.construct(ExecutorProxy, [
    {},
    {},
    () => undefined,
    logLines().logger,
    assert.ifError,
  ]);
  const [monitor, stop] = await Promise.all([
    executor.runOperation(1, operationOf("web", "monitor")),
    executor.runOperation(2, operationOf("db", "stop")),
  ]);
  assert.deepEqual([monitor.rc, stop.rc], [1, 0]);
});

test("a withdrawn start never reaches an executor that recovers, but a stop does", async (context) => {
  const recovery = Promise.withResolvers<void>();
  const received: string[] = [];
  const call = async (_method: string, { operation }: OperationRun) => {
    received.push(operation);
    return { rc: 0 };
  };
  const prototype = RestartingWorker.prototype as unknown as { spawn(): object };
  context.mock.method(prototype, "spawn", () => ({ call, wasHeardSince: () => false, ping: () => recovery.promise }));
  const executor: ExecutorProxy = Reflect.construct(ExecutorProxy, [{}, {}, () => undefined, logLines().logger]);
  const results = ["start", "stop"].map((operation, id) => executor.runOperation(id, operationOf("web", operation)));
  for (const correlationId of [0, 1])
    executor.effects["withdraw-operation"]({ kind: "withdraw-operation", correlationId });
  recovery.resolve();
  await Promise.all(results);
  assert.deepEqual(received, ["stop"]);
});
