/** Maintains `Revision.applied`, which has a record for each applied file. See "Ownership" in docs/internals/changes.md. */
import { deepEqual } from "../../model/deep-equal.js";
import { isRecord, memoize } from "../../model/records.js";
import { sha256 } from "../../model/sha256.js";
import { formerFileDigests } from "../migrations/applied-file-digest.js";
import type { AppliedFile, FileRecord, Revision } from "../revisions/revision.js";
import { type DeclaredFile, declarationKeys, resourceKey } from "./declarations.js";

const MAX_FILES = 100;
const MAX_DIGESTS = 50;
const DIGEST_LENGTH = 16;

/** The name of the nodes' own file, whose path may differ between them. */
export const NODE_FILE = "quorate.yaml";

export const NO_APPLIED_FILE: AppliedFile = { declared: [], digests: [], time: 0 };

/** Where the text of a file comes from. */
export interface FileSource {
  /** An absolute path, or `NODE_FILE`. Undefined for a pipe. */
  readonly name: string | undefined;
  /** The text has the list of nodes, and comes from a pipe or from another file that is called quorate.yaml. */
  readonly resemblesNodeFile?: boolean;
  /** The names from which the file may have been renamed. */
  readonly vacatedNames?: readonly string[];
}

/** The records, as one file sees them. */
export interface FileIdentity {
  /** Undefined if the file cannot be recognized again. It then owns nothing. */
  readonly name: string | undefined;
  /** The record of its previous version. */
  readonly own: FileRecord | undefined;
  readonly others: readonly FileRecord[];
}

/** Returns the records of all files, newest first. */
export function listRecords(applied: AppliedFile | undefined): FileRecord[] {
  if (!applied || applied.digests.length === 0) return [];
  const { others = [], ...last } = applied;
  return [last, ...others];
}

/**
 * Returns which record is the file's own. A file also replaces a record with exactly its content, if it was renamed from
 * that file, or if that was a draft of quorate.yaml.
 */
export function identifyFile(applied: AppliedFile | undefined, source: FileSource, file: DeclaredFile): FileIdentity {
  const records = listRecords(applied);
  const name = isCopyOfNodeFile(records, source, file) ? NODE_FILE : source.name;
  if (name === undefined) return { name, own: undefined, others: records };
  const replaced = records
    .filter((record) => isLatestVersion(record, file))
    .filter((record) => name === NODE_FILE || source.vacatedNames?.some((vacated) => vacated === record.name));
  const own = records.find((record) => record.name === name) ?? replaced[0];
  return { name, own, others: records.filter((record) => record !== own && !replaced.includes(record)) };
}

function isCopyOfNodeFile(records: readonly FileRecord[], source: FileSource, file: DeclaredFile): boolean {
  const nodeFile = records.find(({ name }) => name === NODE_FILE);
  if (!nodeFile || records.some(({ name }) => name === source.name)) return false;
  if (isLatestVersion(nodeFile, file)) return true;
  const sharesResource = file.configuration.resources.some((each) => nodeFile.declared.includes(resourceKey(each)));
  return source.resemblesNodeFile === true && sharesResource;
}

/** Returns the keys that the file's previous version declared, and no other file does. Only these may be deleted. */
export function exclusiveKeys({ own, others }: FileIdentity): ReadonlySet<string> {
  const shared = keysOf(others);
  return new Set(own?.declared.filter((key) => !shared.has(key)));
}

/** Returns the keys that any of the files declares. */
export function keysOf(records: readonly FileRecord[]): ReadonlySet<string> {
  return new Set(records.flatMap(({ declared }) => declared));
}

/**
 * Returns the records after `file` is applied to the revision `before` at the time `now`, or `before.applied` itself if
 * they do not change.
 */
export function recordFile(
  before: Pick<Revision, "applied" | "configuration">,
  { name, own, others }: FileIdentity,
  file: DeclaredFile,
  now: number,
): AppliedFile {
  const { applied = NO_APPLIED_FILE } = before;
  const updated = name === undefined ? [] : [updateRecord(name, own, file, now)];
  const isSameCount = listRecords(applied).length === updated.length + others.length;
  if (isSameCount && deepEqual(updated[0], own)) return applied;
  // A file has no claim to an object that was deleted, and that another file creates again.
  const existing = new Set(declarationKeys(before.configuration));
  const remaining = others
    .map((record) => ({ ...record, declared: record.declared.filter((key) => existing.has(key)) }))
    .filter(({ declared }) => declared.length > 0);
  const [last = NO_APPLIED_FILE, ...earlier] = [...updated, ...remaining].slice(0, MAX_FILES);
  return earlier.length > 0 ? { ...last, others: earlier } : last;
}

/** Returns the record of one file after `file` is applied as its next version. */
export function updateRecord(
  name: string,
  previous: FileRecord | undefined,
  file: DeclaredFile,
  now: number,
): FileRecord {
  const defaults = new Set(file.defaults);
  const declared = declarationKeys(file.configuration)
    .filter((key) => !defaults.has(key))
    .sort();
  if (previous && isLatestVersion(previous, file)) return { ...previous, name, declared };
  const digests = digestsOf(file);
  const earlier = (previous?.digests ?? []).filter((each) => !digests.includes(each));
  return { name, declared, digests: [digests[0], ...earlier].slice(0, MAX_DIGESTS), time: now };
}

/** How a file relates to its version that was applied last. `unknown`: there is no record of any. */
export type FileAge = "same" | "older" | "newer" | "unknown";

/**
 * Returns the age of the file relative to the applied one, or `unknown` if none has been applied. A file is older if a
 * later one has replaced it, or if it has not been edited since another was applied. `modifiedAt` is in milliseconds
 * since 1970.
 */
export function ageOfFile(applied: FileRecord | undefined, file: DeclaredFile, modifiedAt: number): FileAge {
  if (!applied) return "unknown";
  if (isLatestVersion(applied, file)) return "same";
  const wasReplaced = applied.digests.some((digest) => digestsOf(file).includes(digest));
  return wasReplaced || modifiedAt < applied.time ? "older" : "newer";
}

/** Returns whether the file is the latest version in any of the records. */
export function isRecorded(file: DeclaredFile, records: readonly FileRecord[]): boolean {
  return records.some((record) => isLatestVersion(record, file));
}

function isLatestVersion({ digests: [latest] }: FileRecord, file: DeclaredFile): boolean {
  return latest !== undefined && digestsOf(file).includes(latest);
}

/**
 * Returns the digests by which a record may know the file's declarations, first the one for a new record. They do not
 * depend on comments, layout or the order of options.
 */
const digestsOf = memoize(({ configuration, defaults = [] }: DeclaredFile): readonly [string, ...string[]] => {
  const sortKeys = (_key: string, value: unknown) =>
    isRecord(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;
  const declarations = JSON.stringify([configuration, defaults.toSorted()], sortKeys);
  return [sha256(declarations).slice(0, DIGEST_LENGTH), ...formerFileDigests(declarations)];
});
