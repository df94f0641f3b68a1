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
import type { Revision } from "../../cib/revision.js";
import { KEPT_ENTRIES, mergeEntries, selectNewEntries } from "../../journal/entries.js";
import { compareEntryIds, type EntryId, type JournalEntry, type JournalNote } from "../../journal/entry.js";
import type { JournalEvent } from "../../journal/event.js";
import { entriesIn, type JournalSpan, newestSpans, spansSince, subtractSpans, toSpans } from "../../journal/span.js";
import { INITIAL_SYNC, type JournalState, type JournalSync, type JournalWriter } from "../../journal/state.js";
import { actingView } from "../../membership/membership.js";
import { type Member, memberNames, type View } from "../../membership/view.js";
import type { NodeName } from "../../model/names.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import type { StepContext } from "../context/step-context.js";
import { tellEntries } from "./alerts.js";
import { setJournalDcState, setJournalState } from "./writer.js";

/** Maximum number of entries in one message (about 50 KiB). */
const BATCH = 100;
/** Events that are sent in batches. The status already shows them, so they are not urgent. */
const WAITING: readonly JournalEvent["kind"][] = ["ordered", "operation", "transition-ended"];
const SEND_PAUSE_MS = 1000;
/** Minimum interval between disk writes. A power failure on all nodes can lose this much of the journal. */
const WRITE_PAUSE_MS = 2000;
/** Maximum number of queued notes. The oldest is dropped first. */
const NOTES = 100;

/** Creates an entry in the current view. DC only. */
export function journal(context: StepContext, event: JournalEvent, cause?: EntryId): EntryId {
  return write(context, { time: context.now.wall, node: context.self, event }, cause);
}

/** Records a local event on any node. The DC turns the note into an entry. */
export function note(context: StepContext, event: JournalEvent): void {
  const { notes } = context.state.journal;
  const fresh: JournalNote = { time: freeTime(notes, context.now.wall), node: context.self, event };
  const dropped = notes.length < NOTES ? 0 : 1;
  changeJournal(context, { notes: [...notes.slice(dropped), fresh] });
  if (dropped > 0) exchanged(context, { sentNotes: Math.max(0, context.state.journal.sync.sentNotes - dropped) });
  handOver(context);
}

export function changeDesk(context: StepContext, changes: Partial<JournalWriter>): void {
  setJournalDcState(context, { journal: { ...context.dc.journal, ...changes } });
}

/** The ID of the last entry created in this step. */
export function lastEntry(context: StepContext): EntryId | undefined {
  return context.entries.at(-1)?.id;
}

/** Modifies an entry that was created in this step, and so has not been stored or sent. */
export function amend(context: StepContext, id: EntryId, change: (event: JournalEvent) => JournalEvent): void {
  const at = context.entries.findIndex((entry) => compareEntryIds(entry.id, id) === 0);
  const entry = context.entries[at];
  if (entry) context.entries[at] = { ...entry, event: change(entry.event) };
}

/** Records a committed revision, or an `orphaned` one that was written in the losing partition of a split. */
export function journalRevision(context: StepContext, revision: Revision, orphaned = false): void {
  const { version, author, comment, time } = revision;
  const { command, ...desk } = context.dc.journal;
  const event: JournalEvent = { kind: "revision", version, author, comment, time, orphaned };
  journal(context, event, orphaned ? undefined : command);
  if (!orphaned) setJournalDcState(context, { journal: desk });
}

/** Adds this step's entries to the local journal, sends their alerts and returns them. */
export function keepJournal(context: StepContext): readonly JournalEntry[] {
  const entries = context.entries.splice(0);
  if (entries.length === 0) return entries;
  changeDesk(context, { nextNumber: context.dc.journal.nextNumber + entries.length });
  keep(context, entries);
  tellEntries(context, entries);
  return entries;
}

/** Stores this step's entries and sends them, unless all can be batched. Call at the end of a step. */
export function flushJournal(context: StepContext): void {
  const entries = keepJournal(context);
  if (entries.length === 0) return;
  changeDesk(context, { unsent: [...context.dc.journal.unsent, ...entries] });
  if (entries.some(({ event }) => !WAITING.includes(event.kind))) sendJournal(context);
}

/** Sends the batched entries once the send interval has passed. */
export function sendJournalIfDue(context: StepContext): void {
  const { unsent, sentAt } = context.dc.journal;
  if (unsent.length > 0 && context.now.mono - sentAt >= SEND_PAUSE_MS) sendJournal(context);
}

