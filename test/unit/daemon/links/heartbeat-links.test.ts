import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { createSocket } from "node:dgram";
import { type TestContext, test } from "node:test";
import type { Heartbeat } from "../../../../src/core/cluster/membership/heartbeat.js";
import { AnnouncementSeal } from "../../../../src/daemon/links/announcement-seal.js";
import { HeartbeatLinks, type HeartbeatLinksSettings } from "../../../../src/daemon/links/heartbeat-links.js";
import type { NodeAddresses } from "../../../../src/daemon/links/node-addresses.js";
import { Inbox } from "../inbox.js";
import { logLines } from "../log-lines.js";
import { freePort } from "../loopback.js";

const nodes: NodeAddresses = {
  lb1: { id: 1, addresses: ["127.0.0.1", "127.0.1.1"] },
  lb2: { id: 2, addresses: ["127.0.0.2", "127.0.1.2"] },
};
const clusterKey = randomBytes(32);

function settings(self: string, port: number): HeartbeatLinksSettings {
  return { cluster: "web", clusterKey, self, incarnation: 7, nodes: nodes, port };
}

function heartbeat(number: number): Heartbeat {
  return {
    incarnation: 7,
    number,
    reachable: [],
    overdue: [],
    unreachable: [],
    inView: false,
    eligible: true,
    epoch: 0,
    revision: { epoch: 0, number: 0 },
    downLinks: [],
  };
}

async function startNode(context: TestContext, options: HeartbeatLinksSettings) {
  const { logger, lines } = logLines();
  const received = new Inbox<string>();
  const links = await HeartbeatLinks.open(options, logger, (from, link, { number }) => {
    received.put(`${from} ${number} on ${link}`);
  });
  context.after(() => links.close());
  return { links, received, lines };
}

async function startPair(context: TestContext) {
  const port = await freePort();
  return {
    port,
    lb1: await startNode(context, settings("lb1", port)),
    lb2: await startNode(context, settings("lb2", port)),
  };
}

test("a heartbeat arrives over every link", async (context) => {
  const { lb1, lb2 } = await startPair(context);
  lb1.links.send(["lb2"], heartbeat(3));
  assert.deepEqual((await lb2.received.takeMany(2)).sort(), ["lb1 3 on 0", "lb1 3 on 1"]);
});

test("garbage is counted and logged with its address, and the next heartbeat is delivered", async (context) => {
  const { port, lb1, lb2 } = await startPair(context);
  const stranger = createSocket("udp4");
  context.after(() => stranger.close());
  await new Promise<void>((resolve) => stranger.bind(0, "127.0.0.9", resolve));
  stranger.send("hello?", port, "127.0.1.2");
  const line = await lb2.lines.take();
  assert.equal(line.msg, "dropped a datagram from 127.0.0.9: not a heartbeat");
  assert.equal(line.link, 1);
  assert.equal(lb2.links.dropped(1).get("not a heartbeat"), 1);
  lb1.links.send(["lb2"], heartbeat(4));
  assert.match(await lb2.received.take(), /^lb1 4/);
});

test("logging of a garbage flood is rate-limited", async (context) => {
  const { port, lb1, lb2 } = await startPair(context);
  const stranger = createSocket("udp4");
  context.after(() => stranger.close());
  for (let sent = 0; sent < 50; sent++) {
    await new Promise((resolve) => stranger.send("noise", port, "127.0.0.2", resolve));
  }
  lb1.links.send(["lb2"], heartbeat(5));
  assert.match(await lb2.received.until((entry) => entry.endsWith("on 0")), /^lb1 5/);
  assert.equal(lb2.links.dropped(0).get("not a heartbeat"), 50);
  assert.ok(lb2.lines.size < 10, `${lb2.lines.size} lines`);
});

test("an unreachable address is logged and does not affect the other link", async (context) => {
  const port = await freePort();
  const lb2 = await startNode(context, settings("lb2", port));
  const unreachable = { ...nodes, lb2: { id: 2, addresses: ["198.18.0.1", "127.0.1.2"] } };
  const lb1 = await startNode(context, { ...settings("lb1", port), nodes: unreachable });
  lb1.links.send(["lb2"], heartbeat(1));
  assert.match((await lb1.lines.take()).msg, /^cannot send a heartbeat to lb2 over link 0: send E[A-Z]+ /);
  assert.equal(await lb2.received.take(), "lb1 1 on 1");
  lb1.links.close();
  lb1.links.send(["lb2"], heartbeat(2));
});

