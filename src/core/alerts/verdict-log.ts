/**
 * The messages about the verdict and their receipts. A node keeps them apart from the rest of the journal, because the
 * entries of one large incident would push out a message that still waits for its receiver.
 */
import { compareEntryIds, entryKey, type JournalEntry, type JournalNote } from "../journal/entry.js";
import type { EventOf } from "../journal/event.js";
import { append } from "../model/collections.js";
import { memoize } from "../model/records.js";

const KEPT_ENTRIES = 300;
/** A receiver that returns gets at most this many messages. The last one describes the present. */
const MAX_WAITING = 10;

/** In journal order. */
export type VerdictLog = readonly JournalEntry[];
export type MessageEntry = JournalEntry & { readonly event: EventOf<"verdict"> };
/** The receiver's reasons for refusing messages from this node, by their `entryKey`. */
export type RefusedMessages = Readonly<Record<string, string>>;

/** Returns the log with those of the entries that belong in it, or the same log if there are none. */
export function extendVerdictLog(log: VerdictLog, entries: readonly JournalEntry[]): VerdictLog {
  const added = entries.filter(
    ({ id, event }) =>
      (event.kind === "verdict" || event.kind === "verdict-delivered") &&
      !log.some((known) => compareEntryIds(known.id, id) === 0),
  );
  if (added.length === 0) return log;
  return [...log, ...added].sort((a, b) => compareEntryIds(a.id, b.id)).slice(-KEPT_ENTRIES);
}

export function messagesOf(log: VerdictLog): MessageEntry[] {
  return log.filter((entry): entry is MessageEntry => entry.event.kind === "verdict");
}

/**
 * Returns the messages that the recipient has not got, oldest first. `notes` are this node's events that are not in
 * the journal yet.
 */
export function undeliveredMessages(log: VerdictLog, notes: readonly JournalNote[], recipient: string): MessageEntry[] {
  return (findUndelivered(log).get(recipient) ?? []).filter((message) => !hasReceipt(notes, message, recipient));
}

/**
 * Returns the refusals that still hold when a new message has arrived, or when the waiting ones have all been refused.
 * A refusal may concern the sender, as with a wrong token, and end with a repair. So the newest message is offered
 * again, and so is the alarm of each outage that it still reports.
 */
export function lastingRefusals(refused: RefusedMessages, waiting: readonly MessageEntry[]): RefusedMessages {
  const present = new Set(waiting.at(-1)?.event.message.problems.map(({ id }) => id));
  const isAlarm = ({ event }: MessageEntry) =>
    event.message.problems.some(({ id, level, isNew }) => isNew && level === "critical" && present.has(id));
  const outdated = waiting.slice(0, -1).flatMap((message) => (isAlarm(message) ? [] : entryKey(message.id)));
  return Object.fromEntries(Object.entries(refused).filter(([key]) => outdated.includes(key)));
}

const findUndelivered = memoize((log: VerdictLog) => {
  const addressed = new Map<string, MessageEntry[]>();
  for (const message of messagesOf(log))
    for (const recipient of message.event.recipients) append(addressed, recipient, message);
  return new Map(
    [...addressed].map(([recipient, messages]) => [
      recipient,
      messages.slice(-MAX_WAITING).filter((message) => !hasReceipt(log, message, recipient)),
    ]),
  );
});

function hasReceipt(entries: readonly JournalNote[], { id }: MessageEntry, recipient: string): boolean {
  const key = entryKey(id);
  return entries.some(
    ({ event }) => event.kind === "verdict-delivered" && event.recipient === recipient && event.message === key,
  );
}
