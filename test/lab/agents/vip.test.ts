/** The `vip` agent on one machine, with a second machine to observe its announcements. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";
import { AGENTS, type Params } from "../../unit/resource-agents/agent-under-test.js";
import { Announcements } from "../support/announcements.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { runAgent } from "./run-agent.js";

interface Family {
  readonly name: string;
  readonly ip: string;
  readonly foreignIp: string;
  readonly hostPrefix: string;
  readonly networkPrefix: string;
}

const FAMILIES: readonly Family[] = [
  {
    name: "IPv4",
    ip: "198.18.0.100",
    foreignIp: "198.19.0.100",
    hostPrefix: "32",
    networkPrefix: "24",
  },
  {
    name: "IPv6",
    ip: "fd00:18::100",
    foreignIp: "fd00:19::100",
    hostPrefix: "128",
    networkPrefix: "64",
  },
];

/** The kernel may lack VLANs and bonds, so other stacked types are tested too. All use a VLAN-style name. */
const STACKED = {
  VLAN: ["link add link eth0 name eth0.5 type vlan id 5", "link set eth0.5 up"],
  bond: [
    "link add name eth0.5 type bond mode active-backup miimon 50",
    "link set spare down",
    "link set spare master eth0.5",
    "link set eth0.5 up",
  ],
  macvlan: ["link add link eth0 name eth0.5 type macvlan", "link set eth0.5 up"],
  bridge: ["link add name eth0.5 type bridge forward_delay 0", "link set spare master eth0.5", "link set eth0.5 up"],
};

