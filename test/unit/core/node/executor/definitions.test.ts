/** The definition that stops and probes get after a change, and stops whose parameters the agent rejects. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import type { Values } from "../../../../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import type { OperationSpec } from "../../../../../src/core/cib/operations/operation-spec.js";
import { MOUNT_AGENT } from "../../../../../src/core/cib/setups/storage.js";
import { operationKey } from "../../../../../src/core/cib/status.js";
import { OcfRc } from "../../../../../src/core/model/ocf.js";
import { executeOperation, handleOperationFinished } from "../../../../../src/core/node/executor/operations.js";
import { beginStep, createNode } from "../../../../../src/core/node/node.js";
import { computeDigest } from "../../../../../src/core/resources/scheduler/resolve/digest.js";

const NOW = { mono: 0, wall: 0 };
const MEMBERSHIP = { nodes: { lb1: { id: 1, addresses: ["198.18.0.1"], votes: 1 } }, quorum: DEFAULT_QUORUM };
const SETTINGS = { cluster: "web", self: "lb1", version: "1", membership: MEMBERSHIP, incarnation: 1, tokenMs: 1000 };
const VIEW = { epoch: 1, node: "lb1", incarnation: 1 };
const AGENT = { class: "ocf", provider: "heartbeat", type: "Dummy" } as const;
const OLD = { path: "old" };
const NEW = { path: "new" };

function spec(operation: string, params: Values, interval = 0): OperationSpec {
  return { resource: "db", agent: AGENT, operation, interval, timeoutMs: 20_000, params };
}

/** `activeResources` are the records of the previous daemon. `later` are the revisions that follow that of `lines`. */
function startExecutor(
  activeResources: readonly OperationSpec[] = [],
  lines = ["primitive db ocf:heartbeat:Dummy"],
  ...later: string[][]
) {
  const revisions = [lines, ...later].map((each, index) => {
    const configuration = readConfiguration(each, { lb1: 1 });
    return { version: { epoch: 0, number: index + 1 }, author: "root", time: 0, comment: "", configuration };
  });
  const context = beginStep(createNode(SETTINGS, { epoch: 0, revisions, activeResources }, NOW).state, NOW);
  const lastRun = () => context.effects.findLast((effect) => effect.kind === "run-operation") ?? assert.fail("no run");
  let callId = 0;
  return {
    /** Dispatches the operation, and ends one run of the agent with each exit code. Returns the last run. */
    run(operation: OperationSpec, ...codes: number[]) {
      executeOperation(context, {
        kind: "execute",
        view: VIEW,
        callId: ++callId,
        operation,
        expectedRc: 0,
        digest: "configured",
      });
      for (const rc of codes)
        handleOperationFinished(context, lastRun().correlationId, {
          kind: "exited",
          rc,
          exitReason: "",
          execMs: 0,
          queueMs: 0,
        });
      return lastRun().operation;
    },
    /** Returns the records that the next daemon finds. */
    recorded() {
      const last = context.effects.findLast((effect) => effect.kind === "record-active")?.spec;
      return last ? [last] : [];
    },
    record: (operation: string) =>
      context.state.status.nodes.lb1?.operations[operationKey("db", operation, 0)] ?? assert.fail("no record"),
  };
}

test("a stop gets the parameters and clone variables of a start that is still running", () => {
  const { run } = startExecutor();
  run(spec("start", { ...OLD, CRM_meta_clone_max: "2", CRM_meta_on_fail: "stop" }));
  assert.deepEqual(run(spec("stop", NEW)).params, { ...OLD, CRM_meta_clone_max: "2" });
});

test("a stop gets the parameters of the start after a monitor has found the resource stopped", () => {
  const { run } = startExecutor();
  run(spec("start", OLD), OcfRc.ok);
  run(spec("monitor", OLD, 1000), OcfRc.notRunning);
  assert.deepEqual(run(spec("stop", NEW)).params, OLD);
});

test("the unmount of a deleted mount hangs up shells only if it has belonged to a set-up", () => {
  const hangsUp = (meta: string) => {
    const mount = `primitive db ocf:heartbeat:Filesystem params device=/dev/a directory=/srv ${meta}`;
    const { run } = startExecutor([], [mount], ["primitive other ocf:heartbeat:Dummy"]);
    run({ ...spec("start", OLD), agent: MOUNT_AGENT }, OcfRc.ok);
    return run({ ...spec("stop", {}), agent: MOUNT_AGENT }).params.CRM_meta_hangs_up;
  };
  assert.deepEqual([hangsUp("meta crm-setup=service:db"), hangsUp("")], ["true", undefined]);
});

test("the stop of a deleted resource gets the parameters of its failed probe", () => {
  const { run } = startExecutor();
  run(spec("monitor", OLD), OcfRc.error);
  assert.deepEqual(run(spec("stop", {})).params, OLD);
});

