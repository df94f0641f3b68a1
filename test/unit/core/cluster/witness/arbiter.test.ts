/** Which view gets the witness's votes. test/integration/core/cluster/witness/leases.test.ts checks mutual exclusion. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TieBreaker, WitnessOptions } from "../../../../../src/core/cib/membership/membership-config.js";
import type { View } from "../../../../../src/core/cluster/membership/view.js";
import {
  type ArbiterState,
  createArbiter,
  leaseHolder,
  stepArbiter,
} from "../../../../../src/core/cluster/witness/arbiter.js";
import type { WitnessRequest, WitnessResponse } from "../../../../../src/core/cluster/witness/messages.js";
import { withDrift } from "../../../../../src/core/model/duration.js";
import type { NodeName } from "../../../../../src/core/model/names.js";

const LONGEST_LEASE_MS = 10_000;
const LEASE_MS = 3000;
const TOKEN_MS = 1000;

function view(epoch: number, ...members: readonly NodeName[]): View {
  return {
    id: { epoch, node: members[0] ?? "", incarnation: 1 },
    members: members.map((node) => ({ node, incarnation: 1 })),
  };
}

class ArbiterHarness {
  state: ArbiterState;
  number = 0;
  now = 1_000_000;

  constructor(
    readonly nodes: readonly NodeName[],
    readonly algorithm: WitnessOptions["algorithm"] = "ffsplit",
    readonly tieBreaker: TieBreaker = { kind: "lowest" },
    uptimeMs = 60_000,
  ) {
    this.state = createArbiter(LONGEST_LEASE_MS, {}, this.now - uptimeMs);
  }

  /** Sends the request from the view's DC. `view()` lists the DC first, so the members are sorted here. */
  requestVotes(requestedView: View, overrides: Partial<WitnessRequest> = {}): WitnessResponse {
    const members = [...requestedView.members].sort((a, b) => (a.node < b.node ? -1 : 1));
    return this.send(requestedView.id.node, { view: { id: requestedView.id, members }, ...overrides });
  }

  ping(...nodes: readonly NodeName[]): void {
    for (const node of nodes) assert.equal(this.send(node).verdict, "noted");
  }

  send(node: NodeName, overrides: Partial<WitnessRequest> = {}): WitnessResponse {
    const nodeIds = Object.fromEntries(this.nodes.map((name, index) => [name, index + 1]));
    const { algorithm, tieBreaker } = this;
    const request = {
      number: ++this.number,
      incarnation: 1,
      tokenMs: TOKEN_MS,
      leaseMs: LEASE_MS,
      algorithm,
      tieBreaker,
      nodeIds,
      revision: { epoch: 0, number: 0 },
      reconfiguring: false,
      holdsLease: false,
      claimMs: 0,
      ...overrides,
    };
    const { state, effects } = stepArbiter(this.state, { kind: "request", cluster: "web", node, request }, this.now);
    this.state = state;
    const answers = effects.flatMap((effect) => (effect.kind === "answer" ? [effect] : []));
    assert.deepEqual(
      answers.map((answer) => [answer.node, answer.response.number]),
      [[node, this.number]],
    );
    return answers[0]?.response as WitnessResponse;
  }

  disconnect(node: NodeName): void {
    this.state = stepArbiter(this.state, { kind: "disconnected", cluster: "web", node }, this.now).state;
  }

  holder(): string {
    const holder = leaseHolder(this.state, "web", this.now);
    return holder ? `${holder.id.epoch}@${holder.id.node}` : "nobody";
  }
}

test("the view of all nodes gets the votes at once and keeps them while it renews", () => {
  const arbiter = new ArbiterHarness(["a", "b"]);
  arbiter.ping("b");
  const answer = arbiter.requestVotes(view(1, "a", "b"));
  assert.deepEqual(answer, {
    number: 2,
    verdict: "granted",
    longestLeaseMs: 10_000,
    leaseMs: LEASE_MS,
    retryMs: 0,
    reason: "",
  });
  for (let renewal = 0; renewal < 100; renewal++) {
    arbiter.now += 200;
    assert.equal(arbiter.requestVotes(view(1, "a", "b")).verdict, "granted");
  }
  arbiter.now += withDrift(LEASE_MS);
  assert.equal(arbiter.holder(), "nobody");
});

