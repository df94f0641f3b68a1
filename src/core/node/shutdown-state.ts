/** State of a clean shutdown. */
import type { NodeName } from "../model/names.js";

export interface ShutdownSlice {
  readonly stopping: boolean;
  /** Why this node is too old for the cluster's configuration, if that is the reason for stopping. */
  readonly outdated: string | undefined;
}

export interface ShutdownDcSlice {
  /** Nodes that requested shutdown before the view was ready. */
  readonly earlyShutdownRequests: readonly NodeName[];
}

export const INITIAL_SHUTDOWN_STATE: ShutdownSlice = { stopping: false, outdated: undefined };

export const INITIAL_SHUTDOWN_DC_STATE: ShutdownDcSlice = { earlyShutdownRequests: [] };
