/** Describes journal entries in one line each, for `crm history` and the live screen. */

import { formatStatedPort } from "../../core/cib/health/client-ports.js";
import { formatVersion } from "../../core/cib/revisions/revision.js";
import { describeSchedulerError, type FencingRecord } from "../../core/cib/status.js";
import { type EntryId, entryKey, type JournalEntry, steadyTime } from "../../core/journal/entry.js";
import type { CommandSummary, DispatchedAction, EventOf } from "../../core/journal/event.js";
import { describeRolloutEvent } from "../../core/journal/rollout-text.js";
import {
  describeOwnerEvent,
  describeProbeEvent,
  describeServingDoubt,
  describeServingEnd,
} from "../../core/journal/serving-text.js";
import { formatElapsed } from "../../core/model/duration.js";
import { describeExitCode } from "../../core/model/ocf.js";
import { formatViewId } from "../../core/model/view-id.js";
import type { SummaryLine } from "../../core/resources/scheduler/graph.js";
import { describeFencing, fencingActionNoun } from "./fencing-lines.js";
import type { Style } from "./lines.js";
import { describeStall } from "./stall-lines.js";

export interface EntryDescription {
  readonly text: string;
  readonly style?: Style;
  /** Further lines that explain the cause of the event. */
  readonly details: readonly string[];
}

/** Looks up a related entry. Returns undefined if the entry is not available. */
export type FindEntry = (id: EntryId) => JournalEntry | undefined;

export function entryFinder(entries: readonly JournalEntry[]): FindEntry {
  const byId = new Map(entries.map((entry) => [entryKey(entry.id), entry]));
  return (id) => byId.get(entryKey(id));
}

export function describeEntry(entry: JournalEntry, findEntry: FindEntry): EntryDescription {
  const [text, style] = summarize(entry, findEntry);
  return { text, details: detailsOf(entry, findEntry), ...(style && { style }) };
}

function detailsOf(entry: JournalEntry, findEntry: FindEntry): string[] {
  const { event } = entry;
  if (event.kind === "decided")
    return [...triggerDetails(entry, event, findEntry), ...event.summary.flatMap(reasonDetails)];
  return event.kind === "check" && event.output ? [`output: ${event.output}`] : [];
}

function summarize(entry: JournalEntry, findEntry: FindEntry): [text: string, style?: Style] {
  const { event, node, id } = entry;
  switch (event.kind) {
    case "view":
      return [viewText(event, formatViewId(id.view), id.view.node), event.lost.length > 0 ? "bad" : undefined];
    case "quorum":
      return [`quorum ${event.quorate ? "gained" : "LOST"}: ${event.note}`, event.quorate ? "good" : "bad"];
    case "decided":
      return [transitionText(event, transitionName(entry, event.transition))];
    case "ordered":
      return [`dispatched ${event.actions.map(actionText).join(", ")}`];
    case "operation":
      return [operationText(event), isFailure(event) ? "bad" : undefined];
    case "transition-ended":
      return [
        transitionEndText(event, transitionName(entry, event.transition), elapsedSinceCause(entry, findEntry)),
        event.how === "failed" ? "bad" : undefined,
      ];
    case "revision":
      return [revisionText(event), event.orphaned ? "warning" : undefined];
    case "fencing":
      return [
        fencingText(event.record, elapsedSinceCause(entry, findEntry)),
        event.record.state === "failed" ? "bad" : "warning",
      ];
    case "command":
      return [commandText(event), event.refused ? "warning" : undefined];
    case "stall":
      return [describeStall({ ...event, node }), "warning"];
    case "disk":
      return [diskText(event), event.condition === "works" ? undefined : "bad"];
    case "link":
      return [`link ${event.link} from ${node} to ${event.peer} is ${event.up ? "up again" : "down"}`, "warning"];
    case "fault":
      return [event.message, "bad"];
    case "scheduler":
      return [describeSchedulerError(event.error), event.error === undefined ? "good" : "bad"];
    case "retry":
      return [retryText(event), "warning"];
    case "rollout":
      return [describeRolloutEvent(event), event.reason ? "bad" : undefined];
    case "awaited":
      return [restartGraceText(event), "warning"];
    case "repair":
      return [repairText(event), event.how === "failed" ? "bad" : "warning"];
    case "check":
      return [describeCheckEvent(event), event.isPassing ? "good" : "bad"];
    case "address-probe":
      return [describeProbeEvent(event), event.failures.length > 0 ? "bad" : "good"];
    case "probed-ports": {
      const verb = event.ports.some(({ protocol }) => protocol === "udp") ? "uses" : "is probed on";
      return [`${event.service} ${verb} ${[...new Set(event.ports.map(formatStatedPort))].join(", ")}`];
    }
    case "address-owner":
      return [describeOwnerEvent(event), event.owner.kind === "node" ? undefined : "warning"];
    case "provider-servers":
      return [`the nodes' ids at the provider of ${event.resource} were recorded`];
    case "holders":
      return ["the record of which nodes have served clients was updated"];
    case "verdict":
      return [`alert: ${event.message.level.toUpperCase()}: ${event.message.headline}`];
    case "verdict-delivered":
      return [
        `${node} has ${event.isSkipped ? "skipped a refused" : "delivered an"} alert${event.recipient && ` to ${event.recipient}`}`,
      ];
    case "stopping":
      return [`${node} requested shutdown`];
    case "serving":
      return [servingText(node, event)];
  }
}

