/** Two links per node, on two switches. One link fails in one or both directions. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import { LONG_TOKEN_MS } from "../../../lab/cluster/token.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import type { Lab } from "../../../lab/lab.js";
import { fenceCount } from "../../../lab/services/site.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { assertNoFencing } from "../support/safety-assertions.js";

/** Uses no resource that depends on an interface, so that only the cluster links are tested. */
function configuration(lab: Lab, names: readonly string[]): string {
  const power = { switch: lab.powerDirectory, pcmk_host_list: names.join(" ") };
  return stringify({
    rsc_defaults: { "resource-stickiness": 100 },
    resources: {
      power: { agent: "stonith:fence_lab", params: power },
      web: { agent: "ocf:quorate:process", params: { command: "sleep 1000" }, op: { monitor: { interval: "1s" } } },
    },
  });
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  let cluster: Cluster;
  let dc: LabNode;
  let others: readonly [LabNode, LabNode];

  async function settledState(): Promise<ClusterState> {
    return (await cluster.waitUntilSettled()).state;
  }

  async function failedLinks(node: LabNode): Promise<readonly string[]> {
    const links = (await node.state(60_000))?.links ?? [];
    return links.filter(({ up }) => !up).map(({ peer, link }) => `${link} to ${peer}`);
  }

  async function waitForFailedLinks(node: LabNode, expected: readonly string[]): Promise<void> {
    await eventually(`${node.name} shows ${expected.join(", ") || "no"} failed links`, async () => {
      assert.deepEqual(await failedLinks(node), expected);
    });
  }

  /** Writes attributes until `done`, and returns the longest time until all members had acknowledged one. */
  async function longestWrite(done: () => boolean): Promise<number> {
    const client = await dc.connect();
    let longest = 0;
    for (let value = 0; !done(); value++) {
      const began = monotonicMs();
      const set = { written: String(value) };
      const response = await client.request({ kind: "set-status-attributes", node: dc.name, set, remove: [] });
      assert.equal(response.kind, "done", JSON.stringify(response));
      longest = Math.max(longest, monotonicMs() - began);
    }
    client.close();
    return longest;
  }

  /** Injects a link fault during continuous writes, and asserts that the view and resources are unaffected. */
  async function assertUnaffected(
    context: TestContext,
    injectFault: () => Promise<void>,
    waitForDetection: () => Promise<void>,
  ): Promise<void> {
    const before = await cluster.waitUntilSettled();
    let done = false;
    const writes = longestWrite(() => done);
    await injectFault();
    await waitForDetection();
    done = true;
    context.diagnostic(`the longest write took ${Math.round(await writes)} ms (token ${LONG_TOKEN_MS} ms)`);
    const after = await cluster.waitUntilSettled();
    assert.deepEqual(after.state.view, before.state.view);
    assert.equal(activeNode(after, "web"), activeNode(before, "web"));
    assertNoFencing(after.state.status.fencing);
    assert.deepEqual(cluster.unexpectedExits, []);
  }

  test("set-up: a cluster with two links per node", async () => {
    cluster = await Cluster.start(lab(), { links: 2 });
    const names = cluster.nodes.map((node) => node.name);
    await cluster.waitFor("all are members", (model) => names.every((name) => isMember(model, name)));
    await cluster.load(configuration(lab(), names));
    const { dc: dcName } = await settledState();
    dc = cluster.node(dcName ?? "");
    const followers = cluster.nodes.filter((node) => node !== dc);
    others = [followers[0] as LabNode, followers[1] as LabNode];
    for (const node of cluster.nodes) await waitForFailedLinks(node, []);
    assert.match(await cluster.crm("corosync", "status", "ring"), /LINK ID 1 udp\n\taddr\t= 198\.18\.1\.\d+/);
  });

  test("link 0 of one node goes down and comes back", async (context) => {
    const victim = others[0];
    const cutLink = () => lab().network.unplug(victim.machine.port(0));
    await assertUnaffected(context, cutLink, () => waitForFailedLinks(dc, [`0 to ${victim.name}`]));
    const { stdout } = await dc.command("crm_mon", "-1");
    assert.match(
      stdout,
      new RegExp(`Failed Links:\n  \\* link 0 from ${dc.name} to ${victim.name} .*; link 1 is still up`),
    );
    await assertUnaffected(
      context,
      () => lab().network.heal(),
      () => waitForFailedLinks(dc, []),
    );
  });

  test("a switch silently drops the DC's packets to one node on one link", async (context) => {
    const [receiver] = others;
    const cutLink = () => lab().network.block(dc.machine.port(0), receiver.machine.port(0));
    await assertUnaffected(context, cutLink, async () => {
      await waitForFailedLinks(receiver, [`0 to ${dc.name}`]);
      await waitForFailedLinks(dc, [`0 to ${receiver.name}`]);
    });
    await assertUnaffected(
      context,
      () => lab().network.heal(),
      () => waitForFailedLinks(dc, []),
    );
  });

  test("link 1 of one node goes down and comes back", async (context) => {
    const victim = others[1];
    const cutLink = () => lab().network.unplug(victim.machine.port(1));
    await assertUnaffected(context, cutLink, () => waitForFailedLinks(dc, [`1 to ${victim.name}`]));
    await assertUnaffected(
      context,
      () => lab().network.heal(),
      () => waitForFailedLinks(dc, []),
    );
  });

  test("a node that starts while its first link is down joins over the second one", async () => {
    const victim = others[1];
    await victim.stopDaemon();
    await victim.machine.runOrFail(["ip", "address", "flush", "dev", "eth0"]);
    victim.startDaemon();
    const joined = await cluster.waitFor("the node has rejoined", (model) => isMember(model, victim.name));
    assertNoFencing(joined.state.status.fencing);
    await waitForFailedLinks(dc, [`0 to ${victim.name}`]);
    await victim.machine.runOrFail(["ip", "address", "add", `${victim.machine.address}/24`, "dev", "eth0"]);
    await waitForFailedLinks(dc, []);
    await cluster.waitUntilSettled();
  });

  test("a node's address changes at run time, and overrides its configuration file after a restart", async (context) => {
    const readdressed = others[0];
    const [first = "", oldAddress = ""] = readdressed.machine.addresses;
    const newAddress = "198.18.1.99";
    await readdressed.machine.runOrFail(["ip", "address", "delete", `${oldAddress}/24`, "dev", "eth1"]);
    await waitForFailedLinks(dc, [`1 to ${readdressed.name}`]);
    await readdressed.machine.runOrFail(["ip", "address", "add", `${newAddress}/24`, "dev", "eth1"]);
    const client = await dc.connect();
    const addresses = [first, newAddress];
    const edits = [{ kind: "node-addresses", node: readdressed.name, addresses }] as const;
    const response = await client.request({ kind: "change-membership", edits, force: false, comment: "link 1 moves" });
    assert.equal(response.kind, "done", JSON.stringify(response));
    client.close();
    await waitForFailedLinks(dc, []);
    assert.equal(
      (await dc.state(60_000))?.links.find(({ peer, link }) => peer === readdressed.name && link === 1)?.address,
      newAddress,
    );

    await readdressed.stopDaemon();
    readdressed.startDaemon();
    const { state } = await cluster.waitFor(`${readdressed.name} is back`, (model) =>
      isMember(model, readdressed.name),
    );
    assertNoFencing(state.status.fencing);
    // With link 0 down, the node stays a member only if the new address on link 1 works.
    const cutLink = () => lab().network.unplug(readdressed.machine.port(0));
    await assertUnaffected(context, cutLink, () => waitForFailedLinks(dc, [`0 to ${readdressed.name}`]));
    await lab().network.heal();
    await waitForFailedLinks(dc, []);
    for (const node of cluster.nodes) await waitForFailedLinks(node, []);
    assert.match((await readdressed.command("crm", "corosync", "status", "ring")).stdout, /addr\t= 198\.18\.1\.99/);
  });

  test("a node that loses both links is fenced", async () => {
    const victim = others[1];
    assertNoFencing((await settledState()).status.fencing);
    await lab().network.unplug(victim.machine.port(0));
    await lab().network.unplug(victim.machine.port(1));
    await cluster.waitFor(`${victim.name} is fenced`, (model) => fenceCount(model, victim.name) === 1);
    assert.deepEqual(dc.unexpectedExits, []);
    await lab().network.heal();
    await cluster.waitUntilSettled();
  });
});
