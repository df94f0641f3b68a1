/** Shows and changes the cluster's token, the failure detection timeout. */

import { clusterProperty } from "../../core/cib/options/registry.js";
import { formatDuration, type Millis } from "../../core/model/duration.js";
import { type NodeName, sortedKeys } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import { parseTiming, steadyTiming, TIMING_PROFILES, TIMING_SYNTAX, type Timing } from "../../core/model/timing.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { isAvailabilityMode } from "../../core/resources/fencing/availability-mode.js";
import { usageError } from "../common/command-error.js";
import { waitUntilQuiet } from "./changes/wait.js";
import type { CommandContext } from "./session.js";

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
 * CommandError if the setting is invalid or the cluster refuses it, and with exit code 124 after five minutes.
 */
export async function setTiming({ session, line }: CommandContext, setting: string): Promise<void> {
  requireTiming(setting);
  const edit = { kind: "property", set: { timing: setting }, remove: [] } as const;
  await session.request({ kind: "edit", edit, comment: line });
  if (!session.isLive) return;
  const state = await session.liveState();
  const work = describeTimingChange(state);
  if (!work) return;
  if (findUnconfirmedPeer(state) !== undefined) session.info(`waiting: ${work}`);
  await waitUntilQuiet(session, describeTimingChange);
}

/** Returns the absent node of a pair in availability mode. Nothing fences it, and the timing cannot change without it. */
function findUnconfirmedPeer({ revision, membership, status: { nodes } }: ClusterState): NodeName | undefined {
  if (!isAvailabilityMode(revision.configuration, membership)) return undefined;
  return sortedKeys(nodes).find((node) => ["lost", "unseen"].includes(nodes[node]?.state ?? ""));
}

/** Describes the change in progress. Undefined if there is none. */
export function describeTimingChange(state: ClusterState): string | undefined {
  const { minMs, tokenMs, maxMs } = currentTiming(state);
  const targetMs = clusterProperty(state.revision.configuration, "timing") ?? tokenMs;
  if (minMs === targetMs && maxMs === targetMs) return undefined;
  const target = formatDuration(targetMs);
  const absent = findUnconfirmedPeer(state);
  return absent === undefined
    ? `the token timeout is changing to ${target}`
    : `the token timeout cannot change to ${target} until ${absent} returns; if that node is off and will stay off, run \`crm node clearstate ${shellQuote(absent)}\``;
}
