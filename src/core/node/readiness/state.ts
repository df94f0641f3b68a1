/** State of the readiness tests. All times are monotonic. */

import type { Values } from "../../cib/configuration.js";
import type { ReadinessProblem, ReadinessProblems } from "../../cib/health/readiness.js";
import type { Revision } from "../../cib/revisions/revision.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { ViewId } from "../../model/view-id.js";
import type { RequestOrigin } from "../../protocol/client-api.js";
import type { OperationResult, ReadinessResult } from "../../protocol/host-io.js";
import type { ReadinessPlan } from "../../resources/scheduler/readiness-plan.js";
import type { NodeState as Availability } from "../availability/state.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Controller } from "../controller/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Availability &
  Controller &
  Slice<"readiness", ReadinessSlice> &
  DcSlice<"readiness", ReadinessDcSlice>;
export type StepContext = Context<NodeState>;

export interface ReadinessSlice {
  readonly plan: TestPlan | undefined;
  /** One for each target of the plan, and one for `WHOLE_NODE`. Empty while tests are disabled. */
  readonly tests: Readonly<Record<ResourceId, ReadinessTest>>;
  /** When the next test can start. */
  readonly due: number;
  /** The problem of every address while this node loses packets, or its executor does not respond. */
  readonly impairment: ReadinessProblem | undefined;
  /** The problems that follow from a shortage, while it lasts. They replace those of the tests. */
  readonly shortage?: ReadinessProblems | undefined;
  /** When the first result for the DC's request is overdue. Infinity if none is awaited. */
  readonly resultDue: number;
  /** The problems that the tests have found, and `impairment` for the addresses. */
  readonly problems: ReadinessProblems;
  /** Set while the DC waits for fresh results. */
  readonly round: { readonly view: ViewId; readonly number: number; readonly since: number } | undefined;
  readonly heldFailures: readonly HeldFailure[];
  /** The running tests of `check-resource` requests. */
  readonly trials: readonly {
    readonly correlationId: number;
    readonly view: ViewId;
    readonly client: RequestOrigin;
  }[];
}

/** This node's tests, and the inputs from which they were computed. */
export interface TestPlan extends ReadinessPlan {
  readonly revision: Revision;
  readonly attributes: Values | undefined;
  /** The time between two tests of a resource that is ready. */
  readonly intervalMs: Millis;
  /** The same for a disk. Its test is cheap, so this does not grow with the number of resources. */
  readonly diskIntervalMs: Millis;
  /** Planning takes time in a large cluster, so its rate is limited. */
  readonly keepUntil: number;
  /** `keepUntil` was prolonged, because attributes change at the beginning of a failover, while clients wait. */
  readonly isPostponed?: true;
}

export interface ReadinessTest {
  /** Infinity while the test runs, unless it must be repeated. */
  readonly due: number;
  /** The correlation ID of the latest run, while it lasts. Results of earlier runs are ignored. */
  readonly running?: number | undefined;
  /** Undefined before the first result. */
  readonly method?: ReadinessResult["method"] | undefined;
  readonly problem?: ReadinessProblem | undefined;
  /** When a test last found the resource ready after it had not been. */
  readonly recoveredAt?: number | undefined;
  /** While the problem lasts: how often it has blocked the resource, and when the latest block ends. */
  readonly block?: { readonly count: number; readonly until: number } | undefined;
  /** The UUID of the first file system that this node has seen after the latest start of a mount. */
  readonly mounted?: string | undefined;
  /** The UUID that this node must see while a mount is stopped here, because the latest holder has mounted it. */
  readonly shared?: string | undefined;
  /** The device of a mount has existed here while none of the resources that start earlier did. */
  readonly isStandalone?: boolean | undefined;
}

/** The result of a failed operation, which is reported when a test has looked for its cause. */
export interface HeldFailure {
  readonly resource: ResourceId;
  readonly correlationId: number;
  readonly result: OperationResult;
  readonly startedAt: number;
  readonly until: number;
}

export interface ReadinessDcSlice {
  /** The `check-readiness` requests in progress. */
  readonly requests: readonly {
    readonly client: RequestOrigin;
    readonly round: number;
    readonly waitingFor: readonly NodeName[];
    readonly until: number;
  }[];
}

export const INITIAL_READINESS_STATE: ReadinessSlice = {
  plan: undefined,
  tests: {},
  due: Infinity,
  impairment: undefined,
  resultDue: Infinity,
  problems: {},
  round: undefined,
  heldFailures: [],
  trials: [],
};

export const INITIAL_READINESS_DC_STATE: ReadinessDcSlice = { requests: [] };
