/** Hand-written states of a three-node cluster, for tests of status displays and commands. */

import {
  type Configuration,
  EMPTY_CONFIGURATION,
  type Group,
  type OperationConfig,
  type Primitive,
  parseAgent,
  type Values,
} from "../../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM, type MembershipConfig } from "../../../src/core/cib/membership/membership-config.js";
import { optionsOf } from "../../../src/core/cib/options/attribute-sets.js";
import {
  type FencingRecord,
  lastFailureKey,
  NEW_NODE_STATUS,
  type NodeStatus,
  type OperationRecord,
  operationKey,
} from "../../../src/core/cib/status.js";
import { publicText } from "../../../src/core/model/public-text.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";

/** Dates are printed in local time. */
process.env.TZ = "UTC";

/** Sat Nov 21 09:28:33 2026 */
export const NOW = Date.UTC(2026, 10, 21, 9, 28, 33);
const CHANGED_AT = Date.UTC(2026, 10, 21, 9, 0, 0);
export const FAILED_AT = Date.UTC(2026, 10, 21, 9, 20, 30);

export function primitive(id: string, agentText: string, extra: Partial<Primitive> = {}): Primitive {
  const agent = parseAgent(agentText);
  if (!agent) throw new Error(`invalid agent: ${agentText}`);
  return { kind: "primitive", id, agent, params: [], meta: [], operations: [monitor(10_000)], ...extra };
}

function monitor(interval: number, options: Values = {}): OperationConfig {
  return { name: "monitor", interval, options };
}

export const VIP = primitive("vip", "ocf:heartbeat:IPaddr2");
export const LEASED_VIP = primitive("vip", "ocf:quorate:vip", { meta: optionsOf({ requires: "lease" }) });
export const HAPROXY = primitive("haproxy", "ocf:quorate:haproxy", { meta: optionsOf({ "migration-threshold": "3" }) });
export const WEB: Group = { kind: "group", id: "g-web", members: [VIP, HAPROXY], meta: [] };
export const API = primitive("api", "ocf:heartbeat:nginx");
export const FENCE = primitive("fence-lb1", "stonith:fence_ipmilan");

/** A fence device, a group of two resources, and a clone. */
export const CONFIGURATION: Configuration = {
  ...EMPTY_CONFIGURATION,
  properties: optionsOf({ "stonith-enabled": "true" }),
  resources: [FENCE, WEB, { kind: "clone", id: "cl-api", child: API, meta: [] }],
};

let lastCallId = 0;

/** Returns the record of a successful operation, with the next call id. */
export function record(resource: Primitive, operation: string, extra: Partial<OperationRecord> = {}): OperationRecord {
  lastCallId += 1;
  return {
    resource: resource.id,
    agent: resource.agent,
    operation,
    interval: 0,
    callId: lastCallId,
    outcome: "complete",
    rc: 0,
    expectedRc: 0,
    exitReason: "",
    lastRcChange: CHANGED_AT,
    execMs: 20,
    queueMs: 0,
    digest: "",
    ...extra,
  };
}

/** Returns the records of resources that are started and monitored. */
export function running(...resources: readonly Primitive[]): OperationRecord[] {
  return resources.flatMap((resource) => [
    record(resource, "start"),
    record(resource, "monitor", { interval: 10_000 }),
  ]);
}

/** Returns the records of probes that found the resources stopped. */
export function stopped(...resources: readonly Primitive[]): OperationRecord[] {
  return resources.map((resource) => record(resource, "monitor", { rc: 7, expectedRc: 7 }));
}

/** Returns the status of an online node with this operation history. A failed record also becomes the last failure. */
export function member(records: readonly OperationRecord[], extra: Partial<NodeStatus> = {}): NodeStatus {
  const operations: Record<string, OperationRecord> = {};
  for (const each of records) {
    operations[operationKey(each.resource, each.operation, each.interval)] = each;
    const failed = each.outcome !== "pending" && each.outcome !== "complete";
    if (failed || (each.rc !== each.expectedRc && each.outcome === "complete")) {
      operations[lastFailureKey(each.resource)] = each;
    }
  }
  return { ...NEW_NODE_STATUS, state: "member", incarnation: 1, operations, ...extra };
}

