import assert from "node:assert/strict";
import { test } from "node:test";
import { worldAfter } from "../simulated-cluster.js";

const NODES = ["alpha", "beta", "gamma"];
const EVERYWHERE = NODES.join(" ");
const BASE = ["primitive power stonith:fence_sim", "location home db 100: alpha"];
const DB = "primitive db systemd:db op monitor interval=1s";
const MAINTENANCE = "crm configure property maintenance-mode=true";
const STOPPED_BY_HAND = ["kill-resource db on alpha", "crm resource refresh db"];

/** `open` lists the nodes on which any other unit could start db.service after the steps. */
const CASES: readonly (readonly [title: string, open: string, steps: string[], configuration?: string[]])[] = [
  ["only the holder may start the unit", "alpha", []],
  ["the permit moves with the unit", "beta", ["crm node standby alpha"]],
  ["a stopped unit starts nowhere", "", ["crm resource meta db set target-role Stopped"]],
  ["a lost node stays guarded", "beta", ["crash alpha"]],
  ["a node without a daemon stays guarded", "beta", ["shutdown alpha"]],
  ["a deleted unit is released", EVERYWHERE, ["home", "second", "db"].map((id) => `crm configure delete ${id}`)],
  ["a unit that may run twice is released", EVERYWHERE, ["crm resource meta db set requires quorum"]],
  ["a clone has no guard", EVERYWHERE, [], [DB, "clone dbs db meta clone-max=1"]],
  [
    "a node without probes has no guard",
    "alpha gamma",
    [],
    [DB, "location own db resource-discovery=never -inf: gamma"],
  ],
  ["maintenance installs no guard", EVERYWHERE, [], [DB, "property maintenance-mode=true"]],
  ["the holder keeps its permit in maintenance", "alpha", [MAINTENANCE, ...STOPPED_BY_HAND]],
  [
    "the holder keeps its permit in the maintenance of the resource",
    "alpha",
    ["crm resource meta db set maintenance true", ...STOPPED_BY_HAND],
  ],
  [
    "the holder of an unmanaged unit keeps its permit",
    "alpha",
    ["crm resource meta db set is-managed false", ...STOPPED_BY_HAND],
  ],
  [
    "node maintenance does not keep the permit of a unit that moves",
    "beta",
    ["crm node maintenance alpha", ...STOPPED_BY_HAND],
  ],
  ["a node that leaves without the unit gives up its permit", "", [MAINTENANCE, ...STOPPED_BY_HAND, "shutdown alpha"]],
  [
    "the end of maintenance revokes a permit without a stop",
    "beta",
    [MAINTENANCE, ...STOPPED_BY_HAND, "crm node standby alpha", "crm configure property maintenance-mode=false"],
  ],
  ["a forced stop revokes the permit", "", [MAINTENANCE, "crm maintenance action db stop via=alpha"]],
];

function openNodesAfter(steps: readonly string[], configuration: readonly string[] = [DB]): string {
  const world = worldAfter([...configuration, ...BASE, "location second db 50: beta"], steps);
  return NODES.filter((node) => !world.machine(node).resources.startGuards.refuses("db")).join(" ");
}

for (const [title, open, steps, configuration] of CASES) {
  test(title, () => {
    assert.equal(
      openNodesAfter(
        steps.flatMap((step) => [step, step.startsWith("crash") ? "run until=idle" : "run for=1s"]),
        configuration,
      ),
      open,
    );
  });
}

test("the permit ends when the stop begins", () => {
  assert.equal(openNodesAfter(["op-slow db stop takes=5s", "crm node standby alpha", "run for=1s"]), "");
});

test("a restart of the daemon does not interrupt the permit", () => {
  assert.equal(openNodesAfter(["kill alpha", "restart alpha", "run for=50ms"]), "alpha");
});
