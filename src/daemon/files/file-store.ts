/**
 * What a node remembers about its managed files, in a directory that only root can read:
 *
 *   - `record.json`: the core's record.
 *   - `originals/`: the file that was at each path before it became managed.
 *   - `replaced/PATH/TIME`: the latest contents that a rollout has overwritten and that the cluster did not know.
 */
import { mkdir, readdir, readFile, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Values } from "../../core/cib/configuration.js";
import { contentHash } from "../../formats/managed-files/content.js";
import { replaceFile } from "../store/durable-file.js";
import { createDirectories, type LocalFile } from "./install.js";

const KEPT_REPLACED_COPIES = 5;

export class FileStore {
  constructor(private readonly directory: string) {}

  /** Empty if it is missing or damaged. */
  async readRecord(): Promise<Values> {
    const record: unknown = await this.readJson(join(this.directory, "record.json")).catch(() => undefined);
    const entries = Object.entries(record ?? {});
    return entries.every(([, value]) => typeof value === "string") ? Object.fromEntries(entries) : {};
  }

  writeRecord(record: Values): Promise<void> {
    return this.write(join(this.directory, "record.json"), JSON.stringify(record));
  }

  /** `file` is undefined if there is none at `path`. */
  saveOriginal(path: string, file: LocalFile | undefined): Promise<void> {
    const saved = file ? { ...file, content: file.content.toString("base64") } : null;
    return this.write(this.originalPath(path), JSON.stringify(saved));
  }

  async readOriginal(path: string): Promise<LocalFile | "absent" | "not-saved"> {
    const saved = await this.readJson(this.originalPath(path));
    if (saved === undefined) return "not-saved";
    return saved === null ? "absent" : { ...saved, content: Buffer.from(saved.content, "base64") };
  }

  /** Returns the path of the copy. */
  async keepReplaced({ path, content }: LocalFile): Promise<string> {
    const directory = join(this.directory, "replaced", path);
    const copy = join(directory, new Date().toISOString());
    await this.write(copy, content);
    for (const name of (await readdir(directory)).sort().slice(0, -KEPT_REPLACED_COPIES))
      await rm(join(directory, name), { recursive: true });
    return copy;
  }

  private originalPath(path: string): string {
    return join(this.directory, "originals", `${contentHash(Buffer.from(path))}.json`);
  }

  private async write(path: string, content: string | Buffer): Promise<void> {
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    await createDirectories(this.directory, dirname(path));
    await replaceFile(path, content);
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
