/** Says where the edits of a failed rollout are, and returns them to their files for another attempt. */

import { lstatSync } from "node:fs";
import { chmod, chown, lstat, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { linkTarget } from "../../../core/cib/files/links.js";
import { findFile, listPaths, type ManagedFile } from "../../../core/cib/files/managed-files.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { shellLine, shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { contentHash } from "../../../formats/managed-files/content.js";
import {
  type RejectedEdit,
  rejectedCopyPath,
  rejectedIndexPath,
  replacedDirectory,
} from "../../../formats/managed-files/rejected-edits.js";
import { commandFailed, usageError } from "../../common/command-error.js";
import { NODE_PATHS, readNodeConfig } from "../cluster/node-files.js";
import type { Invocation } from "../command.js";
import { readCanaryOptions } from "./canary.js";
import { managedFiles } from "./paths.js";
import { type Entry, readLocalEntry } from "./sources.js";

interface SavedEdit extends RejectedEdit {
  readonly copy: string;
}

function localStateDirectory(): string {
  return (unlessThrown(readNodeConfig) ?? NODE_PATHS).stateDir;
}

/** Returns the rejected edits that this node keeps, oldest first. Only root can see them. */
export async function listRejectedEdits(stateDir = localStateDirectory()): Promise<SavedEdit[]> {
  const text = await readFile(rejectedIndexPath(stateDir), "utf8").catch(() => "[]");
  const edits: RejectedEdit[] = unlessThrown(() => JSON.parse(text)) ?? [];
  // The administrator may have discarded an edit by deleting its copy.
  return edits
    .map((edit) => ({ ...edit, copy: rejectedCopyPath(stateDir, edit.path) }))
    .filter(
      ({ isOpen, pushed, copy }) => !isOpen && (pushed === "absent" || lstatSync(copy, { throwIfNoEntry: false })),
    );
}

/** Returns the lines that say where the edits are, and how to try them again. */
export function describeRejectedEdits(
  state: ClusterState,
  edits: readonly SavedEdit[],
  retry = retryCommand(state, edits),
): string[] {
  if (edits.length === 0) return [];
  const places = edits.map(({ path, copy, pushed }) => {
    if (pushed === "absent") return `your deletion of ${path} was undone on ${state.self}`;
    if (lstatSync(copy).isSymbolicLink()) return `your change of the link ${path} was undone on ${state.self}`;
    return `your edit of ${path} was moved to ${copy} on ${state.self}, so that no restart can load it`;
  });
  return [...places, `correct what is wrong, and try again with: ${retry}`];
}

/** Returns the line for a user who cannot list the rejected edits. */
export function describeHiddenEdits({ self }: ClusterState, paths: readonly string[]): string {
  const directory = rejectedCopyPath(localStateDirectory(), "");
  return `your edit of ${listPaths(paths)} was moved below ${directory} on ${self}; root can try it again with: crm file push --retry`;
}

/** Returns a clause for a user whose rejected edit may have been displaced. */
export function describeDisplaced(): string {
  return `if a later version has replaced your edit, it is below ${replacedDirectory(localStateDirectory(), "")}`;
}

function discardCommand(state: ClusterState, { path, copy }: SavedEdit): string {
  return findFile(managedFiles(state), path) ? `crm file restore ${shellQuote(path)}` : `rm ${shellQuote(copy)}`;
}

function retryCommand(state: ClusterState, edits: readonly SavedEdit[]): string {
  const paths = edits.map(({ path }) => path);
  return paths.every((path) => findFile(managedFiles(state), path))
    ? `crm file push ${shellLine(paths)} --retry`
    : `crm file add ${shellLine(paths)} --resource RSC --retry`;
}

/**
 * Runs `command` with the rejected edits back in their files, if the options ask for that. Afterwards it takes out those
 * that no rollout has taken. It warns of the edits that stay where they are, because the user may expect them in the files.
 */
export async function withRetriedEdits(
  call: Invocation,
  state: ClusterState,
  command: () => Promise<number>,
  stateDir = localStateDirectory(),
): Promise<number> {
  const { session } = call;
  const concerned = await findConcerned(call, stateDir);
  const edits = selectRetried(call, state, concerned);
  const omitted = concerned.filter((each) => !edits.includes(each) && !each.isEditedAgain);
  for (const line of describeRejectedEdits(state, omitted)) session.warn(line);
  if (omitted.length > 0)
    session.warn(`to discard that instead, run: ${omitted.map((each) => discardCommand(state, each)).join(" && ")}`);
  for (const { path } of concerned.filter(({ isEditedAgain, pushed }) => isEditedAgain && pushed !== "absent"))
    session.info(
      `the rejected edit of ${path} makes way for the new one, and moves to ${replacedDirectory(stateDir, path)}`,
    );
  if (edits.length === 0) return command();
  if (session.options.dryRun) throw usageError("a dry run cannot put a rejected edit back: omit --dry-run");
  const swaps: { readonly edit: Original; readonly standIn: Original }[] = [];
  for (const { path, copy } of edits)
    swaps.push({ edit: await readOriginal(copy, path), standIn: await readOriginal(path, path) });
  const attempt = async () => {
    try {
      for (const { edit } of swaps) await put(edit);
      session.info(`trying the rejected edit of ${listPaths(edits.map(({ path }) => path))} again`);
      return await command();
    } finally {
      const { files } = (await session.liveState().catch(() => state)).revision;
      for (const { edit, standIn } of swaps) {
        const versionIn = (list: readonly ManagedFile[] = []) => findFile(list, edit.path)?.rollout;
        const isTaken =
          versionIn(files?.rollout?.files) || versionIn(files?.current) !== versionIn(managedFiles(state));
        if (!isTaken && identify(await readLocalEntry(edit.path)) === identify(edit)) await put(standIn);
      }
    }
  };
  return session.interruption.ignoringHangup(() => session.interruption.catching(attempt));
}

type ConcernedEdit = SavedEdit & { readonly isEditedAgain: boolean };

/** Returns the rejected edits of the files that the command reads. */
async function findConcerned({ args, options }: Invocation, stateDir: string): Promise<ConcernedEdit[]> {
  if (options.retry === true && options.from !== undefined) throw usageError("--retry and --from exclude each other");
  const all = options.from === undefined ? await listRejectedEdits(stateDir) : [];
  if (all.length === 0) return [];
  const paths = args.map((name) => resolve(name));
  // An editor that opens a link changes its target.
  for (const path of [...paths]) {
    const copy = all.find((each) => each.path === path)?.copy ?? path;
    paths.push(linkTarget({ path, ...(await readLocalEntry(copy)) }) ?? path);
  }
  const concerned: ConcernedEdit[] = [];
  for (const edit of all.filter(({ path }) => paths.length === 0 || paths.includes(path)))
    concerned.push({ ...edit, isEditedAgain: identify(await readLocalEntry(edit.path)) !== edit.standIn });
  return concerned;
}

/** `--accept-loss` repeats the last attempt by itself, if it answers that attempt and nothing has been edited since. */
function selectRetried(call: Invocation, state: ClusterState, concerned: readonly ConcernedEdit[]): ConcernedEdit[] {
  const last = concerned.at(-1)?.rollout;
  const edits = concerned.filter(({ rollout }) => call.args.length > 0 || rollout === last);
  const conflict = edits.find(({ isEditedAgain }) => isEditedAgain);
  if (call.options.retry !== true) {
    const { acceptedLosses = [] } = readCanaryOptions(call);
    const losses = state.revision.files?.results.findLast(({ id }) => id === last)?.report?.losses ?? [];
    return !conflict && losses.some(({ name }) => name && acceptedLosses.includes(name)) ? edits : [];
  }
  if (conflict)
    throw commandFailed(
      `${conflict.path} has been edited again: to push it as it is, omit --retry; the rejected edit is in ${conflict.copy}`,
    );
  if (edits.length === 0)
    throw commandFailed(
      `${state.self} has no rejected edit to retry: run the command as root on the node where you made it; ${describeDisplaced()}`,
    );
  return edits;
}

function identify({ content, special }: Entry): string {
  return special?.kind === "deleted" ? "absent" : contentHash(content);
}

interface Original extends Entry {
  readonly path: string;
  readonly owner: { readonly uid: number; readonly gid: number; readonly mode: number } | undefined;
}

/** Returns what is at `source`, for a later `put` at `path`. */
async function readOriginal(source: string, path: string): Promise<Original> {
  return { ...(await readLocalEntry(source)), path, owner: await lstat(source).catch(() => undefined) };
}

/** Writes into a regular file as an editor does, so that it keeps its owner, mode and label. */
async function put({ path, content, special, owner }: Original): Promise<void> {
  const isRegular = (await lstat(path).catch(() => undefined))?.isFile();
  if (isRegular && !special) return writeFile(path, content);
  await rm(path, { force: true });
  if (special?.kind === "link") return symlink(special.target, path);
  if (special || !owner) return;
  await writeFile(path, content, { flag: "wx", mode: 0o600 });
  await chown(path, owner.uid, owner.gid);
  await chmod(path, owner.mode & 0o777);
}
