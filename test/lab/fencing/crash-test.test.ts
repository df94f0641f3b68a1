// Tags: nightly
/** Runs `crm cluster crash_test` with real faults, and compares its report with the state of the cluster. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Cluster, isMember } from "../../../lab/cluster/cluster.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import { programArgv } from "../../../lab/common/project.js";
import { mountPrivateDirectories } from "../../../lab/namespaces/private-mounts.js";
import { fenceCount, siteConfiguration } from "../../../lab/services/site.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

/** Long enough for a killed daemon to restart. */
const TOKEN_MS = 5000;

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: Cluster;

  const crashTest = (node: string, ...options: string[]) =>
    cluster.node(node).command("crm", "cluster", "crash_test", "-f", ...options);

  /** Links the node's configuration to /etc/quorate/quorate.yaml, where crash_test reads it. */
  async function linkConfiguration({ machine, configFile }: LabNode): Promise<void> {
    await mountPrivateDirectories(machine, lab());
    symlinkSync(configFile, join(machine.disk, "etc/quorate/quorate.yaml"));
    const { boot } = machine;
    machine.boot = async () => {
      await mountPrivateDirectories(machine, lab());
      await boot();
    };
  }

  test("set-up: three nodes, of which lb1 has a majority of the votes", async () => {
    cluster = await Cluster.start(lab(), { tokenMs: TOKEN_MS, restartMs: 100 });
    await Promise.all(cluster.nodes.map(linkConfiguration));
    await cluster.load(siteConfiguration(lab(), ["lb1", "lb2", "lb3"]));
    await cluster.crm("node", "votes", "lb1", "3");
    await cluster.waitUntilSettled();
  });

  test("a killed daemon that restarts in time is not fenced", async () => {
    const { code, stdout, stderr } = await crashTest("lb2", "--kill-corosync");
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^lb2: rejoined after [\d.]+ s without being fenced\n$/);
    assert.equal(cluster.node("lb2").unexpectedExits.length, 1);
    assert.equal(fenceCount(await cluster.waitUntilSettled(), "lb2"), 0);
  });

  test("--kill-loop kills the daemon until it is interrupted", async () => {
    const { machine, unexpectedExits } = cluster.node("lb2");
    const before = unexpectedExits.length;
    const argv = programArgv("crm", "cluster", "crash_test", "-f", "--kill-pacemakerd", "--kill-loop");
    const loop = machine.spawn(argv, ["ignore", "ignore", "pipe"]);
    let output = "";
    loop.stderr?.on("data", (text) => {
      output += text;
    });
    await eventually("the daemon was killed three times", () => {
      if (loop.exitCode !== null) throw new Error(output);
      assert.ok(unexpectedExits.length >= before + 3);
    });
    // Simulate Ctrl-C.
    for (const { pid, command } of machine.processes())
      if (command.endsWith("--kill-loop")) process.kill(pid, "SIGINT");
    await once(loop, "close");
    await machine.runOrFail(programArgv("crm", "cluster", "wait_for_startup"));
    assert.equal(fenceCount(await cluster.waitUntilSettled(), "lb2"), 0);
  });

  test("--fence-node fences the node", async () => {
    const { code, stdout, stderr } = await crashTest("lb1", "--fence-node", "lb3");
    assert.equal(code, 0, stderr);
    assert.match(stdout, /lb3/);
    assert.equal(fenceCount(await cluster.waitUntilSettled(), "lb3"), 1);
  });

  test("in a split brain the partition without quorum is fenced and later rejoins", async () => {
    const { code, stdout, stderr } = await crashTest("lb1", "--split-brain-iptables");
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^lb[23]: fenced by power after [\d.]+ s; lb1 survived\n$/);
    await cluster.waitFor("both are back", (model) => isMember(model, "lb2") && isMember(model, "lb3"));
  });

  test("a node that isolates itself without quorum is fenced", async () => {
    await cluster.waitUntilSettled();
    const before = fenceCount(await cluster.waitUntilSettled(), "lb3");
    const { code } = await crashTest("lb3", "--split-brain-iptables");
    assert.notEqual(code, 0);
    await cluster.waitFor("lb3 was fenced", (model) => fenceCount(model, "lb3") === before + 1);
  });
});
