import assert from "node:assert/strict";
import { test } from "node:test";
import {
  DEFAULT_QUORUM,
  type MembershipConfig,
  type QuorumAdjustments,
  type QuorumOptions,
} from "../../../../../src/core/cib/membership/membership-config.js";
import { evaluateQuorum, type QuorumInput } from "../../../../../src/core/cluster/quorum/quorum.js";
import { membershipConfig } from "./membership-configs.js";

interface Case {
  readonly members: string;
  readonly of?: MembershipConfig;
  readonly before?: MembershipConfig;
  readonly allSeen?: boolean;
  readonly witnessVotes?: number;
}

function quorumInput({ members, of, before, allSeen = true, witnessVotes = 0 }: Case): QuorumInput {
  const names = members.split(" ").filter((name) => name !== "");
  return { members: names, config: of ?? membershipConfig("a b c"), previousConfig: before, allSeen, witnessVotes };
}

function testQuorumRule(
  title: string,
  cases: readonly (readonly [testCase: Case, quorate: boolean, note: string])[],
): void {
  for (const [testCase, quorate, note] of cases) {
    test(`${title}: [${testCase.members}] is ${quorate ? "" : "not "}quorate: ${note}`, () => {
      const verdict = evaluateQuorum(quorumInput(testCase));
      assert.deepEqual([verdict.quorate, verdict.note], [quorate, note]);
    });
  }
}

const configWith = (names: string, quorum: Partial<QuorumOptions>, adjustments?: QuorumAdjustments) =>
  membershipConfig(names, quorum, adjustments);

testQuorumRule("majority", [
  [{ members: "a", of: membershipConfig("a") }, true, "1 of 1 votes"],
  [{ members: "a b" }, true, "2 of 3 votes"],
  [{ members: "a" }, false, "1 of 3 votes"],
  [{ members: "a b", of: membershipConfig("a b c d") }, false, "2 of 4 votes"],
  [{ members: "a b c", of: membershipConfig("a b c d") }, true, "3 of 4 votes"],
  [{ members: "" }, false, "0 of 3 votes"],
]);

testQuorumRule("weighted votes", [
  [{ members: "a", of: membershipConfig("a:3 b c") }, true, "3 of 5 votes"],
  [{ members: "b c", of: membershipConfig("a:3 b c") }, false, "2 of 5 votes"],
  [{ members: "a", of: membershipConfig("a b:0") }, true, "1 of 1 votes"],
  [{ members: "a b", of: membershipConfig("a:2 b c:0 d") }, true, "3 of 4 votes"],
]);

testQuorumRule("expected_votes", [
  [{ members: "a b c", of: configWith("a b c", { expectedVotes: 6 }) }, false, "3 of 6 votes"],
  [{ members: "a b c", of: configWith("a b c", { expectedVotes: 5 }) }, true, "3 of 5 votes"],
  [{ members: "a b", of: configWith("a b c", { expectedVotes: 1 }) }, true, "2 of 3 votes"],
  [{ members: "a", of: configWith("a b c", { expectedVotes: 1 }) }, false, "1 of 3 votes"],
]);

const twoNodeConfig = (waitForAll: boolean) => configWith("a b", { twoNode: true, waitForAll });
testQuorumRule("two_node", [
  [{ members: "a", of: twoNodeConfig(true) }, true, "1 of 2 votes (two_node)"],
  [{ members: "a", of: twoNodeConfig(true), allSeen: false }, false, "1 of 2 votes, waiting for all nodes"],
  [{ members: "a", of: twoNodeConfig(false), allSeen: false }, true, "1 of 2 votes (two_node)"],
  [{ members: "", of: twoNodeConfig(false) }, false, "0 of 2 votes (two_node)"],
]);

const waitForAllConfig = configWith("a b c", { waitForAll: true });
testQuorumRule("wait_for_all", [
  [{ members: "a b", of: waitForAllConfig, allSeen: false }, false, "2 of 3 votes, waiting for all nodes"],
  [{ members: "a b", of: waitForAllConfig }, true, "2 of 3 votes"],
  [{ members: "a b", allSeen: false }, true, "2 of 3 votes"],
]);

const tieBreakerConfig = (kind: "lowest" | "highest") => configWith("a b c d", { autoTieBreaker: { kind } });
const tieBreakerListConfig = (currentTieBreaker?: string) =>
  configWith(
    "a b c d",
    { autoTieBreaker: { kind: "nodes", nodes: ["c", "a"] } },
    currentTieBreaker === undefined ? undefined : { tieBreaker: currentTieBreaker },
  );
