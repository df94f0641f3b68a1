/** Placement of instances: location, stickiness, colocation, priority, groups, clones, failures, and node states. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { INFINITY } from "../../../../../src/core/model/score.js";
import { fullText } from "../../../../../src/core/resources/scheduler/explain/context.js";
import { explainNode, explainState } from "../../../../../src/core/resources/scheduler/explain/explain.js";
import { runScheduler } from "../../../../../src/core/resources/scheduler/pipeline.js";
import { converged } from "./run-transitions.js";
import {
  type Cluster,
  clone,
  cluster,
  colocation,
  fenceDevice,
  group,
  location,
  monitor,
  NOW,
  primitive,
  scheduleFor,
  summary,
  toSnapshot,
  withConfiguration,
  withMeta,
  withNodeAttribute,
  withOperation,
  withProperty,
  withRequest,
  withState,
  withStatusAttributes,
} from "./small-cluster.js";

const NODES = ["lb1", "lb2", "lb3"];
const vip = primitive("vip");

function explainReasons(before: Cluster, instance: string, notOn?: string): string {
  const run = runScheduler(toSnapshot(before));
  const paragraphs = notOn === undefined ? explainState(run, instance) : explainNode(run, instance, notOn);
  return [...new Set(paragraphs.flatMap(({ points }) => points.map(fullText)))].join("\n");
}

describe("location", () => {
  test("the highest score wins", () => {
    const before = cluster(NODES, { resources: [fenceDevice(), vip], constraints: [location("vip", "lb3", 50)] });
    assert.ok(summary(scheduleFor(before)).includes("start vip lb3"));
    assert.match(explainReasons(before, "vip"), /l-vip-lb3/);
  });

  test("a ban is stronger than any preference", () => {
    const constraints = [location("vip", "lb1", INFINITY), { ...location("vip", "lb1", -INFINITY), id: "ban" }];
    const before = cluster(["lb1"], { resources: [fenceDevice(), vip], constraints });
    assert.deepEqual(summary(scheduleFor(before)), ["start fence lb1"]);
    assert.match(explainReasons(before, "vip"), /constraint ban /);
  });

  test("a timed location constraint expires, and a recheck is scheduled for that time", () => {
    const timed = location("vip", "lb3", INFINITY, "2027-01-15T08:00:10Z");
    const before = cluster(NODES, { resources: [fenceDevice(), vip], constraints: [timed] });
    assert.equal(scheduleFor(before).recheckAt, NOW + 10_000);
    assert.ok(summary(scheduleFor(before)).includes("start vip lb3"));
    const later = { ...before, now: NOW + 10_000 };
    assert.ok(summary(scheduleFor(later)).includes("start vip lb2"));
    assert.equal(scheduleFor(later).recheckAt, undefined);
  });

  test("in an asymmetric cluster a resource runs only where a constraint lets it", () => {
    const before = cluster(NODES, {
      properties: optionsOf({ "symmetric-cluster": "false" }),
      resources: [fenceDevice(), vip],
      constraints: [location("fence", "lb2", 0)],
    });
    assert.deepEqual(summary(scheduleFor(before)), ["start fence lb2"]);
    assert.match(explainReasons(before, "vip"), /symmetric-cluster/);
  });
});

test("in an asymmetric cluster a dependent's preference does not enable a node", () => {
  const before = cluster(NODES, {
    properties: optionsOf({ "symmetric-cluster": "false" }),
    resources: [fenceDevice(), primitive("db"), vip],
    constraints: [location("fence", "lb2", 0), location("vip", "lb1", 100), colocation("vip", "db", 50)],
  });
  assert.deepEqual(summary(scheduleFor(before)), ["start fence lb2", "start vip lb1"]);
});

describe("stickiness and moves", () => {
  const sticky = primitive("vip", { meta: optionsOf({ "resource-stickiness": "100" }) });

  test("stickiness outweighs a smaller preference elsewhere", () => {
    const initial = converged(
      cluster(NODES, { resources: [fenceDevice(), sticky], constraints: [location("vip", "lb2", 10)] }),
    );
    const later = withConfiguration(initial, { constraints: [location("vip", "lb3", 99)] });
    assert.deepEqual(summary(scheduleFor(later)), []);
    const stronger = withConfiguration(initial, { constraints: [location("vip", "lb3", 101)] });
    assert.deepEqual(summary(scheduleFor(stronger)), ["move vip lb2 -> lb3"]);
  });

  test("a requested move overrides stickiness, and a ban overrides the move", () => {
    const initial = converged(cluster(NODES, { resources: [fenceDevice(), sticky] }));
    assert.deepEqual(summary(scheduleFor(withRequest(initial, { kind: "move", resource: "vip", to: "lb3" }))), [
      "move vip lb2 -> lb3",
    ]);
    const banned = withConfiguration(initial, { constraints: [location("vip", "lb3", -INFINITY)] });
    assert.deepEqual(summary(scheduleFor(withRequest(banned, { kind: "move", resource: "vip", to: "lb3" }))), []);
    assert.deepEqual(summary(scheduleFor(withRequest(initial, { kind: "move", resource: "vip", from: "lb2" }))), [
      "move vip lb2 -> lb3",
    ]);
  });

  test("standby, maintenance and shutdown make a node unavailable", () => {
    const initial = converged(cluster(NODES, { resources: [fenceDevice(), sticky] }));
    assert.deepEqual(summary(scheduleFor(withNodeAttribute(initial, "lb2", { standby: "on" }))), [
      "move vip lb2 -> lb3",
    ]);
    assert.deepEqual(summary(scheduleFor(withStatusAttributes(initial, "lb2", { shutdown: "1800000000" }))), [
      "move vip lb2 -> lb3",
    ]);
    assert.deepEqual(summary(scheduleFor(withNodeAttribute(initial, "lb2", { maintenance: "true" }))), []);
    const fresh = cluster(NODES, { resources: [fenceDevice(), vip], constraints: [location("vip", "lb2", 100)] });
    assert.ok(summary(scheduleFor(withNodeAttribute(fresh, "lb2", { maintenance: "true" }))).includes("start vip lb3"));
  });

  test("target-role=Stopped stops the resource and is given as the reason", () => {
    const initial = converged(cluster(NODES, { resources: [fenceDevice(), sticky] }));
    const stopped = withMeta(initial, "vip", { "target-role": "Stopped" });
    assert.deepEqual(summary(scheduleFor(stopped)), ["stop vip lb2"]);
    assert.match(explainReasons(stopped, "vip"), /target-role=Stopped/);
  });

  test("stop-all-resources stops everything", () => {
    const initial = converged(cluster(NODES, { resources: [fenceDevice(), sticky] }));
    assert.deepEqual(summary(scheduleFor(withProperty(initial, { "stop-all-resources": "true" }))), [
      "stop fence lb1",
      "stop vip lb2",
    ]);
  });

  test("an orphan is stopped", () => {
    const initial = converged(cluster(NODES, { resources: [fenceDevice(), sticky] }));
    const without = withConfiguration(initial, { resources: [fenceDevice()] });
    assert.deepEqual(summary(scheduleFor(without)), ["stop vip lb2"]);
    assert.deepEqual(summary(scheduleFor(withProperty(without, { "stop-orphan-resources": "false" }))), []);
  });
});

describe("failures", () => {
  const withThreshold = primitive("vip", { meta: optionsOf({ "migration-threshold": "2", "failure-timeout": "60s" }) });
  const failureAttributes = (count: string, secondsAgo: number) => ({
    "fail-count-vip#monitor_10000": count,
    "last-failure-vip#monitor_10000": String(NOW / 1000 - secondsAgo),
  });

  test("a node is banned at the threshold, not before", () => {
    const initial = converged(cluster(NODES, { resources: [fenceDevice(), withThreshold] }));
    assert.deepEqual(summary(scheduleFor(withStatusAttributes(initial, "lb2", failureAttributes("1", 5)))), []);
    const failedTwice = withStatusAttributes(initial, "lb2", failureAttributes("2", 5));
    assert.deepEqual(summary(scheduleFor(failedTwice)), ["move vip lb2 -> lb3"]);
    assert.match(explainReasons(failedTwice, "vip", "lb2"), /migration-threshold/);
  });

  test("failures expire after the failure-timeout, and a recheck is scheduled for that time", () => {
    const initial = converged(cluster(NODES, { resources: [fenceDevice(), withThreshold] }));
    assert.equal(scheduleFor(withStatusAttributes(initial, "lb2", failureAttributes("2", 5))).recheckAt, NOW + 55_000);
    const expired = scheduleFor(withStatusAttributes(initial, "lb2", failureAttributes("2", 61)));
    assert.deepEqual(summary(expired), []);
    assert.equal(expired.recheckAt, undefined);
  });

  test("a fail count of INFINITY bans a node even without migration-threshold, and counts add up across operations", () => {
    const initial = converged(cluster(NODES, { resources: [fenceDevice(), primitive("vip")] }));
    const fatal = withStatusAttributes(initial, "lb2", { "fail-count-vip#start_0": "INFINITY" });
    assert.deepEqual(summary(scheduleFor(fatal)), ["move vip lb2 -> lb3"]);
    const twoOperations = { "fail-count-vip#start_0": "1", "fail-count-vip#monitor_10000": "1" };
    const failedInBoth = withStatusAttributes(
      converged(cluster(NODES, { resources: [fenceDevice(), withThreshold] })),
      "lb2",
      twoOperations,
    );
    assert.deepEqual(summary(scheduleFor(failedInBoth)), ["move vip lb2 -> lb3"]);
  });
});

describe("colocation", () => {
  const db = primitive("db");

  test("the dependent follows its primary, and stays stopped if the primary does", () => {
    const resources = [fenceDevice(), vip, db];
    const constraints = [colocation("vip", "db"), location("db", "lb3", 100)];
    const before = cluster(NODES, { resources, constraints });
    assert.deepEqual(summary(scheduleFor(before)), ["start fence lb1", "start vip lb3", "start db lb3"]);
    const without = withMeta(before, "db", { "target-role": "Stopped" });
    assert.deepEqual(summary(scheduleFor(without)), ["start fence lb1"]);
    assert.match(explainReasons(without, "vip"), /c-vip-db/);
  });

  test("the primary follows the preferences of indirect dependents", () => {
    const resources = [fenceDevice(), db, vip, primitive("web")];
    const constraints = [colocation("vip", "db"), colocation("web", "vip"), location("web", "lb3", 10)];
    assert.deepEqual(summary(scheduleFor(cluster(NODES, { resources, constraints }))), [
      "start fence lb1",
      "start db lb3",
      "start vip lb3",
      "start web lb3",
    ]);
  });

  test("a dependent that can run nowhere else does not stop its primary", () => {
    const constraints = [colocation("vip", "db"), ...NODES.map((node) => location("vip", node, -INFINITY))];
    const result = scheduleFor(cluster(NODES, { resources: [fenceDevice(), db, vip], constraints }));
    assert.deepEqual(summary(result), ["start fence lb1", "start db lb2"]);
  });

  test("if a dependent can share no node with its primary, only the dependent stays stopped", () => {
    const constraints = [
      colocation("vip", "db"),
      colocation("web", "vip"),
      location("vip", "lb1", -INFINITY),
      location("web", "lb2", -INFINITY),
      location("web", "lb3", -INFINITY),
    ];
    const before = cluster(NODES, { resources: [fenceDevice(), db, vip, primitive("web")], constraints });
    assert.deepEqual(summary(scheduleFor(before)), ["start fence lb1", "start db lb2", "start vip lb2"]);
  });

  test("a primary makes way for an anti-colocated group that has only one node", () => {
    const web = group("web", [primitive("ip"), primitive("proxy")]);
    const constraints = [
      colocation("web", "db", -5000),
      location("db", "lb2", 10),
      location("proxy", "lb1", -INFINITY),
    ];
    const before = cluster(["lb1", "lb2"], { resources: [fenceDevice(), db, web], constraints });
    assert.deepEqual(summary(scheduleFor(before)).slice(1), ["start db lb1", "start ip lb2", "start proxy lb2"]);
  });

  test("the colocation of a later member moves the whole group", () => {
    const web = group("web", [primitive("ip"), primitive("proxy")]);
    const constraints = [colocation("proxy", "db"), location("db", "lb3", 10)];
    const before = cluster(NODES, { resources: [fenceDevice(), db, web], constraints });
    assert.deepEqual(summary(scheduleFor(before)).slice(1), ["start db lb3", "start ip lb3", "start proxy lb3"]);
  });

  test("-INFINITY keeps resources apart; a finite negative score is overridden if there is no other node", () => {
    const antiColocated = (score: number) => ({
      resources: [fenceDevice(), db, vip],
      constraints: [colocation("vip", "db", score)],
    });
    assert.deepEqual(summary(scheduleFor(cluster(["lb1"], antiColocated(-INFINITY)))), [
      "start fence lb1",
      "start db lb1",
    ]);
    assert.deepEqual(summary(scheduleFor(cluster(["lb1"], antiColocated(-500)))), [
      "start fence lb1",
      "start db lb1",
      "start vip lb1",
    ]);
  });

  test("of two mutually exclusive resources, the one with the higher priority runs", () => {
    const low = primitive("low");
    const high = primitive("high", { meta: optionsOf({ priority: "10" }) });
    const before = cluster(["lb1"], {
      resources: [fenceDevice(), low, high],
      constraints: [colocation("low", "high", -INFINITY)],
    });
    assert.deepEqual(summary(scheduleFor(before)), ["start fence lb1", "start high lb1"]);
  });
});

describe("groups and clones", () => {
  test("a group runs where the scores of its members add up highest", () => {
    const web = group("web", [primitive("ip"), primitive("proxy")]);
    const constraints = [location("ip", "lb1", 10), location("proxy", "lb3", 30)];
    assert.deepEqual(summary(scheduleFor(cluster(NODES, { resources: [fenceDevice(), web], constraints }))), [
      "start fence lb1",
      "start ip lb3",
      "start proxy lb3",
    ]);
  });

  test("group members after a stopped member stay stopped", () => {
    const web = group("web", [
      primitive("ip"),
      primitive("proxy", { meta: optionsOf({ "target-role": "Stopped" }) }),
      primitive("log"),
    ]);
    assert.deepEqual(summary(scheduleFor(cluster(NODES, { resources: [fenceDevice(), web] }))), [
      "start fence lb1",
      "start ip lb2",
    ]);
  });

  test("a clone has one replica on every node, and replicas stay where they are", () => {
    const before = cluster(NODES, { resources: [fenceDevice(), clone("apis", primitive("api"))] });
    assert.deepEqual(summary(scheduleFor(before)), [
      "start fence lb1",
      "start api:0 lb1",
      "start api:1 lb2",
      "start api:2 lb3",
    ]);
    const running = converged(before);
    assert.deepEqual(summary(scheduleFor(withNodeAttribute(running, "lb1", { standby: "on" }))), [
      "move fence lb1 -> lb2",
      "stop api:0 lb1",
    ]);
  });

  test("clone-max limits the replicas, and a free node takes over for a lost one", () => {
    const twoInstances = cluster(NODES, {
      resources: [fenceDevice(), clone("apis", primitive("api"), { "clone-max": "2" })],
    });
    const running = converged(twoInstances);
    assert.deepEqual(summary(scheduleFor(withState(running, "lb3", "lost"))), ["fence lb3", "move api:1 lb3 -> lb1"]);
    const withLowerMax = withMeta(running, "apis", { "clone-max": "1" });
    assert.deepEqual(summary(scheduleFor(withLowerMax)), ["stop api:1 lb3"]);
  });

  test("a spare replica starts on the preferred node, and the running replica stays", () => {
    const meta = { "clone-max": "2" };
    const running = converged(
      cluster(["lb1", "lb2"], { resources: [fenceDevice(), clone("apis", primitive("api"), meta)] }),
    );
    const oneInstance = converged(withNodeAttribute(running, "lb2", { standby: "on" }));
    const backOnline = withConfiguration(withNodeAttribute(oneInstance, "lb2", { standby: "off" }), {
      constraints: [location("apis", "lb2", 100)],
    });
    assert.deepEqual(summary(scheduleFor(backOnline)), ["start api:1 lb2"]);
  });

  test("two replicas that prefer the same full node do not move", () => {
    const meta = { "clone-max": "2" };
    const running = converged(cluster(NODES, { resources: [fenceDevice(), clone("apis", primitive("api"), meta)] }));
    const preferred = withConfiguration(running, { constraints: [location("apis", "lb3", 100)] });
    assert.deepEqual(summary(scheduleFor(preferred)), []);
  });

  test("a dependent of a clone leaves a replica that is blocked by a failure", () => {
    const failing = primitive("api", { operations: [monitor(10_000, { "on-fail": "block" })] });
    const resources = [fenceDevice(), clone("apis", failing), vip];
    const running = converged(cluster(NODES, { resources, constraints: [colocation("vip", "apis")] }));
    const vipNode = scheduleFor(running).placements.vip?.node ?? "";
    const failureAttributes = withOperation(running, vipNode, "api", "monitor", { interval: 10_000, rc: 1 });
    assert.match(summary(scheduleFor(failureAttributes)).join(), new RegExp(`^move vip ${vipNode} -> `));
  });

  test("a globally unique clone can have several replicas on one node", () => {
    const meta = { "globally-unique": "true", "clone-max": "2", "clone-node-max": "2" };
    const running = converged(cluster(["lb1"], { resources: [fenceDevice(), clone("cips", primitive("cip"), meta)] }));
    assert.deepEqual(
      Object.keys(running.status.nodes.lb1?.operations ?? {}).filter((key) => key.includes("start")),
      ["fence_start_0", "cip:0_start_0", "cip:1_start_0"],
    );
  });

  test("a resource colocated with a clone starts on a node that has an instance", () => {
    const constraints = [colocation("vip", "apis"), location("apis", "lb1", -INFINITY), location("vip", "lb1", 1000)];
    const before = cluster(NODES, { resources: [fenceDevice(), clone("apis", primitive("api")), vip], constraints });
    assert.ok(summary(scheduleFor(before)).some((line) => /^start vip lb[23]$/.test(line)));
  });

  test("each instance of a cloned group contains the whole group", () => {
    const web = group("web", [primitive("ip"), primitive("proxy")]);
    assert.deepEqual(
      summary(scheduleFor(cluster(["lb1", "lb2"], { resources: [fenceDevice(), clone("webs", web)] }))),
      ["start fence lb1", "start ip:0 lb1", "start ip:1 lb2", "start proxy:0 lb1", "start proxy:1 lb2"],
    );
  });
});

test("independent services on promotable clones are spread over the nodes when they start", () => {
  const names = ["a", "b", "c"];
  const configured = cluster(NODES, {
    resources: [
      fenceDevice(),
      ...names.flatMap((name) => [
        clone(`disks-${name}`, primitive(`disk-${name}`), { promotable: "true" }),
        primitive(name),
      ]),
    ],
    constraints: names.map((name) => ({ ...colocation(name, `disks-${name}`), withRole: "Promoted" as const })),
  });
  const scores = Object.fromEntries(names.map((name) => [`master-disk-${name}`, "10"]));
  const before = NODES.reduce((each, node) => withStatusAttributes(each, node, scores), configured);
  const nodes = summary(scheduleFor(before)).flatMap((line) => /^start [abc] (\w+)$/.exec(line)?.[1] ?? []);
  assert.deepEqual(nodes.sort(), NODES);
});
