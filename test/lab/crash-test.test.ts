/** `crm cluster crash_test`, in earnest: what it breaks is broken, and what it says of the cluster is what the others saw. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Cluster, isMember } from "../../lab/cluster/cluster.js";
import type { LabNode } from "../../lab/cluster/node.js";
import { programLine } from "../../lab/common/project.js";
import { giveOwnFiles } from "../../lab/namespaces/private-mounts.js";
import { fencedTimes, siteConfiguration } from "../../lab/services/site.js";
import { eventually } from "./support/eventually.js";
import { inLab, openLabForFile } from "./support/in-lab.js";

/** A daemon that was killed is started again well within that. */
const TOKEN_MS = 5000;

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: Cluster;

  const crashTest = (node: string, ...options: string[]) =>
    cluster.node(node).command("crm", "cluster", "crash_test", "-f", ...options);

  /** It is looked for where the packages have it. */
  async function giveConfiguration({ machine, configFile }: LabNode): Promise<void> {
    await giveOwnFiles(machine, lab());
    symlinkSync(configFile, join(machine.disk, "etc/quorate/quorate.yaml"));
    const { boot } = machine;
    machine.boot = async () => {
      await giveOwnFiles(machine, lab());
      await boot();
    };
  }

  test("three nodes, one of which has the majority alone", async () => {
    cluster = await Cluster.start(lab(), { tokenMs: TOKEN_MS, restartMs: 100 });
    await Promise.all(cluster.nodes.map(giveConfiguration));
    await cluster.load(siteConfiguration(lab(), ["lb1", "lb2", "lb3"]));
    await cluster.crm("node", "votes", "lb1", "3");
    await cluster.waitUntilSettled();
  });

  test("a daemon that is killed, and started again in time, costs no node its life", async () => {
    const { code, stdout, stderr } = await crashTest("lb2", "--kill-corosync");
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^lb2: rejoined after [\d.]+ s without being fenced\n$/);
    assert.equal(cluster.node("lb2").unexpectedEnds.length, 1);
    assert.equal(fencedTimes(await cluster.waitUntilSettled(), "lb2"), 0);
  });

  test("killed again and again, until somebody ends that", async () => {
    const { machine, unexpectedEnds } = cluster.node("lb2");
    const before = unexpectedEnds.length;
    const line = programLine("crm", "cluster", "crash_test", "-f", "--kill-pacemakerd", "--kill-loop");
    const loop = machine.spawn(line, ["ignore", "ignore", "pipe"]);
    let said = "";
    loop.stderr?.on("data", (text) => {
      said += text;
    });
    await eventually("it was killed three times", () => {
      assert.equal(loop.exitCode, null, said);
      return unexpectedEnds.length >= before + 3;
    });
    // As Ctrl-C does.
    for (const { pid, command } of machine.processes())
      if (command.endsWith("--kill-loop")) process.kill(pid, "SIGINT");
    await once(loop, "close");
    await machine.runOrFail(programLine("crm", "cluster", "wait_for_startup"));
    assert.equal(fencedTimes(await cluster.waitUntilSettled(), "lb2"), 0);
  });

  test("a node is fenced because somebody wants to see that", async () => {
    const { code, stdout, stderr } = await crashTest("lb1", "--fence-node", "lb3");
    assert.equal(code, 0, stderr);
    assert.match(stdout, /lb3/);
    assert.equal(fencedTimes(await cluster.waitUntilSettled(), "lb3"), 1);
  });

  test("of a cluster that is split the side without quorum is fenced, and comes back when it is over", async () => {
    const { code, stdout, stderr } = await crashTest("lb1", "--split-brain-iptables");
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^lb[23]: fenced by power after [\d.]+ s; lb1 survived\n$/);
    await cluster.waitFor("both are back", (picture) => isMember(picture, "lb2") && isMember(picture, "lb3"));
  });

  test("whoever cuts off a node without quorum loses it", async () => {
    await cluster.waitUntilSettled();
    const before = fencedTimes(await cluster.waitUntilSettled(), "lb3");
    const { code } = await crashTest("lb3", "--split-brain-iptables");
    assert.notEqual(code, 0);
    await cluster.waitFor("lb3 was fenced", (picture) => fencedTimes(picture, "lb3") === before + 1);
  });
});
