/** State of a clean shutdown or an announced restart. */
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { ViewId } from "../../model/view-id.js";
import type { NodeState as Config } from "../config/state.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Providers } from "../providers/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Config & Providers & Slice<"shutdown", ShutdownSlice> & DcSlice<"shutdown", ShutdownDcSlice>;
export type StepContext = Context<NodeState>;

export interface ShutdownSlice {
  /** Why this node is too old for the cluster's configuration, if that is the reason for stopping. */
  readonly outdated: string | undefined;
  /** The daemon stops on request, so its supervisor does not know that the exit is wanted. */
  readonly isRequested: boolean;
  readonly restart: RestartProgress | undefined;
}

/** An announcement and its grant are valid only in `view`. `grantedAt` is monotonic time. */
interface RestartProgress {
  readonly view?: ViewId;
  readonly grantedAt?: number;
}

export interface RestartRequest {
  readonly node: NodeName;
  readonly timeoutMs: Millis;
  /** Monotonic time. */
  readonly receivedAt: number;
}

export interface ShutdownDcSlice {
  /** Nodes that requested shutdown before the view was ready. */
  readonly earlyShutdownRequests: readonly NodeName[];
  /** Restarts that have not been granted yet, oldest first. */
  readonly restartRequests: readonly RestartRequest[];
}

export const INITIAL_SHUTDOWN_STATE: ShutdownSlice = { outdated: undefined, isRequested: false, restart: undefined };

export const INITIAL_SHUTDOWN_DC_STATE: ShutdownDcSlice = { earlyShutdownRequests: [], restartRequests: [] };
