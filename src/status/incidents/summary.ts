/** States what happened in an incident, what the cluster did about it, and how it ended. */

import { isFailedOperation } from "../../core/cib/operations/operation-result.js";
import { isAttributeUpdate } from "../../core/journal/bookkeeping.js";
import { entriesOf, type JournalEntry } from "../../core/journal/entry.js";
import type { EventOf } from "../../core/journal/event.js";
import { at } from "../../core/model/collections.js";
import { describeExitCode } from "../../core/model/ocf.js";
import { sameViewId } from "../../core/model/view-id.js";
import { withoutTimesAndPids } from "../repetitions.js";
import { operationName } from "../resources/history.js";
import { describeEntry, type FindEntry } from "../text/journal-entries.js";
import { FOLLOW_UP_MS, failuresIn, isCrash, isFailureGroup, isFencingConfirmation } from "./grouping.js";
import type { EntryGroup, Incident, IncidentOutcome, IncidentPhase, NameOf } from "./incident.js";
import { findLaterRecovery } from "./later-recovery.js";
import { listResources, type TimedAction, timedActions } from "./phases.js";
import { concludes } from "./summary-lines.js";

export type Summary = Pick<Incident, "title" | "result" | "severity" | "outcome"> & {
  /** Set if the incident was resolved by a check, or by an entry that is not its own. */
  readonly recoveredAt?: number | undefined;
};

const PAST_TENSE: Readonly<Record<string, string>> = {
  start: "started",
  stop: "stopped",
  promote: "promoted",
  demote: "demoted",
  reload: "reloaded",
  "reload-agent": "reloaded",
  migrate_from: "migrated",
};

export function summarize(
  group: EntryGroup,
  phases: readonly IncidentPhase[],
  findEntry: FindEntry,
  journal: readonly JournalEntry[],
  hasOutage: boolean,
  nameOf: NameOf,
): Summary {
  const actions = finalActions(timedActions(group));
  // Without an outage whose end shows that the actions have helped, a failed check lasts until it passes.
  const endsWithCheck =
    group.kind === "check-failure" && !hasOutage && findOutcome(group, phases, actions) === "recovered";
  const remedies = endsWithCheck ? [] : actions;
  const ownOutcome = findOutcome(group, phases, remedies);
  const recoveredAt =
    endsWithCheck || ownOutcome === "unresolved" ? findLaterRecovery(group, remedies, journal) : undefined;
  const isRemoved = journal.some(({ event, time }) => time === recoveredAt && event.kind === "revision");
  const outcome = recoveredAt === undefined ? ownOutcome : isRemoved ? "completed" : "recovered";
  const result = [
    ...describeFencing(group, phases),
    ...describeFailedMonitor(group),
    ...describeActions(actions, nameOf),
    ...describeEnd(group),
  ];
  const restart = entriesOf(group.entries, "awaited").find(({ event }) => event.announced);
  if (restart && phases.every(({ kind }) => kind === "detection"))
    return { title: `${restart.event.peer} announced a restart of its daemon`, result: "", severity: "info", outcome };
  const title = findTitle(group, findEntry, nameOf);
  return { title, result: result.join("; "), severity: findSeverity(group, phases, outcome), outcome, recoveredAt };
}

function findTitle(group: EntryGroup, findEntry: FindEntry, nameOf: NameOf): string {
  const { kind, first, entries } = group;
  const { event, node } = first;
  const crash = entries.find(isCrash);
  if (crash) return describeEntry(crash, findEntry).text;
  const failures = isFailureGroup(group) ? failuresIn(group) : [];
  if (failures.length > 1) return describeFailures(failures);
  if (event.kind === "command" && isAttributeUpdate(first))
    return `Attribute ${event.command.names.join(", ")} changed on ${event.command.node}`;
  if (event.kind === "command" && event.command.request === "move" && event.command.resource) {
    const command = { ...event.command, resource: nameOf(event.command.resource) };
    return describeEntry({ ...first, event: { ...event, command } }, findEntry).text;
  }
  switch (event.kind) {
    case "view":
      return describeView(event, kind === "quorum-loss");
    case "operation":
      return describeFailure(event);
    case "fencing":
      return `Fencing of ${event.record.target} requested by ${event.record.origin}`;
    case "decided":
      return event.why ? `Rescheduled: ${event.why}` : "Rescheduled";
    case "disk":
    case "repair":
      return `${node}: ${describeEntry(first, findEntry).text}`;
    case "stopping":
      return `${node} ${entries.some((entry) => entry.event.kind === "view") ? "shut down" : "is shutting down"}`;
    default:
      return describeEntry(first, findEntry).text;
  }
}