test("a missing local address disables only its link, until it can be bound", async (context) => {
  const port = await freePort();
  const lb2 = await startNode(context, settings("lb2", port));
  const withMissingAddress = { ...nodes, lb1: { id: 1, addresses: ["198.18.0.1", "127.0.1.1"] } };
  const lb1 = await startNode(context, { ...settings("lb1", port), nodes: withMissingAddress });
  assert.match(
    (await lb1.lines.take()).msg,
    /link 0: cannot listen for heartbeats: 198.18.0.1 is not a local address; retrying/,
  );
  lb1.links.send(["lb2"], heartbeat(1));
  assert.equal(await lb2.received.take(), "lb1 1 on 1");
  lb1.links.setNodes(nodes);
  await lb1.lines.until((line) => line.msg === "link 0: listening for heartbeats on 127.0.0.1");
  lb1.links.send(["lb2"], heartbeat(2));
  assert.deepEqual((await lb2.received.takeMany(2)).sort(), ["lb1 2 on 0", "lb1 2 on 1"]);
});

test("heartbeats continue after an address change without being dropped as replays", async (context) => {
  const { lb1, lb2 } = await startPair(context);
  const moved = { ...nodes, lb2: { id: 2, addresses: ["127.0.0.2", "127.0.1.7"] } };
  lb1.links.send(["lb2"], heartbeat(1));
  await lb2.received.takeMany(2);
  lb1.links.setNodes(moved);
  lb2.links.setNodes(moved);
  await lb2.lines.until((line) => /127.0.1.7/.test(line.msg));
  lb1.links.send(["lb2"], heartbeat(2));
  assert.deepEqual((await lb2.received.takeMany(2)).sort(), ["lb1 2 on 0", "lb1 2 on 1"]);
  assert.equal(lb2.links.dropped(1).size, 0);
});

test("startup fails if an address is in use", async (context) => {
  const { port } = await startPair(context);
  const { logger } = logLines();
  await assert.rejects(
    HeartbeatLinks.open(settings("lb1", port), logger, () => undefined),
    { code: "EADDRINUSE" },
  );
});

test("startup fails if none of the node's addresses is local", async () => {
  const { logger } = logLines();
  const elsewhere = { lb1: { id: 1, addresses: ["198.18.0.1", "198.18.1.1"] } };
  const options = { ...settings("lb1", await freePort()), nodes: elsewhere };
  await assert.rejects(
    HeartbeatLinks.open(options, logger, () => undefined),
    { code: "EADDRNOTAVAIL" },
  );
});

test("announcements under a retired key are limited for each address and in total", async (context) => {
  let now = performance.now();
  context.mock.method(performance, "now", () => now);
  const port = await freePort();
  const retired = randomBytes(32);
  const delivered = new Inbox<string>();
  await startNode(context, {
    ...settings("lb1", port),
    announcements: {
      retiredKeys: () => [retired.toString("hex")],
      deliver: (_sealed, _link, address) => delivered.put(address),
    },
  });
  const content = { kind: "rejection", node: "lb1", reason: "not-listed" } as const;
  const announcement = { from: "lb3", revision: { epoch: 1, number: 1 }, content };
  const sendTwice = async (address: string, key: Buffer) => {
    const socket = createSocket("udp4");
    context.after(() => socket.close());
    await new Promise<void>((resolve) => socket.bind(0, address, resolve));
    const datagram = new AnnouncementSeal("web").seal({ announcement }, { clusterKey: key });
    for (const each of [datagram, datagram])
      await new Promise((resolve) => socket.send(each, port, "127.0.0.1", resolve));
  };
  const sources = Array.from({ length: 10 }, (_, index) => `127.0.2.${index + 1}`);
  for (const address of sources) await sendTwice(address, retired);
  await sendTwice("127.0.0.2", clusterKey);
  assert.deepEqual(await delivered.takeMany(10), [...sources.slice(0, 8), "127.0.0.2", "127.0.0.2"]);
  now += 140;
  await sendTwice("127.0.2.1", retired);
  assert.equal(await delivered.take(), "127.0.2.1");
});
