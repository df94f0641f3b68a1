import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";

/** Two changes within one tick of the file system's clock get the same time, so a newer file is always read. */
const SETTLE_MS = 2000;

/** Hashes files, and reads one again only if it has changed, so that watching large files costs an idle node little. */
export class FileHashes {
  private readonly known = new Map<string, { readonly stamp: string; readonly hash: string }>();

  /** Returns the file's SHA-256 hash in hexadecimal. Rejects if the file is unreadable. */
  async of(path: string): Promise<string> {
    const { dev, ino, size, ctimeMs } = await stat(path);
    const stamp = [dev, ino, size, ctimeMs].join();
    const known = this.known.get(path);
    if (known?.stamp === stamp) return known.hash;
    const isSettled = Math.abs(Date.now() - ctimeMs) > SETTLE_MS;
    const digest = createHash("sha256");
    // The owner of a managed file may be making it longer.
    for await (const part of createReadStream(path, { end: size })) digest.update(part);
    const hash = digest.digest("hex");
    if (isSettled) this.known.set(path, { stamp, hash });
    return hash;
  }

  forget(path: string): void {
    this.known.delete(path);
  }
}
