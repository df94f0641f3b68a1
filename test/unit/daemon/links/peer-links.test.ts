/** Messages between daemons over real TLS connections, with a relay in between that can break them. */

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as tlsConnect } from "node:tls";
import type { PeerMessage } from "../../../../src/core/protocol/peer-messages.js";
import type { NodeAddresses } from "../../../../src/daemon/links/node-addresses.js";
import { type DeliverMessage, PeerLinks, type PeerLinksSettings } from "../../../../src/daemon/links/peer-links.js";
import { clientOptions } from "../../../../src/daemon/links/tls-psk.js";
import { type PeerHello, PROTOCOL } from "../../../../src/wire/frames.js";
import { FrameReader, frame } from "../../../../src/wire/framing.js";
import { peerFrameCodec } from "../../../../src/wire/message-codecs.js";
import { Inbox } from "../inbox.js";
import { logLines } from "../log-lines.js";
import { freePort } from "../loopback.js";

const clusterKey = randomBytes(32);
const direct = { lb1: "127.0.0.1", lb2: "127.0.0.2" };
/** lb1 dials lb2 through a relay. */
const relayed = { lb1: "127.0.0.1", lb2: "127.0.0.3" };

function nodesAt(addresses: Readonly<Record<string, string | readonly string[]>>): NodeAddresses {
  const entries = Object.entries(addresses).map(([name, address], index) => [
    name,
    { id: index + 1, addresses: [address].flat() },
  ]);
  return Object.fromEntries(entries);
}

function settings(self: string, port: number, change: Partial<PeerLinksSettings> = {}): PeerLinksSettings {
  const common = { cluster: "web", clusterKey, incarnation: 1, tokenMs: 1000, mode: "passive" } as const;
  return { ...common, self, port, nodes: nodesAt(direct), ...change };
}

async function startNode(options: PeerLinksSettings) {
  const { logger, lines } = logLines();
  const inbox = new Inbox<string>();
  const exits = new Inbox<string>();
  const deliver: DeliverMessage = (from, incarnation, message) => {
    inbox.put(`${from}#${incarnation} ${describe(message)}`);
  };
  const links = await PeerLinks.open(options, logger, deliver, (peer, incarnation) =>
    exits.put(`${peer}#${incarnation}`),
  );
  return { links, inbox, lines, exits };
}

/** About a kilobyte each. */
function numberedMessage(number: number): PeerMessage {
  return { kind: "acknowledge", view: { epoch: 1, node: "lb1", incarnation: 1 }, number, error: "x".repeat(1000) };
}

function describe(message: PeerMessage): string {
  return message.kind === "acknowledge" ? String(message.number) : message.kind;
}

/** A TCP relay between lb1 and lb2 that can break connections and drop data. */
class Relay {
  private readonly server = createServer((from) => this.forward(from));
  private readonly sockets = new Set<Socket>();
  breaks = 0;
  /** Silently drops all data, like a firewall. */
  dropsAll = false;
  /** A larger chunk is dropped, along with all later data in that direction. */
  mtu = Number.POSITIVE_INFINITY;
  /** Applies to new connections. */
  breakAfterBytes = Number.POSITIVE_INFINITY;

  async listen(port: number): Promise<void> {
    await new Promise<void>((resolve) => this.server.listen(port, relayed.lb2, resolve));
    this.port = port;
  }

  private port = 0;

  private forward(from: Socket): void {
    const to = connect(this.port, direct.lb2);
    let bytesUntilBreak = this.breakAfterBytes;
    const disconnect = () => {
      from.end();
      to.end();
    };
    for (const [source, target] of [
      [from, to],
      [to, from],
    ] as const) {
      this.sockets.add(source);
      let stalled = false;
      source.on("error", disconnect);
      source.on("close", disconnect);
      source.on("data", (chunk: Buffer) => {
        // Data after the break is discarded.
        stalled ||= chunk.length > this.mtu;
        if (bytesUntilBreak <= 0 || this.dropsAll || stalled) return;
        target.write(chunk.subarray(0, bytesUntilBreak));
        bytesUntilBreak -= chunk.length;
        if (bytesUntilBreak > 0) return;
        this.breaks += 1;
        disconnect();
      });
    }
  }

