/** The actions of a transition and their order: stops and starts, probes, monitors, recovery and fencing. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { currentView } from "../../../../../src/core/resources/scheduler/current.js";
import { schedule } from "../../../../../src/core/resources/scheduler/schedule.js";
import { converged } from "./run-transitions.js";
import {
  actionNames,
  type Cluster,
  clone,
  cluster,
  colocation,
  fenceDevice,
  group,
  location,
  monitor,
  NOW,
  operation,
  order,
  primitive,
  scheduleFor,
  summary,
  toSnapshot,
  waitsFor,
  withAwaited,
  withConfiguration,
  withMeta,
  withNode,
  withNodeAttribute,
  withOperation,
  withProperty,
  withRequest,
  withState,
} from "./small-cluster.js";

const NODES = ["lb1", "lb2", "lb3"];
const vip = primitive("vip", { operations: [monitor(10_000)] });

/** Fence device on lb1, vip on lb2. */
function runningCluster(extra: readonly ReturnType<typeof primitive>[] = []): Cluster {
  return converged(cluster(NODES, { resources: [fenceDevice(), vip, ...extra] }));
}

function reasonsFor(before: Cluster, subject: string): readonly string[] {
  const line = scheduleFor(before).summary.find((other) => other.subject === subject);
  return line?.because ?? [];
}

describe("probes", () => {
  test("every node is probed before anything starts, and only once", () => {
    const result = scheduleFor(cluster(NODES, { resources: [fenceDevice(), vip] }));
    for (const node of NODES) assert.ok(waitsFor(result, "start vip on lb2", `monitor vip on ${node}`));
    const probe = result.graph.actions.find((action) => action.kind === "resource" && action.operation === "monitor");
    assert.deepEqual(probe?.kind === "resource" && [probe.operation, probe.interval, probe.expectedRc], [
      "monitor",
      0,
      7,
    ]);
    assert.deepEqual(actionNames(scheduleFor(runningCluster())), []);
  });

  test("probes of one resource differ only in their node variables", () => {
    const { graph } = scheduleFor(cluster(NODES, { resources: [fenceDevice(), vip] }));
    const probes = graph.actions.flatMap((action) =>
      action.kind === "resource" && action.resource === "vip" && action.expectedRc === 7 ? [action] : [],
    );
    assert.deepEqual(probes.map(({ node }) => node).sort(), NODES);
    for (const { node, params } of probes) {
      const { CRM_meta_on_node, CRM_meta_on_node_uuid, ...others } = params;
      assert.equal(CRM_meta_on_node, node);
      assert.equal(CRM_meta_on_node_uuid, String(NODES.indexOf(node) + 1));
      assert.deepEqual(others, { CRM_meta_name: "monitor", CRM_meta_op_target_rc: "7", CRM_meta_timeout: "20000" });
    }
  });

  test("multiple-active: stop_unexpected stops the extra instance, stop_only stops all, and block stops none", () => {
    const scheduleFoundTwice = (policy: string) => {
      const resources = [fenceDevice(), primitive("vip", { meta: optionsOf({ "multiple-active": policy }) })];
      const start = converged(cluster(NODES, { resources, constraints: [location("vip", "lb2", 100)] }));
      return scheduleFor(withOperation(start, "lb3", "vip", "monitor", { expectedRc: 7 }));
    };
    assert.deepEqual(actionNames(scheduleFoundTwice("stop_unexpected")).sort(), ["stop vip on lb3"]);
    assert.deepEqual(actionNames(scheduleFoundTwice("stop_only")).sort(), ["stop vip on lb2", "stop vip on lb3"]);
    assert.deepEqual(actionNames(scheduleFoundTwice("block")), []);
    assert.deepEqual(actionNames(scheduleFoundTwice("stop_start")), [
      "stop vip on lb2",
      "stop vip on lb3",
      "start vip on lb2",
    ]);
  });

  test("a leased address that is found twice is restarted only if multiple-active asks for that", () => {
    const startsWhenFoundTwice = (meta: Record<string, string>) => {
      const agent = { class: "ocf", provider: "quorate", type: "vip" } as const;
      const resources = [fenceDevice(), primitive("vip", { agent, meta: optionsOf(meta) })];
      const start = converged(cluster(NODES, { resources, constraints: [location("vip", "lb2", 100)] }));
      const foundTwice = toSnapshot(withOperation(start, "lb3", "vip", "monitor", { expectedRc: 7 }));
      return actionNames(schedule({ ...foundTwice, leases: "none" })).filter((name) => name.startsWith("start"));
    };
    assert.deepEqual(startsWhenFoundTwice({}), []);
    assert.deepEqual(startsWhenFoundTwice({ "multiple-active": "stop_start" }), ["start vip on lb2"]);
  });

  test("a resource found on two nodes is stopped on both and started once", () => {
    const actual = new Set(["vip@lb1", "vip@lb3"]);
    const finalState = converged(cluster(NODES, { resources: [fenceDevice(), vip] }), actual);
    assert.equal([...actual].filter((where) => where.startsWith("vip@")).length, 1);
    assert.deepEqual(summary(scheduleFor(finalState)), []);
  });

  test("a healthy resource stops only after the probes of related resources", () => {
    const db = primitive("db");
    const web = primitive("web");
    const locations = [location("db", "lb2", 100), location("web", "lb3", 10)];
    const before = converged(
      cluster(NODES, { resources: [fenceDevice(), db, web], constraints: [...locations, order("db", "web")] }),
    );
    const rejoined = withNode(before, "lb2", { operations: {} });
    for (const probe of ["monitor db on lb2", "monitor web on lb2"]) {
      assert.ok(waitsFor(scheduleFor(rejoined), "stop web on lb3", probe), probe);
    }
    assert.ok(!waitsFor(scheduleFor(rejoined), "stop web on lb3", "monitor fence on lb2"));
  });
});

