/**
 * Journals the messages about the verdict, and delivers them. See docs/internals/service-health.md.
 *
 * The DC delivers each message. While its attempts fail or its executor hangs, the other members try too, because the
 * fault that the message reports may have cut the DC off from the receiver. A delivery is journaled as a receipt.
 *
 * A node passes over a message that the receiver has refused. The others still try it, because the refusal may concern only that node.
 *
 * Never: a node gives a message up for any reason but a receipt, its age, too many newer ones, or the receiver's refusal
 * of it and acceptance of a later one.
 */

import { credentialMask } from "../../access/secret-masking.js";
import { TEST_TOPIC, VERDICT_TOPIC } from "../../alerts/alert-runs.js";
import { type AlertResult, applyAlertResult, SKIPPED_TOPIC, withoutTopic } from "../../alerts/failures.js";
import {
  lastingRefusals,
  type MessageEntry,
  messagesOf,
  type RefusedMessages,
  undeliveredMessages,
} from "../../alerts/verdict-log.js";
import { markIfSplitHasEnded, testMessage } from "../../alerts/verdict-news.js";
import { isAddressedTo, type VerdictRecipient, verdictRecipients, verdictRuns } from "../../alerts/verdict-runs.js";
import { NAMED_AGENTS } from "../../cib/alert-agents.js";
import type { Configuration } from "../../cib/configuration.js";
import { actingView } from "../../cluster/membership/membership.js";
import { memberNames } from "../../cluster/membership/view.js";
import { entryKey } from "../../journal/entry.js";
import type { Receipt } from "../../journal/verdict-message.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { getOwn, withEntry, withoutKey, withoutValues } from "../../model/records.js";
import type { NodeInput } from "../../protocol/host-io.js";
import { currentQuorum, newestRevision } from "../context/queries.js";
import { alertContext, startRuns } from "./alerts.js";
import { appendEntry, flushJournal, recordLocalEvent, writeJournal } from "./replication.js";
import type { Delivery, NodeState, StepContext } from "./state.js";
import { setJournalState } from "./writer.js";

/** The pause after a failed attempt grows by this much with each failure. */
const RETRY_STEP_MS: Millis = 10_000;
const MAX_RETRY_MS: Millis = 300_000;
/** The shortest pause before a refused message is offered again. */
const REFUSED_RETRY_MS: Millis = 60_000;
/** An older message is given up. The alert remains a failing one. */
const MAX_AGE_MS: Millis = 24 * 3_600_000;
/** The members begin their attempts this far apart, so that a receiver that returns gets one copy. */
const STAGGER_MS: Millis = 3000;
/** Added to the agent's timeout, in case its run waits in a queue or is lost with a worker. */
const RESULT_MARGIN_MS: Millis = 30_000;

/** Journals a message, unless this node is no longer the DC, or the message was written without knowledge of the last one. */
export function journalMessage(context: StepContext, input: Extract<NodeInput, { kind: "verdict-changed" }>): void {
  const { state } = context;
  const last = messagesOf(state.journal.verdictLog).at(-1);
  if (!state.dc || !state.journal.sync.done || (last && entryKey(last.id)) !== input.follows) return;
  const revision = newestRevision(state);
  const mask = credentialMask(revision);
  const { concerns, headline, text, ...rest } = input.message;
  const message = { ...rest, headline: mask(headline), text: mask(text) };
  const recipients = verdictRecipients(revision.configuration).filter((each) => isAddressedTo(each, concerns));
  appendEntry(context, { kind: "verdict", message, recipients: recipients.map(({ key }) => key) });
  flushJournal(context);
  // A watchdog may reset this node at any moment. If the alarm were forgotten, nothing would report its end.
  writeJournal(context);
}

/** Tests the mail and webhook alerts of a cluster's first configuration, for which no command can do that. DC only. */
export function journalTestMessage(context: StepContext, configuration: Configuration): void {
  const recipients = verdictRecipients(configuration).flatMap(({ alert, key }) =>
    NAMED_AGENTS.includes(alert.path) ? key : [],
  );
  if (recipients.length === 0) return;
  appendEntry(context, { kind: "verdict", message: testMessage(context.self), recipients });
  flushJournal(context);
}

/** Starts the deliveries that are due. */
export function deliverMessages(context: StepContext): void {
  const { state, now } = context;
  if (state.journal.verdictLog.length === 0) return;
  for (const recipient of verdictRecipients(newestRevision(state).configuration)) {
    const undelivered = undeliveredMessages(state.journal.verdictLog, state.journal.notes, recipient.key);
    const waiting = undelivered.filter(({ time }) => now.wall - time < MAX_AGE_MS);
    const newest = waiting.at(-1);
    const delivery = getOwn(context.state.journal.deliveries, recipient.key);
    if (delivery?.kind === "running" && now.mono < delivery.dueAt) continue;
    if (!newest) {
      if (delivery) endDelivery(context, recipient, delivery, undelivered);
      continue;
    }
    const rank = findRank(state, recipient, delivery);
    if (rank === undefined) continue;
    // A new message is tried at once, even if the older ones have been failing for a long time.
    const isNew = delivery?.newest !== entryKey(newest.id);
    if (!isNew && now.mono < delivery.dueAt) continue;
    const findNext = (refused: RefusedMessages) => waiting.find(({ id }) => !Object.hasOwn(refused, entryKey(id)));
    const known = delivery?.refused ?? {};
    const refused = isNew || !findNext(known) ? lastingRefusals(known, waiting) : known;
    const attempt = { failures: delivery?.failures ?? 0, newest: entryKey(newest.id), refused };
    if (isNew && rank > 0)
      setDelivery(context, recipient.key, { ...attempt, kind: "waiting", dueAt: now.mono + rank * STAGGER_MS });
    else startDelivery(context, recipient, findNext(refused) ?? newest, attempt);
  }
}

