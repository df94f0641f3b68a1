import assert from "node:assert/strict";
import { test } from "node:test";
import type { Primitive } from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { fencerDeadline, resetFencer } from "../../../../../src/core/resources/fencing/fencer.js";
import { device, FencerHarness } from "./fencer-harness.js";

test("the DC runs the first device that can fence the target", () => {
  const fencer = new FencerHarness({ resources: [device("other", { pcmk_host_list: "z" }), device("power")] });
  assert.deepEqual(fencer.fence("c").agentExits(0).lines, ["a runs power reboot c", "c fenced"]);
});

test("the DC delegates its own fencing, and treats a reported success as a failure if it is still running", () => {
  const fencer = new FencerHarness({ resources: [device("power")] });
  const falseSuccess =
    "a not fenced: power reported success, but its target (the DC) is still running; check the device's host map";
  assert.deepEqual(fencer.fence("a").agentExits(0).lines, ["b runs power reboot a", falseSuccess]);
});

test("a failed device is retried on another member before the next device is tried", () => {
  const fencer = new FencerHarness({ resources: [device("first"), device("second")] });
  fencer.fence("c").agentExits(1).agentExits(1).agentExits(0);
  assert.deepEqual(fencer.lines, [
    "a runs first reboot c",
    "b runs first reboot c",
    "a runs second reboot c",
    "c fenced",
  ]);
});

test("the attempt fails when all devices fail, and requests are rejected during the backoff", () => {
  const fencer = new FencerHarness({ resources: [device("power", { pcmk_host_list: "c", pcmk_reboot_retries: "1" })] });
  fencer.fence("c").agentExits(1);
  assert.deepEqual(fencer.lines.splice(0), ["a runs power reboot c", "c not fenced: power: device error"]);
  assert.deepEqual(fencer.fence("c").lines.splice(0), ["c not fenced: attempt 1 failed; retrying in 1 s"]);
  fencer.now = 1000;
  assert.deepEqual(fencer.fence("c").agentExits(0).lines, ["a runs power reboot c", "c fenced"]);
});

test("a view change resends the running command, and its result is handled once", () => {
  const fencer = new FencerHarness({ resources: [device("power")] }, ["a", "b", "d"]);
  fencer.fence("c").loseMember("d").agentExits(0).agentExits(0);
  assert.deepEqual(fencer.lines, ["a runs power reboot c", "a runs power reboot c", "c fenced"]);
  assert.deepEqual(fencer.correlationIds, [fencer.correlationIds[0], fencer.correlationIds[0]]);
});

test("a command whose result never arrives times out", () => {
  const fencer = new FencerHarness({
    resources: [device("power")],
    properties: optionsOf({ "stonith-timeout": "20s" }),
  });
  fencer.fence("c");
  assert.equal(fencerDeadline(fencer.state), 30_000);
  fencer.at(29_999).at(30_000).agentExits(0);
  assert.deepEqual(fencer.lines, ["a runs power reboot c", "b runs power reboot c", "c fenced"]);
});

test("a former DC ignores results of its old attempts and does not reuse correlation ids", () => {
  const fencer = new FencerHarness({ resources: [device("power")] });
  const [correlationId] = fencer.fence("c").correlationIds;
  fencer.state = resetFencer(fencer.state);
  assert.deepEqual(fencer.agentExits(0).lines, ["a runs power reboot c"]);
  assert.ok((fencer.fence("c").correlationIds.at(-1) ?? 0) > (correlationId ?? 0));
});

test("a rejoin cancels pending fencing; an action in flight continues but is not retried", () => {
  const waiting = new FencerHarness({ resources: [device("power", { pcmk_host_list: "c", pcmk_delay_base: "5s" })] });
  waiting.fence("c").rejoin("c").at(5000);
  assert.deepEqual(waiting.lines.slice(2), ["c not fenced: no longer needed"]);
  const querying = new FencerHarness({ resources: [device("power", {})] });
  querying.fence("c").rejoin("c").agentExits(0, "c");
  assert.deepEqual(querying.lines.slice(2), ["c not fenced: no longer needed"]);
  const inFlight = new FencerHarness({ resources: [device("power")] });
  inFlight.fence("c").rejoin("c").agentExits(0);
  assert.deepEqual(inFlight.lines, ["a runs power reboot c", "a runs power reboot c", "c fenced"]);
  const failed = new FencerHarness({ resources: [device("power")] });
  failed.fence("c").rejoin("c").agentExits(1);
  assert.deepEqual(failed.lines.slice(2), ["c not fenced: no longer needed"]);
});

test("fencing fails if no device is configured", () => {
  assert.deepEqual(new FencerHarness({}).fence("c").lines, ["c not fenced: no fence device is configured"]);
});

test("a second request for a target joins the first", () => {
  const fencer = new FencerHarness({ resources: [device("power")] });
  assert.deepEqual(fencer.fence("c").fence("c").agentExits(0).lines, ["a runs power reboot c", "c fenced"]);
});

