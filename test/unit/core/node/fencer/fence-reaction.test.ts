/** The effects that a node emits when it learns that it was fenced. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION, type Values } from "../../../../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { OcfRc } from "../../../../../src/core/model/ocf.js";
import { newestRevision } from "../../../../../src/core/node/context/queries.js";
import { handleOperationFinished, startCall } from "../../../../../src/core/node/executor/operations.js";
import { reactToOwnFencing } from "../../../../../src/core/node/fencer/fence-reaction.js";
import { beginStep, createNode } from "../../../../../src/core/node/node.js";
import { setSharedState } from "../../../../../src/core/node/replication/writer.js";

const NOW = { mono: 0, wall: 0 };
const SETTINGS = {
  cluster: "web",
  self: "lb1",
  version: "1",
  membership: { nodes: { lb1: { id: 1, addresses: ["198.18.0.1"], votes: 1 } }, quorum: DEFAULT_QUORUM },
  incarnation: 1,
  tokenMs: 1000,
};

function effectsOfFencing(properties: Values, canReboot: boolean): readonly string[] {
  const settings = { ...SETTINGS, ...(canReboot ? { canReboot: true as const } : {}) };
  const context = beginStep(createNode(settings, { epoch: 0, revisions: [] }, NOW).state, NOW);
  const configuration = { ...EMPTY_CONFIGURATION, properties: optionsOf(properties) };
  setSharedState(context, { revisions: [{ ...newestRevision(context.state), configuration }] });
  reactToOwnFencing(context, "lb2");
  return context.effects.flatMap((effect) => (effect.kind === "trace" ? [] : [effect.kind]));
}

test("a resource whose start failed is stopped, because it may be active", () => {
  const operationsAfterStart = (rc: number) => {
    const context = beginStep(createNode(SETTINGS, { epoch: 0, revisions: [] }, NOW).state, NOW);
    const agent = { class: "ocf", provider: "heartbeat", type: "Dummy" } as const;
    const spec = { resource: "vip", agent, operation: "start", interval: 0, timeoutMs: 20_000, params: {} };
    startCall(context, { callId: 1, spec, expectedRc: 0, digest: "", isRepeat: false });
    const started = context.effects.find((effect) => effect.kind === "run-operation");
    const result = { kind: "exited", rc, exitReason: "", execMs: 1, queueMs: 0 } as const;
    handleOperationFinished(context, started?.correlationId ?? 0, result);
    reactToOwnFencing(context, "lb2");
    return context.effects.flatMap((effect) => (effect.kind === "run-operation" ? effect.operation.operation : []));
  };
  assert.deepEqual(operationsAfterStart(OcfRc.error), ["start", "stop"]);
  assert.deepEqual(operationsAfterStart(OcfRc.notInstalled), ["start"]);
});

test("the daemon exits, and reboots first if fence-reaction is panic and a reboot command is configured", () => {
  assert.deepEqual(effectsOfFencing({}, true), ["exit"]);
  assert.deepEqual(effectsOfFencing({ "fence-reaction": "panic" }, true), ["reboot", "exit"]);
  assert.deepEqual(effectsOfFencing({ "fencing-reaction": "panic" }, true), ["reboot", "exit"]);
  assert.deepEqual(effectsOfFencing({ "fence-reaction": "panic" }, false), ["exit"]);
});
