/** Tests `two-node-mode=availability` with real ARP probes, pings and announcements. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const CONFIGURATION = `
property two-node-mode=availability
primitive vip ocf:quorate:vip params ip=${SITE_ADDRESS} op monitor interval=5s meta requires=lease
`;

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });

  test("two nodes fail over by ARP probes and the gateway, and keep one holder after a partition", async () => {
    const gateway = lab().addMachine("gateway", "web");
    await gateway.powerOn();
    const cluster = await Cluster.start(lab(), { size: 2, twoNode: true });
    const { network } = lab();
    const holds = async (name: string) =>
      (await cluster.node(name).machine.runOrFail(["ip", "addr", "show", "to", SITE_ADDRESS])) !== "";
    const findings = async (name: string) =>
      (await cluster.node(name).state())?.status.nodes[name]?.conditions?.addresses.vip;
    await cluster.waitFor("both are members", (model) => isMember(model, "lb1") && isMember(model, "lb2"));
    for (const { machine } of cluster.nodes)
      await machine.runOrFail(["ip", "route", "replace", "default", "via", gateway.address]);
    await cluster.load(CONFIGURATION, "cluster.crm");
    const first = await cluster.waitUntilActive("vip");
    const second = first === "lb1" ? "lb2" : "lb1";
    const { stdout } = await cluster.node(first).command("crm_mon", "-1");
    assert.match(stdout, /both nodes may hold an address .* crm cluster init qdevice/);

    const { machine: firstMachine } = cluster.node(first);
    assert.equal((await firstMachine.runOrFail(["cat", "/proc/sys/net/ipv4/conf/eth0/arp_announce"])).trim(), "2");
    const peerRoute = ["blackhole", cluster.node(second).machine.address];
    await firstMachine.runOrFail(["ip", "route", "add", ...peerRoute]);
    await eventually("the absent peer answers", async () => assert.equal((await findings(second))?.use, "in-use"));
    assert.deepEqual([await holds(first), await holds(second)], [true, false]);

    await network.isolate(first);
    await firstMachine.runOrFail(["ip", "route", "delete", ...peerRoute]);
    await eventually("the address is taken over", async () => assert.ok(await holds(second)));
    await eventually("the gateway is missed", async () =>
      assert.equal((await findings(first))?.gateway, "unreachable"),
    );
    assert.ok(await holds(first), "a node that hears nobody keeps the address");

    await network.heal();
    // The isolated node may reach the gateway again before it rejoins, and then either node may keep the address.
    await eventually("one node releases the address", async () =>
      assert.notEqual(await holds(first), await holds(second)),
    );
    const [holder, standby] = (await holds(first)) ? [first, second] : [second, first];
    assert.equal(activeNode(await cluster.waitUntilSettled(), "vip"), holder);

    await network.block(holder, "gateway");
    await eventually("the address follows the gateway", async () => {
      assert.ok(await holds(standby));
      assert.ok(!(await holds(holder)));
    });

    await network.heal();
    await eventually("both reach the gateway", async () =>
      assert.equal((await findings(holder))?.gateway, "reachable"),
    );
    await cluster.waitUntilSettled();
    const frozen = (await holds(holder)) ? holder : standby;
    const successor = frozen === holder ? standby : holder;
    cluster.node(frozen).signalDaemon("SIGSTOP");
    await eventually("the address leaves a frozen daemon", async () => {
      assert.ok(await holds(successor));
      assert.ok(!(await holds(frozen)));
    });

    for (const { machine } of cluster.nodes) await machine.cutPower();
    await cluster.node(second).machine.powerOn();
    await eventually("a lone node serves", async () => assert.ok(await holds(second)));
    const { code, stderr } = await cluster.node(second).command("crm", "node", "attribute", second, "set", "rack", "1");
    assert.equal(code, 0, stderr);
    assert.deepEqual(cluster.unexpectedExits, []);
  });
});
