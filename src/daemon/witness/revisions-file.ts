/**
 * Persists, per cluster, the minimum revision that a partition needs to get the witness's votes, and the view that last
 * got them (core/cluster/witness/arbiter.ts). The file is replaced atomically and synced before any response that depends on it
 * is sent.
 *
 * A damaged file prevents startup. Ignoring it could give votes to nodes that lack committed revisions.
 */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import * as z from "zod/mini";
import type { LastHolders, MinRevisions } from "../../core/cluster/witness/arbiter.js";
import { ignoreCodes } from "../../linux/errors.js";
import { replaceFile } from "../store/durable-file.js";
import { countSchema, revisionVersionSchema } from "../store/schemas.js";
import { STATE_FORMAT } from "../store/state-format.js";
import { ensurePrivateDirectory } from "../system/private-directory.js";

const FILE_NAME = "revisions.json";

const contentSchema = z.object({
  clusters: z.record(z.string(), revisionVersionSchema),
  holders: z.optional(
    z.record(z.string(), z.object({ epoch: countSchema, node: z.string(), incarnation: countSchema })),
  ),
});

type Content = Readonly<z.infer<typeof contentSchema>>;

export class CorruptRevisionsFile extends Error {}

export class RevisionsFile {
  private writing: Promise<void> | undefined;

  private constructor(
    private readonly path: string,
    private saved: Content,
    private latest = saved,
  ) {}

  /** Creates the directory if needed. Rejects with CorruptRevisionsFile or a file system error. */
  static async open(directory: string): Promise<RevisionsFile> {
    await ensurePrivateDirectory(directory, 0o700);
    const path = join(directory, FILE_NAME);
    const text = await readFile(path, "utf8").catch(ignoreCodes("ENOENT"));
    return new RevisionsFile(path, text === undefined ? { clusters: {} } : parse(path, text));
  }

  get minRevisions(): MinRevisions {
    return this.latest.clusters;
  }

  get holders(): LastHolders {
    return this.latest.holders ?? {};
  }

  get isSaved(): boolean {
    return this.saved === this.latest;
  }

  update(minRevisions: MinRevisions, holders = this.latest.holders): void {
    this.latest = { clusters: minRevisions, holders };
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
    await replaceFile(this.path, `${JSON.stringify({ format: STATE_FORMAT, ...latest })}\n`);
    this.saved = latest;
  }
}

function parse(path: string, text: string): Content {
  try {
    return contentSchema.parse(JSON.parse(text));
  } catch {
    const advice =
      "remove it when all nodes of every cluster that uses this witness are online and show the same node list";
    throw new CorruptRevisionsFile(`${path} is damaged: ${advice}`);
  }
}
