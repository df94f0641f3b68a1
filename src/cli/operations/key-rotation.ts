/** Waits for a rotation of the cluster key, which the DC performs. */

import { isEtcdWitness } from "../../core/cib/membership/membership-config.js";
import { errorMessage } from "../../core/model/invariant.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { describeKeyRotation } from "../../status/problems/phrases.js";
import { Interrupted } from "../common/command-error.js";
import { TimedOut, waitFor } from "./changes/wait.js";
import type { Session } from "./session.js";

const TIMEOUT_MS = 60_000;

/** Applies while a node or the witness is offline. A longer wait is announced. */
const OFFLINE_TIMEOUT_MS = 3000;

/** Reports the outcome. Returns false if the old key is still valid; the cluster then finishes the rotation later. */
export async function waitForRotation(session: Session): Promise<boolean> {
  // The request is committed, so losing the daemon now must not look like a refusal.
  const state = await followRotation(session).catch((error: unknown) => {
    if (error instanceof Interrupted) throw error;
    session.warn(`cannot follow the key rotation (${errorMessage(error)}); to check it, run: crm cluster health`);
  });
  if (!state) return false;
  if (state.keyRotation) {
    session.warn(describeKeyRotation(state));
    return false;
  }
  session.info("the cluster key was rotated: the old key and earlier join tokens are no longer valid");
  return true;
}

async function followRotation(session: Session): Promise<ClusterState> {
  const waitWhile = (isBusy: (state: ClusterState) => boolean, timeoutMs: number) =>
    waitFor(session, (state) => (isBusy(state) ? "the key rotation" : undefined), { timeoutMs }).catch((error) =>
      error instanceof TimedOut ? session.recentState() : Promise.reject(error),
    );
  const canFinish = ({ keyRotation }: ClusterState) => keyRotation?.waitingFor.length === 0;
  const state = await waitWhile(({ keyRotation }) => keyRotation !== undefined, OFFLINE_TIMEOUT_MS);
  if (!canFinish(state)) return state;
  const { witness } = state.membership.quorum;
  const participants = witness && !isEtcdWitness(witness) ? "all nodes and the witness" : "all nodes";
  session.info(`waiting for ${participants} to store the new cluster key; it is safe to interrupt this command`);
  return waitWhile(canFinish, TIMEOUT_MS - OFFLINE_TIMEOUT_MS);
}
