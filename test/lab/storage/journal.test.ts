/** The journal of real daemons is identical on every node, both over the socket and on disk, and records stalls. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { stringify } from "yaml";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import { LONG_TOKEN_MS } from "../../../lab/cluster/token.js";
import { fenceCount, siteConfiguration } from "../../../lab/services/site.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

interface Entry {
  readonly id: string;
  readonly kind: string;
  readonly where: string;
  readonly cause: string | null;
  readonly [field: string]: unknown;
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  let cluster: Cluster;

  async function readOverSocket(node: LabNode): Promise<readonly Entry[]> {
    const { code, stdout, stderr } = await node.command("crm", "history", "log", "--from=1h", "--output-as=json");
    assert.equal(code, 0, stderr);
    return JSON.parse(stdout).entries;
  }

  /** Returns the lines without checksums. Sorted, because a node that was down appends missed entries later. */
  function readFromDisk(node: LabNode): readonly string[] {
    const content = readFileSync(join(node.machine.disk, "state", "journal"), "utf8");
    return [...new Set(content.trimEnd().split("\n"))].map((line) => line.slice(line.indexOf(" ") + 1)).sort();
  }

  /** Returns the entries once all nodes have the same, and they pass `assertComplete`. */
  function waitForIdenticalJournals(assertComplete?: (entries: readonly Entry[]) => void): Promise<readonly Entry[]> {
    // One block covers both, because a stall can add an entry at any time.
    return eventually("all nodes have the same journal, also on disk", async () => {
      const [entries = [], ...otherJournals] = await Promise.all(cluster.nodes.map(readOverSocket));
      for (const journal of otherJournals) assert.deepEqual(journal, entries);
      const [lines = [], ...otherFiles] = cluster.nodes.map(readFromDisk);
      assert.equal(lines.length, entries.length);
      for (const file of otherFiles) assert.deepEqual(file, lines);
      assertComplete?.(entries);
      return entries;
    });
  }

  test("a stall of 1.5 token timeouts is reported on all nodes, with its length and a suggested token", async () => {
    cluster = await Cluster.start(lab());
    await cluster.load(stringify({ properties: { "stonith-enabled": false } }));
    const { state } = await cluster.waitUntilSettled();
    const victim = cluster.nodes.find((node) => node.name !== state.dc);
    assert.ok(victim);
    victim.signalDaemon("SIGSTOP");
    await delay(1.5 * LONG_TOKEN_MS);
    victim.signalDaemon("SIGCONT");
    await cluster.waitUntilSettled();

    await waitForIdenticalJournals((entries) => {
      // A busy machine adds shorter stalls.
      const [stall] = entries
        .filter(({ kind, where }) => kind === "stall" && where === victim.name)
        .sort((a, b) => Number(b.lateMs) - Number(a.lateMs));
      assert.ok(stall);
      const { lateMs, suggestedTokenMs } = stall;
      assert.ok(typeof lateMs === "number" && lateMs >= LONG_TOKEN_MS, JSON.stringify(stall));
      assert.ok(typeof suggestedTokenMs === "number" && suggestedTokenMs >= 5 * lateMs);
    });
    const warning = new RegExp(
      `${victim.name} stalled for \\d+ ms .*: consider raising the token timeout from ${LONG_TOKEN_MS} ms`,
    );
    for (const node of cluster.nodes) {
      await eventually(`${node.name} warns`, async () =>
        assert.match((await node.command("crm_mon", "-1")).stdout, warning),
      );
    }
  });

  test("every node reports the same cause, actions and outcome of a failover", async () => {
    const names = cluster.nodes.map((node) => node.name);
    await cluster.load(siteConfiguration(lab(), names));
    const victim = await cluster.waitUntilActive("web");
    await cluster.node(victim).machine.cutPower();
    await cluster.waitFor("the node is fenced and web has moved", (model) => {
      return fenceCount(model, victim) === 1 && ![undefined, victim].includes(activeNode(model, "web"));
    });
    await cluster.waitUntilSettled();

    await waitForIdenticalJournals((entries) => {
      const lossEntry = entries.findLast(
        ({ kind, lost: nodes }) => kind === "view" && (nodes as string[]).includes(victim),
      );
      const transitionEntry = entries.find(({ kind, cause }) => kind === "decided" && cause === lossEntry?.id);
      assert.ok(transitionEntry, "the transition names the view that caused it");
      const causedKinds = entries.filter(({ cause }) => cause === transitionEntry.id).map(({ kind }) => kind);
      for (const kind of ["ordered", "fencing", "operation", "transition-ended"])
        assert.ok(causedKinds.includes(kind), kind);
    });
    for (const node of cluster.nodes) {
      const { stdout } = await node.command("crm", "history", "resource", "web", "--detail");
      assert.match(stdout, new RegExp(`move web from ${victim} to .*because`), node.name);
    }
  });

  test("the journal survives a restart of all nodes", async () => {
    const before = await waitForIdenticalJournals();
    for (const { machine } of cluster.nodes) await machine.cutPower();
    for (const { machine } of cluster.nodes) await machine.powerOn();
    await cluster.waitUntilSettled();
    const after = await waitForIdenticalJournals((entries) => assert.ok(entries.length > before.length));
    // The entry of a stall can arrive after the first read, and still precede others.
    const oldIds = before.map(({ id }) => id);
    const keptIds = after.map(({ id }) => id).filter((id) => oldIds.includes(id));
    assert.deepEqual(keptIds, oldIds);
  });

  test("no daemon exited unexpectedly", () => {
    assert.deepEqual(cluster.unexpectedExits, []);
    assert.deepEqual(lab().errors, []);
  });
});
