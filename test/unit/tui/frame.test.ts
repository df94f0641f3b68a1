// Tags: computation
/** How the live screen reacts to keys, state changes and a lost connection. See snapshots.test.ts for complete frames. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { optionsOf } from "../../../src/core/cib/options/attribute-sets.js";
import type { JournalEntry } from "../../../src/core/journal/entry.js";
import { DEFAULT_DISPLAY, withSections } from "../../../src/status/display-options.js";
import { renderFrame } from "../../../src/tui/frame.js";
import { pressKey } from "../../../src/tui/keys.js";
import {
  advanceTime,
  applyJournal,
  applyState,
  type LiveModel,
  markDisconnected,
  newLiveModel,
  showOutput,
} from "../../../src/tui/model.js";
import {
  API,
  CONFIGURATION,
  clusterState,
  FAILING_CLUSTER,
  FENCE,
  HAPROXY,
  manyResources,
  member,
  NOW,
  record,
  running,
  VIP,
} from "../status/cluster-states.js";

function frame(model: LiveModel, now = NOW): string[] {
  return renderFrame(model, now).map(({ spans }) => spans.map(({ text }) => text).join(""));
}

function screenText(model: LiveModel, now = NOW): string {
  return frame(model, now)
    .map((row) => row.trimEnd())
    .join("\n");
}

function liveModel(rows = 24, columns = 80, state = clusterState()): LiveModel {
  return applyState(newLiveModel(DEFAULT_DISPLAY, rows, columns), state, NOW);
}

function press(model: LiveModel, ...keys: readonly string[]): LiveModel {
  return keys.reduce((before, key) => {
    const after = pressKey(before, key, NOW);
    if (after === "quit") throw new Error(`${key} quits`);
    return after.model;
  }, model);
}

/** The first word of the row that has the selection marker. */
function selectedText(model: LiveModel): string {
  return /^›(?:[├└] )?(\S+)/m.exec(screenText(model))?.[1] ?? "";
}

function viewEntry(epoch: number, change: { lost?: string[]; joined?: string[] }): JournalEntry {
  const event = { kind: "view", members: ["lb1", "lb2"], joined: [], lost: [], left: [], ...change } as const;
  return {
    id: { view: { epoch, node: "lb1", incarnation: 1 }, number: 1 },
    time: NOW + epoch * 600_000,
    node: "lb1",
    event,
  };
}

const HOSTILE_REASON = "\u001b[2J\u009b1m\u202e{red-fg}<b>\u6f22\u{1f4a5}e\u0301\r\n\tend";
const HOSTILE = clusterState({
  nodes: {
    lb1: member([
      ...running(FENCE, VIP, API, HAPROXY),
      record(HAPROXY, "monitor", { interval: 10_000, rc: 7, exitReason: HOSTILE_REASON }),
    ]),
  },
});

test("a frame fits the terminal exactly, at any size and in any mode", () => {
  const hostile = applyJournal(liveModel(24, 80, HOSTILE), [viewEntry(1, { lost: ["lb3"] })]);
  const keys = [[], ["?"], ["a"], ["enter"], ["v"], ["w"], ["end"], ["end", "enter"], ["p", "enter"], ["/", "z"]];
  const models = [...keys.map((each) => press(hostile, ...each)), liveModel(24, 80, FAILING_CLUSTER)];
  for (const model of [...models, markDisconnected(hostile, "no daemon answers", NOW)]) {
    for (const rows of [1, 2, 3, 5, 10, 24, 100]) {
      for (const columns of [1, 2, 20, 59, 80, 300]) {
        const lines = frame({ ...model, rows, columns });
        assert.equal(lines.length, rows);
        for (const line of lines) assert.equal(line.length, columns, line);
        assert.doesNotMatch(lines.join(""), /[\p{C}\p{M}\p{Script=Han}]/u);
      }
    }
  }
});

test("escape sequences and markup in an exit reason are shown as text", () => {
  const details = press(liveModel(24, 120, HOSTILE), "/", "h", "a", "enter", "down", "enter");
  assert.ok(screenText(details).includes("monitor on lb1: ?[2J?1m?{red-fg}<b>??e???"), screenText(details));
});

test("keys move the selection, which stays visible in a small terminal", () => {
  for (const model of [liveModel(), liveModel(6, 30)]) {
    assert.equal(selectedText(press(model, "tab", "down")), "lb2");
    assert.equal(selectedText(press(model, "j", "k", "up")), "g-web");
    assert.equal(selectedText(press(model, "end")), "api");
    assert.equal(selectedText(press(model, "tab", "tab")), "fence-lb1");
    assert.equal(selectedText(press(model, "tab", "tab", "tab")), "g-web");
    assert.equal(selectedText(press(model, "S-tab")), "fence-lb1");
  }
});

