/** State of the reports of conditions. All times are monotonic. */

import type { NodeConditions } from "../../cib/health/conditions.js";
import type { ViewId } from "../../model/view-id.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Prober } from "../prober/state.js";
import type { NodeState as Readiness } from "../readiness/state.js";
import type { NodeState as Restarts } from "../restarts/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Readiness &
  Restarts &
  Prober &
  Slice<"conditions", ConditionsSlice> &
  DcSlice<"conditions", ConditionsDcSlice>;
export type StepContext = Context<NodeState>;

export interface ConditionsSlice {
  /** The last report to the DC, until the status shows it. */
  readonly sent: SentReport | undefined;
}

interface SentReport extends Pick<NodeConditions, "checks" | "alerts"> {
  /** The other conditions, which keep their identity while they stay the same. */
  readonly parts: readonly unknown[];
  readonly view: ViewId;
  readonly at: number;
}

export interface ConditionsDcSlice {
  /** When each backend will have kept its new state for long enough, by node, backend and state. */
  readonly settling: Readonly<Record<string, number>>;
}

export const INITIAL_CONDITIONS_STATE: ConditionsSlice = { sent: undefined };
export const INITIAL_CONDITIONS_DC_STATE: ConditionsDcSlice = { settling: {} };
