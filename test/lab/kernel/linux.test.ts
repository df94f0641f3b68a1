/** Tests src/linux against the real kernel, in the lab's own network namespace. `ip` and `nft` make the changes. */

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { before, describe, type TestContext, test } from "node:test";
import { runOrFail } from "../../../lab/common/command.js";
import { isRealRoot } from "../../../lab/common/debian-package.js";
import { type Machine, macAddress } from "../../../lab/namespaces/machine.js";
import { removeOrphanedDrains } from "../../../src/agents/builtin/vip/handover/leftovers.js";
import { listListeners, measureUsage } from "../../../src/agents/builtin/vip/handover/move-listings.js";
import { addRoutes } from "../../../src/agents/builtin/vip/handover/routes.js";
import {
  addIngressHooks,
  type DrainRules,
  forwardRules,
  relayRules,
  removeRules,
} from "../../../src/agents/builtin/vip/handover/rules.js";
import { listSockets, listTranslated, resetConnections } from "../../../src/agents/builtin/vip/handover/sockets.js";
import { Network } from "../../../src/agents/builtin/vip/network.js";
import { NetworkProber } from "../../../src/daemon/executor/network-probe.js";
import { mayBeUp } from "../../../src/daemon/links/machine-probe.js";
import { surveyInterfaces } from "../../../src/daemon/survey/interfaces.js";
import { AF_INET, AF_INET6, RawSocket } from "../../../src/linux/inet.js";
import { type NetworkChange, NetworkMonitor } from "../../../src/linux/netlink/network-monitor.js";
import { NETLINK_SOCK_DIAG, sharedSocket } from "../../../src/linux/netlink/socket.js";
import { type SocketQuery, tcpSockets } from "../../../src/linux/netlink/tcp-sockets.js";
import { ping } from "../../../src/linux/ping.js";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const IPPROTO_ICMP = 1;
const DROP_IPV4 = "table ip wall { chain input { type filter hook input priority 0; policy drop; }; }";
const NEEDS_ROOT = { skip: !isRealRoot() && "needs root" };

/** Blocks, so that no event is handled before all commands have run. */
const ip = (...commands: readonly string[]) => execFileSync("ip", ["-batch", "-"], { input: commands.join("\n") });

const indexOf = (nic: string): number => new Network().link(nic)?.index ?? assert.fail(`no interface ${nic}`);

function loadRules(rules: readonly DrainRules[]): void {
  addIngressHooks(rules);
  execFileSync("nft", [rules.map(({ script }) => script).join("")]);
}

