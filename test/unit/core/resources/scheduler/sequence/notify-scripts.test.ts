/** In a planned move, the old node's proxy stops only after the new node's notify script. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { AgentName, Constraint } from "../../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../../src/core/cib/options/attribute-sets.js";
import { INFINITY } from "../../../../../../src/core/model/score.js";
import type { Schedule } from "../../../../../../src/core/resources/scheduler/schedule.js";
import { converged } from "../run-transitions.js";
import {
  actionName,
  type Cluster,
  clone,
  cluster,
  colocation,
  location,
  monitor,
  order,
  primitive,
  scheduleFor,
  waitsFor,
  withNodeAttribute,
  withOperation,
  withStatusAttributes,
} from "../small-cluster.js";

const own = (type: string): AgentName => ({ class: "ocf", provider: "quorate", type });
const HAPROXY = own("haproxy");
const UNIT: AgentName = { class: "systemd", type: "traefik" };
const PROMOTE = "promote script:1 on n2";
const STOP = "stop proxy:0 on n1";

/** Returns a pair that runs a proxy on both nodes. n1 is the master. */
function pair({ proxy = HAPROXY, master = own("Dummy"), constraints = [] as Constraint[] } = {}): Cluster {
  const params = optionsOf(master.type === "vip" ? { ip: "198.18.0.100" } : {});
  const fresh = cluster(["n1", "n2"], {
    properties: optionsOf({ "stonith-enabled": "false" }),
    resources: [
      clone("proxies", primitive("proxy", { agent: proxy, operations: [monitor(5)] })),
      primitive("master", { agent: master, params }),
      clone("scripts", primitive("script", { agent: own("notify") }), { promotable: "true" }),
    ],
    constraints: [
      location("master", "n1", 100),
      colocation("master", "proxies"),
      { kind: "colocation", id: "follow", resource: "scripts", role: "Promoted", with: "master", score: INFINITY },
      ...constraints,
    ],
  });
  const score = { "master-script": "1" };
  return converged(withStatusAttributes(withStatusAttributes(fresh, "n1", score), "n2", score));
}

const inStandby = (before: Cluster) => withNodeAttribute(before, "n1", { standby: "on" });

const withCrashedProxy = (before: Cluster, node: string, agent: AgentName) =>
  withOperation(before, node, "proxy", "monitor", { agent, interval: 5, rc: 7 });

function promotion({ graph }: Schedule) {
  const action = graph.actions.find((each) => actionName(each) === PROMOTE);
  assert.ok(action?.kind === "resource");
  return { timeoutMs: action.timeoutMs, wait: action.params.CRM_meta_script_wait };
}

for (const proxy of [HAPROXY, own("nginx"), UNIT]) {
  for (const master of [own("Dummy"), own("vip")]) {
    test(`${proxy.type} waits for the script that follows a ${master.type}, in a standby and in a shutdown`, () => {
      const before = pair({ proxy, master });
      for (const leaving of [inStandby(before), withStatusAttributes(before, "n1", { shutdown: "1800000000" })]) {
        const result = scheduleFor(leaving);
        assert.ok(waitsFor(result, STOP, PROMOTE));
        assert.deepEqual(promotion(result), { timeoutMs: 80_000, wait: "60000" });
      }
    });
  }
}

test("the proxy still waits if the move is scheduled again while the script runs", () => {
  const steps = [
    ["n1", "master", "stop", own("Dummy")],
    ["n2", "master", "start", own("Dummy")],
    ["n1", "script", "demote", own("notify")],
    ["n1", "script", "stop", own("notify")],
  ] as const;
  const moved = steps.reduce(
    (before, [node, resource, name, agent]) => withOperation(before, node, resource, name, { agent }),
    inStandby(pair()),
  );
  const running = withOperation(moved, "n2", "script", "promote", { agent: own("notify"), outcome: "pending" });
  assert.ok(waitsFor(scheduleFor(running), STOP, "promote script:0 on n2"));
});

test("the stop of a crashed proxy does not wait, and the script gets no more time", () => {
  const result = scheduleFor(inStandby(withCrashedProxy(pair(), "n1", HAPROXY)));
  assert.ok(!waitsFor(result, STOP, PROMOTE));
  assert.deepEqual(promotion(result), { timeoutMs: 20_000, wait: undefined });
});

test("the script does not delay the restart of a crashed unit on the new node", () => {
  const result = scheduleFor(inStandby(withCrashedProxy(pair({ proxy: UNIT }), "n2", UNIT)));
  assert.ok(!waitsFor(result, "start proxy:1 on n2", PROMOTE));
});

test("the script does not delay a start that waits for the proxy's stop", () => {
  const constraints = [order("proxies", "master", { firstAction: "stop", orderKind: "Optional", symmetrical: false })];
  const result = scheduleFor(inStandby(pair({ constraints })));
  assert.ok(waitsFor(result, "start master on n2", STOP));
  assert.ok(!waitsFor(result, STOP, PROMOTE));
});
