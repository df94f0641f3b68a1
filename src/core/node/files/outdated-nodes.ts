/**
 * Keeps resources away from members that lack the cluster's version of their files, with the attributes
 * `#outdated-RESOURCE` (cib/readiness.ts). A member that has not reported yet counts as outdated.
 *
 * Never: the scheduler runs on a status in which these attributes are older than the revision or the reports.
 */
import { fileState } from "../../cib/file-status.js";
import { type ManagedFiles, NO_FILES } from "../../cib/managed-files.js";
import { formatReadiness, isOutdatedAttribute, outdatedAttribute, parseReadiness } from "../../cib/readiness.js";
import { clearingChanges } from "../../cib/status-changes.js";
import { memberNames } from "../../membership/view.js";
import type { NodeName } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { cause } from "../../model/trace.js";
import { requestRevalidation } from "../controller/revalidation.js";
import { obsoleteProbes } from "../readiness/dc.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./context.js";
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
  const remove = Object.keys(status.attributes).filter((name) => isOutdatedAttribute(name) && !reasons.has(name));
  const since = Math.max(0, Math.floor(context.now.wall / 1000));
  const changed = [...reasons].filter(
    ([name, reason]) => parseReadiness(getOwn(status.attributes, name))?.reason !== reason,
  );
  if (changed.length + remove.length === 0) return;
  const set = Object.fromEntries(
    changed.map(([name, reason]) => [name, formatReadiness({ state: "blocked", since, reason })]),
  );
  const lifted = Object.entries(status.attributes).filter(([name]) => remove.includes(name));
  const operations = obsoleteProbes({ ...status, attributes: Object.fromEntries(lifted) }, {});
  const reprobes = clearingChanges(node, { attributes: [], operations });
  changeStatus(context, [{ kind: "attributes", node, set, remove }, ...reprobes], { kind: "nothing" });
  const reason = cause("files", [node], `${node} ${reasons.size > 0 ? "lacks" : "has"} the current managed files`);
  // A revalidation would let the transition continue meanwhile, and start a resource with outdated files.
  if (changed.length + operations.length > 0) context.abortTransition(reason);
  else requestRevalidation(context, reason);
}

/** By attribute name. */
function outdatedReasons(context: StepContext, files: ManagedFiles, node: NodeName): ReadonlyMap<string, string> {
  const reasons = new Map<string, string>();
  for (const file of files.current) {
    const { state, detail } = fileState(files, file, context.state.status, node);
    if (state !== "outdated") continue;
    const reason = `version ${file.version} of ${file.path} is not installed${detail ? `: ${detail}` : " yet"}`;
    for (const resource of file.resources) reasons.set(outdatedAttribute(resource), reason);
  }
  return reasons;
}
