/** Automatic changes of the voters and the tie-breaker as nodes join and leave. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { MembershipConfig, QuorumAdjustments } from "../../../../../src/core/cib/membership/membership-config.js";
import { adaptMembership } from "../../../../../src/core/cluster/quorum/adaptation.js";
import { membershipConfig } from "./membership-configs.js";

const lastManStanding = (voters?: string) =>
  membershipConfig(
    "a b c d e",
    { lastManStanding: true },
    voters === undefined ? undefined : { voters: voters.split(" ") },
  );
const tieBreakerList = (tieBreaker?: string) =>
  membershipConfig(
    "a b c d",
    { autoTieBreaker: { kind: "nodes", nodes: ["c", "a"] } },
    tieBreaker === undefined ? undefined : { tieBreaker },
  );
const withNewNode = membershipConfig("a b c", {}, { voters: ["a", "b"] });

for (const [title, config, members, windowElapsed, adjustments, reason] of [
  ["all nodes are present", lastManStanding(), "a b c d e", true, "same", ""],
  ["two nodes are absent for less than the window", lastManStanding(), "a b c", false, "same", ""],
  [
    "two nodes are absent for the whole window",
    lastManStanding(),
    "a b c",
    true,
    { voters: ["a", "b", "c"] },
    "last_man_standing: removed d e from the voters",
  ],
  [
    "one node returns while another is still absent",
    lastManStanding("a b c"),
    "a b d",
    false,
    { voters: ["a", "b", "c", "d"] },
    "last_man_standing: added d to the voters",
  ],
  [
    "one node returns while another is absent for the whole window",
    lastManStanding("a b c"),
    "a b d",
    true,
    { voters: ["a", "b", "d"] },
    "last_man_standing: removed c from the voters; last_man_standing: added d to the voters",
  ],
  [
    "all nodes return",
    lastManStanding("a b"),
    "a b c d e",
    false,
    undefined,
    "last_man_standing: added c d e to the voters",
  ],
  ["without last_man_standing all votes are kept", membershipConfig("a b c"), "a b", true, "same", ""],
  ["a new node joins", withNewNode, "a c", false, undefined, "added c to the voters"],
  ["a new node has not joined yet", withNewNode, "a b", true, "same", ""],
  ["the first tie-breaker is present", tieBreakerList(), "a b c", false, "same", ""],
  [
    "the first tie-breaker is absent",
    tieBreakerList(),
    "a b d",
    false,
    { tieBreaker: "a" },
    "auto_tie_breaker: a is now the tie-breaker",
  ],
  [
    "the first tie-breaker returns",
    tieBreakerList("a"),
    "a b c d",
    false,
    undefined,
    "auto_tie_breaker: c is now the tie-breaker",
  ],
  ["all listed tie-breakers are absent", tieBreakerList("a"), "b d", false, "same", ""],
  [
    "a fixed tie-breaker stays",
    membershipConfig("a b c d", { autoTieBreaker: { kind: "lowest" } }),
    "b c d",
    true,
    "same",
    "",
  ],
] as readonly (readonly [
  string,
  MembershipConfig,
  string,
  boolean,
  QuorumAdjustments | undefined | "same",
  string,
])[]) {
  test(`adaptation: ${title}`, () => {
    const adapted = adaptMembership(config, members.split(" "), windowElapsed);
    if (adjustments === "same") assert.equal(adapted, undefined);
    else assert.deepEqual([adapted?.config.adjustments, adapted?.cause.text], [adjustments, reason]);
  });
}
