/**
 * Journal entries for the DC's activity: scheduler runs, dispatched actions, results, fencing and commands.
 *
 * Entries form a chain of causes. Each entry of a transition points to the entry of its scheduler run, which points to
 * the event that triggered the run.
 */

import { fallbackComment } from "../../addresses/handover/reports.js";
import type { Edit } from "../../cib/editing/edits.js";
import type { CheckResults } from "../../cib/health/check-results.js";
import { findCheck } from "../../cib/health/checks.js";
import type { FencingRecord, OperationRecord } from "../../cib/status.js";
import { isAttributeUpdate } from "../../journal/bookkeeping.js";
import { compareEntryIds, type EntryId, type JournalEntry } from "../../journal/entry.js";
import type { CommandSummary, DispatchedAction, JournalEvent } from "../../journal/event.js";
import { DENIED_LIMITS, PERMITTED_LIMITS, truncate, truncateCommand } from "../../journal/truncation.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { RefusalCode } from "../../model/refusal.js";
import { type QueuedRequest, REQUEST_CLASSES, type Request } from "../../protocol/client-api.js";
import type { NodeInput } from "../../protocol/host-io.js";
import type { TransitionPlan } from "../../resources/planner/scheduler-job.js";
import { type Action, MAX_EXPLAINED_LINES } from "../../resources/scheduler/graph.js";
import { isComplete, type Transition } from "../../resources/transition/transition.js";
import { newestRevision } from "../context/queries.js";
import { amendEntry, appendEntry, recordLocalEvent, storeStepEntries } from "./replication.js";
import type { StepContext } from "./state.js";
import { setJournalDcState } from "./writer.js";

/** Maximum number of actions in one entry. */
const MAX_ACTIONS_PER_ENTRY = 100;

/**
 * Offers `trigger` as the cause of the next transition. The first request for a scheduler run names the cause, except
 * that an agent's attribute update yields to any other event, of which it is usually a side effect.
 */
export function journalTrigger(context: StepContext, trigger: EntryId | undefined, isFirstRequest: boolean): void {
  if (!trigger) return;
  const current = context.dc.journal.trigger;
  const isSideEffect = (id: EntryId) => {
    const hasId = (entry: JournalEntry) => compareEntryIds(entry.id, id) === 0;
    const entry = context.entries.find(hasId) ?? context.state.journal.entries.findLast(hasId);
    return entry !== undefined && isAttributeUpdate(entry);
  };
  const differs = current !== undefined && isSideEffect(current) !== isSideEffect(trigger);
  if (differs ? isSideEffect(current) : isFirstRequest) setJournalDcState(context, { trigger });
}

/**
 * Forgets the scheduler's trigger, so that it is not blamed for a later transition. Call it when the scheduler finds
 * nothing to do.
 */
export function forgetTrigger(context: StepContext): void {
  setJournalDcState(context, { trigger: undefined });
}

export function journalTransitionStart(
  context: StepContext,
  transition: Transition,
  { summary }: TransitionPlan,
  { reason, saveAs }: { readonly reason: string; readonly saveAs: string },
): void {
  const { trigger } = context.dc.journal;
  const { leases } = context.state.status;
  const omittedLines = Math.max(0, summary.length - MAX_EXPLAINED_LINES);
  const event: JournalEvent = {
    kind: "decided",
    transition: transition.id,
    why: reason,
    summary: summary.slice(0, MAX_EXPLAINED_LINES).map(({ causes: _causes, ...line }) => line),
    more: omittedLines,
    savedInput: saveAs,
    ...(leases?.expired ? { leasesExpiredAt: leases.until } : {}),
  };
  const entryId = appendEntry(context, event, trigger);
  setJournalDcState(context, { transition: entryId, trigger: undefined, uneventfulMonitors: 0 });
}

/** Journals the actions, except monitors, cancellations and notifications, whose results are recorded separately. */
export function journalDispatchedActions(context: StepContext, actions: readonly Action[]): void {
  const dispatched = actions.flatMap(toDispatchedAction);
  for (let offset = 0; offset < dispatched.length; offset += MAX_ACTIONS_PER_ENTRY) {
    const event: JournalEvent = { kind: "ordered", actions: dispatched.slice(offset, offset + MAX_ACTIONS_PER_ENTRY) };
    appendEntry(context, event, context.dc.journal.transition);
  }
}

const UNLISTED_OPERATIONS: ReadonlySet<string> = new Set(["monitor", "cancel", "notify"]);

function toDispatchedAction(action: Action): readonly DispatchedAction[] {
  switch (action.kind) {
    case "fence":
      return [{ resource: "", operation: "fence", interval: 0, node: action.node }];
    case "resource": {
      const { instance: resource, operation, interval, node } = action;
      return UNLISTED_OPERATIONS.has(operation) ? [] : [{ resource, operation, interval, node }];
    }
    case "pseudo":
    case "clear":
      return [];
  }
}