for (const survivor of ["a", "b"]) {
  test(`${survivor} gets the votes at once when the other node loses power`, () => {
    const arbiter = new ArbiterHarness(["a", "b"]);
    arbiter.ping("a", "b");
    arbiter.requestVotes(view(1, "a", "b"));
    arbiter.now += 800;
    assert.equal(arbiter.requestVotes(view(2, survivor)).verdict, "granted");
    assert.equal(arbiter.holder(), `2@${survivor}`);
  });
}

test("a closed connection ends the wait for that node at once", () => {
  const arbiter = new ArbiterHarness(["a", "b"]);
  arbiter.ping("b");
  arbiter.requestVotes(view(1, "a", "b"));
  arbiter.disconnect("a");
  assert.equal(arbiter.requestVotes(view(2, "b")).verdict, "granted");
});

test("in a split, the node that would lose the tie waits, and the other gets the votes", () => {
  const arbiter = new ArbiterHarness(["a", "b"]);
  arbiter.ping("b");
  arbiter.requestVotes(view(1, "a", "b"));
  const first = arbiter.requestVotes(view(2, "b"));
  assert.equal(first.verdict, "wait");
  assert.ok(first.retryMs > 0 && first.retryMs <= TOKEN_MS / 2, String(first.retryMs));
  arbiter.now += 200;
  assert.equal(arbiter.requestVotes(view(2, "a")).verdict, "granted");
  const second = arbiter.requestVotes(view(2, "b"));
  assert.deepEqual([second.verdict, second.reason], ["refused", "view 2@a (a) is preferred"]);
  assert.equal(arbiter.holder(), "2@a");
});

test("in a split, the other node gets the votes after half a token timeout if the preferred node never asks", () => {
  const arbiter = new ArbiterHarness(["a", "b"]);
  arbiter.requestVotes(view(1, "b", "a"));
  arbiter.ping("a");
  const { retryMs } = arbiter.requestVotes(view(2, "b"));
  arbiter.now += retryMs;
  arbiter.ping("a");
  assert.equal(arbiter.requestVotes(view(2, "b")).verdict, "granted");
});

test("the holder keeps the votes against an equal partition that the tie-breaker prefers", () => {
  const arbiter = new ArbiterHarness(["a", "b"]);
  assert.equal(arbiter.requestVotes(view(5, "b")).verdict, "granted");
  assert.equal(arbiter.requestVotes(view(2, "a")).reason, "view 5@b (b) is preferred");
  arbiter.now += 200;
  assert.equal(arbiter.requestVotes(view(5, "b")).verdict, "granted");
});

test("a disjoint partition gets the votes only after the lease and the drift margin have expired", () => {
  const arbiter = new ArbiterHarness(["a", "b"]);
  arbiter.requestVotes(view(1, "a"));
  arbiter.now += 1.18 * LEASE_MS;
  const early = arbiter.requestVotes(view(9, "b"));
  assert.deepEqual([early.verdict, early.reason], ["wait", "view 1@a (a) has the votes"]);
  arbiter.now += early.retryMs;
  assert.equal(arbiter.requestVotes(view(9, "b")).verdict, "granted");
});

test("a request that would have to wait long is refused instead", () => {
  const arbiter = new ArbiterHarness(["a", "b"]);
  arbiter.requestVotes(view(1, "a"));
  arbiter.now += 800;
  assert.equal(arbiter.requestVotes(view(9, "b")).verdict, "refused");
});

test("a superseded lease still blocks a third view that is disjoint from it", () => {
  const arbiter = new ArbiterHarness(["a", "b", "c", "d"]);
  assert.equal(arbiter.requestVotes(view(5, "a", "b")).verdict, "granted");
  assert.equal(arbiter.requestVotes(view(6, "b", "c")).verdict, "granted");
  arbiter.now += 1000;
  const third = arbiter.requestVotes(view(7, "c", "d"));
  assert.deepEqual([third.verdict, third.reason], ["refused", "view 5@a (a b) has the votes"]);
  assert.match(arbiter.requestVotes(view(5, "a", "b")).reason, /b has moved to the newer view 6@b/);
});

