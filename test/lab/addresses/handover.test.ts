/** Tests established connections during planned moves of their address, and when the node that serves them dies. */
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { assertSafety } from "../../../lab/common/safety.js";
import { HeldConnections } from "../../../lab/measure/held-connections.js";
import { startLoad } from "../../../lab/measure/load.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { proxiedSite } from "../../../lab/services/proxied-site.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { awaitedDrains } from "../../../src/cli/operations/drain-progress.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { assertNoFencing } from "../support/safety-assertions.js";

const IPV6_ADDRESS = "fd00:18::100";
const HOSTS = [SITE_ADDRESS, IPV6_ADDRESS];
const CONNECTION_COUNT = 12;

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  const skip = missing("haproxy");
  let cluster: Cluster;
  let client: Machine;
  /** Connections that were opened on the first and on the second holder. */
  let firstConnections: HeldConnections;
  let secondConnections: HeldConnections;

  const otherNode = (name: string) => cluster.nodes.find((node) => node.name !== name)?.name ?? "";
  const holder = () => cluster.waitUntilActive("vip");

  async function move(): Promise<void> {
    const target = otherNode(await holder());
    await cluster.crm("resource", "move", "vip", target);
    await cluster.waitFor(`the address is on ${target}`, (model) => activeNode(model, "vip") === target);
  }

  test("set-up: two nodes with a proxy each, and an IPv4 and an IPv6 address", { skip }, async () => {
    cluster = await Cluster.start(lab(), { size: 2, twoNode: true });
    client = await lab().startClient("client");
    const machines = [...cluster.nodes.map((node) => node.machine), client];
    await Promise.all(machines.map(addIpv6Address));
    const names = cluster.nodes.map((node) => node.name);
    await cluster.load(proxiedSite(lab(), names, HOSTS.join(" ")));
  });

  test("a standby keeps a session until drain_timeout, which can be lowered meanwhile", { skip }, async () => {
    const origin = await holder();
    // HAProxy keeps a connection on which it has not seen a request, like a session in TCP mode.
    const session = client.spawn(["bash", "-c", `cat </dev/tcp/${SITE_ADDRESS}/80`], "ignore");
    const sockets = () => cluster.node(origin).machine.runOrFail(["ss", "-Htn", "state", "established", "sport = :80"]);
    await eventually("the session is open", async () => assert.notEqual(await sockets(), ""));
    await cluster.crm("node", "standby", origin);
    await cluster.waitFor("the drain has begun", ({ state }) => awaitedDrains(state).length > 0);
    // Longer than a proxy waits on a node that drains nothing.
    await delay(8000);
    assert.equal(session.exitCode, null);
    const { stdout } = await cluster.node(origin).command("crm_mon", "-1");
    assert.match(stdout, new RegExp(`${origin} still serves 1 connection to vip, until `));

    await cluster.crm("resource", "param", "vip", "set", "drain_timeout", "1");
    await eventually("the session is reset", () => assert.notEqual(session.exitCode, null));
    await cluster.crm("resource", "param", "vip", "delete", "drain_timeout");
    await cluster.crm("--wait", "node", "online", origin);
    assertNoFencing(lab().powerSwitch.history);
  });

  test("a silent client on the new holder is reset, and so is its server", { skip }, async () => {
    const origin = await holder();
    const { machine } = cluster.node(otherNode(origin));
    const server = cluster
      .node(origin)
      .machine.spawn(
        [process.execPath, "-e", "net.createServer((s) => s.on('error', () => 0).resume()).listen(81)"],
        "ignore",
      );
    const countSockets = async (state: string) => {
      const lines = await cluster.node(origin).machine.runOrFail(["ss", "-Htn", "state", state, "sport = :81"]);
      return lines.split("\n").filter(Boolean).length;
    };
    await eventually("the server listens", async () => assert.equal(await countSockets("listening"), 1));
    const sessions = HOSTS.map((host) => machine.spawn(["bash", "-c", `cat </dev/tcp/${host}/81`], "ignore"));
    await eventually("the sessions are open", async () =>
      assert.equal(await countSockets("established"), HOSTS.length),
    );
    await move();
    await eventually("the clients are reset", () => assert.ok(sessions.every(({ exitCode }) => exitCode !== null)));
    await eventually("the server is reset", async () => assert.equal(await countSockets("established"), 0));
    server.kill();
  });

  test("without link-local addresses, a move keeps its IPv6 connections", { skip }, async (context) => {
    for (const [index, { machine }] of cluster.nodes.entries()) {
      await machine.runOrFail(["ip", "-6", "addr", "flush", "dev", "eth0", "scope", "link"]);
      context.after(() => machine.runOrFail(["ip", "addr", "add", `fe80::${index + 1}/64`, "dev", "eth0", "nodad"]));
    }
    const origin = cluster.node(await holder());
    const connections = await HeldConnections.open(client, 2, 80, [IPV6_ADDRESS]);
    context.after(() => connections.close());
    await move();
    // The old holder must also be able to resolve the client again.
    await origin.machine.runOrFail(["ip", "-6", "neigh", "flush", "dev", "eth0"]);
    // Long enough for the new holder to give up a next hop whose probes fail.
    await delay(7000);
    assert.equal(await connections.countResponding(30_000), 2, await cluster.crm("history", "log"));
  });

  test("moving the address and moving it back fails no request and breaks no connection", { skip }, async (context) => {
    firstConnections = await HeldConnections.open(client, CONNECTION_COUNT, 80, HOSTS);
    // New connections wait during the handover, for longer if a node stalls.
    const loads = HOSTS.map((host) =>
      startLoad({ machine: client, host, port: 80, rate: 100, keepAlive: 0, timeoutMs: 30_000 }),
    );
    const origin = await holder();
    await move();
    secondConnections = await HeldConnections.open(client, CONNECTION_COUNT, 80, HOSTS);
    await cluster.waitFor("the old holder reports its connection count", ({ state }) => {
      return state.status.nodes[origin]?.attributes["held-connections.vip"] === String(CONNECTION_COUNT);
    });
    const { stdout } = await cluster.node(origin).command("crm_mon", "-1A");
    assert.match(stdout, new RegExp(`held-connections.vip\\s*: ${CONNECTION_COUNT}`));
    await move();
    for (const stopLoad of loads) {
      const { sent, failed, firstError, worstMs } = await stopLoad();
      context.diagnostic(`${sent} requests, ${failed} failed, slowest ${Math.round(worstMs)} ms`);
      assert.equal(failed, 0, firstError);
    }
    assert.deepEqual([...firstConnections.closedConnections, ...secondConnections.closedConnections], []);
  });

  test("without its nftables rules, the old holder still leaves the address to the new one", { skip }, async () => {
    const { machine } = cluster.node(otherNode(await holder()));
    const mac = (await machine.runOrFail(["ip", "-brief", "link", "show", "eth0"])).split(/\s+/)[2] ?? "";
    await machine.runOrFail(["nft", "flush ruleset"]);
    const answers = await client.runOrFail(["arping", "-b", "-c", "1", "-I", "eth0", SITE_ADDRESS]);
    assertSafety("only the new holder answers for the address", () =>
      assert.ok(!answers.toLowerCase().includes(mac), answers),
    );
    for (const host of HOSTS) {
      assert.match(await machine.runOrFail(["ip", "route", "get", host]), /dev eth0/);
      assert.equal(
        await machine.runOrFail(["curl", "-gsS", "-m", "30", host.includes(":") ? `[${host}]` : host]),
        "here",
      );
    }
    assert.equal(await secondConnections.countResponding(30_000), CONNECTION_COUNT);
  });

  test("when the old holder dies, only the connections that it still served are reset", {
    skip,
  }, async () => {
    const oldHolder = otherNode(await holder());
    const { machine } = cluster.node(oldHolder);
    await machine.cutPower();
    await eventually("its connections are reset", () =>
      assert.equal(secondConnections.closedConnections.length, CONNECTION_COUNT),
    );
    assert.deepEqual([...new Set(secondConnections.closedConnections.map(({ reason }) => reason))], ["ECONNRESET"]);
    assert.deepEqual(firstConnections.closedConnections, []);
    await machine.powerOn();
    await cluster.waitFor(`${oldHolder} is back`, (model) => isMember(model, oldHolder));
    await addIpv6Address(machine);
    await cluster.waitUntilSettled();
  });

  test("when the holder dies, the next holder resets its connections, including idle ones", {
    skip,
  }, async (context) => {
    const failedHolder = await holder();
    const successor = cluster.node(otherNode(failedHolder));
    const watch = lab().watchAddress(SITE_ADDRESS, [successor.machine]);
    const handoverFile = successor.machine.pathInside("/run/quorate/handover-data/vip");
    const handoverData = () => (existsSync(handoverFile) ? readFileSync(handoverFile, "utf8") : "");
    await eventually("the other node has the connection list", () =>
      assert.equal(handoverData().trim().split("\n").length, CONNECTION_COUNT),
    );
    await cluster.node(failedHolder).machine.cutPower();
    await eventually("all are reset", () => assert.equal(firstConnections.closedConnections.length, CONNECTION_COUNT));
    const takeoverMs = watch.holderChanges.find((each) => each.holder === successor.name)?.atMs ?? monotonicMs();
    const resetDelayMs = Math.max(...firstConnections.closedConnections.map(({ atMs }) => atMs)) - takeoverMs;
    context.diagnostic(`all reset ${Math.round(resetDelayMs)} ms after the new holder had the address`);
    assert.deepEqual([...new Set(firstConnections.closedConnections.map(({ reason }) => reason))], ["ECONNRESET"]);
  });
});

function addIpv6Address(machine: Machine): Promise<string> {
  const host = machine.address.split(".").at(-1);
  return machine.runOrFail(["ip", "addr", "add", `fd00:18::${host}/64`, "dev", "eth0", "nodad"]);
}
