/**
 * docs/how-to/nfs.md, with the kernel's DRBD, NFS server and NFS client. lb3 only votes, and runs `crm` and the fence device.
 *
 * The client holds a lock on the file that it writes. Its writes would fail if a new server did not let it reclaim that lock.
 */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { activeNode } from "../../lab/cluster/running-cluster.js";
import type { CommandResult } from "../../lab/common/command.js";
import { monotonicMs } from "../../lab/common/monotonic.js";
import { assertSafety } from "../../lab/common/safety.js";
import { POWER_DIRECTORY } from "../../lab/systemd/init.js";
import { VmCluster } from "../../lab/vm/cluster.js";
import { EmulatedNode } from "../../lab/vm/emulated-node.js";
import { VM_TIMEOUT_MS, type VmNode } from "../../lab/vm/node.js";
import { WRITER_COMMAND, WriteLog } from "../../lab/vm/writer.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { readSection, runSteps, scriptOf } from "./support/guide.js";
import { inVmLab, SLOW_OPERATIONS, seconds, waitUntil } from "./support/in-vm-lab.js";

const MIRROR = ["lb1", "lb2"];
const SHARE = "/srv/nfs/share";
/** A takeover has about 20 operations, and each can take a minute on a busy host. */
const TAKEOVER_TIMEOUT_MS = 900_000;
/** An emulated peer answers slowly. */
const SLOW_DRBD =
  "global { usage-count no; } common { net { ping-timeout 100; timeout 150; ping-int 20; connect-int 20; } }";

const section = (heading: string) => readSection("nfs.md", heading);
const commandOf = (heading: string) => section(heading).map(scriptOf).join("\n");

