/**
 * The state machine of a node that holds leased addresses. It renews them while a quorum acknowledges the node's
 * claims, and releases them otherwise. docs/internals/safety.md has the safety argument.
 *
 *     (none) ──▶ starting ──▶ held ──▶ expired ──▶ released ──▶ (none)
 *                   ▲                     │
 *                   └───── restored ──────┘
 *
 * An address that a probe finds is `held` at once, and a lease is dropped when its resource stops. A renewal moves the
 * gate's deadline and sets the address's lifetime. A shared address excludes no other node, so it only has a lifetime.
 *
 * Never: an exclusive address answers beyond an acknowledged claim; a lease that has lapsed resumes in another view;
 * a lease continues once the node knows that a later quorate view lacked it.
 */
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import { withEntry, withoutKey } from "../../model/records.js";
import type { Step } from "../../model/step.js";
import type { Timing } from "../../model/timing.js";
import { sameViewId, type ViewId } from "../../model/view-id.js";
import { acknowledgedClaimEnd, askedClaimMs, updateClaim } from "./claims.js";
import {
  type AddressState,
  addressState,
  expiredAddresses,
  gateProblem,
  type HolderState,
  heldLeases,
  isLease,
  type Lease,
  type LeaseEffect,
  lifetimeEnd,
} from "./state.js";
import {
  AGENT_WAIT_MS,
  addingDeadline,
  EXTENDED_LEASE_MS,
  GATE_MARGIN_MS,
  leaseMs,
  lifetimeBehindGate,
  lifetimeClaimMs,
  lifetimeWithinClaim,
} from "./timing.js";

export type HolderInput =
  /** Time has passed, or the environment has changed. */
  | { readonly kind: "tick" }
  | ({ readonly kind: "configured" } & Pick<HolderState, "leased" | "shared" | "beginning">)
  /** The DC has dispatched an operation that adds the address. The effects must precede that operation. */
  | { readonly kind: "adding"; readonly resource: ResourceId }
  /** Another program, or the kernel, has removed the address from its interface. */
  | { readonly kind: "address-removed"; readonly resource: ResourceId }
  /** The host's report on the gate, which works unless there is a `problem`. */
  | { readonly kind: "gate"; readonly problem: string | undefined }
  /** The node joins a view, and leaves its expired addresses to the new DC. */
  | { readonly kind: "joining" };

export type HolderEffect =
  /** For the host. See protocol/host-io.ts. */
  | LeaseEffect
  | { readonly kind: "use-lease-gate"; readonly enabled: boolean }
  /** The agent must add the expired address again. */
  | { readonly kind: "restore"; readonly resource: ResourceId }
  /** For the log. */
  | { readonly kind: "expired"; readonly resource: ResourceId }
  | { readonly kind: "abandoned"; readonly resource: ResourceId }
  | { readonly kind: "resumed"; readonly resource: ResourceId; readonly silentMs: Millis }
  | { readonly kind: "gate-failed"; readonly problem: string; readonly isRepeat: boolean }
  | { readonly kind: "gate-restored" };

/** The node's knowledge at one moment. Times are monotonic. The functions are called only when needed. */
export interface HolderEnvironment {
  readonly now: Millis;
  readonly startedAt: Millis;
  readonly timing: Timing;
  readonly isFenced: boolean;
  /** The epoch of the newest quorate view that is known to have lacked this node. */
  readonly missedEpoch: number;
  /** The node's active view, and whether it has quorum. */
  readonly view: ViewId | undefined;
  readonly isQuorate: boolean;
  /** The DC is waiting for the leases of absent nodes to expire. */
  readonly awaitsOtherLeases: boolean;
  /**
   * Returns whether a member is about to restart its daemon, which may leave the others without quorum until it is
   * back.
   */
  mayExtendClaim(): boolean;
  /** Returns the send time of the newest message that a quorum of votes has acknowledged, in whatever views. */
  acknowledgedByQuorum(): Millis;
  /** Returns the send time of the newest heartbeat that every member has acknowledged in the active view. */
  acknowledgedByView(): Millis;
  /** Returns the time until which the active view is certain to have quorum. */
  quorateUntil(): Millis;
  /** Returns whether the resource may be active on this node. */
  isActive(resource: ResourceId): boolean;
  /** Returns whether an agent is adding the address. */
  isBeingAdded(resource: ResourceId): boolean;
  /** Returns whether the node has given the address up, although its hung executor may still add it. */
  isOvertaken(resource: ResourceId): boolean;
  /** Returns whether an operation on this node has stopped the resource, or has found it inactive. */
  wasFoundInactive(resource: ResourceId): boolean;
  mayBeActiveElsewhere(resource: ResourceId): boolean;
  /** Returns whether the address is leaving this node, which is too slow to serve it until then or to hand it over. */
  mustAbandon(resource: ResourceId): boolean;
}

