import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import {
  DEFAULT_QUORUM,
  type MembershipConfig,
  type QuorumOptions,
} from "../../../../../src/core/cib/membership/membership-config.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { admitNode, quorumForSize } from "../../../../../src/core/cluster/joining/admission.js";
import { applyMembershipEdits } from "../../../../../src/core/cluster/quorum/membership-edits.js";

function membershipOfSize(size: number, quorum: Partial<QuorumOptions> = {}): MembershipConfig {
  const nodes = Array.from({ length: size }, (_, index) => {
    return [`lb${index + 1}`, { id: index + 1, addresses: [`198.18.0.${index + 1}`], votes: 1 }] as const;
  });
  return { nodes: Object.fromEntries(nodes), quorum: { ...DEFAULT_QUORUM, ...quorum } };
}

const joinRequest = { node: "lb3", addresses: ["198.18.0.3"] };

test("a new machine is added as a node", () => {
  const admission = admitNode(membershipOfSize(1), joinRequest);
  assert.deepEqual(admission, { kind: "new", edits: [{ kind: "add-node", ...joinRequest }] });
});

test("a third node disables two_node and wait_for_all", () => {
  const twoNodeConfig = membershipOfSize(2, { twoNode: true, waitForAll: true });
  const admission = admitNode(twoNodeConfig, joinRequest);
  assert.ok(admission.kind === "new");
  const edited = applyMembershipEdits(twoNodeConfig, admission.edits);
  assert.ok(edited.kind === "edited");
  const { twoNode, waitForAll } = edited.config.quorum;
  assert.deepEqual([twoNode, waitForAll, edited.notes], [false, false, []]);
});

test("a repeated join is accepted, and a duplicate name with other addresses is refused", () => {
  assert.deepEqual(admitNode(membershipOfSize(3), joinRequest), { kind: "known" });
  const duplicate = admitNode(membershipOfSize(3), { node: "lb3", addresses: ["198.18.0.9"] });
  assert.ok(duplicate.kind === "refused" && duplicate.code === "already-exists");
  assert.match(duplicate.message, /lb3 is already a cluster node, at 198.18.0.3: .*crm cluster remove lb3$/);
});

test("two_node is enabled only for two nodes without another tie-breaker", () => {
  assert.deepEqual(quorumForSize(membershipOfSize(2), EMPTY_CONFIGURATION), { two_node: "true" });
  const withWatchdog = { ...EMPTY_CONFIGURATION, properties: optionsOf({ "stonith-watchdog-timeout": "-1" }) };
  assert.equal(quorumForSize(membershipOfSize(2), withWatchdog), undefined);
  const witness = { address: "198.18.0.9", port: 5403, algorithm: "ffsplit", tieBreaker: { kind: "lowest" } } as const;
  const needNoChange = [
    membershipOfSize(1),
    membershipOfSize(3),
    membershipOfSize(2, { twoNode: true }),
    membershipOfSize(2, { witness }),
  ];
  for (const membership of needNoChange) assert.equal(quorumForSize(membership, EMPTY_CONFIGURATION), undefined);
});
