/**
 * Small failovers for the scheduler thread to solve when it starts.
 *
 * V8 compiles a function on its first call, which makes the first scheduler run several times slower than the next. On
 * a node that has never been the DC, that run would be the one that clients are waiting for.
 */
import { type Configuration, EMPTY_CONFIGURATION, type Primitive } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import { NEW_NODE_STATUS, type NodeStatus, type OperationRecord, operationKey } from "../../core/cib/status.js";
import { OcfRc } from "../../core/model/ocf.js";
import { INFINITY } from "../../core/model/score.js";
import type { SchedulerJob } from "../../core/resources/planner/scheduler-job.js";
import type { ScheduleInput } from "../../core/resources/scheduler/input.js";
import { countFailure } from "../../core/resources/transition/fail-counts.js";

const NOW = 1000;
const MONITOR_MS = 10_000;
const PROXY = primitive("proxy", "quorum");
const ADDRESS = primitive("vip", "lease");

const CONFIGURATION: Configuration = {
  ...EMPTY_CONFIGURATION,
  resources: [{ kind: "clone", id: "proxies", child: PROXY, meta: [] }, ADDRESS],
  constraints: [
    { kind: "colocation", id: "together", score: INFINITY, resource: "vip", with: "proxies" },
    {
      kind: "order",
      id: "proxy-first",
      orderKind: "Mandatory",
      first: "proxies",
      firstAction: "start",
      then: "vip",
      thenAction: "start",
      symmetrical: true,
    },
  ],
};

const HOLDER = node([PROXY, ADDRESS]);
const CRASH = { ...record(PROXY, "monitor", MONITOR_MS), callId: 9, rc: OcfRc.notRunning };

/** The holder of the address is lost and its lease has expired; its proxy has crashed; it enters standby. */
export const WARM_UP_JOBS: readonly SchedulerJob[] = [
  job({ ...HOLDER, state: "lost" }),
  job({
    ...HOLDER,
    attributes: countFailure(CONFIGURATION, {}, CRASH, 0, NOW),
    operations: { ...HOLDER.operations, [operationKey(PROXY.id, "monitor", MONITOR_MS)]: CRASH },
  }),
  job({ ...HOLDER, attributes: { standby: "on" } }),
];

function job(holder: NodeStatus): SchedulerJob {
  const input: ScheduleInput = {
    configuration: CONFIGURATION,
    status: { nodes: { a: holder, b: node([PROXY]), c: node([PROXY]) }, fencing: [], oneShotRequests: [] },
    nodeIds: { a: 1, b: 2, c: 3 },
    quorate: true,
    leases: "over",
    dc: "b",
    now: NOW,
  };
  return { kind: "decide", input };
}

function primitive(id: string, requires: string): Primitive {
  const agent = { class: "ocf", provider: "quorate", type: id } as const;
  const operations = [{ name: "monitor", interval: MONITOR_MS, options: {} }];
  return { kind: "primitive", id, agent, params: [], meta: optionsOf({ requires }), operations };
}

function node(running: readonly Primitive[]): NodeStatus {
  const records = [PROXY, ADDRESS].flatMap((resource) =>
    running.includes(resource)
      ? [record(resource, "start", 0), record(resource, "monitor", MONITOR_MS)]
      : [{ ...record(resource, "monitor", 0), rc: OcfRc.notRunning, expectedRc: OcfRc.notRunning }],
  );
  const entries = records.map((each, callId) => {
    return [operationKey(each.resource, each.operation, each.interval), { ...each, callId }];
  });
  return { ...NEW_NODE_STATUS, state: "member", wasQuorate: true, operations: Object.fromEntries(entries) };
}

function record({ id, agent }: Primitive, operation: string, interval: number): OperationRecord {
  const result = { outcome: "complete", rc: OcfRc.ok, expectedRc: OcfRc.ok, exitReason: "" } as const;
  const times = { lastRcChange: 0, execMs: 0, queueMs: 0 };
  return { resource: id, agent, operation, interval, callId: 0, digest: "", ...result, ...times };
}
