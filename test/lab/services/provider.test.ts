// Tags: long
/** A load balancer whose address a provider moves, with HAProxy, the driver `hetzner` and the real `hcloud`. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { before, describe, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { Cluster } from "../../../lab/cluster/cluster.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { holdsAddress } from "../../../lab/measure/address-watch.js";
import type { Prober } from "../../../lab/measure/prober.js";
import { Cloud, DRIVER_OPTIONS, FLOATING_IP, SECOND_FLOATING_IP } from "../../../lab/services/cloud.js";
import { READ_ONLY_TOKEN, TOKEN } from "../../../lab/services/hetzner-api.js";
import { HAPROXY_CONFIG } from "../../../lab/services/proxied-site.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  describe("a load balancer in a cloud", { skip: missing("hcloud") || missing("haproxy") }, () => {
    let cloud: Cloud;
    let cluster: Cluster;
    let prober: Prober;
    let setUp: readonly string[];

    const holders = () =>
      cluster.nodes.flatMap(({ name, machine }) => (holdsAddress(machine, FLOATING_IP) ? name : []));
    const standbyOf = (holder: string) => cluster.nodes.find(({ name }) => name !== holder)?.name ?? "";

    /** Returns the only node that has the address, once the provider delivers there and the client is served. */
    const waitUntilServed = () =>
      eventually("the provider delivers to the only holder", async () => {
        const owner = cloud.api.ownerOf(FLOATING_IP) ?? "";
        assert.deepEqual(holders(), [owner]);
        assert.ok(await prober.firstSuccess(monotonicMs(), 1000));
        return owner;
      });

    const waitForStatus = (pattern: RegExp) =>
      eventually(`the status matches ${pattern}`, async () => assert.match(await cluster.crm("status"), pattern));

    before(async () => {
      cloud = await Cloud.start(lab());
      cluster = await Cluster.start(lab());
      const client = await lab().startClient("client");
      await cloud.connect([...cluster.nodes.map(({ machine }) => machine), client]);
      const config = join(lab().settings.directory, "haproxy.cfg");
      writeFileSync(config, HAPROXY_CONFIG);
      setUp = ["setup", "load-balancer", "--yes", "--vip", FLOATING_IP, "--proxy", "haproxy", "--config", config];
      prober = lab().startProber({ machine: client, host: FLOATING_IP, port: 80, rate: 20, timeoutMs: 5000 });
      await cluster.waitUntilSettled();
    });

    test("the set-up refuses a token that can only read", async () => {
      const file = join(lab().settings.directory, "read-only-token");
      writeFileSync(file, READ_ONLY_TOKEN, { mode: 0o600 });
      const options = [...DRIVER_OPTIONS, "--token-file", file];
      await assert.rejects(cluster.crm(...setUp, ...options), /Read & Write/);
    });

    test("the set-up has the address delivered", async () => {
      await cluster.crm(...setUp, ...cloud.setUpOptions);
      await waitUntilServed();
      await waitForStatus(/Verdict: healthy/);
    });

    test("a repeated test of a node's access only reads", async () => {
      const count = (method: string) => cloud.api.requests.filter((each) => each.includes(` ${method} `)).length;
      const reads = count("GET");
      const writes = count("PUT");
      const standby = standbyOf(await waitUntilServed());
      await cluster.crm("--dry-run", "resource", "move", "lb", standby);
      await eventually("the nodes have tested their access", () => assert.ok(count("GET") >= reads + 3));
      assert.equal(count("PUT"), writes);
    });

    test("in a planned move, the old node serves until the provider has switched", async () => {
      const source = await waitUntilServed();
      cloud.api.switchMs = 3000;
      const fromMs = monotonicMs();
      await cluster.crm("--yes", "node", "standby", source);
      await eventually("another node serves", async () => assert.notEqual(await waitUntilServed(), source));
      // A connection that is open during the switch ends.
      const isOpenAtSwitch = ({ sentMs, endedMs }: { sentMs: number; endedMs: number }) =>
        sentMs <= cloud.lastSwitch.toMs && endedMs >= cloud.lastSwitch.fromMs;
      await prober.measure({ fromMs, toMs: monotonicMs() });
      const results = prober.endedSince(fromMs).filter(({ sentMs }) => sentMs >= fromMs);
      const lost = results.filter((each) => each.error !== undefined && !isOpenAtSwitch(each));
      assert.deepEqual(lost, []);
      cloud.api.switchMs = 200;
      await cluster.crm("--yes", "node", "online", source);
    });

    test("an assignment to a standby in the provider's console is repaired", async () => {
      const holder = await waitUntilServed();
      await cloud.api.assign(FLOATING_IP, standbyOf(holder));
      assert.equal(await waitUntilServed(), holder);
    });

    test("the former holder of an IPv6 address keeps no route that would hide the next one", async () => {
      const address = "2001:2:0:9::5";
      await cluster.crm("setup", "address", "--yes", "--name", "six", "--vip", address, ...cloud.setUpOptions);
      const { machine } = cluster.node(await cluster.waitUntilActive("six-vip6"));
      await cluster.crm("setup", "remove", "--yes", "six");
      assert.doesNotMatch((await machine.run(["ip", "-6", "route", "show"])).stdout, new RegExp(address));
    });

    test("an outage of the API moves nothing, and a planned move is refused", async () => {
      const holder = await waitUntilServed();
      await waitForStatus(/Verdict: healthy/);
      const fromMs = monotonicMs();
      cloud.setFault("error");
      await assert.rejects(cluster.crm("--yes", "node", "standby", holder), /--force/);
      await waitForStatus(/service is unavailable/);
      assert.deepEqual(holders(), [holder]);
      assert.equal(prober.measureSoFar({ fromMs, toMs: monotonicMs() }).failed, 0);
    });

    test("after a power cut during that outage, the status waits for the provider until its API returns", async () => {
      const holder = await waitUntilServed();
      await cluster.node(holder).machine.cutPower();
      await waitForStatus(/waiting for the provider/);
      cloud.setFault(undefined);
      assert.notEqual(await waitUntilServed(), holder);
    });

    test("a node of a split pair takes the address only once it no longer answers", async () => {
      await Promise.all(cluster.nodes.map(({ machine }) => machine.close()));
      const pair = await Cluster.start(lab(), { name: "pair", prefix: "pair", size: 2, twoNode: true });
      await cloud.connect(pair.nodes.map(({ machine }) => machine));
      await pair.waitUntilSettled();
      await pair.crm("setup", "address", "--yes", "--vip", SECOND_FLOATING_IP, ...cloud.setUpOptions);
      const holder = pair.node(await pair.waitUntilActive("address-vip"));
      const peer = pair.node(holder.name === "pair1" ? "pair2" : "pair1");
      await eventually("the provider delivers", () => assert.equal(cloud.api.ownerOf(SECOND_FLOATING_IP), holder.name));

      await cloud.split(holder.name, peer.name);
      await eventually("the peer is alone", async () =>
        assert.deepEqual((await peer.state())?.view?.members.length, 1),
      );
      await delay(5000);
      assert.equal(holdsAddress(peer.machine, SECOND_FLOATING_IP), false);
      assert.equal(cloud.api.ownerOf(SECOND_FLOATING_IP), holder.name);

      await holder.machine.cutPower();
      await eventually("the peer has the address", () => {
        assert.equal(cloud.api.ownerOf(SECOND_FLOATING_IP), peer.name);
        assert.ok(holdsAddress(peer.machine, SECOND_FLOATING_IP));
      });
    });

    test("no log has the token", () => {
      for (const { logFile } of cluster.nodes) assert.ok(!readFileSync(logFile, "utf8").includes(TOKEN));
    });
  });
});