/** Returns the view id and transition number in the form that `crm history transition` accepts: `7@lb1#3`. */
export function transitionName({ id }: JournalEntry, transition: number): string {
  return `${formatViewId(id.view)}#${transition}`;
}

/** Formats one change of a transition: `start vip on lb1`, `move vip from lb1 to lb2`. */
export function formatChange(line: SummaryLine): string {
  const { change, subject, from, to } = line;
  if (change === "start" && to !== undefined) return `start ${subject} on ${to}`;
  if (change === "stop" && from !== undefined) return `stop ${subject} on ${from}`;
  if (from !== undefined && from === to) return `${change} ${subject} on ${from}`;
  return `${change} ${subject}${from === undefined ? "" : ` from ${from}`}${to === undefined ? "" : ` to ${to}`}`;
}

function viewText({ members, joined, lost, left }: EventOf<"view">, view: string, dc: string): string {
  const changes = [
    ...(lost.length > 0 ? [`lost ${lost.join(" ")}`] : []),
    ...(left.length > 0 ? [`${left.join(" ")} left`] : []),
    ...(joined.length > 0 ? [`${joined.join(" ")} joined`] : []),
  ];
  return `view ${view}: ${members.join(" ")}; DC ${dc}${changes.length > 0 ? `; ${changes.join("; ")}` : ""}`;
}

function transitionText({ summary, more: omittedCount }: EventOf<"decided">, name: string): string {
  const changes = summary.map(formatChange).join("; ") || "probes and monitors only";
  return `transition ${name}: ${changes}${omittedCount > 0 ? ` (and ${omittedCount} more)` : ""}`;
}

function triggerDetails({ cause }: JournalEntry, { why: reason }: EventOf<"decided">, findEntry: FindEntry): string[] {
  const trigger = cause && findEntry(cause);
  return [`triggered by: ${trigger ? describeEntry(trigger, findEntry).text : reason}`];
}

function reasonDetails(line: SummaryLine): string[] {
  return line.because.length === 0 ? [] : [`${formatChange(line)}: because ${line.because.join("; ")}`];
}

function actionText({ operation, resource, interval, node }: DispatchedAction): string {
  if (resource === "") return `${operation} ${node}`;
  return `${operation}${interval > 0 ? ` (every ${interval / 1000} s)` : ""} ${resource} on ${node}`;
}

export function isFailure({ outcome, rc, expectedRc }: EventOf<"operation">): boolean {
  return outcome !== "complete" || rc !== expectedRc;
}

function operationText(event: EventOf<"operation">): string {
  const { outcome, rc, exitReason, execMs } = event;
  const result =
    outcome === "complete" ? describeExitCode(rc) : outcome === "timed-out" ? "timed out" : "could not be executed";
  const reason = exitReason ? ` (${exitReason})` : "";
  return `${actionText(event)}: ${result}${reason} after ${formatElapsed(execMs)}`;
}

function transitionEndText(
  { how: result, why: reason, uneventfulMonitors }: EventOf<"transition-ended">,
  name: string,
  elapsed: string,
): string {
  const resultText = { complete: "complete", failed: "ended with failures", stopped: "aborted" }[result];
  const monitors =
    uneventfulMonitors > 0
      ? `; ${uneventfulMonitors} ${uneventfulMonitors === 1 ? "probe or monitor" : "probes and monitors"} returned the expected result`
      : "";
  return `transition ${name} ${resultText}${elapsed}${result === "stopped" ? `: ${reason}` : ""}${monitors}`;
}

