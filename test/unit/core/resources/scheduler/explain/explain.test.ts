/** `crm why` and `crm explain` in common situations. The command that removes a cause follows `->`. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { readConfiguration } from "../../../../../../sim/scenario/configuration-text.js";
import { optionsOf } from "../../../../../../src/core/cib/options/attribute-sets.js";
import { INFINITY } from "../../../../../../src/core/model/score.js";
import {
  explainNode,
  explainPlacement,
  explainState,
  type Paragraph,
} from "../../../../../../src/core/resources/scheduler/explain/explain.js";
import { runScheduler, type SchedulerRun } from "../../../../../../src/core/resources/scheduler/pipeline.js";
import { converged } from "../run-transitions.js";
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
  order,
  primitive,
  toSnapshot,
  withAwaited,
  withConfiguration,
  withMeta,
  withNodeAttribute,
  withOperation,
  withProperty,
  withRequest,
  withState,
  withStatusAttributes,
} from "../small-cluster.js";

const NODES = ["lb1", "lb2", "lb3"];
const power = fenceDevice("power");
const vip = primitive("vip", { meta: optionsOf({ "resource-stickiness": "100" }) });
const db = primitive("db");
const web = group("g-web", [
  primitive("addr", { meta: optionsOf({ "resource-stickiness": "100" }) }),
  primitive("haproxy", { meta: optionsOf({ "migration-threshold": "1", "failure-timeout": "600s" }) }),
]);

/** `vip` runs on lb2. */
const stable = converged(cluster(NODES, { resources: [power, vip] }));
const withoutFencing = converged(
  cluster(NODES, { properties: optionsOf({ "stonith-enabled": "false" }), resources: [vip] }),
);
/** `db` runs on lb3, and `vip` is colocated with it. */
const colocated = converged(
  cluster(NODES, { resources: [power, db, vip], constraints: [colocation("vip", "db"), location("db", "lb3", 50)] }),
);
/** Both group members run on lb1. */
const grouped = converged(cluster(NODES, { resources: [power, web], constraints: [location("g-web", "lb1", 20)] }));
const ordered = converged(cluster(NODES, { resources: [power, db, vip], constraints: [order("db", "vip")] }));

function runSchedulerOn(before: Cluster): SchedulerRun {
  return runScheduler(toSnapshot(before));
}

function withFailure(before: Cluster, node: string, resource: string, name: string, count: string, rc = 7): Cluster {
  const interval = name === "monitor" ? 10_000 : 0;
  return withStatusAttributes(withOperation(before, node, resource, name, { interval, rc }), node, {
    [`fail-count-${resource}#${name}_${interval}`]: count,
    [`last-failure-${resource}#${name}_${interval}`]: String(NOW / 1000 - 60),
  });
}

function formatParagraphs(paragraphs: readonly Paragraph[]): string[] {
  return paragraphs.flatMap(({ heading, points }) => [
    heading,
    ...points.map(({ text, command }) => `  ${text}${command === undefined ? "" : ` -> ${command}`}`),
  ]);
}

interface Case {
  readonly name: string;
  readonly before: Cluster;
  readonly resource?: string;
  /** If set, the case tests `crm explain RSC NODE`, otherwise `crm why RSC`. */
  readonly node?: string;
  readonly says: readonly string[];
}

function testExplanations(cases: readonly Case[]): void {
  for (const { name, before, resource = "vip", node, says } of cases) {
    test(name, () => {
      const run = runSchedulerOn(before);
      assert.deepEqual(formatParagraphs(node ? explainNode(run, resource, node) : explainState(run, resource)), says);
    });
  }
}

