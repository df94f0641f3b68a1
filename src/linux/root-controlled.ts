/** Decides whether only root can change what a path refers to (path_resolution(7)). */
import { lstatSync, readlinkSync, type Stats, statSync } from "node:fs";
import { join } from "node:path";
import { isRoot } from "./programs.js";

const WRITABLE_BY_OTHERS = 0o022;
const STICKY = 0o1000;
const MAX_LINKS = 40;

/**
 * Returns the first directory, link or file on the way to `path` that another user owns or can write, or undefined if
 * there is none. A missing entry is safe if no other user can create it. Throws the file system's other errors.
 *
 * The group's write permission always counts, because it also stands for the entries of an access control list.
 */
export function findUntrustedComponent(path: string): string | undefined {
  const names = (path.startsWith("/") ? path : `${process.cwd()}/${path}`).split("/");
  let current = "/";
  for (let links = 0, name = names.shift(); name !== undefined; name = names.shift()) {
    const entry = join(current, name);
    const stats = lstatSync(entry, { throwIfNoEntry: false });
    if (!stats) break;
    if (!isOwnedByRoot(stats)) return entry;
    if (stats.isSymbolicLink()) {
      if (++links > MAX_LINKS) return entry;
      const target = readlinkSync(entry);
      names.unshift(...target.split("/"));
      if (target.startsWith("/")) current = "/";
      continue;
    }
    // Others can add entries to a sticky directory such as /tmp, but cannot replace root's.
    if (isWritable(stats) && !(stats.isDirectory() && stats.mode & STICKY)) return entry;
    if (!stats.isDirectory()) return undefined;
    current = entry;
  }
  return isWritable(statSync(current)) ? current : undefined;
}

/** In a user namespace, the owner of / is not uid 0. */
function isOwnedByRoot({ uid }: Stats): boolean {
  return isRoot(uid) || uid === statSync("/").uid;
}

function isWritable({ mode }: Stats): boolean {
  return (mode & WRITABLE_BY_OTHERS) !== 0;
}
