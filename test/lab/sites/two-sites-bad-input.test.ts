// Tags: long, sampled
/** Gives two real sites bad credentials, a duplicate name and an old etcd. Status must name each cause. */
import assert from "node:assert/strict";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { Cluster } from "../../../lab/cluster/cluster.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { assertSafety } from "../../../lab/common/safety.js";
import { whyEtcdUnavailable } from "../../../lab/services/etcd.js";
import { runFault, switchover } from "../../../lab/sites/faults.js";
import { arbitration, TICKET, TIMEOUT_MS, TwoSites } from "../../../lab/sites/two-sites.js";
import { isSampleRun } from "../../runner/sample.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("two sites with bad input", { skip: whyEtcdUnavailable() ?? false }, async (context) => {
    const sites = await TwoSites.start(lab());
    const { east, west, etcd, watch } = sites;

    await context.test("a standby site with a wrong password is refused as the target of a switchover", async () => {
      const { length } = watch.changes;
      writeFileSync(west.passwordFile, "wrong\n");
      await waitForStatus(west.cluster, /rejects the user/);
      // Only the DC arbitrates, and another node may have noticed first.
      await west.cluster.waitFor("the DC cannot read the ticket", (model) => !!arbitration(model)?.problem);
      await assert.rejects(west.cluster.crm("site", "switchover", TICKET, "west"), /rejects the user/);
      copyFileSync(etcd.options.passwordFile, west.passwordFile);
      await sites.waitUntilSettled();
      assert.deepEqual(watch.changes.slice(length), []);
    });

    if (isSampleRun()) return;

    await context.test("a second cluster with the name of the holder does not get its ticket", async () => {
      const { length } = watch.changes;
      const twin = await Cluster.start(lab(), { name: "east", prefix: "twin", size: 1, subnets: [3] });
      await twin.waitUntilSettled();
      const connect = await sites.etcdSetCommand(east);
      await assert.rejects(twin.crm(...connect), /another cluster/);
      await twin.crm("--force", ...connect);
      await twin.load(`primitive power stonith:fence_lab params switch=${lab().powerDirectory}`, "twin.crm");
      await twin.crm("site", "ticket", "add", TICKET);
      await waitForStatus(twin, /another cluster/);
      const ticket = (await twin.waitUntilSettled()).state.status.tickets?.[TICKET];
      assertSafety("only one cluster holds the ticket", () => assert.equal(ticket?.granted ?? false, false));
      assert.notEqual(ticket?.arbitration?.phase, "waiting");
      await twin.node("twin1").machine.cutPower();
      assert.deepEqual(watch.changes.slice(length), []);
    });

    await context.test("a snapshot that names the previous holder does not make both sites active", async () => {
      const snapshot = join(lab().settings.directory, "snapshot.db");
      await etcd.saveSnapshot(snapshot);
      // Otherwise the writes of one site could make up for the lost revisions before the other has seen them fall.
      for (let count = 0; count < 50; count++) await etcd.etcdctl(["put", "unrelated", String(count)]);
      await runFault(sites, switchover);
      await etcd.restoreSnapshot(snapshot);
      await sites.waitUntilStopped(west);
      for (const { cluster } of [east, west]) await waitForStatus(cluster, /restored from an old snapshot/);
      await sites.waitUntilServing(east, west);
      assert.deepEqual(sites.problems(), []);
    });

    await context.test("a holder whose certificate has expired stops the service", async () => {
      const { active } = sites;
      await etcd.authority.issue(active.name, { expired: true });
      await waitForStatus(active.cluster, /expired on/);
      await sites.waitUntilStopped(active);
      assert.deepEqual(sites.problems(), []);
    });
  });
});

async function waitForStatus(cluster: Cluster, pattern: RegExp): Promise<void> {
  const deadline = monotonicMs() + TIMEOUT_MS;
  for (let status = await cluster.status(); !pattern.test(status); status = await cluster.status()) {
    if (monotonicMs() > deadline) assert.match(status, pattern);
    await delay(500);
  }
}
