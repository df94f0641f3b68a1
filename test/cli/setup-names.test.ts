/** Commands take the name of a set-up, or an address, in place of a resource. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { expandResourceName } from "../../src/core/cib/setups/resource-names.js";
import { applySetup } from "../../src/formats/setups/configuration.js";
import { parseSetup } from "../../src/formats/setups/options.js";
import { openFixture } from "./support/cluster-fixture.js";

const SETUP = parseSetup("load-balancer", { name: ["shop"], vip: ["198.18.0.100", "2001:2::1"], proxy: ["haproxy"] });

const { cluster, runner } = await openFixture("primitive other ocf:quorate:vip params ip=198.18.0.200", {
  mapConfiguration: (configuration) => applySetup(configuration, SETUP).configuration,
});

async function expectOutput(line: string, output: RegExp, exitCode = 0): Promise<void> {
  const result = await runner.run("crm", line.split(" "));
  assert.match(result.stdout + result.stderr, output);
  assert.equal(result.exitCode, exitCode, result.stderr);
}

test("queries take a name or an address in any spelling", async () => {
  await expectOutput("why shop", /^shop \(198.18.0.100\) is up/);
  await expectOutput("resource locate 198.18.0.200 2001:2:0::1", /other is running.*shop-vip6 is running/s);
  await expectOutput("configure show shop", /primitive shop-proxy.*primitive shop-vip6.*clone shop-proxies/s);
  await expectOutput("history resource shop", /shop-vip/);
  await expectOutput("why shpo", /did you mean "shop"/, 105);
  await expectOutput("why 198.18.0.10", /did you mean "198.18.0.100"/, 105);
});

test("a change acts on the part of the set-up that it is about", async () => {
  await expectOutput("resource ban 2001:2::1 lb3 --dry-run", /cli-ban-shop-vip-on-lb3/);
  await expectOutput("resource stop shop --dry-run", /shop-proxies: meta.*shop-vip: meta.*shop-vip6: meta/s);
  await expectOutput("configure set 198.18.0.100.priority 5 --dry-run", /shop-vip: meta priority: 5/);
  await expectOutput("resource restart shop", /shop-proxy is running on lb1 lb2 lb3/);
  await expectOutput("resource cleanup shop", /shop-proxy/);
  await expectOutput("configure delete shop", /crm setup remove shop/, 64);
});

test("a constraint takes a name or an address", async () => {
  await expectOutput("configure colocation apart -10: 198.18.0.200 shop --dry-run", /other with shop-vip/);
  await expectOutput("configure location home shop 10: lb2 --dry-run", /location shop-vip 10/);
  await expectOutput("configure location home shpo 10: lb2", /shpo/, 78);
});

test("an id wins over the name of a set-up", () => {
  const setup = parseSetup("address", { name: ["other"], vip: ["198.18.0.53"] });
  const { configuration } = applySetup(cluster.state.revision.configuration, setup);
  assert.deepEqual(expandResourceName(configuration, "other", "serving"), ["other"]);
});

test("a tag stands for its resources", async () => {
  await expectOutput("configure tag both other shop-vip", /^/);
  await expectOutput("resource stop both --dry-run", /other: meta.*shop-vip: meta/s);
  await expectOutput("resource locate both", /other is running.*shop-vip is running/s);
  await expectOutput("resource cleanup both", /other.*shop-vip/s);
  await expectOutput("resource move both lb2", /specify one of other, shop-vip/, 64);
});

test("crm why without a name explains a service that was stopped", async () => {
  await expectOutput("--wait resource stop other", /^/);
  await expectOutput("why", /other is not running.*crm resource start other.*shop .* is up/s);
});

test("a resource without a monitor is not called up", async () => {
  await expectOutput("--force --wait configure primitive job ocf:test:Dummy meta requires=nothing", /^/);
  await expectOutput("why job", /^job is not monitored/);
});

test("crm why lists recent incidents, says how each node left, and advises on quorum once", async () => {
  for (const step of ["crash lb2 lb3", "run for=15s"]) cluster.step(step);
  await expectOutput("why shop", /Recent incidents .*crm history events.* lost; no quorum on lb1/s);
  const { stdout } = await runner.run("crm", ["why"]);
  assert.match(stdout, /Recent incidents/);
  assert.match(stdout, /offline node: lb2 \(lost without a shutdown\)/);
  assert.equal(stdout.match(/1 of 3 votes/g)?.length, 1);
});

test("every screen gives the advice on quorum as separate sentences", async () => {
  const sentences = /Votes are missing from lb2, lb3\.[\s*]+Check the power [^;]*quorum force`\.[\s*]+That starts/;
  for (const line of ["why", "why shop", "status", "cluster status", "cluster quorum show"])
    await expectOutput(line, sentences);
  assert.match((await runner.run("crm_mon", ["-1"])).stdout, sentences);
  assert.match((await runner.run("crm", ["--force", "node", "standby", "lb1"])).stderr, sentences);
});
