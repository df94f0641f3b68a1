/** A paused machine's clocks stop, so its lease has not ended when it resumes, although another node has its address. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { activeNode } from "../../lab/cluster/running-cluster.js";
import { monotonicMs } from "../../lab/common/monotonic.js";
import { conflictSpans } from "../../lab/measure/answer-history.js";
import { WireWatch } from "../../lab/measure/wire-watch.js";
import { VmCluster } from "../../lab/vm/cluster.js";
import { expectViolations } from "../lab/support/expected-violations.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { inVmLab, SLOW_OPERATIONS, seconds, waitUntil } from "./support/in-vm-lab.js";

const ADDRESS = "198.18.0.100";
/** Long enough for the emulated node to rejoin within its lease, as a real one does. */
const TOKEN_MS = 8000;

await inVmLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: VmCluster;

  test("set-up: a leased address", async () => {
    cluster = await VmCluster.boot(lab());
    await cluster.start(`${TOKEN_MS}ms`);
    await cluster.configure(`
      primitive vip ocf:quorate:vip params ip=${ADDRESS} nic=eth0 cidr_netmask=24 drain_timeout=0 meta requires=lease
      rsc_defaults resource-stickiness=100
      ${SLOW_OPERATIONS}`);
  });

  // In maintenance the DC stops nothing, so the resumed node must silence the address by itself.
  for (const maintenance of [false, true]) {
    test(`a resumed node leaves the address to its new holder${maintenance ? ", in maintenance" : ""}`, async (context) => {
      const victim = cluster.emulated("lb1");
      const before = await cluster.waitFor("vip runs", (model) => activeNode(model, "vip") !== undefined);
      if (activeNode(before, "vip") !== "lb1")
        await cluster.admin.sh("crm_resource --wait; crm --wait resource move vip lb1; crm resource clear vip");
      // The kernel answers before the daemon can learn of the pause, so this test checks the bounds of the overlap.
      const readViolations = expectViolations();
      const wire = new WireWatch(
        ADDRESS,
        cluster.nodes.map(({ machine }) => machine),
        100,
      );
      context.after(() => wire.stop());
      await waitUntil(cluster, "lb1 answers", () => wire.holder() === "lb1");

      await victim.pause();
      const isMoved = (node: string | undefined) => node !== undefined && node !== "lb1";
      const holder = activeNode(
        await cluster.waitFor("vip moves", (model) => isMoved(activeNode(model, "vip"))),
        "vip",
      );
      if (maintenance) await cluster.configure("property maintenance-mode=true");
      assert.equal(readViolations(), "", "two nodes answered before the resume");
      const resumedAt = await victim.resume();
      await cluster.waitForMembers();
      // A lease that was renewed would outlast this.
      await delay(Math.max(0, resumedAt + 2 * TOKEN_MS - monotonicMs()));

      const conflicts = conflictSpans(wire.history, { fromMs: resumedAt, toMs: monotonicMs() });
      const overlapMs = (conflicts.at(-1)?.toMs ?? resumedAt) - resumedAt;
      context.diagnostic(`two nodes answered until ${seconds(overlapMs)} after the resume`);
      assert.ok(overlapMs < TOKEN_MS, "lb1 answered beyond the rest of its lease");
      assert.equal(wire.holder(), holder);
      const [, sincePause] = /.*lost lb1(.*)/s.exec(await cluster.crm("history", "log")) ?? [];
      assert.ok(sincePause !== undefined && !sincePause.includes(`stop vip on ${holder}`), sincePause);
    });
  }
});