testQuorumRule("auto_tie_breaker", [
  [{ members: "a b", of: tieBreakerConfig("lowest") }, true, "2 of 4 votes (auto_tie_breaker)"],
  [{ members: "c d", of: tieBreakerConfig("lowest") }, false, "2 of 4 votes, a would break the tie"],
  [{ members: "c d", of: tieBreakerConfig("highest") }, true, "2 of 4 votes (auto_tie_breaker)"],
  [{ members: "a", of: tieBreakerConfig("lowest") }, false, "1 of 4 votes"],
  [{ members: "b c d", of: tieBreakerConfig("lowest") }, true, "3 of 4 votes"],
  [{ members: "a b", of: tieBreakerListConfig() }, false, "2 of 4 votes, c would break the tie"],
  [{ members: "c d", of: tieBreakerListConfig() }, true, "2 of 4 votes (auto_tie_breaker)"],
  [{ members: "a b", of: tieBreakerListConfig("a") }, true, "2 of 4 votes (auto_tie_breaker)"],
  [{ members: "c d", of: tieBreakerListConfig("a") }, false, "2 of 4 votes, a would break the tie"],
  // A stored tie-breaker that is no longer in the list is ignored.
  [{ members: "a b", of: tieBreakerListConfig("b") }, false, "2 of 4 votes, c would break the tie"],
  // An odd number of votes cannot tie.
  [{ members: "a", of: configWith("a b c", { autoTieBreaker: { kind: "lowest" } }) }, false, "1 of 3 votes"],
]);

const lastManStandingConfig = (voters: string, overrides: Partial<QuorumOptions> = {}) =>
  configWith("a b c d e f g h", { lastManStanding: true, ...overrides }, { voters: voters.split(" ") });
testQuorumRule("last_man_standing", [
  [{ members: "a b c", of: lastManStandingConfig("a b c d e") }, true, "3 of 5 votes (last_man_standing)"],
  [{ members: "a b", of: lastManStandingConfig("a b c d e") }, false, "2 of 5 votes"],
  // Non-voters cannot form a second quorum together with one voter.
  [{ members: "e f g h", of: lastManStandingConfig("a b c d e") }, false, "1 of 5 votes"],
  [{ members: "b", of: lastManStandingConfig("a b") }, false, "1 of 2 votes"],
  [
    { members: "b", of: lastManStandingConfig("a b", { autoTieBreaker: { kind: "highest" } }) },
    true,
    "1 of 2 votes (auto_tie_breaker)",
  ],
  [
    { members: "a h", of: lastManStandingConfig("a b", { autoTieBreaker: { kind: "highest" } }) },
    false,
    "1 of 2 votes, b would break the tie",
  ],
  [
    { members: "a b", of: lastManStandingConfig("a b", { expectedVotes: 8 }) },
    true,
    "2 of 2 votes (last_man_standing)",
  ],
]);

const witnessConfig = (names: string, algorithm: "ffsplit" | "lms") =>
  configWith(names, { witness: { address: "198.18.0.9", port: 5403, algorithm, tieBreaker: { kind: "lowest" } } });
testQuorumRule("witness", [
  [{ members: "a b", of: witnessConfig("a b c d", "ffsplit") }, false, "2 of 5 votes"],
  [
    { members: "a b", of: witnessConfig("a b c d", "ffsplit"), witnessVotes: 1 },
    true,
    "3 of 5 votes (1 from the witness)",
  ],
  [{ members: "a b c", of: witnessConfig("a b c d", "ffsplit") }, true, "3 of 5 votes"],
  [{ members: "d", of: witnessConfig("a b c d", "lms"), witnessVotes: 3 }, true, "4 of 7 votes (3 from the witness)"],
  [{ members: "a b c", of: witnessConfig("a b c d", "lms") }, false, "3 of 7 votes"],
  [{ members: "a b c d", of: witnessConfig("a b c d", "lms") }, true, "4 of 7 votes"],
  // Witness votes are ignored if no witness is configured.
  [{ members: "a", witnessVotes: 3 }, false, "1 of 3 votes"],
]);

testQuorumRule("joint reconfiguration", [
  [
    { members: "a b", of: membershipConfig("a b c"), before: membershipConfig("a b c d") },
    false,
    "2 of 4 votes under the old membership configuration, 2 of 3 votes under the new one",
  ],
  [{ members: "a b c", of: membershipConfig("a b c"), before: membershipConfig("a b c d") }, true, "3 of 3 votes"],
  [{ members: "a b", of: membershipConfig("a b c d"), before: membershipConfig("a b") }, false, "2 of 4 votes"],
  [
    { members: "b c d", of: membershipConfig("a b c d"), before: membershipConfig("a b") },
    false,
    "1 of 2 votes under the old membership configuration, 3 of 4 votes under the new one",
  ],
]);

test("the result reports the votes, the expected votes and the votes needed", () => {
  const { votes, expected, requiredVotes } = evaluateQuorum(
    quorumInput({ members: "a b", of: membershipConfig("a:3 b c d") }),
  );
  assert.deepEqual({ votes, expected, requiredVotes }, { votes: 4, expected: 6, requiredVotes: 4 });
  assert.equal(DEFAULT_QUORUM.lastManStandingWindowMs, 10_000);
});
