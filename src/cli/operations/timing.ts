/** Shows and changes the cluster's token, the failure detection timeout. */

import { clusterProperty } from "../../core/cib/options/registry.js";
import { formatDuration, type Millis } from "../../core/model/duration.js";
import { parseTiming, steadyTiming, TIMING_PROFILES, TIMING_SYNTAX, type Timing } from "../../core/model/timing.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { usageError } from "../common/command-error.js";
import { waitUntilQuiet } from "./changes/wait.js";
import type { CommandContext, Session } from "./session.js";

/** Returns the token timeout for a profile name or a duration. Throws a usage error if `setting` is neither. */
export function requireTiming(setting: string): Millis {
  const tokenMs = parseTiming(setting);
  if (tokenMs === undefined) throw usageError(`invalid timing '${setting}': specify ${TIMING_SYNTAX}`);
  return tokenMs;
}

/** Returns the timing that the cluster uses now. */
export function currentTiming({ revision, fileTokenMs = TIMING_PROFILES.default }: ClusterState): Timing {
  return revision.timing ?? steadyTiming(fileTokenMs);
}

/**
 * Sets the property `timing` to a profile name or a duration, and waits until all members use it. Idempotent. Throws
 * CommandError if the setting is invalid or the cluster refuses it.
 */
export async function setTiming({ session, line }: CommandContext, setting: string): Promise<void> {
  requireTiming(setting);
  const edit = { kind: "property", set: { timing: setting }, remove: [] } as const;
  await session.request({ kind: "edit", edit, comment: line });
  if (session.isLive) await waitForTiming(session);
}

/** Waits until the change of the token is complete. Throws CommandError (exit code 124) after five minutes. */
async function waitForTiming(session: Session): Promise<void> {
  if (describeTimingChange(await session.liveState())) await waitUntilQuiet(session, describeTimingChange);
}

/** Describes the change in progress. Undefined if there is none. */
export function describeTimingChange(state: ClusterState): string | undefined {
  const { minMs, tokenMs, maxMs } = currentTiming(state);
  const targetMs = clusterProperty(state.revision.configuration, "timing") ?? tokenMs;
  return minMs === targetMs && maxMs === targetMs
    ? undefined
    : `the token timeout is changing to ${formatDuration(targetMs)}`;
}
