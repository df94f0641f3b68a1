/** A recurring monitor runs a whole number of intervals after its first run, and runs never overlap. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import {
  executeOperation,
  executionDeadline,
  handleOperationFinished,
  runDueMonitors,
} from "../../../../../src/core/node/executor/operations.js";
import { beginStep, createNode } from "../../../../../src/core/node/node.js";
import { updateProgress } from "../../../../../src/core/node/peers/writer.js";
import { handleInput } from "../../../../../src/core/node/routing.js";
import type { NodeState, StepContext } from "../../../../../src/core/node/subsystems.js";
import type { OperationResult } from "../../../../../src/core/protocol/host-io.js";

const SETTINGS = {
  cluster: "web",
  self: "lb1",
  version: "1",
  membership: { nodes: { lb1: { id: 1, addresses: ["198.18.0.1"], votes: 1 } }, quorum: DEFAULT_QUORUM },
  incarnation: 1,
  tokenMs: 1000,
};
const MONITOR = {
  resource: "db",
  agent: { class: "ocf", provider: "heartbeat", type: "Dummy" } as const,
  operation: "monitor",
  interval: 10_000,
  timeoutMs: 60_000,
  params: {},
};
const OK: OperationResult = { kind: "exited", rc: 0, exitReason: "", execMs: 0, queueMs: 0 };

/** A node with a manual clock that records when operations start. */
class NodeHarness {
  private state: NodeState = createNode(SETTINGS, { epoch: 0, revisions: [] }, { mono: 0, wall: 0 }).state;
  private correlationId = 0;
  readonly startTimes: number[] = [];

  at(ms: number, action: (context: StepContext) => void): void {
    const context = beginStep(this.state, { mono: ms, wall: ms });
    action(context);
    this.state = context.state;
    for (const effect of context.effects) {
      if (effect.kind !== "run-operation") continue;
      this.startTimes.push(ms);
      this.correlationId = effect.correlationId;
    }
  }

  finishAt(ms: number): void {
    this.at(ms, (context) => handleOperationFinished(context, this.correlationId, OK));
  }

  get due(): number {
    return executionDeadline(this.state.executor.execution);
  }
}

function nodeWithMonitor(): NodeHarness {
  const node = new NodeHarness();
  const view = { epoch: 1, node: "lb1", incarnation: 1 };
  node.at(500, (context) =>
    executeOperation(context, { kind: "execute", view, callId: 1, operation: MONITOR, expectedRc: 0, digest: "" }),
  );
  return node;
}

test("late or slow runs do not shift the schedule", () => {
  const node = nodeWithMonitor();
  node.finishAt(700);
  for (const lateMs of [0, 300, 4000]) {
    const { due } = node;
    node.at(due + lateMs, runDueMonitors);
    node.finishAt(due + lateMs + 2000);
  }
  assert.deepEqual(node.startTimes, [500, 10_500, 20_800, 34_500]);
  assert.equal(node.due, 40_500);
});

test("a run that exceeds its interval does not overlap with the next, and missed runs are skipped", () => {
  const node = nodeWithMonitor();
  for (const ms of [10_500, 20_500, 30_500]) node.at(ms, runDueMonitors);
  assert.deepEqual([node.startTimes, node.due], [[500], Number.POSITIVE_INFINITY]);
  node.finishAt(35_000);
  assert.deepEqual([node.startTimes, node.due], [[500], 40_500]);
});

test("an extension restarts the clock of the resource's running operation, and no other", () => {
  new NodeHarness().at(0, (context) => {
    const runs = { 1: { queue: "web", timeoutMs: 20_000 }, 2: { queue: "db", timeoutMs: 20_000 } };
    updateProgress(context, { runs, waitedMs: { 1: 19_000, 2: 19_000 } });
    handleInput(context, { kind: "operation-extended", resource: "db" });
    assert.deepEqual(context.state.peers.progress.waitedMs, { 1: 19_000, 2: 0 });
  });
});
