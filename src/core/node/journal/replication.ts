/**
 * Replicates the event journal. Only the DC creates entries, and every member stores them.
 *
 * The entries of a step are sent after its other effects and are not acknowledged, so the journal never delays the
 * cluster. Operation results are batched for a short time. Entries reach the disk within two seconds.
 *
 * A node records a local event as a note, which it sends to the DC to be turned into an entry. Notes are queued while
 * the node has no view.
 *
 * When a view begins, the members send the DC the spans of entries that they have. Once the view is ready, the DC
 * fetches what it lacks, one batch at a time, and then sends its own spans so that the members can do the same. A
 * member sends its notes only after that, because the previous DC may already have made entries of some.
 *
 * Never: a stored or sent entry is changed.
 * Never: two entries have the same ID. An ID includes the view, and only that view's DC assigns it.
 */

import { extendVerdictLog } from "../../alerts/verdict-log.js";
import type { Revision } from "../../cib/revisions/revision.js";
import { actingView } from "../../cluster/membership/membership.js";
import { silenceMs } from "../../cluster/membership/state.js";
import { type Member, memberNames, type View } from "../../cluster/membership/view.js";
import { KEPT_ENTRIES, mergeEntries, selectNewEntries } from "../../journal/entries.js";
import { compareEntryIds, type EntryId, type JournalEntry, type JournalNote } from "../../journal/entry.js";
import type { JournalEvent } from "../../journal/event.js";
import { entriesIn, newestSpans, spansSince, subtractSpans, toSpans } from "../../journal/span.js";
import { INITIAL_SYNC, type JournalSync } from "../../journal/state.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { PublicText } from "../../model/public-text.js";
import type { Handlers } from "../context/subsystem.js";
import { alertOnEntries } from "./alerts.js";
import { timestamp } from "./clock.js";
import type { NodeState, StepContext } from "./state.js";
import { setJournalDcState, setJournalState } from "./writer.js";

/** Maximum number of entries in one message (about 50 KiB). */
const BATCH_SIZE = 100;
/** Events that are sent in batches. The status already shows them, so they are not urgent. */
const BATCHED_EVENTS: readonly JournalEvent["kind"][] = ["ordered", "operation", "transition-ended"];
const SEND_INTERVAL_MS = 1000;
/** Minimum interval between disk writes. A power failure on all nodes can lose this much of the journal. */
const WRITE_INTERVAL_MS = 2000;
/** Maximum number of queued notes. The oldest is dropped first. */
const MAX_NOTES = 100;

/** Creates an entry in the current view. DC only. */
export function appendEntry(context: StepContext, event: JournalEvent, cause?: EntryId): EntryId {
  return createEntry(context, { ...timestamp(context), node: context.self, event }, cause);
}

/** Records a local event on any node. The DC turns the note into an entry. */
export function recordLocalEvent(context: StepContext, event: JournalEvent): void {
  const { notes } = context.state.journal;
  const note = createNote(context, event);
  const dropped = notes.length < MAX_NOTES ? 0 : 1;
  setJournalState(context, { notes: [...notes.slice(dropped), note] });
  if (dropped > 0) updateSync(context, { sentNotes: Math.max(0, context.state.journal.sync.sentNotes - dropped) });
  sendNotes(context);
}

/** Returns the ID of the last entry created in this step. */
export function lastEntryId(context: StepContext): EntryId | undefined {
  return context.entries.at(-1)?.id;
}

/** Modifies an entry that was created in this step, and so has not been stored or sent. */
export function amendEntry(context: StepContext, id: EntryId, change: (event: JournalEvent) => JournalEvent): void {
  const index = context.entries.findIndex((entry) => compareEntryIds(entry.id, id) === 0);
  const entry = context.entries[index];
  if (entry) context.entries[index] = { ...entry, event: change(entry.event) };
}

