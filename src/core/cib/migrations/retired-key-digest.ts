/**
 * Commit 84332516 stored the MD5 digest of a retired key. Later releases store its SHA-256 digest.
 *
 * The epoch file keeps the old digest, so a node that goes back to that release still knows that its key is retired.
 */
import { md5 } from "../../model/md5.js";
import { sha256 } from "../../model/sha256.js";
import type { ClusterKey } from "../membership/credentials.js";

/** Returns the stored digest in today's form if it is that of `key`, and otherwise unchanged. */
export function migrateRetiredKeyDigest(stored: string, key: ClusterKey): string {
  return stored === md5(key) ? sha256(key) : stored;
}