describe("why a resource is on its node", () => {
  testExplanations([
    {
      name: "it is there already",
      before: stable,
      says: ["vip is running on lb2 and stays there.", "  vip is already running on lb2 (stickiness 100)"],
    },
    {
      name: "a constraint prefers the node",
      before: colocated,
      resource: "db",
      says: [
        "db is running on lb3 and stays there.",
        "  vip is already running on lb3 (stickiness 100)",
        "  constraint l-db-lb3 gives db a score of 50 on lb3 -> crm configure delete l-db-lb3",
        "  constraint c-vip-db keeps vip with db",
      ],
    },
    {
      name: "a constraint made by crm resource move",
      before: converged(
        withConfiguration(stable, { constraints: [{ ...location("vip", "lb3", INFINITY), id: "cli-prefer-vip" }] }),
      ),
      says: [
        "vip is running on lb3 and stays there.",
        "  constraint cli-prefer-vip gives vip a score of INFINITY on lb3 -> crm resource clear vip",
        "  vip is already running on lb3 (stickiness 100)",
      ],
    },
    {
      name: "it is colocated with another resource",
      before: colocated,
      says: [
        "vip is running on lb3 and stays there.",
        "  constraint c-vip-db keeps vip with db, which runs on lb3",
        "  vip is already running on lb3 (stickiness 100)",
        "  constraint l-db-lb3 gives db a score of 50 on lb3 -> crm configure delete l-db-lb3",
      ],
    },
    {
      name: "a group member follows its group",
      before: grouped,
      resource: "g-web",
      says: [
        "addr is running on lb1 and stays there.",
        "  addr is already running on lb1 (stickiness 100)",
        "  constraint l-g-web-lb1 gives addr a score of 20 on lb1 -> crm configure delete l-g-web-lb1",
        "haproxy is running on lb1 and stays there.",
        "  haproxy is in group g-web after addr, which runs on lb1",
      ],
    },
    {
      name: "a move was requested",
      before: withRequest(stable, { kind: "move", resource: "vip", to: "lb3" }),
      says: ["vip is running on lb2 and will move to lb3.", "  an administrator asked to move vip to lb3"],
    },
  ]);
});

describe("why a resource moves, stops or restarts", () => {
  testExplanations([
    {
      name: "standby",
      before: withNodeAttribute(stable, "lb2", { standby: "on" }),
      says: [
        "vip is running on lb2 and will move to lb3.",
        "  lb2 is in standby -> crm node online lb2",
        "  lb3 ties with lb1 on score and wins by resource count, then node order",
      ],
    },
    {
      name: "a ban",
      before: withConfiguration(stable, {
        constraints: [{ ...location("vip", "lb2", -INFINITY), id: "cli-ban-vip-on-lb2" }],
      }),
      says: [
        "vip is running on lb2 and will move to lb3.",
        "  constraint cli-ban-vip-on-lb2 bans vip from lb2 -> crm resource clear vip",
        "  lb3 ties with lb1 on score and wins by resource count, then node order",
      ],
    },
    {
      name: "its node is lost",
      before: withState(stable, "lb2", "lost"),
      says: [
        "vip may be running on lb2 and will move to lb3.",
        "  lb2 is unclean (it left the cluster unexpectedly)",
        "  lb3 ties with lb1 on score and wins by resource count, then node order",
      ],
    },
    {
      name: "a later group member reached its migration threshold",
      before: withFailure(grouped, "lb1", "haproxy", "monitor", "1"),
      resource: "addr",
      says: [
        "addr is running on lb1 and will move to lb2.",
        "  haproxy failed once on lb1 (migration-threshold=1); this expires in 9 min -> crm resource cleanup haproxy lb1",
        "  haproxy follows addr in group g-web",
        "  lb2 ties with lb3 on score and wins by resource count, then node order",
      ],
    },
    {
      name: "a failure that does not ban it",
      before: withOperation(stable, "lb2", "vip", "monitor", { interval: 10_000, rc: 7 }),
      says: [
        "vip has failed on lb2 and will be recovered.",
        "  the monitor of vip failed on lb2 (not running) -> crm resource cleanup vip lb2",
      ],
    },
    {
      name: "an operation with on-fail=standby failed",
      before: withFailure(
        converged(
          cluster(NODES, {
            resources: [power, primitive("vip", { operations: [monitor(10_000, { "on-fail": "standby" })] })],
          }),
        ),
        "lb2",
        "vip",
        "monitor",
        "1",
      ),
      node: "lb2",
      says: [
        "vip is not placed on lb2:",
        "  lb2 is in standby after a failure of vip (on-fail=standby) -> crm resource cleanup vip lb2",
      ],
    },
    {
      name: "its parameters have changed",
      before: withConfiguration(stable, { resources: [power, { ...vip, params: optionsOf({ state: "/new" }) }] }),
      says: ["vip is running on lb2 and will restart.", "  the parameters of vip have changed"],
    },
    {
      name: "a resource that it depends on stops",
      before: withMeta(ordered, "db", { "target-role": "Stopped" }),
      says: [
        "vip is running on lb3 and will stop.",
        "  constraint o-db-vip makes vip depend on db, which will stop",
        "  db has target-role=Stopped -> crm resource start db",
      ],
    },
    {
      name: "quorum is lost",
      before: { ...stable, quorate: false },
      says: ["vip is running on lb2 and will stop.", "  the partition has no quorum (no-quorum-policy=stop)"],
    },
    {
      name: "it is no longer configured",
      before: withConfiguration(stable, { resources: [power] }),
      says: ["vip is running on lb2 and will stop.", "  vip is no longer in the configuration"],
    },
  ]);
});