/** Records a committed revision, or an `orphaned` one that was written in the losing partition of a split. */
export function journalRevision(
  context: StepContext,
  revision: Revision,
  orphaned = false,
  deleted: readonly ResourceId[] = [],
): void {
  const { version, author, comment, time } = revision;
  const { command } = context.dc.journal;
  const event: JournalEvent = {
    kind: "revision",
    version,
    author,
    comment,
    time,
    orphaned,
    ...(deleted.length > 0 && { deleted }),
  };
  appendEntry(context, event, orphaned ? undefined : command);
  if (!orphaned) setJournalDcState(context, { command: undefined });
}

/** Adds this step's entries to the local journal, sends their alerts and returns them. */
export function storeStepEntries(context: StepContext): readonly JournalEntry[] {
  const entries = context.entries.splice(0);
  if (entries.length === 0) return entries;
  setJournalDcState(context, { nextNumber: context.dc.journal.nextNumber + entries.length });
  storeEntries(context, entries);
  alertOnEntries(context, entries);
  return entries;
}

/** Stores this step's entries and sends them, unless all can be batched. Call at the end of a step. */
export function flushJournal(context: StepContext): void {
  const entries = storeStepEntries(context);
  if (entries.length === 0) return;
  setJournalDcState(context, { unsent: [...context.dc.journal.unsent, ...entries] });
  if (entries.some(({ event }) => !BATCHED_EVENTS.includes(event.kind))) sendJournal(context);
}

/** Sends the batched entries once the send interval has passed. */
export function sendJournalIfDue(context: StepContext): void {
  const { unsent, sentAt } = context.dc.journal;
  if (unsent.length > 0 && context.now.mono - sentAt >= SEND_INTERVAL_MS) sendJournal(context);
}

/** Sends the batched entries at once. DC only. */
export function sendJournal(context: StepContext): void {
  const { unsent } = context.dc.journal;
  setJournalDcState(context, { unsent: [], sentAt: context.now.mono });
  const others = memberNames(context.dc.view).filter((node) => node !== context.self);
  for (let from = 0; others.length > 0 && from < unsent.length; from += BATCH_SIZE)
    context.send(others, { kind: "journal", view: context.dc.view.id, entries: unsent.slice(from, from + BATCH_SIZE) });
}

function createEntry(context: StepContext, note: JournalNote, cause?: EntryId): EntryId {
  const id = { view: context.dc.view.id, number: context.dc.journal.nextNumber + context.entries.length };
  context.entries.push({ id, ...note, ...(cause ? { cause } : {}) });
  return id;
}

function storeEntries(context: StepContext, incoming: readonly JournalEntry[]): void {
  const { entries, notes, unwritten, verdictLog } = context.state.journal;
  const added = selectNewEntries(entries, incoming);
  if (added.length === 0) return;
  setJournalState(context, {
    entries: mergeEntries(entries, added),
    unwritten: [...unwritten, ...added],
    verdictLog: extendVerdictLog(verdictLog, added),
  });
  if (notes.length > 0) dropRecordedNotes(context, added);
}

/** Writes the journal to disk when a batch is due, to avoid one fsync per entry. */
export function writeJournalIfDue(context: StepContext): void {
  const { unwritten, writtenAt } = context.state.journal;
  if (unwritten.length > 0 && context.now.mono - writtenAt >= WRITE_INTERVAL_MS) writeJournal(context);
}

export function writeJournal(context: StepContext): void {
  const { unwritten } = context.state.journal;
  if (unwritten.length === 0) return;
  setJournalState(context, { unwritten: [], writtenAt: context.now.mono });
  context.persist({ kind: "journal", entries: unwritten }, { kind: "journal" });
}

function dropRecordedNotes(context: StepContext, added: readonly JournalEntry[]): void {
  const { notes, sync } = context.state.journal;
  const remaining = notes.filter((queued) => !added.some((entry) => isSameEvent(entry, queued)));
  if (remaining.length === notes.length) return;
  setJournalState(context, { notes: remaining });
  updateSync(context, { sentNotes: Math.max(0, sync.sentNotes - (notes.length - remaining.length)) });
}

