/** Tests the durable state of real daemons after loss, corruption, and a power cut of all nodes. */
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { Cluster } from "../../../lab/cluster/cluster.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import { assertSafety } from "../../../lab/common/safety.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const TIMEOUT_MS = 60_000;

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("all nodes have the same history after a lost disk, a corrupt file and a power cut", async () => {
    const cluster = await Cluster.start(lab());
    await cluster.load("properties:\n  stonith-enabled: false\n");
    const [first, , third] = cluster.nodes as [LabNode, LabNode, LabNode];
    const setDeadtime = (deadtime: string) => cluster.crm("configure", "property", `dc-deadtime=${deadtime}`);
    const history = async (node: LabNode) => (await node.command("crm", "configure", "history")).stdout;
    const waitForSameHistory = () =>
      eventually(
        "the same history on all nodes",
        async () => assert.equal(new Set(await Promise.all(cluster.nodes.map(history))).size, 1),
        TIMEOUT_MS,
      );
    const restartAfter = async (damage: (state: string) => void) => {
      await third.stopDaemon();
      damage(join(dirname(third.configFile), "state"));
      await setDeadtime(`${++deadtimeSeconds}s`);
      third.startDaemon();
      await cluster.waitUntilSettled(TIMEOUT_MS);
      await waitForSameHistory();
    };
    let deadtimeSeconds = 60;
    await setDeadtime("60s");
    await cluster.waitUntilSettled(TIMEOUT_MS);

    await restartAfter((state) => rmSync(state, { recursive: true }));
    assert.equal((await history(third)).trim().split("\n").length, 1 + 3);

    await restartAfter((state) => flipBit(join(state, "history")));
    assert.match(readFileSync(third.logFile, "utf8"), /history is damaged at byte \d+/);
    assert.match(readFileSync(third.logFile, "utf8"), /"event":"node\.storage-recovered"/);

    await Promise.all(cluster.nodes.map((node) => node.machine.cutPower()));
    await Promise.all(cluster.nodes.map((node) => node.machine.powerOn()));
    await cluster.waitUntilSettled(TIMEOUT_MS);
    await waitForSameHistory();
    const { code, stdout, stderr } = await first.command("crm", "configure", "history");
    assert.equal(code, 0, stderr);
    assertSafety("an acknowledged change survives", () => assert.match(stdout, /dc-deadtime=62s \(current\)/));
    assert.deepEqual(cluster.unexpectedExits, []);
  });
});

function flipBit(path: string): void {
  const bytes = readFileSync(path);
  const middle = Math.floor(bytes.length / 2);
  bytes[middle] = (bytes[middle] as number) ^ 1;
  writeFileSync(path, bytes);
}
