/** `crm cluster rotate-key`. The DC performs the rotation (core/node/config/key-rotation.ts); the command only waits. */
import { setTimeout as delay } from "node:timers/promises";
import { keyRotationWarnings } from "../../../status/text/key-rotation.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";
import type { Command, Invocation } from "../command.js";

const POLL_MS = 100;
const TIMEOUT_MS = 60_000;
/** Applies while a node or the witness is offline. */
const OFFLINE_TIMEOUT_MS = 3000;

export const ROTATE_KEY: Command = {
  arguments: "",
  summary: "Replace the cluster key on all nodes and the witness without downtime, and revoke all join tokens.",
  options: [
    {
      flags: "--exclude-offline",
      summary: "Skip offline nodes and an offline witness. Copy the new key to them manually.",
    },
  ],
  run: rotateKey,
};

async function rotateKey({ options, session, line }: Invocation): Promise<number> {
  const excludeOffline = options.excludeOffline === true;
  await session.request({ kind: "change-credentials", change: { kind: "rotate-key", excludeOffline }, comment: line });
  if (!(await waitForRotation(session))) return ExitCode.timeout;
  if (excludeOffline) {
    session.warn(
      "copy the key file to each offline node before you start it; an offline witness needs the output of: quorated --witness-key",
    );
  }
  return ExitCode.ok;
}

/** Reports the outcome. Returns false if the old key is still valid; the cluster then finishes the rotation later. */
export async function waitForRotation(session: Session): Promise<boolean> {
  for (const start = performance.now(); ; await delay(POLL_MS)) {
    // The request is committed, so losing the daemon now must not look like a refusal.
    const state = await session.liveState().catch((error: Error) => {
      session.warn(`cannot follow the key rotation (${error.message}); to check it, run: crm cluster health`);
    });
    if (!state) return false;
    if (!state.keyRotation) break;
    if (performance.now() - start < (state.keyRotation.waitingFor.length > 0 ? OFFLINE_TIMEOUT_MS : TIMEOUT_MS))
      continue;
    for (const warning of keyRotationWarnings(state)) session.warn(warning);
    return false;
  }
  session.info("the cluster key was rotated: the old key and earlier join tokens are no longer valid");
  return true;
}