type HolderStep = Step<HolderState, HolderEffect>;

/** The minimum time between renewals, in tokens: just under a heartbeat interval. */
const RENEWAL_GAP_TOKENS = 0.15;
/** The gate is renewed when it has this long left: so many tokens, or the stall that a busy machine may cause. */
const RENEWAL_RESERVE_TOKENS = 0.45;
const MIN_RENEWAL_RESERVE_MS = 300;
/** The lifetime of a gated address is refreshed when it would outlast the gate by less than this. */
const LIFETIME_RESERVE_MS = 300;
/** The lifetime with which the agent adds an address. */
const INITIAL_LIFETIME_MS = 1000;

/** Returns `state` itself if nothing has changed. */
export function stepHolder(state: HolderState, input: HolderInput, env: HolderEnvironment): HolderStep {
  switch (input.kind) {
    case "tick":
      return forEach(updateGateAndClaim(state, env), state.leased, updateAddress, env);
    case "configured": {
      const { leased, shared, beginning } = input;
      const unleased = Object.keys(state.addresses).filter((resource) => !leased.includes(resource));
      const permanent = leased.filter((resource) => !state.leased.includes(resource) && isPresent(resource, env));
      const released = forEach(result({ ...state, leased, shared, beginning }), unleased, makePermanent, env);
      return forEach(released, permanent, limitPermanent, env);
    }
    case "adding":
      if (!state.leased.includes(input.resource)) return result(state);
      return begin(state, input.resource, Math.max(viewClaimEnd(state, env), quorumClaimEnd(state, env)), env);
    case "address-removed":
      return handleRemoval(state, input.resource, env);
    case "gate":
      return handleGateReport(state, input.problem);
    case "joining":
      return forEach(result(state), expiredAddresses(state), markReleased, env);
  }
}

/** Returns the time at which the next lease ends unless it is renewed; Infinity if none is running. */
export function holderDeadline(state: HolderState, now: Millis): Millis {
  return Math.min(...heldLeases(state).flatMap(([, { endsAt }]) => (endsAt > now ? endsAt : [])));
}

function result(state: HolderState, ...effects: readonly HolderEffect[]): HolderStep {
  return { state, effects };
}

function withEffect({ state, effects }: HolderStep, effect: HolderEffect): HolderStep {
  return result(state, ...effects, effect);
}

function forEach(
  first: HolderStep,
  resources: readonly ResourceId[],
  update: (state: HolderState, resource: ResourceId, env: HolderEnvironment) => HolderStep,
  env: HolderEnvironment,
): HolderStep {
  let { state } = first;
  const effects = [...first.effects];
  for (const resource of resources) {
    const step = update(state, resource, env);
    state = step.state;
    effects.push(...step.effects);
  }
  return { state, effects };
}

// --- The gate and the claim ---

function updateGateAndClaim(before: HolderState, env: HolderEnvironment): HolderStep {
  const enabled = before.leased.length > 0;
  const switchesGate = enabled === (before.gate.kind === "off");
  let state: HolderState = switchesGate ? { ...before, gate: { kind: enabled ? "starting" : "off" } } : before;
  if (state.mayHaveInherited && !state.leased.some((resource) => mayBeInherited(before, resource, env)))
    state = { ...state, mayHaveInherited: false };
  state = updateClaim(state, env.timing.tokenMs, enabled && env.mayExtendClaim(), env.now);
  return switchesGate ? result(state, { kind: "use-lease-gate", enabled }) : result(state);
}

