/** Each `no-quorum-policy` in a partition without quorum. lb1 (the DC) and lb2 are in it, and lb3 is unreachable. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { Primitive, Resource } from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { currentView } from "../../../../../src/core/resources/scheduler/current.js";
import { converged } from "./run-transitions.js";
import {
  actionNames,
  type Cluster,
  clone,
  cluster,
  fenceDevice,
  location,
  primitive,
  scheduleFor,
  summary,
  toSnapshot,
  waitsFor,
  withConfiguration,
  withMeta,
  withNode,
  withNodeAttribute,
  withOperation,
  withProperty,
  withState,
  withStatusAttributes,
} from "./small-cluster.js";

const NODES = ["lb1", "lb2", "lb3"];
const POLICIES = ["stop", "freeze", "ignore", "demote", "suicide"] as const;
type Policy = (typeof POLICIES)[number];

const vip = primitive("vip");
const db = primitive("db");

/** Runs fence and vip on lb1, db on lb2 and app on lb3. Then lb3 is lost, and so is quorum. */
function inquoratePartition(
  policy: Policy,
  extraResources: readonly Resource[] = [],
  primitives: readonly Primitive[] = [vip, db],
): Cluster {
  const app = primitive("app");
  const locations = [location("fence", "lb1", 10), location("vip", "lb1", 10), location("db", "lb2", 10)];
  const before = cluster(NODES, {
    resources: [fenceDevice(), ...primitives, app, ...extraResources],
    constraints: [...locations, location("app", "lb3", 10)],
    properties: optionsOf({ "no-quorum-policy": policy }),
  });
  return withoutQuorum(converged(before));
}

function withoutQuorum(before: Cluster): Cluster {
  const previouslyQuorate = NODES.reduce((current, node) => withNode(current, node, { wasQuorate: true }), before);
  return { ...withState(previouslyQuorate, "lb3", "lost"), quorate: false };
}

function withNewResources(before: Cluster, ...resources: readonly Resource[]): Cluster {
  return withConfiguration(before, { resources: [...before.configuration.resources, ...resources] });
}

function assertSummary(before: Cluster, lines: readonly string[]): void {
  assert.deepEqual(summary(scheduleFor(before)), lines);
}

const STOPS = ["stop fence lb1", "stop vip lb1", "stop db lb2"];
const FENCING = ["fence lb1", "fence lb2"];

describe("running, lost and new resources", () => {
  const expected: Record<Policy, readonly string[]> = {
    stop: STOPS,
    freeze: [],
    ignore: ["fence lb3", "move app lb3 -> lb2", "start new lb1"],
    demote: STOPS,
    suicide: [...FENCING, ...STOPS],
  };
  for (const policy of POLICIES) {
    test(policy, () => assertSummary(withNewResources(inquoratePartition(policy), primitive("new")), expected[policy]));
  }
});

describe("requires", () => {
  const requiresNothing = primitive("free", { meta: optionsOf({ requires: "nothing" }) });
  const requiresQuorum = primitive("simple", { meta: optionsOf({ requires: "quorum" }) });

  test("requires=nothing: the resource starts and keeps running under stop, freeze and demote", () => {
    for (const policy of ["stop", "freeze", "demote"] as const) {
      const lines = summary(scheduleFor(withNewResources(inquoratePartition(policy, [], [vip]), requiresNothing)));
      assert.ok(
        lines.some((line) => line.startsWith("start free ")),
        `${policy}: ${lines.join(", ")}`,
      );
      assertSummary(converged(withNewResources(inquoratePartition(policy), requiresNothing)), []);
    }
  });

  test("requires=nothing: the resource does not start on a node that is about to be fenced", () => {
    assert.ok(
      !actionNames(scheduleFor(withNewResources(inquoratePartition("suicide"), requiresNothing))).some((name) =>
        name.startsWith("start"),
      ),
    );
  });

  test("requires=quorum: the resource is treated as with requires=fencing", () => {
    for (const policy of ["stop", "freeze", "demote"] as const) {
      assert.ok(
        !actionNames(scheduleFor(withNewResources(inquoratePartition(policy), requiresQuorum))).some((name) =>
          name.startsWith("start simple"),
        ),
      );
    }
    const ignoreResult = scheduleFor(withNewResources(inquoratePartition("ignore"), requiresQuorum, primitive("new")));
    assert.ok(waitsFor(ignoreResult, "start simple on lb1", "fence lb3"), "it could be active there");
    assert.ok(waitsFor(ignoreResult, "start new on lb2", "fence lb3"));
  });
});

