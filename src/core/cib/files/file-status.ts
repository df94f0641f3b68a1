/** The state of the managed files on each node, derived from its conditions. */

import { type NodeName, sortedKeys } from "../../model/names.js";
import { getOwn, memoize } from "../../model/records.js";
import type { FileReport } from "../health/conditions.js";
import type { ClusterStatus } from "../status.js";
import { GROUP_READS, OTHERS_READ, type ShieldedFile } from "./access.js";
import {
  findFile,
  type ManagedFile,
  type ManagedFiles,
  missingValues,
  type RolloutResult,
  withFiles,
} from "./managed-files.js";

function hasInstalled(report: FileReport | undefined, { path, rollout }: ManagedFile): boolean {
  return getOwn(report?.installed ?? {}, path) === rollout;
}

/**
 * Returns whether the node had not passed the file's rollout when it last reported. It may be returning to the old version,
 * which its report shows only afterwards.
 */
function mayBeUndoing(report: FileReport | undefined, { rollout }: ManagedFile): boolean {
  return report?.rollout?.id === rollout && report.rollout.state !== "valid";
}

export interface FileState {
  /**
   * - `current`: the node has the cluster's version.
   * - `candidate`: it has the version of the rollout in progress.
   * - `drifted`: it installed the right version, but the file was changed since. Placement is not affected.
   * - `outdated`: it has not caught up, and may not take over the file's resources.
   * - `offline`: it is not a member, and will catch up when it returns.
   */
  readonly state: "current" | "candidate" | "drifted" | "outdated" | "offline";
  /** A description of the drift, or the reason why the node cannot catch up. Otherwise empty. */
  readonly detail: string;
}

/** Returns the state on one node of `file`, which is one of `files.current`. */
export function fileState(files: ManagedFiles, file: ManagedFile, status: ClusterStatus, node: NodeName): FileState {
  const nodeStatus = getOwn(status.nodes, node);
  if (nodeStatus?.state !== "member") return { state: "offline", detail: "" };
  const report = nodeStatus.conditions?.files;
  const candidate = findFile(files.rollout?.files ?? [], file.path);
  if (candidate && hasInstalled(report, candidate)) return { state: "candidate", detail: "" };
  if (!hasInstalled(report, file) || mayBeUndoing(report, file))
    return { state: "outdated", detail: report?.error ?? "" };
  const drift = getOwn(report?.drift ?? {}, file.path);
  return drift === undefined ? { state: "current", detail: "" } : { state: "drifted", detail: drift };
}

/** The copies of a file on `nodes` can be read by users whom its directories keep out on `privateOn`. */
export interface Exposure {
  readonly nodes: readonly NodeName[];
  readonly privateOn: NodeName;
}

const indexShielded = memoize((files: readonly ShieldedFile[]) => new Map(files.map((file) => [file.path, file])));

/** Returns how the readers of `file` differ between the members, or undefined if they do not. */
export function findExposedCopies(file: ManagedFile, status: ClusterStatus): Exposure | undefined {
  const copies = sortedKeys(status.nodes).flatMap((node) => {
    const report = status.nodes[node]?.state === "member" ? status.nodes[node].conditions?.files : undefined;
    if (!report?.shielded || !hasInstalled(report, file)) return [];
    const { mode } = indexShielded(report.shielded).get(file.path) ?? file;
    return [{ node, readers: mode & file.mode & (GROUP_READS | OTHERS_READ) }];
  });
  const [strictest] = copies.toSorted((a, b) => a.readers - b.readers);
  const nodes = copies.filter(({ readers }) => readers !== strictest?.readers).map(({ node }) => node);
  return strictest && nodes.length > 0 ? { nodes, privateOn: strictest.node } : undefined;
}

export type RolloutProgress =
  /** `nodes` are the members that are at this step. `done` have installed and checked the files. */
  | {
      readonly phase: "validating" | "installing" | "testing";
      readonly nodes: readonly NodeName[];
      readonly done: readonly NodeName[];
    }
  /** The rollout has failed, and `nodes` are still returning to the current version. */
  | { readonly phase: "rolling-back"; readonly nodes: readonly NodeName[]; readonly result: RolloutResult }
  | { readonly phase: "finished"; readonly result: RolloutResult };

/**
 * Returns the members that take part in a rollout. One that has joined without the values of a template can install
 * nothing. Like an offline node, it catches up later, and does not take over until then.
 */
export function rolloutMembers({ current, rollout }: ManagedFiles, status: ClusterStatus): NodeName[] {
  const lacksValues = (node: NodeName) => {
    const { files: report, installing } = status.nodes[node]?.conditions ?? {};
    // A missing value may be unused, so the node must also have failed to install the file.
    if (!report?.error || installing !== undefined) return false;
    const wanted = withFiles(current, rollout?.files ?? []).filter(({ path }) => findFile(current, path));
    return wanted.some((file) => !Object.hasOwn(report.installed, file.path) && missingValues(file, node).length > 0);
  };
  return sortedKeys(status.nodes).filter((node) => status.nodes[node]?.state === "member" && !lacksValues(node));
}

/** Returns the phase that a rollout has reached, or undefined if the revision does not know the rollout. */
export function rolloutProgress(files: ManagedFiles, status: ClusterStatus, id: string): RolloutProgress | undefined {
  const members = rolloutMembers(files, status);
  const conditionsOf = (node: NodeName) => status.nodes[node]?.conditions;
  const reportOf = (node: NodeName) => conditionsOf(node)?.files;
  const { rollout } = files;
  if (rollout?.id === id) {
    const loaded = members.filter((node) => rollout.files.every((file) => hasInstalled(reportOf(node), file)));
    const testing = loaded.filter((node) => reportOf(node)?.rollout?.state === "testing");
    const done = loaded.filter((node) => !testing.includes(node));
    const others = members.filter((node) => !done.includes(node));
    const validating = others.filter((node) => reportOf(node)?.rollout?.id !== id);
    if (validating.length > 0) return { phase: "validating", nodes: validating, done };
    if (testing.length > 0) return { phase: "testing", nodes: testing, done };
    return { phase: "installing", nodes: others.filter((node) => conditionsOf(node)?.installing === id), done };
  }
  const result = files.results.find((each) => each.id === id);
  if (!result) return undefined;
  // A node keeps its verdict in its report until it has undone the rollout, or failed to.
  const nodes = members.filter((node) => reportOf(node)?.rollout?.id === id);
  const isUndoing = result.outcome === "rolled-back" && nodes.length > 0;
  return isUndoing ? { phase: "rolling-back", nodes, result } : { phase: "finished", result };
}
