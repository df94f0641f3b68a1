/** Finds the files that a proxy reads and that are not managed for it, and decides which of them can be. */
import { isNormalPath } from "../../../core/cib/files/file-changes.js";
import { linkTarget } from "../../../core/cib/files/links.js";
import { findFile } from "../../../core/cib/files/managed-files.js";
import { memberNames } from "../../../core/cluster/membership/view.js";
import type { NodeName, ResourceId } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { ProxyInput } from "../../../core/protocol/file-tasks.js";
import { contentHash, isCertificateFile } from "../../../formats/managed-files/content.js";
import { findMaintainer } from "../../../formats/managed-files/maintainers.js";
import { CommandError } from "../../common/command-error.js";
import { mapConcurrently } from "../../common/concurrency.js";
import { MAX_READS, readCopies } from "../../operations/changes/files.js";
import type { Session } from "../../operations/session.js";
import { type NodeInputs, queryInputs } from "./inputs.js";
import { managedFiles } from "./paths.js";
import type { FileQuota } from "./quota.js";
import { readLocalEntry } from "./sources.js";

export interface ProposedFile {
  readonly kind: "proposed";
  readonly path: string;
  readonly missingOn: readonly NodeName[];
  /** It belongs to TLS but is not in PEM, like a passphrase or a key for session tickets. */
  readonly isSecret: boolean;
}

interface OmittedFile {
  /** `foreign`: another program maintains it. `different`: the nodes do not agree. */
  readonly kind: "foreign" | "different" | "unmanageable";
  readonly path: string;
  readonly reason: string;
}

export type Discovery = { readonly proxy: ResourceId } & (
  | {
      readonly kind: "listed";
      readonly proposed: readonly ProposedFile[];
      readonly omitted: readonly OmittedFile[];
      readonly isComplete: boolean;
    }
  | { readonly kind: "unknown"; readonly reason: string }
);

/**
 * Returns the files that the proxy on this node reads, without those that are already managed for it. Throws CommandError
 * as soon as the proposed ones exceed `quota`.
 */
export async function discoverFiles(
  session: Session,
  state: ClusterState,
  proxy: ResourceId,
  quota?: FileQuota,
): Promise<Discovery> {
  const answers = await queryInputs(session, state, proxy);
  const own = answers.find(({ node }) => node === state.self);
  if (own?.kind !== "listed")
    return { proxy, kind: "unknown", reason: own?.kind === "unknown" ? own.reason : "it may not run on this node" };
  // That user would choose which of root's files are copied.
  if (own.exposedPath) return { proxy, kind: "unknown", reason: `another user can change ${own.exposedPath}` };
  const isRegistered = (path: string) => findFile(managedFiles(state), path)?.resources.includes(proxy) === true;
  const unregistered = own.files.filter(({ path, realPath }) => !isRegistered(path) || !isRegistered(realPath));
  const found = await mapConcurrently(unregistered, MAX_READS, async (input) => {
    const news = (await examineInput(session, state, input)).filter(({ path }) => !isRegistered(path));
    for (const { kind, path } of news) if (kind === "proposed") await quota?.reserve([path]);
    return news;
  });
  const findings = new Map(found.flat().map((finding) => [finding.path, finding]));
  const all = [...findings.values(), ...findReadElsewhere(state, own.files, answers)];
  return {
    proxy,
    kind: "listed",
    proposed: all.filter((each) => each.kind === "proposed"),
    omitted: all.filter((each) => each.kind !== "proposed"),
    isComplete: own.isComplete,
  };
}

/** Returns the findings for a file, or for a link and its target. The link is omitted if its target is. */
async function examineInput(
  session: Session,
  state: ClusterState,
  input: ProxyInput,
): Promise<(ProposedFile | OmittedFile)[]> {
  const { path, realPath } = input;
  const named = await examinePath(session, state, input);
  if (path === realPath || named.kind !== "proposed") return [named];
  const target = await examinePath(session, state, { ...input, path: realPath });
  if (target.kind === "proposed") return [target, named];
  return [target, { kind: target.kind, path, reason: `a link to ${realPath}, which is left out` }];
}

async function examinePath(
  session: Session,
  state: ClusterState,
  { path, realPath, type }: ProxyInput,
): Promise<ProposedFile | OmittedFile> {
  const isManaged = (name: string) => findFile(managedFiles(state), name) !== undefined;
  if (isManaged(path)) return { kind: "proposed", path, missingOn: [], isSecret: false };
  const maintainer = findMaintainer(...[path, realPath].filter((name) => !isManaged(name)));
  if (maintainer) return { kind: "foreign", path, reason: maintainer.reason };
  const unmanageable = (reason: string): OmittedFile => ({ kind: "unmanageable", path, reason });
  if (!isNormalPath(path)) return unmanageable("its path is too long, or has control characters");

  // The review of the rollout warns that an offline node cannot be compared.
  const copies = (await readCopies(session, state, path)).filter(({ node }) => memberNames(state.view).includes(node));
  const refused = copies.find((copy) => copy.kind === "unknown");
  if (refused) return unmanageable(`on ${refused.node}, ${refused.reason}`);
  const entry = await readLocalEntry(path).catch((error) =>
    error instanceof CommandError ? error : Promise.reject(error),
  );
  if (entry instanceof CommandError) return unmanageable(entry.message);
  if (entry.special && linkTarget({ path, ...entry }) !== realPath)
    return unmanageable(`a link that does not point directly to ${realPath}`);

  const hash = contentHash(entry.content);
  const differing = copies.filter((copy) => copy.kind === "read" && copy.hash !== hash).map(({ node }) => node);
  if (differing.length > 0) return { kind: "different", path, reason: `differs on ${differing.join(" ")}` };
  const missingOn = copies.filter(({ kind }) => kind === "missing").map(({ node }) => node);
  const isSecret = type === "certificate" && !entry.special && !isCertificateFile(entry.content);
  return { kind: "proposed", path, missingOn, isSecret };
}

/** Returns the unmanaged files that only other nodes read, such as a site that was disabled on this node alone. */
function findReadElsewhere(
  state: ClusterState,
  own: readonly ProxyInput[],
  answers: readonly NodeInputs[],
): OmittedFile[] {
  const known = new Set([...own, ...managedFiles(state)].map(({ path }) => path));
  const others = answers
    .flatMap((answer) =>
      answer.kind === "listed" ? answer.files.map(({ path }) => ({ path, node: answer.node })) : [],
    )
    .filter(({ path }) => !known.has(path));
  return [...Map.groupBy(others, ({ path }) => path)].map(([path, readers]) => ({
    kind: "different",
    path,
    reason: `read only on ${readers.map(({ node }) => node).join(" ")}`,
  }));
}