/**
 * Returns a note of the event with a unique timestamp. The timestamp identifies the entry that is created from the
 * note, so no queued note or stored entry may have it.
 */
function createNote(context: StepContext, event: JournalEvent): JournalNote {
  const { notes, entries } = context.state.journal;
  const isTaken = (note: JournalNote) =>
    notes.some(({ time }) => time === note.time) || entries.some((entry) => isSameEvent(entry, note));
  let note: JournalNote = { ...timestamp(context), node: context.self, event };
  while (isTaken(note)) note = { ...note, time: note.time + 1 };
  return note;
}

function isSameEvent(entry: JournalNote, other: JournalNote): boolean {
  return entry.node === other.node && entry.time === other.time && entry.event.kind === other.event.kind;
}

/** Records the first failed write of the journal file, and the first successful one after that. */
export function onJournalWritten(context: StepContext, error: string | undefined): void {
  const succeeded = error === undefined;
  if (succeeded === context.state.journal.writable) return;
  setJournalState(context, { writable: succeeded });
  recordLocalEvent(context, {
    kind: "disk",
    what: "journal",
    condition: succeeded ? "works" : "refuses",
    detail: error ?? "",
  });
}

// --- Start of a view ---

/** Starts the journal synchronisation of a new view. On the DC, call after `becomeDc`. */
export function openJournal(context: StepContext, view: View): void {
  const previousMembers = context.state.journal.members;
  setJournalState(context, { members: view.members, sync: INITIAL_SYNC });
  logLostMembers(context, view, previousMembers);
  if (context.state.dc) {
    setJournalDcState(context, { trigger: journalView(context, view, previousMembers) });
    return;
  }
  const spans = toSpans(context.state.journal.entries);
  context.send([view.id.node], { kind: "journal-spans", view: view.id, spans });
}

/**
 * Logs each member that has left the view unexpectedly. A node that has shut down, or has announced a restart, is
 * expected to leave.
 */
function logLostMembers(context: StepContext, view: View, previousMembers: readonly Member[]): void {
  for (const { node } of previousMembers) {
    const status = context.state.status.nodes[node];
    if (status?.state !== "member" || status.restartTimeoutMs || memberNames(view).includes(node)) continue;
    context.trace("warn", "local.peer-lost", { node }, `this node has lost contact with ${node}`);
  }
}

/**
 * Journals the new view, and returns the id of the entry. A restarted daemon has a new incarnation, and so is listed as
 * joined.
 */
function journalView(context: StepContext, view: View, previousMembers: readonly Member[]): EntryId {
  const members = memberNames(view);
  const departed = previousMembers.map(({ node }) => node).filter((node) => !members.includes(node));
  const left = departed.filter((node) => context.state.status.nodes[node]?.state === "left");
  const lost = departed.filter((node) => !left.includes(node));
  const joined = view.members
    .filter(
      ({ node, incarnation }) => !previousMembers.some((old) => old.node === node && old.incarnation === incarnation),
    )
    .map(({ node }) => node);
  return appendEntry(context, { kind: "view", members, joined, lost, left, ...silenceOf(context, lost) });
}

function silenceOf({ state, now }: StepContext, lost: readonly NodeName[]): { silentMs?: number } {
  const silentMs = Math.round(Math.min(...lost.map((node) => silenceMs(state.membership, node, now.mono))));
  return Number.isFinite(silentMs) ? { silentMs } : {};
}

/** Records a change of the quorum state that this node reports to its clients. */
export function journalQuorumChange(context: StepContext, quorate: boolean, note: PublicText): void {
  if (quorate === context.state.journal.quorate || !actingView(context.state.membership)) return;
  setJournalState(context, { quorate });
  if (context.state.dc) appendEntry(context, { kind: "quorum", quorate, note });
  else if (!quorate) context.trace("warn", "local.quorum-lost", {}, `this node has lost quorum: ${note}`);
}

