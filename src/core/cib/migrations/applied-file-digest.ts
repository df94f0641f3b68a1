/**
 * Commit 84332516 recorded the versions of an applied file by their MD5 digests. Later releases use SHA-256.
 *
 * Both forms have 16 digits, and only the file itself can tell which one a record has. So a record is never converted.
 * Its old digests are recognized until later versions of the file have displaced them.
 */
import { md5 } from "../../model/md5.js";

/** Returns the digests under which earlier releases have recorded these declarations. */
export function formerFileDigests(declarations: string): readonly string[] {
  return [md5(declarations).slice(0, 16)];
}