describe("why a resource is not running", () => {
  testExplanations([
    {
      name: "it is disabled",
      before: converged(withMeta(stable, "vip", { "target-role": "Stopped" })),
      says: ["vip is not running and stays stopped.", "  vip has target-role=Stopped -> crm resource start vip"],
    },
    {
      name: "its group is disabled",
      before: converged(withMeta(grouped, "g-web", { "target-role": "Stopped" })),
      resource: "haproxy",
      says: [
        "haproxy is not running and stays stopped.",
        "  g-web has target-role=Stopped -> crm resource start g-web",
      ],
    },
    {
      name: "stop-all-resources is set",
      before: converged(withProperty(stable, { "stop-all-resources": "true" })),
      says: [
        "vip is not running and stays stopped.",
        "  stop-all-resources is true -> crm configure property stop-all-resources=false",
      ],
    },
    {
      name: "its colocation primary is stopped",
      before: converged(withMeta(colocated, "db", { "target-role": "Stopped" })),
      says: [
        "vip is not running and stays stopped.",
        "  constraint c-vip-db keeps vip with db, which is stopped",
        "  db has target-role=Stopped -> crm resource start db",
      ],
    },
    {
      name: "no node has the capacity",
      before: cluster(["lb1"], {
        properties: optionsOf({ "placement-strategy": "utilization" }),
        resources: [power, { ...primitive("vip"), utilization: optionsOf({ memory: "4096" }) }],
        nodes: { lb1: { attributes: [], utilization: optionsOf({ memory: "1024" }) } },
      }),
      says: ["vip is not running and stays stopped.", "  lb1 lacks memory capacity for vip (4096 needed, 1024 free)"],
    },
    {
      name: "there is no fence device",
      before: cluster(NODES, { resources: [vip] }),
      says: [
        "vip is not running and is left alone.",
        "  vip needs fencing, but no fence device is configured -> crm fence add AGENT ...  # or, if vip may run on two nodes at once: crm resource meta vip set requires quorum",
      ],
    },
    {
      name: "an opt-in cluster lets it run nowhere",
      before: cluster(["lb1"], { properties: optionsOf({ "symmetric-cluster": "false" }), resources: [power, vip] }),
      says: [
        "vip is not running and stays stopped.",
        "  symmetric-cluster is false and no location constraint allows vip on lb1 -> crm configure location vip-on-lb1 vip 0: lb1",
      ],
    },
  ]);
});

