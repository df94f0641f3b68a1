/**
 * An append-only file. An append resolves only after fdatasync.
 *
 * A failed append is truncated away before the next one, which is written and synced afresh. No data therefore depends
 * on pages that the kernel once failed to write.
 */

import { constants } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { dirname } from "node:path";
import { syncDirectory } from "./durable-file.js";
import { WriteInDoubtError } from "./write-failure.js";

export class AppendOnlyFile {
  private constructor(
    private readonly file: FileHandle,
    private validBytes: number,
  ) {}

  /** Opens or creates the file, truncates it to `validBytes`, and syncs it and its directory. */
  static async open(path: string, validBytes: number): Promise<AppendOnlyFile> {
    const file = await open(path, constants.O_RDWR | constants.O_CREAT | constants.O_APPEND, 0o600);
    try {
      if ((await file.stat()).size > validBytes) await file.truncate(validBytes);
      await file.sync();
      await syncDirectory(dirname(path));
      return new AppendOnlyFile(file, validBytes);
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** Rejects if the bytes could not be synced. Calls must not overlap. */
  async append(bytes: Buffer): Promise<void> {
    if ((await this.file.stat()).size !== this.validBytes) await this.file.truncate(this.validBytes);
    try {
      await this.file.appendFile(bytes);
      await this.file.datasync();
    } catch (error) {
      // After a failed sync the record is complete in the file, so a restart would load a write that was reported as
      // failed.
      await this.file
        .truncate(this.validBytes)
        .then(() => this.file.datasync())
        .catch(() => Promise.reject(new WriteInDoubtError((error as Error).message)));
      throw error;
    }
    this.validBytes += bytes.length;
  }

  async close(): Promise<void> {
    await this.file.close();
  }
}
