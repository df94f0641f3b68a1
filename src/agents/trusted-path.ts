/**
 * The rule for trusted paths: no other user can change what the path refers to (path_resolution(7)).
 *
 * The entries are examined from the root downwards. No other user can replace one that has passed, so the result stays
 * true until root changes something. `resource-agents/lib/safe-file` applies the same rule in a process of its own.
 */
import { lstatSync, readlinkSync, type Stats, statSync } from "node:fs";
import { lstat, readlink } from "node:fs/promises";
import { join } from "node:path";
import type { Name } from "../core/model/names.js";
import { type PublicText, publicText } from "../core/model/public-text.js";
import { shellQuote } from "../core/model/shell.js";
import { ignoreCodes } from "../linux/errors.js";
import { isRoot } from "../linux/programs.js";

/** The group's permission always counts, because it also stands for the entries of an access control list. */
export const WRITABLE_BY_OTHERS = 0o022;
export const MAX_LINKS = 40;
const STICKY = 0o1000;

/**
 * Returns whether the owner is root, the user of this process, or the owner of /, who is not uid 0 in a user namespace.
 */
export function hasTrustedOwner({ uid }: Stats): boolean {
  return isRoot(uid) || uid === statSync("/").uid;
}

/** Returns whether no other user can change the file or link, or add to the directory. */
export function isTrusted(stats: Stats): boolean {
  return hasTrustedOwner(stats) && (stats.isSymbolicLink() || (stats.mode & WRITABLE_BY_OTHERS) === 0);
}

/** Returns whether the entry is a directory such as /tmp, where others can add entries but cannot replace root's. */
export function isSharedDirectory(stats: Stats): boolean {
  return stats.isDirectory() && (stats.mode & STICKY) !== 0 && (stats.mode & WRITABLE_BY_OTHERS) !== 0;
}

/** Returns whether a trusted path may lead through the entry. */
export function isProtected(stats: Stats): boolean {
  return isTrusted(stats) || (hasTrustedOwner(stats) && isSharedDirectory(stats));
}

interface Entry {
  readonly path: Name;
  readonly stats: Stats;
  /** The content of a symbolic link. */
  readonly target: string | undefined;
}

interface ExaminedPath {
  /** The directories, links and file that have passed, in order. They end before a missing entry. */
  readonly entries: readonly Entry[];
  /** The first entry that another user can change, or the directory in which that user can create a missing one. */
  readonly untrusted?: Entry;
}

/** Returns whether the caller accepts a directory although other users can change it. */
export type Exemption = (entry: Entry) => boolean;

/** Yields each path to look up, and takes its entry, so that the caller decides whether the lookups block. */
function* walk(path: string, isExempt?: Exemption): Generator<string, ExaminedPath, Entry | undefined> {
  const names = (path.startsWith("/") ? path : `${process.cwd()}/${path}`).split("/");
  const entries: Entry[] = [];
  let directory: Entry | undefined;
  let links = 0;
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const entry: Entry | undefined = yield join(directory?.path ?? "/", name);
    if (!entry) break;
    if (!(isProtected(entry.stats) || isExempt?.(entry)) || links > MAX_LINKS) return { entries, untrusted: entry };
    entries.push(entry);
    if (entry.target !== undefined) {
      links++;
      names.unshift(...entry.target.split("/"));
      if (entry.target.startsWith("/")) directory = undefined;
    } else if (entry.stats.isDirectory()) directory = entry;
    else return { entries };
  }
  if (!directory || isTrusted(directory.stats) || isExempt?.(directory)) return { entries };
  return { entries, untrusted: directory };
}

/** By path, the directories that one pass over many files has looked up. A later pass needs a new map. */
export type KnownDirectories = Map<string, Entry>;

/** Rejects with the file system's errors, except for a missing entry. */
export async function examinePath(path: string, isExempt?: Exemption, known?: KnownDirectories): Promise<ExaminedPath> {
  const steps = walk(path, isExempt);
  let step = steps.next();
  while (!step.done) {
    const entry = known?.get(step.value) ?? (await lookUp(step.value));
    if (entry?.stats.isDirectory()) known?.set(entry.path, entry);
    step = steps.next(entry);
  }
  return step.value;
}

async function lookUp(path: string): Promise<Entry | undefined> {
  const stats = await lstat(path).catch(ignoreCodes("ENOENT"));
  return stats && { path, stats, target: stats.isSymbolicLink() ? await readlink(path) : undefined };
}

export function examinePathSync(path: string): ExaminedPath {
  const steps = walk(path);
  let step = steps.next();
  while (!step.done) {
    const stats = lstatSync(step.value, { throwIfNoEntry: false });
    const target = stats?.isSymbolicLink() ? readlinkSync(step.value) : undefined;
    step = steps.next(stats && { path: step.value, stats, target });
  }
  return step.value;
}

/** Returns the first entry on the path that another user can change, or undefined if there is none. */
export function findUntrustedComponent(path: string): string | undefined {
  return examinePathSync(path).untrusted?.path;
}

/** States the problem with an `untrusted` entry, and its cure. */
export function describeUntrusted({ path, stats }: Entry): PublicText {
  const problem = publicText`users other than root can write to ${path}`;
  if (isSharedDirectory(stats)) return publicText`${problem}: use a directory that is not shared with other users`;
  if (stats.isSymbolicLink())
    return publicText`${problem}: remove this symbolic link unless you know its target; to keep it, run: chown -h root ${shellQuote(path)}`;
  return publicText`${problem}: check its content, then run: chown root ${shellQuote(path)} && chmod go-w ${shellQuote(path)}`;
}

/** Rejects with `describeUntrusted`, or with the file system's error. */
export async function requireTrustedPath(path: string): Promise<void> {
  const { untrusted } = await examinePath(path);
  if (untrusted) throw new Error(describeUntrusted(untrusted));
}
