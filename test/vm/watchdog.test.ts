/** Watchdog fencing with the kernel's driver for QEMU's i6300esb, which resets the guest without its help. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { monotonicMs } from "../../lab/common/monotonic.js";
import { VmCluster } from "../../lab/vm/cluster.js";
import { WriteLog } from "../../lab/vm/writer.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { firstWrite, inVmLab, seconds, WRITER_ON_LB1, waitUntil } from "./support/in-vm-lab.js";

await inVmLab(import.meta.url, () => {
  const lab = openLabForFile();
  const log = new WriteLog();
  let cluster: VmCluster;

  async function waitUntilProtected(): Promise<void> {
    await cluster.waitFor("the watchdog of lb1 is armed", ({ state }) => {
      return state.status.nodes.lb1?.state === "member" && state.status.nodes.lb1.watchdogMs === 16_000;
    });
    await firstWrite(cluster, log, monotonicMs(), "lb1");
  }

  test("the status warns of a virtual machine that relies on its watchdog alone", async () => {
    cluster = await VmCluster.boot(lab(), { watchdogSeconds: 16 });
    await cluster.start("4s", { watchdog: { device: "/dev/watchdog" } });
    await cluster.configure(`${WRITER_ON_LB1}\nproperty stonith-watchdog-timeout=-1`);
    await waitUntilProtected();
    assert.match(await cluster.status(), /lb1 is a virtual machine/);
  });

  test("the watchdog resets a node whose daemon hangs, before its resource starts elsewhere", async (context) => {
    const victim = cluster.emulated("lb1");
    const since = monotonicMs();
    await victim.sh("kill -STOP $(pgrep --oldest --full sbin/quorated)");
    const reset = await waitUntil(cluster, "the watchdog fires", () => victim.eventSince(since, "WATCHDOG"));
    // On a fast host, the node would boot and rejoin before the others have finished waiting for its watchdog.
    await victim.pause();
    const takeover = await firstWrite(cluster, log, since, "lb2", "lb3");
    await victim.resume();
    assert.ok(reset.at < takeover.at, "the resource started elsewhere before the reset");
    context.diagnostic(`reset after ${seconds(reset.at - since)}, takeover after ${seconds(takeover.at - since)}`);
    await waitUntilProtected();
  });

  test("a node that was paused while it was counted as fenced resets itself, and is journaled", async (context) => {
    const victim = cluster.emulated("lb1");
    await firstWrite(cluster, log, await victim.pause(), "lb2", "lb3");
    const resumedAt = await victim.resume();
    const reset = await waitUntil(cluster, "lb1 is reset", () => victim.eventSince(resumedAt, "RESET"));
    assert.equal(victim.eventSince(resumedAt, "WATCHDOG"), undefined, "lb1 waited for its watchdog");
    await waitUntil(
      cluster,
      "the return of lb1 is journaled",
      async () => /lb1 is still running/.test(await cluster.crm("history", "log")),
      2000,
    );
    const overlap = log.since(resumedAt, "lb1").filter(({ at }) => at < reset.at);
    context.diagnostic(`reset ${seconds(reset.at - resumedAt)} after the resume, and after ${overlap.length} writes`);
  });
});
