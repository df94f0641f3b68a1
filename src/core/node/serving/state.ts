/** The services that this node provides, and how much of that the journal knows. */

import type { Revision } from "../../cib/revisions/revision.js";
import type { NodeStatus } from "../../cib/status.js";
import type { JournalEntry } from "../../journal/entry.js";
import type { ServingDoubt, ServingPeriod } from "../../journal/event.js";
import type { ResourceId } from "../../model/names.js";
import type { Service } from "../../resources/scheduler/services.js";
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Providers, ProvidersSlice } from "../providers/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Providers & Slice<"serving", ServingSlice>;
export type StepContext = Context<NodeState>;

export interface ServingSlice {
  readonly services: readonly Service[];
  /** The open periods, and those that have ended since the last report. */
  readonly periods: readonly ServingPeriod[];
  readonly doubts: readonly ServingDoubt[];
  /** The services that are up as far as this node and a provider can tell, which leaves out the address probe. */
  readonly running: readonly ResourceId[];
  /** The inputs from which the lists were derived. */
  readonly revision: Revision | undefined;
  readonly ownStatus: NodeStatus | undefined;
  readonly answering: readonly ResourceId[];
  readonly providers: ProvidersSlice["addresses"];
  /** By proxy, the failures of backends in its last alert. */
  readonly alertedBackends: Readonly<Record<ResourceId, readonly string[]>>;
  /** When the host last signalled a fault of a resource, in milliseconds since 1970. */
  readonly signalledAt: number;
  /** Monotonic time at which the periods are due to be reported, or Infinity. */
  readonly reportAt: number;
  /** The journal that was last compared with the periods. */
  readonly comparedEntries: readonly JournalEntry[];
}

export const INITIAL_SERVING_STATE: ServingSlice = {
  services: [],
  periods: [],
  doubts: [],
  running: [],
  revision: undefined,
  ownStatus: undefined,
  answering: [],
  providers: {},
  alertedBackends: {},
  signalledAt: 0,
  reportAt: Number.POSITIVE_INFINITY,
  comparedEntries: [],
};
