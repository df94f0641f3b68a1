/**
 * The contents of managed files, in a directory that only root can read. `HASH` is a complete content, and `HASH.part`
 * one that is being received. A content is checked against its hash before it is renamed, and whenever it is loaded.
 */

import { constants } from "node:fs";
import { mkdir, open, readdir, readFile, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isContentHash } from "../../core/cib/files/file-changes.js";
import { errorSummary } from "../../core/model/invariant.js";
import { CHUNK_BYTES, type Chunk, type ChunkRef, isLastChunk } from "../../core/protocol/content-chunks.js";
import type { FileTaskResult } from "../../core/protocol/file-tasks.js";
import { contentHash } from "../../formats/managed-files/content.js";
import { ignoreCodes } from "../../linux/errors.js";
import { replaceFile, syncDirectory } from "../store/durable-file.js";
import { FileHashes } from "./file-hashes.js";

const PARTIAL = ".part";

/** Only `load` may overlap another call. */
export class ContentStore {
  private readonly hashes = new FileHashes();
  private isDirectorySynced = false;

  constructor(
    private readonly directory: string,
    private readonly warn: (message: string) => void,
  ) {}

  /** Returns the content with this hash, or undefined if it is missing or damaged. */
  async load(hash: string): Promise<Buffer | undefined> {
    const content = await readFile(this.pathOf(hash)).catch(() => undefined);
    if (content && contentHash(content) === hash) return content;
    this.hashes.forget(this.pathOf(hash));
    return undefined;
  }

  async readChunks(wanted: readonly ChunkRef[]): Promise<Chunk[]> {
    const chunks: Chunk[] = [];
    for (const { hash, size, offset } of wanted) {
      if (!(await this.has(hash))) continue;
      await using file = await open(this.pathOf(hash));
      const length = Math.max(0, Math.min(CHUNK_BYTES, size - offset));
      const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, offset);
      chunks.push({ hash, size, offset, data: buffer.toString("base64", 0, bytesRead) });
    }
    return chunks;
  }

  async storeChunks(chunks: readonly Chunk[]): Promise<FileTaskResult> {
    await this.createDirectory();
    const results = await Promise.allSettled(chunks.map((chunk) => this.storeChunk(chunk)));
    const stored = chunks.filter((_, index) => results[index]?.status === "fulfilled" && results[index].value);
    if (stored.length > 0) await syncDirectory(this.directory);
    const failure = results.find((result) => result.status === "rejected");
    return { stored: stored.map(({ hash }) => hash), ...(failure && { error: errorSummary(failure.reason) }) };
  }

  async store(content: Buffer): Promise<void> {
    await this.createDirectory();
    await replaceFile(this.pathOf(contentHash(content)), content);
  }

  /** Erases the damaged contents, and those that are not in `keep`, if given. Returns the hashes of the intact ones. */
  async sweep(keep: ReadonlySet<string> | undefined): Promise<string[]> {
    const isKept = (name: string) => keep?.has(name) ?? isContentHash(name);
    const names = (await readdir(this.directory).catch(ignoreCodes("ENOENT"))) ?? [];
    const stored: string[] = [];
    for (const name of names) {
      const path = join(this.directory, name);
      if (isKept(name) && (await this.has(name))) stored.push(name);
      else if (!(name.endsWith(PARTIAL) && isKept(name.slice(0, -PARTIAL.length)))) {
        // The name is left out, because a hash lets its reader test guesses at a secret.
        if (isKept(name)) this.warn(`a content in ${this.directory} is damaged, and will be replaced`);
        this.hashes.forget(path);
        // A read-only disk must not keep the node from using what it has.
        await rm(path, { recursive: true }).catch(() => this.warn(`cannot erase a content in ${this.directory}`));
      }
    }
    // A worker that was killed after a rename has not synced it. The sync also makes the erasure last.
    if (names.length > 0) await syncDirectory(this.directory);
    return stored;
  }

  private async has(hash: string): Promise<boolean> {
    return (await this.hashes.of(this.pathOf(hash)).catch(() => undefined)) === hash;
  }

  /** Resolves with true if the content is complete. */
  private async storeChunk(chunk: Chunk): Promise<boolean> {
    const { hash, offset, size, data } = chunk;
    if (await this.has(hash)) return true;
    const partial = this.pathOf(hash) + PARTIAL;
    try {
      await using file = await open(partial, constants.O_WRONLY | constants.O_CREAT, 0o600);
      const bytes = Buffer.from(data, "base64");
      if ((await file.write(bytes, 0, bytes.length, offset)).bytesWritten < bytes.length)
        throw new Error("the disk is full");
      if (!isLastChunk(chunk)) return false;
      await file.truncate(size);
      await file.sync();
      if (contentHash(await readFile(partial)) !== hash) throw new Error("the content does not match its hash");
      await rename(partial, this.pathOf(hash));
      return true;
    } catch (error) {
      await rm(partial, { force: true }).catch(() => undefined);
      throw new Error(
        `cannot write to ${this.directory}: ${errorSummary(error).replace(/^E[A-Z]+: ([^,]*),.*/, "$1")}`,
      );
    }
  }

  private async createDirectory(): Promise<void> {
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    if (this.isDirectorySynced) return;
    for (const parent of [dirname(this.directory), dirname(dirname(this.directory))]) await syncDirectory(parent);
    this.isDirectorySynced = true;
  }

  private pathOf(hash: string): string {
    if (!isContentHash(hash)) throw new Error("the hash of a content is not SHA-256");
    return join(this.directory, hash);
  }
}
