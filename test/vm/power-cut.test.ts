/** An acknowledged change is on every member's disk, and not only in its page cache. */
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { VmCluster } from "../../lab/vm/cluster.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { inVmLab } from "./support/in-vm-lab.js";

await inVmLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("acknowledged changes survive a power cut that leaves one node with its disk", async () => {
    const cluster = await VmCluster.boot(lab());
    await cluster.start();
    const { admin } = cluster;
    const survivor = cluster.emulated("lb1");
    await cluster.configure("primitive thing ocf:quorate:Dummy meta target-role=Stopped");
    await admin.sh("echo first >/etc/lab.conf; crm file add /etc/lab.conf");
    // Without this, the kernel would write back a forgotten file by itself.
    await survivor.sh("sysctl -q vm.dirty_writeback_centisecs=0; sync");

    await admin.sh(`
      echo second >/run/lab.conf; crm file push /etc/lab.conf --from /run/lab.conf
      crm resource secret thing set fake swordfish`);
    await survivor.sh("echo unsynced >/root/control");
    await admin.sh(`for count in $(seq 20); do echo "node attribute lb1 set count $count"; done | crm -f -`);
    await Promise.all(cluster.nodes.map(({ machine }) => machine.cutPower()));

    for (const { machine } of cluster.nodes.filter((node) => node !== survivor))
      rmSync(join(machine.disk, "root/var/lib/quorate"), { recursive: true });
    await Promise.all(cluster.nodes.map((node) => node.powerOn()));
    assert.equal(await survivor.sh("cat /root/control 2>/dev/null || true"), "", "the page cache was not lost");
    assert.equal(await survivor.sh("cat /etc/lab.conf"), "second\n");
    await cluster.waitForMembers();
    assert.match(await admin.sh("crm node attribute lb1 show count"), /\b20$/m);
    assert.match(await admin.sh("crm resource secret thing show fake"), /swordfish/);
  });
});