function describeView({ members, lost, left, joined }: EventOf<"view">, lostQuorum: boolean): string {
  const [nodes, change] = lost.length > 0 ? [lost, "lost"] : left.length > 0 ? [left, "shut down"] : [joined, "joined"];
  return `${nodes.join(", ")} ${change}${lostQuorum ? `; no quorum on ${members.join(", ")}` : ""}`;
}

function describeFailure(event: EventOf<"operation">): string {
  return `${event.resource} ${operationName(event)} failed on ${event.node} (${failureReason(event)})`;
}

/**
 * Returns a summary such as `app failed 44 times on lb1, lb2 (not running)`, with the reasons of the first and the last
 * failure.
 */
function describeFailures(failures: readonly EventOf<"operation" | "check">[]): string {
  const first = at(failures, 0);
  const nodes = [...new Set(failures.map(({ node }) => node))];
  const times = failures.length > nodes.length ? ` ${failures.length} times` : "";
  const subject = first.kind === "check" ? `check ${first.check}` : first.resource;
  const reason = failureReason(first);
  const lastReason = failureReason(failures.at(-1) ?? first);
  const later = withoutTimesAndPids(lastReason) === withoutTimesAndPids(reason) ? "" : `; later: ${lastReason}`;
  return `${subject} failed${times} on ${nodes.join(", ")} (${reason}${later})`;
}

function failureReason(event: EventOf<"operation" | "check">): string {
  if (event.kind === "check") return event.reason;
  return event.exitReason || (event.outcome === "timed-out" ? "timed out" : describeExitCode(event.rc));
}

/**
 * Returns a description of the first failed monitor in an incident that has another cause, or nothing. A resource may
 * fail while the cluster handles something else. Monitors have no phase that would show it.
 */
function describeFailedMonitor(group: EntryGroup): string[] {
  if (isFailureGroup(group)) return [];
  const monitors = entriesOf(group.entries, "operation").filter(({ event }) => event.operation === "monitor");
  const failed = monitors.find(({ event }) => isFailedOperation(event));
  return failed ? [describeFailure(failed.event)] : [];
}

/**
 * Returns the action that decides each resource's fate: its last one, except for the stop that ends a move or a
 * failure.
 */
function finalActions(actions: readonly TimedAction[]): TimedAction[] {
  const final = new Map<string, TimedAction>();
  for (const action of actions) {
    const previous = final.get(action.resource);
    const isCleanup = action.operation === "stop" && action.state === "done" && previous?.operation !== "stop";
    const keepsPrevious = previous && isCleanup && (previous.node !== action.node || previous.state === "failed");
    if (!keepsPrevious) final.set(action.resource, action);
  }
  return [...final.values()];
}

/** Returns phrases that summarize the actions, such as `vip started on lb1` and `proxy started on lb1, lb2`. */
function describeActions(actions: readonly TimedAction[], nameOf: NameOf): string[] {
  const verbOf = ({ operation, state }: TimedAction) =>
    state === "done" ? (PAST_TENSE[operation] ?? `${operation} done`) : `${operation} ${state}`;
  const byResource = Map.groupBy(actions, (action) => `${listResources([nameOf(action.resource)])} ${verbOf(action)}`);
  const byChange = Map.groupBy(byResource.values(), (same) => {
    const verb = verbOf(at(same, 0));
    return `${verb} ${verb === "migrated" ? "to" : "on"} ${[...new Set(same.map(({ node }) => node))].sort().join(", ")}`;
  });
  return [...byChange].map(
    ([change, all]) => `${listResources(all.flat().map(({ resource }) => nameOf(resource)))} ${change}`,
  );
}

/** Returns the last attempt to fence each node. */
function finalFencing(phases: readonly IncidentPhase[]): IncidentPhase[] {
  return [...new Map(phases.filter(({ kind }) => kind === "fencing").map((phase) => [phase.label, phase])).values()];
}

function describeFencing({ kind, entries }: EntryGroup, phases: readonly IncidentPhase[]): string[] {
  if (entries.some(isFencingConfirmation)) return ["confirmed down"];
  const texts = { running: "fencing", done: "fenced", failed: "fencing failed", interrupted: "fencing interrupted" };
  const fencing = finalFencing(phases);
  const namesTarget = fencing.length > 1 || (kind !== "node-loss" && kind !== "fencing");
  return [
    ...(phases.some((phase) => phase.kind === "lease-expiry") ? ["lease expired"] : []),
    ...fencing.map(({ label, state }) => (namesTarget ? label.replace(/^Fence (.*)/, "$1 ") : "") + texts[state]),
  ];
}

