// Tags: nightly, long
/**
 * Follows docs/runbooks/upgrade.md under load, to a version with a new feature level and back. The tests build on each
 * other. To install a version is to run its `crm cluster restart`, as the package does; test/release covers the package.
 */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import type { CommandResult } from "../../../lab/common/command.js";
import { PROJECT } from "../../../lab/common/project.js";
import { type LoadResult, startLoad } from "../../../lab/measure/load.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateDirectories } from "../../../lab/namespaces/private-mounts.js";
import { HAPROXY_CONFIG } from "../../../lab/services/proxied-site.js";
import { buildNextVersion, NEXT_LEVEL, NEXT_VERSION } from "../../compatibility/next-version.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const ADDRESS = "198.18.0.100";
const PROXY_FILE = "/etc/haproxy/haproxy.cfg";
const USE_FEATURE = ["configure", "property", "change-ticket=CHG-1"];
/** Generous, for a loaded machine. */
const REQUEST_TIMEOUT_MS = 8000;

/** A node whose commands come from the installed version. The lab's own client could not decode the new field. */
class Node {
  /** The root of the installed version. */
  installed = PROJECT;

  constructor(readonly machine: Machine) {}

  run(program: string, ...args: readonly string[]): Promise<CommandResult> {
    return this.machine.run([join(this.installed, "bin", program), ...args], { timeoutMs: 180_000 });
  }

  async crm(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run("crm.js", "--yes", ...args);
    assert.equal(code, 0, `crm ${args.join(" ")} on ${this.machine.name}: ${stdout}${stderr}`);
    return stdout;
  }

  async install(version: string): Promise<void> {
    this.installed = version;
    await this.crm("cluster", "restart");
  }

  read(path: string): string {
    return readFileSync(join(this.machine.disk, path), "utf8");
  }
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const next = mkdtempSync(join(tmpdir(), "quorate-next-"));
  after(() => rmSync(next, { recursive: true }));
  let nodes: readonly Node[];
  /** The nodes in the order of their upgrade. `last` is the DC until then. */
  let first: Node;
  let second: Node;
  let last: Node;
  /** The standby that goes back first. */
  let old: Node;
  let loads: readonly (() => Promise<LoadResult>)[];
  let changes = 0;

  const waitUntilHealthy = (node: Node) =>
    eventually("the cluster is healthy", async () =>
      assert.match((await node.run("crm_mon.js", "-s")).stdout, /^CLUSTER OK/),
    );

  async function findDc(asked: Node): Promise<Node> {
    const { stdout } = await asked.run("agent/crmadmin", "--dc_lookup");
    return nodes.find(({ machine }) => stdout.includes(machine.name)) ?? assert.fail(`no DC: ${stdout}`);
  }

  async function findHolders(): Promise<string[]> {
    const outputs = await Promise.all(nodes.map(({ machine }) => machine.runOrFail(["ip", "address"])));
    return nodes.filter((_, index) => outputs[index]?.includes(`${ADDRESS}/`)).map(({ machine }) => machine.name);
  }

  async function installWithoutMove(node: Node, version: string): Promise<void> {
    const holders = await findHolders();
    await node.install(version);
    await waitUntilHealthy(node);
    assert.deepEqual(await findHolders(), holders);
  }

  async function assertChangeReachesAll(from: Node): Promise<void> {
    const rack = `rack-${++changes}`;
    await from.crm("node", "attribute", "lb1", "set", "rack", rack);
    for (const node of nodes) assert.ok(node.read("var/lib/quorate/history").includes(`"${rack}"`), node.machine.name);
  }

  async function assertFeatureIsRefused(from: Node, outdated: Node): Promise<void> {
    const advice = new RegExp(`feature level ${NEXT_LEVEL}.*upgrade Quorate on .*${outdated.machine.name}`);
    await assert.rejects(from.crm(...USE_FEATURE), advice);
    assert.match((await from.run("agent/crm_attribute", "-n", "change-ticket", "-v", "CHG-1")).stderr, advice);
  }

  async function assertDowngradeIsRefused(node: Node): Promise<void> {
    const daemon = node.read("var/lib/quorate/lock");
    await assert.rejects(node.install(PROJECT), /newer version of Quorate/);
    node.installed = next;
    assert.equal(node.read("var/lib/quorate/lock"), daemon);
    await waitUntilHealthy(node);
  }

  test("the next version builds", () => buildNextVersion(next));

