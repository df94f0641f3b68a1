import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { NO_REVISION } from "../../../../../src/core/cib/revisions/history.js";
import { createNode, nextDeadline, stepNode } from "../../../../../src/core/node/node.js";
import type { NodeInput } from "../../../../../src/core/protocol/host-io.js";
import { runSchedulerJob } from "../../../../../src/core/resources/planner/scheduler-job.js";

test("a large transition is dispatched over several steps, without waiting for results", () => {
  const agent = { class: "ocf", provider: "quorate", type: "Dummy" } as const;
  const resources = Array.from(
    { length: 100 },
    (_, index) => ({ kind: "primitive", id: `d${index}`, agent, params: [], meta: [], operations: [] }) as const,
  );
  const revision = {
    ...NO_REVISION,
    version: { epoch: 1, number: 1 },
    configuration: { ...EMPTY_CONFIGURATION, resources },
  };
  const membershipConfig = { nodes: { lb1: { id: 1, addresses: ["127.0.0.1"], votes: 1 } }, quorum: DEFAULT_QUORUM };
  const settings = {
    cluster: "web",
    self: "lb1",
    version: "1",
    membership: membershipConfig,
    incarnation: 1,
    tokenMs: 1000,
  };
  const inputs: NodeInput[] = [];
  const batches: { size: number; mono: number }[] = [];
  let mono = 0;
  let step = createNode(settings, { epoch: 1, revisions: [revision] }, { mono, wall: mono });
  while (mono < 5000) {
    for (const effect of step.effects) {
      if (effect.kind === "persist") inputs.push({ kind: "persisted", correlationId: effect.correlationId });
      if (effect.kind === "run-scheduler")
        inputs.push({
          kind: "scheduler-finished",
          correlationId: effect.correlationId,
          result: runSchedulerJob(effect.job),
        });
    }
    const size = step.effects.filter(({ kind }) => kind === "run-operation").length;
    if (size > 0) batches.push({ size, mono });
    if (inputs.length === 0) mono = nextDeadline(step.state);
    step = stepNode(step.state, inputs.shift() ?? { kind: "time" }, { mono, wall: mono });
  }
  assert.deepEqual(
    batches,
    [32, 32, 32, 4].map((size) => ({ size, mono: batches[0]?.mono })),
  );
});
