/** The fencer asks only for the actions that an agent has, and runs them where the agent needs them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Values } from "../../../../../src/core/cib/configuration.js";
import type { FenceAgentProfile } from "../../../../../src/core/cib/health/fence-agents.js";
import { device, FencerHarness } from "./fencer-harness.js";
import { BMC, CRASH_DUMP, HYPERVISOR, OLD_SWITCH, STORAGE } from "./profiles.js";

function fencerWith(profile: FenceAgentProfile, params?: Values): FencerHarness {
  return new FencerHarness({ resources: [device("x", params)] }, ["a", "b"], { a: profile });
}

function twoDevicesFor(target: string, profile: FenceAgentProfile): FencerHarness {
  const fencingTopology = [{ target, index: 1, devices: ["x", "y"] }];
  return new FencerHarness({ resources: [device("x"), device("y")], fencingTopology }, ["a", "b"], { a: profile });
}

test("reboot becomes off only if the agent has no reboot, and the record says what was done", () => {
  const outcome = (fencer: FencerHarness) => {
    const { action, leavesRunning } = fencer.fence("c").agentExits(0).records.at(-1) ?? {};
    return [fencer.runs[0]?.action, action, leavesRunning];
  };
  assert.deepEqual(outcome(fencerWith(HYPERVISOR)), ["reboot", "reboot", undefined]);
  assert.deepEqual(outcome(fencerWith(STORAGE)), ["off", "off", true]);
  assert.deepEqual(outcome(fencerWith(CRASH_DUMP)), ["off", "off", undefined]);
  assert.equal(outcome(fencerWith(STORAGE, { pcmk_host_list: "c", pcmk_reboot_action: "cut" }))[0], "cut");
});

test("an agent is not asked for a list or a power state that it cannot give", () => {
  const withoutList = fencerWith(BMC, { port_as_ip: "1" }).fence("c");
  assert.deepEqual(withoutList.lines, ["c not fenced: no fence device can fence c"]);
  const delayed = fencerWith(CRASH_DUMP, { pcmk_host_list: "c", pcmk_delay_base: "3s" }).fence("c");
  assert.deepEqual(delayed.lines, []);
  assert.deepEqual(delayed.at(3000).lines, ["a runs x off"]);
});

test("an action that must run on the target runs nowhere else", () => {
  const local = { ...HYPERVISOR, onTarget: ["on", "reboot"] };
  assert.deepEqual(fencerWith(local).fence("b", { action: "on" }).lines, ["b runs x on"]);
  assert.deepEqual(fencerWith(local).fence("c").lines, [
    "c not fenced: x cannot fence c: the fence device works only on the node itself",
  ]);
  const level = twoDevicesFor("c", local).fence("c").agentExits(0).agentExits(0);
  assert.deepEqual(level.lines, ["a runs x off", "a runs y off", "c fenced"]);
});

test("a topology does not make a device switch the machine of another node", () => {
  const resources = [device("x", { pcmk_host_list: "b", plug: "2" })];
  const fencingTopology = [{ target: "c", index: 1, devices: ["x"] }];
  const { lines } = new FencerHarness({ resources, fencingTopology }).fence("c");
  assert.deepEqual(lines, [
    "c not fenced: x cannot fence c: the fence device always switches one machine, which may be that of another node",
  ]);
});

test("the call follows the agent's version on the node that runs it", () => {
  const fencer = new FencerHarness({ resources: [device("x")] }, ["a", "b"], { a: HYPERVISOR, b: OLD_SWITCH });
  const targets = fencer
    .fence("c")
    .agentExits(1)
    .runs.map(({ params }) => [params.plug, params.port]);
  assert.deepEqual(targets, [
    ["c", undefined],
    [undefined, "c"],
  ]);
});

test("a DC that outlives the first of its two power supplies is no false success", () => {
  const fencer = twoDevicesFor("a", HYPERVISOR).fence("a").agentExits(0);
  assert.deepEqual(fencer.lines, ["b runs x off", "b runs y off"]);
  assert.match(fencer.agentExits(0).lines.at(-1) ?? "", /^a not fenced: y reported success, but/);
});

test("unfencing asks a device with a dynamic list before it settles for a power switch", () => {
  const fabric = { ...device("fabric", {}), meta: [{ id: "", score: 0, values: { provides: "unfencing" } }] };
  const fencer = new FencerHarness({ resources: [device("x"), fabric] }).fence("b", { action: "on" });
  assert.deepEqual(fencer.agentExits(0, "b").lines, ["a runs fabric list", "b runs fabric on b"]);
});

test("the record of a running agent says when it times out", () => {
  assert.equal(fencerWith(HYPERVISOR).at(5000).fence("c").records.at(-1)?.timesOutAt, 65_000);
});
