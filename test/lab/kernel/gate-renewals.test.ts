// Tags: safety
/** Tests the frames that renew the lease gate against the real kernel. The test process is the holder. */
import assert from "node:assert/strict";
import { afterEach, before, beforeEach, describe, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { runOrFail } from "../../../lab/common/command.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { parseElement } from "../../../src/daemon/gate/coverage.js";
import { FIELDS, type Order } from "../../../src/daemon/gate/frames.js";
import { type FrameSender, GateSession } from "../../../src/daemon/gate/gate-session.js";
import { sendMarkedFrame } from "../../../src/linux/packet-socket.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const VIP4 = "198.18.0.100";
const KEYS = [VIP4, "2001:2::100", `${VIP4}%eth9`, "fe80::1%eth9"];
const ELEMENTS = KEYS.map(parseElement);
/** Long enough for a busy machine. */
const NONCE_MS = 320;
const OPEN_MS = 19_500;

type Sent = Parameters<FrameSender>;

const nft = (script: string) => runOrFail(["nft", "-f", "-"], { input: script });

/** Returns the number of elements in the sets of all tables whose names begin with this word. */
async function countElements(kind: "open" | "guarded"): Promise<number> {
  const sets = (await runOrFail(["nft", "list", "ruleset"])).matchAll(/set (\w+) \{[^}]*elements = \{([^}]*)\}/g);
  return [...sets].flatMap(([, name = "", elements = ""]) => (name.startsWith(kind) ? elements.split(",") : [])).length;
}
/** Each IPv4 key is in four tables, and each IPv6 key in two. */
const ALL = 12;

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  describe("a renewal of the lease gate", () => {
    let client: Machine;
    let session: GateSession;
    let send: FrameSender;

    const orders = (openMs: number, isFresh = openMs === 0): Order[] =>
      ELEMENTS.map((element) => ({ element, isFresh, openMs, guardedMs: 34_000 }));
    const renew = (openMs: number, isFresh?: boolean) => session.renew(NONCE_MS, () => orders(openMs, isFresh));
    const isNonce = (packet: Buffer) => packet.readUInt32BE(FIELDS.nonceMs.offset) > 0;

    /** Returns the frames of a renewal that opens the gate, which the kernel has not seen unless they `pass`. */
    async function withhold(pass: (packet: Buffer) => boolean): Promise<Sent[]> {
      const withheld: Sent[] = [];
      send = (...sent) => (pass(sent[1]) ? sendMarkedFrame(...sent) : withheld.push(sent));
      assert.equal(await renew(OPEN_MS), "refused");
      send = sendMarkedFrame;
      return withheld;
    }

    before(async () => {
      client = await lab().startClient("client");
      await runOrFail(["ip", "address", "add", `${VIP4}/24`, "dev", "lab-switch"]);
    });

    beforeEach(async () => {
      send = sendMarkedFrame;
      session = new GateSession(
        () => performance.now(),
        undefined,
        (...sent) => send(...sent),
      );
      await session.install(ELEMENTS);
      assert.equal(await renew(0), "applied");
      assert.deepEqual([await countElements("guarded"), await countElements("open")], [ALL, 0]);
    });

    afterEach(async () => {
      await session.close();
      await nft("flush ruleset");
    });

    test("it opens every table, a shorter timeout replaces a longer one, and a release leaves nothing", async () => {
      assert.equal(await renew(OPEN_MS), "applied");
      assert.equal(await countElements("open"), ALL);
      assert.equal(await renew(20, false), "applied");
      await delay(40);
      assert.equal(await countElements("open"), 0);
      await renew(OPEN_MS);
      await session.renew(NONCE_MS, () => orders(0).map((each) => ({ ...each, guardedMs: 0 })));
      assert.deepEqual([await countElements("guarded"), await countElements("open")], [0, 0]);
    });

    test("frames that arrive after their nonce has expired do nothing, even while a later nonce lives", async () => {
      const late = await withhold(isNonce);
      await session.renew(NONCE_MS, () => {
        for (const sent of late) sendMarkedFrame(...sent);
        return [];
      });
      assert.equal(await countElements("open"), 0);
    });

    test("no order is sent before the kernel has confirmed the nonce", async () => {
      assert.ok((await withhold(() => false)).every(([, packet]) => isNonce(packet)));
    });

    test("frames that the kernel handles later count, and the loss of one is noticed", async () => {
      send = (...sent) => void setTimeout(sendMarkedFrame, 5, ...sent);
      assert.equal(await renew(OPEN_MS), "applied");
      let orderCount = 0;
      assert.equal((await withhold((packet) => isNonce(packet) || ++orderCount !== 3)).length, 1);
    });

    test("an address that the rules do not cover is refused", async () => {
      const [order = assert.fail()] = orders(OPEN_MS);
      assert.equal(
        await session.renew(NONCE_MS, () => [{ ...order, element: parseElement("198.18.0.101") }]),
        "refused",
      );
    });

    test("copies of the frames do nothing from the network or from a socket that needs no privilege, even with the right mark", async () => {
      const frames: Sent[] = [];
      send = (...sent) => frames.push(sent) && isNonce(sent[1]) && sendMarkedFrame(...sent);
      await renew(OPEN_MS);
      await nft(`table netdev site {
        chain first { type filter hook ingress devices = { lo, lab-switch } priority -2000000; meta mark set 7; }; }`);
      const hex = frames.map(
        ([destination, packet]) => `${destination.toString("hex", 2, 4)}:${packet.toString("hex")}`,
      );
      const onLink = `my ($index) = \`ip -o link show dev $ENV{NIC}\` =~ /^(\\d+)/; socket my $s, 17, 2, 0 or die $!;
        for my $to ("\\xff" x 6, "\\2\\0\\0\\0\\0\\0") { for (@ARGV) { my ($type, $packet) = split /:/;
          send $s, pack("H*", $packet), 0, pack("S H4 i S C C a8", 17, $type, $index, 1, 0, 6, $to) or die $!; } }`;
      await client.runOrFail(["env", "NIC=eth0", "perl", "-e", onLink, ...hex]);
      // The payload of UDP begins at byte 28, and the bytes from there on are those of a frame.
      const overUdp = `use Socket; socket my $s, AF_INET, SOCK_DGRAM, 0 or die $!;
        send $s, substr(pack("H*", (split /:/)[1]), 28), 0, pack_sockaddr_in(9, inet_aton("${VIP4}")) for @ARGV`;
      await runOrFail(["perl", "-e", overUdp, ...hex]);
      assert.equal(await countElements("open"), 0);
      const otherSecret = hex.map((each) => `${each.slice(0, 85)}${"0".repeat(16)}${each.slice(101)}`);
      await runOrFail(["env", "NIC=lo", "perl", "-e", onLink, ...otherSecret]);
      assert.equal(await countElements("open"), 0);
      await runOrFail(["env", "NIC=lo", "perl", "-e", onLink, ...hex]);
      assert.equal(await countElements("open"), ALL, "with CAP_NET_RAW on this host, the same copies work");
    });

    test("no rule of the host sees a frame, whether it is refused or not, and also after a firewall reload", async () => {
      const late = await withhold(isNonce);
      await nft(`flush ruleset
        table netdev site { chain first { type filter hook ingress device lo priority -9999; meta protocol != arp counter drop; }; }
        table inet site { chain first { type filter hook prerouting priority -9999; iif lo counter drop; }; }
        table arp site { chain first { type filter hook input priority -9999; iif lo counter drop; }; }`);
      for (const sent of late) sendMarkedFrame(...sent);
      assert.equal(await renew(OPEN_MS), "owned-only");
      const counters = (await runOrFail(["nft", "list", "ruleset"])).match(/counter packets \d+/g);
      assert.deepEqual(counters, Array(3).fill("counter packets 0"));
    });

    test("IPv6 addresses are renewed although the loopback interface has no IPv6", async () => {
      await runOrFail(["sh", "-c", "echo 1 >/proc/sys/net/ipv6/conf/lo/disable_ipv6"]);
      assert.equal(await renew(OPEN_MS), "applied");
    });

    for (const damage of ["flush table arp quorate-lease", "add table inet quorate-lease { flags dormant; }"]) {
      test(`the ordinary tables are found damaged and are repaired after "${damage}"`, async () => {
        await nft(damage);
        assert.equal(await renew(OPEN_MS), "owned-only");
        await session.install([]);
        assert.equal(await renew(OPEN_MS), "applied");
      });
    }
  });
});