test("a superseded view is refused even if it is larger", () => {
  const arbiter = new ArbiterHarness(["a", "b"]);
  arbiter.requestVotes(view(1, "a", "b"));
  arbiter.requestVotes(view(2, "b"));
  const superseded = arbiter.requestVotes(view(1, "a", "b"));
  assert.deepEqual([superseded.verdict, superseded.reason], ["refused", "b has moved to the newer view 2@b"]);
});

test("ffsplit: fewer than half of the nodes never get the vote", () => {
  const arbiter = new ArbiterHarness(["a", "b", "c", "d"]);
  assert.equal(arbiter.requestVotes(view(1, "a")).reason, "the partition has fewer than half of the nodes");
  assert.equal(arbiter.requestVotes(view(1, "c", "d")).verdict, "granted");
});

test("ffsplit: the half with more nodes connected to the witness wins", () => {
  const arbiter = new ArbiterHarness(["a", "b", "c", "d"]);
  arbiter.ping("b", "c", "d");
  arbiter.requestVotes(view(1, "a", "b", "c", "d"));
  arbiter.disconnect("b");
  assert.equal(arbiter.requestVotes(view(2, "a", "b")).verdict, "wait");
  assert.equal(arbiter.requestVotes(view(2, "c", "d")).verdict, "granted");
});

test("lms: the largest partition wins, down to a single node", () => {
  const arbiter = new ArbiterHarness(["a", "b", "c", "d"], "lms");
  arbiter.ping("a", "b", "c", "d");
  arbiter.requestVotes(view(1, "a", "b", "c", "d"));
  assert.equal(arbiter.requestVotes(view(2, "a")).verdict, "wait");
  assert.equal(arbiter.requestVotes(view(2, "b", "c", "d")).verdict, "granted");
  arbiter.now += 5000;
  assert.equal(arbiter.requestVotes(view(3, "c", "d")).verdict, "granted");
  arbiter.now += 5000;
  assert.equal(arbiter.requestVotes(view(4, "d")).verdict, "granted");
});

test("lms: a larger partition takes over when the lease of a smaller one expires", () => {
  const arbiter = new ArbiterHarness(["a", "b", "c", "d"], "lms");
  arbiter.requestVotes(view(1, "a"));
  assert.equal(arbiter.requestVotes(view(4, "c", "d")).verdict, "refused");
  assert.equal(arbiter.requestVotes(view(1, "a")).reason, "view 4@c (c d) is preferred");
  arbiter.now += withDrift(LEASE_MS);
  assert.equal(arbiter.requestVotes(view(4, "c", "d")).verdict, "granted");
});

const tieBreakers: readonly [string, TieBreaker, NodeName][] = [
  ["lowest", { kind: "lowest" }, "a"],
  ["highest", { kind: "highest" }, "b"],
  ["a list", { kind: "nodes", nodes: ["z", "b", "a"] }, "b"],
  ["a list that names neither node", { kind: "nodes", nodes: ["z"] }, "a"],
];
for (const [name, tieBreaker, winner] of tieBreakers) {
  test(`tie between equal partitions: ${name}`, () => {
    const loser = winner === "a" ? "b" : "a";
    const arbiter = new ArbiterHarness(["a", "b"], "ffsplit", tieBreaker);
    arbiter.ping("a", "b");
    arbiter.requestVotes(view(1, "a", "b"));
    assert.equal(arbiter.requestVotes(view(2, loser)).verdict, "wait");
    assert.equal(arbiter.requestVotes(view(2, winner)).verdict, "granted");
  });
}

test("after a restart, only a view that reports a valid lease gets the votes until all leases have expired", () => {
  const arbiter = new ArbiterHarness(["a", "b"], "ffsplit", { kind: "lowest" }, 0);
  const withoutLease = arbiter.requestVotes(view(9, "b"));
  assert.equal(withoutLease.verdict, "refused");
  assert.equal(arbiter.requestVotes(view(3, "a"), { holdsLease: true }).verdict, "granted");
  assert.equal(arbiter.requestVotes(view(3, "a"), { holdsLease: true }).verdict, "granted");
  arbiter.now += withDrift(LONGEST_LEASE_MS);
  assert.equal(arbiter.requestVotes(view(9, "b")).verdict, "granted");
});