function describeEnd(group: EntryGroup): string[] {
  const { kind, entries, quorumRegainedAt } = group;
  if (quorumRegainedAt !== undefined) return ["quorum regained"];
  const last = entries.at(-1)?.event;
  if (last?.kind === "address-probe" && !last.isProbed && last.failures.length === 0) return ["no longer seen there"];
  if (kind === "fault" && group.fault === "ended") return ["working again"];
  const checks = kind === "check-failure" ? latestChecks(group) : [];
  if (checks.length > 0 && checks.every(({ isPassing }) => isPassing))
    return [checks.every(({ hasStopped }) => hasStopped) ? "the check no longer runs there" : "the check passes again"];
  // A node that returns from a partition or a reboot closes its old connections too, which looks like a late exit.
  const takeover = entries.find(({ event }) => event.kind === "operation" && event.operation === "start");
  const latestExit = Math.min(group.first.time + FOLLOW_UP_MS, takeover?.time ?? Number.POSITIVE_INFINITY);
  const hasExited = entries.some(({ event, time }) => event.kind === "awaited" && time <= latestExit);
  return hasExited && kind !== "fault" ? ["daemon exited"] : [];
}

/** Returns the latest event of each check on each node. A failure on a node that has left counts as stopped. */
function latestChecks({ entries, members }: EntryGroup): EventOf<"check">[] {
  const results = entries.flatMap(({ event }) => (event.kind === "check" ? event : []));
  return [...new Map(results.map((each) => [`${each.check} ${each.node}`, each])).values()].map((each) =>
    each.isPassing || members?.includes(each.node) !== false ? each : { ...each, isPassing: true, hasStopped: true },
  );
}

function findOutcome(
  group: EntryGroup,
  phases: readonly IncidentPhase[],
  actions: readonly TimedAction[],
): IncidentOutcome {
  const { kind, entries, supersededAt } = group;
  const transition = entries.findLast(({ event }) => event.kind === "decided" || event.kind === "transition-ended");
  // A DC that is lost cannot record the end of its transition.
  const isInTransition =
    transition?.event.kind === "decided" &&
    !(group.sharesTransition && hasAllResults(transition.event, entries.slice(entries.indexOf(transition)))) &&
    supersededAt === undefined &&
    sameViewId(transition.id.view, at(entries, entries.length - 1).id.view);
  if (isInTransition || phases.some(({ state }) => state === "running")) return "ongoing";
  if (kind === "quorum-loss") return group.quorumRegainedAt === undefined ? "unresolved" : "recovered";
  const steps = [...actions, ...(entries.some(isFencingConfirmation) ? [] : finalFencing(phases))];
  if (steps.some(({ state }) => state === "interrupted")) return "interrupted";
  if (steps.some(({ state }) => state === "failed")) return "unresolved";
  if (kind === "fault") return faultOutcome(group);
  if (kind !== "node-loss" && !isFailureGroup(group)) return "completed";
  if (actions.some(({ operation }) => operation === "stop")) return "unresolved";
  if (actions.length > 0) return "recovered";
  if (kind === "check-failure" && latestChecks(group).every((each) => each.isPassing || each.passesOnOne))
    return "recovered";
  return kind === "node-loss" ? "completed" : "unresolved";
}

function hasAllResults({ summary }: EventOf<"decided">, later: readonly JournalEntry[]): boolean {
  return summary.every((line) => later.some(({ event }) => concludes(event, line)));
}

function faultOutcome({ first: { event }, fault }: EntryGroup): IncidentOutcome {
  if (event.kind === "repair") return event.how === "repaired" ? "recovered" : "unresolved";
  return fault === undefined ? "completed" : fault === "lasts" ? "unresolved" : "recovered";
}

function findSeverity(
  { kind, entries }: EntryGroup,
  phases: readonly IncidentPhase[],
  outcome: IncidentOutcome,
): Incident["severity"] {
  if (kind === "node-loss" || kind === "quorum-loss" || phases.some((phase) => phase.kind === "fencing"))
    return "critical";
  // The outage, if there is one, makes a failed check critical.
  if (kind === "fault" || kind === "check-failure") return "warning";
  if (outcome === "unresolved") return "critical";
  return entries.some(({ event }) => event.kind === "operation" && isFailedOperation(event)) ? "warning" : "info";
}
