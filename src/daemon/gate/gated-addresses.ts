/** Tracks what the lease gate should contain, and when it must next be updated. No I/O. */
import { isIP, SocketAddress } from "node:net";
import { removedAfterMs } from "../../core/cluster/lease/timing.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import type { Millis } from "../../core/model/duration.js";
import type { ResourceId } from "../../core/model/names.js";
import { getOwn } from "../../core/model/records.js";

/** How long an address stays guarded after the kernel must have removed it. Covers a late start or renewal. */
const GUARD_SLACK_MS: Millis = 1000;

/** Monotonic times. */
export interface GateLease {
  readonly openUntil: Millis;
  readonly guardedUntil: Millis;
}

/** The keys are `ADDRESS`, for all interfaces, and `ADDRESS%INTERFACE`. */
type GateContents = ReadonlyMap<string, GateLease>;

/** The lease of one key, as the kernel has confirmed it. */
export interface AppliedLease {
  readonly lease: GateLease;
  /** The gate closes a little before the deadline, because its timeouts are rounded down. */
  readonly closesAt: Millis;
  /** The time at which another renewal would close the gate nearer to the same deadline, or Infinity. */
  readonly topUpAt: Millis;
}

export type AppliedContents = ReadonlyMap<string, AppliedLease>;

export interface GateChanges {
  readonly renewed: readonly (readonly [key: string, lease: GateLease])[];
  /** To be applied after `renewed`. */
  readonly released: readonly string[];
  /** False if a change is left out, because the rules do not cover its key. */
  readonly isComplete: boolean;
  /** The time at which the next change is due without a new lease, or Infinity. */
  readonly nextAt: Millis;
}

/** The monotonic time at which the gate closed, by resource. */
export type Closures = Readonly<Record<ResourceId, Millis>>;

/** The interface is unknown until the agent has reported it, unless the resource sets `nic`. */
export interface Placement {
  readonly address: string;
  readonly nic?: string | undefined;
}

export class GatedAddresses {
  private readonly placements = new Map<ResourceId, readonly Placement[]>();
  /** The keys of each resource, derived from `placements` when they are needed. */
  private keys: ReadonlyMap<ResourceId, readonly string[]> | undefined;
  private readonly leases = new Map<ResourceId, GateLease & { readonly releaseAt?: Millis }>();

  /** Ignores words that are not IP addresses, which the agent refuses. */
  setAddresses(resource: ResourceId, placements: readonly Placement[]): void {
    const valid = validPlacements(placements);
    if (deepEqual(valid, this.placements.get(resource) ?? [])) return;
    if (valid.length > 0) this.placements.set(resource, valid);
    else this.placements.delete(resource);
    this.keys = undefined;
  }

  /** Applies a `lease` effect. */
  setLease(resource: ResourceId, seconds: number | undefined, gateUntil: Millis | undefined, now: Millis): void {
    const previous = this.leases.get(resource);
    if (gateUntil !== undefined && Number.isFinite(gateUntil + (seconds ?? 0))) {
      const lifetimeGuard = seconds ? 0 : (previous?.guardedUntil ?? 0);
      // An agent may add the address, with a lifetime of one second, for as long as the gate is open.
      const removedAt = Math.max(gateUntil + removedAfterMs(1000), now + removedAfterMs(1000 * (seconds || 1)));
      this.leases.set(resource, {
        openUntil: gateUntil,
        guardedUntil: Math.max(lifetimeGuard, removedAt + GUARD_SLACK_MS),
      });
    } else if (previous && (seconds === 0 || (seconds === undefined && previous.openUntil <= now))) {
      // The address is removed asynchronously, and a delayed renewal of its lifetime can bring it back for a second.
      const releaseAt = now + removedAfterMs(1000);
      this.leases.set(resource, { openUntil: 0, guardedUntil: releaseAt, releaseAt });
    } else {
      this.leases.delete(resource);
    }
  }

