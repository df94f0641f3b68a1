// Tags: full
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { worldAfter } from "../simulated-cluster.js";

const NODES = ["alpha", "beta", "gamma"];
const EVERYWHERE = NODES.join(" ");
const BASE = ["primitive power stonith:fence_sim", "location home db 100: alpha", "location second db 50: beta"];
const DB = "primitive db systemd:db op monitor interval=1s";
const SINGLE = "clone dbs db meta clone-max=1";
const MAINTENANCE = "crm configure property maintenance-mode=true";
const DELETION = ["home", "second", "db"].map((id) => `crm configure delete ${id}`);
const STOP_BY_HAND = "kill-resource db on alpha";
const UNMANAGE = "crm resource meta db set is-managed false";
const MANAGE = "crm resource meta db delete is-managed";

/** `open` lists the nodes on which any other unit could start db.service after the steps. */
const CASES: readonly (readonly [title: string, open: string, steps: string[], configuration?: string[]])[] = [
  ["only the holder may start the unit", "alpha", []],
  ["the permit moves with the unit", "beta", ["crm node standby alpha"]],
  ["a stopped unit starts nowhere", "", ["crm resource meta db set target-role Stopped"]],
  ["a lost node stays guarded", "beta", ["crash alpha"]],
  ["a node without a daemon stays guarded", "beta", ["shutdown alpha"]],
  ["a deleted unit is released", EVERYWHERE, DELETION],
  ["a unit that may run twice is released", EVERYWHERE, ["crm resource meta db set requires quorum"]],
  ["a clone has no guard", EVERYWHERE, [], [DB, "clone dbs db meta clone-max=2"]],
  ["a clone of one instance has a guard", "alpha", [], [DB, SINGLE]],
  ["its permit moves", "beta", ["crm node standby alpha"], [DB, SINGLE]],
  ["it has none if it may run twice", EVERYWHERE, [], [DB, `${SINGLE} requires=quorum`]],
  ["a second instance ends the guard", EVERYWHERE, ["crm resource meta dbs set clone-max 2"], [DB, SINGLE]],
  [
    "a node without probes has no guard",
    "alpha gamma",
    [],
    [DB, "location own db resource-discovery=never -inf: gamma"],
  ],
  ["maintenance installs no guard", EVERYWHERE, [], [DB, "property maintenance-mode=true"]],
  ["a unit that is deleted in maintenance stays guarded", "alpha", [MAINTENANCE, ...DELETION]],
  ["a refresh then releases it", EVERYWHERE, [MAINTENANCE, ...DELETION, "crm resource refresh"]],
  ["the holder keeps its permit in maintenance", "alpha", [MAINTENANCE, STOP_BY_HAND]],
  ["a failed monitor keeps the permit", "alpha", [UNMANAGE, STOP_BY_HAND]],
  ["a probe ends the permit, also in maintenance", "", [MAINTENANCE, STOP_BY_HAND, "crm resource refresh db"]],
  ["a unit that is managed again has one permit", "beta", [UNMANAGE, STOP_BY_HAND, "crm node standby alpha", MANAGE]],
  [
    "a node that leaves without the unit gives up its permit",
    "beta",
    [UNMANAGE, STOP_BY_HAND, "shutdown alpha", MANAGE],
  ],
  [
    "a unit that dies on a node in maintenance has one permit",
    "beta",
    ["crm node maintenance alpha", STOP_BY_HAND, "crm resource refresh db"],
  ],
  [
    "a unit that moves after a crash has one permit",
    "beta",
    ["crm resource meta db set migration-threshold 1", STOP_BY_HAND],
  ],
];

function openNodesAfter(steps: readonly string[], configuration: readonly string[] = [DB], unit = "db"): string {
  const world = worldAfter([...configuration, ...BASE], steps);
  return NODES.filter((node) => !world.machine(node).resources.startGuards.refuses(unit)).join(" ");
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

test("a deleted unit stays guarded until it has stopped", () => {
  assert.equal(openNodesAfter(["op-slow db stop takes=5s", ...DELETION, "run for=1s"]), "");
});

for (const pause of [
  "property maintenance-mode=true",
  "rsc_defaults maintenance=true",
  "property maintenance-mode=true stop-orphan-resources=false",
]) {
  test(`both units are guarded if the unit changes with ${pause}`, () => {
    const change = ["config", DB.replace("systemd:db", "systemd:new"), pause, ...BASE].join("\n  ");
    const open = ["db", "new"].map((unit) => openNodesAfter([change, "run for=1s"], [DB], unit));
    assert.deepEqual(open, ["alpha", ""]);
  });
}

test("the readiness test does not take the holder of a failed unit for a standby", () => {
  const standbys = new Set<string>();
  const step: typeof productionCore.step = (state, input, now) => {
    const result = productionCore.step(state, input, now);
    for (const effect of result.effects)
      if (effect.kind === "check-readiness" && effect.operation?.params.CRM_meta_standby)
        standbys.add(state.settings.self);
    return result;
  };
  const steps = ["run for=2s", STOP_BY_HAND, "run for=2min"];
  worldAfter([`${DB} on-fail=block`, ...BASE], steps, { ...productionCore, step });
  assert.deepEqual([...standbys].sort(), ["beta", "gamma"]);
});

test("the readiness test learns which units must not run twice", () => {
  const exclusive = new Set<string>();
  const step: typeof productionCore.step = (state, input, now) => {
    const result = productionCore.step(state, input, now);
    for (const effect of result.effects)
      if (effect.kind === "check-readiness" && effect.operation?.params.CRM_meta_exclusive)
        exclusive.add(effect.operation.resource);
    return result;
  };
  const harmless = "primitive cache systemd:cache meta requires=quorum";
  worldAfter([DB, harmless, ...BASE], ["run for=30s"], { ...productionCore, step });
  assert.deepEqual([...exclusive], ["db"]);
});