describe("freeze", () => {
  test("a failed resource is recovered where it runs, and moves within the partition", () => {
    const failing = withOperation(inquoratePartition("freeze"), "lb2", "db", "monitor", { interval: 10_000, rc: 7 });
    assertSummary(failing, ["recover db lb2"]);
    assertSummary(withNodeAttribute(inquoratePartition("freeze"), "lb2", { standby: "on" }), ["move db lb2 -> lb1"]);
  });

  test("a resource of the other partition is not recovered, even if it needs no fencing", () => {
    const requiresQuorum = primitive("simple", { meta: optionsOf({ requires: "quorum" }) });
    const before = cluster(NODES, {
      resources: [fenceDevice(), requiresQuorum],
      constraints: [location("simple", "lb3", 10)],
      properties: optionsOf({ "no-quorum-policy": "freeze" }),
    });
    const lines = actionNames(scheduleFor(withoutQuorum(converged(before))));
    assert.ok(!lines.some((line) => line.startsWith("start")), lines.join(", "));
  });

  test("a resource whose probe failed is stopped but not started, because it may run elsewhere", () => {
    const rejoined = withNode(inquoratePartition("freeze"), "lb2", { operations: {} });
    const probeFailed = withOperation(rejoined, "lb2", "db", "monitor", { outcome: "timed-out", rc: 1, expectedRc: 7 });
    assertSummary(probeFailed, ["stop db lb2"]);
  });

  test("a resource found by a probe keeps running, but is not restarted after a failure", () => {
    const rejoined = withNode(inquoratePartition("freeze"), "lb2", { operations: {} });
    const found = withOperation(rejoined, "lb2", "db", "monitor", { expectedRc: 7 });
    assertSummary(found, []);
    assertSummary(withOperation(found, "lb2", "db", "monitor", { interval: 10_000, rc: 7 }), ["stop db lb2"]);
  });

  test("a stopped resource stays stopped", () => {
    const stopped = withOperation(inquoratePartition("freeze"), "lb2", "db", "stop");
    assertSummary(stopped, []);
  });

  test("a pending start is repeated, and a pending stop is awaited", () => {
    const starting = withOperation(inquoratePartition("freeze"), "lb2", "db", "start", { outcome: "pending" });
    assert.ok(actionNames(scheduleFor(starting)).includes("start db on lb2"));
    const stopping = withOperation(inquoratePartition("freeze"), "lb2", "db", "stop", { outcome: "pending" });
    assertSummary(stopping, []);
  });

  test("a member with a failed stop is fenced by its own partition", () => {
    const failed = withOperation(inquoratePartition("freeze"), "lb2", "db", "stop", { rc: 1 });
    assertSummary(failed, ["fence lb2", "recover db lb2 -> lb1"]);
  });
});

describe("pending operations", () => {
  test("no-quorum-policy=stop: a resource with a pending start is stopped", () => {
    const starting = withOperation(inquoratePartition("stop"), "lb2", "db", "start", { outcome: "pending" });
    assertSummary(starting, STOPS);
  });
});

describe("demote", () => {
  const promotable = clone("dbs", primitive("store"), { promotable: "true", "clone-max": "2" });

  test("unpromoted replicas keep running; nothing new starts", () => {
    const before = inquoratePartition("demote", [promotable]);
    const changes = scheduleFor(before).summary.filter(({ subject }) => subject.startsWith("store"));
    assert.deepEqual(changes, []);
    const fresh = withNewResources(inquoratePartition("demote"), promotable);
    assert.ok(!actionNames(scheduleFor(fresh)).some((name) => name.startsWith("start store")));
  });

  test("a promoted replica is demoted", () => {
    const before = inquoratePartition("demote", [promotable]);
    const node = NODES.find((name) => before.status.nodes[name]?.operations.store_start_0) ?? "";
    const lines = summary(scheduleFor(withOperation(before, node, "store", "promote")));
    assert.deepEqual(
      lines.filter((line) => line.includes("store")),
      [`demote store:0 ${node}`],
    );
  });
});

