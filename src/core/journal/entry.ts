/**
 * A journal entry records one cluster event under an id that is the same on all nodes.
 *
 * Only the DC creates entries, so an id consists of the view id and a sequence number. Entries are immutable. Views are
 * ordered by epoch, so all nodes agree on the order of entries regardless of their clocks.
 */

import type { NodeName } from "../model/names.js";
import { compareViewIds, formatViewId, type ViewId, viewKey } from "../model/view-id.js";
import type { EventKind, EventOf, JournalEvent } from "./event.js";

export interface EntryId {
  readonly view: ViewId;
  /** Starts at 1 in each view, and has no gaps. */
  readonly number: number;
}

export interface JournalEntry extends JournalNote {
  readonly id: EntryId;
  /** The entry that led to this one, such as the transition's scheduler run or an administrator's command. */
  readonly cause?: EntryId;
}

export type EntryOf<Kind extends EventKind> = JournalEntry & { readonly event: EventOf<Kind> };

/** A local event to which the DC has not yet assigned an id. */
export interface JournalNote {
  /** Milliseconds since 1970, by the clock of `node`. */
  readonly time: number;
  /** How far that clock was ahead of the cluster's steady clock, in milliseconds. Absent if they agreed. */
  readonly clockShiftMs?: number;
  /** The node on which the event occurred. For a scheduler run, the DC. */
  readonly node: NodeName;
  readonly event: JournalEvent;
}

/** Returns the time by the cluster's steady clock, which is comparable between entries (node/journal/clock.ts). */
export function steadyTime({ time, clockShiftMs = 0 }: JournalNote): number {
  return time - clockShiftMs;
}

export function entriesOf<Kind extends EventKind>(all: readonly JournalEntry[], kind: Kind): EntryOf<Kind>[] {
  return all.filter((entry): entry is EntryOf<Kind> => entry.event.kind === kind);
}

export function compareEntryIds(a: EntryId, b: EntryId): number {
  return compareViewIds(a.view, b.view) || a.number - b.number;
}

/** Returns a unique string for use as a map key. */
export function entryKey({ view, number }: EntryId): string {
  return `${viewKey(view)}/${number}`;
}

/** Formats an id for display, for example `7@lb1/12`. */
export function formatEntryId({ view, number }: EntryId): string {
  return `${formatViewId(view)}/${number}`;
}
