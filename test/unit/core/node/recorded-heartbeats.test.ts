/**
 * A replay attack: recorded heartbeats are sent to a newly started daemon, which cannot know that their senders have
 * exited. This must have no effect. A peer becomes a member only if its heartbeat lists the receiver's incarnation, and
 * a recording cannot list a later one.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_QUORUM, type MembershipConfig } from "../../../../src/core/cib/membership/membership-config.js";
import type { Heartbeat } from "../../../../src/core/cluster/membership/heartbeat.js";
import { clusterState, createNode, nextDeadline, stepNode } from "../../../../src/core/node/node.js";
import type { NodeEffect, NodeInput, NodeSettings } from "../../../../src/core/protocol/host-io.js";

const TOKEN_MS = 1000;
const MEMBERSHIP_CONFIG: MembershipConfig = {
  nodes: Object.fromEntries(
    ["lb1", "lb2", "lb3"].map((name, index) => [
      name,
      { id: index + 1, addresses: [`198.18.0.${index + 1}`], votes: 1 },
    ]),
  ),
  quorum: DEFAULT_QUORUM,
};

function settings(incarnation: number): NodeSettings {
  return { cluster: "web", self: "lb2", version: "1", membership: MEMBERSHIP_CONFIG, incarnation, tokenMs: TOKEN_MS };
}

/** A heartbeat from view 7, which had all three nodes, including the previous incarnation of lb2. */
function recordedHeartbeat(incarnation: number, number: number): Heartbeat {
  const members = ["lb1", "lb2", "lb3"].map((node, index) => ({ node, incarnation: 101 + index }));
  return {
    incarnation,
    number,
    reachable: members.filter((member) => member.incarnation !== incarnation),
    overdue: [],
    unreachable: [],
    view: { epoch: 7, node: "lb1", incarnation: 1 },
    inView: true,
    eligible: true,
    epoch: 7,
    revision: { epoch: 0, number: 0 },
    downLinks: [],
  };
}

/** Runs lb2 for ten token timeouts. Returns the views that it installed, with their times. */
function runNode(replay: (heartbeatIndex: number) => readonly NodeInput[]): readonly string[] {
  const installedViews: string[] = [];
  let { state, effects } = createNode(settings(200), { epoch: 7, revisions: [] }, clocksAt(0));
  const inputs: NodeInput[] = [];
  const handleEffects = (now: number, emitted: readonly NodeEffect[]) => {
    for (const effect of emitted) {
      if (effect.kind === "persist") inputs.push({ kind: "persisted", correlationId: effect.correlationId });
      const text = effect.kind === "trace" && effect.event.name.startsWith("membership.") ? effect.event.text : "";
      if (text.startsWith("view ")) installedViews.push(`${now}: ${text}`);
    }
  };
  handleEffects(0, effects);
  for (let now = 1, heartbeatIndex = 0; now < 10 * TOKEN_MS; now++) {
    if (now % (TOKEN_MS / 5) === 0) inputs.push(...replay(heartbeatIndex++));
    if (nextDeadline(state) <= now) inputs.push({ kind: "time" });
    for (let input = inputs.shift(); input; input = inputs.shift()) {
      ({ state, effects } = stepNode(state, input, clocksAt(now)));
      handleEffects(now, effects);
    }
  }
  assert.deepEqual(clusterState(state).view?.members, [{ node: "lb2", incarnation: 200 }]);
  assert.equal(clusterState(state).quorate, false);
  return installedViews;
}

function clocksAt(mono: number) {
  return { mono, wall: mono };
}

test("replayed heartbeats neither add members nor delay a daemon's first view", () => {
  const withoutReplay = runNode(() => []);
  const withReplay = runNode((heartbeatIndex) => [
    { kind: "heartbeat", from: "lb1", link: 0, heartbeat: recordedHeartbeat(101, heartbeatIndex) },
    { kind: "heartbeat", from: "lb3", link: 0, heartbeat: recordedHeartbeat(103, heartbeatIndex) },
  ]);
  assert.equal(withoutReplay.length, 1);
  assert.deepEqual(
    withReplay.map((line) => line.replace(/ \(without .*\)$/, "")),
    withoutReplay,
  );
});
