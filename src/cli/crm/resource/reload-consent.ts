/** Asks before `crm resource reload` loads files that the user may not mean to load. */

import { fileState } from "../../../core/cib/files/file-status.js";
import { forNode, listPaths, type ManagedFile, NO_FILES } from "../../../core/cib/files/managed-files.js";
import type { NodeName, ResourceId } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { contentHash } from "../../../formats/managed-files/content.js";
import { renderTemplate } from "../../../formats/managed-files/template.js";
import { editedPaths, findUnloaded } from "../../../status/resources/unloaded-files.js";
import { ignoring } from "../../common/command-error.js";
import type { Confirmation } from "../../operations/pending-changes.js";
import { findActiveNodes } from "../../operations/resource-location.js";
import type { Session } from "../../operations/session.js";
import { listProxies, readInputs } from "../file/inputs.js";

/**
 * Returns a question if the reload would load an edit of a managed file. A renewal hook reloads for its certificate, and
 * the edit may be unfinished.
 */
export async function confirmLoad(
  session: Session,
  state: ClusterState,
  resources: readonly ResourceId[],
  onlyNode: NodeName | undefined,
): Promise<Confirmation | undefined> {
  const isReloaded = (node: NodeName) => node === (onlyNode ?? node);
  const edits = findUnloaded(state)
    .filter(({ proxy, node }) => resources.includes(proxy) && isReloaded(node))
    .flatMap((unloaded) => editedPaths(state, unloaded).map((path) => `${path} on ${unloaded.node}`));
  const { files = NO_FILES } = state.revision;
  // The status learns of an edit only at the next monitor, and a script reloads sooner.
  for (const proxy of listProxies(state).filter((id) => resources.includes(id)))
    for (const node of findActiveNodes(proxy, state, Date.now()).filter(isReloaded))
      for (const file of files.current.filter((each) => each.resources.includes(proxy))) {
        const known = fileState(files, file, state.status, node).state;
        // A drift may be older than the last reload, so only the proxy can tell.
        const isNew =
          (known === "current" && (await isEdited(session, file, node).catch(ignoring()))) ||
          (known === "drifted" &&
            (await readInputs(session, node, proxy).catch(ignoring()))?.unloaded?.includes(file.path));
        if (isNew) edits.push(`${file.path} on ${node}`);
      }
  if (edits.length === 0) return undefined;
  return {
    notice: [
      "A reload cannot be rolled back, and copies nothing to the other nodes. To roll an edit out, run `crm file push` on its node. To undo it, run `crm file restore PATH`.",
    ],
    question: `Do you want to load the edit of ${listPaths([...new Set(edits)])}`,
  };
}

/** Throws CommandError if the user may not read the file, which only root may. */
async function isEdited(session: Session, file: ManagedFile, node: NodeName): Promise<boolean> {
  const { template, special } = forNode(file, node);
  const rendered = template && renderTemplate(file.path, await session.contents.read(file), template.values);
  const expected = special?.kind === "deleted" ? undefined : rendered ? contentHash(rendered) : file.hash;
  return (await session.nodeFile(node, file.path))?.hash !== expected;
}
