import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { DEFAULT_QUORUM, type MembershipConfig } from "../../../../../src/core/cib/membership/membership-config.js";
import {
  applyMembershipConfig,
  createLinks,
  handleHeartbeatSent,
  handleLinkHeartbeat,
  type LinksState,
  type LinksStep,
} from "../../../../../src/core/cluster/links/links.js";
import type { DownLinks, Heartbeat } from "../../../../../src/core/cluster/membership/heartbeat.js";

const TOKEN_MS = 1000;
const HEARTBEAT_MS = TOKEN_MS / 5;

function membershipConfig(nodes: readonly string[], links: number): MembershipConfig {
  const entries = nodes.map((name, index) => {
    const addresses = Array.from({ length: links }, (_, link) => `198.18.${link}.${index + 1}`);
    return [name, { id: index + 1, addresses, votes: 1 }] as const;
  });
  return { nodes: Object.fromEntries(entries), quorum: DEFAULT_QUORUM };
}

function heartbeat(number: number, downLinks: readonly DownLinks[] = [], incarnation = 1): Heartbeat {
  return {
    incarnation,
    number,
    reachable: [],
    overdue: [],
    unreachable: [],
    inView: true,
    eligible: true,
    epoch: 1,
    revision: { epoch: 0, number: 0 },
    downLinks,
  };
}

/** Drives the links of node `a`. In each round it receives heartbeats on the given links and then sends its own. */
class LinksHarness {
  state: LinksState;
  now = 0;
  readonly output: string[] = [];

  constructor(nodes: readonly string[], links: number) {
    this.state = createLinks("a", membershipConfig(nodes, links), 0, 0);
  }

  runRounds(
    count: number,
    received: Readonly<Record<string, readonly number[]>>,
    downLinks: readonly DownLinks[] = [],
  ): this {
    for (let round = 0; round < count; round++) {
      this.now += HEARTBEAT_MS;
      for (const [peer, links] of Object.entries(received)) {
        for (const link of links) this.receive(peer, link, heartbeat(this.now, downLinks));
      }
      this.apply(handleHeartbeatSent(this.state, [], TOKEN_MS, { mono: this.now, wall: this.now }));
    }
    return this;
  }

  receive(peer: string, link: number, message: Heartbeat): boolean {
    const step = handleLinkHeartbeat(this.state, peer, link, message, this.now);
    this.apply(step);
    return step.isNew;
  }

  apply({ state, effects }: LinksStep): void {
    this.state = state;
    for (const effect of effects) {
      this.output.push(effect.kind === "route" ? `${effect.peer}: ${effect.links}` : effect.event.text);
    }
  }

  up(peer: string): readonly number[] {
    return this.state.statuses.filter((link) => link.peer === peer && link.up).map(({ link }) => link);
  }
}

describe("with one link", () => {
  test("heartbeats are not tracked; the link is up while membership reaches the peer", () => {
    const harness = new LinksHarness(["a", "b"], 1);
    const { state } = harness;
    assert.equal(harness.receive("b", 0, heartbeat(1)), true);
    assert.equal(harness.receive("b", 0, heartbeat(1)), true);
    assert.equal(harness.state, state);
    const reachable = [{ node: "b", incarnation: 1 }];
    harness.apply(handleHeartbeatSent(harness.state, reachable, TOKEN_MS, { mono: 200, wall: 5000 }));
    assert.deepEqual(harness.state.statuses, [{ peer: "b", link: 0, address: "198.18.0.2", up: true, since: 5000 }]);
    const { statuses } = harness.state;
    harness.apply(handleHeartbeatSent(harness.state, reachable, TOKEN_MS, { mono: 400, wall: 6000 }));
    assert.equal(harness.state.statuses, statuses);
    harness.apply(handleHeartbeatSent(harness.state, [], TOKEN_MS, { mono: 600, wall: 7000 }));
    assert.deepEqual(harness.up("b"), []);
    assert.deepEqual(harness.output, []);
  });
});

