/**
 * Decides whether root may write a managed file at a path on this machine.
 *
 * Its directory must be a trusted path without symbolic links. The file itself may belong to anyone, or be a link:
 * it is replaced, and never followed.
 */

import type { Stats } from "node:fs";
import { lstat, realpath } from "node:fs/promises";
import { dirname, join, normalize } from "node:path";
import { describeUntrusted, examinePath, type KnownDirectories } from "../../agents/trusted-path.js";
import { ignoreCodes } from "../../linux/errors.js";

const KERNEL_DIRECTORIES = ["/proc", "/sys", "/dev"];

export interface Destination {
  /** The deepest directory of the path that exists. */
  readonly existingDirectory: string;
  /** Absent if the file does not exist. */
  readonly stats?: Stats;
}

/**
 * Checks the paths of one task, and examines each directory only once. No other user can change a directory that has
 * passed. Root can, so every task needs a new object.
 */
export class Destinations {
  private resolved: Promise<readonly string[]> | undefined;
  private readonly directories: KnownDirectories = new Map();

  /** `reserved` are Quorate's own files and directories. */
  constructor(private readonly reserved: readonly string[]) {}

  /**
   * Returns the deepest existing directory of `path`, and the file's metadata if it exists. Rejects with a message for the
   * user if `path` is unsafe.
   */
  async check(path: string): Promise<Destination> {
    if (!path.startsWith("/") || path.endsWith("/") || normalize(path) !== path)
      throw new Error(`${path} is not the absolute, normalized path of a file`);
    await this.refuseReserved(path);
    const existingDirectory = await this.findDirectory(path);
    const stats = await lstat(path).catch(ignoreCodes("ENOENT"));
    if (!stats) return { existingDirectory };
    if (!stats.isFile() && !stats.isSymbolicLink()) throw new Error(`${path} is not a regular file`);
    return { existingDirectory, stats };
  }

  private async findDirectory(path: string): Promise<string> {
    const { entries, untrusted } = await examinePath(dirname(path), undefined, this.directories);
    for (const entry of entries) {
      if (entry.stats.isSymbolicLink()) throw new Error(describeUnexpectedLink(entry.path));
      if (!entry.stats.isDirectory()) throw new Error(`cannot write ${path}: ${entry.path} is not a directory`);
    }
    if (untrusted) throw new Error(describeUntrusted(untrusted));
    return entries.at(-1)?.path ?? "/";
  }

  private async refuseReserved(path: string): Promise<void> {
    const contains = (directory: string) => `${path}/`.startsWith(join(directory, "/"));
    if (KERNEL_DIRECTORIES.some(contains)) throw new Error(`${path} belongs to the kernel and cannot be managed`);
    this.resolved ??= Promise.all(this.reserved.map((each) => realpath(each).catch(() => each))).then((resolved) => [
      ...new Set([...this.reserved, ...resolved]),
    ]);
    if ((await this.resolved).some(contains)) throw new Error(`${path} belongs to Quorate and cannot be managed`);
  }
}

export function describeUnexpectedLink(path: string): string {
  return `${path} is a symbolic link: manage the real path, or replace the link with a copy`;
}