describe("monitors", () => {
  test("a monitor is armed after the start", () => {
    const result = scheduleFor(cluster(NODES, { resources: [fenceDevice(), vip] }));
    assert.ok(waitsFor(result, "monitor_10000 vip on lb2", "start vip on lb2"));
  });

  test("a new interval cancels the old monitor and arms a new one", () => {
    const changed = { ...vip, operations: [monitor(5_000)] };
    const later = withConfiguration(runningCluster(), { resources: [fenceDevice(), changed] });
    assert.deepEqual(actionNames(scheduleFor(later)), ["monitor_5000 vip on lb2", "cancel_10000 vip on lb2"]);
    assert.deepEqual(actionNames(scheduleFor(converged(later))), []);
  });

  test("a new timeout re-arms the monitor without a restart", () => {
    const changed = { ...vip, operations: [monitor(10_000, { timeout: "7s" })] };
    const later = withConfiguration(runningCluster(), { resources: [fenceDevice(), changed] });
    assert.deepEqual(actionNames(scheduleFor(later)), ["monitor_10000 vip on lb2"]);
  });

  test("maintenance pauses monitors, but is-managed=false does not", () => {
    const inMaintenance = withProperty(runningCluster(), { "maintenance-mode": "true" });
    assert.deepEqual(actionNames(scheduleFor(inMaintenance)), ["cancel_10000 vip on lb2"]);
    const after = withProperty(converged(inMaintenance), { "maintenance-mode": "false" });
    assert.deepEqual(actionNames(scheduleFor(after)), ["monitor_10000 vip on lb2"]);
    assert.deepEqual(actionNames(scheduleFor(withMeta(runningCluster(), "vip", { "is-managed": "false" }))), []);
  });

  test("timeout, check level and interval reach the agent", () => {
    const withDeepCheck = primitive("vip", {
      params: optionsOf({ ip: "198.18.0.10" }),
      operations: [monitor(10_000, { timeout: "5s", OCF_CHECK_LEVEL: "10" }), operation("start", { timeout: "60s" })],
    });
    const { graph } = scheduleFor(cluster(["lb1"], { resources: [fenceDevice(), withDeepCheck] }));
    const findAction = (name: string, interval: number) =>
      graph.actions.find(
        (action) =>
          action.kind === "resource" &&
          action.resource === "vip" &&
          action.operation === name &&
          action.interval === interval,
      );
    const start = findAction("start", 0);
    const recurring = findAction("monitor", 10_000);
    assert.ok(start?.kind === "resource" && recurring?.kind === "resource");
    assert.equal(start.timeoutMs, 60_000);
    assert.equal(start.params.ip, "198.18.0.10");
    assert.equal(start.params.OCF_CHECK_LEVEL, undefined);
    assert.equal(recurring.timeoutMs, 5_000);
    assert.deepEqual(
      [recurring.params.OCF_CHECK_LEVEL, recurring.params.CRM_meta_interval, recurring.params.CRM_meta_timeout],
      ["10", "10000", "5000"],
    );
  });
});