describe("with several links", () => {
  test("all links are up after the first heartbeat on any of them", () => {
    const harness = new LinksHarness(["a", "b", "c"], 2).runRounds(1, { b: [1] });
    assert.deepEqual([harness.up("b"), harness.up("c")], [[0, 1], []]);
    assert.deepEqual(harness.output, []);
  });

  test("a silent link goes down after three rounds if another link works, and this is logged", () => {
    const harness = new LinksHarness(["a", "b"], 2).runRounds(5, { b: [0, 1] }).runRounds(1, { b: [1] });
    assert.deepEqual(harness.up("b"), [0, 1]);
    harness.runRounds(1, { b: [1] });
    assert.deepEqual(harness.up("b"), [1]);
    assert.deepEqual(harness.output, ["link 0 to b (198.18.0.2) is down: no heartbeats arrive on it", "b: 1"]);
    assert.deepEqual(harness.state.downLinks, [{ node: "b", links: [0] }]);
  });

  test("the last working link goes down after one token timeout", () => {
    const harness = new LinksHarness(["a", "b"], 2).runRounds(5, { b: [0, 1] }).runRounds(4, {});
    assert.deepEqual(harness.up("b"), [0, 1]);
    harness.runRounds(1, {});
    assert.deepEqual(harness.up("b"), []);
    // With no link up, all are tried, and membership logs the loss of the peer.
    assert.deepEqual(harness.output, []);
    assert.deepEqual(harness.state.downLinks, []);
  });

  test("a recovered link is used again only after it has worked for a whole token timeout", () => {
    const harness = new LinksHarness(["a", "b"], 2).runRounds(5, { b: [0, 1] }).runRounds(4, { b: [1] });
    harness.runRounds(3, { b: [0, 1] }).runRounds(3, { b: [1] });
    assert.deepEqual(harness.up("b"), [1]);
    harness.runRounds(4, { b: [0, 1] });
    assert.deepEqual(harness.up("b"), [1]);
    harness.runRounds(1, { b: [0, 1] });
    assert.deepEqual(harness.up("b"), [0, 1]);
    assert.deepEqual(harness.output.slice(2), ["link 0 to b (198.18.0.2) is up again", "b: 0,1"]);
  });

  test("a single lost heartbeat does not take a link down", () => {
    const harness = new LinksHarness(["a", "b"], 2).runRounds(5, { b: [0, 1] });
    for (let round = 0; round < 10; round++) harness.runRounds(1, { b: [1] }).runRounds(1, { b: [0, 1] });
    assert.deepEqual(harness.output, []);
  });

  test("a link is up only if the peer also receives this node's heartbeats on it", () => {
    const harness = new LinksHarness(["a", "b"], 2).runRounds(5, { b: [0, 1] });
    harness.runRounds(1, { b: [0, 1] }, [
      { node: "c", links: [1] },
      { node: "a", links: [0] },
    ]);
    assert.deepEqual(harness.output, ["link 0 to b (198.18.0.2) is down: b receives no heartbeats on it", "b: 1"]);
    // The node must not report the link as down in turn, or neither side could ever see it recover.
    assert.deepEqual(harness.state.downLinks, []);
    harness.runRounds(1, { b: [0, 1] });
    assert.deepEqual(harness.up("b"), [0, 1]);
  });

  test("duplicate and reordered heartbeats are not reported as new", () => {
    const harness = new LinksHarness(["a", "b"], 2);
    assert.deepEqual(
      [
        harness.receive("b", 0, heartbeat(7)),
        harness.receive("b", 1, heartbeat(7)),
        harness.receive("b", 1, heartbeat(6)),
        harness.receive("b", 1, heartbeat(1, [], 2)),
      ],
      [true, false, false, true],
    );
  });

  test("an outdated report of a down link is ignored", () => {
    const harness = new LinksHarness(["a", "b"], 2).runRounds(5, { b: [0, 1] });
    harness.receive("b", 1, heartbeat(harness.now - 1, [{ node: "a", links: [0] }]));
    assert.deepEqual(harness.up("b"), [0, 1]);
  });

  test("a second heartbeat in a round updates only the sequence number", () => {
    const harness = new LinksHarness(["a", "b"], 2).runRounds(5, { b: [0, 1] });
    harness.receive("b", 0, heartbeat(harness.now + 1));
    const { lastReceivedRound, peers, statuses } = harness.state;
    harness.receive("b", 0, heartbeat(harness.now + 2));
    assert.deepEqual(
      [lastReceivedRound, peers, statuses],
      [harness.state.lastReceivedRound, harness.state.peers, harness.state.statuses],
    );
    assert.equal(harness.state.lastReceivedRound, lastReceivedRound);
    assert.equal(harness.state.peers, peers);
  });

  test("a stall of this node does not take links down, in whatever order the sockets are read", () => {
    const harness = new LinksHarness(["a", "b"], 2).runRounds(5, { b: [0, 1] });
    harness.now += 10 * TOKEN_MS;
    for (let missed = 1; missed <= 50; missed++) harness.receive("b", 1, heartbeat(harness.now - 51 + missed));
    harness.apply(handleHeartbeatSent(harness.state, [], TOKEN_MS, { mono: harness.now, wall: harness.now }));
    for (let missed = 1; missed <= 50; missed++) harness.receive("b", 0, heartbeat(harness.now - 51 + missed));
    harness.runRounds(3, { b: [0, 1] });
    assert.deepEqual(harness.output, []);
  });

  test("extra heartbeats do not advance the round", () => {
    const harness = new LinksHarness(["a", "b"], 2).runRounds(5, { b: [0, 1] });
    for (let extra = 0; extra < 10; extra++) {
      harness.now += 1;
      harness.receive("b", 1, heartbeat(harness.now));
      harness.apply(handleHeartbeatSent(harness.state, [], TOKEN_MS, { mono: harness.now, wall: harness.now }));
    }
    assert.deepEqual(harness.up("b"), [0, 1]);
  });

  test("a heartbeat on an unknown link does not change the link states", () => {
    const harness = new LinksHarness(["a", "b"], 2).runRounds(1, { b: [0, 1] });
    harness.receive("b", 5, heartbeat(harness.now + 1));
    assert.deepEqual(harness.up("b"), [0, 1]);
    assert.equal(harness.state.lastReceivedRound.length, 2);
  });
});

