// Tags: full
/** `crm resource restart` of a clone, when a node does not come back as it was. */

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { buildStatusModel } from "../../src/status/model.js";
import { checkHealth } from "../../src/status/problems/summary.js";
import { openFixture } from "./support/cluster-fixture.js";

/** lb1 holds the address. The proxy on lb2 will listen on no port after its next start. */
async function open(context: TestContext) {
  const { cluster, crm } = await openFixture(
    `primitive vip ocf:quorate:vip params ip=198.18.0.80
primitive proxy ocf:quorate:haproxy op monitor interval=10s
clone proxies proxy
colocation with-proxy inf: vip proxies`,
    {},
    context,
  );
  cluster.stopClock();
  cluster.step("listen 80");
  cluster.step("crm file push one proxy /cfg=v1");
  cluster.runFor(30_000);
  cluster.step("file lb2 /cfg deaf");
  const health = () => checkHealth(buildStatusModel(cluster.state, Date.now())).text;
  return { cluster, crm, health };
}

test("the command names the node, its loss and the nodes that were left alone", async (context) => {
  const { cluster, crm, health } = await open(context);
  const output = await cluster.crm("resource restart proxies", ExitCode.error);
  assert.match(output, /worse on lb2 after its restart \(nothing listens on port 80 .*not restarted on lb1 lb3/);
  assert.doesNotMatch(output, /proxy on lb[13]/);
  assert.match(health(), /worse after a restart: proxies on lb2/);

  assert.match(await crm("--yes --no-undo resource restart proxies"), /starting proxy on lb1/);
  assert.doesNotMatch(health(), /worse after a restart/);
});

test("a node whose daemon restarts has lost its baseline, and does not pass", async (context) => {
  const { cluster } = await open(context);
  const idle = () => undefined;
  cluster.duringWait.push(idle, idle, idle, idle, () => cluster.step("upgrade lb2 down=1s"));
  const output = await cluster.crm("resource restart proxies", ExitCode.error);
  assert.match(output, /starting proxy on lb2.*lb2 has left the cluster or restarted its daemon.*on lb1 lb3/s);
});

test("a reload stops at the node that is worse, unless the loss is intended", async (context) => {
  const { cluster, crm, health } = await open(context);
  const output = await cluster.crm("resource reload proxies", ExitCode.error);
  assert.match(
    output,
    /on lb2, proxy is worse after its reload \(nothing listens .*not attempted on lb3, lb1.*--no-undo/,
  );
  assert.match(health(), /worse after a reload: proxies on lb2/);

  assert.match(await crm("--yes --no-undo resource reload proxies"), /Reloaded proxy on lb2, lb3, lb1/);
  cluster.runFor(1000);
  assert.doesNotMatch(health(), /worse after/);
});

test("a change of parameters that makes a standby worse is undone before it reaches the holder", async (context) => {
  const { cluster } = await open(context);
  const holderStarts = () => cluster.state.status.nodes.lb1?.operations.proxy_start_0?.callId;
  const before = holderStarts();
  const output = await cluster.crm("resource param proxy set conf /other", ExitCode.undone);
  assert.match(output, /proxy is worse on lb2 after its restart \(nothing listens .*the change was undone/s);
  assert.ok(before !== undefined && holderStarts() === before);
});

test("a change of parameters that stands reaches all nodes only with --no-undo", async (context) => {
  const { cluster, crm, health } = await open(context);
  cluster.step("crm resource param proxy set conf /other");
  cluster.runFor(30_000);
  assert.match(health(), /proxies keeps its earlier parameters on lb1 lb3/);
  assert.doesNotMatch(await crm("--wait status"), /Pending Requests/);

  await crm("--yes --no-undo --wait resource param proxy set conf /third");
  assert.doesNotMatch(health(), /earlier parameters|worse after/);
});
