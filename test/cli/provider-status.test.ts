// Tags: full
/** What the screens say about an address that a provider moves. The simulator stands in for the provider. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { openFixture } from "./support/cluster-fixture.js";

const CONFIGURATION = `
primitive vip ocf:quorate:provider-vip params ip=198.19.0.1 provider=hetzner meta resource-stickiness=100 client-ports=80
primitive proxy ocf:test:Dummy op monitor interval=2s meta requires=quorum
clone proxies proxy
colocation vip-with-proxy inf: vip proxies
order vip-after-proxy Mandatory: proxies vip`;

async function openServedCluster(context: TestContext, configuration = CONFIGURATION) {
  const { cluster, runner } = await openFixture(configuration, { localNode: "lb3" }, context);
  const after = (seconds: number, ...steps: string[]) => {
    for (const step of steps) cluster.step(step);
    cluster.runFor(1000 * seconds);
  };
  // A move that waits for the provider keeps the cluster from becoming idle.
  const crm = async (line: string) => (await runner.run("crm", line.split(" "))).stdout;
  after(5, "listen 80");
  return { after, crm };
}

test("the status promises no failover during an outage of the API, and waits for the provider after one", async (context) => {
  const { after, crm } = await openServedCluster(context);
  assert.match(await crm("status"), /Verdict: healthy/);
  after(20, "provider fails");
  const warned = await crm("status");
  assert.match(warned, /Verdict: WARNING\n.*Up: 198\.19\.0\.1 on lb1/);
  assert.match(warned, /Would not survive losing lb1: the provider's calls fail on lb2/);
  after(12, "crash lb1");
  assert.match(await crm("status"), /CRITICAL\n.*Down: waiting for the provider, which still delivers vip .*to lb1/);
  const explanation = await crm("why vip");
  assert.match(explanation, /assign the address to lb2 by hand at the provider/);
  assert.doesNotMatch(explanation, /firewall/);
  after(10, "provider works");
  assert.match(await crm("status"), /Up: 198\.19\.0\.1 on lb2/);
});

test("a service is up on the source while its move waits for the provider", async (context) => {
  const { after, crm } = await openServedCluster(context);
  after(6, "provider locked", "crm node standby lb1");
  const status = await crm("status");
  assert.match(status, /Verdict: WARNING\n.*Up: 198\.19\.0\.1 on lb1/);
  assert.match(status, /move waits for the provider: vip on lb2/);
});

test("the status names an outside server, and the holder repairs a later assignment in place", async (context) => {
  const { after, crm } = await openServedCluster(context);
  after(20, "provider console 198.19.0.1 outside");
  assert.match(await crm("status"), /Down: the provider delivers vip .*to server \S+ outside the cluster/);
  assert.match(await crm("why vip"), /to take it back, run `crm resource move vip lb1`/);
  after(40, "provider console 198.19.0.1 lb3");
  assert.match(await crm("status"), /Verdict: healthy\n.*Up: 198\.19\.0\.1 on lb1/);
  assert.doesNotMatch(await crm("history"), /migrated/);
});

test("the lease counts as a protection only on condition if the driver is the user's own", async (context) => {
  const shipped = await openServedCluster(context);
  assert.match(await shipped.crm("status"), /vip: lease\n/);
  const own = await openServedCluster(context, CONFIGURATION.replace("hetzner", "/opt/driver"));
  assert.match(await own.crm("status"), /vip: lease, but nothing if the provider translates the address/);
});
