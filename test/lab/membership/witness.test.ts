// Tags: timed
/** Tests a two-node cluster with a real quorate-witness under partitions and power cuts. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { LabWitness } from "../../../lab/cluster/witness.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { assertSafety } from "../../../lab/common/safety.js";
import { fenceCount, siteConfiguration } from "../../../lab/services/site.js";
import { TIMING_PROFILES } from "../../../src/core/model/timing.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

/** Returns the time of the last matching log line, in milliseconds since 1970. */
function loggedAt(log: string, text: RegExp): number {
  const lines = log.split("\n").filter((line) => line !== "");
  const line = lines.map((each) => JSON.parse(each)).findLast(({ msg }) => text.test(msg));
  assert.ok(line, String(text));
  return Date.parse(line.time);
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  let cluster: Cluster;
  let witness: LabWitness;

  function readState(name: string): Promise<ClusterState> {
    return eventually(`${name} answers`, async () => (await cluster.node(name).state()) ?? assert.fail("no response"));
  }

  /** Returns whether each of the partitioned nodes is quorate. Records a violation if both are. */
  async function readPartitionQuorum(): Promise<{ lb1: boolean; lb2: boolean }> {
    // Read lb2 first: lb1 must have lost the vote before lb2 gets it.
    const lb2 = (await readState("lb2")).quorate;
    const lb1 = (await readState("lb1")).quorate;
    assertSafety("at most one partition is quorate", () => assert.ok(!(lb1 && lb2)));
    return { lb1, lb2 };
  }

  async function isOnlyMember(name: string, quorate: boolean): Promise<boolean> {
    const state = await readState(name);
    const members = state.view?.members.map((member) => member.node) ?? [];
    return members.join() === name && state.quorate === quorate;
  }

  test("two nodes and a witness form a cluster without two_node", async () => {
    witness = new LabWitness(lab().addMachine("witness", "web"));
    cluster = await Cluster.start(lab(), {
      size: 2,
      tokenMs: TIMING_PROFILES.default,
      witness: { address: witness.machine.address, algorithm: "ffsplit" },
    });
    await witness.start(cluster.node("lb1"));
    await eventually("both are members, with the vote of the witness", async () => {
      const lb1 = await readState("lb1");
      const lb2 = await readState("lb2");
      assert.ok([lb1, lb2].every((state) => state.quorate && state.quorumNote === "3 of 3 votes (1 from the witness)"));
    });
    const { stdout } = await cluster.node("lb2").command("crm", "corosync", "status", "qdevice");
    assert.match(stdout, /State: +Connected\nVotes: +1 of 1/);
  });

  test("in a partition without fencing, exactly one node stays quorate", async () => {
    await lab().network.partition([["lb1"], ["lb2"]]);
    await eventually("lb1 is quorate alone and lb2 is not", async () => {
      assert.ok(await isOnlyMember("lb1", true));
      assert.ok(await isOnlyMember("lb2", false));
    });
    for (const deadline = monotonicMs() + 4000; monotonicMs() < deadline; await delay(50)) {
      assert.deepEqual(await readPartitionQuorum(), { lb1: true, lb2: false });
    }
    assert.match((await readState("lb2")).witness?.reason ?? "", /lb1\) is preferred/);
  });

  test("the holder keeps the vote when the witness restarts during the partition", async () => {
    await witness.machine.cutPower();
    await witness.machine.powerOn();
    for (const deadline = monotonicMs() + 6000; monotonicMs() < deadline; await delay(50)) {
      assert.deepEqual(await readPartitionQuorum(), { lb1: true, lb2: false });
    }
  });

  test("when the holder loses the witness too, the other node gets the vote after the lease expires", async () => {
    await lab().network.partition([["lb1"], ["lb2", "witness"]]);
    await eventually("lb2 has the vote", async () => {
      assert.ok((await readPartitionQuorum()).lb2);
    });
    await lab().network.heal();
    await eventually("both nodes are quorate", async () => {
      assert.ok((await readState("lb1")).quorate);
      assert.ok((await readState("lb2")).quorate);
    });
  });

  test("after a power cut the survivor gets the vote as soon as its view is installed", async (context) => {
    await cluster.load(siteConfiguration(lab(), ["lb1", "lb2"]));
    await cluster.waitUntilSettled();
    const cutAt = monotonicMs();
    await cluster.node("lb1").machine.cutPower();
    await eventually("lb2 is quorate alone", async () => assert.ok(await isOnlyMember("lb2", true)));
    context.diagnostic(`quorate ${Math.round(monotonicMs() - cutAt)} ms after the power cut (token 1000 ms)`);
    // The daemon writes its log asynchronously.
    let log = "";
    await eventually("the vote is logged after the view", () => {
      log = readFileSync(cluster.node("lb2").logFile, "utf8");
      const sinceView = log.split(/"msg":"view [^"]*@lb2: lb2 /).at(-1) ?? "";
      assert.match(log, /\n$/);
      assert.notEqual(sinceView, log);
      assert.match(sinceView, /"msg":"quorate: 2 of 3 votes \(1 from/);
    });
    const viewAt = loggedAt(log, /^view .*@lb2: lb2 /);
    const quorateAt = loggedAt(log, /^quorate: 2 of 3 votes \(1 from/);
    assert.ok(viewAt <= quorateAt, "the votes are those of the new view");
    context.diagnostic(`the vote came ${quorateAt - viewAt} ms after the view`);
    await cluster.waitFor("lb1 fenced, and everything on lb2", (model) => {
      return fenceCount(model, "lb1") >= 1 && activeNode(model, "web") === "lb2";
    });
    await cluster.waitFor("lb1 is back", (model) => isMember(model, "lb1"));
  });

  test("in a partition with fencing, the serving node wins in spite of its id, and fences the other", async () => {
    await cluster.waitUntilSettled();
    const before = await cluster.waitFor("lb2 serves", (model) => activeNode(model, "web") === "lb2");
    await lab().network.partition([["lb1"], ["lb2"]]);
    const model = await cluster.waitFor("lb1 is fenced and lb2 serves", (model) => {
      const isFenced = fenceCount(model, "lb1") > fenceCount(before, "lb1");
      return model.state.self === "lb2" && isFenced && activeNode(model, "web") === "lb2";
    });
    assert.ok(model.state.quorate);
    await lab().network.heal();
    await cluster.waitUntilSettled();
    assert.deepEqual(cluster.unexpectedExits, []);
  });

  test("both nodes stay quorate without the witness, and the status reports it", async () => {
    await witness.machine.cutPower();
    await eventually("the witness is unreachable", async () =>
      assert.equal((await readState("lb1")).witness?.contact, "silent"),
    );
    assert.ok((await readState("lb1")).quorate);
    assert.match(await cluster.status(), /Witness: .* is unreachable from/);
  });
});