  test("three nodes of this version become a load balancer", async () => {
    const machines = ["lb1", "lb2", "lb3"].map((name) => lab().addMachine(name, "node"));
    const settings = {
      cluster: "web",
      token: LONG_TOKEN,
      nodes: machines.map(({ name, address }, index) => ({ name, id: index + 1, address })),
    };
    for (const machine of machines) {
      machine.boot = () => mountPrivateDirectories(machine, lab());
      await machine.powerOn();
      writeFileSync(join(machine.disk, "etc/quorate/key"), "ab".repeat(32), { mode: 0o600 });
      writeFileSync(join(machine.disk, "etc/quorate/quorate.yaml"), JSON.stringify(settings));
      writeFileSync(join(machine.disk, PROXY_FILE), HAPROXY_CONFIG);
    }
    nodes = machines.map((machine) => new Node(machine));
    await Promise.all(nodes.map((node) => node.crm("cluster", "start")));
    const [lb1] = nodes as [Node];
    await eventually("all nodes are members", async () =>
      assert.match((await lb1.run("agent/crm_node", "--partition")).stdout, /lb1 lb2 lb3/),
    );
    await lb1.crm("setup", "load-balancer", "--vip", ADDRESS, "--proxy", "haproxy");
    await waitUntilHealthy(lb1);
    last = await findDc(lb1);
    [first, second] = nodes.filter((node) => node !== last) as [Node, Node];
    const machine = await lab().startClient("client");
    loads = [0, 4].map((keepAlive) =>
      startLoad({ machine, host: ADDRESS, port: 80, rate: 25, keepAlive, timeoutMs: REQUEST_TIMEOUT_MS }),
    );
  });

  test("under an old DC, both versions make changes, but the new feature is refused", async () => {
    await installWithoutMove(first, next);
    assert.equal((await findDc(first)).installed, PROJECT);
    assert.ok((await last.run("crm.js", "cluster", "health")).stdout.includes(`runs ${NEXT_VERSION} but`));
    for (const from of [first, second]) await assertChangeReachesAll(from);
    await assertFeatureIsRefused(first, last);
  });

  test("all nodes are upgraded, and one goes back before the feature is used", async () => {
    for (const node of [second, last]) await installWithoutMove(node, next);
    assert.ok((await last.run("crm.js", "cluster", "health")).stdout.includes(`${NEXT_VERSION} everywhere`));
    await assertChangeReachesAll(last);
    const dc = await findDc(first);
    const holders = await findHolders();
    old = nodes.find((node) => node !== dc && !holders.includes(node.machine.name)) ?? assert.fail("no standby");
    await installWithoutMove(old, PROJECT);
  });

  test("under a new DC, both versions make changes, but the new feature is refused", async () => {
    const dc = await findDc(first);
    assert.equal(dc.installed, next);
    for (const from of [dc, old]) {
      await assertChangeReachesAll(from);
      await assertFeatureIsRefused(from, old);
    }
  });

  test("a file and a new key are rolled out to both versions", async () => {
    await old.crm("file", "add", PROXY_FILE, "--resource", "lb-proxy");
    const content = `${HAPROXY_CONFIG}# edited\n`;
    writeFileSync(join(old.machine.disk, PROXY_FILE), content);
    await old.crm("file", "push", PROXY_FILE);
    for (const node of nodes) assert.equal(node.read(PROXY_FILE), content);
    await old.crm("cluster", "rotate-key");
  });

  test("the new feature is refused while the old node is offline", async () => {
    const dc = await findDc(first);
    await old.crm("cluster", "stop");
    await assertFeatureIsRefused(dc, old);
    old.installed = next;
    await old.crm("cluster", "start");
    await waitUntilHealthy(old);
  });

  test("once the new option is set, a downgrade is refused and leaves the daemon running", async () => {
    await first.crm(...USE_FEATURE);
    await assertDowngradeIsRefused(second);
  });

  test("every node stores the new field, and a downgrade is still refused", async () => {
    await assertChangeReachesAll(second);
    for (const node of nodes) assert.match(node.read("var/lib/quorate/history"), /"ticket":"CHG-1"/);
    await assertDowngradeIsRefused(second);
  });

  test("after the option is removed, all nodes go back", async () => {
    assert.equal((await first.run("agent/crm_attribute", "--name", "change-ticket", "--delete")).code, 0);
    for (const node of nodes) {
      await installWithoutMove(node, PROJECT);
      await assertChangeReachesAll(node);
    }
  });

  test("no request has failed", async (context) => {
    const results = await Promise.all(loads.map((stop) => stop()));
    context.diagnostic(JSON.stringify(results));
    for (const result of results) assert.ok(result.sent > 0 && result.failed === 0, JSON.stringify(results));
  });
});