  breakAll(): void {
    for (const socket of this.sockets) socket.destroy();
    this.sockets.clear();
  }

  close(): void {
    this.server.close();
    this.breakAll();
  }
}

test("messages flow both ways, including those sent before the connection existed", async () => {
  const port = await freePort();
  const lb1 = await startNode(settings("lb1", port));
  lb1.links.send(["lb2"], numberedMessage(1));
  const lb2 = await startNode(settings("lb2", port, { incarnation: 5 }));
  lb2.links.send(["lb1"], numberedMessage(2));
  lb2.links.onHeartbeat("lb1", 1);
  assert.equal(await lb2.inbox.take(), "lb1#1 1");
  assert.equal(await lb1.inbox.take(), "lb2#5 2");
  await Promise.all([lb1.links.close(), lb2.links.close()]);
});

test("messages arrive exactly once and in order across repeated disconnects", async () => {
  const port = await freePort();
  const relay = new Relay();
  // More than one 16 KiB TLS record each way, but much less than the total.
  relay.breakAfterBytes = 100_000;
  await relay.listen(port);
  const lb2 = await startNode(settings("lb2", port));
  const lb1 = await startNode(settings("lb1", port, { nodes: nodesAt(relayed) }));
  const numbers = Array.from({ length: 300 }, (_, index) => index + 1);
  for (const number of numbers) {
    lb1.links.send(["lb2"], numberedMessage(number));
    lb2.links.send(["lb1"], numberedMessage(number));
  }
  // Heartbeats cut short the redial delay of up to 500 ms.
  const heartbeats = setInterval(() => lb1.links.onHeartbeat("lb2", 1), 20);
  assert.deepEqual(
    await lb2.inbox.takeMany(300),
    numbers.map((number) => `lb1#1 ${number}`),
  );
  assert.deepEqual(
    await lb1.inbox.takeMany(300),
    numbers.map((number) => `lb2#1 ${number}`),
  );
  clearInterval(heartbeats);
  assert.ok(relay.breaks > 1, `${relay.breaks} breaks`);
  await Promise.all([lb1.links.close(), lb2.links.close()]);
  relay.close();
});

test("messages queued for a dead daemon do not reach its successor", async () => {
  const port = await freePort();
  const lb1 = await startNode(settings("lb1", port));
  const before = await startNode(settings("lb2", port, { incarnation: 5 }));
  lb1.links.send(["lb2"], numberedMessage(1));
  await before.inbox.take();
  await before.links.close();
  await lb1.lines.until((line) => /lost/.test(line.msg));
  lb1.links.send(["lb2"], numberedMessage(2));
  lb1.links.onHeartbeat("lb2", 6);
  lb1.links.send(["lb2"], numberedMessage(3));
  const after = await startNode(settings("lb2", port, { incarnation: 6 }));
  assert.equal(await after.inbox.take(), "lb1#1 3");
  await Promise.all([lb1.links.close(), after.links.close()]);
});

for (const [staying, restarting] of [
  ["lb1", "lb2"],
  ["lb2", "lb1"],
] as const) {
  test(`${staying} and a restarted ${restarting} reconnect without a warning`, async (context) => {
    const port = await freePort();
    const peer = await startNode(settings(staying, port));
    const before = await startNode(settings(restarting, port, { incarnation: 5 }));
    before.links.send([staying], numberedMessage(1));
    await peer.inbox.take();
    await before.links.close();
    const after = await startNode(settings(restarting, port, { incarnation: 6 }));
    context.after(() => Promise.all([peer.links.close(), after.links.close()]));
    after.links.send([staying], numberedMessage(2));
    await peer.inbox.take();
    assert.doesNotMatch(JSON.stringify([peer.lines, after.lines]), /closed during setup/);
  });
}

test("a daemon with an outdated incarnation is refused", async () => {
  const port = await freePort();
  const lb1 = await startNode(settings("lb1", port));
  lb1.links.onHeartbeat("lb2", 9);
  const old = await startNode(settings("lb2", port, { incarnation: 8 }));
  const line = await old.lines.until((one) => /during setup|lost/.test(one.msg));
  assert.match(line.msg, /outdated incarnation: a newer one is known for this node/);
  await Promise.all([lb1.links.close(), old.links.close()]);
});

