// Tags: full
/** A failed `crm fence test` counts in the status and the forecast until a node has been fenced. */

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { whyFencingFails } from "../../src/core/health/forecast/fence-devices.js";
import { buildStatusModel } from "../../src/status/model.js";
import { checkHealth } from "../../src/status/problems/summary.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const FAILED = "fence device power has failed to fence lb3";

/** The device has no monitor, so nothing but a fencing notices that it fails. */
async function open(context: TestContext) {
  const cluster = await SimulatedCluster.open(`primitive power stonith:fence_sim params pcmk_host_list="lb1 lb2 lb3"
primitive db ocf:test:Dummy
location power-on-lb1 power 100: lb1
location db-on-lb2 db 100: lb2`);
  context.after(() => cluster.close());
  cluster.stopClock();
  const after = (...steps: string[]) => {
    for (const step of steps) cluster.step(step);
    cluster.runFor(40_000);
    return buildStatusModel(cluster.state, Date.now());
  };
  return { cluster, after };
}

test("a failed test counts for every node of the device, until its target has been fenced", async (context) => {
  const { cluster, after } = await open(context);
  const failed = after("fence-device power fails", "crm node fence lb3");
  assert.equal(whyFencingFails(failed.view, "lb2"), FAILED);
  assert.match(checkHealth(failed).text, /lb1 lb2 lb3 cannot be fenced .*run: crm fence test lb3/);
  assert.match(await cluster.crm("fence show lb2"), /power failed to fence lb3 on /);

  after("crash lb1 lb2 lb3", "fence-device power works", "boot lb1 lb2 lb3");
  assert.equal(whyFencingFails(after().view, "lb2"), FAILED);

  after("crm node fence lb2");
  const { view } = after("boot-if-off lb2");
  assert.deepEqual([whyFencingFails(view, "lb1"), whyFencingFails(view, "lb2")], [FAILED, undefined]);
  assert.equal(whyFencingFails(after("crm node fence lb3").view, "lb1"), undefined);
});

test("a false success counts as a failure", async (context) => {
  const { after } = await open(context);
  assert.equal(whyFencingFails(after("fence-device power lies", "crm node fence lb3").view, "lb2"), FAILED);
});

test("a failure to fence a lost node does not count", async (context) => {
  const { cluster, after } = await open(context);
  const { view } = after("fence-device power fails", "crash lb3");
  assert.ok(cluster.state.status.fencing.some(({ state }) => state === "failed"));
  assert.equal(whyFencingFails(view, "lb2"), undefined);
});