test("the selection is preserved when the status changes", () => {
  const vip = press(liveModel(), "tab", "tab", "down", "down");
  assert.equal(selectedText(applyState(vip, FAILING_CLUSTER, NOW)), "vip");
});

test("among 300 resources, the failed one comes first and all can be reached", () => {
  const many = liveModel(24, 80, manyResources(300, 250));
  assert.match(screenText(many), /SERVICE.* 1-\d+\/300\n›r250 +✗ down/);
  assert.match(screenText(many), /NODE.*\n lb1.*\n lb2.*\n lb3/);
  assert.match(screenText(press(many, "tab", "tab")), /RESOURCE.* 1-\d+\/301\n›r250 +✗ FAILED/);
  assert.equal(selectedText(press(many, "end")), "r299");
  assert.deepEqual(screenText(press(many, "p")).match(/^.r\d+/gm), ["›r250", " r250"]);
  const filtered = press(many, "/", "R", "1", "7", "x", "backspace", "7", "enter");
  assert.deepEqual(screenText(filtered).match(/^.r\d+/gm), ["›r177", " r177"]);
  assert.match(screenText(press(filtered, "escape")), /\/300\n/);
});

test("--node and --resource restrict the tables; other display options open the text view", () => {
  const open = (display: typeof DEFAULT_DISPLAY) =>
    screenText(applyState(newLiveModel(display, 40, 80), clusterState(), NOW));
  assert.match(open({ ...DEFAULT_DISPLAY, onlyResource: "vip" }), /RESOURCE.*\n g-web .*\n └ vip .*\n\n/);
  assert.match(open({ ...DEFAULT_DISPLAY, onlyNode: "lb2" }), /NODE.*\n lb2 .*\n\n RESOURCE.*\n api .*\n\n/);
  assert.match(open(withSections(DEFAULT_DISPLAY, ["operations"])), /Operations:/);
});

test("an action is chosen, confirmed and run as a crm command", () => {
  const menu = press(liveModel(), "tab", "down", "a");
  assert.match(
    screenText(menu),
    /1 {2}crm node standby lb2\n 2 {2}crm node maintenance lb2\n 3 {2}crm node fence lb2\n/,
  );
  const pending = press(menu, "1");
  assert.match(screenText(pending), /crm node standby lb2 \(y\/n\)\?$/);
  assert.match(screenText(press(pending, "n")), /cancelled$/);
  const done = pressKey(pending, "y", NOW);
  assert.ok(done !== "quit");
  assert.deepEqual(done.crm, ["--yes", "node", "standby", "lb2"]);
  const finish = (model: LiveModel) => screenText(showOutput(model, "crm node standby lb2", ["refused"]));
  assert.match(finish(done.model), /\n refused\n/);
  assert.match(finish(press(done.model, "escape")), /crm node standby lb2: refused$/);
});

test("actions are refused while disconnected, and while the selection is not on the screen", () => {
  const lost = markDisconnected(liveModel(), "gone", NOW);
  assert.match(screenText(press(lost, "a")), /actions are unavailable while disconnected$/);
  assert.match(screenText(press(liveModel(), "v", "a")), /in the tables first$/);
});

test("Enter runs crm why for a resource and shows details for a node", () => {
  const pending = pressKey(press(liveModel(), "/", "v", "i", "p", "enter"), "enter", NOW);
  assert.ok(pending !== "quit");
  assert.deepEqual(pending.crm, ["why", "vip"]);
  assert.match(screenText(showOutput(pending.model, "resource vip", ["because"])), /RESOURCE vip.*\n because/s);
  const node = press(liveModel(), "tab", "enter");
  assert.match(
    screenText(node),
    /NODE lb1.*If it fails +. g-web: is interrupted until the takeover, and moves to lb2/s,
  );
  assert.doesNotMatch(screenText(press(node, "escape")), /NODE lb1/);
});

test("routine incidents do not push a node loss off the screen; J hides them all", () => {
  const joins = Array.from({ length: 30 }, (_, index) => viewEntry(index + 2, { joined: [`n${index}`] }));
  const model = applyJournal(liveModel(), [viewEntry(1, { lost: ["lb3"] }), ...joins]);
  assert.match(screenText(model), /INCIDENTS\n.* n29 joined[\s\S]*✗ lb3 lost/);
  assert.match(screenText(press(model, "S-tab", ...Array(15).fill("down"))), /^›.* n14 joined/m);
  assert.doesNotMatch(screenText(press(model, "J")), /INCIDENTS/);
});

