/** Tests the lease gate on a distribution's kernel, with auditing. Only lb1 has that kernel. */
import assert from "node:assert/strict";
import { after, beforeEach, describe, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { activeNode } from "../../lab/cluster/running-cluster.js";
import { WireWatch } from "../../lab/measure/wire-watch.js";
import type { Machine } from "../../lab/namespaces/machine.js";
import { VmCluster } from "../../lab/vm/cluster.js";
import type { EmulatedNode } from "../../lab/vm/emulated-node.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { inVmLab, SLOW_OPERATIONS, waitUntil } from "./support/in-vm-lab.js";

const ADDRESS = "198.18.0.100";
const ADDRESS6 = "2001:2::100";
const LINK_LOCAL = "fe80::100";
const DAEMON = "$(pgrep -P $(pgrep -x lab-daemon))";
const IDLE_MS = 60_000;

await inVmLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: VmCluster;
  let holder: EmulatedNode;
  let client: Machine;
  let wire: WireWatch;

  /** Returns for each address whether lb1 answers. The client has lb1's hardware address for all three. */
  const answers = () =>
    Promise.all(
      [ADDRESS, ADDRESS6, `${LINK_LOCAL}%eth0`].map(
        async (address) => (await client.run(["ping", "-c1", "-W1", address])).code === 0,
      ),
    );

  test("set-up: leased addresses on a node with auditd", async (context) => {
    cluster = await VmCluster.boot(lab(), { audit: true });
    holder = cluster.emulated("lb1");
    client = await lab().startClient("client");
    await client.runOrFail(["ip", "address", "add", "2001:2::51/64", "dev", "eth0", "nodad"]);
    const hardware = (await holder.sh("cat /sys/class/net/eth0/address")).trim();
    for (const address of [ADDRESS, ADDRESS6, LINK_LOCAL])
      await client.runOrFail(["ip", "neigh", "replace", address, "lladdr", hardware, "dev", "eth0"]);
    context.diagnostic(`Linux ${await holder.sh("ip address add 2001:2::11/64 dev eth0 nodad; auditd; uname -r")}`);
    for (const { name, machine } of cluster.nodes.slice(1))
      await machine.runOrFail(["ip", "address", "add", `2001:2::1${name.at(-1)}/64`, "dev", "eth0", "nodad"]);
    await cluster.start();
    await cluster.configure(`
      primitive vip ocf:quorate:vip params ip="${ADDRESS} ${ADDRESS6} ${LINK_LOCAL}" nic=eth0 drain_timeout=0
      ${SLOW_OPERATIONS}`);
    wire = new WireWatch(
      ADDRESS,
      cluster.nodes.map(({ machine }) => machine),
      100,
    );
  });

  describe("the lease gate", () => {
    after(() => wire.stop());

    beforeEach(async () => {
      await cluster.waitForMembers();
      const model = await cluster.waitFor("vip runs", (each) => activeNode(each, "vip") !== undefined);
      if (activeNode(model, "vip") !== "lb1") await cluster.crm("--yes", "--force", "resource", "move", "vip", "lb1");
      await cluster.waitFor("vip runs on lb1", (each) => activeNode(each, "vip") === "lb1");
      await waitUntil(cluster, "lb1 answers", async () => (await answers()).every(Boolean));
      await cluster.admin.sh("crm_resource --wait");
    });

    test("an idle holder adds no audit record", async () => {
      const readLog = () => holder.sh("sleep 1; cat /var/log/audit/audit.log");
      const before = await readLog();
      await delay(IDLE_MS);
      assert.equal((await readLog()).slice(before.length), "");
      assert.deepEqual(await answers(), [true, true, true]);
      await holder.sh("nft add table inet control");
      assert.match((await readLog()).slice(before.length), /NETFILTER_CFG.*control/, "transactions are audited");
    });

    test("a saved ruleset can be loaded, as at a boot", async () => {
      await holder.sh("nft list ruleset >/run/saved.nft; unshare --net nft -f /run/saved.nft");
    });

    test("a rule can shorten the timeout of an element, as the end of an extended lease requires", async () => {
      const output = await holder.sh(`unshare --net bash -e <<END
ip link set lo up
nft 'table ip t { set s { type ipv4_addr; flags timeout; }; chain c { type filter hook output priority 0;
  udp dport 1 update @s { ip daddr timeout 1h }; udp dport 2 update @s { ip daddr timeout 50s }; }; }'
for port in 1 2; do echo >/dev/udp/127.0.0.1/\\$port; done
nft list set ip t s
END`);
      assert.match(output, /127\.0\.0\.1 timeout 1h expires \d+s/);
    });

    // The addresses are made permanent, so that only the gate can silence them.
    const keepAddresses = `for a in $(ip -o address show dev eth0 dynamic | grep -o '[0-9a-f.:]*100/[0-9]*'); do
      ip address change $a dev eth0 valid_lft forever preferred_lft forever; done`;

    test("a paused daemon's addresses are silent before they move, even after a firewall reload", async () => {
      await holder.sh(`kill -STOP ${DAEMON}; nft flush ruleset; ${keepAddresses}`);
      await waitUntil(cluster, "another node answers", () => wire.holder() !== "lb1");
      assert.deepEqual(await answers(), [false, false, false]);
      assert.match(await holder.sh(`ip address show to ${ADDRESS}; kill -CONT ${DAEMON}`), /forever/);
    });

    test("a killed daemon's addresses are silent before they move", async () => {
      await holder.sh(`kill -KILL $(pgrep -x lab-daemon) ${DAEMON}`);
      await waitUntil(cluster, "another node answers", () => wire.holder() !== "lb1");
      assert.deepEqual(await answers(), [false, false, false]);
      assert.doesNotMatch(await holder.sh("cat /var/log/quorated.log"), /lease gate does not work/i);
    });
  });
});