  wanted(now: Millis): GateContents {
    this.keys ??= assignKeys(this.placements);
    const contents = new Map<string, GateLease>();
    for (const [resource, lease] of this.leases) {
      if (lease.releaseAt !== undefined && lease.releaseAt <= now) this.leases.delete(resource);
      else {
        // A renamed resource shares its addresses with its predecessor for a moment.
        for (const key of this.keys.get(resource) ?? [])
          if (lease.openUntil >= (contents.get(key)?.openUntil ?? 0)) contents.set(key, lease);
      }
    }
    return contents;
  }

  /**
   * Returns the resources that the gate silences although they were renewed, each with the time of the closure. A
   * closure in `known` lasts until the gate is open, because an update can come too late to open it.
   */
  lateRenewals(applied: AppliedContents, known: Closures, now: Millis): Closures {
    this.keys ??= assignKeys(this.placements);
    const closedSince: Record<ResourceId, Millis> = {};
    for (const [resource, { openUntil }] of this.leases) {
      const since = getOwn(known, resource);
      for (const key of this.keys.get(resource) ?? []) {
        const state = applied.get(key);
        if (!state || now < state.closesAt || now >= state.lease.guardedUntil) continue;
        const hasMissedTopUp = state.topUpAt <= now && now < openUntil;
        if (since !== undefined || state.lease.openUntil < openUntil || hasMissedTopUp)
          closedSince[resource] = since ?? state.closesAt;
      }
    }
    return closedSince;
  }

  /** Returns the changes that a gate needs which contains `applied`, and has rules only for the keys that `isCovered`. */
  changes(applied: AppliedContents, isCovered: (key: string) => boolean, now: Millis): GateChanges {
    const wanted = this.wanted(now);
    const renewed: [string, GateLease][] = [];
    let isComplete = true;
    let nextAt = Math.min(...[...this.leases.values()].map(({ releaseAt }) => releaseAt ?? Number.POSITIVE_INFINITY));
    for (const [key, lease] of wanted) {
      const state = applied.get(key);
      if (state?.lease === lease && state.topUpAt > now) nextAt = Math.min(nextAt, state.topUpAt);
      else if (isCovered(key)) renewed.push([key, lease]);
      else isComplete = false;
    }
    // A key can take the place of another, as when the interface of a link-local address becomes known.
    const released = isComplete ? [...applied.keys()].filter((key) => !wanted.has(key)) : [];
    return { renewed, released, isComplete, nextAt };
  }
}

/** Returns the keys that a resource with these addresses has while no other resource shares one. */
export function gateKeys(placements: readonly Placement[]): readonly string[] {
  return assignKeys(new Map([["", validPlacements(placements)]])).get("") ?? [];
}

/**
 * Returns the gate keys of each resource, as `ADDRESS` or `ADDRESS%NIC`. Linux answers for an address on all
 * interfaces, unless it is link-local, so it is gated on all. If resources have it on different interfaces, each is
 * also gated on its own, because their leases may end at different times.
 */
function assignKeys(placements: ReadonlyMap<ResourceId, readonly Placement[]>): Map<ResourceId, readonly string[]> {
  const nics = new Map<string, Set<string | undefined>>();
  for (const { address, nic } of [...placements.values()].flat())
    nics.set(address, (nics.get(address) ?? new Set()).add(nic));
  const keysOf = ({ address, nic }: Placement) => {
    if (!nic) return [address];
    if (/^fe[89ab].:/.test(address)) return [`${address}%${nic}`];
    return nics.get(address)?.size === 1 ? [address] : [address, `${address}%${nic}`];
  };
  return new Map([...placements].map(([resource, each]) => [resource, each.flatMap(keysOf)]));
}

function validPlacements(placements: readonly Placement[]): Placement[] {
  return placements.filter(({ address }) => isIP(address) !== 0 && !address.includes("%")).map(canonical);
}

function canonical({ address, nic }: Placement): Placement {
  return { address: new SocketAddress({ address, family: isIP(address) === 6 ? "ipv6" : "ipv4" }).address, nic };
}
