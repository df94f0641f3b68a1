import assert from "node:assert/strict";
import { test } from "node:test";
import { currentClaimMs } from "../../../../../src/core/cluster/lease/claims.js";
import { type HolderEnvironment, type HolderInput, stepHolder } from "../../../../../src/core/cluster/lease/holder.js";
import { addressState, INITIAL_HOLDER } from "../../../../../src/core/cluster/lease/state.js";
import { steadyTiming } from "../../../../../src/core/model/timing.js";

const VIEW = { epoch: 1, node: "a", incarnation: 1 };
const NEXT_VIEW = { ...VIEW, epoch: 2 };
const NONE = () => Number.NEGATIVE_INFINITY;
const TICK = { kind: "tick" } as const;

/** A member of a quorate view whose working gate stays open for 1 s. Its peers acknowledge every claim at once. */
function createHolder(resource = "vip") {
  let state = INITIAL_HOLDER;
  const step = (now: number, input: HolderInput, changes: Partial<HolderEnvironment> = {}) => {
    const next = stepHolder(state, input, {
      now,
      startedAt: -60_000,
      timing: steadyTiming(1190),
      isFenced: false,
      missedEpoch: 0,
      view: VIEW,
      isQuorate: true,
      awaitsOtherLeases: false,
      mayExtendClaim: () => false,
      acknowledgedByQuorum: () => now,
      acknowledgedByView: () => now,
      quorateUntil: () => Number.POSITIVE_INFINITY,
      isActive: () => now >= 0,
      isBeingAdded: () => false,
      wasFoundInactive: () => false,
      mayBeActiveElsewhere: () => false,
      mustAbandon: () => false,
      isOvertaken: () => false,
      ...changes,
    });
    state = next.state;
    return next.effects;
  };
  step(-2, { kind: "configured", leased: [resource], shared: [], beginning: [] });
  step(-2, TICK);
  step(-1, { kind: "gate", problem: undefined });
  step(-1, TICK);
  return {
    step,
    kind: () => addressState(state, resource)?.kind,
    claimMs: (now: number) => currentClaimMs(state, now),
  };
}

/** Holds `vip` behind a gate that closes at 1000, with a lifetime that ends at 2000. */
function holdAddress() {
  const holder = createHolder();
  assert.deepEqual(holder.step(0, TICK), [{ kind: "lease", resource: "vip", gateUntil: 1000, seconds: 2 }]);
  return holder;
}

test("a start is gated before its agent runs, and the gate stays closed without an acknowledgement", () => {
  const adding = { kind: "adding", resource: "vip" } as const;
  assert.deepEqual(createHolder().step(0, adding), [
    { kind: "lease", resource: "vip", gateUntil: 1000, addUntil: 2000 },
  ]);
  const effects = createHolder().step(0, adding, { acknowledgedByQuorum: NONE, acknowledgedByView: NONE });
  assert.deepEqual(effects, [{ kind: "lease", resource: "vip", gateUntil: 0, addUntil: 0 }]);
});

test("an address that a probe finds gets no lease while it may be active elsewhere", () => {
  assert.deepEqual(createHolder().step(0, TICK, { mayBeActiveElsewhere: () => true }), []);
});

test("a running lease is dropped when the node learns of a quorate view without it, even after it has rejoined", () => {
  const holder = holdAddress();
  const rejoined = { missedEpoch: 2, view: { ...VIEW, epoch: 3 }, mayBeActiveElsewhere: () => true };
  assert.deepEqual(holder.step(100, TICK, rejoined), [
    { kind: "lease", resource: "vip", gateUntil: 100, seconds: 0 },
    { kind: "expired", resource: "vip" },
  ]);
  assert.deepEqual(holder.step(200, TICK, rejoined), []);
});

test("a start that was dispatched before a missed view gets no lease", () => {
  const effects = createHolder().step(0, { kind: "adding", resource: "vip" }, { missedEpoch: 2 });
  assert.deepEqual(effects, [{ kind: "lease", resource: "vip", gateUntil: 0, addUntil: 0 }]);
});

test("a quorum renews a running lease, but only the whole view resumes a lapsed one", () => {
  const holder = holdAddress();
  const quorumOnly = { acknowledgedByView: NONE };
  assert.deepEqual(holder.step(600, TICK, quorumOnly), [{ kind: "lease", resource: "vip", gateUntil: 1600 }]);
  assert.deepEqual(holder.step(1700, TICK, quorumOnly), []);
  assert.deepEqual(holder.step(1800, TICK).at(-1), { kind: "resumed", resource: "vip", silentMs: 200 });
});

test("a lapsed lease expires in another view, and is restored only after the DC's wait", () => {
  const holder = holdAddress();
  assert.deepEqual(holder.step(1100, TICK, { view: NEXT_VIEW }), [
    { kind: "lease", resource: "vip", gateUntil: 1100, seconds: 0 },
    { kind: "expired", resource: "vip" },
  ]);
  assert.deepEqual(holder.step(1200, TICK, { view: NEXT_VIEW, awaitsOtherLeases: true }), []);
  assert.deepEqual(holder.step(1300, TICK, { view: NEXT_VIEW }).at(-1), { kind: "restore", resource: "vip" });
  assert.equal(holder.kind(), "starting");
});

test("an expired address stays behind the gate until the kernel has removed it", () => {
  const holder = holdAddress();
  holder.step(1100, TICK, { isQuorate: false });
  holder.step(1200, { kind: "joining" });
  assert.equal(holder.kind(), "released");
  assert.deepEqual(holder.step(3000, TICK, { isActive: () => false }), []);
  assert.deepEqual(holder.step(3100, TICK, { isActive: () => false }), [{ kind: "lease", resource: "vip" }]);
  assert.equal(holder.kind(), undefined);
});

test("when the gate fails, the claim covers the lifetime of the address at once", () => {
  const holder = holdAddress();
  holder.step(600, TICK);
  holder.step(1200, TICK);
  holder.step(1300, { kind: "gate", problem: "no rules" });
  assert.equal(1300 + holder.claimMs(1300), 3200 + 1100);
});

test("an address that is no longer leased becomes permanent", () => {
  const effects = holdAddress().step(100, { kind: "configured", leased: [], shared: [], beginning: [] });
  assert.deepEqual(effects, [{ kind: "lease", resource: "vip", seconds: Number.POSITIVE_INFINITY }]);
});

test("a resource may have the name of an inherited property", () => {
  const holder = createHolder("constructor");
  assert.equal(holder.kind(), undefined);
  holder.step(0, TICK);
  assert.equal(holder.kind(), "held");
});

test("without a gate, an address whose agent may have given up is added again", () => {
  const kindAfterStart = (lateMs: number) => {
    const holder = createHolder();
    holder.step(-1, { kind: "gate", problem: "no nftables" });
    holder.step(-1, TICK);
    const [effect] = holder.step(0, { kind: "adding", resource: "vip" });
    assert.ok(effect?.kind === "lease" && effect.addUntil !== undefined);
    holder.step(effect.addUntil + lateMs, TICK);
    return holder.kind();
  };
  assert.equal(kindAfterStart(999), "held");
  assert.equal(kindAfterStart(1000), "expired");
});