describe("maintenance", () => {
  for (const policy of ["stop", "demote", "suicide"] as const) {
    test(`${policy}: a resource in maintenance is left as it is, and its node is not fenced`, () => {
      assertSummary(withProperty(inquoratePartition(policy), { "maintenance-mode": "true" }), []);
      const lines = summary(scheduleFor(withNodeAttribute(inquoratePartition(policy), "lb2", { maintenance: "true" })));
      assert.ok(!lines.some((line) => line.endsWith("lb2")), lines.join(", "));
      const unmanaged = summary(scheduleFor(withMeta(inquoratePartition(policy), "db", { "is-managed": "false" })));
      assert.ok(!unmanaged.includes("stop db lb2"));
    });
  }
});

describe("nodes never seen", () => {
  const loneNode = (policy: Policy) => ({
    ...withState(withState(cluster(NODES, { resources: [fenceDevice(), vip] }), "lb2", "unseen"), "lb3", "unseen"),
    quorate: false,
    policy,
  });

  test("only no-quorum-policy=ignore fences them, and it does so before anything starts", () => {
    for (const policy of POLICIES) {
      const result = scheduleFor(withProperty(loneNode(policy), { "no-quorum-policy": policy }));
      const fencing = summary(result).filter((line) => line.startsWith("fence "));
      assert.deepEqual(fencing, policy === "ignore" ? ["fence lb2", "fence lb3"] : [], policy);
      if (policy === "ignore") assert.ok(waitsFor(result, "start vip on lb1", "fence lb3"));
      else assert.ok(!actionNames(result).some((name) => name.startsWith("start")), policy);
    }
  });
});

describe("suicide", () => {
  test("every member is fenced, the DC last; resources are stopped without waiting for that", () => {
    const result = scheduleFor(inquoratePartition("suicide"));
    assert.ok(waitsFor(result, "fence lb1", "fence lb2"));
    assert.ok(actionNames(result).includes("stop db on lb2"), "executed, not implied by fencing");
    assert.ok(!waitsFor(result, "stop db on lb2", "fence lb2"));
  });

  test("the last node cannot be fenced, so it stops its resources", () => {
    assertSummary(withState(inquoratePartition("suicide"), "lb2", "fenced"), ["stop fence lb1", "stop vip lb1"]);
  });

  test("a node that never had quorum, or is shutting down, is not fenced", () => {
    const restarted = withNode(inquoratePartition("suicide"), "lb2", { wasQuorate: false, operations: {} });
    assert.deepEqual(summary(scheduleFor(restarted))[0], "fence lb1");
    assert.ok(!summary(scheduleFor(restarted)).includes("fence lb2"));
    const leaving = withStatusAttributes(inquoratePartition("suicide"), "lb2", { shutdown: "1" });
    assert.ok(!summary(scheduleFor(leaving)).includes("fence lb2"));
  });

  test("with fencing disabled the policy acts like stop; without a fence device nothing changes", () => {
    assertSummary(withProperty(inquoratePartition("suicide"), { "stonith-enabled": "false" }), STOPS);
    const [, ...others] = inquoratePartition("suicide").configuration.resources;
    const lines = summary(scheduleFor(withConfiguration(inquoratePartition("suicide"), { resources: others })));
    assert.deepEqual(lines, []);
  });

  test("a stop that fails is not repeated: fencing is scheduled", () => {
    const failed = withOperation(inquoratePartition("suicide"), "lb2", "db", "stop", { rc: 1 });
    const result = scheduleFor(failed);
    assert.ok(!actionNames(result).includes("stop db on lb2"));
    assert.ok(summary(result).includes("fence lb2"));
  });

  test("no member is fenced once quorum is back", () => {
    assertSummary({ ...inquoratePartition("suicide"), quorate: true }, ["fence lb3", "move app lb3 -> lb2"]);
  });

  test("the status shows all nodes as unclean", () => {
    const { nodes } = currentView(toSnapshot(inquoratePartition("suicide")));
    assert.deepEqual(
      nodes.map((node) => node.statusText),
      ["UNCLEAN (online)", "UNCLEAN (online)", "UNCLEAN (offline)"],
    );
  });
});
