/** Editing and validating the membership configuration. */
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { MembershipConfig } from "../../../../../src/core/cib/membership/membership-config.js";
import { applyMembershipEdits, type MembershipEdit } from "../../../../../src/core/cluster/quorum/membership-edits.js";
import { validateMembership } from "../../../../../src/core/cluster/quorum/membership-validation.js";
import { membershipConfig } from "./membership-configs.js";

const WITNESS = { address: "198.18.0.9", port: 5403, algorithm: "ffsplit", tieBreaker: { kind: "lowest" } } as const;

function applyEdits(
  before: MembershipConfig,
  ...edits: readonly MembershipEdit[]
): { readonly config: MembershipConfig; readonly notes: string } {
  const edited = applyMembershipEdits(before, edits);
  if (edited.kind === "refused") throw new Error(`${edited.code}: ${edited.message}`);
  return { config: edited.config, notes: edited.notes.join("; ") };
}

const addNode = (
  node: string,
  overrides: Partial<Extract<MembershipEdit, { kind: "add-node" }>> = {},
): MembershipEdit => ({
  kind: "add-node",
  node,
  addresses: ["198.18.0.99"],
  ...overrides,
});
const removeNode = (node: string): MembershipEdit => ({ kind: "remove-node", node });
const setOptions = (values: Record<string, string>): MembershipEdit => ({ kind: "quorum", set: values, remove: [] });

describe("adding a node", () => {
  it("assigns the next id and one vote, which counts once the node joins", () => {
    const { config } = applyEdits(membershipConfig("a b"), addNode("z"));
    assert.deepEqual(config.nodes.z, { id: 3, addresses: ["198.18.0.99"], votes: 1 });
    assert.deepEqual(config.adjustments, { voters: ["a", "b"] });
  });

  it("works while other new nodes have not joined yet", () => {
    const { config } = applyEdits(
      membershipConfig("a b"),
      addNode("y"),
      addNode("z", { addresses: ["198.18.0.98"], votes: 2 }),
    );
    assert.deepEqual(config.adjustments, { voters: ["a", "b"] });
  });

  it("turns two_node off and reports that wait_for_all stays on", () => {
    const { config, notes } = applyEdits(membershipConfig("a b", { twoNode: true, waitForAll: true }), addNode("z"));
    assert.deepEqual([config.quorum.twoNode, config.quorum.waitForAll], [false, true]);
    assert.equal(notes, "two_node was turned off because it requires exactly two nodes (wait_for_all stays on)");
  });

  it("unsets expected_votes unless it exceeds the nodes' votes", () => {
    assert.equal(
      applyEdits(membershipConfig("a b", { expectedVotes: 2 }), addNode("z")).config.quorum.expectedVotes,
      undefined,
    );
    assert.equal(
      applyEdits(membershipConfig("a b", { expectedVotes: 9 }), addNode("z")).config.quorum.expectedVotes,
      9,
    );
  });
});

describe("removing a node", () => {
  it("subtracts its votes from expected_votes", () => {
    const { config } = applyEdits(membershipConfig("a b c:2", { expectedVotes: 6 }), removeNode("c"));
    assert.deepEqual(Object.keys(config.nodes), ["a", "b"]);
    assert.equal(config.quorum.expectedVotes, 4);
  });

  it("removes it from the tie-breakers", () => {
    const tieBreakers = { kind: "nodes", nodes: ["c", "a"] } as const;
    const { config, notes } = applyEdits(
      membershipConfig("a b c", { autoTieBreaker: tieBreakers }, { tieBreaker: "c" }),
      removeNode("c"),
    );
    assert.deepEqual(config.quorum.autoTieBreaker, { kind: "nodes", nodes: ["a"] });
    assert.equal(config.adjustments, undefined);
    assert.equal(notes, "c is no longer a tie-breaker");
    const singleTieBreaker = { autoTieBreaker: { kind: "nodes", nodes: ["c"] } } as const;
    assert.deepEqual(
      applyEdits(membershipConfig("a b c", singleTieBreaker), removeNode("c")).config.quorum.autoTieBreaker,
      {
        kind: "lowest",
      },
    );
  });

  it("removes it from the voters", () => {
    const withReducedVoters = membershipConfig("a b c d", { lastManStanding: true }, { voters: ["a", "b"] });
    assert.deepEqual(applyEdits(withReducedVoters, removeNode("b")).config.adjustments, { voters: ["a"] });
    assert.equal(applyEdits(withReducedVoters, removeNode("c"), removeNode("d")).config.adjustments, undefined);
  });

  it("turns two_node off", () => {
    assert.equal(applyEdits(membershipConfig("a b", { twoNode: true }), removeNode("b")).config.quorum.twoNode, false);
  });
});

describe("changing options", () => {
  it("restores all voters when last_man_standing is turned off", () => {
    const withReducedVoters = membershipConfig("a b c", { lastManStanding: true }, { voters: ["a", "b"] });
    assert.equal(applyEdits(withReducedVoters, setOptions({ last_man_standing: "0" })).config.adjustments, undefined);
  });

  it("reports that wait_for_all stays on when two_node is turned off", () => {
    const twoNodeConfig = membershipConfig("a b", { twoNode: true, waitForAll: true });
    assert.equal(applyEdits(twoNodeConfig, setOptions({ two_node: "0" })).notes, "wait_for_all stays on");
    assert.equal(applyEdits(twoNodeConfig, setOptions({ two_node: "0", wait_for_all: "0" })).notes, "");
  });
});

