import { judgeServices, type Verdict, type Watch } from "../../../core/change/watch.js";
import type { Millis } from "../../../core/model/duration.js";
import type { SessionServices } from "../session-services.js";
import { waitFor } from "./wait.js";

/** A service may be waiting for something that the scheduler does not show, such as the `rise` of a check. */
const DOWN_GRACE_MS: Millis = 5000;

/** Returns why a service is down, or undefined once all are certainly up. Throws like `waitFor`. */
export async function findOutage(session: SessionServices, watch: Watch): Promise<string | undefined> {
  const certainAfterMs = { up: watch.holdMs, failed: 0, down: DOWN_GRACE_MS, pending: Number.POSITIVE_INFINITY };
  let streak: { readonly kind: Verdict["kind"]; readonly since: number } | undefined;
  let reason: string | undefined;
  await waitFor(
    session,
    (state) => {
      const verdict = judgeServices(watch, state, Date.now());
      if (streak?.kind !== verdict.kind) streak = { kind: verdict.kind, since: session.clock.now() };
      reason = verdict.kind === "up" ? undefined : verdict.reason;
      const isCertain = session.clock.now() - streak.since >= certainAfterMs[verdict.kind];
      return isCertain ? undefined : (reason ?? "the services are up, but their checks may still fail");
    },
    { announces: true },
  );
  return reason;
}