export interface StateOverrides {
  readonly nodes?: Readonly<Record<string, NodeStatus>>;
  readonly configuration?: Configuration;
  readonly state?: Partial<ClusterState>;
  readonly status?: Partial<ClusterState["status"]>;
}

const MEMBERSHIP: MembershipConfig = {
  nodes: Object.fromEntries(
    ["lb1", "lb2", "lb3"].map((name, index) => [
      name,
      { id: index + 1, addresses: [`198.18.0.${index + 1}`], votes: 1 },
    ]),
  ),
  quorum: DEFAULT_QUORUM,
};

/** A successful fencing action against every node, three days ago. */
export const FENCING_TESTS: readonly FencingRecord[] = ["lb1", "lb2", "lb3"].map((target) => ({
  id: `fence-test-${target}`,
  target,
  action: "reboot",
  origin: "crm@lb1",
  delegate: target === "lb1" ? "lb2" : "lb1",
  device: "fence-lb1",
  state: "succeeded",
  reason: "",
  progress: "",
  time: NOW - 3 * 86_400_000,
}));

/** Builds a three-node cluster. By default it is healthy: lb1 runs the group, and lb1 and lb2 run the clone. */
export function clusterState({
  nodes = {},
  configuration = CONFIGURATION,
  state,
  status,
}: StateOverrides = {}): ClusterState {
  lastCallId = 0;
  return {
    cluster: "web",
    self: "lb1",
    version: "0.1.0",
    membership: MEMBERSHIP,
    dc: "lb1",
    quorate: true,
    quorumNote: publicText`3 of 3 votes`,
    links: [],
    stalls: [],
    peers: [],
    revision: {
      version: { epoch: 1, number: 4 },
      author: "root",
      time: CHANGED_AT,
      comment: "crm configure load replace web.yaml",
      configuration,
    },
    status: {
      nodes: {
        lb1: member(running(FENCE, VIP, HAPROXY, API)),
        lb2: member([...stopped(FENCE, VIP, HAPROXY), ...running(API)]),
        lb3: member(stopped(FENCE, VIP, HAPROXY, API)),
        ...nodes,
      },
      fencing: FENCING_TESTS,
      oneShotRequests: [],
      ...status,
    },
    activity: "",
    ...state,
  };
}

/** haproxy has failed on lb1, api is starting on lb2, and lb3 is lost. */
export const FAILING_CLUSTER = clusterState({
  nodes: {
    lb1: member([
      ...running(FENCE, VIP, API),
      record(HAPROXY, "start"),
      record(HAPROXY, "monitor", { interval: 10_000, rc: 7, exitReason: "gone", lastRcChange: FAILED_AT }),
    ]),
    lb2: member([record(API, "start", { outcome: "pending", rc: -1, lastRcChange: NOW - 3000 })]),
    lb3: { ...member(running(API)), state: "lost" },
  },
  state: { activity: "transition 7: start api on lb2" },
});

/** A fence device and the resources r0, r1... spread over the three nodes. The one at `failedIndex` has failed. */
export function manyResources(count: number, failedIndex: number): ClusterState {
  const resources = Array.from({ length: count }, (_, index) => primitive(`r${index}`, "ocf:quorate:Dummy"));
  const history = (node: number) =>
    resources.flatMap((resource, index) => {
      if (index % 3 !== node) return stopped(resource);
      const rc = index === failedIndex ? 7 : 0;
      return [record(resource, "start"), record(resource, "monitor", { interval: 10_000, rc })];
    });
  return clusterState({
    configuration: { ...CONFIGURATION, resources: [FENCE, ...resources] },
    nodes: { lb1: member([...running(FENCE), ...history(0)]), lb2: member(history(1)), lb3: member(history(2)) },
  });
}
