/** Refuses a rollout that exceeds the limits of managed files, before their contents are read. */
import { lstat, readlink, stat } from "node:fs/promises";
import { fileLimitError } from "../../../core/cib/files/file-changes.js";
import { resolveLink } from "../../../core/cib/files/links.js";
import { type FileUpdate, findFile, type ManagedFile } from "../../../core/cib/files/managed-files.js";
import { sum } from "../../../core/model/collections.js";
import { invalidConfiguration } from "../../common/command-error.js";
import { isDescriptor } from "../../operations/configuration-text.js";
import { requireFileSize } from "./sources.js";

/**
 * The sizes that the managed files will have after a rollout. A size that only reading can tell counts as 0, so the
 * quota refuses nothing that the cluster would accept. Its methods throw CommandError if a limit is exceeded.
 */
export class FileQuota {
  private readonly bytesByPath: Map<string, number>;

  constructor(private readonly managed: readonly ManagedFile[]) {
    this.bytesByPath = new Map(managed.map(({ path, size }) => [path, size]));
  }

  /** Adds or replaces the paths, and the targets of the links among them. `sources` is the result of `assignSources`. */
  async reserve(paths: readonly string[], sources: readonly (readonly string[])[] = []): Promise<void> {
    for (const path of paths) this.bytesByPath.set(path, 0);
    this.check();
    for (const [index, path] of paths.entries()) {
      const own = sources[index] ?? [];
      if (own.length > 0) this.setSize(path, sum(await Promise.all(own.map(sourceSize))));
      else await this.reserveLocal(path, paths);
    }
    this.check();
  }

  /** Records the real sizes of contents that have been read, which may have come from pipes. */
  record(updates: readonly FileUpdate[]): void {
    for (const { path, data } of updates) if (data) this.bytesByPath.set(path, data.size);
    this.check();
  }

  private async reserveLocal(path: string, named: readonly string[]): Promise<void> {
    const link = await readlink(path).catch(() => undefined);
    const file = link === undefined ? path : resolveLink(path, link);
    if (file === undefined || (file !== path && named.includes(file))) return;
    const stats = await lstat(file).catch(() => undefined);
    // The cluster stores a template, and the node has its rendering.
    const isStoredAsIs = stats?.isFile() === true && !findFile(this.managed, file)?.template;
    this.setSize(file, isStoredAsIs ? stats.size : 0);
  }

  private setSize(path: string, bytes: number): void {
    requireFileSize(path, bytes);
    this.bytesByPath.set(path, bytes);
  }

  private check(): void {
    const error = fileLimitError([...this.bytesByPath.values()]);
    if (error) throw invalidConfiguration(error);
  }
}

async function sourceSize(source: string): Promise<number> {
  // A descriptor may be positioned anywhere in its file.
  const stats = isDescriptor(source) ? undefined : await stat(source).catch(() => undefined);
  return stats?.isFile() ? stats.size : 0;
}
