/** Takes over a keepalived router with routes and virtual MAC addresses, and compares the kernels' state. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { before, describe, test } from "node:test";
import { Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const NODES = ["lb1", "lb2"] as const;
const skip = spawnSync("keepalived", ["--version"]).error ? "keepalived is not installed" : false;
const FILE = "/run/keepalived.conf";

const configuration = (definitions = "", lines = "") => `${definitions}
vrrp_instance router {
  interface eth0
  virtual_router_id 7
  @lb1 priority 150
  @lb2 priority 100
  use_vmac
  virtual_ipaddress {
    198.18.0.100/24
  }
  virtual_ipaddress_excluded {
    2001:2::100/64
  }
  virtual_routes {
    default via 198.18.0.52
    198.18.8.0/24 via 198.18.0.51
    src 198.18.0.100 to 198.18.9.0/24 via 198.18.0.51 table 9 metric 5
    blackhole 198.18.10.0/24
    default via 2001:2::52
    2001:2:0:8::/64 via 2001:2::51
    2001:2:0:9::/64 via 2001:2::51
  }
  ${lines}
}
vrrp_instance link_local {
  interface eth0
  virtual_router_id 8
  @lb1 priority 150
  @lb2 priority 100
  use_vmac
  virtual_ipaddress {
    fe80::1:1/64
  }
}
`;

const OWN_NETWORK = `ip route replace default via 198.18.0.51
ip route add 198.18.8.0/24 via 198.18.0.51
ip -6 route add default via 2001:2::51
ip -6 route add 2001:2:0:8::/64 via 2001:2::51`;

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: Cluster;
  let ownRoutes: string;
  const machine = (node: string) => cluster.node(node).machine;
  const sh = (node: string, script: string) => machine(node).runOrFail(["sh", "-ec", script]);
  const crm = (line: string) => cluster.node("lb2").command("crm", ...line.split(" "));
  const listRoutes = (node: string) =>
    sh(node, "for f in 4 6; do ip -o -$f route show table all; done | grep -v 'proto kernel' | sort");

  function save(text: string): void {
    for (const node of NODES) writeFileSync(machine(node).pathInside(FILE), text, { mode: 0o644 });
  }

  async function startKeepalived(text: string): Promise<void> {
    save(text);
    for (const node of NODES) await machine(node).runOrFail(["keepalived", "-f", FILE]);
    await eventually("lb1 is the master", async () => {
      assert.match(await sh("lb1", "ip address; ip route"), /fe80::1:1.*blackhole/s);
      assert.doesNotMatch(await sh("lb2", "ip address; ip route"), /fe80::1:1|blackhole/);
    });
  }

  async function expectRoutesOn(holder: string, standby: string): Promise<void> {
    await eventually(`${holder} has the routes`, async () => {
      assert.match(await sh(holder, "ip route get 198.19.0.1"), /via 198.18.0.52 /);
      const routes = await listRoutes(holder);
      for (const route of [
        /^198.18.9.0\/24 via 198.18.0.51 dev eth0 table 9 proto 81 src 198.18.0.100 metric 5/m,
        /^blackhole 198.18.10.0\/24 proto 81/m,
        /^default .*via 2001:2::51 .*via 2001:2::52 /m,
        /^2001:2:0:9::\/64 via 2001:2::51 dev eth0 proto 81/m,
      ])
        assert.match(routes, route);
      assert.doesNotMatch(routes, /proto (keepalived|18)/);
      assert.equal(await listRoutes(standby), ownRoutes);
    });
  }

  describe("a keepalived router", { skip }, () => {
    before(async () => {
      cluster = await Cluster.start(lab(), { size: 2, twoNode: true });
      await cluster.waitFor("both are members", (model) => NODES.every((node) => isMember(model, node)));
      for (const [index, node] of NODES.entries())
        await sh(node, `ip address add 2001:2::1${index + 1}/64 dev eth0 nodad\n${OWN_NETWORK}`);
      ownRoutes = await listRoutes("lb2");
      const statics =
        "static_ipaddress {\n198.18.3.1/24 dev eth0\n}\nstatic_routes {\n198.18.30.0/24 via 198.18.0.51\n}";
      const unsupported = "virtual_routes {\n198.18.11.0/24 via 198.18.0.51 mtu 1400\n}";
      await startKeepalived(configuration(statics, `virtual_rules {\nfrom 198.18.0.100 table 9\n}\n${unsupported}`));
    });

    test("the takeover is refused while keepalived holds something that the plan lacks", async () => {
      // keepalived still serves an address that its file no longer has.
      save(configuration().replace("2001:2::100/64", ""));
      const { code, stderr } = await crm("setup from-keepalived --yes");
      for (const item of [
        "lb1 holds the address 2001:2::100/64 dev eth0",
        "lb1 holds the route 198.18.11.0/24 via 198.18.0.51 dev eth0",
        "lb1 holds the rule from 198.18.0.100/32 table 9",
        "lb2 holds the address 198.18.3.1/24 dev eth0",
        "lb2 holds the route 198.18.30.0/24 via 198.18.0.51 dev eth0",
      ])
        assert.ok(stderr.includes(item), stderr);
      assert.equal(stderr.match(/ holds the /g)?.length, 7, stderr);
      assert.equal(code, 107);
    });

    test("after the takeover, the routes are as before, and nothing of keepalived is left", async () => {
      // A reload of keepalived would replace the nodes' own IPv6 routes.
      for (const node of NODES) machine(node).signalByPidFile("/run/keepalived.pid", "SIGTERM");
      const processes = () => NODES.flatMap((node) => machine(node).processes());
      await eventually("keepalived exits", () => assert.ok(!processes().some(({ name }) => name === "keepalived")));
      await startKeepalived(configuration());
      const { code, stdout, stderr } = await crm("setup from-keepalived --yes");
      assert.equal(code, 0, stdout + stderr);
      assert.match(stdout + stderr, /Compared lb2 with lb1/);
      assert.doesNotMatch(stdout + stderr, /starts only when it moves/);
      await expectRoutesOn("lb1", "lb2");
      assert.doesNotMatch((await crm("history events")).stdout, /lb. lost/);
      for (const node of NODES) assert.doesNotMatch(await sh(node, "ip link; nft list tables"), /vrrp|keepalived/);
    });

    test("the routes move with the addresses, and each node keeps its own", async () => {
      await cluster.crm("--yes", "--wait", "node", "standby", "lb1");
      await expectRoutesOn("lb2", "lb1");
      await cluster.crm("--yes", "--wait", "node", "online", "lb1");
      await expectRoutesOn("lb1", "lb2");
    });

    test("on the way back, keepalived's routes replace those of the cluster", async () => {
      const { code, stdout, stderr } = await crm("setup to-keepalived --yes");
      assert.equal(code, 0, stdout + stderr);
      await eventually("keepalived has elected lb1", async () => {
        assert.match(await listRoutes("lb1"), /^blackhole 198.18.10.0\/24 proto (keepalived|18)/m);
        assert.doesNotMatch(await listRoutes("lb1"), /proto 81/);
        assert.equal(await listRoutes("lb2"), ownRoutes);
      });
    });
  });
});
