import assert from "node:assert/strict";
import { test } from "node:test";
import {
  causeOfLapse,
  observeWait,
  type Voter,
  type WaitFacts,
} from "../../../../../src/core/cluster/lease/late-voters.js";

const NOW = 10_000;
const TOKEN_MS = 1000;
const LATE = NOW - 700;
const NEVER = Number.NEGATIVE_INFINITY;

const late = (node: string, hasStalled = false): Voter => ({ node, claimSentAt: LATE, hasStalled });
const sound = (node: string): Voter => ({ node, claimSentAt: NOW - 200, hasStalled: false });

function facts(members: readonly Voter[], changes: Partial<WaitFacts> = {}): WaitFacts {
  const times = { now: NOW, tokenMs: TOKEN_MS, leaseEndsAt: NOW + 100, witnessSentAt: NEVER };
  return { ...times, quorumSentAt: () => LATE, members: () => members, ...changes };
}

function blame(waits: readonly WaitFacts[], silentSince = NOW + 100, stalledAt = NEVER): string {
  const voters = causeOfLapse(waits.reduce(observeWait, undefined), silentSince, stalledAt, TOKEN_MS);
  return voters ? [...voters.nodes, ...(voters.hasWitness ? ["witness"] : [])].join() : "holder";
}

for (const [title, wait, expected] of [
  ["the only standby", facts([late("b")]), "b"],
  ["one of two members that are both needed", facts([late("b"), sound("c")]), "b"],
  ["two standbys", facts([late("b"), late("c")]), "holder"],
  ["two standbys of which one has stalled", facts([late("b", true), late("c")]), "holder"],
  ["two standbys that have stalled", facts([late("b", true), late("c", true)]), "b,c"],
  ["the witness", facts([], { witnessSentAt: NOW - 5000 }), "witness"],
  ["the standby and the witness", facts([late("b")], { witnessSentAt: LATE }), "holder"],
  ["the standby, while the witness is down", facts([late("b")], { witnessSentAt: NOW - 5000 }), "b"],
  ["a standby that the quorum can do without", facts([late("b")], { quorumSentAt: () => NOW - 200 }), "holder"],
] as const)
  test(`late: ${title}`, () => assert.equal(blame([wait]), expected));

test("the last voter to return after a fault of the holder's network is not blamed", () => {
  const returning = facts([late("b"), sound("c")], { now: NOW + 50 });
  assert.equal(blame([facts([late("b"), late("c")]), returning]), "holder");
});

test("a wait explains neither a later lapse nor one after a stall of the holder", () => {
  assert.equal(blame([facts([late("b")])], NOW + 2000), "holder");
  assert.equal(blame([facts([late("b")])], NOW + 100, NOW), "holder");
});