describe("recovery", () => {
  const failsOnLb2 = (before: Cluster, rc = 7) =>
    withOperation(before, "lb2", "vip", "monitor", { interval: 10_000, rc });
  const onFail = (value: string) => ({ ...vip, operations: [monitor(10_000, { "on-fail": value })] });
  const withOnFail = (value: string) =>
    failsOnLb2(converged(cluster(NODES, { resources: [fenceDevice(), onFail(value)] })));

  test("a failed monitor leads to a stop, a start and a new monitor", () => {
    const failed = failsOnLb2(runningCluster());
    assert.deepEqual(summary(scheduleFor(failed)), ["recover vip lb2"]);
    assert.deepEqual(reasonsFor(failed, "vip"), ["the monitor of vip failed on lb2 (not running)"]);
    assert.deepEqual(actionNames(scheduleFor(failed)), [
      "stop vip on lb2",
      "start vip on lb2",
      "monitor_10000 vip on lb2",
    ]);
    assert.ok(waitsFor(scheduleFor(failed), "start vip on lb2", "stop vip on lb2"));
  });

  test("on-fail selects the response to a failed monitor", () => {
    assert.deepEqual(summary(scheduleFor(withOnFail("stop"))), ["stop vip lb2"]);
    assert.deepEqual(summary(scheduleFor(withOnFail("block"))), []);
    assert.deepEqual(summary(scheduleFor(withOnFail("ignore"))), []);
    assert.deepEqual(summary(scheduleFor(withOnFail("fence"))), ["fence lb2", "recover vip lb2 -> lb3"]);
    assert.deepEqual(summary(scheduleFor(withOnFail("standby"))), ["recover vip lb2 -> lb3"]);
  });

  test("on-fail stop and standby last until the failure is cleaned up", () => {
    const stopped = converged(withOnFail("stop"));
    assert.deepEqual(summary(scheduleFor(stopped)), []);
    const afterStandby = converged(withOnFail("standby"));
    assert.deepEqual(summary(scheduleFor(afterStandby)), []);
    assert.equal(currentView(toSnapshot(afterStandby)).nodes[1]?.statusText, "standby (on-fail)");
    const { vip_monitor_10000: _, ...cleaned } = stopped.status.nodes.lb2?.operations ?? {};
    assert.deepEqual(summary(scheduleFor(withNode(stopped, "lb2", { operations: cleaned }))), ["start vip lb2"]);
  });

  test("an unmanaged resource that is found stopped is not recovered", () => {
    const failed = withMeta(failsOnLb2(runningCluster()), "vip", { "is-managed": "false" });
    assert.deepEqual(summary(scheduleFor(failed)), []);
    const view = currentView(toSnapshot(failed)).resources[1];
    assert.ok(view?.kind === "primitive");
    assert.deepEqual([view.on.length, view.managed], [0, false]);
  });

  test("a failed stop fences the node, or blocks the resource if fencing is disabled", () => {
    const failed = withOperation(runningCluster(), "lb2", "vip", "stop", { rc: 1 });
    assert.deepEqual(summary(scheduleFor(failed)), ["fence lb2", "recover vip lb2 -> lb3"]);
    assert.ok(waitsFor(scheduleFor(failed), "start vip on lb3", "fence lb2"));
    assert.deepEqual(summary(scheduleFor(withProperty(failed, { "stonith-enabled": "false" }))), []);
  });

  test("a failure older than the failure-timeout is ignored", () => {
    const expiring = { ...vip, meta: optionsOf({ "failure-timeout": "60s" }) };
    const start = converged(cluster(NODES, { resources: [fenceDevice(), expiring] }));
    const failed = failsOnLb2(start);
    assert.deepEqual(summary(scheduleFor(failed)), ["recover vip lb2"]);
    assert.deepEqual(summary(scheduleFor({ ...failed, now: NOW + 60_000 })), []);
  });

  test("a resource that is not installed on a node moves at once", () => {
    const failed = withOperation(runningCluster(), "lb2", "vip", "start", { rc: 5 });
    assert.deepEqual(summary(scheduleFor(failed)), ["recover vip lb2 -> lb3"]);
  });

  test("a pending start is planned again, and a pending stop is awaited", () => {
    const starting = withOperation(runningCluster(), "lb2", "vip", "start", { outcome: "pending", rc: 193 });
    assert.deepEqual(actionNames(scheduleFor(starting)), ["start vip on lb2", "monitor_10000 vip on lb2"]);
    const stopping = withOperation(runningCluster(), "lb2", "vip", "stop", { outcome: "pending", rc: 193 });
    assert.deepEqual(actionNames(scheduleFor(stopping)), []);
  });

  test("changed parameters restart the resource", () => {
    const changed = { ...vip, params: optionsOf({ ip: "198.18.0.11" }) };
    const later = withConfiguration(runningCluster(), { resources: [fenceDevice(), changed] });
    assert.deepEqual(summary(scheduleFor(later)), ["restart vip lb2"]);
    assert.deepEqual(reasonsFor(later, "vip"), ["the parameters of vip have changed"]);
    assert.deepEqual(summary(scheduleFor(converged(later))), []);
  });

  test("a requested restart happens once", () => {
    const before = runningCluster();
    const callId = before.status.nodes.lb2?.operations.vip_start_0?.callId ?? 0;
    const requested = withRequest(before, { kind: "restart", resource: "vip", after: { lb2: callId } });
    assert.deepEqual(summary(scheduleFor(requested)), ["restart vip lb2"]);
    assert.deepEqual(summary(scheduleFor(converged(requested))), []);
  });

  test("restarting a group restarts all members", () => {
    const web = group("web", [primitive("ip"), primitive("proxy")]);
    const before = converged(cluster(NODES, { resources: [fenceDevice(), web] }));
    const requested = withRequest(before, { kind: "restart", resource: "web", after: { lb2: 99 } });
    assert.deepEqual(summary(scheduleFor(requested)), ["restart ip lb2", "restart proxy lb2"]);
  });
});

