/** Waits for a rotation of the cluster key, which the DC performs. */

import { setTimeout as delay } from "node:timers/promises";
import { isEtcdWitness } from "../../core/cib/membership/membership-config.js";
import { keyRotationWarnings } from "../../status/text/key-rotation.js";
import type { Session } from "./session.js";

const POLL_MS = 100;

const TIMEOUT_MS = 60_000;

/** Applies while a node or the witness is offline. A longer wait is announced. */
const OFFLINE_TIMEOUT_MS = 3000;

/** Reports the outcome. Returns false if the old key is still valid; the cluster then finishes the rotation later. */
export async function waitForRotation(session: Session): Promise<boolean> {
  let isAnnounced = false;
  for (const startMs = performance.now(); ; await delay(POLL_MS)) {
    // The request is committed, so losing the daemon now must not look like a refusal.
    const state = await session.liveState().catch((error: Error) => {
      session.warn(`cannot follow the key rotation (${error.message}); to check it, run: crm cluster health`);
    });
    if (!state) return false;
    if (!state.keyRotation) break;
    const elapsedMs = performance.now() - startMs;
    if (elapsedMs < OFFLINE_TIMEOUT_MS) continue;
    if (state.keyRotation.waitingFor.length > 0 || elapsedMs >= TIMEOUT_MS) {
      for (const warning of keyRotationWarnings(state)) session.warn(warning);
      return false;
    }
    if (isAnnounced) continue;
    isAnnounced = true;
    const { witness } = state.membership.quorum;
    const participants = witness && !isEtcdWitness(witness) ? "all nodes and the witness" : "all nodes";
    session.info(`waiting for ${participants} to store the new cluster key; it is safe to interrupt this command`);
  }
  session.info("the cluster key was rotated: the old key and earlier join tokens are no longer valid");
  return true;
}
