/** State of the address probes of the services that this node holds. All times are monotonic. */

import type { Values } from "../../cib/configuration.js";
import type { ProbeResults } from "../../cib/health/probe-results.js";
import type { ProbePlan } from "../../health/probe/plan.js";
import type { Inspection } from "../../health/probe/tasks.js";
import type { Tracker } from "../../health/probe/tracker.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Files } from "../files/state.js";
import type { NodeState as Serving, ServingSlice } from "../serving/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Files & Serving & Slice<"prober", ProberSlice>;
export type StepContext = Context<NodeState>;

/** `round` identifies the answer that is awaited, and `nextAt` is the regular time of the next round. */
type Phase =
  | { readonly kind: "waiting" }
  | { readonly kind: "inspecting"; readonly round: number; readonly nextAt: number }
  | {
      readonly kind: "trying";
      readonly round: number;
      readonly nextAt: number;
      readonly prober: NodeName;
      readonly inspection: Inspection;
      /** In milliseconds since 1970. */
      readonly askedAt: number;
    };

export interface HeldService {
  readonly tracker: Tracker;
  readonly phase: Phase;
  /** When the next round begins, even if the other node has not answered. Infinity during an inspection. */
  readonly due: number;
}

export interface ProberSlice {
  /** The plans of all services, because this node also tries the ports of those that it does not hold. */
  readonly plans: readonly ProbePlan[];
  readonly held: readonly HeldService[];
  /** The inputs from which the two lists were derived. */
  readonly services: ServingSlice["services"];
  readonly portChanges?: Values | undefined;
  readonly running: readonly ResourceId[];
  /** The results that the status should show for `held`. */
  readonly results: ProbeResults;
}

export const INITIAL_PROBER_STATE: ProberSlice = { plans: [], held: [], services: [], running: [], results: {} };
