import assert from "node:assert/strict";
import { test } from "node:test";
import type { Primitive } from "../../../../src/core/cib/configuration.js";
import { fencerDeadline, retire } from "../../../../src/core/fencing/fencer.js";
import { device, Story } from "./fencer-story.js";

test("fencer: the first device that can, run by the DC, confirms", () => {
  const story = new Story({ resources: [device("other", { pcmk_host_list: "z" }), device("power")] });
  assert.deepEqual(story.fence("c").ends(0).lines, ["a runs power reboot c", "c fenced"]);
});

test("fencer: a node does not run a device against itself, and does not believe one that says it is off", () => {
  const story = new Story({ resources: [device("power")] });
  const lie = "a not fenced: power lies: it said that this node, which is the DC, is off";
  assert.deepEqual(story.fence("a").ends(0).lines, ["b runs power reboot a", lie]);
});

test("fencer: a failed device is tried twice, elsewhere the second time, then the next device", () => {
  const story = new Story({ resources: [device("first"), device("second")] });
  story.fence("c").ends(1).ends(1).ends(0);
  assert.deepEqual(story.lines, [
    "a runs first reboot c",
    "b runs first reboot c",
    "a runs second reboot c",
    "c fenced",
  ]);
});

test("fencer: when none could, it says so, and a new request waits for the pause", () => {
  const story = new Story({ resources: [device("power", { pcmk_host_list: "c", pcmk_reboot_retries: "1" })] });
  story.fence("c").ends(1);
  assert.deepEqual(story.lines.splice(0), ["a runs power reboot c", "c not fenced: power: it said no"]);
  assert.deepEqual(story.fence("c").lines.splice(0), ["c not fenced: tried 1 times; again in 1 s"]);
  story.now = 1000;
  assert.deepEqual(story.fence("c").ends(0).lines, ["a runs power reboot c", "c fenced"]);
});

test("fencer: in a new view an order is repeated as it was, and answered once", () => {
  const story = new Story({ resources: [device("power")] }, ["a", "b", "d"]);
  story.fence("c").loses("d").ends(0).ends(0);
  assert.deepEqual(story.lines, ["a runs power reboot c", "a runs power reboot c", "c fenced"]);
  assert.deepEqual(story.tickets, [story.tickets[0], story.tickets[0]]);
});

test("fencer: an answer that never comes counts as missed", () => {
  const story = new Story({
    resources: [device("power")],
    properties: { "stonith-timeout": "20s" },
  });
  story.fence("c");
  assert.equal(fencerDeadline(story.state), 30_000);
  story.at(29_999).at(30_000).ends(0);
  assert.deepEqual(story.lines, ["a runs power reboot c", "b runs power reboot c", "c fenced"]);
});

test("fencer: another DC's shots are not this one's any more, and no ticket is used twice", () => {
  const story = new Story({ resources: [device("power")] });
  const [ticket] = story.fence("c").tickets;
  story.state = retire(story.state);
  assert.deepEqual(story.ends(0).lines, ["a runs power reboot c"]);
  assert.ok((story.fence("c").tickets.at(-1) ?? 0) > (ticket ?? 0));
});

test("fencer: a node that is back before the shot is spared; a shot that was fired goes on, but is not repeated", () => {
  const waiting = new Story({ resources: [device("power", { pcmk_host_list: "c", pcmk_delay_base: "5s" })] });
  waiting.fence("c").rejoins("c").at(5000);
  assert.deepEqual(waiting.lines.slice(2), ["c not fenced: no longer needed"]);
  const asking = new Story({ resources: [device("power", {})] });
  asking.fence("c").rejoins("c").ends(0, "c");
  assert.deepEqual(asking.lines.slice(2), ["c not fenced: no longer needed"]);
  const fired = new Story({ resources: [device("power")] });
  fired.fence("c").rejoins("c").ends(0);
  assert.deepEqual(fired.lines, ["a runs power reboot c", "a runs power reboot c", "c fenced"]);
  const missed = new Story({ resources: [device("power")] });
  missed.fence("c").rejoins("c").ends(1);
  assert.deepEqual(missed.lines.slice(2), ["c not fenced: no longer needed"]);
});

test("fencer: no device at all is a failure, not a success", () => {
  assert.deepEqual(new Story({}).fence("c").lines, ["c not fenced: there is no fence device"]);
});