/**
 * Returns whether the address may still have a lease from the previous daemon. It keeps that lease until this daemon
 * renews it or finds the address inactive.
 */
function mayBeInherited(state: HolderState, resource: ResourceId, env: HolderEnvironment): boolean {
  if (env.now > env.startedAt + EXTENDED_LEASE_MS || isLease(addressState(state, resource))) return false;
  return env.isActive(resource) || !env.wasFoundInactive(resource);
}

/**
 * Records that the gate works, or that it has failed with `problem`. Without the gate, the addresses answer until their
 * lifetimes end.
 */
function handleGateReport(state: HolderState, problem: string | undefined): HolderStep {
  const { gate, silentAt } = state;
  if (gate.kind === "off" || (gate.kind !== "starting" && gateProblem(state) === problem)) return result(state);
  if (problem === undefined) {
    const working = result({ ...state, gate: { kind: "working" } });
    return gate.kind === "failed" ? withEffect(working, { kind: "gate-restored" }) : working;
  }
  const lifetimeEnds = heldLeases(state).map(([, lease]) => lifetimeClaimMs(lifetimeEnd(lease) ?? silentAt));
  return result(
    { ...state, gate: { kind: "failed", problem }, silentAt: Math.max(silentAt, ...lifetimeEnds) },
    { kind: "gate-failed", problem, isRepeat: gate.kind === "failed" },
  );
}

/**
 * Returns the end of the newest claim that a quorum has acknowledged. A quorum can prolong a running lease, but not
 * resume one: after a gap, the address may run elsewhere.
 */
function quorumClaimEnd(state: HolderState, env: HolderEnvironment): Millis {
  return acknowledgedClaimEnd(state, env.acknowledgedByQuorum());
}

/** Returns the time until which no later view can have taken over an address. */
function viewClaimEnd(state: HolderState, env: HolderEnvironment): Millis {
  return Math.min(acknowledgedClaimEnd(state, env.acknowledgedByView()), env.quorateUntil());
}

/** Returns whether a claim that ends at `claimEnd` is long enough for a renewal. */
function isUsable({ gate }: HolderState, claimEnd: Millis, env: HolderEnvironment): boolean {
  const { isFenced, view, missedEpoch, now } = env;
  if (isFenced || (view && view.epoch < missedEpoch)) return false;
  return gate.kind === "working" ? claimEnd - GATE_MARGIN_MS > now : lifetimeWithinClaim(claimEnd, now) > 0;
}

// --- The transitions of one address ---

function isPresent(resource: ResourceId, env: HolderEnvironment): boolean {
  return env.isActive(resource) || env.isBeingAdded(resource);
}

function updateAddress(state: HolderState, resource: ResourceId, env: HolderEnvironment): HolderStep {
  const address = addressState(state, resource);
  if (env.isOvertaken(resource)) return keepClosed(state, resource, env);
  if (!isPresent(resource, env)) return release(state, resource, env);
  if (!address && state.beginning.includes(resource)) return limitFound(state, resource, env);
  if (env.mustAbandon(resource)) return isLease(address) ? expire(state, resource, env, "abandoned") : result(state);
  if (!isLease(address)) return acquire(state, resource, env);
  // The lease may seem to be running because the clock has stopped, as in a paused virtual machine.
  if (env.isFenced || address.firstEpoch < env.missedEpoch) return expire(state, resource, env);
  const mayHaveGivenUp = address.addUntil !== undefined && env.now >= address.addUntil + AGENT_WAIT_MS;
  if (mayHaveGivenUp && !env.isBeingAdded(resource)) return expire(state, resource, env);
  return address.endsAt > env.now
    ? maintain(state, resource, address, env)
    : handleLapse(state, resource, address, env);
}

/** Ends the lease of an overtaken address. Its gate stays closed, and the deadline for adding it stays in the past. */
function keepClosed(state: HolderState, resource: ResourceId, env: HolderEnvironment): HolderStep {
  if (!isLease(addressState(state, resource))) return markReleased(state, resource, env);
  const { state: expired, effects } = expire(state, resource, env);
  return result(markReleased(expired, resource, env).state, ...effects.filter(({ kind }) => kind === "lease"));
}

