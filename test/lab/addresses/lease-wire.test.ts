// Tags: nightly, timed
/** Tests a cluster whose address is behind the lease gate. Conflicts are judged by who answers ARP on the wire. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { after, afterEach, before, beforeEach, describe, test } from "node:test";
import { fileURLToPath } from "node:url";
import { stringify } from "yaml";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import { blockList } from "../../../lab/common/block-list.js";
import { HeldConnections } from "../../../lab/measure/held-connections.js";
import { startLoad } from "../../../lab/measure/load.js";
import { WireWatch } from "../../../lab/measure/wire-watch.js";
import { signalProcess } from "../../../lab/namespaces/processes.js";
import { SITE_ADDRESS, SITE_PORT } from "../../../lab/services/site.js";
import { TIMING_PROFILES } from "../../../src/core/model/timing.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const WEB_SERVER = fileURLToPath(new URL("../../../lab/programs/web-server.js", import.meta.url));

const CONFIGURATION = stringify({
  rsc_defaults: { "resource-stickiness": 100 },
  resources: {
    vip: {
      agent: "ocf:quorate:vip",
      params: { ip: SITE_ADDRESS, cidr_netmask: 24, nic: "eth0" },
      meta: { requires: "lease" },
      op: { monitor: { interval: "1s", timeout: "10s" } },
    },
  },
});

async function isGuarded({ machine }: LabNode): Promise<boolean> {
  const { stdout } = await machine.run(["nft", "list", "ruleset", "arp"]);
  const owned = stdout.split(/^table /m).find((table) => table.includes("flags owner"));
  return owned?.includes(`elements = { ${SITE_ADDRESS}`) ?? false;
}

/** Signals the daemon and all its descendants. */
function signalQuorate(node: LabNode, signal: NodeJS.Signals): void {
  const processes = node.machine.processes();
  const pids = [node.daemonProcess().pid];
  for (const parent of pids) pids.push(...processes.filter((each) => each.parentPid === parent).map(({ pid }) => pid));
  for (const pid of pids) signalProcess(pid, signal);
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  describe("a cluster with a leased address", () => {
    let cluster: Cluster;
    let wire: WireWatch;
    let holder: LabNode;

    const untilMoved = () => eventually("another node answers", () => assert.notEqual(wire.holder(), holder.name));
    const untilComplete = () =>
      cluster.waitFor("all are members", (model) => cluster.nodes.every(({ name }) => isMember(model, name)));

    before(async () => {
      cluster = await Cluster.start(lab(), { size: 3, tokenMs: TIMING_PROFILES.default });
      const machines = cluster.nodes.map(({ machine }) => machine);
      for (const machine of machines)
        machine.spawn([process.execPath, WEB_SERVER, machine.name, `${SITE_PORT}`], "ignore");
      wire = new WireWatch(SITE_ADDRESS, machines);
      await untilComplete();
      await cluster.load(CONFIGURATION);
    });

    beforeEach(async () => {
      holder = cluster.node(await cluster.waitUntilActive("vip"));
      await eventually("the holder answers", () => assert.equal(wire.history.at(-1)?.machines[0], holder.name));
      await eventually("the holder's gate guards the address", async () => assert.ok(await isGuarded(holder)));
    });

    afterEach(async () => {
      await untilComplete();
      await cluster.waitUntilSettled();
      assert.deepEqual(
        wire.history.filter(({ machines }) => machines.length > 1),
        [],
      );
    });

    after(() => wire.stop());

    test("a planned move keeps the connections to a leased address", async () => {
      const held = await HeldConnections.open(await lab().startClient("client"), 4, SITE_PORT, [SITE_ADDRESS]);
      await cluster.crm("resource", "move", "vip", cluster.nodes.find((node) => node !== holder)?.name ?? "");
      await untilMoved();
      await eventually("the old holder's gate has released the address", async () =>
        assert.ok(!(await isGuarded(holder))),
      );
      assert.equal(await held.countResponding(30_000), 4);
      await held.close();
    });

    test("the lease is renewed while a slow handover is being prepared", async () => {
      const { machine } = holder;
      const slowNft = `[ "$1" != -f ] || { sleep 4; ip -o address show dev eth0 >/run/seen; }; exec /usr/sbin/nft "$@"`;
      await machine.runOrFail(["mount", "-t", "tmpfs", "tmpfs", "/usr/local/sbin"]);
      writeFileSync(machine.pathInside("/usr/local/sbin/nft"), `#!/bin/sh\n${slowNft}\n`, { mode: 0o755 });
      await cluster.crm("resource", "move", "vip", cluster.nodes.find((node) => node !== holder)?.name ?? "");
      await untilMoved();
      await cluster.waitUntilSettled();
      await machine.runOrFail(["umount", "-l", "/usr/local/sbin"]);
      assert.match(await machine.runOrFail(["cat", "/run/seen"]), / 198\.18\.0\.100\//);
    });

    test("reloading and listing a firewall with 100,000 networks fails no request", async () => {
      const machine = await lab().startClient("load");
      const stop = startLoad({ machine, host: SITE_ADDRESS, port: SITE_PORT, rate: 100, keepAlive: 0, timeoutMs: 900 });
      const changesBefore = wire.history.length;
      writeFileSync(holder.machine.pathInside("/run/site.nft"), `flush ruleset\n${blockList(100_000)}`);
      const script = "for i in 1 2 3; do nft -f /run/site.nft; timeout 60 nft list ruleset >/dev/null; done";
      await holder.machine.runOrFail(["sh", "-ec", `${script}; nft delete table inet site`]);
      assert.equal((await stop()).firstError, "");
      assert.ok(
        wire.history.slice(changesBefore).every(({ machines }) => machines.every((name) => name === holder.name)),
      );
    });

    test("two nodes never answer after a silent cut that follows a firewall reload", async () => {
      await holder.machine.runOrFail(["nft", "flush", "ruleset"]);
      await lab().network.isolate(holder.machine.port(0));
      await untilMoved();
      await lab().network.heal();
    });

    test("two nodes never answer when all of Quorate's processes freeze and resume", async () => {
      const listAddresses = () => holder.machine.runOrFail(["ip", "addr", "show", "dev", "eth0"]);
      assert.match(await listAddresses(), /198\.18\.0\.100\/24 .*valid_lft \dsec/s, "the address has a lifetime");
      signalQuorate(holder, "SIGSTOP");
      await untilMoved();
      await eventually("the lifetime has ended", async () =>
        assert.ok(!(await listAddresses()).includes(SITE_ADDRESS)),
      );
      signalQuorate(holder, "SIGCONT");
      await untilComplete();
      assert.notEqual(activeNode(await cluster.waitUntilSettled(), "vip"), holder.name, "it does not fail back");
    });

    test("the address keeps running, and loses its gate, when it is no longer leased", async () => {
      await eventually("the gate guards the address", async () => assert.ok(await isGuarded(holder)));
      await cluster.crm("resource", "meta", "vip", "set", "requires", "quorum");
      const listTables = () => holder.machine.runOrFail(["nft", "list", "tables"]);
      await eventually("the gate is gone", async () => assert.doesNotMatch(await listTables(), /quorate-lease/));
      await eventually("the holder answers", () => assert.equal(wire.history.at(-1)?.machines[0], holder.name));
    });
  });
});