const invalidRequests: readonly [string, NodeName, Partial<WitnessRequest>, RegExp][] = [
  ["an unlisted node", "x", {}, /x is not in its own node list/],
  ["a lease that is too long", "a", { leaseMs: LONGEST_LEASE_MS + 1 }, /longer than longest_lease/],
  ["no lease", "a", { leaseMs: 0 }, /must be positive/],
  ["a token of NaN", "a", { tokenMs: Number.NaN }, /must be positive/],
  ["a view of another DC", "a", { view: view(2, "b", "a") }, /a is not the DC of view 2@b/],
  [
    "a view without its DC",
    "a",
    { view: { id: { epoch: 2, node: "a", incarnation: 1 }, members: [] } },
    /a is not the DC/,
  ],
  ["an unlisted member", "a", { view: view(2, "a", "q") }, /a view member is not in the node list/],
];
for (const [name, node, request, reason] of invalidRequests) {
  test(`an invalid request is refused and not recorded: ${name}`, () => {
    const arbiter = new ArbiterHarness(["a", "b"]);
    arbiter.requestVotes(view(1, "b"));
    const before = arbiter.state;
    const answer = arbiter.send(node, { view: view(2, node), ...request });
    assert.equal(answer.verdict, "refused");
    assert.match(answer.reason, reason);
    assert.deepEqual(arbiter.state, before);
  });
}

test("conflicting member lists for one view id are refused", () => {
  const arbiter = new ArbiterHarness(["a", "b", "c"]);
  arbiter.requestVotes(view(1, "a", "b"));
  assert.match(arbiter.requestVotes(view(1, "a", "c")).reason, /view 1@a was reported with different members/);
});

test("an authenticated client cannot make the witness's state grow without bound", () => {
  const arbiter = new ArbiterHarness(["a"]);
  for (let index = 0; index < 600; index++) {
    const name = `n${index}`;
    arbiter.send(name, { nodeIds: { [name]: 1 }, view: view(index, name) });
  }
  const record = arbiter.state.clusters.web;
  assert.ok(Object.keys(record?.nodes ?? {}).length <= 256);
  assert.ok((record?.leases.length ?? 0) <= 64);
  arbiter.now += 60_000;
  arbiter.ping("a");
  assert.deepEqual(Object.keys(arbiter.state.clusters.web?.nodes ?? {}), ["a"]);
});

test("a node without the persisted revision gets no votes, even after a witness restart", () => {
  const arbiter = new ArbiterHarness(["a", "b"], "lms");
  const newRevision = { epoch: 4, number: 7 };
  arbiter.requestVotes(view(4, "a"));
  assert.deepEqual(arbiter.state.oldest, {});
  assert.equal(arbiter.requestVotes(view(4, "a"), { revision: newRevision, reconfiguring: true }).verdict, "granted");
  assert.deepEqual(arbiter.state.oldest, { web: newRevision });
  assert.equal(arbiter.requestVotes(view(4, "a"), { revision: { epoch: 4, number: 8 } }).verdict, "granted");
  assert.deepEqual(
    arbiter.state.oldest,
    { web: newRevision },
    "only a reconfiguring request raises the minimum revision",
  );

  arbiter.state = createArbiter(LONGEST_LEASE_MS, arbiter.state.oldest, arbiter.now - 60_000);
  const stale = arbiter.requestVotes(view(9, "b"), { revision: { epoch: 4, number: 6 }, holdsLease: true });
  assert.deepEqual(
    [stale.verdict, stale.reason],
    ["refused", "b lacks revision 4.7, which other nodes have committed"],
  );
  assert.equal(arbiter.requestVotes(view(9, "b"), { revision: newRevision }).verdict, "granted");
});

