// Tags: nightly
/** Tests a two-node cluster with a real etcd as its quorum device. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { Cluster } from "../../../lab/cluster/cluster.js";
import { assertSafety } from "../../../lab/common/safety.js";
import { Etcd, whyEtcdUnavailable } from "../../../lab/services/etcd.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  const options = { skip: whyEtcdUnavailable() ?? false };
  let cluster: Cluster;
  let etcd: Etcd;
  let snapshot: string;

  const readState = (name: string) => cluster.node(name).state(60_000);

  function waitForVotes(name: string, votes: string): Promise<unknown> {
    return eventually(`${name} has ${votes}`, async () => assert.equal((await readState(name))?.quorumNote, votes));
  }

  function waitForReason(name: string, reason: RegExp): Promise<unknown> {
    return eventually(`${name} reports ${reason}`, async () =>
      assert.match((await readState(name))?.witness?.reason ?? "", reason),
    );
  }

  test("etcd becomes the witness, and cannot be removed while it is", options, async () => {
    const machine = lab().addMachine("etcd1", "web");
    await machine.powerOn();
    snapshot = join(machine.disk, "snapshot.db");
    etcd = await Etcd.start({ directory: join(machine.disk, "etcd"), members: [machine] });
    cluster = await Cluster.start(lab(), { size: 2 });
    await cluster.waitUntilSettled();
    const crm = (...args: readonly string[]) => cluster.node("lb1").command("crm", ...args);
    assert.match((await crm("cluster", "init", "qdevice", "--etcd")).stderr, /witness=etcd needs etcd/);

    await cluster.crm("cluster", "etcd", "set", ...etcd.setArguments);
    await cluster.crm("cluster", "init", "qdevice", "--etcd");
    await waitForVotes("lb2", "3 of 3 votes (1 from the witness)");
    assert.match((await crm("corosync", "status", "qdevice")).stdout, /QNetd host: +etcd\n/);
    assert.match((await crm("--yes", "cluster", "etcd", "remove")).stderr, /crm cluster remove --qdevice/);
  });

  test("both nodes stay quorate without etcd, and the status reports it", options, async () => {
    await etcd.saveSnapshot(snapshot);
    await etcd.stop();
    await waitForVotes("lb2", "2 of 3 votes");
    assert.ok((await readState("lb2"))?.quorate);
    assert.match(await cluster.status(), /Witness: etcd is not usable from/);
    await etcd.startAll();
    await waitForVotes("lb2", "3 of 3 votes (1 from the witness)");
  });

  test("in a partition, the vote goes to the node that reaches etcd", options, async () => {
    await lab().network.partition([["lb1", "etcd1"], ["lb2"]]);
    await waitForVotes("lb1", "2 of 3 votes (1 from the witness)");
    await waitForVotes("lb2", "1 of 3 votes");
    await lab().network.partition([["lb1"], ["lb2", "etcd1"]]);
    await eventually("lb2 has the vote", async () => {
      // Read lb2 first: lb1 must have lost the vote before lb2 gets it.
      const lb2 = (await readState("lb2"))?.quorate;
      const lb1 = (await readState("lb1"))?.quorate;
      assertSafety("at most one partition is quorate", () => assert.ok(!(lb1 && lb2)));
      assert.equal(lb2, true);
    });
  });

  test("the record of the newest revision survives a restored snapshot", options, async () => {
    const written = await cluster.node("lb2").command("crm", "configure", "property", "stonith-enabled=false");
    assert.equal(written.code, 0, written.stderr);
    const readRevision = () => etcd.etcdctl(["get", "--prefix", "--print-value-only", etcd.options.prefix]);
    const record = JSON.stringify((await readState("lb2"))?.revision.version);
    const records = (await readRevision()).split("\n");
    assertSafety("the witness knows every acknowledged change", () => assert.ok(records.includes(record)));
    await etcd.restoreSnapshot(snapshot);
    await eventually("lb2 has written the record back", async () =>
      assert.ok((await readRevision()).split("\n").includes(record)),
    );

    await cluster.node("lb2").machine.cutPower();
    await lab().network.heal();
    await waitForReason("lb1", /lb1 lacks revision/);
    const isQuorate = (await readState("lb1"))?.quorate;
    assertSafety("a node that lacks an acknowledged change has no quorum", () => assert.ok(!isQuorate));
    assert.equal(isQuorate, false);
    await cluster.node("lb2").machine.powerOn();
    await waitForVotes("lb1", "3 of 3 votes (1 from the witness)");
  });
});
