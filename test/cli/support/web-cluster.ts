/** The state of three load balancers with parameters, capacities, constraints and a failure. */

import type { Configuration, Constraint } from "../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../src/core/cib/options/attribute-sets.js";
import { publicText } from "../../../src/core/model/public-text.js";
import { INFINITY } from "../../../src/core/model/score.js";
import type { Request, Response } from "../../../src/core/protocol/client-api.js";
import {
  API,
  CONFIGURATION,
  clusterState,
  FAILED_AT,
  FENCE,
  HAPROXY,
  member,
  running,
  stopped,
  VIP,
  WEB,
} from "../../unit/status/cluster-states.js";
import { doneResponse } from "./canned-daemon.js";

const VIP_WITH_PARAMS = { ...VIP, params: optionsOf({ ip: "192.0.2.10" }), utilization: optionsOf({ cpu: "2" }) };

const CONSTRAINTS: readonly Constraint[] = [
  { kind: "location", id: "l-web", resource: "g-web", node: "lb1", score: 100 },
  { kind: "location", id: "l-ban", resource: "cl-api", node: "lb3", score: -INFINITY },
  { kind: "colocation", id: "c-web", resource: "g-web", with: "cl-api", score: INFINITY },
];

const WEB_CONFIGURATION: Configuration = {
  ...CONFIGURATION,
  nodes: { lb1: { attributes: optionsOf({ rack: "r1" }), utilization: optionsOf({ cpu: "8" }) } },
  resources: [
    FENCE,
    { ...WEB, members: [VIP_WITH_PARAMS, HAPROXY] },
    { kind: "clone", id: "cl-api", child: API, meta: [] },
  ],
  constraints: CONSTRAINTS,
  rscDefaults: optionsOf({ "resource-stickiness": "10" }),
};

const VIEW = {
  id: { epoch: 7, node: "lb1", incarnation: 1 },
  members: ["lb1", "lb2"].map((node) => ({ node, incarnation: 1 })),
};

/** lb1 runs the group; haproxy failed there once and was restarted. The link to lb3 is down. */
export const WEB_CLUSTER = clusterState({
  configuration: WEB_CONFIGURATION,
  state: {
    view: VIEW,
    links: ["lb2", "lb3"].map((peer) => {
      const address = `198.18.0.${peer.slice(2)}`;
      return { peer, link: 0, address, up: peer === "lb2", since: FAILED_AT };
    }),
  },
  status: {
    quorum: { view: VIEW.id, quorate: true, votes: 2, expected: 3, requiredVotes: 2, note: publicText`2 of 3 votes` },
  },
  nodes: {
    lb1: member(running(FENCE, VIP, HAPROXY, API), {
      attributes: {
        "fail-count-haproxy#monitor_10000": "1",
        "last-failure-haproxy#monitor_10000": String(FAILED_AT / 1000),
      },
    }),
    lb2: member([...stopped(FENCE, VIP, HAPROXY), ...running(API)]),
  },
});

/** Responds to every request with success. */
export function acceptAll(request: Request): Response {
  switch (request.kind) {
    case "cleanup":
    case "refresh":
      return doneResponse(`Cleaned up ${request.resource ?? "all resources"} on ${request.node ?? "all nodes"}`);
    case "force-operation":
      return { kind: "operation", timedOut: false, rc: request.operation === "monitor" ? 7 : 0, reason: "" };
    case "edit":
      return doneResponse(`${request.edit.kind} done`);
    default:
      return doneResponse(`${request.kind} done`);
  }
}
