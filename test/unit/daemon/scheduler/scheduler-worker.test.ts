/** The scheduler thread runs jobs and contains every kind of failure. */
import assert from "node:assert/strict";
import { test } from "node:test";
import pino from "pino";
import { EMPTY_CONFIGURATION, type Primitive } from "../../../../src/core/cib/configuration.js";
import type { NodeStatus } from "../../../../src/core/cib/status.js";
import { runSchedulerJob, type SchedulerJob } from "../../../../src/core/resources/planner/scheduler-job.js";
import { SchedulerWorker } from "../../../../src/daemon/scheduler/scheduler-worker.js";

const NODES = ["lb1", "lb2", "lb3"];

function job(resources: number): SchedulerJob {
  const agent = { class: "ocf", provider: "heartbeat", type: "Dummy" } as const;
  const primitives = Array.from({ length: resources }, (_, index): Primitive => {
    return { kind: "primitive", id: `rsc${index}`, agent, params: [], meta: [], operations: [] };
  });
  const row: NodeStatus = { state: "member", incarnation: 1, epoch: 1, attributes: {}, operations: {} };
  return {
    kind: "decide",
    input: {
      configuration: { ...EMPTY_CONFIGURATION, resources: primitives },
      status: { nodes: Object.fromEntries(NODES.map((node) => [node, row])), fencing: [], oneShotRequests: [] },
      nodeIds: Object.fromEntries(NODES.map((node, index) => [node, index + 1])),
      quorate: true,
      dc: "lb1",
      now: 1_800_000_000_000,
    },
  };
}

const logger = pino({ level: "silent" });

test("jobs complete in order, also after an exception", async (t) => {
  const worker = new SchedulerWorker(logger);
  t.after(() => worker.close());
  const [first, failed, last] = await Promise.all([3, 10_001, 4].map((size) => worker.submit(job(size))));
  assert.deepEqual(first, runSchedulerJob(job(3)));
  assert.deepEqual(failed, { kind: "failed", error: "too many resource instances: 10001, and the limit is 10000" });
  assert.deepEqual(last, runSchedulerJob(job(4)));
});

for (const [name, fault, error] of [
  ["hangs", "for (;;);", /timed out/],
  // Node.js cannot terminate an optimized loop that calls only built-in functions. eval runs a script, which it can.
  ["runs out of memory", "for (let list; ; ) list = [list, new Array(1000).fill(1), eval('0')];", /memory/],
  ["exits", "process.exit(3);", /exited with code 3/],
] as const) {
  test(`a thread that ${name} fails one job and is replaced`, async (t) => {
    t.mock.timers.enable({ apis: ["setTimeout"] });
    const source = `import { parentPort } from "node:worker_threads";
      import { DeltaDecoder } from "${new URL("../../../../src/daemon/workers/delta.js", import.meta.url)}";
      const jobs = new DeltaDecoder();
      parentPort.on("message", (delta) => {
        const { input } = jobs.decode(delta);
        if (input.configuration.resources.length === 1) { ${fault} }
        parentPort.postMessage({ result: { kind: "move-checked" } });
      });`;
    const script = new URL(`data:text/javascript,${encodeURIComponent(source)}`);
    const worker = new SchedulerWorker(logger, { script, heapMiB: 32 });
    const keepAlive = setInterval(() => undefined, 1000);
    t.after(() => worker.close().then(() => clearInterval(keepAlive)));
    await worker.submit(job(0));
    const bad = worker.submit(job(1));
    const good = worker.submit(job(0));
    if (name === "hangs") t.mock.timers.tick(30_000);
    assert.match(JSON.stringify(await bad), error);
    assert.deepEqual(await good, { kind: "move-checked" });
  });
}
