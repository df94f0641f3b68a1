/**
 * Compares complete frames of the live screen with the snapshots in snapshots.txt.
 * Run with REWRITE=1 to update the snapshots, then review the diff.
 */

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { publicText } from "../../../src/core/model/public-text.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { DEFAULT_DISPLAY } from "../../../src/status/display-options.js";
import { renderFrame } from "../../../src/tui/frame.js";
import { pressKey } from "../../../src/tui/keys.js";
import { applyJournal, applyState, type LiveModel, markDisconnected, newLiveModel } from "../../../src/tui/model.js";
import {
  API,
  CONFIGURATION,
  clusterState,
  FAILING_CLUSTER,
  FENCE,
  HAPROXY,
  LEASED_VIP,
  member,
  NOW,
  running,
  stopped,
  VIP,
} from "../status/cluster-states.js";

const FILE = join(process.env.QUORATE_ROOT ?? process.cwd(), "test/unit/tui/snapshots.txt");

const SERVERS = {
  "servers-up.haproxy.app": "2",
  "servers-down.haproxy.app": "1",
  "servers.haproxy.app": "app web1,ready,up,1 web2,ready,up,1 web3,ready,down,1 web3=503",
};
const HEALTHY = clusterState({
  nodes: { lb1: member(running(FENCE, VIP, HAPROXY, API), { attributes: SERVERS }) },
  state: {
    links: [0, 1].flatMap((link) =>
      ["lb2", "lb3"].map((peer) => ({ peer, link, address: `198.18.${link}.${peer[2]}`, up: true, since: NOW })),
    ),
  },
});

/** lb1 held the leased address and is now lost. */
const LEASED = clusterState({
  configuration: { ...CONFIGURATION, resources: [FENCE, LEASED_VIP] },
  nodes: {
    lb1: { ...member(running(LEASED_VIP)), state: "lost" },
    lb2: member([...running(FENCE), ...stopped(LEASED_VIP)]),
    lb3: member(stopped(FENCE, LEASED_VIP)),
  },
  status: { leases: { expired: false, until: NOW + 700 } },
  state: { self: "lb2", dc: "lb2", quorumNote: publicText`2 of 3 votes` },
});

const VIEW = { epoch: 7, node: "lb2", incarnation: 1 };

function liveModel(state: ClusterState, ...keys: readonly string[]): LiveModel {
  const opened = applyState(newLiveModel(DEFAULT_DISPLAY, 24, 80), state, NOW);
  return keys.reduce((model, key) => {
    const pressed = pressKey(model, key, NOW);
    if (pressed === "quit") throw new Error(`${key} quits`);
    return pressed.model;
  }, opened);
}

const MODELS: Readonly<Record<string, LiveModel>> = {
  "a healthy cluster": liveModel(HEALTHY),
  "a failing cluster": liveModel(FAILING_CLUSTER),
  "failover of a leased address": applyJournal(liveModel(LEASED), [
    {
      id: { view: VIEW, number: 1 },
      time: NOW - 50,
      node: "lb2",
      event: { kind: "view", members: ["lb2", "lb3"], joined: [], lost: ["lb1"], left: [] },
    },
  ]),
  "the action menu of a resource": liveModel(HEALTHY, "tab", "tab", "down", "down", "a"),
  "a node in detail": liveModel(HEALTHY, "tab", "enter"),
  "a resource in detail": liveModel(FAILING_CLUSTER, "tab", "tab", "down", "down", "down", "enter"),
  "a small terminal": { ...liveModel(FAILING_CLUSTER), rows: 10, columns: 44 },
  "a wide terminal": { ...liveModel(FAILING_CLUSTER), rows: 30, columns: 140 },
  "the connection is lost": markDisconnected(liveModel(HEALTHY), "no cluster daemon answers", NOW - 4000),
  "the help screen": liveModel(HEALTHY, "?"),
};

function screenText(model: LiveModel): string {
  const lines = renderFrame(model, NOW).map(({ spans }) =>
    spans
      .map(({ text }) => text)
      .join("")
      .trimEnd(),
  );
  return `${lines.join("\n")}\n`;
}

const expected = new Map(
  readFileSync(FILE, "utf8")
    .split(/^# /m)
    .slice(1)
    .map((block) => {
      const end = block.indexOf("\n");
      return [block.slice(0, end), block.slice(end + 1)];
    }),
);

after(() => {
  if (!process.env.REWRITE) return;
  writeFileSync(
    FILE,
    Object.entries(MODELS)
      .map(([name, model]) => `# ${name}\n${screenText(model)}`)
      .join(""),
  );
});

test("snapshots.txt has exactly one snapshot per case", () => {
  if (!process.env.REWRITE) assert.deepEqual([...expected.keys()], Object.keys(MODELS));
});

for (const [name, model] of Object.entries(MODELS)) {
  test(`live screen: ${name}`, () => {
    if (!process.env.REWRITE) assert.equal(screenText(model), expected.get(name));
  });
}

test("a partition without quorum shows no lease countdown, because it will not take over", () => {
  assert.match(screenText(liveModel(LEASED)), /lease expires/);
  assert.doesNotMatch(screenText(liveModel({ ...LEASED, quorate: false })), /lease expires/);
});