/** Returns 0 on the DC, and a member's place among the others. Undefined if this node must not deliver now. */
function findRank(state: NodeState, { alert }: VerdictRecipient, delivery: Delivery | undefined): number | undefined {
  const view = actingView(state.membership);
  // Until the journal is complete, it may lack a receipt.
  if (!view || !state.journal.sync.done) return undefined;
  const dc = view.id.node;
  const conditionsOf = (node: NodeName) => getOwn(state.status.nodes, node)?.conditions;
  if (conditionsOf(state.settings.self)?.isExecutorHung) return undefined;
  if (dc === state.settings.self) return 0;
  const isFailing = conditionsOf(dc)?.alerts?.some((each) => each.alert === alert.id && each.isRetrying);
  if (!isFailing && !conditionsOf(dc)?.isExecutorHung && !delivery) return undefined;
  const others = memberNames(view).filter((node) => node !== dc);
  return others.indexOf(state.settings.self) + 1;
}

function startDelivery(
  context: StepContext,
  recipient: VerdictRecipient,
  { id, time, node: author, event }: MessageEntry,
  attempt: Pick<Delivery, "failures" | "newest" | "refused">,
): void {
  const view = currentQuorum(context.state)?.quorate ? actingView(context.state.membership) : undefined;
  const message = markIfSplitHasEnded(event.message, author, view ? memberNames(view) : []);
  const content = { message, author, now: context.now.wall };
  const receipt = { message: entryKey(id), recipient: recipient.key };
  const runs = verdictRuns([recipient], content, VERDICT_TOPIC, alertContext(context, { time, once: true }));
  const dueAt = context.now.mono + Math.max(...runs.map(({ timeoutMs }) => timeoutMs)) + RESULT_MARGIN_MS;
  setDelivery(context, recipient.key, { ...attempt, kind: "running", dueAt });
  startRuns(
    context,
    runs.map((run) => ({ ...run, receipt })),
    { kind: "verdict", level: message.level },
    message.headline,
  );
}

/**
 * Forgets the attempts for a recipient. Their failures are over once the message has arrived, from whichever node. But
 * if the receiver has refused the DC, which tries first, and accepted another node, then the DC needs a repair.
 */
function endDelivery(
  context: StepContext,
  { key, alert, recipient }: VerdictRecipient,
  { newest, refused }: Delivery,
  undelivered: readonly MessageEntry[],
): void {
  const { deliveries, alertHealth } = context.state.journal;
  const hasArrived = undelivered.every(({ id }) => entryKey(id) !== newest);
  const needsRepair = context.state.dc !== undefined && Object.hasOwn(refused, newest);
  const failure = { alert: alert.id, recipient: recipient.value, topic: VERDICT_TOPIC };
  setJournalState(context, {
    deliveries: withoutKey(deliveries, key),
    alertHealth: hasArrived && !needsRepair ? withoutTopic(alertHealth, failure) : alertHealth,
  });
}

export function handleDeliveryResult(context: StepContext, result: AlertResult): void {
  const { state, now } = context;
  const { receipt, topic, error, isRefused } = result;
  // The receiver may have been repaired, so the waiting messages are tried at once.
  if (topic === TEST_TOPIC && error === undefined)
    setJournalState(context, { deliveries: withoutValues(state.journal.deliveries, ({ kind }) => kind === "waiting") });
  if (!receipt) return;
  const delivery = getOwn(state.journal.deliveries, receipt.recipient);
  if (error === undefined) {
    skipRefusedMessages(context, result, receipt, delivery?.refused ?? {});
    recordLocalEvent(context, { kind: "verdict-delivered", ...receipt });
  }
  if (!delivery) return;
  const failures = error === undefined ? 0 : delivery.failures + 1;
  let pauseMs = Math.min(MAX_RETRY_MS, failures * RETRY_STEP_MS);
  if (isRefused) pauseMs = receipt.message === delivery.newest ? Math.max(pauseMs, REFUSED_RETRY_MS) : 0;
  const refused = isRefused && error ? withEntry(delivery.refused, receipt.message, error) : delivery.refused;
  setDelivery(context, receipt.recipient, {
    ...delivery,
    kind: "waiting",
    failures,
    refused,
    dueAt: now.mono + pauseMs,
  });
}

/** Gives up the refused messages before the one that has arrived. After it, they would read as the present state. */
function skipRefusedMessages(
  context: StepContext,
  result: AlertResult,
  arrived: Receipt,
  refused: RefusedMessages,
): void {
  const { verdictLog, notes } = context.state.journal;
  const keys = undeliveredMessages(verdictLog, notes, arrived.recipient).map(({ id }) => entryKey(id));
  for (const message of keys.slice(0, keys.indexOf(arrived.message) + 1)) {
    const error = getOwn(refused, message);
    if (error === undefined || message === arrived.message) continue;
    recordLocalEvent(context, { kind: "verdict-delivered", message, recipient: arrived.recipient, isSkipped: true });
    const alertHealth = applyAlertResult(context.state.journal.alertHealth, { ...result, topic: SKIPPED_TOPIC, error });
    setJournalState(context, { alertHealth });
  }
}

/** Returns the monotonic time of the next attempt, or Infinity. An attempt that is overdue waits for a view. */
export function deliveryDeadline({ journal }: NodeState, now: number): number {
  return Math.min(...Object.values(journal.deliveries).flatMap(({ dueAt }) => (dueAt > now ? dueAt : [])));
}

function setDelivery(context: StepContext, key: string, delivery: Delivery): void {
  setJournalState(context, { deliveries: withEntry(context.state.journal.deliveries, key, delivery) });
}