test("a wrong key is refused, and the log names the address", async () => {
  const port = await freePort();
  const lb2 = await startNode(settings("lb2", port));
  const wrong = await startNode(settings("lb1", port, { clusterKey: randomBytes(32) }));
  const line = await lb2.lines.take();
  assert.match(line.msg, /refused a connection from 127.0.0.1: unknown node, or wrong or outdated key/);
  assert.match((await wrong.lines.take()).msg, /^no connection to lb2/);
  await Promise.all([wrong.links.close(), lb2.links.close()]);
});

/** A client with the right key that sends raw bytes. */
async function dial(
  port: number,
): Promise<{ send: (bytes: Uint8Array) => void; received: Inbox<string>; end: () => void }> {
  const identity = { cluster: "web", clusterKey, self: "lb1" };
  const socket = tlsConnect({ ...clientOptions(identity), host: direct.lb2, port });
  const received = new Inbox<string>();
  const reader = new FrameReader();
  socket.on("data", (chunk: Buffer) => {
    reader.push(chunk);
    for (let bytes = reader.next(); bytes; bytes = reader.next()) {
      const decoded = peerFrameCodec.decode(bytes);
      if (decoded.ok && decoded.value.kind !== "received")
        received.put(decoded.value.kind === "goodbye" ? decoded.value.reason : decoded.value.kind);
    }
  });
  socket.on("error", () => undefined);
  socket.on("close", () => received.put("closed"));
  await new Promise<void>((resolve) => socket.once("secureConnect", resolve));
  return { send: (bytes) => socket.write(bytes), received, end: () => socket.destroy() };
}

function hello(change: Partial<PeerHello>): Uint8Array {
  const position = { incarnation: 1, stream: 1, peerIncarnation: 0, peerStream: 0, received: 0 };
  return frame(
    peerFrameCodec.encode({ kind: "hello", ...PROTOCOL, cluster: "web", node: "lb1", ...position, ...change }),
  );
}

test("a silent unauthenticated client is disconnected", async () => {
  const port = await freePort();
  const lb2 = await startNode(settings("lb2", port));
  const stranger = connect({ port, host: direct.lb2, localAddress: "127.0.0.9" });
  await once(stranger, "close");
  await lb2.links.close();
});

test("invalid hellos are refused with a reason", async () => {
  const port = await freePort();
  const lb2 = await startNode(settings("lb2", port));
  const cases: readonly [Partial<PeerHello>, RegExp][] = [
    [{ minor: PROTOCOL.minor + 2 }, /upgrade one minor version at a time/],
    [{ major: PROTOCOL.major + 1 }, /is incompatible with/],
    [{ major: 1, minor: 0 }, /is incompatible with/],
    [{ cluster: "mail" }, /cluster name mismatch: expected web/],
    [{ node: "lb7" }, /lb7 is not in the node list/],
  ];
  for (const [change, reason] of cases) {
    const dialer = await dial(port);
    dialer.send(hello(change));
    assert.match(await dialer.received.take(), reason);
    assert.equal(await dialer.received.take(), "closed");
  }
  await lb2.links.close();
});

test("garbage closes only the connection that sent it", async () => {
  const port = await freePort();
  const lb2 = await startNode(settings("lb2", port));
  const garbage = [frame(randomBytes(40)), Buffer.from([0xff, 0xff, 0xff, 0xff]), frame(Buffer.alloc(0))];
  for (const bytes of garbage) {
    const dialer = await dial(port);
    dialer.send(bytes);
    assert.equal(await dialer.received.take(), "closed");
  }
  const lb1 = await startNode(settings("lb1", port));
  lb1.links.send(["lb2"], numberedMessage(1));
  assert.equal(await lb2.inbox.take(), "lb1#1 1");
  await Promise.all([lb1.links.close(), lb2.links.close()]);
});

