/** Which resources count as active, and which parameters a stop gets after the configuration has changed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { handleRepairResult } from "../../../../../src/core/node/executor/address-repair.js";
import {
  executeOperation,
  handleOperationFinished,
  startCall,
} from "../../../../../src/core/node/executor/operations.js";
import { beginStep, createNode } from "../../../../../src/core/node/node.js";

const NOW = { mono: 0, wall: 0 };
const MEMBERSHIP = { nodes: { lb1: { id: 1, addresses: ["198.18.0.1"], votes: 1 } }, quorum: DEFAULT_QUORUM };
const SETTINGS = { cluster: "web", self: "lb1", version: "1", membership: MEMBERSHIP, incarnation: 1, tokenMs: 1000 };
const VIEW = { epoch: 1, node: "lb1", incarnation: 1 };
const AGENT = { class: "ocf", provider: "heartbeat", type: "Dummy" } as const;

const createContext = () => beginStep(createNode(SETTINGS, { epoch: 0, revisions: [] }, NOW).state, NOW);
const exited = (rc: number) => ({ kind: "exited", rc, exitReason: "", execMs: 0, queueMs: 0 }) as const;

/** Returns a function that runs an operation to its end, and returns the `path` that the agent got. */
function startExecutor(context = createContext()) {
  let callId = 0;
  return (operation: string, path: string, rc = 0) => {
    const spec = { resource: "db", agent: AGENT, operation, interval: 0, timeoutMs: 20_000, params: { path } };
    const message = { view: VIEW, callId: ++callId, operation: spec, expectedRc: 0, digest: "" };
    executeOperation(context, { kind: "execute", ...message });
    const [running] = Object.entries(context.state.executor.execution.calls);
    assert.ok(running);
    handleOperationFinished(context, Number(running[0]), exited(rc));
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

test("a repaired address counts as active, although a monitor just before found it stopped", () => {
  const context = createContext();
  const run = startExecutor(context);
  run("start", "address");
  const spec = context.state.executor.execution.active.db;
  assert.ok(spec);
  run("monitor", "address", 7);
  const repair = { description: "expired", startedAt: 0 };
  startCall(context, { callId: 0, spec, expectedRc: 0, digest: "", isRepeat: false, repair });
  const [correlationId] = Object.keys(context.state.executor.execution.calls);
  handleRepairResult(context, Number(correlationId), exited(0));
  assert.deepEqual(context.state.executor.execution.active, { db: spec });
});
