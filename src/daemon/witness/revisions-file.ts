/**
 * Persists, per cluster, the minimum revision that a partition needs to get the witness's votes
 * (core/witness/arbiter.ts). The file is replaced atomically and synced before any response that depends on it is sent.
 *
 * A damaged file prevents startup. Ignoring it could give votes to nodes that lack committed revisions.
 */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as z from "zod/mini";
import type { MinRevisions } from "../../core/witness/arbiter.js";
import { replaceFile } from "../store/durable-file.js";
import { revisionVersionSchema } from "../store/schemas.js";
import { STATE_FORMAT } from "../store/state-format.js";
import { ensurePrivateDirectory } from "../system/private-directory.js";

const FILE_NAME = "revisions.json";

export class CorruptRevisionsFile extends Error {}

export class RevisionsFile {
  private writing: Promise<void> | undefined;

  private constructor(
    private readonly path: string,
    private saved: MinRevisions,
    private latest = saved,
  ) {}

  /** Creates the directory if needed. Rejects with CorruptRevisionsFile or a file system error. */
  static async open(directory: string): Promise<RevisionsFile> {
    await ensurePrivateDirectory(directory, 0o700);
    const path = join(directory, FILE_NAME);
    const text = await readFile(path, "utf8").catch((error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") return undefined;
      throw error;
    });
    return new RevisionsFile(path, text === undefined ? {} : parse(path, text));
  }

  get minRevisions(): MinRevisions {
    return this.latest;
  }

  get isSaved(): boolean {
    return this.saved === this.latest;
  }

  update(minRevisions: MinRevisions): void {
    this.latest = minRevisions;
  }

  /** Resolves when the latest values are on disk. After a rejection, the next call tries again. */
  async save(): Promise<void> {
    while (!this.isSaved) {
      this.writing ??= this.write().finally(() => {
        this.writing = undefined;
      });
      await this.writing;
    }
  }

  private async write(): Promise<void> {
    const { latest } = this;
    await replaceFile(this.path, `${JSON.stringify({ format: STATE_FORMAT, clusters: latest })}\n`);
    this.saved = latest;
  }
}

function parse(path: string, text: string): MinRevisions {
  try {
    return z.record(z.string(), revisionVersionSchema).parse(JSON.parse(text).clusters);
  } catch {
    throw corruptFileError(path);
  }
}

function corruptFileError(path: string): CorruptRevisionsFile {
  const advice =
    "remove it when all nodes of every cluster that uses this witness are online and show the same node list";
  return new CorruptRevisionsFile(`${path} is damaged: ${advice}`);
}