describe("why nothing is done", () => {
  testExplanations([
    {
      name: "it is unmanaged",
      before: withMeta(stable, "vip", { "is-managed": "false" }),
      says: ["vip is running on lb2 and is left alone.", "  vip has is-managed=false -> crm resource manage vip"],
    },
    {
      name: "its group is in maintenance",
      before: withMeta(grouped, "g-web", { maintenance: "true" }),
      resource: "addr",
      says: [
        "addr is running on lb1 and is left alone.",
        "  g-web has maintenance=true -> crm resource maintenance g-web off",
      ],
    },
    {
      name: "its node is in maintenance",
      before: withNodeAttribute(stable, "lb2", { maintenance: "true" }),
      says: ["vip is running on lb2 and is left alone.", "  lb2 is in maintenance -> crm node ready lb2"],
    },
    {
      name: "the cluster is in maintenance",
      before: withProperty(stable, { "maintenance-mode": "true" }),
      says: [
        "vip is running on lb2 and is left alone.",
        "  maintenance-mode is true -> crm configure property maintenance-mode=false",
      ],
    },
    {
      name: "it could not be stopped, and fencing is not possible",
      before: withOperation(withoutFencing, "lb1", "vip", "stop", { rc: 1 }),
      says: [
        "vip has failed on lb1 and is left alone.",
        "  the stop of vip failed on lb1 (error) and stonith-enabled is false, which blocks the resource until it is cleaned up -> crm resource cleanup vip lb1",
      ],
    },
    {
      name: "the daemon on its node may be restarting",
      before: withAwaited(stable, "lb2"),
      says: ["vip is running on lb2 and is left alone.", "  lb2 is waiting for its cluster daemon to restart"],
    },
    {
      name: "its node is lost, and there is no quorum to fence it",
      before: { ...withState(stable, "lb2", "lost"), quorate: false },
      says: [
        "vip may be running on lb2 and should stop, but is blocked.",
        "  vip may be active on lb2, which is unclean and cannot be fenced without quorum -> crm node clearstate lb2  # only after making sure that lb2 is powered off",
        "  the partition has no quorum (no-quorum-policy=stop)",
      ],
    },
  ]);
});

describe("why a resource is not on a given node", () => {
  testExplanations([
    {
      name: "another node scores higher",
      before: stable,
      node: "lb1",
      says: [
        "vip is not placed on lb1:",
        "  lb1 is eligible, but not preferred -> crm resource move vip lb1",
        "  vip is already running on lb2 (stickiness 100)",
      ],
    },
    {
      name: "it is anti-colocated with a resource on that node",
      before: converged(
        cluster(NODES, {
          resources: [power, db, vip],
          constraints: [colocation("vip", "db", -INFINITY), location("db", "lb3", 50)],
        }),
      ),
      node: "lb3",
      says: [
        "vip is not placed on lb3:",
        "  vip is already running on lb2 (stickiness 100)",
        "  constraint c-vip-db keeps vip away from db, which runs on lb3 -> crm configure delete c-vip-db",
      ],
    },
    {
      name: "a colocation prefers another node",
      before: converged(
        cluster(NODES, {
          resources: [power, db, vip],
          constraints: [colocation("vip", "db", 30), location("db", "lb3", 50)],
        }),
      ),
      node: "lb1",
      says: [
        "vip is not placed on lb1:",
        "  lb1 is eligible, but not preferred -> crm resource move vip lb1",
        "  vip is already running on lb3 (stickiness 100)",
        "  constraint c-vip-db gives vip a score of 30 for running with db on lb3 -> crm configure delete c-vip-db",
      ],
    },
    {
      name: "its start failed there",
      before: withFailure(stable, "lb3", "vip", "start", "INFINITY", 1),
      node: "lb3",
      says: [
        "vip is not placed on lb3:",
        "  vip failed on lb3 and is not retried there -> crm resource cleanup vip lb3",
      ],
    },
    {
      name: "the node is offline",
      before: withState(stable, "lb1", "left"),
      node: "lb1",
      says: ["vip is not placed on lb1:", "  lb1 is offline"],
    },
    {
      name: "all clone instances are elsewhere",
      before: converged(
        cluster(NODES, { resources: [power, clone("cl-api", primitive("api"), { "clone-max": "2" })] }),
      ),
      resource: "cl-api",
      node: "lb1",
      says: [
        "cl-api is not placed on lb1:",
        "  clone cl-api allows only 2 instances (clone-max)",
        "  api is already running on lb2 (stickiness 1)",
      ],
    },
    {
      name: "a clone is banned",
      before: converged(
        cluster(NODES, {
          resources: [power, clone("cl-api", primitive("api"))],
          constraints: [location("cl-api", "lb3", -INFINITY)],
        }),
      ),
      resource: "api",
      node: "lb3",
      says: [
        "api is not placed on lb3:",
        "  constraint l-cl-api-lb3 bans api from lb3 -> crm configure delete l-cl-api-lb3",
      ],
    },
  ]);
});

