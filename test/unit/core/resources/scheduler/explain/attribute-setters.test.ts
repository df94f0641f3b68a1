/** `crm why` follows the attribute of a rule to the resource that should set it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../../sim/scenario/configuration-text.js";
import { explainState } from "../../../../../../src/core/resources/scheduler/explain/explain.js";
import { runScheduler } from "../../../../../../src/core/resources/scheduler/pipeline.js";
import { converged } from "../run-transitions.js";
import { cluster, toSnapshot } from "../small-cluster.js";

const PING = "primitive gateway ocf:quorate:ping params host_list=198.18.0.1";

function whyVip(...lines: readonly string[]): readonly string[] {
  const configuration = [
    "property stonith-enabled=false",
    "primitive vip ocf:test:Dummy",
    "location connected vip rule -inf: not_defined pingd or pingd lte 0",
    ...lines,
  ];
  const run = runScheduler(toSnapshot(converged(cluster(["lb1"], readConfiguration(configuration, {})))));
  return explainState(run, "vip").flatMap(({ points }) =>
    points.map(({ text, command }) => `${text} -> ${command ?? ""}`),
  );
}

test("a stopped ping clone is the root cause, and the constraint is not offered for deletion", () => {
  assert.deepEqual(whyVip(PING, "clone pings gateway meta target-role=Stopped"), [
    "constraint connected bans vip from lb1 (pingd is not set) -> ",
    "gateway sets pingd, but is not running on lb1 -> ",
    "pings has target-role=Stopped -> crm resource start pings",
  ]);
});

test("a running ping clone points to the network", () => {
  assert.match(whyVip(PING, "clone pings gateway")[1] ?? "", /^gateway sets pingd and is running on lb1/);
});

test("a ping resource that sets another attribute counts as missing", () => {
  assert.match(
    whyVip(`${PING} name=uplink`, "clone pings gateway")[1] ?? "",
    /^no ping resource is configured to set pingd/,
  );
});