function revisionText({ version, author, comment, orphaned }: EventOf<"revision">): string {
  const revision = `revision ${formatVersion(version)} by ${author}`;
  const suffix = comment ? `: ${comment}` : "";
  return orphaned
    ? `${revision} is orphaned (written in a partition whose changes were discarded)${suffix}`
    : `${revision}${suffix}`;
}

function fencingText(record: FencingRecord, elapsed: string): string {
  const { target, action, origin, state, reason } = record;
  switch (state) {
    case "pending":
      return `${fencingActionNoun(action)} of ${target} requested by ${origin}: ${reason}`;
    case "succeeded":
      return `${describeFencing(record)} succeeded${elapsed}`;
    case "failed":
      return `${describeFencing(record)} failed${elapsed}: ${reason}`;
  }
}

function commandText({ author, command, refused }: EventOf<"command">): string {
  const refusalSuffix = refused ? ` - refused (${refused.code}): ${refused.message}` : "";
  return `${author}: ${command.comment || requestText(command)}${refusalSuffix}`;
}

function requestText({ request, resource, node, to, from, names }: CommandSummary): string {
  const words = [
    request === "replace-configuration" ? "changed the configuration" : request,
    resource,
    node,
    to === undefined ? undefined : `to ${to}`,
    from === undefined ? undefined : `away from ${from}`,
    names.join(" ") || undefined,
  ];
  return words.filter((word) => word !== undefined).join(" ");
}

function diskText({ what: subject, condition, detail }: EventOf<"disk">): string {
  const conditions = { damaged: "was corrupt", refuses: "cannot be written", works: "is writable again" };
  return `the ${subject} on disk ${conditions[condition]}${detail ? `: ${detail}` : ""}`;
}

function describeCheckEvent({ check, node, isPassing, hasStopped, reason }: EventOf<"check">): string {
  if (hasStopped) return `check ${check} no longer runs on ${node}`;
  return isPassing ? `check ${check} passes on ${node}` : `check ${check} failed on ${node} (${reason})`;
}

function retryText({ resource, node, attempt, delayMs }: EventOf<"retry">): string {
  return `failures keep a service from running anywhere: retry ${attempt} of ${resource} on ${node} in ${formatElapsed(delayMs)}`;
}

function restartGraceText({ peer, forMs: graceMs, announced }: EventOf<"awaited">): string {
  if (announced)
    return `quorated on ${peer} is restarting as announced; waiting up to ${formatElapsed(graceMs)} for it`;
  return `${peer} closed its connections, as after a daemon crash or a reboot; waiting ${formatElapsed(graceMs)} for it to rejoin`;
}

function servingText(node: string, { periods, doubts = [] }: EventOf<"serving">): string {
  const serving = periods.flatMap(({ service, end }) => (end ? [] : service));
  const ends = periods.flatMap(({ end }) => (end ? describeServingEnd(end) : []));
  const reasons = ends.length > 0 ? ` (${abbreviateList([...new Set(ends)])})` : "";
  const unknown = abbreviateList(doubts.map(describeServingDoubt));
  if (unknown && serving.length + ends.length === 0) return `${node}: ${unknown}`;
  return `${node} serves ${abbreviateList(serving) || "nothing"}${reasons}${unknown && `; ${unknown}`}`;
}

function abbreviateList(items: readonly string[]): string {
  return items.length > 4 ? `${items.slice(0, 3).join(", ")} and ${items.length - 3} more` : items.join(", ");
}

function repairText({ resource, what, how, why, tookMs }: EventOf<"repair">): string {
  const outcome = {
    repaired: `restored after ${formatElapsed(tookMs)}`,
    failed: "could not be restored",
    left: "not restored",
  };
  return `${resource}: ${what}, ${outcome[how]}${why && `: ${why}`}`;
}

function elapsedSinceCause(entry: JournalEntry, findEntry: FindEntry): string {
  const cause = entry.cause && findEntry(entry.cause);
  return cause ? ` after ${formatElapsed(steadyTime(entry) - steadyTime(cause))}` : "";
}
