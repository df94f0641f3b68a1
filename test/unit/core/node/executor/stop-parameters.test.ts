/** Which parameters a stop gets when the configuration has changed since the start. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership-config.js";
import { executeOperation, handleOperationFinished } from "../../../../../src/core/node/executor/operations.js";
import { beginStep, createNode } from "../../../../../src/core/node/node.js";

const NOW = { mono: 0, wall: 0 };
const MEMBERSHIP = { nodes: { lb1: { id: 1, addresses: ["198.18.0.1"], votes: 1 } }, quorum: DEFAULT_QUORUM };
const SETTINGS = { cluster: "web", self: "lb1", version: "1", membership: MEMBERSHIP, incarnation: 1, tokenMs: 1000 };
const VIEW = { epoch: 1, node: "lb1", incarnation: 1 };
const AGENT = { class: "ocf", provider: "heartbeat", type: "Dummy" } as const;

/** Returns a function that runs an operation to its end, and returns the `path` that the agent got. */
function startExecutor() {
  const context = beginStep(createNode(SETTINGS, { epoch: 0, revisions: [] }, NOW).state, NOW);
  let callId = 0;
  return (operation: string, path: string, rc = 0) => {
    const spec = { resource: "db", agent: AGENT, operation, interval: 0, timeoutMs: 20_000, params: { path } };
    const message = { view: VIEW, callId: ++callId, operation: spec, expectedRc: 0, digest: "" };
    executeOperation(context, { kind: "execute", ...message });
    const [running] = Object.entries(context.state.executor.execution.calls);
    assert.ok(running);
    handleOperationFinished(context, Number(running[0]), { kind: "exited", rc, exitReason: "", execMs: 0, queueMs: 0 });
    return running[1].spec.params.path;
  };
}

test("a stop gets the parameters of the start, even after a probe", () => {
  const run = startExecutor();
  run("start", "old");
  run("monitor", "new");
  assert.equal(run("stop", "new"), "old");
});

test("after a failed stop, the probe of a cleanup brings the corrected parameters", () => {
  const run = startExecutor();
  run("start", "wrong");
  run("stop", "wrong", 1);
  assert.equal(run("stop", "corrected", 1), "wrong");
  run("monitor", "corrected");
  assert.equal(run("stop", "corrected"), "corrected");
});