/** Takes a lease for an address that a probe has found here, or that expired while it stayed assigned to this node. */
function acquire(state: HolderState, resource: ResourceId, env: HolderEnvironment): HolderStep {
  const claimEnd = viewClaimEnd(state, env);
  if (!isUsable(state, claimEnd, env)) return result(state);
  // An address can outlive its lease behind the gate, so finding it here does not show that it was not taken over.
  if (!state.shared.includes(resource) && env.mayBeActiveElsewhere(resource)) return result(state);
  if (addressState(state, resource)?.kind === "expired") {
    if (env.awaitsOtherLeases) return result(state);
    return withEffect(begin(state, resource, claimEnd, env), { kind: "restore", resource });
  }
  // The previous daemon's lease may run until the host has applied this one.
  const silentAt = Math.max(state.silentAt, settledAt(env));
  return renew({ ...state, silentAt }, resource, newLease(env.now, env), claimEnd, env);
}

/** Begins the lease of an address that an agent is about to add. Without a usable claim, the gate starts closed. */
function begin(state: HolderState, resource: ResourceId, claimEnd: Millis, env: HolderEnvironment): HolderStep {
  const gateUntil = isUsable(state, claimEnd, env) ? claimEnd - GATE_MARGIN_MS : env.now;
  const addUntil = isUsable(state, claimEnd, env) ? addingDeadline(claimEnd, state.gate.kind === "working") : env.now;
  const effect = hostEffect(state, { resource, gateUntil, addUntil });
  const lease = { ...newLease(gateUntil, env), addUntil: effect.addUntil };
  return result(withLease(withoutLease(state, resource, env), resource, lease, gateUntil, env), effect);
}

function newLease(endsAt: Millis, { view }: HolderEnvironment): Lease {
  return { kind: "starting", firstEpoch: view?.epoch ?? 0, view, endsAt };
}

function maintain(before: HolderState, resource: ResourceId, running: Lease, env: HolderEnvironment): HolderStep {
  const lease = env.isQuorate && !sameViewId(env.view, running.view) ? { ...running, view: env.view } : running;
  const state = lease === running ? before : withAddress(before, resource, lease);
  const renewUntil = (claimEnd: Millis) =>
    isUsable(state, claimEnd, env) ? renew(state, resource, lease, claimEnd, env) : result(state);
  // An extension is given up only in a quorate view, because the restart may have cost this node its quorum.
  if (lease.endsAt > env.now + askedClaimMs(state)) return renewUntil(viewClaimEnd(state, env));
  const needsLifetime = lifetimeEnd(lease) === undefined && !env.isBeingAdded(resource);
  if (!needsLifetime && !isRenewalDue(state, lease, env)) return result(state);
  const claimEnd = Math.max(quorumClaimEnd(state, env), viewClaimEnd(state, env));
  return needsLifetime || claimEnd - GATE_MARGIN_MS > lease.endsAt ? renewUntil(claimEnd) : result(state);
}

function isRenewalDue(state: HolderState, lease: Lease, { now, timing }: HolderEnvironment): boolean {
  const { tokenMs, minMs } = timing;
  if (lease.kind === "held" && now - lease.renewedAt < RENEWAL_GAP_TOKENS * minMs) return false;
  const reserveMs = Math.max(RENEWAL_RESERVE_TOKENS * tokenMs, MIN_RENEWAL_RESERVE_MS, askedClaimMs(state) - tokenMs);
  return state.gate.kind !== "working" || lease.endsAt - now <= reserveMs;
}

/**
 * Resumes a lapsed lease, lets it wait, or expires it. Behind a working gate the address can wait for the members of
 * the same view to acknowledge a claim again.
 */
