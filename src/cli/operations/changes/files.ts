/** Finds the copies of a file whose content a rollout would destroy, and prints how they differ. */

import type { Impact, Severity } from "../../../core/change/consequence.js";
import { fileState } from "../../../core/cib/files/file-status.js";
import {
  type FileData,
  type FileUpdate,
  findFile,
  type ManagedFile,
  NO_FILES,
  valuesOn,
} from "../../../core/cib/files/managed-files.js";
import { formatExpiry } from "../../../core/health/forecast/certificates.js";
import { at } from "../../../core/model/collections.js";
import type { Millis } from "../../../core/model/duration.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { certificateValidity, contentHash, type Validity } from "../../../formats/managed-files/content.js";
import { placeholdersIn, renderTemplate } from "../../../formats/managed-files/template.js";
import { CommandError, ignoring } from "../../common/command-error.js";
import { mapConcurrently } from "../../common/concurrency.js";
import { ExitCode } from "../../common/exit-codes.js";
import { compareVersions, type FileVersion } from "../file-differences.js";
import type { SessionServices } from "../session-services.js";

/** A renewal is pushed seconds after it was issued, and the issuer's clock may be ahead of this node's. */
const CLOCK_TOLERANCE_MS: Millis = 5 * 60_000;

/** A node reads 16 files at a time for all its clients, and each path is read on every node. */
export const MAX_READS = 4;

/** A node's copy of a file. */
export type NodeCopy = { readonly node: NodeName } & (
  | { readonly kind: "read"; readonly hash: string; readonly content: Buffer | undefined }
  | { readonly kind: "missing" }
  | { readonly kind: "unknown"; readonly reason: string }
);

/** Throws CommandError if the user may not read files; only root may. */
export function readCopies(session: SessionServices, { membership }: ClusterState, path: string): Promise<NodeCopy[]> {
  const read = async (node: NodeName): Promise<NodeCopy> => {
    try {
      const file = await session.nodeFile(node, path);
      if (!file) return { node, kind: "missing" };
      const content = file.content === undefined ? undefined : Buffer.from(file.content, "base64");
      return { node, kind: "read", hash: file.hash, content };
    } catch (error) {
      if (!(error instanceof CommandError) || error.exitCode === ExitCode.notPermitted) throw error;
      return { node, kind: "unknown", reason: error.message };
    }
  };
  const { progress } = session.terminal;
  progress?.describe(`comparing the copies of ${path}`);
  return Promise.all(sortedKeys(membership.nodes).map(read)).finally(() => progress?.describe(undefined));
}

/** Returns the consequences of rolling out `updates` and of restoring `restored`, and prints the differences in order. */
export async function judgeFiles(
  session: SessionServices,
  state: ClusterState,
  updates: readonly FileUpdate[],
  restored: readonly ManagedFile[],
): Promise<Impact[]> {
  const impacts: Impact[] = [];
  const all = [
    ...updates.map((update) => ({ update, path: update.path })),
    ...restored.map((file) => ({ file, path: file.path })),
  ];
  // The copies may have their contents, so only a part of them is kept at a time.
  for (let start = 0; start < all.length; start += 8 * MAX_READS) {
    const part = all.slice(start, start + 8 * MAX_READS);
    const copiesByPath = await mapConcurrently(part, MAX_READS, ({ path }) => readCopies(session, state, path));
    for (const [index, each] of part.entries()) {
      const copies = at(copiesByPath, index);
      if ("file" in each) impacts.push(await restoredFile(session, state, each.file, copies));
      else
        impacts.push(
          await overwrittenFiles(session, state, each.update, copies),
          await invalidCertificate(session, state, each.update, copies),
        );
    }
  }
  return impacts;
}

/** A content that copies are compared with. A large copy is known only by its hash. */
interface Reference extends Omit<FileVersion, "content"> {
  readonly hash: string;
  readonly content: Buffer | undefined;
}

/** Prints one diff for each distinct content among `copies` that differs from `reference`. Returns their nodes. */
export function printDifferences(
  session: SessionServices,
  path: string,
  reference: Reference,
  copies: readonly NodeCopy[],
): NodeName[] {
  const others = copies.filter((copy) => copy.kind === "read").filter(({ hash }) => hash !== reference.hash);
  for (const same of Map.groupBy(others, ({ hash }) => hash).values()) {
    const { content } = at(same, 0);
    const label = `on ${same.map(({ node }) => node).join(", ")}`;
    session.print(
      reference.content && content
        ? compareVersions(path, { ...reference, content: reference.content }, { label, content, secret: false })
        : [`Files ${path} (${reference.label}) and (${label}) differ`],
    );
  }
  return others.map(({ node }) => node);
}

/**
 * Returns the content that `node` installs, or undefined if a value of the template is missing or this node lacks the
 * content.
 */
async function contentOn(
  session: SessionServices,
  path: string,
  data: FileData,
  node: NodeName,
): Promise<Buffer | undefined> {
  const content = await session.contents.read({ path, ...data }).catch(ignoring(ExitCode.temporary));
  if (!content || !data.template) return content;
  const values = valuesOn(data.template, node);
  const hasAllValues = placeholdersIn(content).every((name) => Object.hasOwn(values, name));
  return hasAllValues ? renderTemplate(path, content, values) : undefined;
}

/**
 * Returns a consequence for each node whose own copy of the file the update may destroy. A copy may be replaced if it
 * has the new content already, or the content that the user knows: the cluster's version of a managed file, or else
 * this node's copy.
 */
