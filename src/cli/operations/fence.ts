/** Requests a fencing action and waits for its result, printing its progress. */
import type { FencingAction, FencingRecord } from "../../core/cib/status.js";
import type { Millis } from "../../core/model/duration.js";
import type { NodeName } from "../../core/model/names.js";
import { waitForState } from "./changes/wait.js";
import type { Session } from "./session.js";

export interface FenceOptions {
  readonly node: NodeName;
  /** Defaults to the `stonith-action` property. */
  readonly action?: FencingAction;
  readonly timeoutMs: Millis;
  /** The requester to record in the journal. */
  readonly tag?: string;
}

/** Returns the record of the finished action. Throws CommandError (exit code 124) after `timeoutMs`. */
export async function fenceNode(
  session: Session,
  { node, action, timeoutMs, tag }: FenceOptions,
): Promise<FencingRecord> {
  const finishedIds = (await session.state()).status.fencing
    .filter(({ state }) => state !== "pending")
    .map(({ id }) => id);
  await session.request({ kind: "fence", node, ...(action && { action }), ...(tag && { tag }) });
  let lastProgress = "";
  return waitForState(session, timeoutMs, `${node} is not fenced yet`, ({ status, dc }) => {
    const latest = status.fencing.findLast(({ id, target }) => target === node && !finishedIds.includes(id));
    if (latest?.progress && latest.progress !== lastProgress && latest.state === "pending")
      session.info(`${node}: ${latest.progress}`);
    lastProgress = latest?.progress ?? lastProgress;
    return latest && !isInProgress(latest, dc) ? latest : undefined;
  });
}

/**
 * Returns whether a fencing action is pending, or has failed under a former DC, which may have been the target. The new
 * DC retries such an action.
 */
function isInProgress({ state, origin }: FencingRecord, dc: NodeName | undefined): boolean {
  const isFromFormerDc = origin.startsWith("quorated@") && origin !== `quorated@${dc}`;
  return state === "pending" || (state === "failed" && isFromFormerDc);
}
