import assert from "node:assert/strict";
import { test } from "node:test";
import { withOtherUnits } from "../../../../../src/core/node/executor/other-units.js";
import type { NodeState } from "../../../../../src/core/node/executor/state.js";
import { planReadiness } from "../../../../../src/core/resources/scheduler/readiness-plan.js";
import { stateOf } from "../../change/watch-states.js";

test("a monitor learns of all other units, and a stop of those that may run here", () => {
  const primitives = ["own", "running", "starting", "stopped"].map((id) => `primitive ${id} systemd:${id}`);
  const { revision } = stateOf([...primitives, "primitive free service:free meta is-managed=false"].join("\n"));
  const execution = {
    active: { "running:0": {} },
    calls: { 1: { spec: { resource: "starting", operation: "start" } } },
  };
  const state = { revisions: [revision], executor: { execution } } as unknown as NodeState;
  const spec = {
    resource: "own",
    agent: { class: "systemd", type: "own" },
    interval: 0,
    timeoutMs: 1,
    params: {},
  } as const;
  const othersOf = (operation: string) =>
    withOtherUnits(state, { ...spec, operation })
      .params.CRM_meta_other_units?.split(" ")
      .sort();
  assert.deepEqual(othersOf("monitor"), ["free", "running", "starting", "stopped"]);
  assert.deepEqual(othersOf("stop"), ["free", "running", "starting"]);
});

test("a start learns of the units that the cluster may run on another node", () => {
  const ids = ["own", "grouped", "follower", "set", "advised", "free", "cloned", "beside", "harmless"];
  const { revision } = stateOf(
    [
      ...ids.map((id) => `primitive ${id} systemd:${id}${id === "harmless" ? " meta requires=quorum" : ""}`),
      "group both own grouped",
      "clone everywhere cloned",
      "colocation a inf: follower both",
      "colocation b inf: ( set ) ( follower )",
      "colocation c 100: advised both",
      "colocation d inf: both everywhere",
      "colocation e inf: beside everywhere",
    ].join("\n"),
  );
  const state = { revisions: [revision] } as unknown as NodeState;
  const separateOf = (resource: string) => {
    const agent = { class: "systemd", type: resource } as const;
    const spec = { resource, agent, operation: "start", interval: 0, timeoutMs: 1, params: {} };
    return withOtherUnits(state, spec).params.CRM_meta_separate_units?.split(" ").sort();
  };
  assert.deepEqual(separateOf("own"), ["advised", "beside", "free"]);
  assert.deepEqual(separateOf("cloned:0"), ["advised", "beside", "follower", "free", "grouped", "own", "set"]);
  assert.equal(separateOf("proposed"), undefined);
});

test("a readiness test learns of the units that start earlier", () => {
  const { revision, status } = stateOf(
    [
      ...["first", "second", "own", "later", "beside"].map((id) => `primitive ${id} systemd:${id}`),
      "group all second own later",
      "order a Mandatory: first all",
      "colocation b inf: all beside",
    ].join("\n"),
  );
  const { targets } = planReadiness(
    { configuration: revision.configuration, status, nodeIds: { lb1: 1, lb2: 2, lb3: 3 }, quorate: true, now: 0 },
    "lb1",
  );
  assert.equal(targets.own?.spec.params.CRM_meta_earlier_units, "first second");
});
