/** Moves the contents of managed files between a command and its daemon. Requests name them only by hash. */
import {
  allVersions,
  type ContentRef,
  type FileData,
  type ManagedFile,
  NO_FILES,
} from "../../core/cib/files/managed-files.js";
import type { Request, Response } from "../../core/protocol/client-api.js";
import { batchChunks, chunksOf } from "../../core/protocol/content-chunks.js";
import { chunkOf, contentHash, toFileData } from "../../formats/managed-files/content.js";
import { CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";

export class FileContents {
  /** By hash. */
  private readonly added = new Map<string, Buffer>();

  constructor(private readonly exchange: (request: Request) => Promise<Response>) {}

  /** Describes a content for a request. The content is sent with that request, once it has been approved. */
  add(content: Buffer): FileData {
    const data = toFileData(content);
    this.added.set(data.hash, content);
    return data;
  }

  /** Sends the added contents that `request` names. */
  async sendFor(request: Request): Promise<void> {
    const chunks = [...new Map(contentsOf(request).map((each) => [each.hash, each])).values()].flatMap(chunksOf);
    for (const batch of batchChunks(chunks.filter(({ hash }) => this.added.has(hash))))
      await this.exchange({
        kind: "store-contents",
        chunks: batch.map((chunk) => chunkOf(this.added.get(chunk.hash) as Buffer, chunk)),
      });
  }

  /**
   * Returns an added content, or one of the cluster's. Throws CommandError if this node lacks it. Only root may read
   * it.
   */
  async read(file: Pick<ManagedFile, "path" | "hash" | "size">): Promise<Buffer> {
    const added = this.added.get(file.hash);
    if (added) return added;
    const parts: Buffer[] = [];
    for (const chunk of chunksOf(file)) {
      const response = await this.exchange({ kind: "read-contents", chunks: [chunk] });
      if (response.kind === "contents") parts.push(...response.chunks.map(({ data }) => Buffer.from(data, "base64")));
    }
    const content = Buffer.concat(parts);
    if (contentHash(content) === file.hash) return content;
    throw new CommandError(
      ExitCode.temporary,
      `this node does not have the content of ${file.path}: try again later, or use another node`,
    );
  }
}

function contentsOf(request: Request): readonly ContentRef[] {
  if (request.validateOnly) return [];
  if (request.kind === "restore-backup") return allVersions(request.files ?? NO_FILES);
  return request.kind === "roll-out-files" ? request.files.flatMap(({ data }) => data ?? []) : [];
}