describe("orders", () => {
  const db = primitive("db");
  const web = primitive("web");
  const ordered = (extra = {}) =>
    cluster(["lb1"], { resources: [fenceDevice(), db, web], constraints: [order("db", "web", extra)] });

  test("mandatory: resources start in order and stop in reverse", () => {
    const before = ordered();
    assert.ok(waitsFor(scheduleFor(before), "start web on lb1", "start db on lb1"));
    const stopAll = scheduleFor(withProperty(converged(before), { "stop-all-resources": "true" }));
    assert.ok(waitsFor(stopAll, "stop db on lb1", "stop web on lb1"));
  });

  test("mandatory: a restart of the first restarts the second, not the other way round", () => {
    const before = converged(ordered());
    assert.deepEqual(summary(scheduleFor(withOperation(before, "lb1", "db", "monitor", { interval: 5, rc: 1 }))), [
      "recover db lb1",
      "restart web lb1",
    ]);
    assert.deepEqual(summary(scheduleFor(withOperation(before, "lb1", "web", "monitor", { interval: 5, rc: 1 }))), [
      "recover web lb1",
    ]);
  });

  test("mandatory: stopping the first resource stops the second", () => {
    const before = withMeta(converged(ordered()), "db", { "target-role": "Stopped" });
    assert.deepEqual(summary(scheduleFor(before)), ["stop db lb1", "stop web lb1"]);
    assert.deepEqual(summary(scheduleFor(converged(before))), []);
  });

  test("optional: actions are ordered, but stopping the first resource leaves the second running", () => {
    const optional = { orderKind: "Optional" as const };
    assert.ok(waitsFor(scheduleFor(ordered(optional)), "start web on lb1", "start db on lb1"));
    const before = converged(ordered(optional));
    assert.deepEqual(summary(scheduleFor(withMeta(before, "db", { "target-role": "Stopped" }))), ["stop db lb1"]);
  });

  test("asymmetrical: the dependent keeps running", () => {
    const before = converged(ordered({ symmetrical: false }));
    assert.deepEqual(summary(scheduleFor(withMeta(before, "db", { "target-role": "Stopped" }))), ["stop db lb1"]);
  });

  test("an unmanaged dependent does not block a stop", () => {
    const before = converged(ordered());
    const unmanaged = withMeta(before, "web", { "is-managed": "false" });
    assert.deepEqual(summary(scheduleFor(withMeta(unmanaged, "db", { "target-role": "Stopped" }))), ["stop db lb1"]);
  });

  test("an order cycle blocks only the resources in it", () => {
    const before = cluster(["lb1"], {
      resources: [fenceDevice(), db, web],
      constraints: [order("db", "web"), order("web", "db")],
    });
    const result = scheduleFor(before);
    assert.deepEqual(summary(result), ["start fence lb1"]);
  });

  test("a group starts in order, and restarting a member restarts the later ones", () => {
    const chain = group("chain", [primitive("ip"), primitive("proxy"), primitive("log")]);
    const before = cluster(["lb1"], { resources: [fenceDevice(), chain] });
    assert.ok(waitsFor(scheduleFor(before), "start log on lb1", "start ip on lb1"));
    const failed = withOperation(converged(before), "lb1", "proxy", "monitor", { interval: 5, rc: 1 });
    assert.deepEqual(summary(scheduleFor(failed)), ["recover proxy lb1", "restart log lb1"]);
    assert.ok(waitsFor(scheduleFor(failed), "stop proxy on lb1", "stop log on lb1"));
  });

  test("a clone instance that starts or stops on another node does not restart a dependent", () => {
    const resources = [fenceDevice(), clone("dbs", db), web];
    const constraints = [order("dbs", "web"), colocation("web", "dbs"), location("web", "lb2", 100)];
    const start = converged(cluster(["lb1", "lb2"], { resources, constraints }));
    const inStandby = withNodeAttribute(start, "lb1", { standby: "on" });
    assert.deepEqual(summary(scheduleFor(inStandby)), ["move fence lb1 -> lb2", "stop db:0 lb1"]);
    const rejoined = withNodeAttribute(converged(inStandby), "lb1", { standby: "off" });
    assert.ok(
      !summary(scheduleFor(rejoined)).some((line) => line.includes("web")),
      summary(scheduleFor(rejoined)).join(),
    );
    const failedLocally = withOperation(start, "lb2", "db", "monitor", { interval: 5, rc: 1 });
    assert.deepEqual(summary(scheduleFor(failedLocally)), ["recover db:1 lb2", "restart web lb2"]);
    const cloneStopped = withMeta(start, "dbs", { "target-role": "Stopped" });
    assert.deepEqual(summary(scheduleFor(cloneStopped)), ["stop db:0 lb1", "stop db:1 lb2", "stop web lb2"]);
  });

  test("interleaved clones depend only on the instance on the same node", () => {
    const clones = (interleave: string) =>
      cluster(["lb1", "lb2"], {
        resources: [fenceDevice(), clone("dbs", db), clone("webs", web, { interleave })],
        constraints: [order("dbs", "webs")],
      });
    const failing = (before: Cluster) =>
      withOperation(converged(before), "lb1", "db", "monitor", { interval: 5, rc: 1 });
    assert.deepEqual(summary(scheduleFor(failing(clones("true")))), ["recover db:0 lb1", "restart web:0 lb1"]);
    assert.deepEqual(summary(scheduleFor(failing(clones("false")))), [
      "recover db:0 lb1",
      "restart web:0 lb1",
      "restart web:1 lb2",
    ]);
  });

  test("a dependent in a mandatory colocation does not start where its primary cannot", () => {
    const before = cluster(["lb1"], {
      properties: optionsOf({ "no-quorum-policy": "stop" }),
      resources: [fenceDevice(), db, { ...web, meta: optionsOf({ requires: "nothing" }) }],
      constraints: [colocation("web", "db")],
    });
    assert.deepEqual(summary(scheduleFor({ ...before, quorate: false })), []);
  });
});

