// Tags: nightly, long
/**
 * Injects failures during planned moves of an address. Afterwards the site must be served, the address must never have
 * been on two nodes, and no handover rules or addresses may remain.
 *
 * Failing or hanging programs are mocked by scripts that come earlier in the agents' PATH on one machine.
 */
import assert from "node:assert/strict";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import type { AddressWatch } from "../../../lab/measure/address-watch.js";
import { HeldConnections } from "../../../lab/measure/held-connections.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { signalProcess } from "../../../lab/namespaces/processes.js";
import { proxiedSite } from "../../../lab/services/proxied-site.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import type { StatusModel } from "../../../src/status/model.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const CONNECTION_COUNT = 4;
const MOCK_DIRECTORY = "/usr/local/sbin";
const NFT = "/usr/sbin/nft";

interface Move {
  readonly source: LabNode;
  readonly target: LabNode;
  /** Connections that were opened on the source. */
  readonly held: HeldConnections;
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  const skip = missing("haproxy") || missing(NFT);
  let cluster: Cluster;
  let client: Machine;
  let watch: AddressWatch;

  const setDrainTimeout = (seconds: number) =>
    cluster.crm("resource", "param", "vip", "set", "drain_timeout", `${seconds}`);
  // Polls, because journal entries reach the members in batches, later than the status does.
  const waitForJournalEntry = (entry: RegExp) =>
    eventually(`the journal has ${entry}`, async () => assert.match(await cluster.crm("history", "log"), entry));
  const waitUntilAllClosed = ({ closedConnections }: HeldConnections) =>
    eventually("all connections have ended", () => assert.equal(closedConnections.length, CONNECTION_COUNT));

  async function moveTo({ name }: LabNode): Promise<void> {
    await cluster.crm("resource", "move", "vip", name);
    await cluster.waitFor(`the address is on ${name}`, (model) => activeNode(model, "vip") === name);
  }

  /** Applies the fault and waits until a new daemon on that node has joined. */
  async function failAndRejoin(node: LabNode, injectFault: (node: LabNode) => unknown): Promise<void> {
    const incarnation = ({ state }: StatusModel) =>
      state.view?.members.find((each) => each.node === node.name)?.incarnation ?? 0;
    const before = incarnation(await cluster.waitFor(`${node.name} is a member`, (model) => incarnation(model) > 0));
    await injectFault(node);
    await cluster.waitFor(`${node.name} is back`, (model) => incarnation(model) > before);
    await cluster.waitUntilSettled();
  }

  function testMove(name: string, run: (move: Move) => Promise<void>): void {
    test(name, { skip }, async () => {
      await cluster.crm("resource", "cleanup");
      const source = cluster.node(await cluster.waitUntilActive("vip"));
      const target = cluster.nodes.find((node) => node !== source);
      assert.ok(target);
      const held = await HeldConnections.open(client, CONNECTION_COUNT, 80, [SITE_ADDRESS]);
      await run({ source, target, held }).finally(() => held.close());
      await cluster.waitFor("the address is active", (model) => activeNode(model, "vip") !== undefined);
      await client.runOrFail(["ip", "neigh", "flush", "dev", "eth0"]);
      assert.equal(await client.runOrFail(["curl", "-sS", "-m", "30", SITE_ADDRESS]), "here");
      for (const { machine } of cluster.nodes) {
        await eventually(`no handover state remains on ${machine.name}`, async () => assert.ok(await isClean(machine)));
      }
      assert.deepEqual(watch.conflicts.splice(0), []);
    });
  }

  test("set-up: three nodes with a proxy each", { skip }, async () => {
    cluster = await Cluster.start(lab(), { size: 3, restartMs: 200 });
    client = await lab().startClient("client");
    const machines = cluster.nodes.map((node) => node.machine);
    const names = machines.map((machine) => machine.name);
    watch = lab().watchAddress(SITE_ADDRESS, machines);
    await cluster.load(proxiedSite(lab(), names, SITE_ADDRESS));
    await setDrainTimeout(1);
  });

  testMove("connections that remain after drain_timeout are closed", async ({ target, held }) => {
    await moveTo(target);
    await waitUntilAllClosed(held);
  });

  testMove(
    "without nft the address moves without handover, and the journal says why",
    async ({ source, target, held }) => {
      await source.machine.runOrFail(["mount", "--bind", "/dev/null", NFT]);
      await moveTo(target);
      await source.machine.runOrFail(["umount", NFT]);
      await waitForJournalEntry(/migrate_to vip .*moved without connection handover.*install the package nftables/);
      await waitUntilAllClosed(held);
    },
  );