// --- Messages ---

/** The handlers of the peers' messages about the journal. They get only those of the active view. */
export const JOURNAL_MESSAGES = {
  journal(context, { entries }) {
    storeEntries(context, entries);
    alertOnEntries(context, entries);
  },
  "fetched-journal"(context, { entries }, from) {
    storeEntries(context, entries);
    const { fetchingFrom, ...sync } = context.state.journal.sync;
    if (fetchingFrom !== from.node) return;
    setJournalState(context, { sync });
    fetchJournal(context);
  },
  "journal-spans"(context, { spans }, from) {
    updateSync(context, { offers: { ...context.state.journal.sync.offers, [from.node]: spans } });
    fetchJournal(context);
  },
  "fetch-journal"(context, { view, spans }, from) {
    const entries = entriesIn(context.state.journal.entries, spans, BATCH_SIZE);
    context.send([from.node], { kind: "fetched-journal", view, entries });
  },
  "journal-notes"(context, { notes }, from) {
    if (context.state.dc) createEntriesFromNotes(context, notes, from.node);
  },
} satisfies Handlers<NodeState>["messages"];

/** Creates an entry for each new note. A node resends a note until it has seen the corresponding entry. */
function createEntriesFromNotes(context: StepContext, notes: readonly JournalNote[], from: NodeName): void {
  for (const note of notes) {
    const known = [...context.entries, ...context.state.journal.entries].some((entry) => isSameEvent(entry, note));
    if (!known && note.node === from) createEntry(context, note);
  }
}

/** Requests the next batch of missing entries, or finishes the synchronisation. Waits until all spans have arrived. */
export function fetchJournal(context: StepContext): void {
  const view = actingView(context.state.membership);
  const { fetchingFrom, done, offers } = context.state.journal.sync;
  if (!view || fetchingFrom !== undefined || done || (context.state.dc && context.state.dc.phase !== "ready")) return;
  const others = memberNames(view).filter((node) => node !== context.self);
  const awaited = context.state.dc ? others : [view.id.node];
  if (awaited.some((node) => !offers[node])) return;
  const { entries } = context.state.journal;
  const localSpans = toSpans(context.entries.length === 0 ? entries : [...entries, ...context.entries]);
  const oldest = entries.length < KEPT_ENTRIES ? undefined : entries[0]?.id;
  for (const [node, offer] of Object.entries(offers)) {
    const spans = newestSpans(subtractSpans(spansSince(offer, oldest), localSpans), BATCH_SIZE);
    if (spans.length === 0) continue;
    updateSync(context, { fetchingFrom: node, offers: { ...offers, [node]: subtractSpans(offer, spans) } });
    context.send([node], { kind: "fetch-journal", view: view.id, spans });
    return;
  }
  updateSync(context, { done: true });
  sendNotes(context);
  // The DC announces its spans once. Members receive any later entries through the normal broadcast.
  if (context.state.dc && others.length > 0)
    context.send(others, { kind: "journal-spans", view: view.id, spans: localSpans });
}

function sendNotes(context: StepContext): void {
  const { notes, sync } = context.state.journal;
  const view = actingView(context.state.membership);
  if (!view || !sync.done || notes.length === sync.sentNotes) return;
  const unsent = notes.slice(sync.sentNotes);
  updateSync(context, { sentNotes: notes.length });
  if (context.state.dc) createEntriesFromNotes(context, unsent, context.self);
  else context.send([view.id.node], { kind: "journal-notes", view: view.id, notes: unsent });
}

function updateSync(context: StepContext, changes: Partial<JournalSync>): void {
  setJournalState(context, { sync: { ...context.state.journal.sync, ...changes } });
}
