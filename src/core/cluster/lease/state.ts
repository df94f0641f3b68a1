/** The state of the leased addresses on one node (holder.ts). All times are monotonic. */
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { ViewId } from "../../model/view-id.js";

export interface HolderState {
  /** The resources with `requires=lease`. */
  readonly leased: readonly ResourceId[];
  /** The leased resources that several nodes may hold at once: the clones of routed addresses. */
  readonly shared: readonly ResourceId[];
  /** The leased resources that only a pending change leases. Their addresses may still be permanent. */
  readonly beginning: readonly ResourceId[];
  /** A leased resource without an entry has no lease on this node, and is not behind the gate. */
  readonly addresses: Readonly<Record<ResourceId, AddressState>>;
  readonly gate: GateState;
  /** The lengths that this node has recently asked for, oldest first, each with the time of the change. */
  readonly claims: readonly { readonly since: Millis; readonly lengthMs: Millis }[];
  /** The time by which all leases taken so far have ended. */
  readonly silentAt: Millis;
  /** An address may still have an extended lease from the previous daemon. */
  readonly mayHaveInherited: boolean;
}

export type AddressState =
  | Lease
  /** The lease ended while the resource was assigned to this node. The address is restored with the next lease. */
  | { readonly kind: "expired"; readonly removedAt: Millis }
  /** The expired resource is no longer active here. It stays behind the closed gate until the kernel has removed it. */
  | { readonly kind: "released"; readonly removedAt: Millis };

/** A lease has *lapsed* once `endsAt` has passed. It then either resumes or expires. */
export type Lease = {
  /** The epoch of the view in which the lease began. */
  readonly firstEpoch: number;
  /** The last quorate view in which the lease was running. */
  readonly view: ViewId | undefined;
  /** When the address stops answering: the gate closes or, without a working gate, the lifetime ends. */
  readonly endsAt: Millis;
  /** The deadline of the agent that is adding the address. */
  readonly addUntil?: Millis | undefined;
} & (
  | {
      /** The lease has begun for an agent that is about to add the address, and has not been renewed yet. */
      readonly kind: "starting";
    }
  | {
      readonly kind: "held";
      readonly renewedAt: Millis;
      /** Undefined while the address has the lifetime that its agent gave it. */
      readonly lifetimeEndsAt: Millis | undefined;
    }
);

/** An instruction for the host. See protocol/host-io.ts. */
export interface LeaseEffect {
  readonly kind: "lease";
  readonly resource: ResourceId;
  readonly seconds?: number;
  readonly gateUntil?: Millis;
  readonly addUntil?: Millis;
}

type GateState =
  | { readonly kind: "off" }
  /** The host has not reported on the gate yet. */
  | { readonly kind: "starting" }
  | { readonly kind: "working" }
  | { readonly kind: "failed"; readonly problem: string };

export const INITIAL_HOLDER: HolderState = {
  leased: [],
  shared: [],
  beginning: [],
  addresses: {},
  gate: { kind: "off" },
  claims: [],
  silentAt: Number.NEGATIVE_INFINITY,
  mayHaveInherited: true,
};

export function isLease(address: AddressState | undefined): address is Lease {
  return address?.kind === "starting" || address?.kind === "held";
}

export function addressState({ addresses }: HolderState, resource: ResourceId): AddressState | undefined {
  return getOwn(addresses, resource);
}

/** Returns the running and lapsed leases. */
export function heldLeases({ addresses }: HolderState): readonly (readonly [ResourceId, Lease])[] {
  return Object.entries(addresses).filter((entry): entry is [ResourceId, Lease] => isLease(entry[1]));
}

export function expiredAddresses({ addresses }: HolderState): readonly ResourceId[] {
  return Object.keys(addresses).filter((resource) => addresses[resource]?.kind === "expired");
}

/** Returns when the lifetime of a held address ends, or undefined while it has the lifetime that its agent gave it. */
export function lifetimeEnd(address: AddressState | undefined): Millis | undefined {
  return address?.kind === "held" ? address.lifetimeEndsAt : undefined;
}

export function gateProblem({ gate }: HolderState): string | undefined {
  return gate.kind === "failed" ? gate.problem : undefined;
}

/** Returns whether the same addresses answer in both states, and nothing but the length of their leases differs. */
export function onlyRenewed(before: HolderState, after: HolderState, now: Millis): boolean {
  if (before === after) return true;
  const isRunning = (address: AddressState | undefined) => address?.kind === "held" && address.endsAt > now;
  return (
    before.gate === after.gate &&
    [...Object.keys(before.addresses), ...Object.keys(after.addresses)].every((resource) => {
      const was = addressState(before, resource);
      const is = addressState(after, resource);
      return was === is || (isRunning(was) && isRunning(is));
    })
  );
}