/** An idle cluster without fencing. */
function idleCluster(nodes: readonly string[], configuration: Parameters<typeof cluster>[1]): Cluster {
  return converged(withProperty(cluster(nodes, configuration), { "stonith-enabled": "false" }));
}

describe("conflicts and trade-offs", () => {
  const chain = Array.from({ length: 8 }, (_, index) => primitive(`m${index}`));
  testExplanations([
    {
      name: "a resource with a higher priority uses the capacity",
      before: idleCluster(["lb1"], {
        properties: optionsOf({ "placement-strategy": "utilization" }),
        nodes: { lb1: { attributes: [], utilization: optionsOf({ cpu: "3" }) } },
        resources: [vip, { ...db, meta: optionsOf({ priority: "10" }) }].map((each) => ({
          ...each,
          utilization: optionsOf({ cpu: "2" }),
        })),
      }),
      says: [
        "vip is not running and stays stopped.",
        "  lb1 lacks cpu capacity for vip (2 needed, 1 free after higher-priority db)",
        "  running vip on lb1 would leave db stopped (priority 10 against 0)",
      ],
    },
    {
      name: "contradictory colocations",
      before: idleCluster(NODES, {
        resources: [db, primitive("app"), vip],
        constraints: [colocation("app", "db"), colocation("vip", "app"), colocation("vip", "db", -INFINITY)],
      }),
      says: [
        "vip is not running and stays stopped.",
        "  constraint c-vip-db keeps vip away from db, which runs on lb1 -> crm configure delete c-vip-db",
        "  running vip on lb1 is ruled out by the combination of constraint c-vip-app, constraint c-vip-db, constraint c-app-db",
        "  constraint c-vip-app keeps vip with app, which runs on lb1",
        "  constraint c-app-db keeps app with db, which runs on lb1",
        "  running vip on lb2 is ruled out by the combination of constraint c-vip-app, constraint c-vip-db, constraint c-app-db",
        "  running vip on lb3 is ruled out by the combination of constraint c-vip-app, constraint c-vip-db, constraint c-app-db",
      ],
    },
    {
      name: "an ordering cycle",
      before: idleCluster(NODES, { resources: [db, vip], constraints: [order("db", "vip"), order("vip", "db")] }),
      says: [
        "vip is not running and should start on lb2, but is blocked.",
        "  there is an ordering cycle in constraint o-db-vip and constraint o-vip-db -> crm configure delete o-vip-db",
      ],
    },
    {
      name: "it leaves its preferred node to a resource that can run nowhere else",
      resource: "db",
      before: idleCluster(["lb1", "lb2"], {
        resources: [db, vip],
        constraints: [location("db", "lb1", 50), location("vip", "lb2", -INFINITY), colocation("vip", "db", -INFINITY)],
      }),
      says: [
        "db is running on lb2 and stays there.",
        "  constraint c-vip-db keeps db away from vip, which runs on lb1 -> crm configure delete c-vip-db",
        "  running db on lb1 would leave vip stopped",
      ],
    },
    {
      name: "stickiness outweighs a preference",
      before: withConfiguration(stable, { constraints: [location("vip", "lb1", 50)] }),
      says: [
        "vip is running on lb2 and stays there.",
        "  vip is already running on lb2 (stickiness 100)",
        "  constraint l-vip-lb1 gives vip a score of 50 on lb1, but that is outweighed",
      ],
    },
    {
      name: "a noncritical dependent does not move its primary",
      before: withFailure(withMeta(colocated, "vip", { critical: "false" }), "lb3", "vip", "start", "INFINITY", 1),
      says: [
        "vip has failed on lb3 and will stop.",
        "  the start of vip failed on lb3 (error) -> crm resource cleanup vip lb3",
        "  vip failed on lb3 and is not retried there",
        "  constraint c-vip-db keeps vip with db, which runs on lb3",
        "  db is not moved for vip (critical=false or influence=false)",
      ],
    },
    {
      name: "a long dependency chain is reduced to its root cause",
      resource: "m7",
      before: idleCluster(NODES, {
        resources: [group("g", [{ ...db, meta: optionsOf({ "target-role": "Stopped" }) }, ...chain])],
      }),
      says: [
        "m7 is not running and stays stopped.",
        "  m7 is in group g after db, which is stopped",
        "  db has target-role=Stopped -> crm resource start db",
      ],
    },
  ]);
});