test("topology levels are tried in order; a level turns all devices off before turning them on", () => {
  const resources = [device("p1"), device("p2"), device("ipmi")];
  const fencingTopology = [
    { target: "c", index: 2, devices: ["p1", "p2"] },
    { target: "c", index: 1, devices: ["ipmi"] },
  ];
  const fencer = new FencerHarness({ resources, fencingTopology });
  fencer.fence("c").agentExits(1).agentExits(1).agentExits(0).agentExits(0).agentExits(0).agentExits(0);
  assert.deepEqual(fencer.lines, [
    "a runs ipmi reboot c",
    "b runs ipmi reboot c",
    "a runs p1 off c",
    "a runs p2 off c",
    "c fenced",
    "a runs p1 on c",
    "a runs p2 on c",
  ]);
});

test("a node that is off counts as fenced even if it cannot be powered on again", () => {
  const resources = [device("p1"), device("p2", { pcmk_host_list: "c", pcmk_reboot_action: "off" }), device("p3")];
  const fencingTopology = [{ target: "c", index: 1, devices: ["p1", "p2", "p3"] }];
  const fencer = new FencerHarness({ resources, fencingTopology });
  fencer.fence("c").agentExits(0).agentExits(0).agentExits(0);
  assert.deepEqual(fencer.lines.splice(0), [
    "a runs p1 off c",
    "a runs p2 off c",
    "a runs p3 off c",
    "c fenced",
    "a runs p1 on c",
  ]);
  // The next transition no longer fences c. p2 maps reboot to off, so it gets no `on`.
  assert.deepEqual(fencer.schedule().agentExits(1).agentExits(1).lines, ["b runs p1 on c"]);
  assert.deepEqual(fencer.state.attempts, {});
});

test("fencing a node that is being powered on starts a new attempt", () => {
  const fencingTopology = [{ target: "c", index: 1, devices: ["p1", "p2"] }];
  const fencer = new FencerHarness({ resources: [device("p1"), device("p2")], fencingTopology });
  fencer.fence("c").agentExits(0).agentExits(0);
  fencer.lines = [];
  // The running command must finish first.
  assert.deepEqual(fencer.fence("c").lines, []);
  assert.deepEqual(fencer.agentExits(0).agentExits(0).lines, ["a runs p1 off c", "a runs p2 off c"]);
});

test("levels match by pattern or attribute if none matches by name", () => {
  const resources = [device("named"), device("matched"), device("marked")];
  const fencingTopology = [
    { target: "", targetAttribute: { name: "rack", value: "r1" }, index: 1, devices: ["marked"] },
    { target: "", targetPattern: "^[[:alpha:]]$", index: 1, devices: ["matched"] },
    { target: "c", index: 1, devices: ["named"] },
  ];
  const nodes = { c4: { attributes: optionsOf({ rack: "r1" }) }, c5: { attributes: optionsOf({ rack: "r2" }) } };
  const firstLine = (target: string) => new FencerHarness({ resources, fencingTopology, nodes }).fence(target).lines[0];
  assert.equal(firstLine("c"), "a runs named reboot c");
  assert.equal(firstLine("d"), "a runs matched reboot d");
  assert.equal(firstLine("c4"), "a runs marked reboot c4");
  assert.equal(firstLine("c5"), "c5 not fenced: no fence device can fence c5");
});

test("a device that timed out is not retried on the same member", () => {
  const twoMembers = new FencerHarness({ resources: [device("power")] });
  assert.deepEqual(twoMembers.fence("c").agentTimesOut().agentTimesOut().lines, [
    "a runs power reboot c",
    "b runs power reboot c",
    "c not fenced: power: timed out",
  ]);
  const oneMember = new FencerHarness({ resources: [device("power"), device("other")] }, ["a"]);
  assert.deepEqual(oneMember.fence("c").agentTimesOut().lines, ["a runs power reboot c", "a runs other reboot c"]);
});

test("a queued attempt is cancelled when its target rejoins", () => {
  const fencer = new FencerHarness({
    resources: [device("power", { pcmk_host_check: "none", pcmk_action_limit: "1" })],
  });
  fencer.fence("c").fence("d");
  assert.deepEqual(fencer.schedule("c").lines, ["a runs power reboot c", "d not fenced: no longer needed"]);
});

