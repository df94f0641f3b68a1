/** A node whose cluster link and addresses are on a VLAN on a bridge on a bond, as is usual on a hypervisor. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { activeNode } from "../../lab/cluster/running-cluster.js";
import { HeldConnections } from "../../lab/measure/held-connections.js";
import { WireWatch } from "../../lab/measure/wire-watch.js";
import { type Machine, macAddress } from "../../lab/namespaces/machine.js";
import { SITE_ADDRESS } from "../../lab/services/site.js";
import { VmCluster } from "../../lab/vm/cluster.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { inVmLab, SLOW_OPERATIONS, waitUntil } from "./support/in-vm-lab.js";

const ADDRESSES = [SITE_ADDRESS, "2001:2::100"];
const CONNECTION_COUNT = 4;
const HAPROXY_CONFIG = `frontend page
  mode http
  timeout client 1h
  bind :::80 v4v6
  http-request return status 200 content-type text/plain string here
`;

/** The host's kernel may lack VLANs, so the switch is in the guest too. The lab's network is its VLAN 5. */
const stackInterfaces = ({ address }: Machine) => `
ip netns add switch
ip link set eth0 netns switch
ip -netns switch -batch - <<END
link add fabric up type bridge vlan_filtering 1 mcast_snooping 0
link set eth0 address 02:00:00:00:05:01 master fabric up
link add port0 up master fabric type veth peer name member0 netns 1
link add port1 up master fabric type veth peer name member1 netns 1
END
bridge -netns switch -batch - <<END
vlan add dev eth0 vid 5 pvid untagged
vlan add dev port0 vid 5
vlan add dev port1 vid 5
END
ip -batch - <<END
link add bond1 type bond mode active-backup miimon 100
link set member0 master bond1
link set member1 master bond1
link add br0 address ${macAddress(address)} up type bridge
link set bond1 master br0 up
link add link br0 name br0.5 up type vlan id 5
address add ${address}/24 dev br0.5
END`;

/** A VLAN and a bond that are directly on their cards, and lead nowhere. */
const ADD_PLAIN_INTERFACES = `ip -batch - <<END
link add card0 up type dummy
link add card1 type dummy
link add link card0 name card0.5 up type vlan id 5
link add bond2 type bond mode active-backup
link set card1 master bond2
link set bond2 up
END`;

/** Prints a line for each operation: its name, its exit code, and the number of addresses afterwards. */
const runLifeCycle = (nic: string) => `
export OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=plain OCF_RESKEY_CRM_meta_timeout=60000
export OCF_RESKEY_nic=${nic} OCF_RESKEY_ip="198.19.5.100 2001:2:0:5::100"
for operation in start monitor stop monitor; do
  /usr/lib/quorate/resource-agents/vip $operation >&2 && code=0 || code=$?
  echo $operation $code $(ip -oneline address show dev ${nic} scope global | wc -l)
done`;

await inVmLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: VmCluster;
  let client: Machine;

  const openConnections = () => HeldConnections.open(client, CONNECTION_COUNT, 80, ADDRESSES);

  async function moveTo(node: string): Promise<void> {
    await cluster.configure(`location preferred vip 100: ${node}`);
    await cluster.waitFor(`vip is on ${node}`, (model) => activeNode(model, "vip") === node);
  }

  async function assertKept(connections: HeldConnections): Promise<void> {
    assert.equal(await connections.countResponding(60_000), CONNECTION_COUNT, await cluster.crm("history", "log"));
    await connections.close();
  }

  test("set-up: the agent chooses the VLAN for an IPv4 and an IPv6 address", async () => {
    cluster = await VmCluster.boot(lab());
    client = await lab().startClient("client");
    await client.runOrFail(["ip", "address", "add", "2001:2::51/64", "dev", "eth0", "nodad"]);
    const stacked = cluster.node("lb1");
    await stacked.sh(stackInterfaces(stacked.machine));
    for (const [index, node] of cluster.nodes.entries()) {
      await node.sh(`ip address add 2001:2::${index + 1}/64 dev ${node === stacked ? "br0.5" : "eth0"} nodad`);
      await node.writeFile("/etc/haproxy/haproxy.cfg", HAPROXY_CONFIG);
      await node.sh("haproxy -D -n 100 -f /etc/haproxy/haproxy.cfg");
    }
    await cluster.start("8s");
    await cluster.configure(`
      primitive vip ocf:quorate:vip params ip="${ADDRESSES.join(" ")}" meta requires=lease
      ${SLOW_OPERATIONS}`);
    await moveTo("lb1");
    const listed = await stacked.sh("ip address show dev br0.5");
    for (const address of ADDRESSES) assert.ok(listed.includes(`${address}/`), listed);
  });

  test("planned moves from and to the VLAN keep their connections", async () => {
    for (const target of ["lb2", "lb1"]) {
      const connections = await openConnections();
      await moveTo(target);
      await assertKept(connections);
    }
  });

  test("the addresses stay when the bond's active member fails, and fail over with the last one", async (context) => {
    const stacked = cluster.node("lb1");
    const wire = new WireWatch(
      SITE_ADDRESS,
      cluster.nodes.map(({ machine }) => machine),
      100,
    );
    context.after(() => wire.stop());
    const failActiveMember = () =>
      stacked.sh("ip -netns switch link set $(sed s/member/port/ /sys/class/net/bond1/bonding/active_slave) down");

    const connections = await openConnections();
    await failActiveMember();
    await assertKept(connections);
    await waitUntil(cluster, "a node answers", () => wire.holder());
    assert.deepEqual([...new Set(wire.history.flatMap(({ machines }) => machines))], ["lb1"]);

    await failActiveMember();
    await waitUntil(cluster, "another node answers", () => wire.holder() !== "lb1");
    await assertKept(await openConnections());
    await stacked.sh("ip -netns switch link set port0 up");
    await cluster.waitForMembers();
    assert.deepEqual(
      wire.history.filter(({ machines }) => machines.length > 1),
      [],
    );
  });

  test("the agent also works on a plain VLAN and on a plain bond", async () => {
    const guest = cluster.node("lb1");
    await guest.sh(ADD_PLAIN_INTERFACES);
    for (const nic of ["card0.5", "bond2"])
      assert.equal(await guest.sh(runLifeCycle(nic)), "start 0 2\nmonitor 0 2\nstop 0 0\nmonitor 7 0\n", nic);
  });
});
