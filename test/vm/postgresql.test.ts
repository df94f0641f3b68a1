/**
 * PostgreSQL on a shared disk, as in docs/how-to/postgresql.md, under a client that keeps committing. Each of lb1 and lb2
 * has its own page cache, so a power cut or a second mount would really lose data. lb3 runs the commands and the fence device.
 */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { activeNode } from "../../lab/cluster/running-cluster.js";
import { runOrFail } from "../../lab/common/command.js";
import { monotonicMs } from "../../lab/common/monotonic.js";
import { assertSafety } from "../../lab/common/safety.js";
import { Committer } from "../../lab/measure/committer.js";
import { switchName } from "../../lab/namespaces/network.js";
import { DATA_DIRECTORY, formatDisk, KILL_POSTMASTER, PREPARE_NODE, UNIT } from "../../lab/services/postgresql.js";
import { POWER_DIRECTORY } from "../../lab/systemd/init.js";
import { VmCluster } from "../../lab/vm/cluster.js";
import { MountWatch } from "../../lab/vm/mount-watch.js";
import { SHARED_DISK, VM_TIMEOUT_MS } from "../../lab/vm/node.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { inVmLab, SLOW_OPERATIONS, seconds, waitUntil } from "./support/in-vm-lab.js";

const HOLDERS = ["lb1", "lb2"];
const ADDRESS = "198.18.0.100";
const UNSYNCED_FILE = `${DATA_DIRECTORY}/unsynced`;
/** The guests have no udev, so these also maintain the link. */
const DETACH_DISK = `echo 1 >/sys/block/vdc/device/../remove; rm ${SHARED_DISK}`;
const ATTACH_DISK = `echo 1 >/sys/bus/pci/rescan; ln -s ../../vdc ${SHARED_DISK}; test -b ${SHARED_DISK}`;

await inVmLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: VmCluster;
  let watch: MountWatch;
  let client: Committer;

  /** Waits until the database runs on this node, and has acknowledged several commits there. */
  async function waitForDatabase(node: string): Promise<void> {
    await cluster.waitFor(`db runs on ${node}`, (model) => activeNode(model, "db-unit") === node);
    const since = monotonicMs();
    await waitUntil(cluster, `commits on ${node}`, () => client.since(since).length >= 20);
  }

  async function survive(context: TestContext, nextHolder: string, fault: () => Promise<unknown>): Promise<void> {
    const since = monotonicMs();
    await fault();
    await waitForDatabase(nextHolder);
    const lost = await client.findLost();
    assertSafety("no acknowledged commit is lost", () => assert.deepEqual(lost, []));
    assertSafety("the disk is never mounted twice", () => assert.deepEqual(watch.conflicts, []));
    context.diagnostic(`${client.commits.length} commits so far; none for ${seconds(client.longestGapMs(since))}`);
  }

  const waitUntilSettled = () => cluster.waitUntilSettled(VM_TIMEOUT_MS);

  test("one command sets up the database with its disk", async () => {
    const disk = await lab().addSharedDisk("database", 512 * 2 ** 20);
    cluster = await VmCluster.boot(lab(), { emulated: HOLDERS, systemd: true, sharedDisk: disk.device });
    const nodes = HOLDERS.map((name) => cluster.emulated(name));
    await cluster.admin.sh(formatDisk(SHARED_DISK));
    await Promise.all(nodes.map((node) => node.sh(PREPARE_NODE)));
    watch = await MountWatch.start(nodes, DATA_DIRECTORY);
    await cluster.start("15s");
    // Only a native node can reach the power switch.
    await cluster.configure(`
      primitive power stonith:fence_lab params switch=${POWER_DIRECTORY} pcmk_host_list="lb1 lb2 lb3"
      location power-on-lb3 power resource-discovery=exclusive 0: lb3
      location power-not-on-lb1 power resource-discovery=never -inf: lb1
      location power-not-on-lb2 power resource-discovery=never -inf: lb2
      ${SLOW_OPERATIONS}`);
    await cluster.admin.sh(`crm --yes setup service --name db --unit ${UNIT} --vip ${ADDRESS} \\
      --mount ${SHARED_DISK}:${DATA_DIRECTORY} --nodes ${HOLDERS.join(" ")}`);
    // The faults of the lab's network spare this address, so the client still reaches a node that has lost the cluster.
    await runOrFail(["ip", "address", "add", "198.18.0.1/24", "dev", switchName(0)]);
    client = new Committer({ host: ADDRESS, intervalMs: 250, timeoutMs: 30_000, maxAttempts: 2 });
    await waitForDatabase("lb1");
  });

  test("a planned move loses no commit", async (context) => {
    await waitUntilSettled();
    await survive(context, "lb2", () => cluster.admin.sh("crm --yes resource move db lb2"));
  });

  test("a killed postmaster loses no commit", async (context) => {
    await survive(context, "lb2", async () => {
      await cluster.node("lb2").sh(KILL_POSTMASTER);
      await cluster.waitFor("the crash is noticed", (model) => activeNode(model, "db-unit") === undefined);
    });
  });

  test("a standby loses no commit", async (context) => {
    await survive(context, "lb1", () => cluster.admin.sh("crm --yes node standby lb2"));
    await cluster.admin.sh("crm node online lb2");
    assert.deepEqual(lab().powerSwitch.history, []);
  });

  test("a disk that is detached from its holder is unmounted there, and serves again after its return", async (context) => {
    await waitUntilSettled();
    await survive(context, "lb2", () => cluster.node("lb1").sh(DETACH_DISK));
    await cluster.node("lb1").sh(ATTACH_DISK);
    await cluster.admin.sh("crm --wait resource cleanup");
    await waitUntil(cluster, "lb1 finds its disk", async () => {
      return !(await cluster.admin.run("crm cluster health")).stdout.includes("does not exist");
    });
    await survive(context, "lb1", () => cluster.admin.sh("crm --yes resource move db lb1"));
    assert.deepEqual(lab().powerSwitch.history, []);
  });

  test("a power cut loses no commit, although it loses the page cache", async (context) => {
    await waitUntilSettled();
    await survive(context, "lb2", async () => {
      await cluster.node("lb1").sh(`echo written >${UNSYNCED_FILE}`);
      await cluster.node("lb1").machine.cutPower();
    });
    assert.doesNotMatch((await cluster.node("lb2").run(`cat ${UNSYNCED_FILE}`)).stdout, /written/);
    assert.deepEqual(lab().powerSwitch.history, ["reboot lb1"]);
  });

  test("a node that loses the cluster is fenced, and its last commits survive", async (context) => {
    await waitUntilSettled();
    await survive(context, "lb1", async () => {
      await lab().network.isolate("lb2");
      const since = monotonicMs();
      await waitUntil(cluster, "a commit on the isolated node", () => client.since(since)[0]);
    });
    assert.deepEqual(lab().powerSwitch.history, ["reboot lb1", "reboot lb2"]);
  });

  test("the file system has counted no mount that was not recorded, and is sound", async () => {
    client.stop();
    await cluster.node("lb2").machine.close();
    await cluster.admin.sh("crm --yes --wait resource stop db");
    assert.deepEqual(watch.mounts, ["lb1", "lb2", "lb1", "lb2", "lb1", "lb2", "lb1"]);
    const superblock = await cluster.admin.sh(`dumpe2fs -h ${SHARED_DISK}`);
    assert.equal(Number(/^Mount count: +(\d+)$/m.exec(superblock)?.[1]), watch.mounts.length);
    await cluster.admin.sh(`e2fsck -fn ${SHARED_DISK}`);
  });
});