test("a new daemon probes a changed resource as it was started, and reports that definition", () => {
  const { run, record } = startExecutor([spec("start", OLD)]);
  const probe = run({ ...spec("monitor", NEW), agent: { ...AGENT, type: "Other" } }, OcfRc.ok);
  assert.deepEqual(probe, spec("monitor", OLD));
  assert.equal(record("monitor").digest, computeDigest(OLD));
});

test("if the old instance is gone, the configured definition is probed too", () => {
  const { run, record } = startExecutor([spec("start", OLD)]);
  assert.deepEqual(run(spec("monitor", NEW), OcfRc.notRunning, OcfRc.ok).params, NEW);
  assert.deepEqual([record("monitor").rc, record("monitor").digest], [OcfRc.ok, "configured"]);
  assert.deepEqual(run(spec("stop", {})).params, NEW);
});

test("a parameter of the start operation does not count as a change", () => {
  const lines = ["primitive db ocf:heartbeat:Dummy params path=old op start OCF_CHECK_LEVEL=10"];
  const { run, record } = startExecutor([spec("start", { ...OLD, OCF_CHECK_LEVEL: "10" })], lines);
  run(spec("monitor", OLD), OcfRc.ok);
  assert.equal(record("monitor").digest, "configured");
});

test("a rejected stop succeeds only after a failed start, and if a probe finds no instance", () => {
  const { ok, error, notConfigured, notRunning } = OcfRc;
  const stopResult = (startRc: number, probeRc: number, meta: Values = {}) => {
    const { run, record } = startExecutor();
    run(spec("start", OLD), startRc);
    run(spec("stop", { ...OLD, ...meta }), notConfigured, probeRc);
    return record("stop").rc;
  };
  assert.equal(stopResult(notConfigured, notRunning), ok);
  assert.equal(stopResult(notConfigured, notConfigured), ok);
  assert.equal(stopResult(notConfigured, ok), notConfigured);
  assert.equal(stopResult(notConfigured, error), notConfigured);
  assert.equal(stopResult(ok, notRunning), notConfigured);
  assert.equal(stopResult(error, notConfigured), notConfigured);
  assert.equal(stopResult(notConfigured, notRunning, { CRM_meta_on_fail: "fence" }), notConfigured);
});

test("no probe turns a stop with a generic error into a success", () => {
  const { ok, error, notInstalled, notRunning } = OcfRc;
  for (const startRc of [ok, error, notInstalled]) {
    for (const probeRc of [ok, error, notInstalled, notRunning]) {
      const { run, record } = startExecutor();
      run(spec("start", OLD), startRc);
      run(spec("stop", OLD), error, probeRc);
      assert.equal(record("stop").rc, error);
      assert.equal(record("stop").neverStarted, undefined, "without a journal, the definition may have run");
    }
  }
});

test("a new daemon trusts no empty probe after a start or stop that has not succeeded", () => {
  const { ok, error, notInstalled, notRunning } = OcfRc;
  const probeAfter = (start: number[], stop?: number[]) => {
    const previous = startExecutor();
    previous.run(spec("start", OLD), ...start);
    if (stop) previous.run(spec("stop", OLD), ...stop);
    const { run, record } = startExecutor(previous.recorded());
    run(spec("monitor", OLD), notRunning);
    return record("monitor").rc;
  };
  for (const start of [[], [error]]) assert.equal(probeAfter(start), error);
  for (const stop of [[], [error]]) assert.equal(probeAfter([ok], stop), error);
  for (const start of [[ok], [notInstalled]]) assert.equal(probeAfter(start), notRunning);
  assert.equal(probeAfter([error], [ok]), notRunning);
});

test("a rejected stop after a failed probe is exempt from fencing only if the node has not started the resource", () => {
  const neverStarted = (inherited: readonly OperationSpec[]) => {
    const { run, record } = startExecutor(inherited);
    run(spec("monitor", OLD), OcfRc.notConfigured);
    run(spec("stop", OLD), OcfRc.notConfigured);
    return record("stop").neverStarted;
  };
  assert.equal(neverStarted([]), true);
  assert.equal(neverStarted([spec("start", OLD)]), undefined);
});

test("the monitor of a proxy learns that its clone is unmanaged", () => {
  const monitor = { ...spec("monitor", {}, 2000), agent: { ...AGENT, provider: "quorate", type: "haproxy" } };
  const variableWith = (meta: string) =>
    startExecutor([], ["primitive db ocf:quorate:haproxy", `clone proxies db meta ${meta}`]).run(monitor).params
      .CRM_meta_is_managed;
  assert.equal(variableWith("is-managed=false"), "false");
  assert.equal(variableWith("is-managed=true"), undefined);
});
