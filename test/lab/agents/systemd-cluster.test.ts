/** Recovery and failover of a systemd resource, against a fake systemd. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { stringify } from "yaml";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { busSkipReason } from "../../unit/agents/systemd/message-bus.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const SYSTEMD = fileURLToPath(new URL("../support/systemd-machine.js", import.meta.url));

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });

  test("a failed unit is restarted at once, and fails over when its node dies", {
    skip: busSkipReason,
  }, async () => {
    const cluster = await Cluster.start(lab(), { size: 3 });
    const names = cluster.nodes.map((node) => node.name);
    await Promise.all(cluster.nodes.map(({ machine }) => startSystemd(machine)));
    await assert.rejects(
      cluster.load(configuration(lab().powerDirectory, names, "systemd:other")),
      /not installed on this node.*systemd:other/,
    );
    await cluster.load(configuration(lab().powerDirectory, names, "systemd:web"));
    const first = await waitForUnit(undefined);
    const { machine } = cluster.node(first);
    assert.ok(existsSync(machine.pathInside("/run/systemd/system/web.service.d/~quorate-restart.conf")));

    const pid = unitPid(machine);
    process.kill(pid ?? 0, "SIGKILL");
    // The monitor interval is an hour, so the cluster must have reacted to systemd's notification.
    await eventually("the unit has a new process", () => assert.ok(![undefined, pid].includes(unitPid(machine))));
    // Only a status that is read after the restart is sure to contain the failure.
    const restarted = await cluster.waitFor(
      "the unit is running again",
      (status) => activeNode(status, "web") === first,
    );
    const exitReasons = Object.values(restarted.state.status.nodes[first]?.operations ?? {}).map(
      (each) => each.exitReason,
    );
    assert.ok(exitReasons.includes("web.service is failed (signal)"), JSON.stringify(exitReasons));

    await machine.cutPower();
    const second = await waitForUnit(first);
    await cluster.crm("resource", "stop", "web");
    const secondMachine = cluster.node(second).machine;
    await eventually("the unit is stopped and its drop-in is removed", () => {
      assert.equal(unitPid(secondMachine), undefined);
      assert.ok(!existsSync(secondMachine.pathInside("/run/systemd/system/web.service.d")));
    });
    assert.deepEqual(cluster.unexpectedExits, []);

    async function waitForUnit(excludedNode: string | undefined): Promise<string> {
      const status = await cluster.waitFor(
        "the unit is running",
        (each) => ![undefined, excludedNode].includes(activeNode(each, "web")),
      );
      return activeNode(status, "web") ?? "";
    }
  });
});

async function startSystemd(machine: Machine): Promise<void> {
  const { stdout } = machine.spawn([process.execPath, SYSTEMD], ["ignore", "pipe", "inherit"]);
  if (stdout) await once(stdout, "data");
}

/** Returns the pid of the unit's `sleep` process, ignoring the `sleep` that the machine's init runs. */
function unitPid(machine: Machine): number | undefined {
  return machine.processes().find(({ name, parentPid }) => name === "sleep" && parentPid !== machine.initPid)?.pid;
}

function configuration(powerDirectory: string, names: readonly string[], agent: string): string {
  return stringify({
    resources: {
      power: { agent: "stonith:fence_lab", params: { switch: powerDirectory, pcmk_host_list: names.join(" ") } },
      web: { agent, op: { monitor: { interval: "1h", timeout: "20s" } } },
    },
  });
}