describe("promotion", () => {
  const withoutScores = idleCluster(NODES, { resources: [clone("cl-db", db, { promotable: "true" })] });
  const withPromotionScore = (before: Cluster, node: string, score: number) =>
    withStatusAttributes(before, node, { "master-db": String(score) });
  const withScores = converged(withPromotionScore(withPromotionScore(withoutScores, "lb1", 10), "lb2", 5));
  testExplanations([
    {
      name: "the highest promotion score wins",
      resource: "cl-db",
      before: withScores,
      says: [
        "db is promoted on lb1 and stays there.",
        "  the agent of db set a promotion score of 10 on lb1",
        "  the agent of db set a promotion score of 5 on lb2, but that is outweighed",
        "db is unpromoted on lb2 and stays there.",
        "  clone cl-db allows only 1 promoted instance (promoted-max)",
        "  the agent of db set a promotion score of 10 on lb1",
        "  the agent of db set a promotion score of 5 on lb2, but that is outweighed",
        "db is unpromoted on lb3 and stays there.",
        "  the promotion score of db on lb3 is missing or negative",
      ],
    },
    {
      name: "a higher score takes over",
      resource: "db",
      node: "lb1",
      before: withPromotionScore(withScores, "lb2", 20),
      says: [
        "db is promoted on lb1 and will be demoted.",
        "  clone cl-db allows only 1 promoted instance (promoted-max)",
        "  the agent of db set a promotion score of 20 on lb2",
        "  the agent of db set a promotion score of 10 on lb1, but that is outweighed",
      ],
    },
  ]);
});

test("crm explain covers every other node", () => {
  const headings = explainPlacement(runSchedulerOn(stable), "vip").map(({ heading }) => heading);
  assert.deepEqual(headings, [
    "vip is running on lb2 and stays there.",
    "vip is not placed on lb1:",
    "vip is not placed on lb3:",
  ]);
});

test("an address that waits for a lease says when the lease ends", () => {
  const configuration = readConfiguration(["primitive vip ocf:quorate:vip meta requires=lease"], {
    lb1: 1,
    lb2: 2,
    lb3: 3,
  });
  const snapshot = toSnapshot(withState(cluster(NODES, configuration), "lb2", "lost"));
  const status = { ...snapshot.status, leases: { expired: false, until: NOW + 2500 } };
  const run = runScheduler({ ...snapshot, status, leases: "running" });
  assert.match(
    formatParagraphs(explainState(run, "vip")).join("\n"),
    /lb2 may hold vip until its lease expires in 3 s/,
  );
});
