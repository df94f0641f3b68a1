/**
 * Journals the messages about the verdict, and delivers them. See docs/internals/service-health.md.
 *
 * The DC delivers each message. While its attempts fail or its executor hangs, the other members try too, because the
 * fault that the message reports may have cut the DC off from the receiver. A delivery is journaled as a receipt.
 *
 * Never: a node gives a message up for any reason but a receipt, its age, or too many newer ones.
 */

import { credentialMask } from "../../access/secret-masking.js";
import { TEST_TOPIC, VERDICT_TOPIC } from "../../alerts/alert-runs.js";
import { type AlertResult, withoutTopic } from "../../alerts/failures.js";
import { type MessageEntry, messagesOf, undeliveredMessages } from "../../alerts/verdict-log.js";
import { markIfSplitHasEnded, testMessage } from "../../alerts/verdict-news.js";
import { isAddressedTo, type VerdictRecipient, verdictRecipients, verdictRuns } from "../../alerts/verdict-runs.js";
import { NAMED_AGENTS } from "../../cib/alert-agents.js";
import type { Configuration } from "../../cib/configuration.js";
import { entryKey } from "../../journal/entry.js";
import { actingView } from "../../membership/membership.js";
import { memberNames } from "../../membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { getOwn, withEntry, withoutKey, withoutValues } from "../../model/records.js";
import type { NodeInput } from "../../protocol/host-io.js";
import { currentQuorum, newestRevision } from "../context/queries.js";
import { alertContext, startRuns } from "./alerts.js";
import { appendEntry, flushJournal, recordLocalEvent } from "./replication.js";
import type { Delivery, NodeState, StepContext } from "./state.js";
import { setJournalState } from "./writer.js";

/** The pause after a failed attempt grows by this much with each failure. */
const RETRY_STEP_MS: Millis = 10_000;
const MAX_RETRY_MS: Millis = 300_000;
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
    const [oldest] = waiting;
    const newest = waiting.at(-1);
    const delivery = getOwn(context.state.journal.deliveries, recipient.key);
    if (delivery?.kind === "running" && now.mono < delivery.dueAt) continue;
    if (!oldest || !newest) {
      if (delivery)
        endDelivery(
          context,
          recipient,
          undelivered.every(({ id }) => entryKey(id) !== delivery.newest),
        );
      continue;
    }
    const rank = findRank(state, recipient, delivery);
    const attempt = { failures: delivery?.failures ?? 0, newest: entryKey(newest.id) };
    if (rank === undefined) continue;
    // A new message is tried at once, even if the older ones have been failing for a long time.
    if (delivery?.newest !== attempt.newest && rank > 0)
      setDelivery(context, recipient.key, { ...attempt, kind: "waiting", dueAt: now.mono + rank * STAGGER_MS });
    else if (delivery?.newest !== attempt.newest || now.mono >= delivery.dueAt)
      startDelivery(context, recipient, oldest, attempt);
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
  attempt: Pick<Delivery, "failures" | "newest">,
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

/** Forgets the attempts for a recipient. Their failures are over once the message has arrived, from whichever node. */
function endDelivery(context: StepContext, { key, alert, recipient }: VerdictRecipient, hasArrived: boolean): void {
  const { deliveries, alertHealth } = context.state.journal;
  const failure = { alert: alert.id, recipient: recipient.value, topic: VERDICT_TOPIC };
  setJournalState(context, {
    deliveries: withoutKey(deliveries, key),
    alertHealth: hasArrived ? withoutTopic(alertHealth, failure) : alertHealth,
  });
}

export function handleDeliveryResult(context: StepContext, { receipt, topic, error }: AlertResult): void {
  const { state, now } = context;
  // The receiver may have been repaired, so the waiting messages are tried at once.
  if (topic === TEST_TOPIC && error === undefined)
    setJournalState(context, { deliveries: withoutValues(state.journal.deliveries, ({ kind }) => kind === "waiting") });
  if (!receipt) return;
  if (error === undefined) recordLocalEvent(context, { kind: "verdict-delivered", ...receipt });
  const delivery = getOwn(state.journal.deliveries, receipt.recipient);
  if (!delivery) return;
  const failures = error === undefined ? 0 : delivery.failures + 1;
  const dueAt = now.mono + Math.min(MAX_RETRY_MS, failures * RETRY_STEP_MS);
  setDelivery(context, receipt.recipient, { ...delivery, kind: "waiting", failures, dueAt });
}

/** Returns the monotonic time of the next attempt, or Infinity. An attempt that is overdue waits for a view. */
export function deliveryDeadline({ journal }: NodeState, now: number): number {
  return Math.min(...Object.values(journal.deliveries).flatMap(({ dueAt }) => (dueAt > now ? dueAt : [])));
}

function setDelivery(context: StepContext, key: string, delivery: Delivery): void {
  setJournalState(context, { deliveries: withEntry(context.state.journal.deliveries, key, delivery) });
}
