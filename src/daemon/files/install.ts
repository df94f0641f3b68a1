/**
 * Installs managed files so that a reader, a full disk or a power cut sees each file either old or new.
 *
 * All files are written and synced before the first one is renamed. They wait in a hidden subdirectory, because a
 * server that loads a whole directory, such as HAProxy's `crt`, would otherwise read a half-written file.
 *
 * A rename would replace a file's SELinux label, and a confined server might then be unable to read it. So the staged
 * file gets the label of the one that it replaces. A new file inherits that of its directory through the subdirectory.
 */

import { mkdir, open, rename, rm, symlink } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { SpecialFile } from "../../core/cib/files/managed-files.js";
import { errorSummary } from "../../core/model/invariant.js";
import { removeAcl, writeAcl } from "../../linux/file-acl.js";
import { readLabel, writeLabel } from "../../linux/file-label.js";
import { syncDirectory } from "../store/durable-file.js";
import { Batch, mapInGroups, writeTogether } from "./batch.js";
import { Destinations } from "./destination.js";

const STAGING_DIRECTORY = ".quorate-new";

export interface LocalFile {
  readonly path: string;
  readonly content: Buffer;
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
  /** The ACL of a file that was read on this node, and is to be put back. The cluster's versions have none. */
  readonly acl?: string;
  readonly special?: SpecialFile;
  /** The SELinux label that the file had on this node. It applies only if nothing is at the path any more. */
  readonly label?: string;
}

/**
 * Writes the files to their destinations. Calls must not overlap. Rejects with a message for the user; unless a rename
 * failed, no file has then changed. `beforeChange` is called just before each path changes, and may reject too.
 */
export async function installFiles(
  files: readonly LocalFile[],
  reserved: readonly string[],
  beforeChange?: (path: string) => Promise<void>,
): Promise<void> {
  const destinations = new Destinations(reserved);
  const found = await mapInGroups(files, ({ path }) => destinations.check(path));
  const deleted = files.filter(({ special }, index) => found[index]?.stats && special?.kind === "deleted");
  // A link comes after its target, because a server refuses to start with a dangling one.
  const written = [
    ...files.filter(({ special }) => !special),
    ...files.filter(({ special }) => special?.kind === "link"),
  ];
  const directories = [...new Set([...written, ...deleted].map(({ path }) => dirname(path)))];
  const removeStaged = () => Promise.all(directories.map(removeLeftovers));
  const change = async (path: string, action: () => Promise<void>) => {
    await beforeChange?.(path);
    await writing(path, action);
  };
  await removeStaged();
  try {
    await writeTogether(written, (file, batch) => writing(file.path, () => stage(file, destinations, batch)));
    for (const { path } of written) await change(path, () => rename(stagedPath(path), path));
    for (const { path } of deleted) await change(path, () => rm(path, { force: true }));
  } finally {
    await removeStaged();
  }
  await mapInGroups(directories, (directory) => writing(directory, () => syncDirectory(directory)));
}

/** Removes what an interrupted installation has left in a directory that has passed `Destinations.check`. */
export async function removeLeftovers(directory: string): Promise<void> {
  // On a read-only file system the installation reports the error, with the name of the file.
  await rm(join(directory, STAGING_DIRECTORY), { recursive: true, force: true }).catch(() => undefined);
}

/** Creates `path`, which must not exist. It is unreadable for others until it has its final owner. */
export async function createFile(
  path: string,
  { content, uid, gid, mode, acl, special }: LocalFile,
  label?: string,
): Promise<void> {
  if (special?.kind === "link") {
    await symlink(special.target, path);
    return applyLabel(path, label);
  }
  await using file = await open(path, "wx", 0o600);
  await applyLabel(path, label);
  await file.writeFile(content);
  await file.chown(uid, gid);
  // The mode would activate the entries that the file has inherited from the default ACL of its directory.
  await removeAcl(path);
  await file.chmod(mode);
  // Without its ACL the file is only harder to read, which must not fail a rollback.
  if (acl !== undefined) await writeAcl(path, acl).catch(() => undefined);
  await file.sync();
}

/**
 * Gives a new file the label, if there is one. A confined daemon or a file system may refuse that, which is an error only
 * if the file would have another type. The other fields of a label do not decide whether a server may read the file.
 */
async function applyLabel(path: string, label: string | undefined): Promise<void> {
  if (label === undefined) return;
  try {
    await writeLabel(path, label);
  } catch (error) {
    const inherited = await readLabel(path);
    // With SELinux, every file has a label.
    if (inherited === undefined || typeOf(inherited) === typeOf(label)) return;
    throw new Error(`cannot keep its SELinux label: ${errorSummary(error)}; run restorecon on the file`);
  }
}

function typeOf(label: string): string | undefined {
  return label.split(/[:\0]/)[2];
}

/** Creates the directory of `path` so that only root can enter it, unless it exists. */
export async function createPrivateDirectory(path: string, reserved: readonly string[]): Promise<void> {
  const { existingDirectory } = await new Destinations(reserved).check(path);
  const directory = dirname(path);
  if (existingDirectory === directory) return;
  await writing(path, async () => {
    const batch = new Batch();
    await batch.createDirectories(existingDirectory, dirname(directory));
    await mkdir(directory, { mode: 0o700 });
    batch.noteChange(directory);
    await batch.sync();
  });
}

async function stage(file: LocalFile, destinations: Destinations, batch: Batch): Promise<void> {
  const { existingDirectory } = await destinations.check(file.path);
  await batch.createDirectories(existingDirectory, dirname(file.path));
  await mkdir(dirname(stagedPath(file.path)), { recursive: true, mode: 0o700 });
  await createFile(stagedPath(file.path), file, (await readLabel(file.path)) ?? file.label);
}

function stagedPath(path: string): string {
  return join(dirname(path), STAGING_DIRECTORY, basename(path));
}

async function writing(path: string, action: () => Promise<void>): Promise<void> {
  try {
    await action();
  } catch (error) {
    // Node.js appends the system call and the temporary path.
    throw new Error(`cannot write ${path}: ${errorSummary(error).replace(/^E[A-Z]+: ([^,]*),.*/, "$1")}`);
  }
}