async function watchNetwork(context: TestContext) {
  const changes: NetworkChange[] = [];
  const monitor = new NetworkMonitor({ changed: (change) => changes.push(change), failed: assert.fail });
  context.after(() => monitor.close());
  await eventually("the first listing", () => assert.ok(changes.length > 0));
  const removed = () => changes.flatMap((change) => change.removed.map(({ address }) => address));
  return { monitor, changes, removed };
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  describe("the kernel layer", () => {
    let client: Machine;

    before(async () => {
      client = await lab().startClient("client");
      await client.runOrFail(["ip", "address", "add", "fe80::51/64", "dev", "eth0", "nodad"]);
      ip("link set lo up", "link add front up type veth peer name back", "link set back up");
      ip("address add 198.18.0.2/24 dev lab-switch", "address add 2001:2::2/64 dev lab-switch nodad");
      ip("address add fe80::2/64 dev lab-switch nodad");
    });

    test("the monitor reports removals and carrier changes, but not an address that has returned", async (context) => {
      ip("address add 198.19.0.1/32 dev front", "address add 198.19.0.2/32 dev front");
      const { changes, removed } = await watchNetwork(context);
      ip(
        "address del 198.19.0.1/32 dev front",
        "address add 198.19.0.1/32 dev front",
        "address del 198.19.0.2/32 dev front",
      );
      await eventually("the removal", () => assert.ok(removed().length > 0));
      assert.deepEqual(removed(), ["198.19.0.2"]);
      const states = () => changes.flatMap(({ carriers }) => carriers.filter(({ name }) => name === "front"));
      for (const [count, state] of ["down", "up"].entries()) {
        ip(`link set back ${state}`);
        await eventually(`the carrier is ${state}`, () => assert.ok(states().length > count));
      }
      assert.deepEqual(
        states().map(({ state }) => state),
        ["no-carrier", "up"],
      );
    });

    test("the monitor finds a removal whose event was lost in an overflow", async (context) => {
      ip("address add 198.19.0.3/32 dev front", "address add 198.19.0.4/32 dev front");
      const { removed } = await watchNetwork(context);
      const flood = Array<string>(30_000).fill("address replace 198.19.0.1/32 dev front");
      ip(...flood, "address del 198.19.0.3/32 dev front");
      await eventually("the lost removal", () => assert.ok(removed().includes("198.19.0.3")));
      ip("address del 198.19.0.4/32 dev front");
      await eventually("a later removal", () => assert.ok(removed().includes("198.19.0.4")));
    });

    test("an address belongs to the narrowest network without a gateway", () => {
      ip(
        "route add 198.18.0.0/15 dev front",
        "route add 198.18.0.96/28 via 198.18.0.51",
        "route add 198.18.0.100 dev back",
      );
      const network = new Network();
      const find = (address: string, nic?: string) => {
        const found = network.localNetwork(address, nic ? network.link(nic) : undefined);
        return found && `${found.link.name} ${found.prefix}`;
      };
      assert.deepEqual(
        [find("198.18.0.100"), find("198.18.0.100", "front"), find("198.18.0.100", "back"), find("2001:2::100")],
        ["lab-switch 24", "front 15", undefined, "lab-switch 64"],
      );
      ip("route del 198.18.0.0/15", "route del 198.18.0.96/28", "route del 198.18.0.100");
    });

    test("every next hop of the default route is pinged, and a route that has gone is remembered", async () => {
      const prober = new NetworkProber();
      const target = { kind: "gateway", resource: "vip", gateways: [], nic: "" } as const;
      const responds = async (address: string, waitMs = 10_000) =>
        (await prober.probe({ ...target, addresses: [address], waitMs })).responded;
      assert.equal(await responds("198.18.0.100"), undefined);
      ip(`route add default via ${client.address}`);
      assert.equal(await responds("198.18.0.100"), true);
      ip(
        "route replace default via 198.18.0.99",
        "route add ::/0 nexthop via 2001:2::99 nexthop via fe80::51 dev lab-switch",
      );
      assert.equal(await responds("198.18.0.100", 100), false);
      await eventually("the second next hop answers", async () =>
        assert.equal(await responds("2001:2::100", 500), true),
      );
      ip("route del default");
      assert.equal(await responds("198.18.0.100", 100), false);
    });

    test("a routed address has the interface of the default route, and is probed as a client would", async (context) => {
      const address = "198.19.9.1";
      const onClient = (script: string) => client.runOrFail(["sh", "-ec", script]);
      const prober = new NetworkProber();
      const target = { resource: "vip", addresses: [address], gateways: [], nic: "", isRouted: true };
      const isDelivered = async (ports: readonly number[]) =>
        (await prober.probe({ ...target, kind: "delivery", ports, waitMs: 300 })).responded;
      ip(`route add default via ${client.address}`);
      context.after(() => ip("route del default"));
      assert.equal((await prober.probe({ ...target, kind: "gateway", waitMs: 10_000 })).responded, true);
      assert.equal(surveyInterfaces([{ address, isRouted: true }], new Network())[0]?.ownAddress, "198.18.0.2");

      // Without a route, the router answers with ICMP errors.
      await onClient("echo 1 >/proc/sys/net/ipv4/ip_forward");
      assert.equal(await isDelivered([80]), false);
      await onClient(`echo 0 >/proc/sys/net/ipv4/ip_forward; ip address add ${address} dev lo`);
      await eventually("the ping is answered", async () => assert.equal(await isDelivered([]), true));
      await onClient("echo 1 >/proc/sys/net/ipv4/icmp_echo_ignore_all");
      assert.equal(await isDelivered([]), false);
      await eventually("the reset counts", async () => assert.equal(await isDelivered([80]), true));
      await onClient("echo 0 >/proc/sys/net/ipv4/icmp_echo_ignore_all");

      ip(`address add ${address} dev lo valid_lft 600 preferred_lft 600`);
      assert.equal(await isDelivered([80]), undefined);
      // A drain keeps an address in this way.
      ip(`route del local ${address} table local`);
      assert.notEqual(await isDelivered([80]), undefined);
      ip(`address del ${address}/32 dev lo`);
    });

    test("a flood of other ICMP packets does not displace the reply to a ping", async () => {
      // The request waits for this next hop, which is resolved only after the flood.
      ip(`route add ${client.address} via 198.18.0.77`);
      const answered = ping(client.address, 0, 10_000);
      const flood = new RawSocket(AF_INET, IPPROTO_ICMP);
      const emptyEchoReply = Buffer.from("0000ffff00000000", "hex");
      for (let count = 0; count < 2000; count++) flood.send(emptyEchoReply, "127.0.0.1");
      flood[Symbol.dispose]();
      ip(`neigh replace 198.18.0.77 dev lab-switch lladdr ${macAddress(client.address)}`);
      ip(`route del ${client.address}`, "neigh del 198.18.0.77 dev lab-switch");
      assert.equal(await answered, true);
    });

    test("a restarting peer is down only if it is a neighbour and does not answer ARP", async (context) => {
      await client.runOrFail(["nft", DROP_IPV4]);
      context.after(() => client.runOrFail(["nft", "delete table ip wall"]));
      await eventually("a peer that drops everything is up", async () => assert.ok(await mayBeUp([client.address])));
      assert.equal(await mayBeUp(["198.18.0.78"]), false);
      assert.equal(await mayBeUp(["198.19.200.1"]), true, "a peer in another network");
      ip("neigh replace 198.18.0.78 dev lab-switch lladdr 02:00:00:00:00:78");
      assert.equal(await mayBeUp(["198.18.0.78"]), true, "a peer with a permanent entry");
      ip("neigh del 198.18.0.78 dev lab-switch");
    });

    test("a gateway is not pinged once the only address in its network has moved away", async () => {
      const prober = new NetworkProber();
      const target = { resource: "wan", addresses: ["198.19.1.2"], gateways: [], nic: "front" };
      const probe = () => prober.probe({ kind: "gateway", ...target, waitMs: 100 });
      ip("address add 198.19.1.2/30 dev front", "route add default via 198.19.1.1");
      const carrierChanges = new Network().link("front")?.carrierChanges;
      assert.ok(carrierChanges);
      assert.deepEqual(await probe(), { carrierChanges, responded: false });
      ip("route del default", "address del 198.19.1.2/30 dev front");
      assert.deepEqual(await probe(), { carrierChanges });
    });

    test("a gateway probe reports an interface without a carrier", async () => {
      const target = { resource: "vip", addresses: ["198.19.2.2"], gateways: [], nic: "unplugged" };
      const probe = () => new NetworkProber().probe({ kind: "gateway", ...target, waitMs: 100 });
      ip("link add unplugged type veth peer name port", "link set unplugged up");
      assert.equal((await probe()).isLinkDown, true);
      ip("link set port up");
      await eventually("the interface has a carrier", async () => assert.equal((await probe()).isLinkDown, undefined));
      ip("link del unplugged");
    });

    test("a host is behind a lost link only if the kernel has no other next hop for it", async () => {
      for (const [index, nic] of ["lost", "sound"].entries()) {
        ip(`link add ${nic} type veth peer name ${nic}-port`, `link set ${nic} up`, `link set ${nic}-port up`);
        ip(
          `address add 198.19.${3 + index}.2/24 dev ${nic}`,
          `address add 2001:2:0:${3 + index}::2/64 dev ${nic} nodad`,
        );
      }
      ip(
        "route add 198.19.5.0/24 via 198.19.3.1",
        "route add 198.19.5.0/24 via 198.19.4.1 metric 10",
        "route add 198.19.6.0/24 nexthop via 198.19.3.1 weight 100 nexthop via 198.19.4.1",
      );
      const hosts = ["198.19.3.2", "198.19.3.9", "2001:2:0:3::9", "198.19.4.9", "198.19.5.9", "198.19.6.9"];
      const expectLost = (expected: readonly string[]) =>
        eventually(`${expected.length} hosts are behind the lost link`, () => {
          const network = new Network();
          assert.deepEqual(
            hosts.filter((host) => network.isBehindLostLink(host)),
            expected,
          );
        });
      await expectLost([]);
      ip("link set lost-port down");
      await expectLost(["198.19.3.9", "2001:2:0:3::9", "198.19.5.9"]);
      writeFileSync("/proc/sys/net/ipv4/conf/lost/ignore_routes_with_linkdown", "1");
      assert.equal(new Network().isBehindLostLink("198.19.5.9"), false);
      ip("link del lost", "link del sound");
    });

    test("the kernel filters sockets by port and address", async (context) => {
      const endpoints = ["198.18.0.2 7001", "198.18.0.2 7003", "2001:2::2 7001", "::ffff:198.18.0.2 7005", ":: 7007"];
      const servers = endpoints.map((each) => createServer().listen(Number(each.split(" ")[1]), each.split(" ")[0]));
      context.after(() => servers.map((server) => server.close()));
      await Promise.all(servers.map((server) => once(server, "listening")));
      // The decoder applies no filter, so that it cannot make up for the kernel's.
      const list = (filter: Omit<SocketQuery, "states">) =>
        ([AF_INET, AF_INET6] as const)
          .flatMap((family) => {
            const { request } = tcpSockets(family, { states: ["listening"], ...filter });
            return sharedSocket(NETLINK_SOCK_DIAG).dump({ ...tcpSockets(family, { states: [] }), request });
          })
          .map(({ local }) => endpoints.findIndex((each) => each.endsWith(`${local.address} ${local.port}`)))
          .toSorted();
      assert.deepEqual(list({ ports: [7001, [7004, 7007]] }), [0, 2, 3, 4]);
      assert.deepEqual(list({ addresses: ["198.18.0.2"] }), [0, 1, 3]);
      assert.deepEqual(list({ addresses: ["2001:2::2", "::"], ports: [[7000, 7003], 7007] }), [2, 4]);
      const many = Array.from({ length: 700 }, (_, index) => index + 1);
      const addresses = many.map((each) => `2001:2::${each.toString(16)}`);
      const exceptPeers = addresses.map((address) => ({ address, prefix: 128 }));
      assert.deepEqual(list({ addresses, ports: many.map((each) => 7000 + each), exceptPeers }), [2]);
    });

    test("a user's many listeners neither hide the others nor count as busy", NEEDS_ROOT, async (context) => {
      const listen = async (uid: number, first: number, count: number) => {
        const script = `const all = Array.from({ length: ${count} }, (_, n) => net.createServer().listen(${first} + n, "198.18.0.2"));
          all.at(-1).on("listening", () => net.connect(${first}, "198.18.0.2", () => console.log()))`;
        const child = spawn(process.execPath, ["-e", `process.setuid(${uid}); ${script}`]);
        context.after(() => child.kill());
        await once(child.stdout, "data");
      };
      await Promise.all([listen(65534, 10_000, 500), listen(1000, 20_000, 1), listen(0, 30_000, 100)]);
      const listeners = await listListeners(["198.18.0.2"]);
      const count = (prefix: string) => listeners.filter((each) => each.startsWith(`198.18.0.2 ${prefix}`)).length;
      assert.deepEqual(["10", "20", "30"].map(count), [32, 1, 100]);
      assert.deepEqual(
        (await measureUsage(["198.18.0.2"])).busyListeners.filter((each) => / [12]0...$/.test(each)),
        [],
      );
    });

    test("listeners and connections are listed by address, also for a dual-stack server and through NAT", async (context) => {
      const accepted: Socket[] = [];
      const servers = [8001, 8002].map((port) =>
        createServer((socket) => accepted.push(socket)).listen({ port, host: "::", ipv6Only: port === 8002 }),
      );
      await Promise.all(servers.map((server) => once(server, "listening")));
      const rule = "ip daddr 198.18.0.2 tcp dport 80 dnat to :8001";
      await runOrFail(["nft", `table ip nat { chain out { type nat hook output priority 0; ${rule}; }; }`]);
      // Stands for another host, because it is not an address of any interface.
      ip("route add local 198.19.9.2 dev lo");
      const options = { host: "198.18.0.2", localAddress: "198.19.9.2" };
      const clients = [8001, 80].map((port, index) => connect({ ...options, port, localPort: 4001 + index }));
      for (const localAddress of ["198.18.0.2", "127.0.0.2"])
        clients.push(connect({ ...options, port: 8001, localAddress }));
      context.after(() => {
        for (const socket of [...clients, ...accepted]) socket.on("error", () => undefined).destroy();
        for (const server of servers) server.close();
      });
      await eventually("all are connected", () => assert.equal(accepted.length, 4));
      const listeners = (await listListeners(["198.18.0.2", "2001:2::2"])).filter((each) => / 800.$/.test(each));
      assert.deepEqual(listeners.toSorted(), ["198.18.0.2 8001", "2001:2::2 8001", "2001:2::2 8002"]);
      assert.deepEqual(listSockets(["198.18.0.2"]).connections.toSorted(), [
        "198.18.0.2 8001 198.19.9.2 4001",
        "198.18.0.2 8001 198.19.9.2 4002",
      ]);
      assert.deepEqual(listTranslated(["198.18.0.2"]), ["198.18.0.2 80 198.19.9.2 4002"]);
      assert.ok((await measureUsage(["198.18.0.2"])).busyListeners.includes("198.18.0.2 80"));
      for (const socket of [...clients, ...accepted]) socket.on("error", () => undefined);
      // A container's socket cannot be aborted, so connection tracking sees no reset.
      await runOrFail([
        "nft",
        "table ip mute { chain out { type filter hook output priority raw; tcp flags rst drop; }; }",
      ]);
      resetConnections(["198.18.0.2"]);
      assert.deepEqual(listTranslated(["198.18.0.2"]), []);
    });

    for (const nic of ['lan"0', "lan\\", "lan*", "*", "a;b", "$lan", "#lan", "@lan", "{'}", "läñ网", "1"]) {
      test(`the rules of a drain apply to the interface ${nic}`, (context) => {
        execFileSync("ip", ["link", "add", "name", nic, "type", "veth", "peer", "name", "odd-peer"]);
        context.after(() => ip("link delete odd-peer"));
        const index = indexOf(nic);
        // An interface whose name is the index of the first.
        ip(`link add name ${index} type veth peer name decoy-peer`);
        context.after(() => ip("link delete decoy-peer"));
        const drain = { address: "198.18.0.77", nic, since: 0, deadline: 300_000, round: 0, baseline: 0 };
        const forward = { ...drain, id: "new", node: "lb1", nextHop: "198.18.0.1", connections: [], keepUntil: 0 };
        const rules = [relayRules({ ...drain, id: "old" }, index), forwardRules(forward, index, 0)];
        const listRules = () => String(execFileSync("nft", ["list", "ruleset"]));
        const clean = listRules();
        loadRules(rules);
        loadRules(rules);
        const names = Array.from(listRules().matchAll(/(?:device|iif) "(\S+)"/g), ([, name]) => name);
        assert.deepEqual(names, Array(8).fill(nic));
        removeRules(["old", "new"]);
        assert.equal(listRules(), clean);
      });
    }

    test("the routes and rules of a drain are removed once its state is lost", (context) => {
      const timing = { since: 0, deadline: 300_000, round: 0, baseline: 0 };
      const holds = ["198.18.0.77", "2001:2::77"].map((address, index) => ({
        ...timing,
        id: `lost_${index}`,
        address,
        nic: "front",
      }));
      const script = "nft list tables; ip rule; ip -6 rule; ip -br address show lo; ip route show table all dev lo";
      const describeKernel = () => String(execFileSync("sh", ["-c", script]));
      const clean = describeKernel();
      addRoutes(holds, new Network(), 0);
      loadRules(holds.map((hold) => relayRules(hold, indexOf(hold.nic))));
      const draining = describeKernel();
      const directory = temporaryDirectory(context);
      writeFileSync(join(directory, "vip-web.handover"), "");
      removeOrphanedDrains(directory);
      assert.equal(describeKernel(), draining);
      removeOrphanedDrains(temporaryDirectory(context));
      assert.equal(describeKernel(), clean);
    });
  });
});