test("the revision of a survivor is forgotten only if that node was removed after quorum was forced", () => {
  const arbiter = new ArbiterHarness(["a", "b", "c"], "lms");
  const forced = { generation: 5000, epoch: 4, number: 1002 };
  const revision = { epoch: 9, number: 3 };
  arbiter.requestVotes(view(4, "c"), { revision: forced, reconfiguring: true });
  arbiter.now += 60_000;
  const verdictAfter = (node: string, time: number) =>
    arbiter.requestVotes(view(9, "a", "b"), { revision, removals: [{ node, time }] }).verdict;
  assert.equal(verdictAfter("d", 6000), "refused");
  assert.equal(verdictAfter("c", 4000), "refused");
  assert.deepEqual(arbiter.state.oldest, { web: forced });
  assert.equal(verdictAfter("c", 6000), "granted");
  assert.deepEqual(arbiter.state.oldest, { web: revision });
});

test("the revision of a refused request is not persisted", () => {
  const arbiter = new ArbiterHarness(["a", "b"]);
  arbiter.requestVotes(view(3, "b"));
  assert.equal(
    arbiter.requestVotes(view(4, "a"), { revision: { epoch: 4, number: 1 }, reconfiguring: true }).verdict,
    "refused",
  );
  assert.deepEqual(arbiter.state.oldest, {});
});

test("the witness acknowledges a claim until it votes for a view without the node, and tells that view", () => {
  const witness = new ArbiterHarness(["a", "b"]);
  witness.requestVotes(view(1, "a", "b"), { claimMs: 1000 });
  assert.equal(witness.send("b", { claimMs: 1000 }).claimAcknowledged, true);
  witness.now += 700;
  const response = witness.requestVotes(view(2, "a"), { claimMs: 1000 });
  assert.deepEqual(response.otherClaims, [{ node: "b", leftMs: 490 }]);
  assert.equal(witness.send("b", { claimMs: 1000 }).claimAcknowledged, undefined);
  assert.deepEqual(witness.requestVotes(view(2, "a"), { claimMs: 1000 }).otherClaims, [{ node: "b", leftMs: 490 }]);
});

test("a restarted witness acknowledges nothing until it knows the view, and assumes an extended claim", () => {
  const witness = new ArbiterHarness(["a", "b"], "ffsplit", { kind: "lowest" }, 0);
  assert.equal(witness.send("a", { claimMs: 1000 }).claimAcknowledged, undefined);
  const response = witness.requestVotes(view(2, "a"), { claimMs: 1000, holdsLease: true });
  assert.equal(response.claimAcknowledged, true);
  assert.ok((response.otherClaims?.[0]?.leftMs ?? 0) > 20_000);
});

const IDLE = { penalty: 0, activeServices: 0, allowsTransfer: true };
const SERVING = { ...IDLE, activeServices: 1 };
const FAILING = { ...SERVING, penalty: 1 };

/** Splits a pair, of which `b` has this fitness. */
function splitWithFitness(fitness: WitnessRequest["fitness"], tieBreaker?: TieBreaker): ArbiterHarness {
  const arbiter = new ArbiterHarness(["a", "b"], "ffsplit", tieBreaker);
  arbiter.send("b", { fitness });
  arbiter.requestVotes(view(2, "a"), { fitness: IDLE });
  arbiter.requestVotes(view(2, "b"), { fitness });
  return arbiter;
}

test("a tie goes to the node that can serve, then to an explicit tie-breaker, then to the node that is serving", () => {
  assert.equal(splitWithFitness(FAILING, { kind: "highest" }).holder(), "2@a");
  assert.equal(splitWithFitness(SERVING, { kind: "nodes", nodes: ["a"] }).holder(), "2@a");
  assert.equal(splitWithFitness(SERVING).holder(), "2@b");
  assert.equal(splitWithFitness(IDLE).holder(), "2@a");
});

test("a failing holder loses the votes only if it allows that, and only when its lease has expired", () => {
  for (const allowsTransfer of [true, false]) {
    const arbiter = splitWithFitness(SERVING);
    const expiresAt = arbiter.now + withDrift(LEASE_MS);
    for (; arbiter.now < expiresAt + LEASE_MS; arbiter.now += TOKEN_MS / 5) {
      arbiter.requestVotes(view(2, "b"), { fitness: { ...FAILING, allowsTransfer } });
      arbiter.requestVotes(view(3, "a"), { fitness: IDLE });
      assert.equal(arbiter.holder(), allowsTransfer && arbiter.now >= expiresAt ? "3@a" : "2@b");
    }
  }
});
