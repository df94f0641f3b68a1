// Tags: nightly, long
/**
 * Follows docs/runbooks/upgrade.md under load, to a version with a new feature level and back. The tests of a layout
 * build on each other.
 *
 * The runbook leaves the turn of the witness open, so it is upgraded before and after the nodes, and goes back before
 * and after them.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, type TestContext, test } from "node:test";
import { PROJECT } from "../../../lab/common/project.js";
import type { Lab } from "../../../lab/lab.js";
import type { AddressWatch } from "../../../lab/measure/address-watch.js";
import { type LoadResult, startLoad } from "../../../lab/measure/load.js";
import { buildNextVersion, NEXT_LEVEL, NEXT_VERSION } from "../../compatibility/next-version.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { type Layout, type Node, PROXY_CONFIG, PROXY_FILE, UpgradedCluster } from "./upgraded-cluster.js";

const LAYOUTS: readonly Layout[] = [
  { title: "three nodes", name: "trio", size: 3, hasWitness: false, mode: "leases" },
  { title: "a pair in availability mode", name: "pair", size: 2, hasWitness: false, mode: "availability" },
  { title: "two nodes and a witness", name: "duo", size: 2, hasWitness: true, mode: "leases" },
];
const USE_FEATURE = ["configure", "property", "change-ticket=CHG-1"];
/** Generous, for a loaded machine. */
const REQUEST_TIMEOUT_MS = 8000;

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const next = mkdtempSync(join(tmpdir(), "quorate-next-"));
  after(() => rmSync(next, { recursive: true }));

  test("the next version builds", () => buildNextVersion(next));
  for (const layout of LAYOUTS) describe(layout.title, () => testUpgrade(lab, layout, next));
});