await inVmLab(import.meta.url, () => {
  const lab = openLabForFile();
  const log = new WriteLog();
  let cluster: VmCluster;
  let client: EmulatedNode;

  const machine = (name: string): VmNode => (name === client.name ? client : cluster.node(name));
  const onMirror = (script: string) => Promise.all(MIRROR.map((name) => cluster.node(name).sh(script)));
  const isBanned = async () => (await cluster.crm("configure", "show")).includes("drbd-fence-by-handler");
  const waitForService = (node: string) =>
    cluster.waitFor(`${node} has the address`, (model) => activeNode(model, "files-vip") === node, TAKEOVER_TIMEOUT_MS);
  const waitForStatus = (pattern: RegExp) =>
    waitUntil(cluster, String(pattern), async () => pattern.test((await cluster.admin.run("crm status")).stdout), 3000);

  /** Repeats the command if a busy guest has missed the deadline of a test. The command has then changed nothing. */
  async function setUp(attempts = 3): Promise<CommandResult> {
    const script = `${commandOf("Set up the service")} --nodes ${MIRROR.join(" ")} 2>&1`;
    const result = await cluster.admin.machine.run(["bash", "-ec", script], { timeoutMs: TAKEOVER_TIMEOUT_MS });
    return attempts > 1 && result.stdout.includes("the disk was not tested") ? setUp(attempts - 1) : result;
  }

  /** Waits for new writes, and checks that the node has all that were ever acknowledged, and the client's lock. */
  async function expectWrites(holder: string): Promise<void> {
    const since = monotonicMs();
    await waitUntil(cluster, "the client writes", () => log.since(since, client.name).length >= 8).finally(async () => {
      assert.equal(await client.sh("cat /root/errors"), "");
    });
    const acknowledged = log.writes.map(({ record }) => record);
    const stored = new Set((await cluster.node(holder).sh(`cat ${SHARE}/log`)).split("\n"));
    const lost = acknowledged.filter((record) => !stored.has(record));
    assertSafety("no acknowledged write is lost", () => assert.deepEqual(lost, []));
    assert.match(await cluster.node(holder).sh("cat /proc/locks"), /POSIX +ADVISORY +WRITE \S+ 93:00:/);
  }

  async function expectTakeover(context: TestContext, holder: string, fault: () => Promise<unknown>): Promise<void> {
    const since = monotonicMs();
    await fault();
    await waitForService(holder).catch(async (error: Error) => {
      // The agents do not report what DRBD has done.
      const kernel = await cluster.node(holder).sh("cat /proc/drbd; dmesg | tail -n 40");
      throw new Error(`${holder} has not taken over:\n${kernel}\n${error.message}`);
    });
    await expectWrites(holder);
    const times = [since, ...log.since(since, client.name).map(({ at }) => at)];
    const gapMs = Math.max(...times.map((at, index) => at - (times[index - 1] ?? at)));
    context.diagnostic(`${log.writes.length} writes so far; none for ${seconds(gapMs)}`);
  }

  test("the guide prepares the nodes", async () => {
    cluster = await VmCluster.boot(lab(), { emulated: MIRROR, systemd: true });
    client = new EmulatedNode(lab().addMachine("client", "client", 2), {});
    // The lab's image has undone this step of the package's installation.
    await onMirror("systemctl --quiet --no-reload enable --now nfs-server");
    await onMirror(`echo '${SLOW_DRBD}' >/etc/drbd.d/global_common.conf`);
    await runSteps([...section("Mirror the disk"), ...section("Configure NFS")], machine);
    await cluster.start("15s");
    // Only a native node can reach the power switch. The stickiness and the retries are those of `crm cluster init`.
    await cluster.admin.sh(`crm configure load update - <<END
primitive power stonith:fence_lab params switch=${POWER_DIRECTORY} pcmk_host_list="lb1 lb2 lb3"
location power-on-lb3 power resource-discovery=exclusive inf: lb3
property failure-retry-max-delay=20s
rsc_defaults resource-stickiness=1
${SLOW_OPERATIONS}
END`);
  });

  test("DRBD without fencing is refused", async () => {
    const node = cluster.node("lb2");
    await node.sh("sed -i.saved '/^ *fencing /d' /etc/drbd.d/r0.res");
    const { code, stdout } = await setUp();
    await node.sh("mv /etc/drbd.d/r0.res.saved /etc/drbd.d/r0.res; sync");
    assert.notEqual(code, 0, stdout);
    assert.match(stdout, /on lb2, DRBD r0 keeps writing when it loses its peer/);
    assert.doesNotMatch(await cluster.crm("configure", "show"), /files-drbd/);
  });

  test("one command sets up the server, and a client writes to it", async (context) => {
    const [{ code, stdout }] = await Promise.all([setUp(), client.powerOn()]);
    context.diagnostic(stdout);
    assert.equal(code, 0, stdout);
    // An emulated node would spend most of its time on these monitors.
    await cluster.admin.sh(`crm configure show files-mount files-unit |
      sed -E 's/monitor interval=[0-9]+s/monitor interval=180s/' | crm configure load update -`);
    // Either node may be promoted first, but the guide's move goes to lb2.
    const model = await cluster.waitUntilSettled(VM_TIMEOUT_MS);
    if (activeNode(model, "files-vip") !== "lb1") await cluster.admin.sh("crm resource move files lb1");
    await waitForService("lb1");
    await runSteps(section("Mount it on a client"), machine);
    await client.sh(`mount --bind /mnt/files /srv/data; setsid ${WRITER_COMMAND} --lock >/root/errors 2>&1 &`);
    await expectWrites("lb1");
    await waitForStatus(/Survives the loss of any one node/);
  });

  test("the client keeps writing through a planned move", async (context) => {
    await expectTakeover(context, "lb2", () => cluster.admin.sh(commandOf("Move it")));
    await cluster.waitUntilSettled(VM_TIMEOUT_MS);
    assert.deepEqual(lab().powerSwitch.history, []);
  });

  test("the client keeps writing through a power cut, and the old primary is banned", async (context) => {
    await expectTakeover(context, "lb1", async () => {
      await cluster.node("lb2").machine.cutPower();
      // lb2 stays off after its fencing. It would lift the ban, and its boot would slow the takeover.
      await waitUntil(cluster, "lb2 is fenced", () => lab().powerSwitch.history[0]);
      await lab().powerSwitch.operate("off", "lb2");
    });
    assert.ok(await isBanned());
    assert.deepEqual(lab().powerSwitch.history, ["reboot lb2", "off lb2"]);
  });

  test("the old primary returns, and catches up", async () => {
    await cluster.node("lb2").powerOn();
    await cluster.waitForMembers();
    await cluster.waitUntilSettled(VM_TIMEOUT_MS);
    await waitUntil(cluster, "the handler lifts the ban", async () => !(await isBanned()), 5000);
    const status = await cluster.node("lb1").sh(commandOf("Cut the power"));
    assert.match(status, /role:Primary\s+disk:UpToDate.*replication:Established peer-disk:UpToDate/s);
    await waitForStatus(/Survives the loss of any one node/);
    await expectWrites("lb1");
  });

  test("a standby whose DRBD is disconnected is announced", async () => {
    await cluster.node("lb2").sh("drbdadm disconnect r0");
    await waitForStatus(/lb2 cannot take over files: DRBD r0 is not connected to its peer/);
    await waitForStatus(/not survive losing lb1/);
    await expectWrites("lb1");
    await cluster.node("lb2").sh("drbdadm adjust r0");
    await waitForStatus(/Survives the loss of any one node/);
  });

  test("the data can be mounted by hand after the removal", async () => {
    await client.machine.cutPower();
    const [removal, ...byHand] = section("Remove it");
    await cluster.admin.sh(scriptOf(removal ?? assert.fail("the guide has no command")));
    await cluster.waitUntilSettled(VM_TIMEOUT_MS);
    await runSteps(byHand, machine);
    const stored = await cluster.node("lb1").sh(`cat ${SHARE}/log`);
    assert.ok(stored.split("\n").includes(log.writes.at(-1)?.record ?? assert.fail("the client has not written")));
  });
});