describe("when the node list changes", () => {
  test("the state of the remaining peers is kept", () => {
    const harness = new LinksHarness(["a", "c", "d"], 2)
      .runRounds(5, { c: [0, 1], d: [0, 1] })
      .runRounds(3, { c: [1], d: [0, 1] });
    harness.state = applyMembershipConfig(
      harness.state,
      membershipConfig(["a", "b", "c"], 2),
      harness.now,
      harness.now,
    );
    assert.deepEqual([harness.up("b"), harness.up("c"), harness.up("d")], [[], [1], []]);
    assert.deepEqual(harness.state.downLinks, [{ node: "c", links: [0] }]);
    harness.runRounds(1, { b: [0, 1], c: [1] });
    assert.deepEqual(harness.up("b"), [0, 1]);
    assert.equal(harness.state.statuses.find(({ peer }) => peer === "c")?.address, "198.18.0.3");
  });

  test("a different number of links resets the state but keeps the heartbeat counter", () => {
    const harness = new LinksHarness(["a", "b"], 2).runRounds(5, { b: [0, 1] });
    harness.state = applyMembershipConfig(harness.state, membershipConfig(["a", "b"], 3), harness.now, harness.now);
    assert.deepEqual(harness.up("b"), []);
    harness.runRounds(1, { b: [2] });
    assert.deepEqual(harness.up("b"), [0, 1, 2]);
    assert.equal(harness.state.sent, 6);
  });
});
