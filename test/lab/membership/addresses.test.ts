// Tags: nightly
/** Changes of addresses, tokens and keys in a cluster with one link. No node may be fenced. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { Cluster } from "../../../lab/cluster/cluster.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import { LONG_TOKEN_MS } from "../../../lab/cluster/token.js";
import { assertSafety } from "../../../lab/common/safety.js";
import { effectiveValues } from "../../../src/core/cib/options/attribute-sets.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { assertNoFencing } from "../support/safety-assertions.js";

/** A node whose heartbeats no longer arrive would leave the view within this time. */
const DETECTION_MS = 2 * LONG_TOKEN_MS;
const FIREWALL = "table inet test { chain input { type filter hook input priority 0; RULE; }; }";

function editConfig(node: LabNode, change: (yaml: string) => string): void {
  writeFileSync(node.configFile, change(readFileSync(node.configFile, "utf8")));
}

function changeAddress(node: LabNode, action: "add" | "delete", address: string): Promise<string> {
  return node.machine.runOrFail(["ip", "address", action, `${address}/24`, "dev", "eth0"]);
}

function quorated(node: LabNode, option: string) {
  return node.command("quorated", "--config", node.configFile, option);
}

function waitForMismatch(node: LabNode, pattern: RegExp): Promise<void> {
  return eventually(`${node.name} reports ${pattern}`, async () =>
    assert.ok(((await node.state())?.mismatches ?? []).some(({ message }) => pattern.test(message))),
  );
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  let cluster: Cluster;
  let lb1: LabNode;
  let lb3: LabNode;

  async function assertNobodyFenced(): Promise<void> {
    assertNoFencing((await cluster.waitUntilSettled()).state.status.fencing);
    assert.deepEqual(cluster.unexpectedExits, []);
  }

  function setAddress(index: number, address: string, ...options: string[]) {
    return lb1.command("crm", ...options, "corosync", "set", `nodelist.node.${index}.ring0_addr`, address);
  }

  test("set-up", async () => {
    cluster = await Cluster.start(lab());
    lb1 = cluster.node("lb1");
    lb3 = cluster.node("lb3");
    await cluster.waitUntilSettled();
    const params = `switch=${lab().powerDirectory} pcmk_host_list="lb1 lb2 lb3"`;
    await cluster.load(`primitive power stonith:fence_lab params ${params}\n`, "cluster.crm");
    const settings = "echo 1 >conf/eth0/promote_secondaries; echo 1 >ip_nonlocal_bind";
    for (const node of cluster.nodes) await node.machine.runOrFail(["sh", "-ec", `cd /proc/sys/net/ipv4; ${settings}`]);
  });

  test("an address that is missing or firewalled is refused", async () => {
    assert.match((await setAddress(2, "198.18.0.203", "--force")).stderr, /198.18.0.203 is not an address of lb3/);
    await changeAddress(lb3, "add", "198.18.0.203");
    for (const protocol of ["udp", "tcp"]) {
      const rule = `ip daddr 198.18.0.203 ${protocol} dport 5405 drop`;
      await lb3.machine.runOrFail(["nft", FIREWALL.replace("RULE", rule)]);
      assert.match((await setAddress(2, "198.18.0.203")).stderr, new RegExp(`${protocol}.*check the firewall`, "i"));
      await lb3.machine.runOrFail(["nft", "delete table inet test"]);
    }
    await assertNobodyFenced();
  });

  test("the addresses of all nodes change online, within one view", async () => {
    const { view } = (await cluster.waitUntilSettled()).state;
    for (const [index, node] of cluster.nodes.entries()) {
      const address = `198.18.0.${201 + index}`;
      if (node !== lb3) await changeAddress(node, "add", address);
      const { code, stderr } = await setAddress(index, address);
      assert.equal(code, 0, stderr);
      await changeAddress(node, "delete", node.machine.address);
    }
    await cluster.crm("configure", "property", "stonith-timeout=42s");
    await delay(DETECTION_MS);
    assert.deepEqual((await cluster.waitUntilSettled()).state.view, view);
    await assertNobodyFenced();
  });

  test("a link is added and removed online, unless the remaining one is broken", async () => {
    const add = ["corosync", "link", "add", ...cluster.nodes.map(({ name }, index) => `${name}=198.18.7.${index + 1}`)];
    assert.match((await lb1.command("crm", ...add)).stderr, /is not an address of/);
    for (const [index, node] of cluster.nodes.entries()) await changeAddress(node, "add", `198.18.7.${index + 1}`);
    await cluster.crm(...add);
    await lb3.machine.runOrFail(["nft", FIREWALL.replace("RULE", "ip daddr 198.18.0.203 drop")]);
    assert.match((await lb1.command("crm", "corosync", "link", "remove", "1")).stderr, /check the firewall/);
    await lb3.machine.runOrFail(["nft", "delete table inet test"]);
    await cluster.crm("corosync", "link", "remove", "1");
    await cluster.crm("configure", "property", "stonith-max-attempts=5");
    await delay(DETECTION_MS);
    await assertNobodyFenced();
  });

  test("a node that was renumbered while it was down waits, and rejoins after a repair", async () => {
    await lb3.stopDaemon();
    await lb3.machine.runOrFail(["sh", "-c", "echo 0 >/proc/sys/net/ipv4/ip_nonlocal_bind"]);
    await changeAddress(lb3, "add", "198.18.0.223");
    await changeAddress(lb3, "delete", "198.18.0.203");
    editConfig(lb3, (yaml) => yaml.replace("198.18.0.203", "198.18.0.223"));
    assert.match((await quorated(lb3, "--check")).stderr, /198.18.0.203, the address of lb3 in revision/);
    lb3.startDaemon();
    await eventually("lb3 waits", () => assert.match(readFileSync(lb3.logFile, "utf8"), /waiting for the address/));
    assert.match((await quorated(lb3, "--repair-addresses")).stderr, /stop it first/);
    await lb3.stopDaemon();
    assert.equal((await quorated(lb3, "--repair-addresses")).code, 0);
    assert.equal((await quorated(lb3, "--check")).code, 0);
    lb3.startDaemon();
    await waitForMismatch(lb1, /crm --force corosync set nodelist.node.2.ring0_addr 198.18.0.223/);
    assert.equal((await setAddress(2, "198.18.0.223", "--force")).code, 0);
    await assertNobodyFenced();
  });

  test("a renumbered cluster keeps its configuration, and commits the repaired addresses", async () => {
    await Promise.all(cluster.nodes.map((node) => node.stopDaemon()));
    for (const [index, node] of cluster.nodes.entries()) {
      await node.machine.runOrFail(["ip", "address", "flush", "dev", "eth0"]);
      await changeAddress(node, "add", `198.18.9.${index + 1}`);
      editConfig(node, (yaml) => yaml.replaceAll(/198\.18\.0\.2\d(\d)/g, "198.18.9.$1"));
      const { code, stderr } = await quorated(node, "--repair-addresses");
      assert.equal(code, 0, stderr);
    }
    for (const node of cluster.nodes) node.startDaemon();
    const { state } = await cluster.waitFor("the addresses are committed", ({ state: { revision } }) =>
      Object.values(revision.membership?.nodes ?? {}).every(({ addresses }) => addresses[0]?.startsWith("198.18.9.")),
    );
    assertSafety("an acknowledged change survives", () =>
      assert.equal(effectiveValues(state.revision.configuration.properties)["stonith-timeout"], "42s"),
    );
    await assertNobodyFenced();
  });

  test("a wrong key is named on both sides, and so is a different token", async () => {
    const keyFile = join(lb3.machine.disk, "key");
    const key = readFileSync(keyFile);
    writeFileSync(keyFile, "ab".repeat(32));
    await waitForMismatch(lb1, /lb3 may not rejoin after a restart: its key file \S+ does not hold the cluster key/);
    await lb3.stopDaemon();
    lb3.startDaemon();
    for (const node of [lb1, lb3]) await waitForMismatch(node, /different cluster keys; copy .* from lb1 to lb3/);
    const { stdout } = await lb3.command("crm", "cluster", "health");
    assert.match(stdout, /different cluster keys/);
    assert.doesNotMatch(stdout, /crm cluster remove/);
    await lb3.stopDaemon();
    writeFileSync(keyFile, key);
    editConfig(lb3, (yaml) => yaml.replace(/token: .*/, "token: 6s"));
    lb3.startDaemon();
    await waitForMismatch(lb1, /lb3 has token timeout 6s.* but lb1 has 5s/);
    await assertNobodyFenced();
  });
});