test("the progress text shows earlier failures, the current step and the remaining levels", () => {
  const resources = [device("ipmi", { pcmk_host_list: "c", pcmk_delay_base: "3s" }), device("pdu")];
  const fencingTopology = ["ipmi", "pdu"].map((id, index) => ({ target: "c", index: index + 1, devices: [id] }));
  const fencer = new FencerHarness({ resources, fencingTopology }).fence("c");
  assert.equal(fencer.progress("c"), "waiting for the fencing delay of ipmi; then pdu");
  fencer.at(3000);
  assert.equal(fencer.progress("c"), "a runs ipmi (reboot), timeout 60s; then pdu");
  fencer.agentExits(1);
  assert.equal(fencer.progress("c"), "b runs ipmi (reboot), try 2, timeout 60s; then pdu");
  fencer.agentExits(1);
  assert.equal(fencer.progress("c"), "ipmi: device error; a runs pdu (reboot), timeout 60s");
  fencer.agentExits(1).agentExits(1);
  assert.equal(fencer.progress("c"), "attempt 1; retrying after 1s, or run `crm node fence c`");
});

test("the delay is skipped only if the target is already off", () => {
  const fenceWithDelay = () =>
    new FencerHarness({ resources: [device("power", { pcmk_host_list: "c", pcmk_delay_base: "3s" })] }).fence("c");
  assert.deepEqual(fenceWithDelay().agentExits(2).agentExits(0).lines, [
    "a runs power status c",
    "a runs power reboot c",
    "c fenced",
  ]);
  for (const rc of [0, 1]) {
    const fencer = fenceWithDelay().agentExits(rc);
    assert.equal(fencerDeadline(fencer.state), 3000);
    assert.deepEqual(fencer.at(3000).agentExits(0).lines, [
      "a runs power status c",
      "a runs power reboot c",
      "c fenced",
    ]);
  }
  const fencer = fenceWithDelay();
  assert.deepEqual(
    fencer.runs.map(({ timeoutMs }) => timeoutMs),
    [3000],
  );
});

test("priority-fencing-delay is added to the first device's delay only", () => {
  const resources = [device("power", { pcmk_host_list: "c", pcmk_delay_base: "3s" }), device("other")];
  const fencer = new FencerHarness({ resources });
  fencer.fence("c", { delays: [{ ms: 10_000, code: "test", reason: "priority-fencing-delay" }] });
  assert.equal(fencerDeadline(fencer.state), 13_000);
  assert.deepEqual(fencer.lines.splice(0), ["a runs power status c"]);
  assert.deepEqual(fencer.at(13_000).agentExits(1).agentExits(1).lines, [
    "a runs power reboot c",
    "b runs power reboot c",
    "a runs other reboot c",
  ]);
});

test("another member runs the device when its executor leaves the view", () => {
  const fencer = new FencerHarness({ resources: [device("power", { pcmk_host_list: "a c" })] }, ["b", "d"]);
  fencer.fence("c").loseMember("b").agentExits(0);
  assert.deepEqual(fencer.lines, ["b runs power reboot c", "d runs power reboot c", "c fenced"]);
});

test("the on action of a power device runs on another member, and that of an unfencing device on the target", () => {
  const powerFencer = new FencerHarness({ resources: [device("power")] }, ["a", "b", "c"]);
  assert.deepEqual(powerFencer.fence("c", { action: "on" }).agentExits(0).lines, ["a runs power on c", "c fenced"]);
  const scsi: Primitive = { ...device("scsi"), meta: optionsOf({ provides: "unfencing" }) };
  const fabricFencer = new FencerHarness({ resources: [device("power"), scsi] }, ["a", "b", "c"]);
  assert.deepEqual(fabricFencer.fence("c", { action: "on" }).agentExits(0).lines, ["c runs scsi on c", "c fenced"]);
});

test("fencing preempts unfencing, and unfencing is rejected while fencing is in progress", () => {
  const fencer = new FencerHarness({ resources: [device("power")] }, ["a", "b", "c"]);
  fencer.fence("c", { action: "on" }).fence("c");
  assert.deepEqual(fencer.lines, [
    "a runs power on c",
    "c not fenced: superseded by a fencing request",
    "a runs power reboot c",
  ]);
  fencer.fence("c", { action: "on" });
  assert.equal(fencer.lines.at(-1), "c not fenced: the node is being fenced");
});

test("a request during power-on waits for the running command and drops the remaining steps", () => {
  const fencingTopology = [{ target: "c", index: 1, devices: ["x", "y"] }];
  const fencer = () =>
    new FencerHarness({ resources: [device("x"), device("y")], fencingTopology })
      .fence("c")
      .agentExits(0)
      .agentExits(0);
  const fencedAgain = fencer().fence("c").agentExits(0);
  assert.deepEqual(fencedAgain.lines.slice(-2), ["a runs x on c", "a runs x off c"]);
  assert.deepEqual(fencedAgain.agentExits(0).agentExits(0).agentExits(0).agentExits(0).lines.slice(-4), [
    "a runs y off c",
    "c fenced",
    "a runs x on c",
    "a runs y on c",
  ]);
  const cancelled = fencer().fence("c").schedule().agentExits(0);
  assert.deepEqual(cancelled.lines.slice(-2), ["a runs x on c", "a runs y on c"]);
});
