/** Finds the copies of a file whose content a rollout would destroy, and prints how they differ. */
import { fileState } from "../../../core/cib/file-status.js";
import { type FileUpdate, findFile, NO_FILES } from "../../../core/cib/managed-files.js";
import type { Impact } from "../../../core/impact/consequence.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { compareVersions, type FileVersion } from "../file-differences.js";
import type { SessionServices } from "../session-services.js";

/** A node's copy of a file. */
export type NodeCopy = { readonly node: NodeName } & (
  | { readonly kind: "read"; readonly content: Buffer }
  | { readonly kind: "missing" }
  | { readonly kind: "unknown"; readonly reason: string }
);

/** Throws CommandError if the user may not read files; only root may. */
export function readCopies(session: SessionServices, { membership }: ClusterState, path: string): Promise<NodeCopy[]> {
  const read = async (node: NodeName): Promise<NodeCopy> => {
    try {
      const content = await session.nodeFile(node, path);
      return content ? { node, kind: "read", content } : { node, kind: "missing" };
    } catch (error) {
      if (!(error instanceof CommandError) || error.exitCode === ExitCode.notPermitted) throw error;
      return { node, kind: "unknown", reason: error.message };
    }
  };
  return Promise.all(sortedKeys(membership.nodes).map(read));
}

/** Prints one diff for each distinct content among `copies` that differs from `reference`. Returns their nodes. */
export function printDifferences(
  session: SessionServices,
  path: string,
  reference: FileVersion,
  copies: readonly NodeCopy[],
): NodeName[] {
  const others = copies
    .filter((copy) => copy.kind === "read")
    .filter(({ content }) => !content.equals(reference.content));
  for (const copy of others) {
    const same = others.filter(({ content }) => content.equals(copy.content));
    const label = `on ${same.map(({ node }) => node).join(", ")}`;
    if (same[0] === copy)
      session.print(compareVersions(path, reference, { label, content: copy.content, secret: false }));
  }
  return others.map(({ node }) => node);
}

/**
 * A copy may be replaced if it has the new content already, or the content that the user knows: the cluster's version
 * of a managed file, or else this node's copy.
 */
export async function overwrittenFiles(
  session: SessionServices,
  state: ClusterState,
  update: FileUpdate,
): Promise<Impact> {
  const { path, data, settings, previous } = update;
  const files = state.revision.files ?? NO_FILES;
  const managed = findFile(files.current, path);
  const newContent = Buffer.from(data?.content ?? "", "base64");
  const copies = await readCopies(session, state, path);
  const local = copies.find(({ node }) => node === state.self);
  const secret = settings?.secret === true || managed?.secret === true;
  const reference = managed
    ? { label: `version ${managed.version}`, content: Buffer.from((await session.managedFile(path)).content, "base64") }
    : local?.kind === "read"
      ? { label: `on ${state.self}`, content: local.content }
      : { label: "new", content: newContent };
  const atRisk = copies.filter((copy) => {
    if (data && copy.kind === "read" && copy.content.equals(newContent)) return false;
    // A node that has not caught up has an older version of the cluster's, which is no loss.
    return !managed || ["current", "drifted"].includes(fileState(files, managed, state.status, copy.node).state);
  });
  const severity = data || previous ? "dangerous" : "requested";
  const difference = `differs from ${managed ? "the cluster's version" : `the file on ${state.self}`}`;
  return [
    ...printDifferences(session, path, { ...reference, secret }, atRisk).map(
      (node) => ({ kind: "overwrite-file", path, node, difference, severity }) as const,
    ),
    ...atRisk.flatMap((copy) => {
      if (copy.kind !== "unknown") return [];
      return {
        kind: "overwrite-file",
        path,
        node: copy.node,
        difference: `cannot be compared: ${copy.reason}`,
        severity: "harmful",
      } as const;
    }),
  ];
}
