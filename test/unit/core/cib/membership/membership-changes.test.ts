/** Descriptions of membership configuration changes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { describeMembershipChanges } from "../../../../../src/core/cib/membership/membership-changes.js";
import { membershipConfig } from "../../cluster/quorum/membership-configs.js";

test("changes to nodes, votes, addresses and options are listed", () => {
  const before = membershipConfig("a b c", { expectedVotes: 5 });
  const after = membershipConfig("a:2 b d", { twoNode: true, autoTieBreaker: { kind: "highest" } });
  assert.deepEqual(describeMembershipChanges(before, after), [
    "votes of a: 1 -> 2",
    "node c removed",
    "node d added",
    "auto_tie_breaker: false -> true",
    "auto_tie_breaker_node: default -> highest",
    "expected_votes: 5 -> default",
    "two_node: false -> true",
  ]);
  const readdressed = { ...before, nodes: { ...before.nodes, a: { id: 9, addresses: ["198.18.0.7"], votes: 1 } } };
  assert.deepEqual(describeMembershipChanges(before, readdressed), [
    "id of a: 1 -> 9",
    "addresses of a: 198.18.0.1 -> 198.18.0.7",
  ]);
});

test("the DC's automatic adjustments are not listed", () => {
  const membership = membershipConfig("a b c", { lastManStanding: true });
  assert.deepEqual(describeMembershipChanges(membership, { ...membership, adjustments: { voters: ["a"] } }), []);
});