  testMove(
    "if the target cannot load its forwarding rules, the address moves without handover",
    async ({ target, held }) => {
      const removeMock = await mock(target.machine, "nft", "echo 'Error: Could not process rule' >&2; exit 1");
      await moveTo(target);
      removeMock();
      await waitForJournalEntry(/migrate_from vip .*moved without connection handover.*Could not process rule/);
      await waitUntilAllClosed(held);
    },
  );

  testMove(
    "if the old holder's firewall drops forwarded packets, it resets the connections",
    async ({ source, target, held }) => {
      const targetMac = (await target.machine.runOrFail(["ip", "-brief", "link", "show", "eth0"])).split(/\s+/)[2];
      const filter = `ether saddr ${targetMac} ip daddr ${SITE_ADDRESS} drop`;
      await source.machine.runOrFail([
        "nft",
        `table ip filter { chain in { type filter hook input priority 0; ${filter}; }; }`,
      ]);
      await setDrainTimeout(300);
      await moveTo(target);
      await waitUntilAllClosed(held);
      await waitForJournalEntry(/vip moved without connection handover.*do not arrive on the old holder/);
      await source.machine.runOrFail(["nft", "flush ruleset"]);
      await setDrainTimeout(1);
    },
  );

  for (const side of ["source", "target"] as const) {
    for (const [faultName, injectFault] of Object.entries({
      "loses its power": cutPower,
      "loses its daemon": killDaemon,
    })) {
      testMove(`the ${side} ${faultName} midway`, async (move) => {
        const { machine } = move[side];
        const removeMock = await mock(machine, "nft", `${NFT} "$@"; touch ${MOCK_DIRECTORY}/reached; exec sleep 60`);
        const command = move.source.command("crm", "resource", "move", "vip", move.target.name);
        await eventually("its rules are loaded", () =>
          assert.ok(existsSync(machine.pathInside(`${MOCK_DIRECTORY}/reached`))),
        );
        removeMock();
        await failAndRejoin(move[side], injectFault);
        await command;
      });
    }
  }

  testMove("the daemon replaces a drain process that has died on the old holder", async ({ source, target }) => {
    const drainers = () => source.machine.processes().filter(({ command }) => /vip-drain/.test(command));
    await setDrainTimeout(300);
    await moveTo(target);
    await cluster.waitUntilSettled();
    await eventually(`${source.name} drains`, () => assert.ok(drainers().length > 0));
    const killed = drainers().map(({ pid }) => pid);
    for (const pid of killed) signalProcess(pid, "SIGKILL");
    await eventually(`${source.name} drains again`, () =>
      assert.ok(drainers().some(({ pid }) => !killed.includes(pid))),
    );
  });

  testMove("connections survive a crash of the daemons and drain processes on both nodes", async (move) => {
    const waitForConnectionCount = () =>
      cluster.waitFor("the old holder reports its connection count", ({ state }) => {
        return state.status.nodes[move.source.name]?.attributes["held-connections.vip"] === String(CONNECTION_COUNT);
      });
    // Peers wait two token timeouts for a killed daemon. Fencing after a slow restart would end the connections.
    await cluster.crm("cluster", "timing", "10s");
    await setDrainTimeout(300);
    await moveTo(move.target);
    await waitForConnectionCount();
    for (const node of [move.source, move.target]) {
      const drainers = () => node.machine.processes().filter(({ command }) => /vip-drain/.test(command));
      await eventually(`${node.name} drains`, () => assert.ok(drainers().length > 0));
      for (const { pid } of drainers()) signalProcess(pid, "SIGKILL");
      await failAndRejoin(node, killDaemon);
    }
    await waitForConnectionCount();
    assert.equal(await move.held.countResponding(10_000), CONNECTION_COUNT);
  });
});

function cutPower({ machine }: LabNode): Promise<void> {
  return machine.cutPower();
}

function killDaemon(node: LabNode): void {
  node.signalDaemon("SIGKILL");
}

/** Installs a mock and resolves with a function that removes it. A power cut also removes it. */
async function mock(machine: Machine, program: string, script: string): Promise<() => void> {
  await machine.runOrFail(["mount", "-t", "tmpfs", "tmpfs", MOCK_DIRECTORY]);
  const file = machine.pathInside(`${MOCK_DIRECTORY}/${program}`);
  writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return () => rmSync(file);
}

async function isClean(machine: Machine): Promise<boolean> {
  return (
    (await machine.runOrFail([
      "sh",
      "-c",
      `nft list tables && ip address show dev lo to ${SITE_ADDRESS} && ip rule show priority 1`,
    ])) === ""
  );
}
