/** The last step of `init` and `join`: enables and starts the daemon. */
import type { Millis } from "../../../core/model/duration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { waitForState } from "../../operations/changes/wait.js";
import type { Session } from "../../operations/session.js";
import { isDaemonReachable, localService } from "./service.js";
import type { SetupStep } from "./steps.js";

export const JOIN_TIMEOUT_MS: Millis = 30_000;

export function startStep(): SetupStep {
  const service = localService();
  const run = async () => {
    if (service.canEnable) await service.enable(true);
    await service.start();
  };
  return { description: `start quorated ${service.description}`, isDone: isDaemonReachable, run };
}

/** Waits until this node is a member and the cluster has a DC. */
export function waitUntilMember(session: Session, timeoutMs: Millis = JOIN_TIMEOUT_MS): Promise<ClusterState> {
  return waitForState(session, timeoutMs, "this node has not joined yet", (state) => {
    const joined = state.dc !== undefined && state.status.nodes[state.self]?.state === "member";
    return joined ? state : undefined;
  });
}