test("the stream restarts when a peer that stops acknowledging fills its buffer", async () => {
  const port = await freePort();
  const lb2 = await startNode(settings("lb2", port, { sessionBytes: 50_000 }));
  const dialer = await dial(port);
  dialer.send(hello({}));
  assert.equal(await dialer.received.take(), "hello");
  // The dialer never acknowledges, so everything stays in the buffer until it overflows.
  for (let sent = 0; sent < 500; sent++) lb2.links.send(["lb1"], numberedMessage(sent));
  const line = await lb2.lines.until((one) => one.level === "warn");
  assert.match(line.msg, /lb1 is not acknowledging messages: dropped its full send buffer/);
  dialer.end();
  const lb1 = await startNode(settings("lb1", port, { incarnation: 2 }));
  lb2.links.onHeartbeat("lb1", 2);
  lb2.links.send(["lb1"], numberedMessage(7777));
  assert.equal(await lb1.inbox.take(), "lb2#1 7777");
  await Promise.all([lb1.links.close(), lb2.links.close()]);
});

test("a silent peer is disconnected", async () => {
  const port = await freePort();
  const lb2 = await startNode(settings("lb2", port, { tokenMs: 50 }));
  const dialer = await dial(port);
  dialer.send(hello({}));
  const line = await lb2.lines.until((one) => /lost/.test(one.msg));
  assert.match(line.msg, /keepalive timeout/);
  assert.equal(lb2.exits.size, 0, "its machine may be dead as well");
  dialer.end();
  await lb2.links.close();
});

test("a clean shutdown is noticed immediately, and the last message arrives", async () => {
  const port = await freePort();
  const lb2 = await startNode(settings("lb2", port));
  const lb1 = await startNode(settings("lb1", port));
  await lb1.lines.until((line) => /connected/.test(line.msg));
  lb1.links.send(["lb2"], { kind: "leave" });
  await lb1.links.close();
  assert.equal(await lb2.inbox.take(), "lb1#1 leave");
  assert.match((await lb2.lines.until((line) => /lost/.test(line.msg))).msg, /the daemon is shutting down/);
  assert.equal(lb2.exits.size, 0, "a goodbye is not a crash");
  await lb2.links.close();
});

test("a peer that closes its last connection without a goodbye is reported as exited", async () => {
  const port = await freePort();
  const lb2 = await startNode(settings("lb2", port));
  const first = await dial(port);
  first.send(hello({ incarnation: 7 }));
  assert.equal(await first.received.take(), "hello");
  const second = await dial(port);
  second.send(hello({ incarnation: 7 }));
  assert.equal(await first.received.take(), "closed");
  assert.equal(lb2.exits.size, 0, "the newer connection has replaced the first one");
  second.end();
  assert.equal(await lb2.exits.take(), "lb1#7");
  await lb2.links.close();
});

test("active: losing one of two connections is not reported as an exit", async () => {
  const { relay, lb1, lb2, close } = await twoLinkPair("active");
  for (const { lines } of [lb1, lb2])
    for (const _link of [0, 1]) await lines.until((line) => /connected/.test(line.msg));
  relay.breakAll();
  for (const { lines } of [lb1, lb2]) await lines.until((line) => /lost/.test(line.msg) && line.link === 0);
  assert.equal(lb1.exits.size + lb2.exits.size, 0);
  await close();
});

test("startup fails if an address is in use", async () => {
  const port = await freePort();
  const lb1 = await startNode(settings("lb1", port));
  const { logger } = logLines();
  await assert.rejects(
    PeerLinks.open(
      settings("lb1", port),
      logger,
      () => undefined,
      () => undefined,
    ),
    { code: "EADDRINUSE" },
  );
  await lb1.links.close();
});

const twoLinks = { lb1: ["127.0.0.1", "127.0.1.1"], lb2: ["127.0.0.2", "127.0.1.2"] };
/** lb1 reaches lb2 through a relay on link 0. */
const twoLinksRelayed = { ...twoLinks, lb2: ["127.0.0.3", "127.0.1.2"] };

async function twoLinkPair(mode: "passive" | "active") {
  const port = await freePort();
  const relay = new Relay();
  await relay.listen(port);
  // With several links, the dial timeout is derived from the token timeout. A short one would expire on a busy machine.
  const tokenMs = 20_000;
  const lb2 = await startNode(settings("lb2", port, { mode, tokenMs, nodes: nodesAt(twoLinks) }));
  const lb1 = await startNode(settings("lb1", port, { mode, tokenMs, nodes: nodesAt(twoLinksRelayed) }));
  const close = async () => {
    relay.close();
    await Promise.all([lb1.links.close(), lb2.links.close()]);
  };
  return { relay, lb1, lb2, close };
}

