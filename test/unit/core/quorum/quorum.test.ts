import assert from "node:assert/strict";
import { test } from "node:test";
import {
  DEFAULT_QUORUM,
  type MembershipConfig,
  type QuorumOptions,
  type QuorumStanding,
} from "../../../../src/core/cib/membership-config.js";
import { evaluateQuorum, type QuorumInput } from "../../../../src/core/quorum/quorum.js";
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

function rule(title: string, cases: readonly (readonly [testCase: Case, quorate: boolean, note: string])[]): void {
  for (const [given, quorate, note] of cases) {
    test(`${title}: [${given.members}] is ${quorate ? "" : "not "}quorate: ${note}`, () => {
      const verdict = evaluateQuorum(quorumInput(given));
      assert.deepEqual([verdict.quorate, verdict.note], [quorate, note]);
    });
  }
}

const options = (names: string, quorum: Partial<QuorumOptions>, standing?: QuorumStanding) =>
  membershipConfig(names, quorum, standing);

rule("majority", [
  [{ members: "a", of: membershipConfig("a") }, true, "1 of 1 votes"],
  [{ members: "a b" }, true, "2 of 3 votes"],
  [{ members: "a" }, false, "1 of 3 votes"],
  [{ members: "a b", of: membershipConfig("a b c d") }, false, "2 of 4 votes"],
  [{ members: "a b c", of: membershipConfig("a b c d") }, true, "3 of 4 votes"],
  [{ members: "" }, false, "0 of 3 votes"],
]);

rule("weighted votes", [
  [{ members: "a", of: membershipConfig("a:3 b c") }, true, "3 of 5 votes"],
  [{ members: "b c", of: membershipConfig("a:3 b c") }, false, "2 of 5 votes"],
  [{ members: "a", of: membershipConfig("a b:0") }, true, "1 of 1 votes"],
  [{ members: "a b", of: membershipConfig("a:2 b c:0 d") }, true, "3 of 4 votes"],
]);

rule("expected_votes", [
  [{ members: "a b c", of: options("a b c", { expectedVotes: 6 }) }, false, "3 of 6 votes"],
  [{ members: "a b c", of: options("a b c", { expectedVotes: 5 }) }, true, "3 of 5 votes"],
  [{ members: "a b", of: options("a b c", { expectedVotes: 1 }) }, true, "2 of 3 votes"],
  [{ members: "a", of: options("a b c", { expectedVotes: 1 }) }, false, "1 of 3 votes"],
]);

const two = (waitForAll: boolean) => options("a b", { twoNode: true, waitForAll });
rule("two_node", [
  [{ members: "a", of: two(true) }, true, "1 of 2 votes (two_node)"],
  [{ members: "a", of: two(true), allSeen: false }, false, "1 of 2 votes, waiting for all nodes"],
  [{ members: "a", of: two(false), allSeen: false }, true, "1 of 2 votes (two_node)"],
  [{ members: "", of: two(false) }, false, "0 of 2 votes (two_node)"],
]);

const waiting = options("a b c", { waitForAll: true });
rule("wait_for_all", [
  [{ members: "a b", of: waiting, allSeen: false }, false, "2 of 3 votes, waiting for all nodes"],
  [{ members: "a b", of: waiting }, true, "2 of 3 votes"],
  [{ members: "a b", allSeen: false }, true, "2 of 3 votes"],
]);

const tied = (kind: "lowest" | "highest") => options("a b c d", { autoTieBreaker: { kind } });
const listed = (now?: string) =>
  options(
    "a b c d",
    { autoTieBreaker: { kind: "nodes", nodes: ["c", "a"] } },
    now === undefined ? undefined : { tieBreaker: now },
  );
rule("auto_tie_breaker", [
  [{ members: "a b", of: tied("lowest") }, true, "2 of 4 votes (auto_tie_breaker)"],
  [{ members: "c d", of: tied("lowest") }, false, "2 of 4 votes, a would break the tie"],
  [{ members: "c d", of: tied("highest") }, true, "2 of 4 votes (auto_tie_breaker)"],
  [{ members: "a", of: tied("lowest") }, false, "1 of 4 votes"],
  [{ members: "b c d", of: tied("lowest") }, true, "3 of 4 votes"],
  [{ members: "a b", of: listed() }, false, "2 of 4 votes, c would break the tie"],
  [{ members: "c d", of: listed() }, true, "2 of 4 votes (auto_tie_breaker)"],
  [{ members: "a b", of: listed("a") }, true, "2 of 4 votes (auto_tie_breaker)"],
  [{ members: "c d", of: listed("a") }, false, "2 of 4 votes, a would break the tie"],
  // A stored tie-breaker that is no longer in the list is ignored.
  [{ members: "a b", of: listed("b") }, false, "2 of 4 votes, c would break the tie"],
  // An odd number of votes cannot tie.
  [{ members: "a", of: options("a b c", { autoTieBreaker: { kind: "lowest" } }) }, false, "1 of 3 votes"],
]);

const lms = (voters: string, more: Partial<QuorumOptions> = {}) =>
  options("a b c d e f g h", { lastManStanding: true, ...more }, { voters: voters.split(" ") });
rule("last_man_standing", [
  [{ members: "a b c", of: lms("a b c d e") }, true, "3 of 5 votes (last_man_standing)"],
  [{ members: "a b", of: lms("a b c d e") }, false, "2 of 5 votes"],
  // Non-voters cannot form a second quorum together with one voter.
  [{ members: "e f g h", of: lms("a b c d e") }, false, "1 of 5 votes"],
  [{ members: "b", of: lms("a b") }, false, "1 of 2 votes"],
  [{ members: "b", of: lms("a b", { autoTieBreaker: { kind: "highest" } }) }, true, "1 of 2 votes (auto_tie_breaker)"],
  [
    { members: "a h", of: lms("a b", { autoTieBreaker: { kind: "highest" } }) },
    false,
    "1 of 2 votes, b would break the tie",
  ],
  [{ members: "a b", of: lms("a b", { expectedVotes: 8 }) }, true, "2 of 2 votes (last_man_standing)"],
]);

const witnessed = (names: string, algorithm: "ffsplit" | "lms") =>
  options(names, { witness: { address: "198.18.0.9", port: 5403, algorithm, tieBreaker: { kind: "lowest" } } });
rule("witness", [
  [{ members: "a b", of: witnessed("a b c d", "ffsplit") }, false, "2 of 5 votes"],
  [{ members: "a b", of: witnessed("a b c d", "ffsplit"), witnessVotes: 1 }, true, "3 of 5 votes (1 from the witness)"],
  [{ members: "a b c", of: witnessed("a b c d", "ffsplit") }, true, "3 of 5 votes"],
  [{ members: "d", of: witnessed("a b c d", "lms"), witnessVotes: 3 }, true, "4 of 7 votes (3 from the witness)"],
  [{ members: "a b c", of: witnessed("a b c d", "lms") }, false, "3 of 7 votes"],
  [{ members: "a b c d", of: witnessed("a b c d", "lms") }, true, "4 of 7 votes"],
  // Witness votes are ignored if no witness is configured.
  [{ members: "a", witnessVotes: 3 }, false, "1 of 3 votes"],
]);

rule("joint reconfiguration", [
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
  const { votes, expected, need } = evaluateQuorum(quorumInput({ members: "a b", of: membershipConfig("a:3 b c d") }));
  assert.deepEqual({ votes, expected, need }, { votes: 4, expected: 6, need: 4 });
  assert.equal(DEFAULT_QUORUM.lastManStandingWindowMs, 10_000);
});