function sendJournal(context: StepContext): void {
  const { unsent } = context.dc.journal;
  changeDesk(context, { unsent: [], sentAt: context.now.mono });
  const others = memberNames(context.dc.view).filter((node) => node !== context.self);
  for (let from = 0; others.length > 0 && from < unsent.length; from += BATCH) {
    context.send(others, { kind: "journal", view: context.dc.view.id, entries: unsent.slice(from, from + BATCH) });
  }
}

function write(context: StepContext, happened: JournalNote, cause?: EntryId): EntryId {
  const id = { view: context.dc.view.id, number: context.dc.journal.nextNumber + context.entries.length };
  context.entries.push({ id, ...happened, ...(cause ? { cause } : {}) });
  return id;
}

function keep(context: StepContext, fresh: readonly JournalEntry[]): void {
  const { entries, notes, unwritten } = context.state.journal;
  const added = selectNewEntries(entries, fresh);
  if (added.length === 0) return;
  changeJournal(context, { entries: mergeEntries(entries, added), unwritten: [...unwritten, ...added] });
  if (notes.length > 0) forgetNotes(context, added);
}

/** Batches disk writes, to avoid one fsync per entry. */
export function writeJournalIfDue(context: StepContext): void {
  const { unwritten, writtenAt } = context.state.journal;
  if (unwritten.length > 0 && context.now.mono - writtenAt >= WRITE_PAUSE_MS) writeJournal(context);
}

export function writeJournal(context: StepContext): void {
  const { unwritten } = context.state.journal;
  if (unwritten.length === 0) return;
  changeJournal(context, { unwritten: [], writtenAt: context.now.mono });
  context.persist({ kind: "journal", entries: unwritten }, { kind: "journal" });
}

function forgetNotes(context: StepContext, added: readonly JournalEntry[]): void {
  const { notes, sync: exchange } = context.state.journal;
  const left = notes.filter((waiting) => !added.some((entry) => isSame(entry, waiting)));
  if (left.length === notes.length) return;
  changeJournal(context, { notes: left });
  exchanged(context, { sentNotes: Math.max(0, exchange.sentNotes - (notes.length - left.length)) });
}

/** Returns a timestamp that no queued note has. The timestamp identifies the entry that is later made of the note. */
function freeTime(notes: readonly JournalNote[], wall: number): number {
  let time = wall;
  while (notes.some((waiting) => waiting.time === time)) time += 1;
  return time;
}

function isSame(entry: JournalNote, other: JournalNote): boolean {
  return entry.node === other.node && entry.time === other.time && entry.event.kind === other.event.kind;
}

/** Records the first failed write of the journal file, and the first successful one after that. */
export function journalWritten(context: StepContext, error: string | undefined): void {
  const written = error === undefined;
  if (written === context.state.journal.writable) return;
  changeJournal(context, { writable: written });
  note(context, { kind: "disk", what: "journal", condition: written ? "works" : "refuses", detail: error ?? "" });
}

// --- Start of a view ---

/** Starts the journal synchronisation of a new view. On the DC, call after `becomeDc`. */
export function openJournal(context: StepContext, view: View): void {
  const former = context.state.journal.members;
  changeJournal(context, { members: view.members, sync: INITIAL_SYNC });
  if (context.state.dc) {
    changeDesk(context, { trigger: journalView(context, view, former) });
    return;
  }
  const spans = toSpans(context.state.journal.entries);
  context.send([view.id.node], { kind: "journal-spans", view: view.id, spans });
}

/** A restarted daemon has a new incarnation, and so is listed as joined. */
function journalView(context: StepContext, view: View, former: readonly Member[]): EntryId {
  const members = memberNames(view);
  const gone = former.map(({ node }) => node).filter((node) => !members.includes(node));
  const left = gone.filter((node) => context.state.status.nodes[node]?.state === "left");
  const lost = gone.filter((node) => !left.includes(node));
  const joined = view.members
    .filter(({ node, incarnation }) => !former.some((old) => old.node === node && old.incarnation === incarnation))
    .map(({ node }) => node);
  return journal(context, { kind: "view", members, joined, lost, left });
}

/** Records a change of the quorum state that this node reports to its clients. */
export function followQuorum(context: StepContext, quorate: boolean, note: string): void {
  if (quorate === context.state.journal.quorate || !actingView(context.state.membership)) return;
  changeJournal(context, { quorate });
  if (context.state.dc) journal(context, { kind: "quorum", quorate, note });
}

