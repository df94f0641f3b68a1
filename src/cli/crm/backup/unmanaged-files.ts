/** Finds the files of the proxies that a backup lacks, because they are not managed. */
import { findFile } from "../../../core/cib/files/managed-files.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { findMaintainer } from "../../../formats/managed-files/maintainers.js";
import type { Session } from "../../operations/session.js";
import { INCOMPLETE_REASON, listProxies, manageCommand, queryInputs } from "../file/inputs.js";
import { managedFiles } from "../file/paths.js";

/** Returns the unmanaged paths that a proxy reads on any online node, and warns of them. Packages' files do not count. */
export async function reportUnmanagedFiles(session: Session, state: ClusterState): Promise<string[]> {
  const all = new Set<string>();
  for (const proxy of listProxies(state)) {
    const answers = await queryInputs(session, state, proxy);
    const listed = answers.filter((answer) => answer.kind === "listed");
    const paths = listed
      .flatMap(({ files }) => files)
      .filter(({ path, realPath }) => !findMaintainer(path, realPath)?.isPackage)
      .flatMap(({ path, realPath }) => [path, realPath])
      .filter((path) => !findFile(managedFiles(state), path));
    for (const path of paths) all.add(path);
    const canManage = listed.some(({ files }) =>
      files.some(({ path, realPath }) => paths.includes(path) && !findMaintainer(path, realPath)),
    );
    const remedy = `save them by other means${canManage ? `, or run: ${manageCommand(state, proxy)}` : ""}`;
    if (paths.length > 0)
      session.warn(
        `the backup lacks these files of ${proxy}, which are not managed: ${[...new Set(paths)].join(", ")}; ${remedy}`,
      );
    if (listed.some(({ isComplete }) => !isComplete))
      session.warn(`the backup may lack further files of ${proxy}, because ${INCOMPLETE_REASON}`);
    for (const { node, reason } of answers.filter((answer) => answer.kind === "unknown"))
      session.warn(`the backup may lack files that ${proxy} reads on ${node}: ${reason}`);
  }
  return [...all].sort();
}