test("passive: messages lost on a dead link are resent over the next one, once and in order", async () => {
  const { relay, lb1, lb2, close } = await twoLinkPair("passive");
  await lb1.lines.until((line) => line.msg === "connected to lb2 over link 0");
  lb1.links.send(["lb2"], numberedMessage(1));
  assert.equal(await lb2.inbox.take(), "lb1#1 1");
  relay.dropsAll = true;
  for (const number of [2, 3]) lb1.links.send(["lb2"], numberedMessage(number));
  lb2.links.send(["lb1"], numberedMessage(9));
  lb1.links.route("lb2", [1]);
  lb1.links.send(["lb2"], numberedMessage(4));
  assert.deepEqual(await lb2.inbox.takeMany(3), ["lb1#1 2", "lb1#1 3", "lb1#1 4"]);
  assert.equal(await lb1.inbox.take(), "lb2#1 9");
  relay.dropsAll = false;
  lb1.links.route("lb2", [0, 1]);
  await lb1.lines.until((line) => line.msg === "connected to lb2 over link 0");
  lb2.links.send(["lb1"], numberedMessage(10));
  assert.equal(await lb1.inbox.take(), "lb2#1 10");
  await close();
});

test("passive: the dialer moves on from an unresponsive link", async () => {
  const port = await freePort();
  const relay = new Relay();
  relay.dropsAll = true;
  await relay.listen(port);
  const lb2 = await startNode(settings("lb2", port, { nodes: nodesAt(twoLinks) }));
  const lb1 = await startNode(settings("lb1", port, { nodes: nodesAt(twoLinksRelayed) }));
  lb1.links.send(["lb2"], numberedMessage(1));
  assert.equal(await lb2.inbox.take(), "lb1#1 1");
  assert.equal((await lb1.lines.until((line) => /connected/.test(line.msg))).link, 1);
  relay.close();
  await Promise.all([lb1.links.close(), lb2.links.close()]);
});

test("active: a dead link delays nothing, and each message is delivered once", async () => {
  const { relay, lb1, lb2, close } = await twoLinkPair("active");
  await Promise.all(
    [lb1, lb2].map(async ({ lines }) => {
      const first = await lines.until((line) => /connected/.test(line.msg));
      const second = await lines.until((line) => /connected/.test(line.msg));
      assert.deepEqual([first.link, second.link].sort(), [0, 1]);
    }),
  );
  const numbers = Array.from({ length: 50 }, (_, index) => index + 1);
  for (const number of numbers) {
    if (number === 25) relay.dropsAll = true;
    lb1.links.send(["lb2"], numberedMessage(number));
  }
  assert.deepEqual(
    await lb2.inbox.takeMany(50),
    numbers.map((number) => `lb1#1 ${number}`),
  );
  await close();
  assert.equal(lb2.inbox.size, 0);
});

test("a restarted daemon gets no messages meant for its predecessor, on any link", async () => {
  const { lb1, lb2, relay } = await twoLinkPair("active");
  for (const _link of [0, 1]) await lb1.lines.until((line) => /connected/.test(line.msg));
  lb1.links.send(["lb2"], numberedMessage(1));
  assert.equal(await lb2.inbox.take(), "lb1#1 1");
  lb1.links.onHeartbeat("lb2", 2);
  lb1.links.send(["lb2"], numberedMessage(2));
  lb2.links.send(["lb1"], numberedMessage(3));
  await lb2.lines.until((line) => /outdated incarnation: a newer one is known for this node/.test(line.msg));
  assert.equal(lb1.inbox.size, 0);
  assert.equal(lb2.inbox.size, 0);
  relay.close();
  await Promise.all([lb1.links.close(), lb2.links.close()]);
});

