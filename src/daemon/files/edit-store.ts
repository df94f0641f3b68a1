/**
 * The edits that an installation has set aside, one JSON file for each path. An edit is synced here before its file is
 * replaced, so that it survives a crash. It can hold a private key.
 */
import { mkdir, readdir, readFile, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { unlessThrown } from "../../core/model/invariant.js";
import { contentHash } from "../../formats/managed-files/content.js";
import { ignoreCodes } from "../../linux/errors.js";
import { syncDirectory } from "../store/durable-file.js";
import { writeTogether } from "./batch.js";
import type { LocalFile } from "./install.js";

export interface SavedEdit {
  readonly path: string;
  /** Undefined if the edit has deleted the file. */
  readonly file: LocalFile | undefined;
  /** The edit is put back only over this content (`identify`). Absent while a candidate has taken its place. */
  readonly standIn?: string;
  /** The rollout whose candidate has replaced the edit. Its commit discards the edit. */
  readonly rollout?: string;
}

/** Returns a text that is the same only for the same content, or for the absence of a file. */
export function identify(file: LocalFile | undefined): string {
  return file && file.special?.kind !== "deleted" ? contentHash(file.content) : "absent";
}

export class EditStore {
  constructor(private readonly directory: string) {}

  /** Skips a damaged entry. */
  async list(): Promise<SavedEdit[]> {
    const edits: SavedEdit[] = [];
    const names = (await readdir(this.directory).catch(ignoreCodes("ENOENT", "ENOTDIR"))) ?? [];
    for (const name of names.filter((each) => each.endsWith(".json"))) {
      const text = await readFile(join(this.directory, name), "utf8").catch(ignoreCodes("ENOENT"));
      const saved = text && unlessThrown(() => JSON.parse(text));
      if (!saved) continue;
      edits.push({
        ...saved,
        file: saved.file && { ...saved.file, content: Buffer.from(saved.file.content, "base64") },
      });
    }
    return edits;
  }

  async save(edits: readonly SavedEdit[]): Promise<void> {
    if (edits.length === 0) return;
    if (await mkdir(this.directory, { recursive: true, mode: 0o700 })) await syncDirectory(dirname(this.directory));
    await writeTogether(edits, (edit, batch) => {
      const file = edit.file && { ...edit.file, content: edit.file.content.toString("base64") };
      return batch.replaceFile(this.entryOf(edit.path), JSON.stringify({ ...edit, file }));
    });
  }

  async delete(paths: readonly string[]): Promise<void> {
    await writeTogether(paths, async (path, batch) => {
      await rm(this.entryOf(path), { force: true });
      batch.noteChange(this.entryOf(path));
    });
  }

  private entryOf(path: string): string {
    return join(this.directory, `${contentHash(Buffer.from(path))}.json`);
  }
}