test("at 80x24 the services come first, and nothing pushes one off the screen", () => {
  const joins = Array.from({ length: 30 }, (_, index) => viewEntry(index + 1, { joined: [`n${index}`] }));
  const model = applyJournal(liveModel(24, 80, manyResources(12, -1)), joins);
  for (const keys of [[], ["end"]])
    assert.match(screenText(press(model, ...keys)), /Failover.*\n SERVICE.*(\n.r\d+ +● up .*){12}/);
  const opened = pressKey(model, "enter", NOW);
  assert.deepEqual(opened !== "quit" && opened.crm, ["why", "r0"]);
});

test("at 80x24 all nodes and the cure are shown, with any number of services", () => {
  for (const count of [1, 8, 14, 40]) {
    const text = screenText(liveModel(24, 80, manyResources(count, 0)));
    assert.match(text, /`crm why r0`[\s\S]*NODE.*\n lb1.*\n lb2.*\n lb3/);
    if (count <= 14) assert.equal(text.match(/^.r\d+ +(● up|✗ down)/gm)?.length, count, text);
  }
});

test("a problem that is longer than the screen loses its middle, not its cure", () => {
  const started = running(FENCE, VIP, API, HAPROXY);
  const failure = record(HAPROXY, "monitor", { interval: 10_000, rc: 7, exitReason: "a long story ".repeat(200) });
  const state = clusterState({ nodes: { lb1: member([...started, failure]) } });
  assert.match(
    screenText(liveModel(24, 80, state)),
    /failed resource: haproxy.*….*`crm why haproxy`.*cl-api.*\n lb3 /s,
  );
});

test("each display key toggles its section", () => {
  const configuration: typeof CONFIGURATION = {
    ...CONFIGURATION,
    constraints: [{ kind: "location", id: "l-ban", resource: "cl-api", node: "lb3", score: -1 }],
    nodes: { lb1: { attributes: optionsOf({ rack: "r1" }) } },
  };
  const whole = liveModel(60, 200, clusterState({ configuration }));
  const shows: readonly (readonly [string, RegExp])[] = [
    ["n", /\* Node lb1: online:/],
    ["r", /Full List of Resources:/],
    ["f", /Migration Summary:/],
    ["o", /Operations:/],
    ["A", /Node Attributes:/],
    ["L", /Negative Location Constraints:/],
    ["R", /\* Node lb1 \(1\): online/],
    ["b", /1\/1 /],
    ["D", /Cluster Summary:/],
  ];
  for (const [key, section] of shows) {
    assert.match(screenText(press(whole, key)), section, key);
    assert.doesNotMatch(screenText(press(whole, key, key)), section, key);
  }
  assert.match(screenText(press(whole, "t")), /exec-time="20ms"/);
  const levels = [1, 2, 3, 4].map((times) => press(whole, ...Array(times).fill("m")).display.fencingLevel);
  assert.deepEqual(levels, [2, 3, 0, 1]);
});

test("? toggles the help; q and Ctrl-C quit", () => {
  const help = press(liveModel(), "?");
  assert.match(screenText(help), /KEYS\n Up Down/);
  assert.doesNotMatch(screenText(press(help, "?")), /KEYS/);
  assert.equal(pressKey(liveModel(), "q", NOW), "quit");
  assert.equal(pressKey(press(liveModel(), "/"), "C-c", NOW), "quit");
});

test("a lost connection keeps the last status and marks it as stale", () => {
  assert.match(screenText(newLiveModel(DEFAULT_DISPLAY, 24, 80)), /^Connecting to the local cluster daemon/);
  const lost = markDisconnected(liveModel(), "the daemon closed the connection", NOW);
  const later = markDisconnected(lost, "no daemon answers", NOW + 2000);
  const text = screenText(later, NOW + 5000);
  assert.match(text, /^ DISCONNECTED {2}for 5s, retrying.*STALE, from 09:28:33.*no daemon answers.*vip +\? Started/s);
  assert.doesNotMatch(text, /●|HEALTHY/);
  assert.equal(advanceTime(later, NOW + 5000).cluster, later.cluster);
  assert.match(screenText(applyState(later, clusterState(), NOW + 6000)), /^ HEALTHY {2}web/);
});

test("a long connection error is wrapped", () => {
  const lost = markDisconnected(newLiveModel(DEFAULT_DISPLAY, 24, 32), "no cluster daemon answers: start it", NOW);
  assert.match(screenText(lost), /no cluster daemon\n +answers: start it/);
});

test("the update time advances while the state is unchanged", () => {
  assert.match(
    screenText(advanceTime(press(liveModel(), "D"), NOW + 60_000)),
    /Last updated: Sat Nov 21 09:29:33 2026/,
  );
});
