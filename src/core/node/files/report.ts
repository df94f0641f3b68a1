/** A member's report on its managed files, which the DC stores in the node's conditions. */

import { findFile, type ManagedFile } from "../../cib/files/managed-files.js";
import type { FileReport, RolloutVerdict } from "../../cib/health/conditions.js";
import { conditionsChange } from "../../cib/status-changes.js";
import type { CanaryPhase } from "../../health/canary/canary.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { NodeName } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { sameViewId } from "../../model/view-id.js";
import { currentQuorum } from "../context/queries.js";
import { changeStatus } from "../replication/broadcast.js";
import { canaryPhase } from "./canary.js";
import { installedVersions } from "./record.js";
import { activeInstances } from "./reload.js";
import type { NodeState, StepContext } from "./state.js";
import { setFilesState } from "./writer.js";

/**
 * Returns this node's report on its managed files. `wanted` are the versions that the node should have. It is waiting
 * for the content of `unstored`.
 */
export function buildReport(
  state: NodeState,
  wanted: readonly ManagedFile[],
  unstored: ManagedFile | undefined,
): FileReport {
  const { record = {}, inspected, drift: differences, failure, staleResource, verdict, contents } = state.files;
  const recorded = installedVersions(record);
  const installed: Record<string, string> = {};
  const drift: Record<string, string> = {};
  for (const { path, rollout } of wanted) {
    const isInspected = findFile(inspected, path)?.rollout === rollout;
    const difference = getOwn(differences, path);
    // A failed write may have left the right file in place, and must not cost the service a node then.
    if (getOwn(recorded, path) !== rollout && !(isInspected && difference === undefined)) continue;
    installed[path] = rollout;
    if (isInspected && difference !== undefined) drift[path] = difference;
  }
  const isStale = staleResource?.specs.some((spec) => activeInstances(state, staleResource.resource).includes(spec));
  const lack = unstored && contents.error && `cannot get the content of ${unstored.path}: ${contents.error}`;
  const error = (lack || failure?.error) ?? (isStale ? staleResource?.error : undefined);
  const rollout = verdict?.state === "valid" ? withCanary(verdict, canaryPhase(state)) : verdict;
  const { shielded } = state.files;
  return { installed, drift, ...(shielded && { shielded }), ...(error && { error }), ...(rollout && { rollout }) };
}

function withCanary(verdict: RolloutVerdict, phase: CanaryPhase): RolloutVerdict {
  if (phase.kind !== "passed") return { ...verdict, state: "testing" };
  const skippedTests = [...(verdict.skippedTests ?? []), ...phase.skippedTests];
  return {
    ...verdict,
    ...(skippedTests.length > 0 && { skippedTests }),
    ...(phase.report && { report: phase.report }),
  };
}

/** Sends the report if the status shows another one. */
export function sendReport(context: StepContext): void {
  const { files, status } = context.state;
  // The quorum result arrives with the join's snapshot, which would overwrite an earlier report.
  const view = currentQuorum(context.state)?.view;
  if (!view) return;
  const { report, sent } = files;
  const stored = status.nodes[context.self]?.conditions?.files;
  const isInFlight = sent !== undefined && sameViewId(sent.view, view);
  if (!deepEqual(report, isInFlight ? sent.report : stored)) {
    setFilesState(context, { sent: { report, view } });
    context.send([view.node], { kind: "file-report", view, ...(report && { report }) });
  } else if (sent && deepEqual(stored, report)) setFilesState(context, { sent: undefined });
}

export function handleFileReport(context: StepContext, node: NodeName, files: FileReport | undefined): void {
  if (context.dc.phase === "gathering") return;
  changeStatus(context, [conditionsChange(context.state.status, node, { files })], { kind: "nothing" });
}
