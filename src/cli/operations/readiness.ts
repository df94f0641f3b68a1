/** Refreshes the results of the readiness tests. */

import type { ClusterState, Request } from "../../core/protocol/client-api.js";
import { ignoring } from "../common/command-error.js";
import type { SessionServices } from "./session-services.js";

/**
 * Returns the state after all nodes have repeated their readiness tests. If that fails, the state has the earlier
 * results.
 */
export async function stateWithFreshReadiness(session: SessionServices): Promise<ClusterState> {
  await refreshReadiness(session);
  return session.liveState();
}

/** Has all nodes repeat their readiness tests, if that is possible. */
export async function refreshReadiness(session: SessionServices): Promise<void> {
  const warning = await askDc(session, { kind: "check-readiness" });
  if (warning) session.warn(warning);
}

/** Returns the state after the standbys have been compared again. If that fails, the state has the earlier results. */
export async function refreshComparisons(session: SessionServices): Promise<ClusterState> {
  await askDc(session, { kind: "compare-standbys" });
  return session.liveState();
}

/** Returns the DC's message, or undefined if it fails. Without a DC, the request would be retried for seconds. */
async function askDc(session: SessionServices, request: Request): Promise<string | undefined> {
  const { dc } = await session.liveState({ kind: "nodes" });
  return dc === undefined ? undefined : session.requestLive(request).catch(ignoring());
}
