import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { commandRequest } from "../../../../../sim/scenario/commands.js";
import { World } from "../../../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { stepNode } from "../../../../../src/core/node/node.js";
import type { PeerMessage } from "../../../../../src/core/protocol/peer-messages.js";

test("the DC accepts messages only from members, not from other nodes or earlier incarnations", () => {
  const nodes = ["a", "b", "c"];
  const world = new World(productionCore, { seed: 1, nodes, tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: 5000 });
  world.boot("a");
  world.boot("b");
  world.runFor(5000);
  const dc = world.machine("a").daemon;
  const member = world.machine("b").daemon;
  assert.ok(dc?.state.dc && member);
  const view = dc.state.dc.view.id;
  const messages: PeerMessage[] = [
    { kind: "request", view, id: 1, author: "root", request: commandRequest(["node", "standby", "a"]) },
    { kind: "request-shutdown", view },
    { kind: "handover-data", resource: "proxy", text: "state" },
    { kind: "notify-fenced", incarnation: dc.incarnation },
  ];
  for (const message of messages) {
    const effectsOfMessage = (from: string, incarnation: number): readonly unknown[] =>
      stepNode(dc.state, { kind: "message", from, incarnation, message }, world.machine("a").clocks()).effects;
    assert.notDeepEqual(effectsOfMessage("b", member.incarnation), [], message.kind);
    assert.deepEqual(effectsOfMessage("b", member.incarnation - 1), [], message.kind);
    assert.deepEqual(effectsOfMessage("c", 1), [], message.kind);
  }
});
