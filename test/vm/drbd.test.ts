/** examples/drbd, with the kernel's DRBD, its resource agent and its fence handlers. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { monotonicMs } from "../../lab/common/monotonic.js";
import { PROJECT } from "../../lab/common/project.js";
import { VmCluster } from "../../lab/vm/cluster.js";
import { WRITER_LOG, WriteLog } from "../../lab/vm/writer.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { firstWrite, inVmLab, waitUntil } from "./support/in-vm-lab.js";

const MIRROR = ["lb1", "lb2"];
const example = (file: string) => readFileSync(join(PROJECT, "examples/drbd", file), "utf8");
const peerOf = (node: string) => (node === "lb1" ? "lb2" : "lb1");

await inVmLab(import.meta.url, () => {
  const lab = openLabForFile();
  const log = new WriteLog();
  let cluster: VmCluster;
  let primary = "";

  async function expectTakeover(): Promise<void> {
    primary = peerOf(primary);
    await firstWrite(cluster, log, monotonicMs(), primary).catch(async (error: Error) => {
      // The agents report neither why a mount has failed nor what DRBD has done.
      const kernel = await cluster.node(primary).sh("cat /proc/drbd; dmesg | tail -n 40");
      throw new Error(`${primary} has not taken over:\n${kernel}\n${error.message}`);
    });
    const synced = log.writes.map(({ record }) => record);
    const stored = new Set((await cluster.node(primary).sh(`cat ${WRITER_LOG}`)).split("\n"));
    assert.deepEqual(
      synced.filter((record) => !stored.has(record)),
      [],
    );
    await waitUntil(cluster, "the address answers", async () => {
      return (await cluster.admin.run("ping -c 1 -W 1 198.18.0.100")).code === 0;
    });
  }

  const isBanned = async () => (await cluster.crm("configure", "show")).includes("drbd-fence-by-handler");

  test("the service starts on the mirror", async () => {
    cluster = await VmCluster.boot(lab(), { emulated: MIRROR });
    await Promise.all(
      MIRROR.map(async (name) => {
        const node = cluster.node(name);
        await node.writeFile("/etc/drbd.d/r0.res", example("r0.res"));
        // The lab has no internet for DRBD's usage counter, and an emulated peer answers slowly.
        await node.writeFile(
          "/etc/drbd.d/global_common.conf",
          "global { usage-count no; } common { net { ping-timeout 100; timeout 150; ping-int 20; connect-int 20; } }",
        );
        await node.sh("drbdadm create-md r0 && drbdadm up r0");
      }),
    );
    await cluster.node("lb1").sh(`
      drbdadm wait-connect r0
      drbdadm -- --clear-bitmap new-current-uuid r0/0
      drbdadm primary r0 && mkfs.ext4 -q /dev/drbd0 && drbdadm secondary r0`);
    await cluster.start("10s");
    await cluster.configure(example("resources.crm"));
    primary = (await firstWrite(cluster, log, 0, ...MIRROR)).node;
  });

  test("no synced record is lost in a switchover", async () => {
    await cluster.crm("resource", "move", "service", peerOf(primary));
    await expectTakeover();
    await cluster.crm("resource", "clear", "service");
  });

  test("no synced record is lost in a power cut, and the old primary is banned until it has caught up", async () => {
    await cluster.node(primary).machine.cutPower();
    await expectTakeover();
    assert.ok(await isBanned());
    assert.deepEqual(lab().powerSwitch.history, [`reboot ${peerOf(primary)}`]);
    await waitUntil(cluster, "the handler lifts the ban", async () => !(await isBanned()), 5000);
    assert.match(await cluster.node(primary).sh("cat /proc/drbd"), /cs:Connected.*UpToDate\/UpToDate/);
  });
});
