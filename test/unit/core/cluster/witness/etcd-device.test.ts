import assert from "node:assert/strict";
import { test } from "node:test";
import { Simulation, TOKEN_MS } from "./etcd-simulation.js";

/** a and b have been in one view for so long that nothing is unknown to them. c is absent. */
function settledPair(): Simulation {
  const simulation = new Simulation(1);
  simulation.etcd.setCondition("c", "cut");
  simulation.installView(["a", "b"]);
  simulation.run(25_000);
  return simulation;
}

test("a rollback that erases a takeover from a node that was cut off does not give it the votes early", () => {
  const simulation = settledPair();
  const { etcd, nodes } = simulation;
  const snapshot = etcd.store.snapshot();
  simulation.run(5000);
  etcd.setCondition("b", "cut");
  simulation.installView(["a"]);
  simulation.run(1500);
  assert.ok(nodes[0]?.hasVotes);
  etcd.setCondition("a", "cut");
  etcd.store.restore(snapshot, true);
  etcd.setCondition("b", "ok");
  simulation.installView(["b"]);
  simulation.run(10_000);
  assert.ok(nodes[1]?.hasVotes);
});

test("a rollback between two reads cannot hide a holder that had the votes", () => {
  for (const afterMs of [40, 80, 300, 500, 560, 700]) {
    const simulation = settledPair();
    const { etcd, nodes } = simulation;
    const snapshot = etcd.store.snapshot();
    simulation.run(5000);
    const { number } = nodes[1]?.client ?? {};
    while (nodes[1]?.client.number === number || nodes[1]?.client.inFlight) simulation.run(1);
    simulation.installView(["a"]);
    simulation.run(afterMs);
    etcd.setCondition("a", "cut");
    etcd.store.restore(snapshot, true);
    simulation.installView(["b"]);
    simulation.run(10_000);
    assert.ok(nodes[1]?.hasVotes, `rollback after ${afterMs} ms`);
  }
});

test("a claim is not acknowledged while a former holder that excludes the node may have the votes", () => {
  const simulation = settledPair();
  const { etcd, nodes } = simulation;
  const [a, b] = nodes;
  assert.ok(a && b);
  simulation.installView(["a"]);
  simulation.run(3000);
  assert.ok(a.hasVotes && b.claimed.until < simulation.queue.now);
  // The key under nodes/ ends early, so b becomes the holder while the lease of a is running.
  etcd.setCondition("a", "cut");
  etcd.store.revokeAllLeases();
  simulation.installView(["b"]);
  let overlapMs = 0;
  for (; a.hasVotes; simulation.run(10)) {
    assert.ok(b.claimed.until < simulation.queue.now, "b has a claim while a has the votes");
    if (b.device.observation?.records.holder?.value.view.id.node === "b") overlapMs += 10;
  }
  assert.ok(overlapMs > TOKEN_MS, `b was the holder for only ${overlapMs} ms of the lease of a`);
  simulation.run(3000);
  assert.ok(b.claimed.until > simulation.queue.now);
});

test("a lone holder keeps its votes through an election in etcd", () => {
  const simulation = settledPair();
  simulation.installView(["a"]);
  simulation.run(2000);
  simulation.etcd.setState("no-leader");
  simulation.queue.after(1500, () => simulation.etcd.setState("running"));
  for (let step = 0; step < 100; step++) {
    assert.ok(simulation.nodes[0]?.hasVotes, `after ${step * 100} ms`);
    simulation.run(100);
  }
});

test("a stable cluster does not write", () => {
  const simulation = settledPair();
  const { revision } = simulation.etcd.store;
  simulation.run(60_000);
  assert.equal(simulation.etcd.store.revision, revision);
  assert.ok(simulation.nodes[0]?.hasVotes);
});

test("a record that Quorate did not write is reported, and gives no votes", () => {
  const simulation = settledPair();
  const put = { kind: "put", key: "q/holder", value: '{"view":7}' } as const;
  simulation.etcd.store.execute("/", { kind: "txn", compare: [], success: [put], failure: [] });
  simulation.run(4000);
  assert.equal(simulation.nodes[0]?.hasVotes, false);
  assert.match(simulation.nodes[0]?.client.lastError ?? "", /the key q\/holder in etcd was not written by Quorate/);
});
