/** State of the comparison of standbys. All times are monotonic. */

import type { Revision } from "../../cib/revisions/revision.js";
import type { ClusterStatus } from "../../cib/status.js";
import type { Observations } from "../../health/standbys/observations.js";
import { type ComparisonPlan, NOTHING_TO_COMPARE } from "../../health/standbys/plan.js";
import type { NodeName } from "../../model/names.js";
import type { RequestOrigin } from "../../protocol/client-api.js";
import type { NodeState as Config } from "../config/state.js";
import type { DcSlice } from "../context/state.js";
import type { Context } from "../context/step-context.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Config & DcSlice<"standbys", StandbysDcSlice>;
export type StepContext = Context<NodeState>;

export interface Round extends Pick<Observations, "initialStatus" | "surveys" | "firewalls" | "closed"> {
  readonly number: number;
  readonly step: "surveying" | "testing-firewalls";
  readonly waitingFor: readonly NodeName[];
  /** When the step ends without the missing answers. */
  readonly until: number;
  /** The requests that this round answers. */
  readonly clients: readonly RequestOrigin[];
}

export interface StandbysDcSlice {
  readonly plan: ComparisonPlan;
  /** The revision of `plan`. Undefined until the first round. */
  readonly planned: Revision | undefined;
  readonly round: Round | undefined;
  readonly lastNumber: number;
  /** When the next round begins at the latest. */
  readonly due: number;
  /** When it begins after a change, unless a transition is in progress. */
  readonly dueIfIdle: number;
  /** When the sites were last requested. */
  readonly thoroughAt: number;
  readonly closed: Observations["closed"];
  /** The requests that wait for the next round. */
  readonly clients: readonly RequestOrigin[];
  /** The state that was last examined for changes. Undefined until the view is ready. */
  readonly examined: { readonly revision: Revision; readonly nodes: ClusterStatus["nodes"] } | undefined;
}

export const INITIAL_STANDBYS_DC_STATE: StandbysDcSlice = {
  plan: NOTHING_TO_COMPARE,
  planned: undefined,
  round: undefined,
  lastNumber: 0,
  due: Infinity,
  dueIfIdle: Infinity,
  thoroughAt: -Infinity,
  closed: [],
  clients: [],
  examined: undefined,
};
