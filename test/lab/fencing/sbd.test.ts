// Tags: nightly, long
/**
 * Poison-pill fencing with Debian's sbd on every node and `fence_sbd`. On a message, sbd has the kernel reboot its
 * machine. The disk is a loop device, and the watchdog is a mock (lab/devices/watchdog.ts).
 */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { LONG_TOKEN_MS } from "../../../lab/cluster/token.js";
import { assertSafety } from "../../../lab/common/safety.js";
import type { LabWatchdog } from "../../../lab/devices/watchdog.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { fenceCount } from "../../../lab/services/site.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const PROGRAMS = { "/usr/sbin/sbd": "sbd", "/usr/sbin/fence_sbd": "fence-agents", "/sbin/losetup": "mount" };
const missing = Object.entries(PROGRAMS).flatMap(([path, name]) => (existsSync(path) ? [] : [name]));
/** sbd's watchdog and msgwait timeouts, which are stored on the disk. */
const WATCHDOG_S = 5;
const MSGWAIT_S = 10;

if (missing.length > 0)
  test("fencing by shared disk", { skip: `not installed: ${missing.join(", ")}` }, () => undefined);
else if (process.getuid?.() !== 0 || !existsSync("/dev/loop-control"))
  test("fencing by shared disk", { skip: "loop devices need root, and a kernel that has them" }, () => undefined);
else
  await inLab(import.meta.url, () => {
    // Boot takes longer than failure detection and msgwait, or the node would rejoin before fencing is confirmed.
    const lab = openLabForFile({ bootDelayMs: LONG_TOKEN_MS + MSGWAIT_S * 1000 + 4000 });
    const watchdogs = new Map<string, LabWatchdog>();
    let cluster: Cluster;
    let device = "";

    /** Starts sbd before the daemon, as its systemd unit would. */
    async function startSbd(machine: Machine): Promise<void> {
      const watchdog = watchdogs.get(machine.name)?.device ?? "";
      // -P twice: no Pacemaker integration. -T: the mock watchdog has no timeout ioctl. -R: no real-time priority.
      const sbd = `sbd -d ${device} -n ${machine.name} -P -P -w ${watchdog} -T -R watch`;
      const env = { SBD_SYNC_RESOURCE_STARTUP: "no" };
      await machine.runOrFail(["sh", "-c", `${sbd} </dev/null >/dev/null 2>&1`], { env });
    }

    async function waitForActiveNode(): Promise<string> {
      const status = await cluster.waitUntilSettled();
      return activeNode(status, "web") ?? "";
    }

    test("set-up: a cluster with sbd on every node and fence_sbd", async () => {
      device = (await lab().addSharedDisk("poison", 4 << 20)).device;
      cluster = await Cluster.start(lab());
      const [first] = cluster.nodes;
      await first?.machine.runOrFail(["sbd", "-d", device, "-1", `${WATCHDOG_S}`, "-4", `${MSGWAIT_S}`, "create"]);
      for (const { machine } of cluster.nodes) {
        // Without a slot, `watch` reads all 255 of them, and exits if that takes longer than the watchdog timeout.
        await machine.runOrFail(["sbd", "-d", device, "allocate", machine.name]);
        watchdogs.set(machine.name, lab().addWatchdog(machine, WATCHDOG_S * 1000));
        const { boot } = machine;
        machine.boot = async () => {
          await startSbd(machine);
          await boot();
        };
        await startSbd(machine);
      }
      await cluster.load(
        stringify({
          properties: { "stonith-timeout": "40s" },
          rsc_defaults: { "resource-stickiness": 100 },
          resources: {
            poison: { agent: "stonith:fence_sbd", params: { devices: device } },
            web: { agent: "ocf:quorate:Dummy" },
          },
        }),
      );
      await cluster.waitFor("the device is started", (model) => activeNode(model, "poison") !== undefined);
      await waitForActiveNode();
    });

    test("a message on the disk resets the machine", async () => {
      const { machine } = cluster.node("lb3");
      await cluster.node("lb1").machine.runOrFail(["sbd", "-d", device, "message", "lb3", "reset"]);
      await eventually("lb3 is reset", () => assert.ok(!machine.powered));
      await cluster.waitFor("lb3 is lost", (model) => !isMember(model, "lb3"));
      await cluster.waitFor("lb3 is back", (model) => isMember(model, "lb3"));
    });

    test("a node whose daemon hangs is fenced through the disk, its resource moves, and it rejoins", async () => {
      const victim = await waitForActiveNode();
      const previousFencings = fenceCount(await cluster.waitUntilSettled(), victim);
      cluster.node(victim).signalDaemon("SIGSTOP");
      await cluster.waitFor(`${victim} is fenced`, (model) => fenceCount(model, victim) === previousFencings + 1);
      const status = await cluster.waitFor("web runs", (model) => activeNode(model, "web") !== undefined);
      assert.notEqual(activeNode(status, "web"), victim);
      assertSafety("a fenced node is down", () => assert.equal(cluster.node(victim).machine.powered, false));
      await waitForActiveNode();
    });

    test("a node that loses the network but not the disk is fenced", async () => {
      const victim = await waitForActiveNode();
      const { machine } = cluster.node(victim);
      const previousFencings = fenceCount(await cluster.waitUntilSettled(), victim);
      await lab().network.unplug(machine.port(0));
      await cluster.waitFor(`${victim} is fenced`, (model) => fenceCount(model, victim) === previousFencings + 1);
      assertSafety("a fenced node is down", () => assert.equal(machine.powered, false));
      await lab().network.plug(machine.port(0));
      await waitForActiveNode();
    });

    test("crash_test --kill-sbd makes the watchdog reset the machine", async () => {
      const victim = await waitForActiveNode();
      const { machine } = cluster.node(victim);
      const before = watchdogs.get(victim)?.resets.length ?? 0;
      await cluster.node(victim).command("crm", "cluster", "crash_test", "-f", "--kill-sbd");
      await eventually(`${victim} is reset`, () => assert.ok(!machine.powered));
      assert.equal(watchdogs.get(victim)?.resets.length, before + 1);
      await cluster.waitFor(`${victim} is lost`, (model) => !isMember(model, victim));
      await cluster.waitFor(`${victim} is back`, (model) => isMember(model, victim));
    });

    test("the watchdog resets a machine whose sbd hangs", async () => {
      const victim = await waitForActiveNode();
      const { machine } = cluster.node(victim);
      assert.ok(machine.signalByName("sbd", "SIGSTOP") > 0);
      await eventually(`${victim} is reset`, () => assert.ok(!machine.powered));
      await waitForActiveNode();
    });
  });
