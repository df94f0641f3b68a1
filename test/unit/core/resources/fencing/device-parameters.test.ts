/** The effect of a fence device's `pcmk_*` parameters on the fencer. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fencerDeadline } from "../../../../../src/core/resources/fencing/fencer.js";
import { newFencer } from "../../../../../src/core/resources/fencing/fencer-state.js";
import { device, FencerHarness } from "./fencer-harness.js";

test("a failed list query is repeated by the next attempt", () => {
  const fencer = new FencerHarness({ resources: [device("power", {})] });
  fencer.fence("c").agentExits(1).agentExits(1);
  assert.deepEqual(fencer.lines.splice(0), [
    "a runs power list",
    "b runs power list",
    "c not fenced: power cannot list its targets: device error",
  ]);
  fencer.now = 1000;
  fencer.fence("c").agentExits(0, "b\nc\n").agentExits(0);
  assert.deepEqual(fencer.lines, ["a runs power list", "a runs power reboot c", "c fenced"]);
});

test("a device without a host list is queried for its targets", () => {
  const fencer = new FencerHarness({ resources: [device("rack", {})] });
  fencer.fence("c").agentExits(0, "c,\nd,\n").agentExits(0);
  assert.deepEqual(fencer.lines, ["a runs rack list", "a runs rack reboot c", "c fenced"]);
  const withoutTarget = new FencerHarness({ resources: [device("rack", {})] });
  assert.deepEqual(withoutTarget.fence("c").agentExits(0, "d,\n").lines, [
    "a runs rack list",
    "c not fenced: no fence device can fence c",
  ]);
});

test("devices with a static host list are tried before devices that must be queried", () => {
  const fencer = new FencerHarness({ resources: [device("rack", {}), device("power")] });
  fencer.fence("c").agentExits(1).agentExits(1).agentExits(0, "c").agentExits(0);
  assert.deepEqual(fencer.lines, [
    "a runs power reboot c",
    "b runs power reboot c",
    "a runs rack list",
    "a runs rack reboot c",
    "c fenced",
  ]);
});

test("pcmk_host_check=status accepts a target whose power is reported as on or off", () => {
  const params = { pcmk_host_check: "status", pcmk_host_map: "c:9" };
  const poweredOn = new FencerHarness({ resources: [device("bmc", params)] });
  assert.deepEqual(poweredOn.fence("c").agentExits(0).agentExits(0).lines, [
    "a runs bmc status 9",
    "a runs bmc reboot 9",
    "c fenced",
  ]);
  const poweredOff = new FencerHarness({ resources: [device("bmc", params)] });
  assert.deepEqual(poweredOff.fence("c").agentExits(2).lines, ["a runs bmc status 9", "a runs bmc reboot 9"]);
  const unknownPower = new FencerHarness({ resources: [device("bmc", params)] });
  assert.deepEqual(unknownPower.fence("c").agentExits(1).agentExits(1).lines, [
    "a runs bmc status 9",
    "b runs bmc status 9",
    "c not fenced: bmc cannot report the power state of c: device error",
  ]);
});

test("pcmk_host_argument selects the parameter that names the target, or omits it", () => {
  const agentParams = (argument: string) => {
    const fencer = new FencerHarness({
      resources: [device("vm", { pcmk_host_list: "c", pcmk_host_argument: argument, ip: "i" })],
    });
    return fencer.fence("c").runs[0]?.params;
  };
  assert.deepEqual(agentParams("uuid"), { uuid: "c", ip: "i", nodename: "c" });
  assert.deepEqual(agentParams("none"), { ip: "i", nodename: "c" });
});

test("each action has its own agent action name, timeout and retry count", () => {
  const params = {
    pcmk_host_check: "dynamic-list",
    pcmk_list_action: "show",
    pcmk_list_timeout: "5s",
    pcmk_list_retries: "3",
    pcmk_off_action: "cut",
    pcmk_off_timeout: "7s",
    pcmk_on_action: "feed",
    pcmk_on_timeout: "9s",
  };
  const queried = new FencerHarness({ resources: [device("x", params)] })
    .fence("c")
    .agentExits(1)
    .agentExits(1)
    .agentExits(1);
  assert.deepEqual(queried.lines.slice(0, 3), ["a runs x show", "b runs x show", "a runs x show"]);
  const fencingTopology = [{ target: "c", index: 1, devices: ["x", "y"] }];
  const rebooted = new FencerHarness({ resources: [device("x", params), device("y")], fencingTopology });
  rebooted.fence("c").agentExits(0).agentExits(0).agentExits(0);
  assert.deepEqual(
    rebooted.runs.map(({ action, timeoutMs }) => [action, timeoutMs]),
    [
      ["cut", 7000],
      ["off", 60_000],
      ["feed", 9000],
      ["on", 60_000],
    ],
  );
});

test("pcmk_action_limit limits the concurrent actions of a device", () => {
  const limitedToOne = new FencerHarness({
    resources: [device("power", { pcmk_host_check: "none", pcmk_action_limit: "1" })],
  });
  limitedToOne.fence("c").fence("d").fence("e");
  assert.deepEqual(limitedToOne.lines.splice(0), ["a runs power reboot c"]);
  assert.match(limitedToOne.progress("d"), /waiting for power, which is busy/);
  assert.deepEqual(limitedToOne.agentExits(0).agentExits(0).agentExits(0).lines, [
    "c fenced",
    "a runs power reboot d",
    "d fenced",
    "a runs power reboot e",
    "e fenced",
  ]);
  const concurrentActions = (limit: string) =>
    new FencerHarness({ resources: [device("power", { pcmk_host_check: "none", pcmk_action_limit: limit })] })
      .fence("c")
      .fence("d")
      .fence("e").lines.length;
  assert.deepEqual([concurrentActions("2"), concurrentActions("-1")], [2, 3]);
  const unlimited = new FencerHarness({ resources: [device("power")] });
  assert.deepEqual(unlimited.fence("c").fence("b").lines, ["a runs power reboot c", "a runs power reboot b"]);
});

test("pcmk_host_map sets the port, and pcmk_reboot_action sets the action", () => {
  const params = { pcmk_host_map: "b:7;c:9", pcmk_reboot_action: "off" };
  assert.deepEqual(new FencerHarness({ resources: [device("pdu", params)] }).fence("c").agentExits(0).lines, [
    "a runs pdu off 9",
    "c fenced",
  ]);
});

test("pcmk_delay_base also applies after a list query", () => {
  const fencer = new FencerHarness({ resources: [device("power", { pcmk_delay_base: "3s" })] });
  fencer.fence("c").agentExits(0, "c,\n");
  assert.deepEqual(fencer.lines.splice(0), ["a runs power list", "a runs power status c"]);
  assert.equal(fencerDeadline(fencer.state), 3000);
  assert.deepEqual(fencer.at(3000).agentExits(0).lines, ["a runs power reboot c", "c fenced"]);
});

test("pcmk_delay_max adds a random delay that varies by seed and stays below the maximum", () => {
  const params = { pcmk_host_list: "c", pcmk_delay_base: "c:2s", pcmk_delay_max: "10s" };
  const delays = Array.from({ length: 200 }, (_, seed) => {
    const fencer = new FencerHarness({ resources: [device("power", params)] });
    fencer.state = newFencer(seed);
    return fencerDeadline(fencer.fence("c").state);
  });
  assert.ok(delays.every((ms) => ms >= 2000 && ms < 10_000));
  assert.ok(new Set(delays).size > 180);
  assert.ok(Math.min(...delays) < 2500 && Math.max(...delays) > 9500);
});