describe("fencing", () => {
  test("the resources of a lost node are recovered only after it is fenced", () => {
    const lost = withState(runningCluster(), "lb2", "lost");
    const result = scheduleFor(lost);
    assert.deepEqual(summary(result), ["fence lb2", "move vip lb2 -> lb3"]);
    assert.ok(waitsFor(result, "start vip on lb3", "fence lb2"));
    assert.ok(!actionNames(result).includes("stop vip on lb2"), "its stop is implied, not executed");
  });

  test("a fence device on a lost node starts elsewhere without waiting for fencing", () => {
    const result = scheduleFor(withState(runningCluster(), "lb1", "lost"));
    assert.ok(!waitsFor(result, "start fence on lb3", "fence lb1"));
  });

  test("a node that was lost before it was probed delays every start", () => {
    const lost = withState(cluster(NODES, { resources: [fenceDevice(), vip] }), "lb3", "lost");
    const result = scheduleFor(lost);
    assert.ok(waitsFor(result, "start vip on lb2", "fence lb3"));
  });

  test("a partition without quorum fences unclean nodes only with no-quorum-policy=ignore", () => {
    const lost = { ...withState(runningCluster(), "lb2", "lost"), quorate: false };
    assert.deepEqual(summary(scheduleFor(withProperty(lost, { "no-quorum-policy": "freeze" }))), []);
    assert.deepEqual(summary(scheduleFor(withProperty(lost, { "no-quorum-policy": "ignore" }))), [
      "fence lb2",
      "move vip lb2 -> lb3",
    ]);
  });

  test("without a fence device, the resources of a lost node are not recovered", () => {
    const before = converged(cluster(NODES, { resources: [fenceDevice(), vip] }));
    const lost = withState(withConfiguration(before, { resources: [vip] }), "lb2", "lost");
    assert.ok(!actionNames(scheduleFor(lost)).some((name) => name.startsWith("start vip")));
  });

  test("with fencing disabled a lost node counts as stopped", () => {
    const lost = withProperty(withState(runningCluster(), "lb2", "lost"), { "stonith-enabled": "false" });
    assert.deepEqual(summary(scheduleFor(lost)), ["start vip lb3"]);
  });

  test("a node whose daemon may return is not fenced, and its resources and their dependents stay in place", () => {
    const web = primitive("web", { operations: [monitor(10_000)] });
    const constraints = [order("vip", "web"), colocation("web", "vip", -1000)];
    const before = converged(cluster(NODES, { resources: [fenceDevice(), vip, web], constraints }));
    for (const fencing of ["true", "false"]) {
      const awaited = withProperty(withAwaited(before, "lb2"), { "stonith-enabled": fencing });
      assert.deepEqual(actionNames(scheduleFor(awaited)), [], `stonith-enabled=${fencing}`);
      assert.equal(currentView(toSnapshot(awaited)).nodes[1]?.statusText, "UNCLEAN (offline)");
      const failing = withOperation(awaited, "lb3", "web", "monitor", { interval: 10_000, rc: 7 });
      assert.deepEqual(summary(scheduleFor(failing)), ["recover web lb3"], "others are recovered where they are");
    }
  });

  test("a fence request is executed without waiting for the node's daemon to restart", () => {
    const requested = withRequest(withAwaited(runningCluster(), "lb2"), { kind: "fence", node: "lb2" });
    assert.deepEqual(summary(scheduleFor(requested)), ["fence lb2", "move vip lb2 -> lb3"]);
  });

  test("a node never seen is fenced first, unless startup-fencing is off", () => {
    const unseen = withState(cluster(NODES, { resources: [fenceDevice(), vip] }), "lb3", "unseen");
    assert.ok(waitsFor(scheduleFor(unseen), "start vip on lb2", "fence lb3"));
    const withoutStartupFencing = scheduleFor(withProperty(unseen, { "startup-fencing": "false" }));
    assert.deepEqual(summary(withoutStartupFencing), ["start fence lb1", "start vip lb2"]);
    assert.deepEqual(summary(scheduleFor({ ...unseen, quorate: false })), []);
  });

  test("a healthy node is fenced on request, and the DC is fenced last", () => {
    const requested = withRequest(withRequest(runningCluster(), { kind: "fence", node: "lb1" }), {
      kind: "fence",
      node: "lb2",
    });
    const result = scheduleFor(requested);
    assert.deepEqual(summary(result), ["fence lb1", "fence lb2", "move fence lb1 -> lb3", "move vip lb2 -> lb3"]);
    assert.ok(waitsFor(result, "fence lb1", "fence lb2"), "lb1 is the DC");
    assert.deepEqual(reasonsFor(requested, "lb1"), ["an administrator asked for it to be fenced"]);
  });

  test("a fenced node does not delay recovery, and one that has left does only if it left the resource running", () => {
    assert.deepEqual(summary(scheduleFor(withState(runningCluster(), "lb2", "fenced"))), ["start vip lb3"]);
    assert.deepEqual(summary(scheduleFor(withState(runningCluster(), "lb2", "left"))), []);
    const stopped = withNode(runningCluster(), "lb2", { state: "left", operations: {} });
    assert.deepEqual(summary(scheduleFor(stopped)), ["start vip lb3"]);
  });

  test("a fenced node that rejoins is probed again", () => {
    const rejoined = withNode(runningCluster(), "lb3", { state: "member", operations: {} });
    assert.deepEqual(actionNames(scheduleFor(rejoined)), ["monitor fence on lb3", "monitor vip on lb3"]);
  });
});

test("the order of keys in the input does not matter", () => {
  const before = runningCluster();
  const reversed = <T>(record: Readonly<Record<string, T>>) => Object.fromEntries(Object.entries(record).reverse());
  const snapshot = toSnapshot(withNodeAttribute(before, "lb2", { standby: "on" }));
  const other = {
    ...snapshot,
    nodeIds: reversed(snapshot.nodeIds),
    status: { ...snapshot.status, nodes: reversed(snapshot.status.nodes) },
  };
  assert.deepEqual(schedule(other), schedule(snapshot));
});
