// Tags: full
/** The refusals of a new mount, in the commands that can add one. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { AS_ROOT } from "./support/provider-cluster.js";
import { nodeOf, openCluster } from "./support/served-cluster.js";

const FENCED = "property stonith-enabled=true\nprimitive power stonith:fence_sim";
const SET_UP = "setup service --name db --unit db --vip 198.18.0.100 --mount /dev/disk/by-id/wwn-1:/srv/db";

test("--force accepts a doubt but no second mount, and only a new mount is tested", AS_ROOT, async (context) => {
  const cluster = await openCluster(context, FENCED);
  cluster.step("shared-disk mounted lb3");
  for (const option of ["--dry-run", "--force"])
    assert.match(await cluster.crm(`${SET_UP} ${option}`, ExitCode.unsafe), /lb3: FAILED: .* is mounted on \/mnt/);
  cluster.step("shared-disk cloned lb3");
  assert.match(await cluster.crm(SET_UP, ExitCode.unsafe), /is not the same disk.*If the finding is wrong.*--force/s);
  assert.match(await cluster.crm(`${SET_UP} --force`), /WARNING: .*is not the same disk/);

  const move = "resource param db-mount set directory /srv/new";
  assert.match(await cluster.crm(move, ExitCode.unsafe), /is not the same disk/);
  await cluster.crm(`--force ${move}`);
  cluster.step("shared-disk mounted lb3");
  await cluster.crm("configure rollback");
  assert.match(await cluster.crm(SET_UP), /already up to date/);
});

test("an unknown resource in --needs is reported once, although two constraints name it", AS_ROOT, async (context) => {
  const cluster = await openCluster(context, FENCED);
  const refusal = await cluster.crm(`${SET_UP} --needs volumes`, ExitCode.invalidConfiguration);
  assert.equal(refusal.split("\n").filter((line) => line.includes("volumes")).length, 1, refusal);
});

test("a service fails over although the node that only votes has no disk", AS_ROOT, async (context) => {
  const cluster = await openCluster(context, FENCED);
  cluster.step("shared-disk missing lb1");
  assert.match(await cluster.crm(`${SET_UP} --nodes lb2 lb3`), /On lb2, lb3, .* is the same disk/);
  const holder = nodeOf(cluster, "db-mount");
  cluster.step(`crash ${holder}`);
  cluster.runFor(60_000);
  assert.equal(nodeOf(cluster, "db-mount"), holder === "lb2" ? "lb3" : "lb2");
});

test(
  "a disk without fencing is refused even with --force, and nothing advises to run it twice",
  AS_ROOT,
  async (context) => {
    const cluster = await openCluster(context, "property stonith-enabled=true");
    const refusal = await cluster.crm(`${SET_UP} --force`, ExitCode.unsafe);
    assert.match(refusal, /the disk needs fencing.*there is no fence device/);
    assert.doesNotMatch(refusal, /may-run-twice|requires quorum/);
    await cluster.crm("configure property stonith-enabled=false");
    assert.match(await cluster.crm(SET_UP, ExitCode.unsafe), /Run `crm configure property stonith-enabled=true`/);
  },
);

test("the undo of a new service returns only after its disk is unmounted", AS_ROOT, async (context) => {
  const cluster = await openCluster(context, FENCED);
  for (const step of ["op-fail db-unit start rc=1", "op-slow db-mount stop takes=20s"]) cluster.step(step);
  assert.match(await cluster.crm(SET_UP, ExitCode.undone), /the change was undone/);
  assert.doesNotMatch(await cluster.crm("status"), /db-mount/);
});

test("a running service keeps its disk and its fencing, unless the change is forced", AS_ROOT, async (context) => {
  const cluster = await openCluster(context, FENCED);
  await cluster.crm(SET_UP);
  const unmount = "setup service --name db --unset mount";
  assert.match(await cluster.crm(unmount, ExitCode.unsafe), /would lose the data of db-mount.*resource stop db/);
  const unfence = await cluster.crm("configure property stonith-enabled=false", ExitCode.unsafe);
  assert.match(unfence, /db-mount.* will no longer be protected/);
  await cluster.crm("resource stop db --wait");
  assert.doesNotMatch(await cluster.crm(`${unmount} --dry-run`), /would lose the data/);
});
