// Tags: nightly, long
/** Tests the faults of two real sites that the example two-sites does not show. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertSafety } from "../../../lab/common/safety.js";
import { whyEtcdUnavailable } from "../../../lab/services/etcd.js";
import { etcdLoss, frozenPartition, runFault } from "../../../lab/sites/faults.js";
import { TwoSites } from "../../../lab/sites/two-sites.js";
import { eventually } from "../support/eventually.js";
import { expectViolations } from "../support/expected-violations.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("two sites", { skip: whyEtcdUnavailable() ?? false }, async (context) => {
    const sites = await TwoSites.start(lab());

    await context.test("a partitioned site fences a frozen holder before the other site starts", async () => {
      await runFault(sites, frozenPartition);
      assert.equal(sites.active, sites.west);
      assertSafety("the frozen holder is fenced before the recovery", () =>
        assert.match(lab().powerSwitch.history.join(), /reboot east\d/),
      );
      assert.deepEqual(sites.problems(), []);
    });

    await context.test("the service stops without etcd, and returns with it at one site", async () => {
      await runFault(sites, etcdLoss);
      assert.deepEqual(sites.problems(), []);
    });

    await context.test("the observer reports an address that is added at the standby site", async () => {
      const { address, machines } = sites.other(sites.active);
      const readViolations = expectViolations();
      await machines[0]?.runOrFail(["ip", "address", "add", `${address}/24`, "dev", "eth0"]);
      await eventually("a conflict", () =>
        assert.ok(sites.problems().some((each) => each.startsWith("both sites were active"))),
      );
      assert.match(readViolations(), /east and west were active/);
    });
  });
});
