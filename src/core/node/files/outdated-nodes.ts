/**
 * Keeps resources away from members that lack the cluster's version of their files, with the condition
 * `outdated` (cib/health/conditions.ts). A member that has not reported yet counts as outdated.
 *
 * Never: the scheduler runs on a status in which this condition is older than the revision or the reports.
 */

import { fileState } from "../../cib/files/file-status.js";
import { type ManagedFiles, NO_FILES } from "../../cib/files/managed-files.js";
import { clearingChanges, conditionsChange } from "../../cib/status-changes.js";
import { memberNames } from "../../cluster/membership/view.js";
import type { NodeName } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { cause } from "../../model/trace.js";
import { requestRevalidation } from "../controller/revalidation.js";
import { obsoleteProbes } from "../readiness/dc.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./state.js";
import { setFilesDcState } from "./writer.js";

export function markOutdatedNodes(context: StepContext): void {
  const { revision } = context.dc.replication;
  const { markedFor } = context.dc.files;
  const { view } = context.dc;
  if (markedFor?.revision === revision && (!revision.files || markedFor.nodes === context.state.status.nodes)) return;
  for (const node of memberNames(view)) updateNode(context, revision.files ?? NO_FILES, node);
  setFilesDcState(context, { markedFor: { revision, nodes: context.state.status.nodes } });
}

function updateNode(context: StepContext, files: ManagedFiles, node: NodeName): void {
  const status = context.state.status.nodes[node];
  if (!status) return;
  const reasons = outdatedReasons(context, files, node);
  const before = status.conditions?.outdated ?? {};
  const changed = [...reasons].filter(([resource, reason]) => getOwn(before, resource)?.reason !== reason);
  const kept = Object.entries(before).filter(([resource]) => reasons.has(resource));
  if (changed.length === 0 && kept.length === Object.keys(before).length) return;
  const since = Math.max(0, Math.floor(context.now.wall / 1000));
  const added = changed.map(([resource, reason]) => [resource, { state: "blocked", since, reason }] as const);
  const outdated = Object.fromEntries([...kept, ...added]);
  const operations = obsoleteProbes(status, before, outdated);
  const reprobes = clearingChanges(node, { attributes: [], operations });
  changeStatus(context, [conditionsChange(context.state.status, node, { outdated }), ...reprobes], { kind: "nothing" });
  const reason = cause("files", [node], `${node} ${reasons.size > 0 ? "lacks" : "has"} the current managed files`);
  // A revalidation would let the transition continue meanwhile, and start a resource with outdated files.
  if (changed.length + operations.length > 0) context.abortTransition(reason);
  else requestRevalidation(context, reason);
}

/** Returns, for each resource with an outdated file on the node, a message that names the missing version. */
function outdatedReasons(context: StepContext, files: ManagedFiles, node: NodeName): ReadonlyMap<string, string> {
  const reasons = new Map<string, string>();
  for (const file of files.current) {
    const { state, detail } = fileState(files, file, context.state.status, node);
    if (state !== "outdated") continue;
    const reason = `version ${file.version} of ${file.path} is not installed${detail ? `: ${detail}` : " yet"}`;
    for (const resource of file.resources) reasons.set(resource, reason);
  }
  return reasons;
}
