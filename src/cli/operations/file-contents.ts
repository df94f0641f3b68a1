/** Moves the contents of managed files between a command and its daemon. Requests name them only by hash. */
import {
  allVersions,
  type ContentRef,
  type FileData,
  type ManagedFile,
  NO_FILES,
} from "../../core/cib/files/managed-files.js";
import type { Request, Response } from "../../core/protocol/client-api.js";
import { batchChunks, type Chunk, chunksOf } from "../../core/protocol/content-chunks.js";
import { chunkOf, contentHash, toFileData } from "../../formats/managed-files/content.js";
import { CommandError, ignoring } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";

export class FileContents {
  /** By hash. */
  private readonly added = new Map<string, Buffer>();
  /** By hash, the contents of the last `prefetch`. */
  private fetched = new Map<string, Buffer>();

  constructor(private readonly exchange: (request: Request) => Promise<Response>) {}

  /** Describes a content for a request. The content is sent with that request, once it has been approved. */
  add(content: Buffer): FileData {
    const data = toFileData(content);
    this.added.set(data.hash, content);
    return data;
  }

  /** Sends the added contents that `request` names. */
  async sendFor(request: Request): Promise<void> {
    const chunks = distinct(contentsOf(request)).flatMap(chunksOf);
    for (const batch of batchChunks(chunks.filter(({ hash }) => this.added.has(hash))))
      await this.exchange({
        kind: "store-contents",
        chunks: batch.map((chunk) => chunkOf(this.added.get(chunk.hash) as Buffer, chunk)),
      });
  }

  /** Fetches many contents with few requests, so that `read` has them. It leaves any error for `read` to report. */
  async prefetch(files: readonly ContentRef[]): Promise<void> {
    const wanted = files.filter(({ hash }) => !this.added.has(hash));
    this.fetched = (await this.fetch(wanted).catch(ignoring())) ?? new Map();
  }

  /** Returns, by hash, the contents that this node has intact. */
  private async fetch(files: readonly ContentRef[]): Promise<Map<string, Buffer>> {
    const received: Chunk[] = [];
    for (const chunks of batchChunks(distinct(files).flatMap(chunksOf))) {
      const response = await this.exchange({ kind: "read-contents", chunks });
      if (response.kind === "contents") received.push(...response.chunks);
    }
    const chunksByHash = Map.groupBy(received, ({ hash }) => hash);
    const contents = distinct(files).map(({ hash }) => {
      const parts = (chunksByHash.get(hash) ?? []).map(({ data }) => Buffer.from(data, "base64"));
      return [hash, Buffer.concat(parts)] as const;
    });
    return new Map(contents.filter(([hash, content]) => contentHash(content) === hash));
  }

  /**
   * Returns an added content, or one of the cluster's. Throws CommandError if this node lacks it. Only root may read
   * it.
   */
  async read(file: Pick<ManagedFile, "path" | "hash" | "size">): Promise<Buffer> {
    const { hash } = file;
    const content = this.added.get(hash) ?? this.fetched.get(hash) ?? (await this.fetch([file])).get(hash);
    if (content) return content;
    throw new CommandError(
      ExitCode.temporary,
      `this node does not have the content of ${file.path}: try again later, or use another node`,
    );
  }
}

function distinct(contents: readonly ContentRef[]): ContentRef[] {
  return [...new Map(contents.map((each) => [each.hash, each])).values()];
}

function contentsOf(request: Request): readonly ContentRef[] {
  if (request.validateOnly) return [];
  if (request.kind === "restore-backup") return allVersions(request.files ?? NO_FILES);
  return request.kind === "roll-out-files" ? request.files.flatMap(({ data }) => data ?? []) : [];
}
