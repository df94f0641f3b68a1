// Tags: safety
/**
 * Tests the lease gate against the real kernel, as a client sees it. The test process is the holder: its addresses are
 * permanent and on the lab's switch, so only the gate can silence them.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { afterEach, before, beforeEach, describe, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { runOrFail } from "../../../lab/common/command.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { BuiltInAgents } from "../../../src/agents/builtin/built-in-agents.js";
import type { OperationSpec } from "../../../src/core/cib/operations/operation-spec.js";
import type { OperationResult } from "../../../src/core/protocol/host-io.js";
import { LeaseGate } from "../../../src/daemon/gate/lease-gate.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const OWN = "198.18.0.2";
const VIP4 = "198.18.0.100";
const VIP6 = "fd00:18::100";
const SUCCESS: OperationResult = { kind: "exited", rc: 0, exitReason: "", execMs: 0, queueMs: 0 };
const LONG_MS = 600_000;

function operation(name: string, type = "vip"): OperationSpec {
  const params = { ip: `${VIP4},FD00:18:0::100`, CRM_meta_requires: "lease" };
  const agent = { class: "ocf", provider: "quorate", type } as const;
  return { resource: "vip", agent, operation: name, interval: 0, timeoutMs: 20_000, params };
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  describe("the lease gate", () => {
    let client: Machine;
    let gate: LeaseGate;
    let reports: (string | undefined)[];
    let lateRenewals: string[][];
    let now: () => number;
    let tokenMs: number;

    const isConfirmed = () => reports.length > 0 && reports.at(-1) === undefined;
    const renew = (ms: number, seconds = 600) => gate.setLease("vip", seconds, performance.now() + ms);
    const ping = async (address: string) => (await client.run(["ping", "-c1", "-W0.2", address])).code === 0;
    const untilOpen = () =>
      eventually("the gate is open", async () => {
        assert.ok(await ping(VIP4));
        assert.ok(await ping(VIP6));
      });

    function createGate(): void {
      reports = [];
      lateRenewals = [];
      gate = new LeaseGate({
        now: () => now(),
        tokenMs: () => tokenMs,
        report: (problem) => reports.push(problem),
        reportLateRenewals: (closedSince) => lateRenewals.push(Object.keys(closedSince)),
        warn: () => undefined,
      });
      gate.setEnabled(true);
    }

    async function openGate(): Promise<void> {
      createGate();
      await eventually("the gate is confirmed", () => assert.ok(isConfirmed()));
    }

    /** Resolves when the kernel has applied the lease, because a start waits for that. */
    async function start(ms: number, seconds?: number): Promise<void> {
      renew(ms, seconds);
      await gate.around(operation("start"), async () => SUCCESS);
    }

    /** First with the client's cached MAC address, then with ARP and NDP. */
    async function assertSilent(): Promise<void> {
      assert.deepEqual(await Promise.all([ping(VIP4), ping(VIP6)]), [false, false]);
      await client.runOrFail(["ip", "neigh", "flush", "all"]);
      await Promise.all([ping(VIP4), ping(VIP6)]);
      assert.doesNotMatch(await client.runOrFail(["ip", "neigh"]), /100 .*lladdr/);
    }

    before(async () => {
      client = await lab().startClient("client");
      await client.runOrFail(["ip", "address", "add", "fd00:18::51/64", "dev", "eth0", "nodad"]);
      // The IPv4 address is on another interface than the one that answers for it.
      const addresses = [`${OWN}/24 dev lab-switch`, `${VIP4}/32 dev lo`, `${VIP6}/64 dev lab-switch nodad`];
      for (const address of addresses) await runOrFail(["ip", "address", "add", ...address.split(" ")]);
    });

    beforeEach(async () => {
      now = () => performance.now();
      tokenMs = 1000;
      await openGate();
      await start(LONG_MS);
      await untilOpen();
    });

    afterEach(() => gate.close());

    test("the addresses are silent after the deadline, until a renewal or the end of a migration", async () => {
      await start(100);
      await delay(110);
      await assertSilent();
      await eventually("the node's own address answers", async () => assert.ok(await ping(OWN)));
      renew(LONG_MS);
      await untilOpen();
      await start(0);
      await gate.around(operation("migrate_to", "routed-vip"), async () => SUCCESS);
      await assertSilent();
      await gate.around(operation("migrate_to"), async () => SUCCESS);
      await untilOpen();
    });

    test("a renewal that reaches the kernel after the deadline is reported, and so is the end of the lapse", async () => {
      await start(100);
      assert.deepEqual(lateRenewals, []);
      await delay(110);
      await start(LONG_MS);
      assert.deepEqual(lateRenewals, [["vip"], []]);
    });

    test("gratuitous ARP, which bypasses the packet filter, is held back while the gate is closed", async (context) => {
      const address = "198.18.0.101";
      const agents = new BuiltInAgents();
      context.after(() => agents.close());
      await runOrFail(["ip", "address", "add", `${address}/24`, "dev", "lab-switch"]);
      await client.runOrFail(["sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/eth0/arp_accept"]);
      const isAnnounced = async () => (await client.runOrFail(["ip", "neigh", "show", address])).includes("lladdr");
      renew(0);
      const spec = operation("start");
      await gate.around({ ...spec, params: { ...spec.params, ip: address } }, async () => SUCCESS);
      const environment = { OCF_RESKEY_ip: address, OCF_RESKEY_CRM_meta_requires: "lease" };
      await agents.run({ type: "vip", action: "announce", environment, timeoutMs: LONG_MS });
      await delay(100);
      assert.equal(await isAnnounced(), false);
      renew(LONG_MS);
      await eventually("the announcement arrives", async () => assert.ok(await isAnnounced()));

      // A monitor sends nothing itself, so these are the periodic announcements.
      const forget = () => client.runOrFail(["ip", "neigh", "flush", "to", address]);
      agents.close();
      const periodic = new BuiltInAgents();
      context.after(() => periodic.close());
      renew(0);
      await gate.around({ ...spec, params: { ...spec.params, ip: address } }, async () => SUCCESS);
      await forget();
      const monitor = { type: "vip", action: "monitor", timeoutMs: LONG_MS };
      await periodic.run({ ...monitor, environment: { ...environment, OCF_RESKEY_announce_interval: "1" } });
      await delay(1200);
      assert.equal(await isAnnounced(), false);
      renew(LONG_MS);
      await eventually("a periodic announcement arrives", async () => assert.ok(await isAnnounced()));
    });

    test("an address on two interfaces is silent on the one whose lease has ended", async () => {
      const LINK_LOCAL = "fe80::1";
      await runOrFail(["ip", "address", "add", `${LINK_LOCAL}/64`, "dev", "lab-switch", "nodad"]);
      const lease = async (nic: string, ms: number) => {
        const spec = operation("start");
        gate.setLease(nic, 600, performance.now() + ms);
        const params = { ...spec.params, ip: `${VIP4} ${LINK_LOCAL}`, nic };
        await gate.around({ ...spec, resource: nic, params }, async () => SUCCESS);
      };
      const answers = () => Promise.all([ping(VIP4), ping(`${LINK_LOCAL}%eth0`)]);
      await lease("other", 0);
      await lease("lab-switch", LONG_MS);
      await eventually("both answer", async () => assert.ok((await answers()).every(Boolean)));
      await lease("other", LONG_MS);
      await lease("lab-switch", 0);
      assert.deepEqual(await answers(), [false, false]);
      const saved = await runOrFail(["nft", "list", "table", "inet", "quorate-lease"]);
      assert.match(saved, /"lab-switch" \. fe80::1/);
      await runOrFail(["nft", "--check", "-f", "-"], { input: saved });
      for (const nic of ["other", "lab-switch"]) gate.setLease(nic, Number.POSITIVE_INFINITY, undefined);
      await untilOpen();
    });

    test("a renewal that was computed before a freeze does not reopen the gate", async () => {
      await start(0);
      // One of the update's readings of the clock is the one from which it computes the timeouts.
      for (let frozenRead = 1; frozenRead <= 6; frozenRead++) {
        const deadline = performance.now() + 500;
        gate.setLease("vip", 600, deadline);
        let reads = 0;
        now = () => {
          const time = performance.now();
          if (++reads === frozenRead)
            Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, deadline + 10 - time);
          return time;
        };
        await eventually("the freeze is over", () => assert.ok(reads >= frozenRead));
        assert.deepEqual(await Promise.all([ping(VIP4), ping(VIP6)]), [false, false], `at reading ${frozenRead}`);
      }
      await assertSilent();
    });

    test("a daemon that is slow at every step still renews, and its gate stays confirmed", async () => {
      await start(0);
      now = () => {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 170);
        return performance.now();
      };
      tokenMs = 60_000;
      await start(LONG_MS);
      now = () => performance.now();
      await untilOpen();
      assert.deepEqual(reports, [undefined]);
    });

    test("renewals, a takeover after a probe, and a stop make no transaction", async (context) => {
      const spec = operation("monitor");
      const other = { ...spec, resource: "other", params: { ...spec.params, ip: "198.18.0.7" } };
      await gate.around(other, async () => SUCCESS);
      await eventually("the rules cover the address", async () =>
        assert.match(await runOrFail(["nft", "list", "chain", "inet quorate-lease prerouting"]), /198\.18\.0\.7/),
      );
      const monitor = spawn("stdbuf", ["-oL", "nft", "monitor"], { stdio: ["ignore", "pipe", "inherit"] });
      context.after(() => monitor.kill());
      let events = "";
      monitor.stdout.on("data", (chunk) => (events += chunk));
      const untilSeen = (table: string) =>
        eventually("the monitor reports a transaction", async () => {
          await runOrFail(["nft", `add table ip ${table}; delete table ip ${table}`]);
          assert.ok(events.includes(`delete table ip ${table}`));
        });
      await untilSeen("first");
      for (const ms of [300, 20_000, 0, 700]) await start(ms);
      gate.setLease("other", 2, performance.now() + 700);
      for (const name of ["start", "stop"]) await gate.around({ ...other, operation: name }, async () => SUCCESS);
      await start(700);
      await untilSeen("last");
      assert.doesNotMatch(events, /quorate|by process \d+ \((?!nft)/);
    });

    test("a ruleset that is saved after a lease has grown can be loaded", async () => {
      await start(0, 1);
      await start(700, 2);
      await start(20_000, 22);
      await runOrFail(["unshare", "--net", "nft", "-f", "-"], { input: await runOrFail(["nft", "list", "ruleset"]) });
    });

    test("a new daemon keeps the deadline of an address that it does not know yet, and renews it without a gap", async () => {
      await gate.close();
      // These are the sets and rules of a released daemon that matter for IPv4.
      const rule = (field: string) => `ip ${field} @guarded4 ip ${field} != @open4 drop`;
      const set = (name: string, timeout: string) =>
        `set ${name} { type ipv4_addr; flags timeout; elements = { ${VIP4} timeout ${timeout} }; }`;
      const load = (timeout: string) =>
        runOrFail(["nft", "-f", "-"], {
          input: `flush ruleset
            table inet quorate-lease { ${set("guarded4", "10m")}; ${set("open4", timeout)}
              chain prerouting { type filter hook prerouting priority -500; ${rule("daddr")}; }
              chain postrouting { type filter hook postrouting priority 500; ${rule("saddr")}; }; }`,
        });
      await load("100ms");
      await openGate();
      await delay(110);
      assert.equal(await ping(VIP4), false);
      await gate.close();
      await load("5m");
      const pings = client.runOrFail(["ping", "-q", "-c200", "-i0.005", VIP4]);
      await delay(200);
      await openGate();
      await start(LONG_MS);
      assert.match(await pings, / 0% packet loss/);
      await start(0);
      await assertSilent();
    });

    test("a loopback interface that is down is reported, and the gate recovers", async () => {
      await runOrFail(["ip", "link", "set", "lo", "down"]);
      renew(LONG_MS);
      await eventually("it is reported", () => assert.match(reports.at(-1) ?? "", /ENETDOWN.* lo is up/)).finally(() =>
        runOrFail(["ip", "link", "set", "lo", "up"]),
      );
      await eventually("the gate is confirmed", () => assert.ok(isConfirmed()));
      await untilOpen();
    });

    test("a table that somebody has deleted is restored by the next renewal", async () => {
      await runOrFail(["nft", "delete", "table", "arp", "quorate-lease"]);
      await start(LONG_MS);
      await eventually("the table is back", async () =>
        assert.match(await runOrFail(["nft", "list", "tables", "arp"]), /quorate-lease$/m),
      );
    });

    test("the gate stays closed through a flushed ruleset, and then through the death of the daemon", async () => {
      await start(0);
      await runOrFail(["nft", "flush", "ruleset"]);
      await assertSilent();
      await start(LONG_MS);
      await untilOpen();
      await start(0);
      await gate.close();
      await assertSilent();
      await openGate();
      await assertSilent();
    });

    test("rules that the kernel refuses are reported, and loaded once it accepts them", async () => {
      gate.setEnabled(false);
      await gate.close();
      const rival = spawn("nft", ["--interactive"], {
        stdio: ["pipe", "ignore", "inherit"],
        env: { ...process.env, HOME: "/none" },
      });
      rival.stdin.write("add table inet quorate-lease { flags owner; }\n");
      await eventually("the table is taken", async () =>
        assert.match(await runOrFail(["nft", "list", "ruleset", "inet"]), /owner/),
      );
      createGate();
      await eventually("it is reported", () =>
        assert.match(reports.at(-1) ?? "", /refused the rules: .*EPERM/),
      ).finally(() => rival.kill());
      await start(LONG_MS);
      await untilOpen();
      await eventually("the gate is confirmed", () => assert.ok(isConfirmed()));
      await start(0);
      await assertSilent();
    });

    test("a thousand addresses are gated together", async () => {
      const others = Array.from({ length: 1100 }, (_, index) => `198.19.${index >> 8}.${index & 255}`);
      const addresses = [...others, VIP4, VIP6].map((address) => ({ address }));
      gate.track("vip", addresses);
      const isGuarded = async () =>
        (await runOrFail(["nft", "list", "set", "inet quorate-lease guarded4"])).includes(`${others.at(-1)} `);
      await eventually("all are guarded", async () => assert.ok(await isGuarded()));
      await untilOpen();
      renew(0);
      await eventually("the gate is closed", async () => assert.ok(!(await ping(VIP4))));
      await assertSilent();
    });

    test("a gate that nobody maintains, or that a saved ruleset restores, opens after the address lifetime", async () => {
      await start(0, 1);
      const saved = await runOrFail(["nft", "list", "ruleset"]);
      await gate.close();
      await untilOpen();
      await runOrFail(["nft", "-f", "-"], { input: `flush ruleset\n${saved}` });
      await untilOpen();
      await openGate();
      await runOrFail(["nft", "-f", "-"], { input: `flush ruleset\n${saved}` });
      await start(LONG_MS);
      assert.deepEqual([await ping(VIP4), reports], [true, [undefined]], "the daemon takes over the restored tables");
    });

    test("nothing is left when leases are no longer used", async () => {
      await start(0);
      gate.setLease("vip", Number.POSITIVE_INFINITY, undefined);
      await untilOpen();
      gate.setEnabled(false);
      await eventually("the tables are gone", async () =>
        assert.doesNotMatch(await runOrFail(["nft", "list", "tables"]), /quorate/),
      );
    });
  });
});
