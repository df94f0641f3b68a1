/** `crm resource reload`: makes a running resource read its files again, without a restart. */

import { listPaths } from "../../../core/cib/files/managed-files.js";
import type { NodeName, ResourceId } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { fileProblems, fileRows } from "../../../status/resources/files.js";
import { editedPaths, findUnloaded } from "../../../status/resources/unloaded-files.js";
import { primitivesIn, requireNode, requireResource } from "../../operations/object-names.js";
import type { Confirmation } from "../../operations/pending-changes.js";
import type { Invocation } from "../command.js";

export async function reloadCommand({ args, session }: Invocation): Promise<void> {
  const [name = "", nodeName] = args;
  const state = await session.state();
  const resource = requireResource(state, name, "server");
  const node = nodeName === undefined ? {} : { node: requireNode(state, nodeName) };
  const ids = primitivesIn(state, resource).map(({ id }) => id);
  const paths = fileRows(state).flatMap(({ path, resources }) =>
    resources.some((id) => ids.includes(id)) ? path : [],
  );
  // A reload distributes nothing, so each node loads what it has.
  for (const { kind, path, text, remedy } of fileProblems(state, Date.now()))
    if (kind === "drifted" && paths.includes(path)) session.warn(`${text}; ${remedy}`);
  session.info(await session.request({ kind: "reload", resource, ...node }, confirmEdits(state, ids, node.node)));
}

/**
 * Returns a question if the reload would load an edit of a managed file. A renewal hook reloads for its certificate, and
 * the edit may be one that a rollout has rolled back.
 */
function confirmEdits(
  state: ClusterState,
  proxies: readonly ResourceId[],
  onlyNode: NodeName | undefined,
): Confirmation | undefined {
  const edits = findUnloaded(state)
    .filter(({ proxy, node }) => proxies.includes(proxy) && node === (onlyNode ?? node))
    .flatMap((unloaded) => editedPaths(state, unloaded).map((path) => `${path} on ${unloaded.node}`));
  if (edits.length === 0) return undefined;
  return {
    notice: [
      "A reload tests nothing. To test an edit, run `crm file push` on its node. To undo it, run `crm file restore PATH`.",
    ],
    question: `Do you want to load the edit of ${listPaths(edits)}`,
  };
}
