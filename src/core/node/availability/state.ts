/** State of `two-node-mode=availability`. All times are monotonic. */

import type { Values } from "../../cib/configuration.js";
import type { NodeConditions } from "../../cib/health/conditions.js";
import type { AddressUse, GatewayState } from "../../cib/health/two-node.js";
import type { Revision } from "../../cib/revisions/revision.js";
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import type { ProbeTarget } from "../../protocol/host-io.js";
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Providers } from "../providers/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Providers & Slice<"availability", AvailabilitySlice>;
export type StepContext = Context<NodeState>;

export interface AvailabilitySlice {
  /** Present while the mode applies. */
  readonly twoNode: TwoNodeState | undefined;
  /** Derived from `twoNode`. The readiness report carries them to the DC. */
  readonly findings: NodeConditions["addresses"];
  /** The lifetimes that this node has given the addresses that it holds (lifetimes.ts). */
  readonly lifetimes: Readonly<Record<ResourceId, Lifetime>>;
}

export type Lifetime =
  { readonly kind: "permanent" } | { readonly kind: "limited"; readonly seconds: number; readonly renewedAt: number };

export const INITIAL_AVAILABILITY_STATE: AvailabilitySlice = { twoNode: undefined, findings: {}, lifetimes: {} };

export interface TwoNodeState {
  readonly addresses: Readonly<Record<ResourceId, AddressWatch>>;
  /** The inputs from which the addresses were computed. `expiresAt` is wall-clock time. */
  readonly revision: Revision;
  readonly nodeAttributes: Values | undefined;
  readonly expiresAt: number;
  /** Whether the peer is a member, and holds an address that this node holds too. */
  readonly phase: "alone" | "duplicate" | "peer-stopping" | "single";
}

export interface AddressWatch {
  readonly target: ProbeTarget;
  readonly gateway: GatewayTracker;
  /** See `UseInput.hadGateway`. */
  readonly hadGateway: boolean;
  /** The count in the latest result of a gateway probe. */
  readonly carrierChanges?: number | undefined;
  /** Whether that result has found the interface unusable. */
  readonly isLinkDown?: boolean | undefined;
  /** When that count last changed. Present until the link is known to work (`AddressFindings.isReconnected`). */
  readonly reconnectedAt?: number | undefined;
  /** While this node is the only holder: the gateway's state, whose recovery is announced. */
  readonly announced?: GatewayState | "unknown" | undefined;
  /** See `UseInput.isPeerPresent`. Known only while this node holds the address without its peer. */
  readonly isPeerPresent?: boolean | undefined;
  /** Since when the peer has had reason to give the address a lifetime. Absent while its copy would be permanent. */
  readonly peerLifetimeSince?: number | undefined;
  /** When this node concluded that the absent peer's daemon is dead. */
  readonly peerDeadSince?: number | undefined;
  /** Present while the peer is absent. */
  readonly usage?: UseTracker | undefined;
  /** Present while the peer is absent. */
  readonly offer?: Offer | undefined;
  /** Present while no cluster link of this node has a carrier. */
  readonly carrierLoss?: CarrierLoss | undefined;
  /** This node has withdrawn the address, so its offer begins as soon as the peer is absent. */
  readonly wasWithdrawn?: boolean | undefined;
}

export interface CarrierLoss {
  readonly since: number;
  /** The duration of the probe. */
  readonly waitMs: Millis;
  /** Present while the probe runs. */
  readonly correlationId?: number;
  /** The checks and proxies that the probe expects to fail. */
  readonly stranded: readonly ResourceId[];
}

/** This node's part in passing an address to the node that can serve (offer.ts). */
export type Offer =
  /** It does not know yet whether another host has the address. */
  | { readonly kind: "probing" }
  /** It does not have the address, and knows nothing of the holder's health. */
  | { readonly kind: "watching" }
  /** It has the address, and may offer it from `offerAt` on. */
  | { readonly kind: "holding"; readonly offerAt: number }
  /** It is stopping the address, and whatever must stop first. */
  | { readonly kind: "releasing" }
  | { readonly kind: "offering"; readonly until: number }
  /** It has the address because nobody else took it. The peer may still accept. `silentSince` is of the peer's machine. */
  | { readonly kind: "standing"; readonly repeatAt: number; readonly silentSince?: number }
  /** The peer has accepted a standing offer. */
  | { readonly kind: "conceding" }
  /** The address is free, but this node fails too. */
  | { readonly kind: "declining"; readonly until: number }
  /** The peer has taken the address back. `acceptAt` is present once this node has recovered. */
  | { readonly kind: "declined"; readonly acceptAt?: number }
  /** It takes the address although the peer still answers. */
  | { readonly kind: "accepting"; readonly until: number };

interface ProbeTracker {
  /** The number of consecutive answered probes, or minus that of unanswered ones. */
  readonly streak: number;
  /** Infinity while a probe runs. */
  readonly due: number;
  readonly running?: { readonly correlationId: number; readonly since: number };
}

export interface GatewayTracker extends ProbeTracker {
  readonly state?: GatewayState;
}

export interface UseTracker extends ProbeTracker {
  readonly use: AddressUse;
  /** When the node last yielded a provider's address with the right to take it back (provider-use.ts). */
  readonly retakenAt?: number | undefined;
  /** The node is yielding with that right. */
  readonly mayRetake?: boolean;
}
