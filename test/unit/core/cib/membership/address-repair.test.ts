import assert from "node:assert/strict";
import { test } from "node:test";
import { pendingRepairs } from "../../../../../src/core/cib/membership/address-repair.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { NO_REVISION } from "../../../../../src/core/cib/revisions/history.js";
import type { Revision } from "../../../../../src/core/cib/revisions/revision.js";

const OLD = "198.18.0.1";
const NEW = "198.18.9.1";
const REPAIR = { since: { epoch: 1, number: 1 }, nodes: [{ node: "lb1", stored: [OLD], addresses: [NEW] }] };

function revision(number: number, address: string, revertsParent = false): Revision {
  const membership = { nodes: { lb1: { id: 1, addresses: [address], votes: 1 } }, quorum: DEFAULT_QUORUM };
  const version = { epoch: 1, number };
  const parent = { epoch: 1, number: number - 1 };
  return { ...NO_REVISION, version, parent, membership, revertsParent };
}

function isPending(...history: Revision[]): boolean {
  return pendingRepairs(REPAIR, history).length > 0;
}

test("a repair outlasts unrelated revisions and a commit that was rolled back", () => {
  assert.ok(isPending(revision(1, OLD), revision(2, OLD)));
  assert.ok(isPending(revision(1, OLD), revision(2, NEW), revision(3, OLD, true)));
});

test("a repair ends for good when the address changes, even if the old address returns", () => {
  assert.ok(!isPending(revision(1, OLD), revision(2, NEW)));
  assert.ok(!isPending(revision(1, OLD), revision(2, NEW), revision(3, OLD)));
  assert.ok(!isPending(revision(3, OLD)));
});
