import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { World } from "../../../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";

/** Makes a change; one member fails both the write and its revert with `error`. */
function failWrite(error: string, isInDoubt = false) {
  const nodes = ["a", "b", "c"];
  const world = new World(productionCore, { seed: 1, nodes, tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: 5000 });
  for (const node of nodes) world.boot(node);
  world.runFor(10_000);
  world.machine("c").disk.persist = (_record, done) => world.queue.after(1, () => done(error, isInDoubt));
  const edit = { kind: "node-attribute", node: "a", set: { rack: "1" }, remove: [] } as const;
  world.request("a", "change", { kind: "edit", edit, comment: "" });
  world.runFor(15_000);
  return world;
}

function responseToFailedWrite(error: string, isInDoubt = false): string {
  return failWrite(error, isInDoubt).trace.find(({ text }) => text.startsWith("change: "))?.text ?? "";
}

test("a failed write is reported as not applied only if it certainly did not reach the member's disk", () => {
  assert.match(responseToFailedWrite("I/O error"), /not changed/);
  assert.match(responseToFailedWrite("I/O error", true), /reverted, but not on every disk/);
});

test("other nodes report a member that cannot store the configuration", () => {
  const [fault] = failWrite("no space left on device").reportOf("a")?.faults ?? [];
  assert.match(fault?.message ?? "", /^c has not stored the current configuration/);
});
