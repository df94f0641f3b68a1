/**
 * A node's records of its managed files, in a directory that only root can read:
 *
 *   - `record.json`: the core's record.
 *   - `originals/`: the file that was at each path before it became managed.
 *   - `replaced/PATH/TIME-vVERSION`: the latest contents that the cluster did not know, and overwrote with VERSION.
 *
 * The copies can hold private keys, so they are kept only while their path is in the record, and those of a secret
 * file only until VERSION is committed.
 */

import { mkdir, readdir, readFile, rm, rmdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Values } from "../../core/cib/configuration.js";
import type { ManagedFile } from "../../core/cib/files/managed-files.js";
import { contentHash } from "../../formats/managed-files/content.js";
import { ignoreCodes } from "../../linux/errors.js";
import { type Batch, mapInGroups, writeTogether } from "./batch.js";
import type { LocalFile } from "./install.js";

const KEPT_REPLACED_COPIES = 5;

export class FileStore {
  constructor(private readonly directory: string) {}

  /** Returns the values in record.json, or none if it is missing or damaged. */
  async readRecord(): Promise<Values> {
    const record: unknown = await this.readJson(join(this.directory, "record.json")).catch(() => undefined);
    const entries = Object.entries(record ?? {});
    return entries.every(([, value]) => typeof value === "string") ? Object.fromEntries(entries) : {};
  }

  async writeRecord(record: Values): Promise<void> {
    await writeTogether([record], (each, batch) =>
      this.write(join(this.directory, "record.json"), JSON.stringify(each), batch),
    );
  }

  /** Saves the original file, so that it can be restored. `file` is undefined if there is none at `path`. */
  saveOriginal(path: string, file: LocalFile | undefined, batch: Batch): Promise<void> {
    const saved = file ? { ...file, content: file.content.toString("base64") } : null;
    return this.write(this.originalPath(path), JSON.stringify(saved), batch);
  }

  async readOriginal(path: string): Promise<LocalFile | "absent" | "not-saved"> {
    const saved = await this.readJson(this.originalPath(path));
    if (saved === undefined) return "not-saved";
    return saved === null ? "absent" : { ...saved, content: Buffer.from(saved.content, "base64") };
  }

  /** Returns the path of the copy. */
  async keepReplaced({ path, content }: LocalFile, version: number, batch: Batch): Promise<string> {
    const directory = join(this.directory, "replaced", path);
    const copy = join(directory, `${new Date().toISOString()}-v${version}`);
    await this.write(copy, content, batch);
    for (const name of (await readdir(directory)).sort().slice(0, -KEPT_REPLACED_COPIES))
      await rm(join(directory, name), { recursive: true });
    return copy;
  }

  /** Deletes the copies of all paths except these, and the temporary files of interrupted writes next to them. */
  async keepOnly(paths: readonly string[]): Promise<void> {
    const originals = new Set(paths.map((path) => this.originalPath(path)));
    const directories = new Set(paths.map((path) => join(this.directory, "replaced", path)));
    await prune(join(this.directory, "originals"), (file) => originals.has(file));
    await prune(join(this.directory, "replaced"), (file) => directories.has(dirname(file)));
  }

  /** Deletes the originals of these committed files, and the replaced copies of those that are secret. */
  async eraseSuperseded(files: readonly ManagedFile[]): Promise<void> {
    const list = (directory: string) =>
      readdir(directory).then(
        (names) => names.map((name) => join(directory, name)),
        (): string[] => [],
      );
    const originals = new Set(await list(join(this.directory, "originals")));
    await mapInGroups(files, async ({ path, secret, version }) => {
      const copies = secret ? await list(join(this.directory, "replaced", path)) : [];
      const superseded = copies.filter((copy) => Number(/-v(\d+)(\.new)?$/.exec(copy)?.[1] ?? 0) <= version);
      if (originals.has(this.originalPath(path))) superseded.push(this.originalPath(path));
      for (const copy of superseded) await rm(copy, { force: true });
    });
  }

  private originalPath(path: string): string {
    return join(this.directory, "originals", `${contentHash(Buffer.from(path))}.json`);
  }

  private async write(path: string, content: string | Buffer, batch: Batch): Promise<void> {
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    await batch.createDirectories(this.directory, dirname(path));
    await batch.replaceFile(path, content);
  }

  private async readJson(path: string) {
    try {
      return JSON.parse(await readFile(path, "utf8"));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
      // The parser's message would quote the file.
      throw error instanceof SyntaxError ? new Error(`${path} is damaged`) : error;
    }
  }
}

/** Deletes the files below `directory` that are not kept, and the directories that are then empty. */
async function prune(directory: string, isKept: (file: string) => boolean): Promise<void> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(ignoreCodes("ENOENT"));
  for (const entry of entries ?? []) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) {
      await prune(path, isKept);
      if ((await readdir(path)).length === 0) await rmdir(path);
    } else if (!isKept(path)) await rm(path);
  }
}