async function overwrittenFiles(
  session: SessionServices,
  state: ClusterState,
  update: FileUpdate,
  copies: readonly NodeCopy[],
): Promise<Impact> {
  const { path, data, settings, previous } = update;
  const files = state.revision.files ?? NO_FILES;
  const managed = findFile(files.current, path);
  const isResultOf = async (source: FileData | undefined, copy: NodeCopy) => {
    if (!source || copy.kind !== "read") return false;
    const content = source.template && (await contentOn(session, path, source, copy.node));
    return copy.hash === source.hash || (content !== undefined && copy.hash === contentHash(content));
  };
  const atRisk: NodeCopy[] = [];
  for (const copy of copies) {
    // A node that has not caught up has an older version of the cluster's, which is no loss.
    if (managed && !["current", "drifted"].includes(fileState(files, managed, state.status, copy.node).state)) continue;
    if (!(await isResultOf(data, copy)) && !(await isResultOf(managed, copy))) atRisk.push(copy);
  }
  const secret = settings?.secret === true || managed?.secret === true;
  const local = copies.find(({ node }) => node === state.self);
  const source = managed ?? data;
  const differing: NodeName[] = [];
  if (!managed && local?.kind === "read" && !data?.template)
    differing.push(...printDifferences(session, path, { ...local, label: `on ${state.self}`, secret }, atRisk));
  else if (source) {
    const read = atRisk.filter((copy) => copy.kind === "read");
    const label = managed ? `version ${managed.version}` : "new";
    // Each node has a different result of a template.
    for (const group of source.template ? read.map((copy) => [copy]) : [read]) {
      if (!group[0]) continue;
      const isKnown = !managed && local?.kind === "read" && group[0].hash === local.hash;
      const content = await contentOn(session, path, source, group[0].node);
      if (!isKnown)
        differing.push(...printDifferences(session, path, { label, hash: source.hash, content, secret }, group));
    }
  }
  const severity = data || previous ? "dangerous" : "requested";
  const difference = `differs from ${managed ? "the cluster's version" : `the file on ${state.self}`}`;
  const unknown = atRisk.filter((copy) => copy.kind === "unknown");
  return [
    ...differing.map((node) => overwrite(path, node, difference, severity)),
    ...unknown.map(({ node, reason }) => overwrite(path, node, `cannot be compared: ${reason}`, "harmful")),
  ];
}

/**
 * Returns a consequence if the update replaces a valid certificate with one that has expired or is not valid yet. Only the
 * first certificate of a file counts. A rollback or a restore brings no new content, so it has no such consequence.
 */
async function invalidCertificate(
  session: SessionServices,
  state: ClusterState,
  { path, data }: FileUpdate,
  copies: readonly NodeCopy[],
): Promise<Impact> {
  const now = Date.now();
  const next = data && (await readValidity(session, { ...data, path }));
  if (!next || isValidAt(now, next)) return [];
  const replaced = await readReplacedValidities(session, state, path, copies);
  if (!replaced.some((each) => isValidAt(now, each))) return [];
  if (next.validTo < now)
    return [{ kind: "expired-certificate", path, expiredOn: formatExpiry(next.validTo), severity: "dangerous" }];
  const validFrom = `${new Date(next.validFrom).toISOString().slice(0, 16).replace("T", " ")} UTC`;
  return [{ kind: "future-certificate", path, validFrom, severity: "dangerous" }];
}

function isValidAt(now: number, { validFrom, validTo }: Validity): boolean {
  return validFrom <= now + CLOCK_TOLERANCE_MS && now <= validTo;
}

/**
 * Returns the validity of the first certificate in a content, if any. The cluster records only the expiry, so the
 * certificate counts as started if this node lacks the content.
 */
async function readValidity(
  session: SessionServices,
  file: FileData & { readonly path: string },
): Promise<Validity | undefined> {
  if (file.expires === undefined) return undefined;
  const content = await session.contents.read(file).catch(ignoring(ExitCode.temporary));
  return (content && certificateValidity(content)) ?? { validFrom: 0, validTo: file.expires };
}

/** Returns the validity of the cluster's version of a file, or else of the copies of all nodes that send their content. */
async function readReplacedValidities(
  session: SessionServices,
  state: ClusterState,
  path: string,
  copies: readonly NodeCopy[],
): Promise<Validity[]> {
  const managed = findFile(state.revision.files?.current ?? [], path);
  if (managed) return [await readValidity(session, managed)].filter((each) => each !== undefined);
  return copies.flatMap((copy) => (copy.kind === "read" && copy.content && certificateValidity(copy.content)) || []);
}

/**
 * Prints how the nodes' copies differ from the backup's file, and returns a consequence for each. They count as
 * requested, because a restore asks for confirmation in any case.
 */
async function restoredFile(
  session: SessionServices,
  state: ClusterState,
  file: ManagedFile,
  copies: readonly NodeCopy[],
): Promise<Impact> {
  const { path, secret = false } = file;
  const differing: NodeName[] = [];
  for (const group of file.template ? copies.map((copy) => [copy]) : [copies]) {
    const content = await contentOn(session, path, file, group[0]?.node ?? state.self);
    const hash = content ? contentHash(content) : file.hash;
    differing.push(...printDifferences(session, path, { label: "in the backup", hash, content, secret }, group));
  }
  return differing.map((node) => overwrite(path, node, "differs from the backup", "requested"));
}

function overwrite(path: string, node: NodeName, difference: string, severity: Severity): Impact[number] {
  return { kind: "overwrite-file", path, node, difference, severity };
}