// --- Messages ---

export type JournalMessage = Extract<
  PeerMessage,
  { kind: "journal" | "journal-spans" | "fetch-journal" | "fetched-journal" | "journal-notes" }
>;

/** The caller must check that the message belongs to the active view. */
export function takeJournalMessage(context: StepContext, from: NodeName, message: JournalMessage): void {
  switch (message.kind) {
    case "journal":
      keep(context, message.entries);
      tellEntries(context, message.entries);
      return;
    case "fetched-journal":
      keep(context, message.entries);
      if (context.state.journal.sync.fetchingFrom === from) answered(context);
      return;
    case "journal-spans":
      exchanged(context, { offers: { ...context.state.journal.sync.offers, [from]: message.spans } });
      fetchJournal(context);
      return;
    case "fetch-journal": {
      const entries = entriesIn(context.state.journal.entries, message.spans, BATCH);
      context.send([from], { kind: "fetched-journal", view: message.view, entries });
      return;
    }
    case "journal-notes":
      if (context.state.dc) takeNotes(context, message.notes, from);
      return;
  }
}

/** Skips duplicates: a node resends a note until it has seen the entry made of it. */
function takeNotes(context: StepContext, notes: readonly JournalNote[], from: NodeName): void {
  for (const each of notes) {
    const known = [...context.entries, ...context.state.journal.entries].some((entry) => isSame(entry, each));
    if (!known && each.node === from) write(context, each);
  }
}

/** Requests the next batch of missing entries, or finishes the synchronisation. Waits until all spans have arrived. */
export function fetchJournal(context: StepContext): void {
  const view = actingView(context.state.membership);
  const { fetchingFrom: asked, done, offers } = context.state.journal.sync;
  if (!view || asked !== undefined || done || (context.state.dc && context.state.dc.phase !== "ready")) return;
  const others = memberNames(view).filter((node) => node !== context.self);
  const awaited = context.state.dc ? others : [view.id.node];
  if (awaited.some((node) => !offers[node])) return;
  const known =
    context.entries.length === 0
      ? context.state.journal.entries
      : [...context.state.journal.entries, ...context.entries];
  const here = toSpans(known);
  for (const [node, offer] of Object.entries(offers)) {
    const spans = newestSpans(lacking(context.state.journal, offer, here), BATCH);
    if (spans.length === 0) continue;
    exchanged(context, { fetchingFrom: node, offers: { ...offers, [node]: subtractSpans(offer, spans) } });
    context.send([node], { kind: "fetch-journal", view: view.id, spans });
    return;
  }
  complete(context, view, others, here);
}

function lacking(
  { entries }: JournalState,
  offer: readonly JournalSpan[],
  here: readonly JournalSpan[],
): readonly JournalSpan[] {
  const oldest = entries.length < KEPT_ENTRIES ? undefined : entries[0]?.id;
  return subtractSpans(spansSince(offer, oldest), here);
}

function answered(context: StepContext): void {
  const { fetchingFrom: _asked, ...exchange } = context.state.journal.sync;
  changeJournal(context, { sync: exchange });
  fetchJournal(context);
}

/** The DC announces its spans here. Members receive any later entries through the normal broadcast. */
function complete(context: StepContext, view: View, others: readonly NodeName[], spans: readonly JournalSpan[]): void {
  exchanged(context, { done: true });
  handOver(context);
  if (!context.state.dc || others.length === 0) return;
  context.send(others, { kind: "journal-spans", view: view.id, spans });
}

function handOver(context: StepContext): void {
  const { notes, sync: exchange } = context.state.journal;
  const view = actingView(context.state.membership);
  if (!view || !exchange.done || notes.length === exchange.sentNotes) return;
  const fresh = notes.slice(exchange.sentNotes);
  exchanged(context, { sentNotes: notes.length });
  if (context.state.dc) takeNotes(context, fresh, context.self);
  else context.send([view.id.node], { kind: "journal-notes", view: view.id, notes: fresh });
}

function changeJournal(context: StepContext, changes: Partial<JournalState>): void {
  setJournalState(context, { journal: { ...context.state.journal, ...changes } });
}

function exchanged(context: StepContext, changes: Partial<JournalSync>): void {
  changeJournal(context, { sync: { ...context.state.journal.sync, ...changes } });
}
