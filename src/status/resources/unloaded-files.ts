/** Describes the files that have changed on a node, and that its proxy has not loaded. */

import { fileState } from "../../core/cib/files/file-status.js";
import { findFile, listPaths, NO_FILES } from "../../core/cib/files/managed-files.js";
import { type UnloadedReport, unloadedReports } from "../../core/cib/files/unloaded-files.js";
import { isDegraded } from "../../core/cib/operations/operation-result.js";
import { nameInCommand } from "../../core/cib/setups/resource-names.js";
import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import { shellLine, shellQuote } from "../../core/model/shell.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { findMaintainer } from "../../formats/managed-files/maintainers.js";

const VALIDITY = { valid: "valid", invalid: "invalid", "not-validated": "could not be validated" } as const;

interface Unloaded extends UnloadedReport {
  readonly node: NodeName;
  readonly proxy: ResourceId;
  /** What the monitor says about files that are not known to be valid. */
  readonly error: string | undefined;
}

/** Returns one entry for each proxy and node. Files that are being rolled out are left out. */
export function findUnloaded({ revision, status }: ClusterState): Unloaded[] {
  const changing = revision.files?.rollout?.files ?? [];
  return Object.entries(status.nodes).flatMap(([node, { state, attributes, operations }]) =>
    unloadedReports(attributes).flatMap(({ proxy, validity, paths: reported, deleted }) => {
      const paths = reported.filter((path) => !findFile(changing, path));
      const monitors = Object.values(operations).filter(
        ({ resource, interval }) => primitiveId(resource) === proxy && interval > 0,
      );
      const isChanging = changing.length > 0 && paths.length === 0;
      // Without a monitor, as in maintenance, nothing would end the report after a reload.
      if (state !== "member" || monitors.length === 0 || isChanging) return [];
      const error = validity !== "valid" ? monitors.find(isDegraded)?.exitReason : undefined;
      return { node, proxy, validity, paths, deleted, error };
    }),
  );
}

/** Returns the first path, the node, a description of the problem, and the advice. */
export function describeUnloaded(state: ClusterState, unloaded: Unloaded) {
  const { node, proxy, paths, validity, error } = unloaded;
  const [has, is] = paths.length <= 1 ? ["has", "is"] : ["have", "are"];
  const failedPush = describeFailedPush(state, paths);
  const action = validity === "invalid" || failedPush ? "correct the change, and load it" : "load the change";
  const cause = error ?? failedPush;
  return {
    path: paths[0] ?? "",
    node,
    text: `${listPaths(paths) || `a file of ${proxy}`} ${has} changed on ${node} and ${is} not loaded (${VALIDITY[validity]})`,
    remedy: `${cause ? `${cause}; ` : ""}${action} with ${describeCommands(state, unloaded)}`,
  };
}

/** Returns a clause if the last rollout of one of the paths was rolled back, because its edit is then still in place. */
function describeFailedPush({ revision: { files = NO_FILES } }: ClusterState, paths: readonly string[]) {
  const lastOutcome = (path: string) => files.results.findLast((each) => each.paths.includes(path))?.outcome;
  const path = paths.find((each) => lastOutcome(each) === "rolled-back");
  return path && `its last push was rolled back, see \`crm file history ${shellQuote(path)}\``;
}

/** Returns the paths of the managed files among the changes, if they differ from the cluster's version. */
export function editedPaths(
  { revision: { files = NO_FILES }, status }: ClusterState,
  { node, paths }: Unloaded,
): string[] {
  return paths
    .flatMap((path) => findFile(files.current, path) ?? [])
    .filter((file) => fileState(files, file, status, node).state === "drifted")
    .map(({ path }) => path);
}

function describeCommands(state: ClusterState, unloaded: Unloaded) {
  const { node, proxy, paths } = unloaded;
  if (paths.length === 0) return "the command that `crm status` shows to root";
  const managed = paths.flatMap((path) => findFile(state.revision.files?.current ?? [], path) ?? []);
  const edited = editedPaths(state, unloaded);
  const name = nameInCommand(state.revision.configuration, proxy, "server");
  const reload = `\`crm resource reload ${shellLine([name, node])}\``;
  const gone = unloaded.deleted.filter((path) => paths.includes(path) && !findFile(managed, path));
  if (gone.length > 0) return `${reload}, or put the deleted ${listPaths(gone)} back`;
  // A push is rejected while an unmanaged file has changed too.
  if (managed.length < paths.length && !findMaintainer(...paths))
    return `\`crm file add ${shellLine([...paths, "--resource", name])}\` on ${node}, which tests it on a standby and copies it to all nodes, or only there with ${reload}`;
  // A push would find nothing to do.
  if (edited.length === 0) return reload;
  return `\`crm file push ${shellLine(edited)}\` on ${node}, or undo it with \`crm file restore ${shellLine(edited)}\``;
}
