/** The last step of `init` and `join`: enables and starts the daemon. */
import type { Millis } from "../../../core/model/duration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { firstOf } from "../../operations/fence.js";
import type { Session } from "../../operations/session.js";
import { answers, localService } from "./service.js";
import type { Step } from "./steps.js";

const JOIN_MS: Millis = 30_000;

export function startStep(): Step {
  const service = localService();
  const run = async () => {
    if (service.survivesBoot) await service.enable(true);
    await service.start();
  };
  return { what: `start quorated ${service.how}`, isDone: answers, run };
}

/** Waits until this node is a member and the cluster has a DC. */
export function untilMember(session: Session, limitMs: Millis = JOIN_MS): Promise<ClusterState> {
  return firstOf(session.states(), limitMs, "this node has not joined yet", (state) => {
    const joined = state.dc !== undefined && state.status.nodes[state.self]?.state === "member";
    return joined ? state : undefined;
  });
}