function handleLapse(state: HolderState, resource: ResourceId, lease: Lease, env: HolderEnvironment): HolderStep {
  const isAlive = env.isBeingAdded(resource) || (lifetimeEnd(lease) ?? lease.endsAt + INITIAL_LIFETIME_MS) > env.now;
  const mayWait = state.gate.kind === "working" || lease.kind === "starting";
  if (!isAlive || !mayWait || !env.isQuorate || !sameViewId(env.view, lease.view)) return expire(state, resource, env);
  const claimEnd = viewClaimEnd(state, env);
  if (!isUsable(state, claimEnd, env)) return result(state);
  const renewed = renew(state, resource, lease, claimEnd, env);
  if (lifetimeEnd(lease) === undefined || state.shared.includes(resource)) return renewed;
  return withEffect(renewed, { kind: "resumed", resource, silentMs: env.now - lease.endsAt });
}

function renew(
  state: HolderState,
  resource: ResourceId,
  lease: Lease,
  claimEnd: Millis,
  env: HolderEnvironment,
): HolderStep {
  const gateUntil = claimEnd - GATE_MARGIN_MS;
  const isAdding = env.isBeingAdded(resource);
  const seconds = isAdding ? undefined : chooseLifetime(state, lease, claimEnd, env.now);
  const keptLifetime = isAdding ? undefined : lifetimeEnd(lease);
  const lifetimeEndsAt = seconds === undefined ? keptLifetime : env.now + 1000 * seconds;
  const endsAt = state.gate.kind === "working" ? gateUntil : (lifetimeEndsAt ?? gateUntil);
  const addUntil = isAdding ? addingDeadline(claimEnd, state.gate.kind === "working") : undefined;
  const effect = hostEffect(state, { resource, gateUntil, seconds, addUntil });
  const renewed: Lease = {
    ...lease,
    kind: "held",
    renewedAt: env.now,
    endsAt,
    lifetimeEndsAt,
    addUntil: effect.addUntil,
  };
  return result(withLease(state, resource, renewed, gateUntil, env), effect);
}

/** Returns the lifetime to set, in seconds. Undefined if the current one will do. */
function chooseLifetime({ gate }: HolderState, lease: Lease, claimEnd: Millis, now: Millis): number | undefined {
  if (gate.kind !== "working") return lifetimeWithinClaim(claimEnd, now);
  const seconds = lifetimeBehindGate(claimEnd - GATE_MARGIN_MS, now);
  const current = lifetimeEnd(lease);
  const isFitting =
    current !== undefined && current >= claimEnd + LIFETIME_RESERVE_MS && current <= now + 1000 * seconds;
  return isFitting ? undefined : seconds;
}

/**
 * Handles the disappearance of a leased address. Without a running lease the address expires, because it must not be
 * restored. With one, the agent that restores it sets the lifetime.
 */
function handleRemoval(state: HolderState, resource: ResourceId, env: HolderEnvironment): HolderStep {
  const address = addressState(state, resource);
  if (!state.leased.includes(resource) || address?.kind === "expired") return result(state);
  if (!isLease(address) || address.endsAt <= env.now) return expire(state, resource, env);
  if (address.kind === "starting") return result(state);
  return result(withAddress(state, resource, { ...address, lifetimeEndsAt: undefined }));
}

/**
 * Ends the lease and removes the address. The gate stays closed for the rest of the lifetime, in case the removal of
 * the address is delayed.
 */
function expire(
  state: HolderState,
  resource: ResourceId,
  env: HolderEnvironment,
  kind: "expired" | "abandoned" = "expired",
): HolderStep {
  const removedAt = lifetimeClaimMs(lifetimeEnd(addressState(state, resource)) ?? env.now + INITIAL_LIFETIME_MS);
  const next = withAddress(withoutLease(state, resource, env), resource, { kind: "expired", removedAt });
  const addUntil = env.isBeingAdded(resource) || env.isOvertaken(resource) ? env.now : undefined;
  return result(next, hostEffect(state, { resource, gateUntil: env.now, seconds: 0, addUntil }), { kind, resource });
}

/** Forgets the lease of an address that is not active here, and takes the address out of the gate once it is gone. */
function release(state: HolderState, resource: ResourceId, env: HolderEnvironment): HolderStep {
  const address = addressState(state, resource);
  if (!address) return result(state);
  if (!isLease(address) && address.removedAt > env.now)
    return address.kind === "expired" ? markReleased(state, resource, env) : result(state);
  const next = address.kind === "released" ? withAddress(state, resource) : withoutLease(state, resource, env);
  return result(next, { kind: "lease", resource });
}