describe("validation", () => {
  for (const [title, before, change, code, message] of [
    [
      "rejects a duplicate node",
      membershipConfig("a b"),
      addNode("a"),
      "already-exists",
      "a is already a cluster node",
    ],
    [
      "rejects a duplicate id",
      membershipConfig("a b"),
      addNode("z", { id: 2 }),
      "invalid",
      "z and b have the same id: 2",
    ],
    [
      "rejects a duplicate address",
      membershipConfig("a"),
      addNode("z", { addresses: ["198.18.0.1"] }),
      "invalid",
      /have the same address: 198.18.0.1/,
    ],
    [
      "rejects a node without an address",
      membershipConfig("a"),
      addNode("z", { addresses: [] }),
      "invalid",
      "z has 0 addresses, but must have 1 to 8",
    ],
    [
      "rejects a malformed address",
      membershipConfig("a"),
      addNode("z", { addresses: ["here"] }),
      "invalid",
      '"here" is not a valid host address for z',
    ],
    [
      "rejects a different number of links",
      membershipConfig("a"),
      addNode("z", { addresses: ["198.18.0.7", "198.18.1.7"] }),
      "invalid",
      /z has 2 addresses/,
    ],
    [
      "rejects mixed address families on a link",
      membershipConfig("a"),
      addNode("z", { addresses: ["fd00::1"] }),
      "invalid",
      "link 0 is IPv4, but fd00::1 of z is not",
    ],
    ["rejects an all-digit name", membershipConfig("a"), addNode("7"), "invalid", /"7" is not a valid node name/],
    [
      "rejects a reserved name",
      membershipConfig("a"),
      addNode("constructor"),
      "invalid",
      /"constructor" is not a valid node name/,
    ],
    ["rejects an id of 0", membershipConfig("a"), addNode("z", { id: 0 }), "invalid", /the id of z is 0/],
    [
      "rejects fractional votes",
      membershipConfig("a"),
      addNode("z", { votes: 0.5 }),
      "invalid",
      /the votes of z are 0.5/,
    ],
    [
      "rejects removing an unknown node",
      membershipConfig("a b"),
      removeNode("x"),
      "no-such-object",
      'Node "x" is not a cluster node',
    ],
    [
      "rejects removing the last node",
      membershipConfig("a"),
      removeNode("a"),
      "invalid",
      "a cluster must have at least one node",
    ],
    ["rejects removing the last vote", membershipConfig("a b:0"), removeNode("a"), "invalid", "no node has a vote"],
    [
      "rejects __proto__ as an unknown node",
      membershipConfig("a b"),
      { kind: "node-votes", node: "__proto__", votes: 1 },
      "no-such-object",
      /__proto__/,
    ],
    [
      "rejects too few expected votes",
      membershipConfig("a b c"),
      setOptions({ expected_votes: "2" }),
      "invalid",
      /but the 3 nodes have a vote each/,
    ],
    [
      "rejects two_node with three nodes",
      membershipConfig("a b c"),
      setOptions({ two_node: "1" }),
      "invalid",
      /two_node is for clusters of exactly two nodes/,
    ],
    [
      "rejects two_node with weighted votes",
      membershipConfig("a b:2"),
      setOptions({ two_node: "1" }),
      "invalid",
      /two_node needs both nodes to have one vote/,
    ],
    [
      "rejects two_node with auto_tie_breaker",
      membershipConfig("a b"),
      setOptions({ two_node: "1", auto_tie_breaker: "1" }),
      "invalid",
      /auto_tie_breaker cannot be combined with two_node/,
    ],
    [
      "rejects two_node with last_man_standing",
      membershipConfig("a b"),
      setOptions({ two_node: "1", last_man_standing: "1" }),
      "invalid",
      /last_man_standing cannot be combined/,
    ],
    [
      "rejects last_man_standing with weighted votes",
      membershipConfig("a b:2"),
      setOptions({ last_man_standing: "1" }),
      "invalid",
      /last_man_standing needs every node to have one vote/,
    ],
    [
      "rejects a witness with two_node",
      membershipConfig("a b", { twoNode: true }),
      setOptions({ witness: "198.18.0.9" }),
      "invalid",
      /turn two_node off/,
    ],
    [
      "rejects a witness with auto_tie_breaker",
      membershipConfig("a b", { witness: WITNESS }),
      setOptions({ auto_tie_breaker: "1" }),
      "invalid",
      /auto_tie_breaker cannot be combined with a witness/,
    ],
    [
      "rejects a witness with last_man_standing",
      membershipConfig("a b", { witness: WITNESS }),
      setOptions({ last_man_standing: "1" }),
      "invalid",
      /use witness_algorithm: lms/,
    ],
    [
      "rejects ffsplit with weighted votes",
      membershipConfig("a b:2"),
      setOptions({ witness: "198.18.0.9" }),
      "invalid",
      /ffsplit needs every node to have one vote/,
    ],
    [
      "rejects a misspelt option",
      membershipConfig("a b"),
      setOptions({ twonode: "1" }),
      "invalid",
      'twonode is not a quorum option (did you mean "two_node"?)',
    ],
  ] as readonly (readonly [string, MembershipConfig, MembershipEdit, string, string | RegExp])[]) {
    it(title, () => {
      const edited = applyMembershipEdits(before, [change]);
      assert.equal(edited.kind, "refused");
      if (edited.kind !== "refused") return;
      assert.equal(edited.code, code);
      if (typeof message === "string") assert.equal(edited.message, message);
      else assert.match(edited.message, message);
    });
  }

  it("accepts valid configurations", () => {
    assert.deepEqual(
      validateMembership(membershipConfig("a b c d:0 e", { expectedVotes: 7, autoTieBreaker: { kind: "highest" } })),
      [],
    );
    assert.deepEqual(validateMembership(membershipConfig("a b", { twoNode: true, expectedVotes: 2 })), []);
    assert.deepEqual(validateMembership(membershipConfig("a b:3", { witness: { ...WITNESS, algorithm: "lms" } })), []);
  });
});
