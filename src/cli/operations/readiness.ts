/** Refreshes the results of the readiness tests. */

import type { ClusterState } from "../../core/protocol/client-api.js";
import { ignoring } from "../common/command-error.js";
import type { SessionServices } from "./session-services.js";

/**
 * Returns the state after all nodes have repeated their readiness tests. If that fails, the state has the earlier
 * results.
 */
export async function stateWithFreshReadiness(session: SessionServices): Promise<ClusterState> {
  const state = await session.liveState();
  if (state.dc === undefined) return state;
  const warning = await session.requestLive({ kind: "check-readiness" }).catch(ignoring());
  if (warning) session.warn(warning);
  return session.liveState();
}

/** Returns the state after the standbys have been compared again. If that fails, the state has the earlier results. */
export async function refreshComparisons(session: SessionServices): Promise<ClusterState> {
  const state = await session.liveState();
  if (state.dc === undefined) return state;
  await session.requestLive({ kind: "compare-standbys" }).catch(ignoring());
  return session.liveState();
}