/**
 * Records an operation result. Expected results of a transition's monitors are only counted.
 *
 * `inTransition` is false for a result that a node reports by itself, such as a failed recurring monitor.
 */
export function journalResult(
  context: StepContext,
  node: NodeName,
  record: OperationRecord,
  inTransition: boolean,
  isUnexpected: boolean,
): void {
  const { transition, uneventfulMonitors } = context.dc.journal;
  if (inTransition && !isUnexpected && record.operation === "monitor") {
    setJournalDcState(context, { uneventfulMonitors: uneventfulMonitors + 1 });
    return;
  }
  const { resource, operation, interval, outcome, rc, expectedRc, exitReason, execMs, queueMs } = record;
  const result = { outcome, rc, expectedRc, exitReason, execMs, queueMs };
  const event: JournalEvent = { kind: "operation", resource, operation, interval, node, ...result };
  appendEntry(context, event, inTransition ? transition : undefined);
}

export function journalTransitionEnd(
  context: StepContext,
  transition: Transition,
  abortReason: string | undefined,
): void {
  const { transition: startEntry, uneventfulMonitors } = context.dc.journal;
  const outcome = isComplete(transition) ? "complete" : abortReason === undefined ? "failed" : "stopped";
  const reason = outcome === "stopped" ? (abortReason ?? "") : "";
  appendEntry(
    context,
    { kind: "transition-ended", transition: transition.id, how: outcome, why: reason, uneventfulMonitors },
    startEntry,
  );
  setJournalDcState(context, { transition: undefined, uneventfulMonitors: 0 });
}

/**
 * Journals the end of the transition when the view ends. Unsent entries are kept locally, and the other nodes fetch
 * them in the next view.
 */
export function closeJournal(context: StepContext, transition: Transition | undefined): void {
  if (!context.state.dc) return;
  if (transition) journalTransitionEnd(context, transition, "the membership changed");
  storeStepEntries(context);
}

/** Records a fencing request or its outcome. The outcome's cause is the entry of the request. */
export function journalFencing(context: StepContext, record: FencingRecord): void {
  const isSameFencing = ({ event }: JournalEntry) => event.kind === "fencing" && event.record.id === record.id;
  const requestEntry = context.entries.findLast(isSameFencing) ?? context.state.journal.entries.findLast(isSameFencing);
  appendEntry(context, { kind: "fencing", record }, requestEntry?.id ?? context.dc.journal.transition);
}

/**
 * Records the checks of `node` whose state differs from `before`. A check's first result is recorded only if it is
 * news: it contradicts the journal, or the check should pass on every node and fails. A failure also ends when
 * its check stops, except that the check of a managed resource stops in every recovery. The clock of `node` is
 * `aheadMs` ahead of the DC's.
 */
export function journalCheckResults(
  context: StepContext,
  node: NodeName,
  before: CheckResults,
  after: CheckResults,
  aheadMs: number,
): void {
  for (const check of Object.keys({ ...before, ...after })) {
    const configured = findCheck(newestRevision(context.state).configuration, check);
    const previous = getOwn(before, check);
    const result = getOwn(after, check);
    if (configured?.isTimer || result?.state === previous?.state) continue;
    const last = lastCheckEvent(context, check, node);
    if (result && configured) {
      const { reason, output } = result;
      const since = result.since - aheadMs;
      const isPassing = result.state === "passing";
      const passesOnOne = configured.passesOn === "one";
      if (!previous && isPassing === (last?.isPassing ?? !passesOnOne)) continue;
      const event = { kind: "check", check, node, isPassing, since, reason, passesOnOne } as const;
      appendEntry(context, output ? { ...event, output } : event);
    } else if (!result && last?.isPassing === false && configured?.owner !== "resource") {
      const { output: _, ...failure } = last;
      appendEntry(context, { ...failure, isPassing: true, hasStopped: true });
    }
  }
}

/** Returns the journaled result of the check, unless the check has stopped since. */
function lastCheckEvent({ state }: StepContext, check: ResourceId, node: NodeName) {
  const last = state.journal.entries.findLast(
    ({ event }) => event.kind === "check" && event.check === check && event.node === node,
  )?.event;
  return last?.kind === "check" && !last.hasStopped ? last : undefined;
}

/**
 * Journals a command, and returns the id of its entry. Call before executing the request, so that its consequences
 * follow it in the journal.
 */
export function journalCommand(context: StepContext, { author, request }: QueuedRequest): EntryId {
  const id = appendEntry(context, { kind: "command", author, command: summariseCommand(request) });
  if (REQUEST_CLASSES[request.kind] === "revision") setJournalDcState(context, { command: id });
  return id;
}