/** Defines the tests of one layout. `next` is the root of the next version. */
function testUpgrade(lab: () => Lab, layout: Layout, next: string): void {
  let cluster: UpgradedCluster;
  /** A standby. It is the first to be upgraded, and the first to go back. */
  let first: Node;
  /** The DC at the start, which is upgraded last. */
  let last: Node;
  let loads: readonly (() => Promise<LoadResult>)[];
  let watch: AddressWatch;
  let changes = 0;

  after(() => cluster?.powerOff());

  /** Defines a test. Its title names the layout, because the report of a failure omits the suite. */
  function step(title: string, body: (context: TestContext) => Promise<void>): void {
    test(`${layout.title}: ${title}`, body);
  }

  async function install(node: Node, version: string): Promise<void> {
    const proxies = node.listProxyPids();
    await node.install(version);
    await cluster.waitUntilHealthy(node);
    assert.deepEqual(node.listProxyPids(), proxies, "HAProxy was neither restarted nor reloaded");
  }

  function testWitnessInstallation(title: string, version: string): void {
    if (!layout.hasWitness) return;
    step(title, async () => {
      assert.ok(cluster.witness);
      await cluster.witness.install(version);
      await cluster.waitUntilHealthy(first);
    });
  }

  async function assertChangeReachesAll(from: Node): Promise<void> {
    const rack = `rack-${++changes}`;
    await from.crm("node", "attribute", first.name, "set", "rack", rack);
    for (const node of cluster.nodes) assert.ok(node.read("var/lib/quorate/history").includes(`"${rack}"`), node.name);
  }

  async function assertFeatureIsRefused(from: Node, outdated: Node): Promise<void> {
    const advice = new RegExp(`feature level ${NEXT_LEVEL}.*upgrade Quorate on .*${outdated.name}`);
    await assert.rejects(from.crm(...USE_FEATURE), advice);
    assert.match((await from.run("agent/crm_attribute", "-n", "change-ticket", "-v", "CHG-1")).stderr, advice);
  }

  async function assertDowngradeIsRefused(node: Node): Promise<void> {
    const daemon = node.read("var/lib/quorate/lock");
    await assert.rejects(node.install(PROJECT), /newer version of Quorate/);
    node.installed = next;
    assert.equal(node.read("var/lib/quorate/lock"), daemon);
    await cluster.waitUntilHealthy(node);
  }

  step("this version becomes a load balancer", async () => {
    const client = await lab().startClient(`${layout.name}-client`);
    cluster = await UpgradedCluster.start(lab(), layout, client);
    const { nodes, address } = cluster;
    last = await cluster.findDc(nodes[0]);
    // In a pair, the only standby could be the DC.
    if (cluster.listStandbys().includes(last)) await last.crm("--wait", "resource", "move", "lb", last.name);
    await cluster.waitUntilHealthy(last);
    first = cluster.listStandbys()[0] ?? assert.fail("no standby");
    const machines = nodes.map(({ machine }) => machine);
    watch = lab().watchAddress(address, machines);
    loads = [0, 4].map((keepAlive) =>
      startLoad({ machine: client, host: address, port: 80, rate: 25, keepAlive, timeoutMs: REQUEST_TIMEOUT_MS }),
    );
  });

  step("the health check passes, and a backup is taken", async () => {
    await first.crm("cluster", "health");
    await first.crm("cluster", "backup", "/var/lib/web.backup");
  });

  testWitnessInstallation("the witness is upgraded before the nodes", next);

  step("under an old DC, both versions make changes, but the new feature is refused", async () => {
    await install(first, next);
    assert.equal((await cluster.findDc(first)).installed, PROJECT);
    assert.ok((await last.run("crm.js", "cluster", "health")).stdout.includes(`runs ${NEXT_VERSION} but`));
    for (const from of cluster.nodes) await assertChangeReachesAll(from);
    await assertFeatureIsRefused(first, last);
  });

  step("the other nodes are upgraded", async () => {
    for (const node of [...cluster.listStandbys().filter((each) => each !== first), last]) await install(node, next);
    assert.ok((await last.run("crm.js", "cluster", "health")).stdout.includes(`${NEXT_VERSION} everywhere`));
    await assertChangeReachesAll(last);
  });

  testWitnessInstallation("the witness goes back before the nodes", PROJECT);

  step("one node goes back; under a new DC, both versions make changes, but the new feature is refused", async () => {
    await install(first, PROJECT);
    const dc = await cluster.findDc(first);
    assert.equal(dc.installed, next);
    for (const from of [dc, first]) {
      await assertChangeReachesAll(from);
      await assertFeatureIsRefused(from, first);
    }
  });

  step("a file and a new key are rolled out to both versions", async () => {
    await first.crm("file", "add", PROXY_FILE, "--resource", "lb-proxy");
    const content = `${PROXY_CONFIG}# edited\n`;
    writeFileSync(join(first.machine.disk, PROXY_FILE), content);
    await first.crm("file", "push", PROXY_FILE);
    for (const node of cluster.nodes) assert.equal(node.read(PROXY_FILE), content);
    await first.crm("cluster", "rotate-key");
  });

  step("the new feature is refused while the old node is offline", async () => {
    const dc = await cluster.findDc(first);
    await first.crm("cluster", "stop");
    await assertFeatureIsRefused(dc, first);
    first.installed = next;
    await first.crm("cluster", "start");
    await cluster.waitUntilHealthy(first);
  });

  testWitnessInstallation("the witness is upgraded after the nodes", next);

  step("once the new option is set, a downgrade is refused and leaves the daemon running", async () => {
    await first.crm(...USE_FEATURE);
    await assertDowngradeIsRefused(last);
  });

  step("every node stores the new field, and a downgrade is still refused", async () => {
    await assertChangeReachesAll(last);
    for (const node of cluster.nodes) assert.match(node.read("var/lib/quorate/history"), /"ticket":"CHG-1"/);
    await assertDowngradeIsRefused(last);
  });

  step("after the option is removed, all nodes go back", async () => {
    assert.equal((await first.run("agent/crm_attribute", "--name", "change-ticket", "--delete")).code, 0);
    for (const node of [...cluster.listStandbys(), last]) {
      await install(node, PROJECT);
      await assertChangeReachesAll(node);
    }
  });

  testWitnessInstallation("the witness goes back after the nodes", PROJECT);

  step("no request has failed, and the address has stayed on one node", async (context) => {
    watch.stop();
    const results = await Promise.all(loads.map((stop) => stop()));
    context.diagnostic(JSON.stringify(results));
    for (const result of results) assert.ok(result.sent > 0 && result.failed === 0, JSON.stringify(results));
    assert.deepEqual(
      watch.holderChanges.map(({ holder }) => holder),
      [last.name],
    );
  });
}
