/** A resource `r` on the nodes a, b and c (preferred in that order), with its history written as one line. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { OperationConfig, Values } from "../../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../../src/core/cib/options/attribute-sets.js";
import { lockAttribute } from "../../../../../../src/core/cib/shutdown-locks.js";
import { NEW_NODE_STATUS, type NodeStatus, type OperationRecord } from "../../../../../../src/core/cib/status.js";
import { OcfRc } from "../../../../../../src/core/model/ocf.js";
import { INFINITY } from "../../../../../../src/core/model/score.js";
import { applyGraph } from "../../../../../../src/core/resources/planner/apply-graph.js";
import type { ScheduleInput } from "../../../../../../src/core/resources/scheduler/input.js";
import { runScheduler } from "../../../../../../src/core/resources/scheduler/pipeline.js";
import { computeDigest } from "../../../../../../src/core/resources/scheduler/resolve/digest.js";
import { clone, configure, fenceDevice, location, NOW, primitive } from "../small-cluster.js";

export interface Situation {
  readonly meta?: Values;
  readonly params?: Values;
  readonly operations?: readonly OperationConfig[];
  readonly properties?: Values;
  readonly rscDefaults?: Values;
  readonly clone?: Values;
  readonly prefer?: string;
  readonly nodes?: Readonly<Record<string, Partial<NodeStatus>>>;
  readonly input?: Partial<ScheduleInput>;
  /** Overrides for every record, and for the history on node a. */
  readonly record?: Partial<OperationRecord>;
  readonly historyOnA?: Partial<OperationRecord>;
  readonly lockedOnA?: boolean;
  /** Whether the status is that of a live cluster. By default it is that of a CIB file. */
  readonly live?: boolean;
}

export const LOST = { state: "lost" } as const;
export const DOWN = { state: "left" } as const;
export const NO_FENCING = { "stonith-enabled": "false" };
/** In seconds. Events happen one second apart from here on. */
export const HISTORY_START = NOW / 1000 - 100;

const NODES = ["a", "b", "c"];
const RESULTS: Readonly<Record<string, Pick<OperationRecord, "outcome" | "rc">>> = {
  pending: { outcome: "pending", rc: 1 },
  timeout: { outcome: "timed-out", rc: 1 },
  missing: { outcome: "not-run", rc: OcfRc.notInstalled },
};

/** An event is `NODE:OPERATION[@SECONDS][=RESULT[/EXPECTED]]`. Migrations go from a to b. */
function parseEvent(event: string, index: number): OperationRecord {
  const [, operation = "", seconds = 0, result = "0", expected = 0] =
    /^\w:([\w-]+)(?:@(\d+))?(?:=(\w+))?(?:\/(\d))?$/.exec(event) ?? assert.fail(event);
  const interval = Number(seconds) * 1000;
  return {
    resource: "r",
    agent: primitive("r").agent,
    operation,
    interval,
    callId: index + 1,
    ...(RESULTS[result] ?? { outcome: "complete", rc: Number(result) }),
    expectedRc: Number(expected),
    exitReason: "",
    lastRcChange: (HISTORY_START + index) * 1000,
    execMs: 0,
    queueMs: 0,
    digest: interval === 0 ? computeDigest({}) : "",
    ...(operation.startsWith("migrate") ? { migrateSource: "a", migrateTarget: "b" } : {}),
  };
}

export function buildInput(history: string, situation: Situation = {}): ScheduleInput {
  const { meta = {}, params = {}, operations = [], properties = {}, prefer = "a" } = situation;
  const events = [...NODES.map((node) => `${node}:monitor=7/7`), ...history.split(" ").filter(Boolean)];
  const records = events.map((event, index) => ({ ...parseEvent(event, index), ...situation.record }));
  const r = primitive("r", { meta: optionsOf(meta), params: optionsOf(params), operations });
  const topLevelResource = situation.clone ? clone("rs", r, situation.clone) : r;
  const buildNodeStatus = (name: string): NodeStatus => {
    const own = records.filter((_, index) => events[index]?.startsWith(name));
    const keyed = own.map((record) => [
      `call-${record.callId}`,
      { ...record, ...(name === "a" && situation.historyOnA) },
    ]);
    const lock = name === "a" && situation.lockedOnA && { [lockAttribute("r")]: String(HISTORY_START) };
    return {
      ...NEW_NODE_STATUS,
      state: "member",
      wasQuorate: true,
      attributes: { "master-r": "5", ...lock },
      operations: Object.fromEntries(keyed),
      ...situation.nodes?.[name],
    };
  };
  const imported = { nodes: NODES.map((name) => ({ name, id: name })), haveWatchdog: false, hadQuorum: false };
  return {
    configuration: configure({
      properties: optionsOf(properties),
      rscDefaults: optionsOf(situation.rscDefaults ?? {}),
      resources: [fenceDevice(), topLevelResource],
      // A device can fence without running anywhere.
      constraints: NODES.flatMap((node, index) => [
        location(topLevelResource.id, node, node === prefer ? 100 : 30 - 10 * index),
        location("fence", node, -INFINITY),
      ]),
    }),
    status: {
      nodes: Object.fromEntries(NODES.map((name) => [name, buildNodeStatus(name)])),
      fencing: [],
      oneShotRequests: [],
      ...(!situation.live && { imported }),
    },
    nodeIds: {},
    quorate: true,
    now: NOW,
    ...situation.input,
  };
}

/** Runs one verified transition. Returns its actions on `r` and its fencing in order, without recurring operations. */
export function applyTransition(before: ScheduleInput) {
  const { graph, violations } = runScheduler(before);
  assert.deepEqual(violations, []);
  const { input, executed } = applyGraph(before, graph);
  const actions = executed.flatMap((action) => {
    if (action.kind === "fence") return `${action.node}:fence`;
    const isReported = action.kind === "resource" && action.resource !== "fence" && action.interval === 0;
    return isReported ? `${action.node}:${action.operation}` : [];
  });
  return { input, actions: actions.join(" "), idle: executed.length === 0 };
}

/** Defines a test of the transition that follows a history. The cluster must also settle afterwards. */
export function expectAfter(history: string, actions: string, situation: Situation = {}): void {
  test(`${history} => ${actions || "nothing"}`, () => {
    const first = applyTransition(buildInput(history, situation));
    assert.equal(first.actions, actions);
    assert.ok(applyTransition(applyTransition(first.input).input).idle, "the cluster does not settle");
  });
}
