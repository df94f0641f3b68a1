/**
 * A node's replica of the journal: the newest entries, sorted by id.
 *
 * Never: an entry is changed or stored twice. Two replicas that have received each other's entries are equal, because
 * both keep the newest KEPT_ENTRIES of the same set.
 */
import { compareEntryIds, type EntryId, type JournalEntry } from "./entry.js";

export const KEPT_ENTRIES = 1000;

/** Returns the received entries that belong in the replica and are not yet in it, sorted and without duplicates. */
export function selectNewEntries(
  replica: readonly JournalEntry[],
  received: readonly JournalEntry[],
): readonly JournalEntry[] {
  const sorted = [...received].sort((a, b) => compareEntryIds(a.id, b.id));
  return sorted.filter(({ id }, index) => {
    const previous = sorted[index - 1];
    return belongsInReplica(replica, id) && (!previous || compareEntryIds(previous.id, id) < 0);
  });
}

/** Merges `added`, which must come from `selectNewEntries`, and drops the oldest entries beyond KEPT_ENTRIES. */
export function mergeEntries(
  replica: readonly JournalEntry[],
  added: readonly JournalEntry[],
): readonly JournalEntry[] {
  const [first] = added;
  const last = replica.at(-1);
  const inOrder = !first || !last || compareEntryIds(last.id, first.id) < 0;
  const merged = [...replica, ...added];
  if (!inOrder) merged.sort((a, b) => compareEntryIds(a.id, b.id));
  return merged.length > KEPT_ENTRIES ? merged.slice(-KEPT_ENTRIES) : merged;
}

function belongsInReplica(replica: readonly JournalEntry[], id: EntryId): boolean {
  // Most entries are newer than all known ones, so the search begins at the end.
  const previous = replica.findLast((entry) => compareEntryIds(entry.id, id) <= 0);
  return previous ? compareEntryIds(previous.id, id) < 0 : replica.length < KEPT_ENTRIES;
}
