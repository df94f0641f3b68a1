/** The commands of `crm file` that change something. */

import { resolve } from "node:path";
import { linkTarget } from "../../../core/cib/files/links.js";
import {
  type FileUpdate,
  findFile,
  listPaths,
  type ManagedFile,
  type Renewal,
  resourcesOf,
} from "../../../core/cib/files/managed-files.js";
import { shellLine } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { findMaintainer } from "../../../formats/managed-files/maintainers.js";
import { fileProblems } from "../../../status/resources/files.js";
import { commandFailed, noSuchObject, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { warnOfUntrustedInput } from "../../operations/configuration-text.js";
import type { Invocation } from "../command.js";
import { readCanaryOptions } from "./canary.js";
import { confirmDeletions } from "./deletions.js";
import { describeNothingManaged } from "./inputs.js";
import { clusterState, managedFiles, requireFile, selectFiles, withLinkTargets } from "./paths.js";
import { warnOfRollbackSettings } from "./permissions.js";
import { type Proposal, proposeProxyFiles, proposePush, warnOfNewFiles } from "./proposal.js";
import { FileQuota } from "./quota.js";
import {
  describeDisplaced,
  describeHiddenEdits,
  describeRejectedEdits,
  listRejectedEdits,
  withRetriedEdits,
} from "./rejected-edits.js";
import { recordRefusal, renewalOf } from "./renewals.js";
import { rollOut } from "./rollout.js";
import { assignSources } from "./sources.js";
import { findEdit, registration } from "./updates.js";

export async function addFiles(call: Invocation): Promise<number> {
  const state = await clusterState(call.session);
  return withRetriedEdits(call, state, () => addPresentFiles(call, state));
}

async function addPresentFiles(call: Invocation, state: ClusterState): Promise<number> {
  const { args, options, session } = call;
  if (args.length === 0) {
    const proposal = await proposeProxyFiles(call, state);
    if (proposal.updates.length > 0) return rollOutEdits(call, state, proposal);
    const text = "nothing to add: there are no new or changed files to manage";
    return endWithoutRollout(call, state, managedFiles(state), text);
  }
  const paths = args.map((name) => resolve(name));
  const updates: FileUpdate[] = [];
  const quota = new FileQuota(managedFiles(state));
  for (const [index, sources] of (await chooseSources(call, paths, quota)).entries()) {
    const update = await registration(session, state, paths[index] ?? "", sources, options);
    quota.record([update]);
    updates.push(update);
  }
  const all = await addLinkTargets(call, state, updates);
  return options.from === undefined
    ? rollOutEdits(call, state, { updates: all, confirmation: undefined })
    : rollOut(call, all);
}

/**
 * Returns the sources of each path, and warns if another user can change one: a proxy's configuration can run code as root.
 * That is no reason to refuse, because the account that renews certificates often owns them. Throws CommandError if the
 * files exceed the quota.
 */
async function chooseSources(
  { options, session }: Invocation,
  paths: readonly string[],
  quota: FileQuota,
): Promise<(readonly string[])[]> {
  const sources = assignSources(paths, options.from);
  await quota.reserve(paths, sources);
  await warnOfUntrustedInput(session, sources.flat());
  return sources;
}

/** Returns the updates, and those that give the other nodes the targets of their links as they are on this node. */
async function addLinkTargets(
  { options, session }: Invocation,
  state: ClusterState,
  named: readonly FileUpdate[],
): Promise<FileUpdate[]> {
  const updates = [...named];
  for (const { path, data, settings } of named) {
    const target = linkTarget({ path, ...data });
    if (target === undefined || updates.some((each) => each.path === target)) continue;
    const managed = findFile(managedFiles(state), target);
    if (managed) {
      updates.push(...(await findEdit(session, state, managed)));
      continue;
    }
    const maintainer = findMaintainer(target);
    if (maintainer)
      throw usageError(
        `${path} is a symbolic link to ${target} (${maintainer.reason}), but a link must point to a managed file: replace the link with a copy, or name its target too`,
      );
    session.info(`${path} is a symbolic link, so its target ${target} becomes managed too`);
    updates.push(
      await registration(session, state, target, [], { ...options, resource: [...(settings?.resources ?? [])] }),
    );
  }
  return updates;
}

export async function pushFiles(call: Invocation): Promise<number> {
  const { args, options, session } = call;
  const state = await clusterState(session);
  if (args.length === 0 && options.from !== undefined) throw usageError("--from needs the path of a managed file");
  const named = selectFiles(state, args);
  if (named.length === 0) {
    for (const line of describeRejectedEdits(state, await listRejectedEdits())) session.warn(line);
    throw noSuchObject(describeNothingManaged(state));
  }
  const files = options.from === undefined ? withLinkTargets(state, named) : named;
  try {
    return await withRetriedEdits(call, state, () => pushSelected(call, state, files));
  } catch (error) {
    // Without paths, the certificates may have nothing to do with the error.
    const renewal = args.length > 0 && renewalOf(call, files, state.self);
    if (renewal) await recordRefusal(session, renewal, error);
    throw error;
  }
}

async function pushSelected(call: Invocation, state: ClusterState, files: readonly ManagedFile[]): Promise<number> {
  const { args, options, session } = call;
  const quota = new FileQuota(managedFiles(state));
  const paths = files.map(({ path }) => path);
  const sources = await chooseSources(call, paths, quota);
  const unsettled = fileProblems(state, Date.now()).flatMap(({ kind, path }) =>
    (kind === "outdated" && args.length > 0) || (kind === "refused-renewal" && options.from !== undefined) ? path : [],
  );
  const edits: FileUpdate[] = [];
  for (const [index, file] of files.entries()) {
    // The same content is sent again if a node is outdated, because the cluster may have lost it, and to end a warning.
    const found = await findEdit(session, state, file, sources[index], unsettled.includes(file.path));
    quota.record(found);
    edits.push(...found.map((edit) => ({ ...edit, ...(options.keepPrevious === true && { keepPrevious: true }) })));
  }
  if (args.length > 0 && options.from === undefined) await warnOfNewFiles(session, state, resourcesOf(files));
  const proposal =
    args.length > 0
      ? { updates: edits, confirmation: await confirmDeletions(session, state, edits) }
      : await proposePush(session, state, edits);
  if (proposal.updates.length === 0)
    return endWithoutRollout(call, state, files, "nothing to push: the cluster already has this content");
  if (options.from !== undefined) return rollOut(call, edits, undefined, renewalOf(call, files, state.self));
  const editedPaths = new Set(edits.flatMap(({ path, data }) => (data?.special ? [] : path)));
  const edited = files.filter(({ path }) => editedPaths.has(path));
  return rollOutEdits(call, state, proposal, renewalOf(call, edited, state.self));
}

/**
 * Reports that there is nothing to roll out. That is an error if the options repeat a rollout that has failed, because its
 * edit has left the file.
 */
function endWithoutRollout(call: Invocation, state: ClusterState, files: readonly ManagedFile[], text: string): number {
  const { options, session } = call;
  const results =
    state.revision.files?.results.filter(({ paths }) => paths.some((path) => findFile(files, path))) ?? [];
  const { acceptedLosses = [], skipsCanary } = readCanaryOptions(call);
  // Another push may have come between the failure and its repetition.
  const lastWithLoss = results.findLast(({ report }) =>
    report?.losses.some(({ name = "" }) => acceptedLosses.includes(name)),
  );
  const hasFailed = [results.at(-1), lastWithLoss].some((each) => each && each.outcome !== "committed");
  if (options.from === undefined && (acceptedLosses.length > 0 || skipsCanary) && hasFailed)
    throw commandFailed(
      `${text}; to repeat the rollout that has failed, add --retry on the node where you made its edit; ${describeDisplaced()}`,
    );
  if (options.from === undefined && acceptedLosses.length > 0)
    session.warn(`--accept-loss has no effect, because no file has an edit; ${describeDisplaced()}`);
  session.info(text);
  return ExitCode.ok;
}

/** Rolls out files from their own paths on this node, and says where the edits are after a failure. */
async function rollOutEdits(
  call: Invocation,
  state: ClusterState,
  { updates, confirmation }: Proposal,
  renewal?: Renewal,
): Promise<number> {
  const { session } = call;
  const exitCode = await rollOut(call, updates, confirmation, renewal);
  if (exitCode === ExitCode.ok) return exitCode;
  const rejected = (await listRejectedEdits()).filter(({ path }) => updates.some((each) => each.path === path));
  const others = updates.map(({ path }) => path).filter((path) => !rejected.some((each) => each.path === path));
  const added = others.filter((path) => !findFile(managedFiles(state), path));
  if (added.length > 0) session.info(`not managed, and still in place on ${state.self}: ${listPaths(added, " ")}`);
  for (const line of describeRejectedEdits(state, rejected, retryOf(call, state, updates))) session.info(line);
  const inPlace: string[] = [];
  for (const path of others) {
    const managed = findFile(managedFiles(state), path);
    if (managed && (await findEdit(session, state, managed).catch(() => [])).length > 0) inPlace.push(path);
  }
  const hidden = others.filter((path) => !inPlace.includes(path) && !added.includes(path));
  if (hidden.length > 0 && process.geteuid?.() !== 0) session.info(describeHiddenEdits(state, hidden));
  if (inPlace.length > 0)
    session.warn(
      `your edit is still on ${state.self}: correct it and push again, or run: crm file restore ${shellLine(inPlace)}`,
    );
  return exitCode;
}

/** Returns the command that repeats a rollout. A push that has offered new files is repeated as `crm file add`. */
function retryOf({ line, options }: Invocation, state: ClusterState, updates: readonly FileUpdate[]): string {
  const added = updates.filter(({ path }) => !findFile(managedFiles(state), path));
  const resources = [...new Set(added.flatMap(({ settings }) => settings?.resources ?? []))];
  if (resources.length === 0 || options.resource !== undefined)
    return options.retry === true ? line : `${line} --retry`;
  return `crm file add ${shellLine(resources.flatMap((id) => ["--resource", id]))} --retry`;
}

/** Rolls out a version that the cluster already has. */
export async function rollOutStored(call: Invocation, version: Pick<FileUpdate, "previous">): Promise<number> {
  const state = await clusterState(call.session);
  const files = selectFiles(state, call.args);
  if (version.previous) warnOfRollbackSettings(call.session, state, files);
  const updates = files.map(({ path }) => ({ path, ...version }));
  return rollOut(call, updates);
}

export async function removeFiles({ args, line, session }: Invocation): Promise<void> {
  const state = await clusterState(session);
  const paths = args.map((name) => requireFile(state, name).path);
  await session.request({ kind: "unregister-files", paths, comment: session.options.comment ?? line });
  const deleted = paths.filter((path) => requireFile(state, path).special?.kind === "deleted");
  const kept = paths.filter((path) => !deleted.includes(path));
  if (deleted.length > 0) session.info(`no longer managed: ${listPaths(deleted, " ")}`);
  if (kept.length > 0) session.info(`no longer managed, but still on the nodes: ${listPaths(kept, " ")}`);
}
