/** File operations that are safe against power failure. */
import { open, readFile, rename, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { StateDirectoryError } from "./state-owner.js";

/**
 * Replaces a file atomically: writes and syncs a temporary file, renames it, and syncs the directory. Without `mode`,
 * only the owner may read the file.
 */
export async function replaceFile(path: string, content: string | Buffer, mode?: number): Promise<void> {
  await replaceUnsynced(path, content, mode);
  await syncDirectory(dirname(path));
}

/** Does the same as `replaceFile`, but leaves the sync of the directory to the caller. */
export async function replaceUnsynced(path: string, content: string | Buffer, mode?: number): Promise<void> {
  const temporary = join(dirname(path), `.${basename(path)}.new`);
  try {
    await using file = await open(temporary, "w", 0o600);
    await file.writeFile(content);
    if (mode !== undefined) await file.chmod(mode);
    await file.sync();
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

/** Overwrites existing bytes in place, which needs no free disk space. */
export async function overwrite(path: string, content: string, position: number): Promise<void> {
  await using file = await open(path, "r+");
  await file.write(content, position);
  await file.datasync();
}

/** Flushes a directory to disk. A new or renamed file survives a power failure only if its directory is synced too. */
export async function syncDirectory(path: string): Promise<void> {
  await using directory = await open(path);
  await directory.sync();
}

/**
 * Reads a state file. `content` is absent if the file does not exist. A directory in its place is renamed and reported
 * as `damage`. Throws StateDirectoryError if the file exists but is unreadable, because its content may matter.
 */
export async function readStateFile(path: string): Promise<{ readonly content?: Buffer; readonly damage?: string }> {
  try {
    return { content: await readFile(path) };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return {};
    if (code !== "EISDIR") {
      const hint = "fix its permissions, or move it away so that the node fetches the data from its peers";
      throw new StateDirectoryError(`cannot read ${path} (${message}): ${hint}`);
    }
    const corruptPath = `${path}.${Date.now()}.corrupt`;
    await rename(path, corruptPath);
    return { damage: `${path} was a directory and has been renamed to ${corruptPath}` };
  }
}
