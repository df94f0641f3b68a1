/**
 * Decides about a stop that has failed like the start before it. A mistyped parameter or a missing program fails both,
 * and would get one node after another fenced. See docs/internals/changes.md, "Failed stops".
 */

import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { HISTORY_LIMIT } from "../../cib/revisions/history.js";
import { primitiveId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import type { OperationResult } from "../../protocol/host-io.js";
import { ACTIVE_CODES, PROVES_ACTIVE } from "./active-resources.js";
import { definitionOf, hasFailedToStart, isDefinedBy, isRejection, isSameDefinition } from "./definitions.js";
import { owedStopOf } from "./owed-stops.js";
import { findPrimitive } from "./revision-lookup.js";
import type { NodeState } from "./state.js";

/**
 * - `stopped`: the agent has rejected its parameters, and so has started nothing.
 * - `excused`: the node is not fenced, but the resource is blocked there.
 * - `failed`: `on-fail` applies.
 */
type StopVerdict = "stopped" | "excused" | "failed";

/** Returns whether a probe follows this failed stop. A timeout or an explicit `on-fail` leaves the stop failed. */
export function needsProbeAfterStop(state: NodeState, spec: OperationSpec, result: OperationResult): boolean {
  if (spec.operation !== "stop" || spec.params.CRM_meta_on_fail !== undefined) return false;
  const hasFailed = isRejection(result) || (result.kind === "exited" && result.rc !== OcfRc.ok);
  if (!hasFailed) return false;
  return hasFailedToStart(definitionOf(state, spec.resource)) || owedStopOf(state, spec.resource)?.cause === "excused";
}

/** Returns what the failed stop `spec` counts as, given its result and that of the probe after it. */
export function judgeFailedStop(
  state: NodeState,
  spec: OperationSpec,
  stop: OperationResult,
  probe: OperationResult,
): StopVerdict {
  const owed = owedStopOf(state, spec.resource);
  if (owed?.cause === "excused")
    return isSameDefinition(state, owed.spec, spec) || hasNeverRun(state, spec) ? "excused" : "failed";
  const isNotRunning = probe.kind === "exited" && probe.rc === OcfRc.notRunning;
  const areBothRejected = definitionOf(state, spec.resource)?.kind === "start-rejected" && isRejection(stop);
  // Many agents answer a probe with "not running" if they lack their program.
  if (areBothRejected && (isNotRunning || isRejection(probe))) return "stopped";
  return isNotRunning && hasNeverRun(state, spec) ? "excused" : "failed";
}

/**
 * Returns whether the journal reaches back to the first revision with this definition, and shows that no node has run
 * it. The status cannot tell, because fencing, a refresh and a new daemon erase its records.
 */
function hasNeverRun(state: NodeState, spec: OperationSpec): boolean {
  const { revisions, journal } = state;
  const defining = revisions.filter((revision) => isDefinedBy(state, revision, spec));
  const [first] = defining;
  if (!first || (first === revisions[0] && revisions.length >= HISTORY_LIMIT)) return false;
  if (!journal.entries.some(({ time }) => time <= first.time)) return false;
  return !journal.entries.some(({ time, event }) => {
    if (event.kind !== "operation" || primitiveId(event.resource) !== primitiveId(spec.resource)) return false;
    if (event.interval > 0 || event.outcome !== "complete" || !ACTIVE_CODES.includes(event.rc)) return false;
    // A demote gets the definition of the start, also after a change.
    if (!PROVES_ACTIVE.includes(event.operation) || event.operation === "demote") return false;
    const beganAt = time - event.execMs - event.queueMs;
    const earlier = revisions.filter((each) => each.time <= beganAt && findPrimitive(each, spec.resource));
    // A probe tries the definition of the start first, which may be any earlier one.
    const possible = event.operation === "monitor" ? earlier : earlier.slice(-1);
    return possible.length > 0 && possible.every((revision) => defining.includes(revision));
  });
}
