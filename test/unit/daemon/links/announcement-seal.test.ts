/** Datagrams between nodes whose node lists or keys differ. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_QUORUM } from "../../../../src/core/cib/membership/membership-config.js";
import type { Announcement } from "../../../../src/core/protocol/announcement.js";
import { AnnouncementSeal } from "../../../../src/daemon/links/announcement-seal.js";
import { HeartbeatOpener, HeartbeatSealer } from "../../../../src/daemon/links/heartbeat-seal.js";

const OLD = { clusterKey: Buffer.alloc(32, 1) };
const NEW = { clusterKey: Buffer.alloc(32, 2) };
const announcement: Announcement = {
  from: "a",
  revision: { epoch: 1, number: 2 },
  content: { kind: "rejection", node: "b", reason: "not-listed" },
};
const seal = new AnnouncementSeal("web");

test("an announcement needs the cluster's name and key, and every byte is authenticated", () => {
  const datagram = seal.seal({ announcement }, NEW);
  assert.deepEqual(seal.open(datagram, NEW, []), { announcement });
  assert.equal(seal.open(datagram, OLD, []), undefined);
  assert.equal(new AnnouncementSeal("db").open(datagram, NEW, []), undefined);
  for (const [index, byte] of datagram.entries()) {
    const altered = Buffer.from(datagram).fill(byte ^ 1, index, index + 1);
    assert.equal(seal.open(altered, NEW, []), undefined);
    assert.equal(seal.open(datagram.subarray(0, index), NEW, []), undefined);
  }
});

test("a retired key is reported as such, and its holder can read the answer", () => {
  const retiredKey = OLD.clusterKey.toString("hex");
  assert.deepEqual(seal.open(seal.seal({ announcement }, OLD), NEW, [retiredKey]), { announcement, retiredKey });
  assert.deepEqual(seal.open(seal.seal({ announcement, retiredKey }, NEW), OLD, []), { announcement });
});

test("the second key of a rotation is reported as such", () => {
  const keys = { ...NEW, alternateKey: OLD.clusterKey };
  assert.deepEqual(seal.open(seal.seal({ announcement }, OLD), keys, []), { announcement, isAlternateKey: true });
  assert.deepEqual(seal.open(seal.seal({ announcement }, NEW), keys, []), { announcement });
});

test("a heartbeat with a former id is accepted from the node's address, and only in its own name", () => {
  const common = { ...NEW, cluster: "web", incarnation: 1 };
  const datagram = new HeartbeatSealer({ ...common, self: "b", nodeIds: { b: 2 } }, 0).seal(Buffer.alloc(1));
  const opener = new HeartbeatOpener({ ...common, self: "a", nodeIds: { a: 1, c: 3, b: 4 } }, 0);
  assert.deepEqual(opener.open(datagram, "c"), { ok: false, reason: "unknown node" });
  assert.equal(opener.open(datagram, "b").ok, true);
  assert.equal(opener.open(datagram, "b").ok, false, "a replay");
});

test("under a retired key, the node list of a large cluster is read, but no more bytes or fields", () => {
  const isOpened = (nodeCount: number, address: string) => {
    const addresses = Array.from({ length: 8 }, () => address);
    const nodes = Object.fromEntries(
      Array.from({ length: nodeCount }, (_, index) => [`node${index}`, { id: index + 1, addresses, votes: 1 }]),
    );
    const content = { kind: "node-list", membership: { nodes, quorum: DEFAULT_QUORUM } } as const;
    const datagram = seal.seal({ announcement: { ...announcement, content } }, OLD);
    assert.ok(seal.open(datagram, OLD, []));
    return seal.open(datagram, NEW, [OLD.clusterKey.toString("hex")]) !== undefined;
  };
  assert.equal(isOpened(32, "2001:0db8:1111:2222:3333:4444:5555:6666"), true);
  assert.equal(isOpened(64, "::1"), false);
  assert.equal(isOpened(16, "x".repeat(200)), false);
});
