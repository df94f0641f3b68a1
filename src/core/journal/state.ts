/** A node's journal replica, and the progress of its synchronisation in the current view. */
import type { Member } from "../cluster/membership/view.js";
import type { NodeName } from "../model/names.js";
import { KEPT_ENTRIES } from "./entries.js";
import type { EntryId, JournalEntry, JournalNote } from "./entry.js";
import type { JournalSpan } from "./span.js";

export interface JournalState {
  /** The newest entries, sorted by id. */
  readonly entries: readonly JournalEntry[];
  /** Local events that have not become entries yet, oldest first. Bounded. */
  readonly notes: readonly JournalNote[];
  /** The members of this node's last view. Empty before its first view. */
  readonly members: readonly Member[];
  /** The quorum state that this node last observed. */
  readonly quorate: boolean;
  /** The entries whose write to disk has not started. */
  readonly unwritten: readonly JournalEntry[];
  /** Monotonic time of the last write, in milliseconds. */
  readonly writtenAt: number;
  /** The links whose failure was recorded, so that their recovery is recorded too. */
  readonly downLinks: readonly string[];
  /** False while writes to the journal file fail. */
  readonly writable: boolean;
  readonly sync: JournalSync;
}

/** Reset at every view change. */
export interface JournalSync {
  /**
   * The spans that peers have and this node has not requested yet. The DC tracks all members; a member, only the DC.
   */
  readonly offers: Readonly<Record<NodeName, readonly JournalSpan[]>>;
  /** The peer with an outstanding `fetch-journal` request. */
  readonly fetchingFrom?: NodeName;
  /** True once this node has fetched all offered entries. */
  readonly done: boolean;
  /** The number of notes that were sent to the DC. */
  readonly sentNotes: number;
}

/** The DC's state for creating entries. */
export interface JournalWriter {
  readonly nextNumber: number;
  /** The entries that have not been sent to the members yet. */
  readonly unsent: readonly JournalEntry[];
  /** Monotonic time of the last send, in milliseconds. */
  readonly sentAt: number;
  /** The `decided` entry of the running transition. */
  readonly transition: EntryId | undefined;
  /** The number of that transition's probes and monitors with the expected result. */
  readonly uneventfulMonitors: number;
  /** The entry that triggered the next scheduler run. */
  readonly trigger: EntryId | undefined;
  /** The command whose revision is being written. */
  readonly command: EntryId | undefined;
}

export const INITIAL_SYNC: JournalSync = { offers: {}, done: false, sentNotes: 0 };

export const INITIAL_WRITER: JournalWriter = {
  nextNumber: 1,
  unsent: [],
  sentAt: Number.NEGATIVE_INFINITY,
  transition: undefined,
  uneventfulMonitors: 0,
  trigger: undefined,
  command: undefined,
};

export function newJournal(entries: readonly JournalEntry[]): JournalState {
  return {
    entries,
    notes: [],
    members: [],
    downLinks: [],
    quorate: false,
    unwritten: [],
    writtenAt: Number.NEGATIVE_INFINITY,
    writable: true,
    sync: INITIAL_SYNC,
  };
}

/** Answers a `get-journal` request: the newest `limit` entries at or after `since` (milliseconds since 1970). */
export function newestEntries(
  { entries }: Pick<JournalState, "entries">,
  { since = 0, limit = KEPT_ENTRIES }: { readonly since?: number; readonly limit?: number },
): readonly JournalEntry[] {
  return limit <= 0 ? [] : entries.filter((entry) => entry.time >= since).slice(-limit);
}