test("fencer: a second request joins the first", () => {
  const story = new Story({ resources: [device("power")] });
  assert.deepEqual(story.fence("c").fence("c").ends(0).lines, ["a runs power reboot c", "c fenced"]);
});

test("fencer: the levels of a topology in order; all devices of a level, off before on", () => {
  const resources = [device("p1"), device("p2"), device("ipmi")];
  const fencingTopology = [
    { target: "c", index: 2, devices: ["p1", "p2"] },
    { target: "c", index: 1, devices: ["ipmi"] },
  ];
  const story = new Story({ resources, fencingTopology });
  story.fence("c").ends(1).ends(1).ends(0).ends(0).ends(0).ends(0);
  assert.deepEqual(story.lines, [
    "a runs ipmi reboot c",
    "b runs ipmi reboot c",
    "a runs p1 off c",
    "a runs p2 off c",
    "c fenced",
    "a runs p1 on c",
    "a runs p2 on c",
  ]);
});

test("fencer: a node that is off counts as fenced, whether or not it can be switched on again", () => {
  const resources = [device("p1"), device("p2", { pcmk_host_list: "c", pcmk_reboot_action: "off" }), device("p3")];
  const fencingTopology = [{ target: "c", index: 1, devices: ["p1", "p2", "p3"] }];
  const story = new Story({ resources, fencingTopology });
  story.fence("c").ends(0).ends(0).ends(0);
  assert.deepEqual(story.lines.splice(0), [
    "a runs p1 off c",
    "a runs p2 off c",
    "a runs p3 off c",
    "c fenced",
    "a runs p1 on c",
  ]);
  // the next decision knows that it is off; p2, which is told to leave it off, is not told to switch it on
  assert.deepEqual(story.decided().ends(1).ends(1).lines, ["b runs p1 on c"]);
  assert.deepEqual(story.state.attempts, {});
});

test("fencer: a shot at a node that is being switched on again begins anew", () => {
  const fencingTopology = [{ target: "c", index: 1, devices: ["p1", "p2"] }];
  const story = new Story({ resources: [device("p1"), device("p2")], fencingTopology });
  story.fence("c").ends(0).ends(0);
  story.lines = [];
  // what is under way must be over first
  assert.deepEqual(story.fence("c").lines, []);
  assert.deepEqual(story.ends(0).ends(0).lines, ["a runs p1 off c", "a runs p2 off c"]);
});

test("fencer: levels by pattern and by attribute, where none is for the node by name", () => {
  const resources = [device("named"), device("matched"), device("marked")];
  const fencingTopology = [
    { target: "", targetAttribute: { name: "rack", value: "r1" }, index: 1, devices: ["marked"] },
    { target: "", targetPattern: "^[[:alpha:]]$", index: 1, devices: ["matched"] },
    { target: "c", index: 1, devices: ["named"] },
  ];
  const nodes = { c4: { attributes: { rack: "r1" } }, c5: { attributes: { rack: "r2" } } };
  const first = (target: string) => new Story({ resources, fencingTopology, nodes }).fence(target).lines[0];
  assert.equal(first("c"), "a runs named reboot c");
  assert.equal(first("d"), "a runs matched reboot d");
  assert.equal(first("c4"), "a runs marked reboot c4");
  assert.equal(first("c5"), "c5 not fenced: no fence device is there for c5");
});

test("fencer: a device that hangs is not run twice by the same member", () => {
  const two = new Story({ resources: [device("power")] });
  assert.deepEqual(two.fence("c").hangs().hangs().lines, [
    "a runs power reboot c",
    "b runs power reboot c",
    "c not fenced: power: timed out",
  ]);
  const alone = new Story({ resources: [device("power"), device("other")] }, ["a"]);
  assert.deepEqual(alone.fence("c").hangs().lines, ["a runs power reboot c", "a runs other reboot c"]);
});

test("fencer: a node that waited for a busy device is spared when it came back", () => {
  const story = new Story({ resources: [device("power", { pcmk_host_check: "none", pcmk_action_limit: "1" })] });
  story.fence("c").fence("d");
  assert.deepEqual(story.decided("c").lines, ["a runs power reboot c", "d not fenced: no longer needed"]);
});

