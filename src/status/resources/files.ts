/** The state of the managed files on each node, and their problems: drift, outdated nodes and expiring certificates. */

import { primitivesOf } from "../../core/cib/configuration.js";
import { registrationRemedy } from "../../core/cib/files/file-changes.js";
import { type FileState, fileState, findExposedCopies, rolloutProgress } from "../../core/cib/files/file-status.js";
import { findFile, type ManagedFile, NO_FILES } from "../../core/cib/files/managed-files.js";
import { EXPIRY_WARNING_MS } from "../../core/cib/health/served-certificates.js";
import { adviseRenewal, describeExpiry, fileSource } from "../../core/health/forecast/certificates.js";
import { type NodeName, type ResourceId, sortedKeys } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { describeUnloaded, findUnloaded } from "./unloaded-files.js";

/** Has nothing that depends on the content. */
export interface FileRow extends Omit<ManagedFile, "template" | "hash" | "size" | "rollout"> {
  readonly nodes: readonly (FileState & { readonly node: NodeName })[];
}

export interface FileProblem {
  readonly kind:
    | "drifted"
    | "unloaded"
    | "outdated"
    | "expiring"
    | "expired"
    | "orphaned"
    | "refused-renewal"
    | "exposed";
  readonly path: string;
  /** Absent if the problem is the same on all nodes. */
  readonly node?: NodeName;
  /** The primitives that read the file. */
  readonly resources: readonly ResourceId[];
  readonly text: string;
  readonly remedy: string;
}

type RowProblem = Omit<FileProblem, "resources">;

export function fileRows({ revision: { files = NO_FILES }, status, membership }: ClusterState): FileRow[] {
  return files.current.map((file) => {
    const { template: _template, hash: _hash, size: _size, rollout: _rollout, ...row } = file;
    return {
      ...row,
      nodes: sortedKeys(membership.nodes).map((node) => ({ node, ...fileState(files, file, status, node) })),
    };
  });
}

/**
 * Returns the problems of the managed files, such as expiring certificates and outdated copies. `now` is in
 * milliseconds since 1970. Files that are being rolled out are in flux, and have no problems.
 */
export function fileProblems(state: ClusterState, now: number): FileProblem[] {
  const changing = state.revision.files?.rollout?.files ?? [];
  const rows = fileRows(state).filter(({ path }) => !findFile(changing, path));
  const unloaded = findUnloaded(state);
  const isUnloaded = ({ kind, node, path }: FileProblem) =>
    kind === "drifted" && unloaded.some((each) => each.node === node && each.paths.includes(path));
  const problems = rows.flatMap((row) =>
    [
      ...expiryProblems(row, state, now),
      ...renewalProblems(row, state),
      ...orphanProblems(row, state),
      ...exposureProblems(row, state),
      ...nodeProblems(row),
    ].map((problem) => ({ ...problem, resources: row.resources })),
  );
  return [
    ...problems.filter((problem) => !isUnloaded(problem)),
    ...unloaded.map((each) => ({
      kind: "unloaded" as const,
      resources: [each.proxy],
      ...describeUnloaded(state, each),
    })),
  ];
}

/** Returns the current step of a rollout, such as `installing on lb2`. Undefined if the rollout has finished. */
export function describeRolloutStep(
  { revision: { files = NO_FILES }, status }: ClusterState,
  id: string,
): string | undefined {
  const progress = rolloutProgress(files, status, id);
  if (!progress) return "starting";
  if (progress.phase === "finished") return undefined;
  const step = progress.phase === "rolling-back" ? "rolling back" : progress.phase;
  return progress.nodes.length > 0 ? `${step} on ${progress.nodes.join(" ")}` : step;
}

function expiryProblems({ path, expires }: FileRow, { revision }: ClusterState, now: number): RowProblem[] {
  if (expires === undefined || expires >= now + EXPIRY_WARNING_MS) return [];
  const certificate = { source: fileSource(revision.files ?? NO_FILES, path), expiresAt: expires };
  const kind = expires < now ? "expired" : "expiring";
  return [{ kind, path, text: describeExpiry(certificate, kind === "expired"), remedy: adviseRenewal(certificate) }];
}

function renewalProblems({ path }: FileRow, { revision }: ClusterState): RowProblem[] {
  const renewal = revision.files?.refusedRenewals?.find(({ paths }) => paths.includes(path));
  if (!renewal) return [];
  const repeat = renewal.command ? `run \`${renewal.command}\`` : "repeat the push";
  const remedy = `${repeat} on ${renewal.node}, or keep the old certificate with \`crm file restore ${shellQuote(path)}\``;
  return [{ kind: "refused-renewal", path, text: `the renewal of ${path} was refused`, remedy }];
}

/**
 * Returns a problem for each resource that the file is registered for, but that no longer exists. Rollouts of such a
 * file are refused, which should be known before a certificate is due.
 */
function orphanProblems({ path, resources }: FileRow, { revision }: ClusterState): RowProblem[] {
  const primitives = revision.configuration.resources.flatMap(primitivesOf);
  const missing = resources.filter((id) => !primitives.some((each) => each.id === id));
  return missing.map((id) => ({
    kind: "orphaned",
    path,
    text: `${path} is registered for ${id}, which no longer exists`,
    remedy: registrationRemedy(path),
  }));
}

function exposureProblems({ path }: FileRow, { revision, status }: ClusterState): RowProblem[] {
  const file = findFile(revision.files?.current ?? [], path);
  const exposure = file && findExposedCopies(file, status);
  if (!exposure) return [];
  const { nodes, privateOn } = exposure;
  const text = `${path} is exposed on ${nodes.join(" ")}: it is readable by users whom its directories keep out on ${privateOn}`;
  const remedy = `restrict all copies with \`crm file add ${shellQuote(path)}\` on ${privateOn}, or give the directories the same permissions on all nodes`;
  return [{ kind: "exposed", path, text, remedy }];
}

function nodeProblems({ path, nodes }: FileRow): RowProblem[] {
  return nodes.flatMap(({ node, state, detail }) => {
    if (state !== "drifted" && state !== "outdated") return [];
    const text = `${path} ${state === "drifted" ? "has drifted" : "is outdated"} on ${node}${detail && `: ${detail}`}`;
    const remedy =
      state === "drifted"
        ? `keep the change with \`crm file push ${shellQuote(path)}\` on ${node}, or undo it with \`crm file restore ${shellQuote(path)}\``
        : `${node} cannot take over until it has installed the file, which it keeps trying`;
    return { kind: state, path, node, text, remedy };
  });
}
