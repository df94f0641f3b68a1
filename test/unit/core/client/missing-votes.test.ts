/** The advice that a partition without quorum gives. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM, type QuorumOptions } from "../../../../src/core/cib/membership/membership-config.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { describeMissingVotes } from "../../../../src/core/client/missing-votes.js";
import { evaluateQuorum } from "../../../../src/core/cluster/quorum/quorum.js";

/** The text on `a`, which is alone. */
function adviceOnA(
  names: readonly string[],
  options: Partial<QuorumOptions> = {},
  version = { epoch: 0, number: 0 },
  mode = "consistency",
): string {
  const nodes = Object.fromEntries(names.map((name, index) => [name, { id: index + 1, addresses: [], votes: 1 }]));
  const config = { nodes, quorum: { ...DEFAULT_QUORUM, ...options } };
  const view = { id: { epoch: 1, node: "a", incarnation: 1 }, members: [{ node: "a", incarnation: 1 }] };
  const result = evaluateQuorum({ members: ["a"], config, allSeen: false, witnessVotes: 0 });
  const status = { quorum: { ...result, view: view.id } };
  return describeMissingVotes({
    self: "a",
    membership: config,
    revision: { version, configuration: { ...EMPTY_CONFIGURATION, properties: optionsOf({ "two-node-mode": mode }) } },
    view,
    status,
  }).join("\n");
}

test("names the absent nodes and the command that starts them", () => {
  assert.equal(
    adviceOnA(["a", "b", "c"]),
    "Votes are missing from b, c.\nCheck the power and the network, and run `crm cluster start` on b and c.",
  );
});

test("names a witness that does not vote", () => {
  const witness = { address: "198.18.9.9", port: 5403, algorithm: "ffsplit", tieBreaker: { kind: "lowest" } } as const;
  assert.match(adviceOnA(["a", "b"], { witness }), /missing from b, the witness\..*status qdevice/s);
});

test("offers cancel-wait only if it would give quorum", () => {
  assert.match(adviceOnA(["a", "b"], { twoNode: true, waitForAll: true }), /cancel-wait/);
  assert.doesNotMatch(adviceOnA(["a", "b", "c"], { waitForAll: true }), /cancel-wait/);
});

test("points to expected_votes if no node is absent", () => {
  assert.match(adviceOnA(["a"], { expectedVotes: 3 }), /Check expected_votes/);
});

test("offers forced quorum, with its risk, to a node that has a configuration", () => {
  assert.match(
    adviceOnA(["a", "b", "c"], {}, { epoch: 1, number: 1 }),
    /powered off, run `crm cluster quorum force`\.\n.* run twice/,
  );
});

test("does not offer forced quorum to a node of a pair that serves without quorum", () => {
  const adviceIn = (mode: string) =>
    adviceOnA(["a", "b"], { twoNode: true, waitForAll: true }, { epoch: 1, number: 1 }, mode);
  assert.match(adviceIn("consistency"), /quorum force/);
  assert.doesNotMatch(adviceIn("auto"), /quorum force/);
  assert.match(adviceIn("auto"), /need no quorum.*cancel-wait/s);
});
