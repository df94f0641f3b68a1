/**
 * Decides whether root may write a managed file at a path on this machine.
 *
 * The directories are examined from the root downwards, and each must be one that only root can change. No other user
 * can then replace a component with a symbolic link, so the result stays true until the file has been written.
 */

import type { Stats } from "node:fs";
import { lstat, realpath } from "node:fs/promises";
import { dirname, join, normalize } from "node:path";
import { ignoreCodes } from "../../linux/errors.js";

const KERNEL_DIRECTORIES = ["/proc", "/sys", "/dev"];
const WRITABLE_BY_OTHERS = 0o022;
const STICKY = 0o1000;

export interface Destination {
  /** The deepest directory of the path that exists. */
  readonly existingDirectory: string;
  /** Absent if the file does not exist. */
  readonly stats?: Stats;
}

/** `reserved` are Quorate's own files and directories. Rejects with a message for the user if `path` is unsafe. */
export async function checkDestination(path: string, reserved: readonly string[]): Promise<Destination> {
  if (!path.startsWith("/") || path.endsWith("/") || normalize(path) !== path)
    throw new Error(`${path} is not the absolute, normalized path of a file`);
  await refuseReserved(path, reserved);
  // In a user namespace, the owner of / is not uid 0.
  const trustedUsers = [0, process.geteuid?.(), (await lstat("/")).uid];
  let directory = "/";
  let directoryStats = await lstat(directory);
  for (const name of path.slice(1).split("/")) {
    const entry = join(directory, name);
    const stats = await lstat(entry).catch(ignoreCodes("ENOENT"));
    // Other users can add entries to a sticky directory such as /tmp, but cannot replace a subdirectory of root's.
    const isProtectedEntry = entry !== path && stats !== undefined && (directoryStats.mode & STICKY) !== 0;
    const isWritable = (directoryStats.mode & WRITABLE_BY_OTHERS) !== 0 && !isProtectedEntry;
    if (isWritable || !trustedUsers.includes(directoryStats.uid)) throw unsafeDirectory(path, directory);
    if (!stats) return { existingDirectory: directory };
    if (stats.isSymbolicLink())
      throw new Error(`${entry} is a symbolic link: manage the real path, or replace the link with a copy`);
    if (entry === path && stats.isFile()) return { existingDirectory: directory, stats };
    if (!stats.isDirectory() && entry !== path) throw new Error(`cannot write ${path}: ${entry} is not a directory`);
    [directory, directoryStats] = [entry, stats];
  }
  throw new Error(`${path} is not a regular file`);
}

async function refuseReserved(path: string, reserved: readonly string[]): Promise<void> {
  const contains = (directory: string) => `${path}/`.startsWith(join(directory, "/"));
  if (KERNEL_DIRECTORIES.some(contains)) throw new Error(`${path} belongs to the kernel and cannot be managed`);
  const resolved = await Promise.all(reserved.map((each) => realpath(each).catch(() => each)));
  if ([...reserved, ...resolved].some(contains)) throw new Error(`${path} belongs to Quorate and cannot be managed`);
}

function unsafeDirectory(path: string, directory: string): Error {
  const remedy = `chown root ${directory} && chmod go-w ${directory}`;
  const choice = directory === dirname(path) ? "another directory" : "another path";
  return new Error(`users other than root can write to ${directory}: choose ${choice}, or run: ${remedy}`);
}
