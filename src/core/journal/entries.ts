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
  if (isSortedAndNewer(replica, received)) return received;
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

/** Returns whether the received entries are sorted and newer than all known ones, which is the common case. */
function isSortedAndNewer(replica: readonly JournalEntry[], received: readonly JournalEntry[]): boolean {
  let last = replica.at(-1)?.id;
  for (const { id } of received) {
    if (last && compareEntryIds(last, id) >= 0) return false;
    last = id;
  }
  return true;
}

function belongsInReplica(replica: readonly JournalEntry[], id: EntryId): boolean {
  const position = findPosition(replica, id);
  const existing = replica[position];
  if (existing && compareEntryIds(existing.id, id) === 0) return false;
  return position > 0 || replica.length < KEPT_ENTRIES;
}

/** Returns the index of the first entry that is not older than `id`, or the length if there is none. */
function findPosition(entries: readonly JournalEntry[], id: EntryId): number {
  let low = 0;
  let high = entries.length;
  // Fast path: most entries are newer than all known ones.
  const last = entries.at(-1);
  if (last && compareEntryIds(last.id, id) < 0) return high;
  while (low < high) {
    const middle = (low + high) >> 1;
    const entry = entries[middle];
    if (entry && compareEntryIds(entry.id, id) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
