/** A resource `r` on the nodes a, b and c (preferred in that order), with its history written as one line. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { OperationConfig, Values } from "../../../../../src/core/cib/configuration.js";
import { applyGraph } from "../../../../../src/core/planner/apply-graph.js";
import {
  ExecutionStatus,
  type NodeStateInput,
  type OperationHistory,
  type ScheduleInput,
} from "../../../../../src/core/scheduler/input.js";
import { runScheduler } from "../../../../../src/core/scheduler/pipeline.js";
import { computeDigest } from "../../../../../src/core/scheduler/resolve/digest.js";
import { clone, configure, fenceDevice, location, NOW, primitive } from "../small-cluster.js";

export interface Situation {
  readonly meta?: Values;
  readonly params?: Values;
  readonly operations?: readonly OperationConfig[];
  readonly properties?: Values;
  readonly clone?: Values;
  readonly prefer?: string;
  readonly nodes?: Readonly<Record<string, Partial<NodeStateInput>>>;
  readonly input?: Partial<ScheduleInput>;
  /** Overrides for every record, and for the history on node a. */
  readonly record?: Partial<OperationHistory>;
  readonly historyOnA?: Partial<NodeStateInput["histories"][number]>;
}

export const LOST = { inCluster: false, peerOnline: false, join: "down" } as const;
export const DOWN = { ...LOST, expected: "down" } as const;
export const NO_FENCING = { "stonith-enabled": "false" };
/** In seconds. Events happen one second apart from here on. */
export const HISTORY_START = NOW / 1000 - 100;

const NODES = ["a", "b", "c"];
const STATUSES: Readonly<Record<string, number>> = {
  pending: ExecutionStatus.pending,
  timeout: ExecutionStatus.timedOut,
  missing: ExecutionStatus.notInstalled,
};

/** An event is `NODE:OPERATION[@SECONDS][=RESULT[/EXPECTED]]`. Migrations go from a to b. */
function parseEvent(event: string, index: number): OperationHistory {
  const [, onNode, operation = "", seconds = 0, result = "0", expected = 0] =
    /^(\w):([\w-]+)(?:@(\d+))?(?:=(\w+))?(?:\/(\d))?$/.exec(event) ?? assert.fail(event);
  const interval = Number(seconds) * 1000;
  const key = `r_${operation}_${interval}`;
  return {
    id: key,
    key,
    onNode,
    operation,
    interval,
    callId: index + 1,
    rc: result in STATUSES ? 1 : Number(result),
    expectedRc: Number(expected),
    status: STATUSES[result] ?? ExecutionStatus.done,
    exitReason: "",
    lastRcChange: HISTORY_START + index,
    digest: interval === 0 ? computeDigest({}) : undefined,
    ...(operation.startsWith("migrate") ? { migrateSource: "a", migrateTarget: "b" } : {}),
  };
}

export function buildInput(history: string, situation: Situation = {}): ScheduleInput {
  const { meta = {}, params = {}, operations = [], properties = {}, prefer = "a" } = situation;
  const events = [...NODES.map((node) => `${node}:monitor=7/7`), ...history.split(" ").filter(Boolean)];
  const records = events.map((event, index) => ({ ...parseEvent(event, index), ...situation.record }));
  const r = primitive("r", { meta, params, operations });
  const topLevelResource = situation.clone ? clone("rs", r, situation.clone) : r;
  const buildNodeState = (name: string): NodeStateInput => {
    const nodeRecords = records.filter(({ onNode }) => onNode === name);
    const histories = [
      { resource: "r", agent: r.agent, operations: nodeRecords, ...(name === "a" && situation.historyOnA) },
    ];
    const member = { inCluster: true, peerOnline: true, join: "member", expected: "member" } as const;
    return { name, id: name, ...member, attributes: { "master-r": "5" }, histories, ...situation.nodes?.[name] };
  };
  return {
    configuration: configure({
      properties,
      resources: [{ ...fenceDevice(), meta: { "target-role": "Stopped" } }, topLevelResource],
      constraints: NODES.map((node, index) =>
        location(topLevelResource.id, node, node === prefer ? 100 : 30 - 10 * index),
      ),
    }),
    nodes: NODES.map((name) => ({ name, id: name })),
    states: NODES.map(buildNodeState),
    tickets: {},
    oneShotRequests: [],
    quorate: true,
    haveWatchdog: false,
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