test("nodes can be added and removed at run time", async () => {
  const port = await freePort();
  const alone = nodesAt({ lb1: "127.0.0.1" });
  const lb1 = await startNode(settings("lb1", port, { nodes: alone }));
  const lb2 = await startNode(settings("lb2", port));
  lb1.links.setNodes(nodesAt(direct));
  lb1.links.send(["lb2"], numberedMessage(1));
  assert.equal(await lb2.inbox.take(), "lb1#1 1");
  lb1.links.setNodes(alone);
  assert.match((await lb2.lines.until((line) => /lost/.test(line.msg))).msg, /lb2 is no longer in the node list/);
  lb1.links.send(["lb2"], numberedMessage(2));
  lb1.links.setNodes(nodesAt(direct));
  lb1.links.send(["lb2"], numberedMessage(3));
  assert.equal(await lb2.inbox.take(), "lb1#1 3");
  await Promise.all([lb1.links.close(), lb2.links.close()]);
});

test("a peer is dialled at its new address", async () => {
  const port = await freePort();
  const lb2 = await startNode(settings("lb2", port));
  const lb1 = await startNode(settings("lb1", port, { nodes: nodesAt({ ...direct, lb2: "127.0.0.8" }) }));
  lb1.links.send(["lb2"], numberedMessage(1));
  await lb1.lines.until((line) => /no connection to lb2/.test(line.msg));
  lb1.links.setNodes(nodesAt(direct));
  assert.equal(await lb2.inbox.take(), "lb1#1 1");
  await Promise.all([lb1.links.close(), lb2.links.close()]);
});

test("over a path that drops large packets, neither end counts received bytes until the path is repaired", async (t) => {
  const port = await freePort();
  const relay = new Relay();
  relay.mtu = 4000;
  await relay.listen(port);
  t.after(() => relay.close());
  const lb2 = await startNode(settings("lb2", port, { tokenMs: 100 }));
  const lb1 = await startNode(settings("lb1", port, { tokenMs: 100, nodes: nodesAt(relayed) }));
  t.after(() => Promise.all([lb1.links.close(), lb2.links.close()]));
  const received = () => [lb1.links.sample("lb2")?.receivedBytes, lb2.links.sample("lb1")?.receivedBytes];
  const hasFailedOnce = () => JSON.stringify(lb1.lines).includes("connection closed during setup");
  while (!hasFailedOnce() && !received().some(Boolean)) await sleep(10);
  assert.deepEqual(received(), [0, 0]);

  relay.mtu = Number.POSITIVE_INFINITY;
  while (!received().every(Boolean)) await sleep(10);
});

test("reconnecting is no progress while the first pending message never arrives", async (t) => {
  const port = await freePort();
  const relay = new Relay();
  // Enough for the handshake and the hello, but not for the messages.
  relay.breakAfterBytes = 40_000;
  await relay.listen(port);
  t.after(() => relay.close());
  const lb2 = await startNode(settings("lb2", port));
  const lb1 = await startNode(settings("lb1", port, { nodes: nodesAt(relayed) }));
  t.after(() => Promise.all([lb1.links.close(), lb2.links.close()]));
  lb1.links.send(["lb2"], { kind: "handover-data", resource: "vip", text: "x".repeat(100_000) });
  while (relay.breaks < 6) await sleep(10);
  assert.ok((lb2.links.sample("lb1")?.receivedBytes ?? 0) <= 40_000);
  assert.equal(lb1.links.sample("lb2")?.undelivered, 1);
});

test("a key rotation loses no message, and closes the connections that used the old key", async (context) => {
  const port = await freePort();
  const lb2 = await startNode(settings("lb2", port));
  const lb1 = await startNode(settings("lb1", port));
  context.after(() => Promise.all([lb1.links.close(), lb2.links.close()]));
  const intruder = await dial(port);
  const next = randomBytes(32);
  let sent = 0;
  for (const keys of [
    { clusterKey, alternateKey: next },
    { clusterKey: next, alternateKey: clusterKey },
    { clusterKey: next },
  ]) {
    for (const { links } of [lb2, lb1]) {
      lb1.links.send(["lb2"], numberedMessage(++sent));
      links.setKeys(keys);
      assert.equal(await lb2.inbox.take(), `lb1#1 ${sent}`);
    }
  }
  assert.equal(await intruder.received.take(), "the cluster key was rotated");
  assert.deepEqual([lb1.exits.size, lb2.exits.size], [0, 0]);
  const stale = tlsConnect({ ...clientOptions({ cluster: "web", clusterKey, self: "lb1" }), host: direct.lb2, port });
  await assert.rejects(once(stale, "secureConnect"));
});