const DEAD_NODE_MAC = "02:de:ad:00:00:01";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let node: Machine;
  let neighbour: Machine;

  test("setup: a node with a second interface, and a neighbour", async () => {
    node = lab().addMachine("node", "node");
    neighbour = lab().addMachine("neighbour", "client");
    await Promise.all([node.powerOn(), neighbour.powerOn()]);
    await node.runOrFail(["ip", "addr", "add", "fd00:18::11/64", "dev", "eth0", "nodad"]);
    await neighbour.runOrFail(["ip", "addr", "add", "fd00:18::51/64", "dev", "eth0", "nodad"]);
    await node.runOrFail(["ip", "link", "add", "spare", "type", "veth", "peer", "name", "peer0"]);
    for (const nic of ["spare", "peer0"]) await node.runOrFail(["ip", "link", "set", nic, "up"]);
  });

  const vip = (action: string, params: Params) => runAgent(node, "vip", action, params);

  async function exitCodes(actions: readonly string[], params: Params): Promise<number[]> {
    const result: number[] = [];
    for (const action of actions) result.push((await vip(action, params)).code);
    return result;
  }

  async function listAddresses(nic: string): Promise<string> {
    return node.runOrFail(["ip", "-br", "addr", "show", "dev", nic]);
  }

  const usesAddress = async (ip: string, nic: string) => (await listAddresses(nic)).includes(`${ip}/`);

  /** Points the neighbour's cache at the MAC address of a failed holder. */
  const cacheDeadNodeMac = (ip: string) =>
    neighbour.runOrFail(["ip", "neigh", "replace", ip, "lladdr", DEAD_NODE_MAC, "dev", "eth0", "nud", "stale"]);

  async function hasDeadNodeMac(ip: string): Promise<boolean> {
    return (await neighbour.runOrFail(["ip", "neigh", "show", ip])).includes(DEAD_NODE_MAC);
  }

  const waitForAnnouncerExit = () =>
    eventually("announcing ended", () => assert.ok(!node.processes().some(isAnnouncer)));
  const isAnnouncer = (each: { command: string }) => /built-in-agent/.test(each.command);

  beforeEach(async () => {
    if (node) for (const { ip } of FAMILIES) await vip("stop", { ip });
  });

  test("overlapping probes of one address do not erase each other's answer", async () => {
    const script = `
      import { probeNeighbours } from "${new URL("../../../src/linux/neighbour.js", import.meta.url)}";
      const targets = [{ address: "198.18.0.51", index: Number(process.argv[1]) }];
      const answers = await Promise.all([probeNeighbours(targets, 500), probeNeighbours(targets, 1000)]);
      console.log(answers.map((each) => each.length).join());`;
    const [index = ""] = (await node.runOrFail(["ip", "-o", "link", "show", "eth0"])).split(":");
    const output = await node.runOrFail([process.execPath, "--input-type=module", "-e", script, index]);
    assert.equal(output.trim(), "1,1");
  });

  for (const { name, ip, foreignIp, hostPrefix, networkPrefix } of FAMILIES) {
    test(`${name}: start and stop are idempotent`, async () => {
      const actions = ["validate-all", "monitor", "start", "monitor", "start", "monitor", "stop", "monitor", "stop"];
      assert.deepEqual(await exitCodes(actions, { ip }), [0, 7, 0, 0, 0, 0, 0, 7, 0]);
    });

    test(`${name}: finds the interface and the prefix length by itself`, async () => {
      await vip("start", { ip });
      assert.ok((await listAddresses("eth0")).includes(`${ip}/${networkPrefix}`));
    });

    test(`${name}: an address outside all local networks requires nic, and gets a host prefix`, async () => {
      const withoutNic = await vip("start", { ip: foreignIp });
      assert.equal(withoutNic.code, 1);
      assert.match(withoutNic.reason, new RegExp(`network of ${foreignIp}: .*set nic`));
      assert.equal((await vip("start", { ip: foreignIp, nic: "eth0" })).code, 0);
      assert.ok((await listAddresses("eth0")).includes(`${foreignIp}/${hostPrefix}`));
      await vip("stop", { ip: foreignIp });
    });

    test(`${name}: the neighbour's cache is updated before start returns`, async () => {
      await cacheDeadNodeMac(ip);
      assert.ok(await hasDeadNodeMac(ip));
      assert.equal((await vip("start", { ip })).code, 0);
      assert.equal(await hasDeadNodeMac(ip), false);
    });

    test(`${name}: announcements end when the address is stopped`, async () => {
      await vip("start", { ip });
      await vip("stop", { ip });
      await cacheDeadNodeMac(ip);
      await delay(1500); // the second announcement was due after a second
      assert.ok(await hasDeadNodeMac(ip));
    });

    test(`${name}: start fails on an address conflict and names the other host`, async () => {
      const addConflictingAddress = [
        "ip",
        "addr",
        "add",
        `${ip}/${networkPrefix}`,
        "dev",
        "eth0",
        ...(name === "IPv6" ? ["nodad"] : []),
      ];
      await neighbour.runOrFail(addConflictingAddress);
      const { code, reason } = await vip("start", { ip, conflict_wait: "1s" });
      assert.equal(code, 1);
      assert.match(
        reason,
        new RegExp(`${ip} is in use by another host, 02:00:c6:12:00:33: unless that is a node of this cluster, `),
      );
      assert.equal(await usesAddress(ip, "eth0"), false);
      assert.equal((await vip("start", { ip, conflict_wait: "0" })).code, 0, "conflict detection is disabled");
      await vip("stop", { ip });
      await neighbour.runOrFail(["ip", "addr", "del", `${ip}/${networkPrefix}`, "dev", "eth0"]);
      assert.equal((await vip("start", { ip, conflict_wait: "1s" })).code, 0);
    });

    test(`${name}: a copy on lo or on another interface is left alone`, async () => {
      const copies = (change: string) =>
        Promise.all(
          ["lo", "spare"].map((nic) => node.runOrFail(["ip", "addr", change, `${ip}/${hostPrefix}`, "dev", nic])),
        );
      await copies("add");
      for (const params of [{ ip }, { ip, nic: "eth0" }] as Params[])
        assert.deepEqual(await exitCodes(["monitor", "start", "monitor", "stop", "monitor"], params), [7, 0, 0, 0, 7]);
      await vip("start", { ip });
      assert.match((await vip("migrate_to", { ip })).reason, /is also on lo/);
      assert.deepEqual(await Promise.all(["lo", "spare", "eth0"].map((nic) => usesAddress(ip, nic))), [
        true,
        true,
        false,
      ]);
      await copies("del");
    });

    test(`${name}: without nic, stop removes the address from each interface that a start may have chosen`, async () => {
      await node.runOrFail(["ip", "addr", "add", `${ip}/${hostPrefix}`, "dev", "eth0"]);
      await node.runOrFail(["ip", "addr", "add", `${ip}/${networkPrefix}`, "dev", "spare"]);
      assert.equal((await vip("stop", { ip })).code, 0);
      assert.deepEqual([await usesAddress(ip, "spare"), await usesAddress(ip, "eth0")], [false, false]);
    });

    test(`${name}: start takes the address from the virtual interface that keepalived has left`, async (context) => {
      const add = "link add link eth0 name vrrp.7 address 00:00:5e:00:01:07 up type macvlan";
      if ((await node.run(["ip", ...add.split(" ")])).code !== 0) return context.skip("the kernel has no macvlan");
      await node.runOrFail(["ip", "addr", "add", `${ip}/${hostPrefix}`, "dev", "vrrp.7"]);
      assert.deepEqual(await exitCodes(["monitor", "start", "monitor"], { ip, nic: "eth0" }), [1, 0, 0]);
      assert.equal(await usesAddress(ip, "vrrp.7"), false);
      await node.runOrFail(["ip", "link", "delete", "vrrp.7"]);
    });

    test(`${name}: the monitor fails while the interface has no carrier`, async () => {
      await vip("start", { ip });
      await lab().network.unplug("node");
      const { code, reason } = await vip("monitor", { ip });
      await lab().network.heal();
      assert.equal(code, 1);
      assert.match(reason, /eth0, which has no carrier/);
      await eventually("the carrier is back", async () => assert.equal((await vip("monitor", { ip })).code, 0));
    });

    test(`${name}: without privileges, start fails, and stop succeeds only if the address is absent`, async () => {
      const unprivileged = async (action: string) => {
        const argv = ["setpriv", "--bounding-set", "-net_admin", join(AGENTS, "vip"), action];
        return (await node.run(argv, { env: { OCF_RESKEY_ip: ip } })).code;
      };
      assert.deepEqual([await unprivileged("stop"), await unprivileged("start")], [0, 4]);
      await vip("start", { ip });
      assert.deepEqual([await unprivileged("stop"), await unprivileged("monitor")], [1, 0]);
    });

    test(`${name}: start reports a missing interface`, async () => {
      const { code, reason } = await vip("start", { ip, nic: "eth9" });
      assert.equal(code, 5);
      assert.match(reason, /parameter nic: no interface eth9/);
    });
  }

  test("an IPv6 address conflict is found from an interface without a link-local address", async (context) => {
    await node.runOrFail(["ip", "-6", "addr", "flush", "dev", "eth0", "scope", "link"]);
    context.after(() => node.runOrFail(["ip", "addr", "add", "fe80::11/64", "dev", "eth0", "nodad"]));
    const { reason } = await vip("start", { ip: "fd00:18::51", conflict_wait: "1s" });
    assert.match(reason, /is in use by another host/);
  });

  test("announcements are repeated for 30 s, and then end", async () => {
    const ips = FAMILIES.map((family) => family.ip);
    const announcements = await Announcements.listen(neighbour, ips);
    const beforeStartMs = monotonicMs();
    await vip("start", { ip: ips.join(" ") });
    const countAfter = (ip: string, seconds: number) =>
      announcements.forAddress(ip).filter(({ atMs }) => atMs >= beforeStartMs + 1000 * seconds).length;
    // A busy machine may delay an announcement, so count those at or after each due time: at least 1 after 30 s, 2
    // after 5 s, and so on.
    const allAnnounced = (ip: string) =>
      [30, 5, 1, 0].every((seconds, laterCount) => countAfter(ip, seconds) > laterCount);
    await eventually("announcements after 0, 1, 5 and 30 s", () => assert.ok(ips.every(allAnnounced)), 120_000);
    await waitForAnnouncerExit();
    announcements.stop();
  });

  test("a full conntrack table is reported as degraded", async (context) => {
    const table = "/proc/sys/net/netfilter/nf_conntrack_";
    if ((await node.run(["cat", `${table}count`, `${table}max`])).code !== 0)
      return context.skip("this kernel tracks no connections");
    await vip("start", { ip: "198.18.0.101" });
    // The limit is global to the host, so fake it with a bind mount.
    await node.runOrFail(["sh", "-c", `echo 1 >limit && mount --bind limit ${table}max`]);
    await node.runOrFail([
      "nft",
      "add table ip t; add chain ip t c { type filter hook input priority 0; ct state new; }",
    ]);
    await neighbour.runOrFail(["ping", "-c", "1", node.address]);
    const { code, reason } = await vip("monitor", { ip: "198.18.0.101" });
    await node.runOrFail(["sh", "-c", "echo 0 >limit"]);
    assert.deepEqual(await exitCodes(["monitor"], { ip: "198.18.0.101" }), [0], "0 is no limit");
    await node.runOrFail(["umount", `${table}max`]);
    await node.runOrFail(["nft", "delete table ip t"]);
    assert.equal(code, 190);
    assert.match(reason, /conntrack table is nearly full \(\d+ of 1\).*: raise net.netfilter.nf_conntrack_max/);
    assert.deepEqual(await exitCodes(["monitor", "stop"], { ip: "198.18.0.101" }), [0, 0]);
  });

  test("a resource with several addresses fails if one is missing, and names it", async () => {
    const ip = "198.18.0.101, 198.18.0.102 fd00:18::102";
    assert.deepEqual(await exitCodes(["validate-all", "monitor", "start", "monitor"], { ip }), [0, 7, 0, 0]);
    for (const each of ["198.18.0.101/24", "198.18.0.102/24", "fd00:18::102/64"]) {
      assert.ok((await listAddresses("eth0")).includes(each), each);
    }
    await node.runOrFail(["ip", "addr", "del", "198.18.0.102/24", "dev", "eth0"]);
    const { code, reason } = await vip("monitor", { ip });
    assert.deepEqual([code, reason], [1, "198.18.0.102 is not on any interface"]);
    assert.deepEqual(await exitCodes(["start", "monitor", "stop", "monitor"], { ip }), [0, 0, 0, 7]);
  });

  for (const [kind, [create = "", ...setupCommands]] of Object.entries(STACKED)) {
    test(`works on a stacked interface (${kind})`, async (context) => {
      const nic = "eth0.5";
      const { code, stderr } = await node.run(["ip", ...create.split(" ")]);
      if (/Unknown device type|not supported/.test(stderr)) return context.skip(`this kernel has no ${kind}`);
      assert.equal(code, 0, stderr);
      for (const line of setupCommands) await node.runOrFail(["ip", ...line.split(" ")]);
      await eventually("the interface has a carrier", async () => assert.match(await listAddresses(nic), /UP/));
      for (const ip of ["198.19.5.100", "fd00:19:5::100"]) {
        assert.deepEqual(await exitCodes(["start", "monitor"], { ip, nic }), [0, 0]);
        assert.ok(await usesAddress(ip, nic));
        assert.deepEqual(await exitCodes(["stop", "monitor"], { ip, nic }), [0, 7]);
      }
      await node.runOrFail(["ip", "link", "del", nic]);
      await node.runOrFail(["ip", "link", "set", "spare", "up"]);
    });
  }

  test("IPv4: an address on an interface that is down fails the monitor", async () => {
    const params = { ip: "198.19.0.100", nic: "spare" };
    await vip("start", params);
    await node.runOrFail(["ip", "link", "set", "spare", "down"]);
    const { code, reason } = await vip("monitor", params);
    assert.equal(code, 1);
    assert.match(reason, /spare, which is down: run 'ip link set dev spare up'/);
    assert.deepEqual(await exitCodes(["stop", "monitor"], params), [0, 7]);
    await node.runOrFail(["ip", "link", "set", "spare", "up"]);
  });

  test("IPv4: removing the primary address keeps the others in its network", async () => {
    const [first, second] = ["198.19.0.101", "198.19.0.102"].map((ip) => ({ ip, nic: "eth0", cidr_netmask: "24" }));
    assert.ok(first && second);
    await vip("start", first);
    await vip("start", second);
    assert.equal((await vip("stop", first)).code, 0);
    assert.equal((await vip("monitor", second)).code, 0);
    await vip("stop", second);
  });

  test("IPv4: in availability mode, ARP requests name the node's own address as their sender", async () => {
    const send = `const socket = require("dgram").createSocket("udp4");
      socket.bind(0, "198.18.0.100", () => socket.send("", 9, "198.18.0.51", () => socket.close()));`;
    const neighboursAfterRequest = async (params: Params) => {
      await vip("start", { ip: "198.18.0.100", conflict_wait: "0", ...params });
      for (const machine of [node, neighbour]) await machine.runOrFail(["ip", "neigh", "flush", "dev", "eth0"]);
      await node.runOrFail([process.execPath, "-e", send]);
      return neighbour.runOrFail(["ip", "-4", "neigh", "show"]);
    };
    assert.doesNotMatch(await neighboursAfterRequest({}), /198\.18\.0\.11 /);
    assert.match(await neighboursAfterRequest({ CRM_meta_availability: "true" }), /198\.18\.0\.11 /);
    await node.runOrFail(["sh", "-c", "echo 0 > /proc/sys/net/ipv4/conf/eth0/arp_announce"]);
  });

  test("IPv4: the administrator's arp_announce stays", async () => {
    const setting = "/proc/sys/net/ipv4/conf/eth0/arp_announce";
    await node.runOrFail(["sh", "-c", `echo 1 > ${setting}`]);
    await vip("start", { ip: "198.18.0.100", conflict_wait: "0", CRM_meta_availability: "true" });
    assert.equal((await node.runOrFail(["cat", setting])).trim(), "1");
    await node.runOrFail(["sh", "-c", `echo 0 > ${setting}`]);
  });

  test("IPv4: a proposed network or broadcast address is refused", async () => {
    const propose = (ip: string, params: Params = {}) =>
      vip("ready", { ip, CRM_meta_proposed: "true", CRM_meta_new_addresses: ip, ...params });
    for (const ip of ["198.18.0.0", "198.18.0.255"]) {
      const { code, reason } = await propose(ip);
      assert.equal(code, 1);
      assert.match(reason, /is the network or broadcast address of the \/24 on eth0/);
    }
    assert.equal((await propose("198.18.0.254")).code, 0);
    assert.equal((await propose("198.18.0.255", { cidr_netmask: "23" })).code, 0);
  });

  test("a proposal tests nft without a command that reads the host's rules and sets", async (context) => {
    const directory = temporaryDirectory(context);
    writeFileSync(join(directory, "nft"), '#!/bin/sh\ntee "$0.input" | /usr/sbin/nft "$@"\n', { mode: 0o755 });
    const env = {
      PATH: `${directory}:${process.env.PATH}`,
      OCF_RESKEY_ip: "198.18.0.100",
      OCF_RESKEY_CRM_meta_proposed: "true",
    };
    await node.runOrFail([join(AGENTS, "vip"), "ready"], { env });
    assert.equal(readFileSync(join(directory, "nft.input"), "utf8"), "list flowtables");
  });

  for (const { name, ip } of FAMILIES) {
    test(`${name}: a stop aborts the node's own connections to the address, and no others`, async () => {
      assert.equal((await vip("start", { ip })).code, 0);
      const script = `const ignoreErrors = (socket) => socket.on("error", () => undefined);
      net.createServer(ignoreErrors).listen(7000, () => {
        for (const host of process.argv.slice(1)) ignoreErrors(net.connect(7000, host));
      });
      process.stdin.resume().on("end", process.exit);`;
      const program = node.spawn([process.execPath, "-e", script, ip, node.address], ["pipe", "ignore", "inherit"]);
      const clients = () => node.runOrFail(["ss", "-Htn", "state", "established", "dport = 7000"]);
      await eventually("both clients are connected", async () =>
        assert.equal((await clients()).match(/:7000/g)?.length, 2),
      );
      assert.equal((await vip("stop", { ip })).code, 0);
      const remaining = await clients();
      program.stdin?.end();
      await once(program, "exit");
      assert.deepEqual(remaining.match(/\S+:7000/g), [`${node.address}:7000`]);
    });
  }

  test("ready names a missing capability", async () => {
    for (const [capability, expected] of [
      ["NET_ADMIN", 4],
      ["NET_RAW", 190],
    ] as const) {
      const drop = ["setpriv", "--bounding-set", `-${capability}`, "--inh-caps", "-all", "--ambient-caps", "-all"];
      const env = { OCF_RESKEY_ip: "198.18.0.100" };
      const { code, stderr } = await node.run([...drop, join(AGENTS, "vip"), "ready"], { env });
      assert.equal(code, expected, stderr);
      assert.match(stderr, new RegExp(`without the capability CAP_${capability}`));
    }
  });

  test("IPv6: ready fails exactly when the interface cannot have the address", async () => {
    const params = { ip: "fd00:19::101", nic: "noipv6" };
    await node.runOrFail(["ip", "link", "add", "noipv6", "up", "type", "veth", "peer", "name", "peer6"]);
    await node.runOrFail(["ip", "link", "set", "peer6", "up"]);
    await eventually("the interface is ready", async () => assert.equal((await vip("ready", params)).code, 0));
    for (const [command, reason] of [
      ["sysctl net.ipv6.conf.noipv6.disable_ipv6=1", /IPv6 is disabled on noipv6/],
      ["ip link set noipv6 mtu 1200", /MTU is at least 1280/],
    ] as const) {
      await node.runOrFail(command.split(" "));
      assert.match((await vip("ready", params)).reason, reason);
      assert.deepEqual(await exitCodes(["ready", "start"], params), [1, 1]);
      assert.equal((await vip("ready", { ...params, ip: "198.19.0.101" })).code, 0);
    }
    await node.runOrFail(["ip", "link", "delete", "noipv6"]);
  });

  test("IPv6: an announcement has the Router flag exactly if the interface forwards", async () => {
    const ip = "fd00:18::103";
    for (const forwarding of [1, 0]) {
      await node.runOrFail(["sysctl", `net.ipv6.conf.eth0.forwarding=${forwarding}`]);
      await cacheDeadNodeMac(ip);
      await vip("start", { ip });
      await eventually("the announcement arrives", async () => assert.ok(!(await hasDeadNodeMac(ip))));
      assert.equal(/\brouter\b/.test(await neighbour.runOrFail(["ip", "neigh", "show", ip])), forwarding === 1);
      await vip("stop", { ip });
    }
  });

  test("IPv4: a label is set, and must begin with the name of the interface", async () => {
    const ip = "198.18.0.104";
    assert.match((await vip("start", { ip, label: "web" })).reason, /label: 'web' must begin with eth0/);
    assert.equal((await vip("start", { ip, label: "eth0:web" })).code, 0);
    assert.match(await node.runOrFail(["ip", "-o", "address", "show", "to", ip]), / eth0:web/);
    assert.deepEqual(await exitCodes(["monitor", "stop", "monitor"], { ip, label: "eth0:web" }), [0, 0, 7]);
  });

  test("hundreds of addresses are added and removed, and a conflict on the last one adds none", async () => {
    const ips = Array.from({ length: 300 }, (_, index) => `198.19.${8 + (index >> 8)}.${index & 255}`);
    const params = { ip: ips.join(","), nic: "eth0", cidr_netmask: "20", conflict_wait: "1s" };
    const count = async () => (await listAddresses("eth0")).match(/198\.19\.[89]\./g)?.length ?? 0;
    await neighbour.runOrFail(["ip", "address", "add", `${ips.at(-1)}/32`, "dev", "eth0"]);
    assert.match((await vip("start", params)).reason, new RegExp(`^${ips.at(-1)} is in use`));
    assert.equal(await count(), 0);
    await neighbour.runOrFail(["ip", "address", "del", `${ips.at(-1)}/32`, "dev", "eth0"]);
    assert.deepEqual([await exitCodes(["start", "monitor"], params), await count()], [[0, 0], 300]);
    assert.deepEqual([await exitCodes(["stop", "monitor"], params), await count()], [[0, 7], 0]);
  });

  test("IPv6: the address is usable at once, and is never chosen as a source address", async () => {
    const ip = "fd00:18::101";
    await vip("start", { ip });
    const output = await node.runOrFail(["ip", "-6", "addr", "show", "to", ip]);
    assert.match(output, /deprecated/);
    assert.doesNotMatch(output, /tentative/);
    assert.match(await node.runOrFail(["ip", "-6", "route", "get", "fd00:18::51"]), /src fd00:18::11 /);
    await vip("stop", { ip });
  });
});
