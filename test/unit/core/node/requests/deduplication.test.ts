import assert from "node:assert/strict";
import { test } from "node:test";
import { HISTORY_LIMIT } from "../../../../../src/core/cib/history.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership-config.js";
import { confirmationRequest, type Request } from "../../../../../src/core/protocol/client-api.js";
import { productionCore } from "../../../../../src/sim/node-core.js";
import { World } from "../../../../../src/sim/world/world.js";

const FIRST = { attempt: { id: "first" } };
const RETRY = { attempt: { id: "first", retrySince: { epoch: 0, number: 0 } } };

function cluster() {
  const nodes = ["a", "b", "c"];
  const world = new World(productionCore, { seed: 1, nodes, tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: 1000 });
  for (const node of nodes) world.boot(node);
  world.runFor(2000);
  const ask = (request: Request, ms = 200) => {
    const from = world.trace.length;
    world.request("b", "result", request);
    world.runFor(ms);
    return world.trace.slice(from).find(({ name }) => name.startsWith("command."))?.text ?? "no answer";
  };
  return { world, ask, state: () => world.stateOf("b") ?? assert.fail("b is down") };
}

function edit(value: number): Request {
  return { kind: "edit", edit: { kind: "property", set: { "batch-limit": String(value) }, remove: [] }, comment: "" };
}

test("a retried transient attribute does not overwrite a later value, even under a new DC", () => {
  const { world, ask, state } = cluster();
  const set = (load: string): Request => ({ kind: "set-status-attributes", node: "c", set: { load }, remove: [] });
  ask({ ...set("1"), ...FIRST });
  world.crash("a");
  world.runFor(3000);
  ask(set("2"));
  assert.match(ask({ ...set("1"), ...RETRY }), /done/);
  assert.equal(state().status.nodes.c?.attributes.load, "2");
});

test("a retry that is older than the history is not applied", () => {
  const { ask } = cluster();
  ask({ ...edit(0), ...FIRST });
  for (let value = 1; value <= HISTORY_LIMIT; value++) ask(edit(value));
  assert.match(ask({ ...edit(0), ...RETRY }), /outcome-unknown/);
});

test("a read stays valid after later writes in the same view, but not after a write in a newer view", () => {
  const { world, ask, state } = cluster();
  ask(edit(1));
  const concurrent = confirmationRequest(state());
  ask(edit(2));
  assert.match(ask(concurrent), /done/);
  const stale = confirmationRequest(state());
  world.crash("c");
  world.runFor(3000);
  ask(edit(3));
  assert.match(ask(stale), /conflict/);
});

test("a DC that has lost quorum without noticing yet does not confirm a write", () => {
  const { world, ask } = cluster();
  world.crash("a");
  world.runFor(3000);
  ask(edit(1));
  world.crash("c");
  assert.match(ask(edit(1), 3000), /outcome-unknown/);
  assert.match(ask(edit(1)), /no-quorum/);
});
