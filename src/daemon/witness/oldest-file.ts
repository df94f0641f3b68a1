/**
 * What a witness must not forget: by cluster, how new a revision one must have to be given votes
 * (core/witness/arbiter.ts). One small file, replaced as a whole, synced before an answer that rests on it goes out.
 *
 * A file that is damaged is refused: going on without it could lend votes to nodes that lack what others have confirmed.
 */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as z from "zod/mini";
import type { OldestRevisions } from "../../core/witness/arbiter.js";
import { replaceFile } from "../store/durable-file.js";
import { revisionVersionSchema } from "../store/schemas.js";
import { claimDirectory } from "../system/claim-directory.js";

const NAME = "revisions.json";

export class OldestFileRefused extends Error {}

export class OldestFile {
  private writing: Promise<void> | undefined;

  private constructor(
    private readonly path: string,
    private saved: OldestRevisions,
    private wanted = saved,
  ) {}

  /** Makes the directory. Throws OldestFileRefused, or what the file system says. */
  static async open(directory: string): Promise<OldestFile> {
    await claimDirectory(directory, 0o700);
    const path = join(directory, NAME);
    const text = await readFile(path, "utf8").catch((error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") return undefined;
      throw error;
    });
    return new OldestFile(path, text === undefined ? {} : parse(path, text));
  }

  get oldest(): OldestRevisions {
    return this.wanted;
  }

  get isSaved(): boolean {
    return this.saved === this.wanted;
  }

  remember(oldest: OldestRevisions): void {
    this.wanted = oldest;
  }

  /** Resolves when all is on disk; rejects when it could not be written. To be asked again until it is. */
  async save(): Promise<void> {
    while (!this.isSaved) {
      this.writing ??= this.write().finally(() => {
        this.writing = undefined;
      });
      await this.writing;
    }
  }

  private async write(): Promise<void> {
    const { wanted } = this;
    await replaceFile(this.path, `${JSON.stringify(wanted)}\n`);
    this.saved = wanted;
  }
}

function parse(path: string, text: string): OldestRevisions {
  try {
    return z.record(z.string(), revisionVersionSchema).parse(JSON.parse(text));
  } catch {
    throw refusal(path);
  }
}

function refusal(path: string): OldestFileRefused {
  const safe = "remove it when all nodes of the clusters that are served here are up and show the same list of nodes";
  return new OldestFileRefused(`${path} is damaged: ${safe}`);
}
