/** Which bans are retried, and when. The scenarios in test/scenario/resources/retry-*.scn show whole recoveries. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { optionsOf } from "../../../../../../src/core/cib/options/attribute-sets.js";
import { fullText } from "../../../../../../src/core/resources/scheduler/explain/context.js";
import { explainState } from "../../../../../../src/core/resources/scheduler/explain/explain.js";
import { runScheduler } from "../../../../../../src/core/resources/scheduler/pipeline.js";
import { converged } from "../run-transitions.js";
import {
  type Cluster,
  cluster,
  group,
  location,
  NOW,
  primitive,
  toSnapshot,
  withProperty,
  withStatusAttributes,
} from "../small-cluster.js";

const NODES = ["lb1", "lb2"];

/** `first` runs on lb1. `proxy` has just failed on both nodes, after this many retries on each. */
function proxyDown(firstAgent: string, retries: readonly number[]): Cluster {
  const first = { ...primitive("first"), agent: { class: "ocf", provider: "test", type: firstAgent } } as const;
  const empty = cluster(NODES, {
    properties: optionsOf({ "stonith-enabled": "false" }),
    resources: [group("web", [first, primitive("proxy")])],
    constraints: [location("web", "lb1", 10)],
  });
  const failed = NODES.reduce(
    (before, node, index) =>
      withStatusAttributes(before, node, {
        "fail-count-proxy#start_0": "INFINITY",
        "last-failure-proxy#start_0": String(NOW / 1000),
        "failure-retries-proxy": `${retries[index]} ${NOW / 1000}`,
      }),
    empty,
  );
  return converged(failed);
}

function run(before: Cluster, maxDelay: string) {
  return runScheduler(toSnapshot(withProperty(before, { "failure-retry-max-delay": maxDelay })));
}

function retries(before: Cluster, maxDelay = "20s"): string[] {
  return run(before, maxDelay).plan.retries.map(({ node, dueAt }) => `${NODES[node]} in ${(dueAt - NOW) / 1000} s`);
}

test("nothing is retried with Pacemaker's behavior", () => {
  assert.deepEqual(retries(proxyDown("Dummy", [0, 0]), "0"), []);
});

test("the node that is due first is retried, and the delay is capped", () => {
  assert.deepEqual(retries(proxyDown("Dummy", [2, 1])), ["lb2 in 4 s"]);
  assert.deepEqual(retries(proxyDown("Dummy", [2000, 2000])), ["lb1 in 20 s"]);
});

test("a retry that moves a running service has a higher cap, but one that moves an address does not", () => {
  const longBroken = (agent: string) =>
    withStatusAttributes(proxyDown(agent, [9, 9]), "lb2", {
      "last-failure-proxy#start_0": String(NOW / 1000 - 10),
      "failure-retries-proxy": `9 ${NOW / 1000 - 10}`,
    });
  assert.deepEqual(retries(longBroken("Dummy")), ["lb1 in 20 s"]);
  assert.deepEqual(retries(longBroken("IPaddr2")), ["lb2 in 10 s"]);
});

test("the explanation says when the retry is due", () => {
  assert.match(
    explainState(run(proxyDown("Dummy", [2, 5]), "20s"), "proxy")
      .flatMap(({ points }) => points.map(fullText))
      .join("\n"),
    /lb1 .*; retry 3 is due in 8 s/,
  );
});
