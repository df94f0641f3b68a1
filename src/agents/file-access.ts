/** Reads the permissions and ACLs that decide who can read a file. The functions reject with the file system's errors. */
import type { Stats } from "node:fs";
import { realpath, stat } from "node:fs/promises";
import { dirname } from "node:path";
import type { Access, PathAccess } from "../core/cib/files/access.js";
import { ignoreCodes } from "../linux/errors.js";

/** `path` must not be a symbolic link. */
export async function readAccess(path: string, { uid, gid, mode }: Stats): Promise<Access> {
  // Most commands never load the native module.
  const { parseAcl, readAcl } = await import("../linux/file-acl.js");
  const mask = (mode >> 3) & 7;
  let groupBits = mask;
  const entries: Access["entries"][number][] = [];
  for (const { kind, id, bits } of parseAcl((await readAcl(path)) ?? "")) {
    if (kind === "owning-group") groupBits = bits & mask;
    else entries.push({ kind, id, bits: bits & mask });
  }
  return { uid, gid, mode: (mode & 0o7707) | (groupBits << 3), entries };
}

/** Returns the permissions of a directory and of those above it, as far as they exist. */
export async function readDirectories(directory: string): Promise<Access[]> {
  const path = await realpath(directory).catch(ignoreCodes("ENOENT", "ENOTDIR"));
  if (path === undefined) return readDirectories(dirname(directory));
  const own = await readAccess(path, await stat(path));
  return path === "/" ? [own] : [...(await readDirectories(dirname(path))), own];
}

/** Returns the permissions along the real path of a regular file, or undefined if there is no such file. */
export async function readPathAccess(
  file: string,
  directoriesOf = readDirectories,
): Promise<Required<PathAccess> | undefined> {
  const path = await realpath(file).catch(ignoreCodes("ENOENT", "ENOTDIR"));
  const stats = path === undefined ? undefined : await stat(path);
  if (path === undefined || !stats?.isFile()) return undefined;
  return { directories: await directoriesOf(dirname(path)), file: await readAccess(path, stats) };
}
