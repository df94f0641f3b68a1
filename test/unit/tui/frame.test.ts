/**
 * How the live screen reacts to keys, state changes and a lost connection. `>word<` marks the selection. See
 * snapshots.test.ts for complete frames.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_DISPLAY } from "../../../src/status/display-options.js";
import type { Line } from "../../../src/status/text/lines.js";
import { renderFrame } from "../../../src/tui/frame.js";
import { pressKey } from "../../../src/tui/keys.js";
import {
  advanceTime,
  applyJournal,
  applyState,
  type LiveModel,
  markDisconnected,
  newLiveModel,
  resize,
  showOutput,
} from "../../../src/tui/model.js";
import { CONFIGURATION, clusterState, FAILING_CLUSTER, NOW } from "../status/cluster-states.js";

function text(line: Line): string {
  return line.map((span) => (span.style === "selected" ? `>${span.text}<` : span.text)).join("");
}

function frame(model: LiveModel, now = NOW): string[] {
  return renderFrame(model, now).map(text);
}

function screenText(model: LiveModel): string {
  return frame(model).join("\n").replace(/\n+$/, "");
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

test("a frame fits the terminal exactly, at any size and in any mode", () => {
  const models = [
    liveModel(),
    liveModel(24, 80, FAILING_CLUSTER),
    press(liveModel(), "?"),
    press(liveModel(), "a"),
    press(liveModel(), "enter"),
  ];
  for (const model of [...models, markDisconnected(liveModel(), "no daemon answers", NOW)]) {
    for (const [rows, columns] of [
      [24, 80],
      [10, 20],
      [2, 1],
      [1, 1],
      [200, 300],
    ] as const) {
      const lines = renderFrame(resize(model, rows, columns), NOW);
      assert.equal(lines.length, rows, `${rows}x${columns}`);
      for (const line of lines) {
        const plain = line.map((span) => span.text).join("");
        assert.ok([...plain].length <= columns, plain);
        assert.doesNotMatch(plain, /\p{Cc}/u);
      }
    }
  }
});

function selectedText(model: LiveModel): string {
  return /(?<=>)[^<]*(?=<)/.exec(screenText(model))?.[0] ?? "";
}

test("arrow keys move the selection and scroll to keep it visible", () => {
  assert.equal(selectedText(press(liveModel(), "down")), "lb2");
  assert.equal(selectedText(press(liveModel(), "down", "up")), "lb1");
  assert.equal(selectedText(press(liveModel(), "end")), "lb2");
  assert.equal(selectedText(press(liveModel(), "end", "left")), "lb1");
  const small = liveModel(8);
  for (const keys of [["end"], ["pagedown"], ["end", "pageup"], ["end", "home"], ["down", "down", "down", "down"]])
    assert.notEqual(selectedText(press(small, ...keys)), "", keys.join(" "));
});

test("the selection is preserved when the status changes", () => {
  const vip = press(liveModel(), "/", "v", "i", "p", "enter");
  assert.equal(selectedText(vip), "vip");
  assert.equal(selectedText(applyState(resize(vip, 40, 80), FAILING_CLUSTER, NOW)), "vip");
});

test("search continues from the selection and reports a missing match", () => {
  const second = press(liveModel(), "/", "l", "b", "2", "enter", "/", "enter");
  assert.match(screenText(second), /Started: \[ lb1 >lb2< \]/);
  assert.match(screenText(press(liveModel(), "/", "z", "z", "enter")), /'zz' not found$/);
  assert.match(screenText(press(liveModel(), "/", "x", "y", "backspace")), /\n\/x_$/);
});

test("a group is folded and unfolded", () => {
  const group = press(liveModel(), "/", "g", "-", "w", "enter", "space");
  assert.match(screenText(group), /Resource Group: >g-web<: \.\.\.\n {2}\* Clone Set/);
  assert.match(screenText(press(group, "space")), /\* vip/);
});

test("an action is chosen, confirmed and run as a crm command", () => {
  const menu = press(liveModel(), "down", "a");
  assert.match(
    screenText(menu),
    /-- Actions -+\n1 {2}crm node standby lb2\n2 {2}crm node maintenance lb2\n3 {2}crm node fence lb2\nPress 1 to 3 to choose/,
  );
  const pending = press(menu, "1");
  assert.match(screenText(pending), /\ncrm node standby lb2 \(y\/n\)\?$/);
  assert.match(screenText(press(pending, "n")), /cancelled$/);
  const done = pressKey(pending, "y", NOW);
  assert.ok(done !== "quit");
  assert.deepEqual(done.crm, ["--yes", "node", "standby", "lb2"]);
  assert.match(
    screenText(showOutput(done.model, "crm node standby lb2", ["INFO: standby node lb2"])),
    /\nINFO: standby node lb2\n/,
  );
});

test("actions are refused while disconnected", () => {
  const lost = markDisconnected(liveModel(), "gone", NOW);
  assert.match(screenText(press(lost, "a")), /actions are unavailable while disconnected$/);
});

test("Enter runs crm explain for a resource and shows details for a node", () => {
  const pending = pressKey(press(liveModel(), "/", "v", "i", "p", "enter"), "enter", NOW);
  assert.ok(pending !== "quit");
  assert.deepEqual(pending.crm, ["explain", "vip"]);
  const node = press(liveModel(), "enter");
  assert.match(screenText(node), /-- Node lb1 -+\nNode List:\n {2}\* Node lb1 \(1\): online:\n {4}\* Resources:/);
  assert.doesNotMatch(screenText(press(node, "escape")), /-- Node lb1/);
});

test("the journal pane is shown until J hides it", () => {
  const id = { view: { epoch: 1, node: "lb1", incarnation: 1 }, number: 1 };
  const event = { kind: "quorum", quorate: false, note: "1 of 3 votes" } as const;
  const model = applyJournal(liveModel(), [{ id, time: NOW, node: "lb1", event }]);
  assert.match(screenText(model), /-- Journal -+\n09:28:33 quorum LOST: 1 of 3 votes\n09:28:33 {2}\?: help/);
  assert.doesNotMatch(screenText(press(model, "J")), /Journal/);
});

test("each display key toggles its section", () => {
  const configuration: typeof CONFIGURATION = {
    ...CONFIGURATION,
    constraints: [{ kind: "location", id: "l-ban", resource: "cl-api", node: "lb3", score: -1 }],
    nodes: { lb1: { attributes: { rack: "r1" } } },
  };
  const whole = liveModel(60, 200, clusterState({ configuration }));
  const shows: readonly (readonly [string, RegExp])[] = [
    ["n", /\* Node >lb1<: online:/],
    ["r", /Full List of Resources:/],
    ["f", /Migration Summary:/],
    ["o", /Operations:/],
    ["A", /Node Attributes:/],
    ["L", /Negative Location Constraints:/],
    ["R", /\* Node >lb1< \(1\): online/],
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
  assert.match(screenText(help), /\nKeys:\n {2}arrows/);
  assert.doesNotMatch(screenText(press(help, "?")), /Keys:/);
  assert.equal(pressKey(liveModel(), "q", NOW), "quit");
  assert.equal(pressKey(press(liveModel(), "/"), "C-c", NOW), "quit");
});

test("a lost connection keeps the last status and marks it as stale", () => {
  assert.equal(frame(newLiveModel(DEFAULT_DISPLAY, 24, 80))[0], "Connecting to the local cluster daemon...");
  const lost = markDisconnected(liveModel(), "the daemon closed the connection", NOW);
  const later = markDisconnected(lost, "no daemon answers", NOW + 2000);
  const lines = frame(later, NOW + 5000);
  assert.equal(lines[0], "NOT CONNECTED for 5s, retrying. The status below is stale.");
  assert.equal(lines[1], "no daemon answers");
  assert.ok(lines.includes("Active Resources:"));
  assert.deepEqual(advanceTime(later, NOW + 5000).status, later.status);
  assert.match(frame(applyState(later, clusterState(), NOW + 6000))[0] ?? "", /^web: CLUSTER OK/);
});

test("a long connection error is wrapped", () => {
  const lost = markDisconnected(newLiveModel(DEFAULT_DISPLAY, 24, 20), "no cluster daemon answers: start it", NOW);
  assert.deepEqual(frame(lost).slice(1, 3), ["no cluster daemon", "answers: start it"]);
});

test("the update time advances while the state is unchanged", () => {
  const later = advanceTime(press(liveModel(), "D"), NOW + 60_000);
  assert.ok(frame(later).includes("  * Last updated: Sat Nov 21 09:29:33 2026"));
});
