// Tags: full
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { World } from "../../../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { HISTORY_LIMIT } from "../../../../../src/core/cib/revisions/history.js";
import { confirmationRequest, type Request } from "../../../../../src/core/protocol/client-api.js";

const FIRST_ATTEMPT = { attempt: { id: "first" } };
const RETRY = { attempt: { id: "first", retrySince: { epoch: 0, number: 0 } } };

function startCluster() {
  const nodes = ["a", "b", "c"];
  const world = new World(productionCore, { seed: 1, nodes, tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: 1000 });
  for (const node of nodes) world.boot(node);
  world.runFor(2000);
  const submit = (request: Request, ms = 200) => {
    const traceStart = world.trace.length;
    world.request("b", "result", request);
    world.runFor(ms);
    return world.trace.slice(traceStart).find(({ name }) => name.startsWith("command."))?.text ?? "no answer";
  };
  return { world, ask: submit, state: () => world.stateOf("b") ?? assert.fail("b is down") };
}

function setBatchLimit(value: number): Request {
  return { kind: "edit", edit: { kind: "property", set: { "batch-limit": String(value) }, remove: [] }, comment: "" };
}

test("a retried transient attribute does not overwrite a later value, even under a new DC", () => {
  const { world, ask: submit, state } = startCluster();
  const setLoad = (load: string): Request => ({ kind: "set-status-attributes", node: "c", set: { load }, remove: [] });
  submit({ ...setLoad("1"), ...FIRST_ATTEMPT });
  world.crash("a");
  world.runFor(3000);
  submit(setLoad("2"));
  assert.match(submit({ ...setLoad("1"), ...RETRY }), /done/);
  assert.equal(state().status.nodes.c?.attributes.load, "2");
});

test("a retry that is older than the history is not applied", () => {
  const { ask: submit } = startCluster();
  submit({ ...setBatchLimit(0), ...FIRST_ATTEMPT });
  for (let value = 1; value <= HISTORY_LIMIT; value++) submit(setBatchLimit(value));
  assert.match(submit({ ...setBatchLimit(0), ...RETRY }), /outcome-unknown/);
});

test("a read stays valid after later writes in the same view, but not after a write in a newer view", () => {
  const { world, ask: submit, state } = startCluster();
  submit(setBatchLimit(1));
  const concurrent = confirmationRequest(state());
  submit(setBatchLimit(2));
  assert.match(submit(concurrent), /done/);
  const stale = confirmationRequest(state());
  world.crash("c");
  world.runFor(3000);
  submit(setBatchLimit(3));
  assert.match(submit(stale), /conflict/);
});

test("a DC that has lost quorum without noticing yet does not confirm a write", () => {
  const { world, ask: submit } = startCluster();
  world.crash("a");
  world.runFor(3000);
  submit(setBatchLimit(1));
  world.crash("c");
  assert.match(submit(setBatchLimit(1), 3000), /outcome-unknown/);
  assert.match(submit(setBatchLimit(1)), /no-quorum/);
});
