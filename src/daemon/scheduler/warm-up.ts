/**
 * A small failover for the scheduler thread to solve when it starts.
 *
 * V8 compiles a function on its first call, which makes the first scheduler run several times slower than the next. On
 * a node that has never been the DC, that run would be the one that clients are waiting for.
 */
import { EMPTY_CONFIGURATION, type Primitive } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import { NEW_NODE_STATUS, type NodeStatus, type OperationRecord, operationKey } from "../../core/cib/status.js";
import { OcfRc } from "../../core/model/ocf.js";
import { INFINITY } from "../../core/model/score.js";
import type { SchedulerJob } from "../../core/planner/scheduler-job.js";

const MONITOR_MS = 10_000;
const PROXY = primitive("proxy", "quorum");
const ADDRESS = primitive("vip", "lease");

/** Node a has been lost with the address, and its lease has expired. */
export const WARM_UP_JOB: SchedulerJob = {
  kind: "decide",
  input: {
    configuration: {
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
    },
    status: {
      nodes: { a: node("lost", [PROXY, ADDRESS]), b: node("member", [PROXY]), c: node("member", [PROXY]) },
      fencing: [],
      oneShotRequests: [],
    },
    nodeIds: { a: 1, b: 2, c: 3 },
    quorate: true,
    leases: "over",
    dc: "b",
    now: 0,
  },
};

function primitive(id: string, requires: string): Primitive {
  const agent = { class: "ocf", provider: "quorate", type: id } as const;
  const operations = [{ name: "monitor", interval: MONITOR_MS, options: {} }];
  return { kind: "primitive", id, agent, params: [], meta: optionsOf({ requires }), operations };
}

function node(state: NodeStatus["state"], running: readonly Primitive[]): NodeStatus {
  const records = [PROXY, ADDRESS].flatMap((resource) =>
    running.includes(resource)
      ? [record(resource, "start", 0), record(resource, "monitor", MONITOR_MS)]
      : [{ ...record(resource, "monitor", 0), rc: OcfRc.notRunning, expectedRc: OcfRc.notRunning }],
  );
  const entries = records.map((each, callId) => {
    return [operationKey(each.resource, each.operation, each.interval), { ...each, callId }];
  });
  return { ...NEW_NODE_STATUS, state, wasQuorate: true, operations: Object.fromEntries(entries) };
}

function record({ id, agent }: Primitive, operation: string, interval: number): OperationRecord {
  const result = { outcome: "complete", rc: OcfRc.ok, expectedRc: OcfRc.ok, exitReason: "" } as const;
  const times = { lastRcChange: 0, execMs: 0, queueMs: 0 };
  return { resource: id, agent, operation, interval, callId: 0, digest: "", ...result, ...times };
}
