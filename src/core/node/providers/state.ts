/** State of the addresses that a provider moves. All times are monotonic. */

import type { Driver } from "../../addresses/providers/driver.js";
import type { Reconciler } from "../../addresses/providers/state.js";
import type { ProviderReports } from "../../cib/health/provider-reports.js";
import type { Revision } from "../../cib/revisions/revision.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Fencer } from "../fencer/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Fencer & Slice<"providers", ProvidersSlice>;
export type StepContext = Context<NodeState>;

/** What the configuration says about one address resource. */
export interface ProviderTarget {
  readonly resource: ResourceId;
  readonly driver: Driver;
  readonly switchMs: Millis;
  /** The nodes that the administrator allows to have it. */
  readonly candidates: readonly NodeName[];
  /** The service under which the address probe reports. Absent while the resource is disabled. */
  readonly service: ResourceId | undefined;
  /** The ports that the configuration names. */
  readonly ports: readonly number[];
}

export interface ProviderAddress {
  readonly target: ProviderTarget;
  readonly reconciler: Reconciler;
  /** The running call, and the driver with which it began. */
  readonly running?: { readonly correlationId: number; readonly driver: Driver } | undefined;
  /** The other members whose access fails. When that changes, the access of this node may have changed too. */
  readonly failingPeers: readonly NodeName[];
  /** Another member waits in vain. When that begins, the access of this node may have failed too. */
  readonly hasOverduePeer: boolean;
  /** See addresses/providers/phases.ts and addresses/providers/probe-evidence.ts. */
  readonly mustYield: boolean;
  readonly wantsProbe: boolean;
  readonly due: number;
}

export interface ProvidersSlice {
  /** The revision from which `addresses` has its targets. */
  readonly revision: Revision | undefined;
  readonly addresses: Readonly<Record<ResourceId, ProviderAddress>>;
  /** Derived from `addresses`. The report of conditions carries them to the DC. */
  readonly reports: ProviderReports;
}

export const INITIAL_PROVIDERS_STATE: ProvidersSlice = { revision: undefined, addresses: {}, reports: {} };
