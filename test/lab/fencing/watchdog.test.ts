// Tags: timed
/** Watchdog self-fencing with real daemons. The mock device (lab/devices/watchdog.ts) resets the whole machine. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { assertSafety } from "../../../lab/common/safety.js";
import { TIMING_PROFILES } from "../../../src/core/model/timing.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const DEVICE_TIMEOUT_MS = 5000;
const STONITH_WATCHDOG_TIMEOUT_MS = 13_000;
const NAMES = ["lb1", "lb2", "lb3"];

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 20_000 });
  let cluster: Cluster;

  /** Waits until `web` runs on a node other than the victim, and returns that node. */
  async function waitForRecovery(victim: string): Promise<string> {
    const isOtherNode = (node: string | undefined) => node !== undefined && node !== victim;
    const status = await cluster.waitFor("web runs elsewhere", (model) => isOtherNode(activeNode(model, "web")));
    return activeNode(status, "web") ?? "";
  }

  async function waitUntilArmed(): Promise<string> {
    const status = await cluster.waitFor(
      "all nodes are members with an armed watchdog, and web runs",
      (model) =>
        NAMES.every(
          (name) => isMember(model, name) && model.state.status.nodes[name]?.watchdogMs === DEVICE_TIMEOUT_MS,
        ) && activeNode(model, "web") !== undefined,
    );
    return activeNode(status, "web") ?? "";
  }

  test("every node arms its watchdog once stonith-watchdog-timeout is set", async () => {
    cluster = await Cluster.start(lab(), { tokenMs: TIMING_PROFILES.default, watchdogMs: DEVICE_TIMEOUT_MS });
    await cluster.waitFor("a DC", (model) => NAMES.every((name) => isMember(model, name)));
    assert.ok(NAMES.every((name) => !cluster.watchdog(name).running));
    await cluster.load(
      stringify({
        properties: { "stonith-watchdog-timeout": `${STONITH_WATCHDOG_TIMEOUT_MS}ms` },
        rsc_defaults: { "resource-stickiness": 100 },
        resources: { web: { agent: "ocf:quorate:Dummy" } },
      }),
    );
    await waitUntilArmed();
    // This process may not yet have read the daemons' writes.
    await eventually("every watchdog runs", () => assert.ok(NAMES.every((name) => cluster.watchdog(name).running)));
    assert.equal(await cluster.crm("fence", "show", "lb1"), "lb1: its 5s watchdog; never tested\n");
  });

  test("a node whose daemon hangs is reset, and its resource moves only after the watchdog timeout", async () => {
    const victim = await waitUntilArmed();
    const began = monotonicMs();
    cluster.node(victim).signalDaemon("SIGSTOP");
    const waitingMessage = new RegExp(`waiting \\d+ s more for the watchdog to reset ${victim}`);
    await cluster.waitFor(`${victim} is lost`, (model) => !isMember(model, victim));
    assert.match(await cluster.status(), waitingMessage);
    await waitForRecovery(victim);
    assertSafety("recovery follows the reset", () => assert.ok(cluster.watchdog(victim).resets.length > 0));
    assert.equal(cluster.watchdog(victim).resets.length, 1, "the node was reset before its resource was recovered");
    const elapsedMs = monotonicMs() - began;
    assertSafety("recovery waits for the watchdog", () =>
      assert.ok(elapsedMs > STONITH_WATCHDOG_TIMEOUT_MS, `recovered after ${elapsedMs} ms`),
    );
  });

  test("an unplugged node restarts its daemon or is reset, and rejoins when reconnected", async () => {
    const victim = await waitUntilArmed();
    const { machine } = cluster.node(victim);
    const began = monotonicMs();
    await lab().network.unplug(machine.port(0));
    await waitForRecovery(victim);
    const elapsedMs = monotonicMs() - began;
    assertSafety("recovery waits for the watchdog", () =>
      assert.ok(elapsedMs > STONITH_WATCHDOG_TIMEOUT_MS, `recovered after ${elapsedMs} ms`),
    );
    const restartCount = cluster.node(victim).unexpectedExits.length + cluster.watchdog(victim).resets.length;
    assertSafety("recovery follows the self-fencing", () =>
      assert.ok(restartCount > 0, "the daemon was not restarted and the machine was not reset"),
    );
    await lab().network.plug(machine.port(0));
    await waitUntilArmed();
  });

  test("a clean shutdown disarms the watchdog", async () => {
    await waitUntilArmed();
    const resets = cluster.watchdog("lb3").resets.length;
    await cluster.node("lb3").stopDaemon();
    assert.equal(cluster.watchdog("lb3").running, false);
    assertSafety("a shutdown causes no reset", () => assert.equal(cluster.watchdog("lb3").resets.length, resets));
  });
});