test("fencer: what a pending shot waits for, what was tried, what comes next", () => {
  const resources = [device("ipmi", { pcmk_host_list: "c", pcmk_delay_base: "3s" }), device("pdu")];
  const fencingTopology = ["ipmi", "pdu"].map((id, index) => ({ target: "c", index: index + 1, devices: [id] }));
  const story = new Story({ resources, fencingTopology }).fence("c");
  assert.equal(story.progress("c"), "waits for its delay, then ipmi; then pdu");
  story.at(3000);
  assert.equal(story.progress("c"), "a runs ipmi (reboot), up to 60s; then pdu");
  story.ends(1);
  assert.equal(story.progress("c"), "b runs ipmi (reboot), try 2, up to 60s; then pdu");
  story.ends(1);
  assert.equal(story.progress("c"), "ipmi: it said no; a runs pdu (reboot), up to 60s");
  story.ends(1).ends(1);
  assert.equal(story.progress("c"), "attempt 1; the next one 1s later, or with `crm node fence c`");
});

test("fencer: a target that is off already is not waited for; any other answer changes nothing", () => {
  const delayed = () =>
    new Story({ resources: [device("power", { pcmk_host_list: "c", pcmk_delay_base: "3s" })] }).fence("c");
  assert.deepEqual(delayed().ends(2).ends(0).lines, ["a runs power status c", "a runs power reboot c", "c fenced"]);
  for (const rc of [0, 1]) {
    const story = delayed().ends(rc);
    assert.equal(fencerDeadline(story.state), 3000);
    assert.deepEqual(story.at(3000).ends(0).lines, ["a runs power status c", "a runs power reboot c", "c fenced"]);
  }
  const asked = delayed();
  assert.deepEqual(
    asked.runs.map(({ timeoutMs }) => timeoutMs),
    [3000],
  );
});

test("fencer: priority-fencing-delay is waited for beside the device's own, once", () => {
  const resources = [device("power", { pcmk_host_list: "c", pcmk_delay_base: "3s" }), device("other")];
  const story = new Story({ resources });
  story.fence("c", { delays: [{ ms: 10_000, code: "test", why: "priority-fencing-delay" }] });
  assert.equal(fencerDeadline(story.state), 13_000);
  assert.deepEqual(story.lines.splice(0), ["a runs power status c"]);
  assert.deepEqual(story.at(13_000).ends(1).ends(1).lines, [
    "a runs power reboot c",
    "b runs power reboot c",
    "a runs other reboot c",
  ]);
});

test("fencer: when the member that ran the device is lost, another one runs it", () => {
  const story = new Story({ resources: [device("power", { pcmk_host_list: "a c" })] }, ["b", "d"]);
  story.fence("c").loses("b").ends(0);
  assert.deepEqual(story.lines, ["b runs power reboot c", "d runs power reboot c", "c fenced"]);
});

test("fencer: a node is turned on by its power device, or turns itself on where a device unfences", () => {
  const power = new Story({ resources: [device("power")] }, ["a", "b", "c"]);
  assert.deepEqual(power.fence("c", { action: "on" }).ends(0).lines, ["a runs power on c", "c fenced"]);
  const scsi: Primitive = { ...device("scsi"), meta: { provides: "unfencing" } };
  const fabric = new Story({ resources: [device("power"), scsi] }, ["a", "b", "c"]);
  assert.deepEqual(fabric.fence("c", { action: "on" }).ends(0).lines, ["c runs scsi on c", "c fenced"]);
});

test("fencer: a shot goes before turning on, and that is refused while the shot is under way", () => {
  const story = new Story({ resources: [device("power")] }, ["a", "b", "c"]);
  story.fence("c", { action: "on" }).fence("c");
  assert.deepEqual(story.lines, ["a runs power on c", "c not fenced: fenced instead", "a runs power reboot c"]);
  story.fence("c", { action: "on" });
  assert.equal(story.lines.at(-1), "c not fenced: it is being fenced");
});

test("fencer: a target that is to be shot again is, when the device has switched it on, and what was left of that is dropped", () => {
  const fencingTopology = [{ target: "c", index: 1, devices: ["x", "y"] }];
  const story = () => new Story({ resources: [device("x"), device("y")], fencingTopology }).fence("c").ends(0).ends(0);
  const again = story().fence("c").ends(0);
  assert.deepEqual(again.lines.slice(-2), ["a runs x on c", "a runs x off c"]);
  assert.deepEqual(again.ends(0).ends(0).ends(0).ends(0).lines.slice(-4), [
    "a runs y off c",
    "c fenced",
    "a runs x on c",
    "a runs y on c",
  ]);
  const spared = story().fence("c").decided().ends(0);
  assert.deepEqual(spared.lines.slice(-2), ["a runs x on c", "a runs y on c"]);
});
