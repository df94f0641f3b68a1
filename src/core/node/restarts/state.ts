/** State of this node's tests in rolling restarts and reloads. All times are monotonic. */

import type { RestartResults } from "../../cib/health/conditions.js";
import type { RestartTest } from "../../health/canary/restart-test.js";
import type { ResourceId } from "../../model/names.js";
import type { ViewId } from "../../model/view-id.js";
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Files } from "../files/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Files & Slice<"restarts", RestartsSlice>;
export type StepContext = Context<NodeState>;

export interface Run {
  /** For the reload of a resource that is not cloned, its own id. */
  readonly clone: ResourceId;
  /** The `test.id` of the request, or the time of the reload. */
  readonly id: number;
  /** Present if the test concerns a reload. `request` is the DC's message, until the node has answered it. */
  readonly reload?: {
    readonly resource: ResourceId;
    readonly request: { readonly view: ViewId; readonly id: number } | undefined;
    readonly hasBegun: boolean;
  };
  /** Undefined if this node has found nothing to measure. */
  readonly test: RestartTest | undefined;
  /** `dueAt` is Infinity while the test needs no sample. */
  readonly sampling:
    | { readonly kind: "waiting"; readonly dueAt: number }
    | { readonly kind: "surveying"; readonly correlationId: number };
  /** Infinity while the request lasts. */
  readonly expiresAt: number;
}

export interface RestartsSlice {
  /** At most one for each clone. */
  readonly runs: readonly Run[];
  /** The results that the status should show for `runs`. */
  readonly results: RestartResults;
}

export const INITIAL_RESTARTS_STATE: RestartsSlice = { runs: [], results: {} };
