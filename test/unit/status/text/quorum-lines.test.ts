/** The output of corosync-quorumtool and `crm cluster quorum show`. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { MembershipConfig } from "../../../../src/core/cib/membership/membership-config.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { voteCounts } from "../../../../src/status/cluster/membership.js";
import { quorumLines, quorumToolLines } from "../../../../src/status/text/quorum-lines.js";
import { membershipConfig } from "../../core/cluster/quorum/membership-configs.js";
import { clusterState, NOW } from "../cluster-states.js";

function quorumState(
  membership: MembershipConfig,
  members: readonly string[],
  counts: readonly [number, number, number],
  quorate: boolean,
): ClusterState {
  const id = { epoch: 7, node: "lb1", incarnation: 1 };
  const [votes, expected, requiredVotes] = counts;
  const state = clusterState();
  return {
    ...state,
    membership,
    quorate,
    quorumNote: publicText`${votes} of ${expected} votes`,
    view: { id, members: members.map((node) => ({ node, incarnation: 1 })) },
    status: { ...state.status, quorum: { view: id, quorate, votes, expected, requiredVotes, note: publicText`` } },
  };
}

test("the quorum status has the format of corosync-quorumtool", () => {
  const membership = membershipConfig("lb1 lb2:2 lb3", { waitForAll: true, autoTieBreaker: { kind: "lowest" } });
  assert.deepEqual(quorumToolLines(quorumState(membership, ["lb1", "lb2"], [3, 4, 3], true), NOW), [
    "Quorum information",
    "------------------",
    "Date:             Sat Nov 21 09:28:33 2026",
    "Quorum provider:  quorate",
    "Nodes:            2",
    "Node ID:          1",
    "Ring ID:          1.7",
    "Quorate:          Yes",
    "",
    "Votequorum information",
    "----------------------",
    "Expected votes:   4",
    "Highest expected: 4",
    "Total votes:      3",
    "Quorum:           3",
    "Flags:            Quorate WaitForAll AutoTieBreaker",
    "",
    "Membership information",
    "----------------------",
    "    Nodeid      Votes Name",
    "         1          1 lb1 (local)",
    "         2          2 lb2",
  ]);
});

test("a partition without quorum shows 'Activity blocked', and the witness is listed as Qdevice", () => {
  const witness = { address: "198.18.0.9", port: 5403, algorithm: "ffsplit", tieBreaker: { kind: "lowest" } } as const;
  const state = quorumState(membershipConfig("lb1 lb2 lb3 lb4", { witness }), ["lb1", "lb2"], [2, 5, 3], false);
  const lines = quorumToolLines(state, NOW);
  assert.ok(lines.includes("Quorum:           3 Activity blocked"));
  assert.equal(lines.at(-1), "         0          0 Qdevice");
  assert.equal(
    quorumToolLines(quorumState(state.membership, ["lb1", "lb2"], [3, 5, 3], true), NOW).at(-1),
    "         0          1 Qdevice",
  );
});

test("quorum show lists the options and each node's votes", () => {
  const membership = membershipConfig("lb1 lb2 lb3", {}, { voters: ["lb1", "lb2"] });
  assert.deepEqual(quorumLines(quorumState(membership, ["lb1", "lb2"], [2, 2, 2], true)), [
    "quorum: yes, 2 of 2 votes, 2 needed",
    "options:",
    "  expected_votes            (sum of node votes)",
    "  two_node                  false",
    "  wait_for_all              false",
    "  auto_tie_breaker          false",
    "  last_man_standing         false",
    "  last_man_standing_window  10s",
    "votes:",
    "  lb1                       1",
    "  lb2                       1",
    "  lb3                       1 (counted once the node joins)",
  ]);
});

test("a node outside any view counts no votes", () => {
  const { view: _view, ...state } = quorumState(membershipConfig("lb1 lb2 lb3"), ["lb1"], [1, 3, 2], false);
  assert.deepEqual(voteCounts(state), { votes: 0, expected: 3, requiredVotes: 2 });
});
