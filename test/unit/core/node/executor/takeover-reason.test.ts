import assert from "node:assert/strict";
import { test } from "node:test";
import { withTakeoverReason } from "../../../../../src/core/node/executor/lost-addresses.js";
import type { Call, StepContext } from "../../../../../src/core/node/executor/state.js";
import type { OperationResult } from "../../../../../src/core/protocol/host-io.js";

const CONFLICT = { exitReason: "in use by another host", isAddressConflict: true } as OperationResult;
const REPAIR = { description: "address lease expired", startedAt: 0 };

for (const [title, address, repair, expected] of [
  ["a start that has no lease yet names the other host", { kind: "starting", endsAt: 0 }, undefined, /another host/],
  ["so does a repair with a running lease", { kind: "starting", endsAt: 200 }, REPAIR, /another host/],
  ["a repair whose lease has ended has met the new holder", { kind: "starting", endsAt: 0 }, REPAIR, /taken/],
  ["so has a start whose lease has expired", { kind: "expired" }, undefined, /taken/],
] as const) {
  test(title, () => {
    const state = { leases: { holder: { addresses: { vip: address } } } };
    const context = { state, now: { mono: 100 } } as unknown as StepContext;
    const call = { spec: { resource: "vip" }, repair } as Call;
    assert.match(withTakeoverReason(context, call, CONFLICT).exitReason, expected);
  });
}