function markReleased(state: HolderState, resource: ResourceId, env: HolderEnvironment): HolderStep {
  const address = addressState(state, resource);
  if (address?.kind !== "expired") return result(state);
  return result(withAddress(withoutLease(state, resource, env), resource, { ...address, kind: "released" }));
}

/**
 * Gives a first lease to a permanent address that has just been given `requires=lease`. The address cannot wait for an
 * acknowledgement, which may never come, so this lease has a length that the other nodes assume (`assumeFirstLeases` in
 * acks.ts).
 */
function limitPermanent(state: HolderState, resource: ResourceId, env: HolderEnvironment): HolderStep {
  const claimEnd = env.now + lifetimeClaimMs(leaseMs(env.timing.tokenMs));
  const gated = updateGateAndClaim(state, env);
  const renewed = renew(gated.state, resource, newLease(env.now, env), claimEnd, env);
  return result(renewed.state, ...gated.effects, ...renewed.effects);
}

/**
 * Gives a first lease to a possibly permanent address that a probe has found, or expires it if it may have moved. The
 * DC completes the change once it has the probe's result. If this node has no quorum, the change may be complete
 * already.
 */
function limitFound(state: HolderState, resource: ResourceId, env: HolderEnvironment): HolderStep {
  const isSoleHolder = state.shared.includes(resource) || !env.mayBeActiveElsewhere(resource);
  return env.isQuorate && isSoleHolder ? limitPermanent(state, resource, env) : expire(state, resource, env);
}

/**
 * Drops the lease of a resource that no longer has `requires=lease`, and gives a held address an unlimited lifetime.
 */
function makePermanent(state: HolderState, resource: ResourceId, env: HolderEnvironment): HolderStep {
  const lifetime = isLease(addressState(state, resource)) ? { seconds: Number.POSITIVE_INFINITY } : {};
  return result(withoutLease(state, resource, env), { kind: "lease", resource, ...lifetime });
}

/**
 * Returns the effect that applies a lease on the host. A shared address gets no deadlines, because a closed gate would
 * drop the traffic that routers send to it for the rest of its lifetime.
 */
function hostEffect({ shared }: HolderState, wanted: Omit<LeaseEffect, "kind">): LeaseEffect {
  const { resource, seconds, gateUntil, addUntil } = wanted;
  const deadlines = shared.includes(resource) ? {} : { gateUntil, ...(addUntil === undefined ? {} : { addUntil }) };
  return { kind: "lease", resource, ...deadlines, ...(seconds === undefined ? {} : { seconds }) };
}

// --- Bookkeeping ---

/** Returns the state with the resource's entry set to `address`, or removed if that is undefined. */
function withAddress(state: HolderState, resource: ResourceId, address?: AddressState): HolderState {
  if (address) return { ...state, addresses: withEntry(state.addresses, resource, address) };
  return { ...state, addresses: withoutKey(state.addresses, resource) };
}

function withLease(
  state: HolderState,
  resource: ResourceId,
  lease: Lease,
  gateUntil: Millis,
  env: HolderEnvironment,
): HolderState {
  let openUntil = gateUntil;
  for (const other in state.addresses) {
    const address = state.addresses[other];
    if (other !== resource && isLease(address)) openUntil = Math.max(openUntil, address.endsAt);
  }
  const closedAt = openUntil + GATE_MARGIN_MS;
  const silentAt = Math.max(closedAt, Math.min(state.silentAt, settledAt(env)));
  return { ...withAddress(state, resource, lease), silentAt };
}

function withoutLease(before: HolderState, resource: ResourceId, env: HolderEnvironment): HolderState {
  const state = withAddress(before, resource);
  return heldLeases(state).length > 0 ? state : { ...state, silentAt: Math.min(state.silentAt, settledAt(env)) };
}

/** Returns the time by which the host has applied a shortened lease, or has reported that it cannot. */
function settledAt({ now, timing }: HolderEnvironment): Millis {
  return now + lifetimeClaimMs(leaseMs(timing.maxMs));
}
