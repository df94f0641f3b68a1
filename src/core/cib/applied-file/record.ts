/** Maintains `Revision.applied`, the record of the file that was applied last. */
import { md5 } from "../../model/md5.js";
import { isRecord } from "../../model/records.js";
import type { AppliedFile } from "../revisions/revision.js";
import { type DeclaredFile, declarationKeys } from "./declarations.js";

const MAX_DIGESTS = 50;
const DIGEST_LENGTH = 16;

export const NO_APPLIED_FILE: AppliedFile = { declared: [], digests: [], time: 0 };

/** The record after `file` is applied at the time `now`. Returns `previous` itself if that is about the same file. */
export function recordFile(previous: AppliedFile | undefined, file: DeclaredFile, now: number): AppliedFile {
  const digest = digestOf(file);
  if (previous?.digests[0] === digest) return previous;
  const defaults = new Set(file.defaults);
  const earlier = (previous?.digests ?? []).filter((each) => each !== digest);
  return {
    declared: declarationKeys(file.configuration).filter((key) => !defaults.has(key)),
    digests: [digest, ...earlier].slice(0, MAX_DIGESTS),
    time: now,
  };
}

/** How a file relates to the one that was applied last. `unknown`: there is no record of any. */
export type FileAge = "same" | "older" | "newer" | "unknown";

/**
 * A file is older if a later one has replaced it, or if it has not been edited since another was applied. `modifiedAt` is
 * in milliseconds since 1970.
 */
export function ageOfFile(applied: AppliedFile | undefined, file: DeclaredFile, modifiedAt: number): FileAge {
  if (!applied || applied.digests.length === 0) return "unknown";
  const digest = digestOf(file);
  if (digest === applied.digests[0]) return "same";
  return applied.digests.includes(digest) || modifiedAt < applied.time ? "older" : "newer";
}

/** Does not depend on comments, layout or the order of options. */
function digestOf({ configuration, defaults = [] }: DeclaredFile): string {
  const sortKeys = (_key: string, value: unknown) =>
    isRecord(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;
  return md5(JSON.stringify([configuration, defaults.toSorted()], sortKeys)).slice(0, DIGEST_LENGTH);
}