/** Adds the refusal to the entry that `journalCommand` created in the same step. */
export function journalRefusal(
  context: StepContext,
  id: EntryId,
  refused: { code: RefusalCode; message: string },
): void {
  if (context.dc.journal.command === id) setJournalDcState(context, { command: undefined });
  const message = truncate(refused.message, PERMITTED_LIMITS.text);
  amendEntry(context, id, (event) =>
    event.kind === "command" ? { ...event, refused: { code: refused.code, message } } : event,
  );
}

/** Records a command that this node executes locally, without the DC. */
export function journalLocalCommand(context: StepContext, author: string, command: CommandSummary): void {
  recordLocalEvent(context, { kind: "command", author, command });
}

/** Records a request that this node denied before it reached the DC. */
export function journalLocalRefusal(context: StepContext, input: Extract<NodeInput, { kind: "refused" }>): void {
  const { author, request, message } = input;
  const refused = { code: "not-permitted", message: truncate(message, DENIED_LIMITS.text) } as const;
  recordLocalEvent(context, { kind: "command", author, command: summariseCommand(request, DENIED_LIMITS), refused });
}

export function summariseCommand(request: Request, limits = PERMITTED_LIMITS): CommandSummary {
  return truncateCommand(describeRequest(request), limits);
}

function describeRequest(request: Request): CommandSummary {
  const { kind } = request;
  const base = { request: kind, names: [], comment: "" };
  switch (request.kind) {
    case "edit":
      return { ...describeEdit(request.edit), request: `edit ${request.edit.kind}`, comment: request.comment };
    case "change-secret": {
      const { resource, name, change, comment } = request;
      return { request: `${change} secret`, resource, names: [name], comment };
    }
    case "roll-out-files":
      return { ...base, names: request.files.map(({ path }) => path), comment: request.comment };
    case "record-refused-renewal":
      return { ...base, names: request.renewal.paths, comment: request.comment };
    case "unregister-files":
      return { ...base, names: request.paths, comment: request.comment };
    case "replace-configuration":
    case "restore-backup":
      return { ...base, comment: request.comment };
    case "change-credentials":
      return { ...base, request: request.change.kind, comment: request.comment };
    case "force-quorum":
      return { ...base, names: request.nodes, comment: request.comment };
    case "stop-nodes":
    case "withdraw-stop":
      return { ...base, names: request.nodes };
    case "change-membership":
      return { ...base, names: request.edits.map((edit) => edit.kind), comment: request.comment };
    case "fence":
      return {
        ...base,
        node: request.node,
        comment: request.tag === undefined ? "" : `fence ${request.node} (${request.tag})`,
      };
    case "move":
    case "restart":
    case "reload":
    case "refresh":
    case "fail":
    case "clear-fencing-history":
    case "confirm-fenced": {
      const { kind: _kind, attempt: _attempt, ...subject } = request;
      return { ...base, ...subject };
    }
    case "cleanup": {
      const { kind: _kind, attempt: _attempt, operation, ...subject } = request;
      return { ...base, ...subject, names: operation === undefined ? [] : [operation] };
    }
    case "change-ticket": {
      const { ticket, set, remove, cleanup } = request;
      const words = Object.entries(set).map(([name, value]) =>
        ["granted", "standby"].includes(name) ? `${name}=${value}` : name,
      );
      return {
        ...base,
        names: [ticket, ...words, ...remove.map((name) => `-${name}`), ...(cleanup ? ["cleanup"] : [])],
      };
    }
    case "change-host":
      return { ...base, node: request.node, names: [request.task, request.subject] };
    case "force-operation":
      return { ...base, resource: request.resource, names: [request.operation] };
    case "set-status-attributes": {
      const names = [...Object.keys(request.set), ...request.remove];
      return { ...base, node: request.node, names, comment: fallbackComment(request.set) };
    }
    default:
      return base;
  }
}

function describeEdit(edit: Edit): Omit<CommandSummary, "request" | "comment"> {
  switch (edit.kind) {
    case "property":
      return { names: namesIn(edit) };
    case "node-attribute":
    case "node-utilization":
      return { node: edit.node, names: namesIn(edit) };
    case "resource-meta":
    case "resource-params":
    case "resource-utilization":
      return { resource: edit.resource, names: namesIn(edit) };
    case "add-location":
      return { resource: edit.resource, node: edit.node, names: [] };
    case "clear-locations":
      return { resource: edit.resource, names: [] };
  }
}

function namesIn({ set, remove }: { readonly set: object; readonly remove: readonly string[] }): readonly string[] {
  return [...Object.keys(set), ...remove];
}
