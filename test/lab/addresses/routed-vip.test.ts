// Tags: timed
/**
 * Tests routed addresses as a primitive and as a clone, with the cluster of examples/bgp-anycast and a real BIRD router.
 * The example itself covers a power cut.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { before, describe, test } from "node:test";
import {
  ANYCAST,
  bgpAnycast,
  killProxy,
  NODES,
  nodesExcept,
  servingNodes,
  VIP,
  waitForRoutes,
} from "../../../lab/examples/bgp-anycast.js";
import { Site } from "../../../lab/examples/site.js";
import { whyBirdUnavailable } from "../../../lab/services/bird.js";
import { WEB_SERVER_PORT } from "../../../lab/services/web-server.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  describe("routed addresses", { skip: whyBirdUnavailable() ?? false }, () => {
    const lab = openLabForFile();
    let site: Site;

    before(async () => {
      site = await Site.build(lab(), bgpAnycast, () => undefined);
      // The example's fast profile could lose a healthy node on a busy host.
      await site.cluster.crm("cluster", "timing", "default");
    });

    /** Checks routes and traffic: all nodes except `absent` serve the clone, and one serves the primitive. */
    async function assertServed(absent?: string): Promise<string> {
      const holder = await waitForRoutes(site, absent);
      assert.deepEqual(await servingNodes(site, ANYCAST), nodesExcept(absent));
      assert.deepEqual(await servingNodes(site, VIP), [holder]);
      return holder;
    }

    async function assertSessionIsUp(node: string): Promise<void> {
      assert.match(await site.network.router.command("show", "protocols", node), /Established/);
    }

    /** `matches` are nftables expressions for forwarded packets. */
    async function whileRouterDrops(matches: readonly string[], action: () => Promise<unknown>): Promise<void> {
      const { machine } = site.network.router;
      const rules = matches.map((match) => `${match} drop;`).join(" ");
      await machine.runOrFail(["nft", `table ip fault { chain c { type filter hook forward priority 0; ${rules} }; }`]);
      await action().finally(() => machine.runOrFail(["nft", "delete table ip fault"]));
    }

    /** Returns the router's changes to the route of VIP during the action, one line each. */
    async function recordRouteChanges(action: () => Promise<unknown>): Promise<string[]> {
      const { machine } = site.network.router;
      const monitor = machine.spawn(["ip", "-oneline", "monitor", "route"], ["ignore", "pipe", "inherit"]);
      let output = "";
      monitor.stdout?.on("data", (text) => {
        output += text;
      });
      const waitForMarker = (marker: string) =>
        eventually(`the monitor reports ${marker}`, async () => {
          await machine.runOrFail(["sh", "-c", `ip route add blackhole ${marker} && ip route delete ${marker}`]);
          assert.ok(output.includes(marker));
        });
      await waitForMarker("198.19.1.1");
      await action();
      await waitForMarker("198.19.1.2");
      const exited = once(monitor, "exit");
      machine.signalByName("ip", "SIGTERM");
      await exited;
      return output.split("\n").filter((line) => line.includes(VIP));
    }

    test("the router spreads the clone's connections over all nodes, and sends the primitive's to one", async () => {
      await assertServed();
    });

    test("a planned move announces before it withdraws", async () => {
      const from = await waitForRoutes(site);
      const to = site.otherNode(from);
      const changes = await recordRouteChanges(async () => {
        await site.cluster.crm("resource", "move", "vip", to);
        await site.waitForMove("vip", to);
        await site.cluster.crm("resource", "clear", "vip");
        assert.equal(await assertServed(), to);
      });
      const nextHops = changes.map((line) =>
        line.startsWith("Deleted") ? [] : NODES.filter((node) => line.includes(`via ${site.machine(node).address} `)),
      );
      assert.deepEqual(nextHops, [[from, to].sort(), [to]], changes.join("\n"));
    });

    test("a node whose proxy stays down withdraws both addresses", async () => {
      const node = await waitForRoutes(site);
      // The second failure reaches the migration threshold.
      await killProxy(site, node);
      site.machine(node).signalByName("haproxy", "SIGKILL");
      await assertServed(node);
      await assertSessionIsUp(node);
      await site.cluster.crm("resource", "cleanup", "proxies");
      await assertServed();
    });

    test("the routes of a frozen daemon expire, although BIRD keeps its session", async () => {
      const node = site.cluster.node(await waitForRoutes(site));
      node.signalDaemon("SIGSTOP");
      await assertServed(node.name);
      await assertSessionIsUp(node.name);
      node.signalDaemon("SIGCONT");
      await assertServed();
    });

    test("a node that reaches the router but not its peers loses its routes", async () => {
      const node = await waitForRoutes(site);
      const { address } = site.machine(node);
      await whileRouterDrops([`ip saddr ${address}`, `ip daddr ${address}`], async () => {
        await assertServed(node);
        await assertSessionIsUp(node);
      });
      await assertServed();
    });

    test("with the guide's location rule, a node that reaches no backend withdraws both addresses", async () => {
      const constraint = "location with-backends { anycast vip } rule -inf: servers-up.haproxy.app lt 1";
      await site.cluster.crm("configure", ...constraint.split(" "));
      const node = await waitForRoutes(site);
      const healthChecks = `ip saddr ${site.machine(node).address} tcp dport ${WEB_SERVER_PORT}`;
      await whileRouterDrops([healthChecks], () => assertServed(node));
      await assertServed();
      await site.cluster.crm("configure", "delete", "with-backends");
    });

    test("BFD removes the routes of an isolated node, which announces only the clone when it returns", async () => {
      const node = await waitForRoutes(site);
      await lab().network.isolate(node);
      const holder = await assertServed(node);
      await lab().network.heal();
      assert.equal(await assertServed(), holder);
    });

    test("the primitive leaves a node whose BIRD has crashed, and the status names the cause", async () => {
      const node = await waitForRoutes(site);
      await site.network.bird(node).stop("SIGKILL");
      await assertServed(node);
      assert.match(await site.cluster.status(), /BIRD is not running/);
      site.network.bird(node).start();
      await assertServed();
      assert.deepEqual([...site.cluster.unexpectedExits, ...lab().errors], []);
    });
  });
});
