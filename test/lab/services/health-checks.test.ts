/** Health checks in real daemons: events, and results that last through restarts of the executor and the daemon. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import type { StatusModel } from "../../../src/status/model.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const CONFIGURATION = `property stonith-enabled=false
primitive web ocf:quorate:Dummy
primitive uplink ocf:quorate:check params target=interface:eth1 interval=1h
primitive flag ocf:quorate:check params command="! ls /run/broken" interval=200ms
primitive slow ocf:quorate:check params command="if rm /run/hang; then sleep 60; fi" user=root timeout=90s fall=9
clone slows slow
clone uplinks uplink
clone flags flag
location web-needs-uplink web rule -inf: not_defined uplink or uplink eq 0
location web-prefers-lb2 web 100: lb2
`;

const resultOf = ({ state }: StatusModel, check: string) => state.status.nodes.lb2?.conditions?.checks[check];

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("a check follows its target through restarts, and a lost carrier counts at once", async () => {
    const cluster = await Cluster.start(lab(), { size: 2, twoNode: true, links: 2, tokenMs: 10_000 });
    const node = cluster.node("lb2");
    await cluster.load(CONFIGURATION, "cluster.crm");
    const initial = await cluster.waitFor("web runs on lb2", (status) => activeNode(status, "web") === "lb2");

    const executor = node.machine.processes().find(({ command }) => command.includes("executor"));
    assert.ok(executor);
    process.kill(executor.pid, "SIGKILL");
    await node.machine.runOrFail(["touch", "/run/broken"]);
    const failed = await cluster.waitFor(
      "the new executor reports",
      (status) => resultOf(status, "flag")?.state === "failing",
    );
    assert.equal(resultOf(failed, "flag")?.output, "/run/broken");
    const now = await cluster.node("lb1").command("crm", "resource", "check", "flag");
    assert.match(now.stdout, /lb1: passing: exit code 0\n {2}lb2: failing: exit code 1: \/run\/broken/);
    assert.equal(now.code, 1);

    node.signalDaemon("SIGKILL");
    const incarnation = failed.state.status.nodes.lb2?.incarnation;
    const restarted = await cluster.waitFor("the new daemon reports", (status) => {
      return (
        status.state.status.nodes.lb2?.incarnation !== incarnation &&
        resultOf(status, "uplink") !== undefined &&
        resultOf(status, "flag") !== undefined
      );
    });
    assert.deepEqual(resultOf(restarted, "uplink"), resultOf(initial, "uplink"));
    assert.deepEqual(resultOf(restarted, "flag"), resultOf(failed, "flag"));

    await cluster.waitFor("slow passes", (status) => resultOf(status, "slow")?.state === "passing");
    await node.machine.runOrFail(["sh", "-c", "touch /run/hang; while [ -e /run/hang ]; do sleep 0.1; done"]);
    const frozen = node.machine.processes().find(({ command }) => command.includes("executor"));
    assert.ok(frozen);
    process.kill(frozen.pid, "SIGSTOP");
    const hung = await cluster.waitFor("slow fails", (status) => resultOf(status, "slow")?.state === "failing");
    assert.equal(resultOf(hung, "slow")?.reason, "the executor hung or crashed during an attempt");
    assert.deepEqual(resultOf(hung, "uplink"), resultOf(initial, "uplink"));
    await cluster.waitFor("slow resumes", (status) => resultOf(status, "slow")?.state === "passing");

    await node.machine.runOrFail(["ip", "link", "set", "eth1", "down"]);
    const moved = await cluster.waitFor(
      "web moves",
      (status) => resultOf(status, "uplink")?.state === "failing" && activeNode(status, "web") === "lb1",
    );
    assert.equal(resultOf(moved, "uplink")?.reason, "the interface is down");
  });
});
