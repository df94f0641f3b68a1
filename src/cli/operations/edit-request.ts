/** Sends a single edit of options, with the translation and the warnings that a loaded file would get. */
import { applyEdit, type Edit } from "../../core/cib/editing/edits.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { problemText } from "../../formats/common/problem.js";
import { findNewIssues, translateEdited } from "./configuration-issues.js";
import { PendingChanges } from "./pending-changes.js";
import type { CommandContext } from "./session.js";

/** Throws CommandError if the cluster refuses the edit. `state` is only used to translate it and to find warnings. */
export async function requestEdit({ session, line: comment }: CommandContext, state: ClusterState, edit: Edit) {
  const edited = applyEdit(state.revision.configuration, edit, Object.keys(state.membership.nodes));
  if (edited.kind === "refused") {
    await session.request({ kind: "edit", edit, comment });
    return;
  }
  const { configuration, notes } = translateEdited(state, edited.configuration);
  if (notes.length === 0) await session.request({ kind: "edit", edit, comment });
  else {
    // A translation can move the option to another section, which an edit cannot express.
    const changes = new PendingChanges(session);
    changes.stage(state, configuration, comment);
    await changes.commit();
  }
  // Agents and scripts keep data in parameters that no metadata declares, so the agent's objections are only warnings.
  const checkAgents = edit.kind === "resource-params" && !session.options.isTool && !session.options.force;
  for (const issue of [...notes, ...(await findNewIssues(state, configuration, checkAgents))])
    if (issue.severity === "warning" || checkAgents) session.warn(problemText(issue));
}
