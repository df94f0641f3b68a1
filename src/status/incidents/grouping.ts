/**
 * Assigns journal entries to incidents. An entry follows its cause where it has one. The journal records no cause
 * across views or for timers, so those entries are matched by the node or resource that they concern.
 *
 * An incident follows its service: a failure continues an incident that is still being handled, or one that had the
 * same symptom, unless the service has been stable or cleaned up in between. So a crash loop, or a check that fails on
 * one node after another, is one incident.
 *
 * A transition repeats the changes that the previous one has left unfinished, such as a start that hangs. They stay with
 * the incident that is waiting for them.
 */

import { isFailedOperation } from "../../core/cib/operations/operation-result.js";
import { isAttributeUpdate } from "../../core/journal/bookkeeping.js";
import { entryKey, type JournalEntry } from "../../core/journal/entry.js";
import type { DispatchedAction, EventOf, JournalEvent } from "../../core/journal/event.js";
import { append } from "../../core/model/collections.js";
import { primitiveId } from "../../core/model/names.js";
import type { SummaryLine } from "../../core/resources/scheduler/graph.js";
import type { EntryGroup, IncidentKind } from "./incident.js";
import { concludes, isPartOf, repeats } from "./summary-lines.js";

/** A transition without a recorded cause continues the incident that was active at most this long before. */
export const FOLLOW_UP_MS = 2000;
/** A service that has been up for this long has recovered, and its next failure is a new incident. */
export const STABLE_MS = 30_000;

/** Returns the groups in the order in which they began. */
export function groupEntries(entries: readonly JournalEntry[]): EntryGroup[] {
  const grouping = new Grouping();
  for (const entry of entries) grouping.add(entry);
  return grouping.groups;
}

class Grouping {
  readonly groups: EntryGroup[] = [];
  readonly #entries = new Map<string, JournalEntry>();
  readonly #groupOf = new Map<string, EntryGroup>();
  /** The incidents that later entries may continue, by subject: `node NAME`, `resource ID`, `link ...` and so on. */
  readonly #open = new Map<string, EntryGroup>();
  /** By resource or check, the latest failure in which it had a part. */
  readonly #failures = new Map<string, EntryGroup>();
  /** By `symptomOf`, the latest incident with such a failure. */
  readonly #symptoms = new Map<string, EntryGroup>();
  /** By `actionTarget`, the incidents that wait for a result. An operation can outlive its transition. */
  readonly #waiting = new Map<string, EntryGroup[]>();
  /** The changes of the last transition, each with its incident. */
  #changes: { readonly line: SummaryLine; readonly group: EntryGroup; isConcluded?: true }[] = [];
  #members: readonly string[] = [];
  #viewGroup: EntryGroup | undefined;
  #lastLoss: EntryGroup | undefined;
  /** The incident of the last transition. */
  #active: EntryGroup | undefined;

  add(entry: JournalEntry): void {
    this.#entries.set(entryKey(entry.id), entry);
    const { event } = entry;
    const group = this.#chooseGroup(entry);
    if (event.kind === "operation" && hasDispatchEntry(event)) {
      for (const other of new Set(this.#waiting.get(actionTarget(event))))
        if (other !== group) other.entries.push(entry);
      this.#waiting.delete(actionTarget(event));
    }
    for (const change of this.#changes) if (concludes(event, change.line)) change.isConcluded = true;
    if (!group) return;
    this.#groupOf.set(entryKey(entry.id), group);
    if (event.kind === "decided") this.#addTransition(group, entry, event);
    else if (event.kind === "ordered") this.#addActions(group, entry, event);
    else this.#addTo(group, entry);
  }

  #addTransition(group: EntryGroup, entry: JournalEntry, event: EventOf<"decided">): void {
    this.#changes = event.summary.map((line) => ({ line, group: this.#groupOfRepeated(line) ?? group }));
    const summary = this.#changes.filter((change) => change.group === group).map(({ line }) => line);
    group.sharesTransition = summary.length < event.summary.length;
    this.#addTo(group, { ...entry, event: { ...event, summary } });
  }

  #addActions(group: EntryGroup, entry: JournalEntry, event: EventOf<"ordered">): void {
    for (const [owner, actions] of Map.groupBy(event.actions, (action) => this.#groupOfAction(action) ?? group))
      this.#addTo(owner, { ...entry, event: { ...event, actions } });
  }

  /** Returns the incident that has planned this change already, if it is still waiting for an operation. */
  #groupOfRepeated(line: SummaryLine): EntryGroup | undefined {
    const group = this.#changes.find((earlier) => !earlier.isConcluded && repeats(line, earlier.line))?.group;
    return group && [...this.#waiting.values()].some((groups) => groups.includes(group)) ? group : undefined;
  }

  #groupOfAction(action: DispatchedAction): EntryGroup | undefined {
    return this.#changes.find(({ line }) => isPartOf(action, line))?.group;
  }

  #addTo(group: EntryGroup, entry: JournalEntry): void {
    const { event } = entry;
    group.entries.push(entry);
    delete group.supersededAt;
    if (event.kind === "ordered")
      for (const action of event.actions)
        if (action.operation !== "fence") append(this.#waiting, actionTarget(action), group);
    if (!isFailureGroup(group) || (event.kind === "check" && event.isPassing)) return;
    group.unstableAt = entry.time;
    if (event.kind === "check" || (event.kind === "operation" && isFailedOperation(event)))
      this.#symptoms.set(symptomOf(event), group);
    for (const id of subjectsOf(event)) this.#failures.set(primitiveId(id), group);
  }

  #chooseGroup(entry: JournalEntry): EntryGroup | undefined {
    const { event, node } = entry;
    switch (event.kind) {
      case "view":
        for (const group of this.groups) {
          group.supersededAt ??= entry.time;
          group.members = event.members;
        }
        this.#members = event.members;
        // The operations go on while a node joins, as a fenced one does during the recovery from its loss.
        if (event.lost.length + event.left.length > 0) {
          this.#waiting.clear();
          this.#changes = [];
        }
        this.#forgetIncidentsOn(event.lost);
        // A DC that already has quorum records no change when a minority joins it.
        if (event.joined.length > 0 && !event.joined.includes(node) && !this.#open.has(`quorum ${node}`))
          this.#regainQuorum(entry);
        this.#viewGroup = this.#forView(entry, event);
        return this.#viewGroup;
      case "quorum":
        return this.#forQuorum(entry, event);
      case "decided": {
        const group = this.#forTransition(entry, event);
        if (!group) this.#changes = [];
        this.#active = group ?? this.#active;
        return group;
      }
      case "operation":
        return this.#forResult(entry, event);
      case "check":
        return this.#forCheck(entry, event);
      case "fencing":
        return this.#forFencing(entry, event);
      case "ordered":
      case "transition-ended":
        return this.#groupOfCause(entry);
      case "command":
        if (event.command.request === "cleanup" && !event.refused) this.#closeFailures(event.command.resource);
        return isFencingConfirmation(entry) ? this.#open.get(`node ${event.command.node}`) : undefined;
      case "retry":
        return this.#open.get(`resource ${primitiveId(event.resource)}`);
      case "rollout":
        if (!this.#open.has(`rollout ${event.id}`))
          for (const group of this.groups) if (group.kind === "rollout") group.nextRolloutAt ??= entry.time;
        return this.#continue(`rollout ${event.id}`, "rollout", entry);
      case "stopping":
        return this.#continue(`shutdown ${node}`, "node-shutdown", entry);
      case "awaited":
        return this.#open.get(`node ${event.peer}`) ?? this.#begin("fault", entry);
      case "link":
        return this.#forFault(`link ${event.link} ${[node, event.peer].sort()}`, entry, event.up);
      case "disk":
        if (event.condition === "damaged") return this.#begin("fault", entry);
        return this.#forFault(`disk ${node} ${event.what}`, entry, event.condition === "works");
      case "address-probe":
        return this.#forFault(`address-probe ${event.service}`, entry, event.failures.length === 0);
      case "scheduler":
        return this.#forFault("scheduler", entry, event.error === undefined);
      case "fault":
        return event.isCrash ? this.#forCrash(entry) : this.#forReport(`fault ${event.message}`, entry);
      case "stall":
      case "repair":
        return this.#begin("fault", entry);
      default:
        return undefined;
    }
  }

  /**
   * Keeps later transitions from continuing the incidents whose last failure was on a lost node. After a split, the
   * journal also has what that node did on its own side, and this side has acted without knowing of it.
   */
  #forgetIncidentsOn(lost: readonly string[]): void {
    const isFailure = ({ event }: JournalEntry) => event.kind === "operation" && isFailedOperation(event);
    const isOnLostNode = ({ first, entries }: EntryGroup) => lost.includes((entries.findLast(isFailure) ?? first).node);
    if (this.#active && isOnLostNode(this.#active)) this.#active = undefined;
    for (const [subject, group] of this.#open)
      if (subject.startsWith("resource ") && isOnLostNode(group)) this.#open.delete(subject);
  }

  #forView(entry: JournalEntry, { members, lost, left, joined }: EventOf<"view">): EntryGroup | undefined {
    const shutdown = left.map((node) => this.#open.get(`shutdown ${node}`)).find(Boolean);
    for (const node of [...lost, ...left, ...joined]) this.#open.delete(`shutdown ${node}`);
    // After a partition, each side has lost the other, but only one side is recorded as joining.
    if (joined.length > 0) for (const node of members) this.#open.delete(`node ${node}`);
    if (lost.length > 0) {
      this.#lastLoss = this.#begin("node-loss", entry);
      for (const node of lost) this.#open.set(`node ${node}`, this.#lastLoss);
      return this.#lastLoss;
    }
    if (left.length > 0) return shutdown ?? this.#begin("node-shutdown", entry);
    return joined.length > 0 ? this.#begin("node-join", entry) : this.#viewGroup;
  }

  #forQuorum(entry: JournalEntry, { quorate }: EventOf<"quorum">): EntryGroup | undefined {
    const view = this.#viewGroup;
    const recent = view && isRecent(view, entry) ? view : undefined;
    if (quorate) {
      this.#regainQuorum(entry);
      return recent;
    }
    const group = recent ?? this.#begin("quorum-loss", entry);
    group.kind = "quorum-loss";
    for (const node of this.#members) this.#open.set(`quorum ${node}`, group);
    return group;
  }

  #regainQuorum({ time }: JournalEntry): void {
    for (const node of this.#members) {
      const loss = this.#open.get(`quorum ${node}`);
      if (loss) loss.quorumRegainedAt = time;
      this.#open.delete(`quorum ${node}`);
    }
  }

  #forTransition(entry: JournalEntry, event: EventOf<"decided">): EntryGroup | undefined {
    const [firstLine] = event.summary;
    if (!firstLine) return undefined;
    if (this.#newChanges(event).length === 0) return this.#groupOfRepeated(firstLine);
    const cause = this.#causeOf(entry);
    const command = cause?.event.kind === "revision" ? (this.#causeOf(cause) ?? cause) : cause;
    const isRequested = command?.event.kind === "command" || command?.event.kind === "revision";
    if (cause?.event.kind === "check" && cause.event.isPassing) return this.#afterPassedCheck(entry, event, cause);
    const isByAdministrator = isRequested && !isAttributeUpdate(command);
    const related =
      (isByAdministrator ? undefined : this.#groupOfFault(entry, event)) ??
      this.#groupOfCause(entry) ??
      (isByAdministrator ? undefined : this.#relatedGroup(entry, event, isRequested));
    if (related) return related;
    if (!isRequested) return this.#begin("planned-change", entry);
    const group = this.#begin("planned-change", command);
    group.entries.push(command);
    if (cause) this.#groupOf.set(entryKey(cause.id), group);
    return group;
  }

  #newChanges({ summary }: EventOf<"decided">): SummaryLine[] {
    return summary.filter((line) => !this.#groupOfRepeated(line));
  }

  /**
   * Returns the incident of the check that a transition recovers from. It stays open while it keeps a resource stopped.
   */
  #groupOfFault({ time }: JournalEntry, event: EventOf<"decided">): EntryGroup | undefined {
    let found: EntryGroup | undefined;
    for (const { fault, from, change, subject } of this.#newChanges(event)) {
      const group = fault?.kind === "check" ? this.#open.get(`check ${fault.id} ${from}`) : undefined;
      if (!group || !isUnstable(group, time)) continue;
      // A recovery ends as a stop if the check fails on the target too.
      if (change === "stop" || change === "recover") this.#open.set(`resource ${primitiveId(subject)}`, group);
      found ??= group;
    }
    return found;
  }

  /**
   * Returns the incident for a transition that follows a passed check, and begins one if none is related. The move back
   * to a node whose check passes again is a planned change, unless the check is flapping.
   */
  #afterPassedCheck(entry: JournalEntry, event: EventOf<"decided">, passed: JournalEntry): EntryGroup {
    const failure = this.#groupOfCause(entry);
    const isFlapping = failure && isUnstable(failure, entry.time) && failuresIn(failure).length > 1;
    const related =
      this.#groupOfFault(entry, event) ?? this.#waitingIncident(event) ?? (isFlapping ? failure : undefined);
    if (related) return related;
    const group = this.#begin("planned-change", passed);
    group.entries.push(passed);
    return group;
  }

  /**
   * Returns the incident that a transition continues, or undefined. An attribute update is a cause of its own, unless
   * the transition continues the work of another incident.
   */
  #relatedGroup(entry: JournalEntry, event: EventOf<"decided">, followsAttribute: boolean): EntryGroup | undefined {
    const { leasesExpiredAt = Number.NEGATIVE_INFINITY } = event;
    const endsWait = ({ event: wait, time }: JournalEntry) =>
      wait.kind === "awaited" &&
      this.#open.has(`node ${wait.peer}`) &&
      Math.abs(entry.time - time - wait.forMs) <= FOLLOW_UP_MS;
    const loss = this.#lastLoss;
    if (loss && (entry.time - leasesExpiredAt <= FOLLOW_UP_MS || loss.entries.some(endsWait))) return loss;
    const continues = (group: EntryGroup | undefined) =>
      group && isRecent(group, entry) && (!followsAttribute || wasCutShort(group, event));
    return this.#waitingIncident(event) ?? [this.#active, this.#viewGroup].find(continues);
  }

  /** Returns the incident that has left one of the transition's nodes or resources in need of recovery. */
  #waitingIncident(event: EventOf<"decided">): EntryGroup | undefined {
    for (const { change, subject, from } of this.#newChanges(event)) {
      const group =
        this.#open.get(`node ${change === "fence" ? subject : from}`) ??
        this.#open.get(`shutdown ${from}`) ??
        this.#open.get(`resource ${primitiveId(subject)}`);
      if (group) return group;
    }
    return undefined;
  }

  #forResult(entry: JournalEntry, event: EventOf<"operation">): EntryGroup | undefined {
    const subject = `resource ${primitiveId(event.resource)}`;
    const group = entry.cause && (this.#groupOfAction(event) ?? this.#groupOfCause(entry));
    if (!isFailedOperation(event)) {
      if (event.operation === "start") this.#open.delete(subject);
      return group;
    }
    // A monitor finds a failure up to one interval late.
    const failure =
      group ??
      this.#open.get(subject) ??
      this.#unstableIncident(event, entry.time - event.interval) ??
      this.#begin("resource-failure", entry);
    this.#open.set(subject, failure);
    return failure;
  }

  #forCheck(entry: JournalEntry, event: EventOf<"check">): EntryGroup | undefined {
    const { check, node, isPassing, since } = event;
    const subject = `check ${check} ${node}`;
    if (isPassing) return this.#forFault(subject, entry, true);
    const group = this.#unstableIncident(event, since) ?? this.#begin("check-failure", entry);
    this.#open.set(subject, group);
    return group;
  }

  #unstableIncident(failure: EventOf<"operation" | "check">, time: number): EntryGroup | undefined {
    const id = primitiveId(failure.kind === "check" ? failure.check : failure.resource);
    const latest = this.#failures.get(id);
    const isBeingHandled =
      time - (latest?.unstableAt ?? 0) <= FOLLOW_UP_MS ||
      [`resource ${id}`, `check ${id} ${failure.node}`].some((subject) => this.#open.get(subject) === latest);
    const group = isBeingHandled ? latest : this.#symptoms.get(symptomOf(failure));
    return group && isUnstable(group, time) ? group : undefined;
  }

  /**
   * Marks the failures of a resource, or of all resources, as no longer recurring. With a cleanup, the administrator
   * declares them repaired.
   */
  #closeFailures(resource: string | undefined): void {
    for (const [id, group] of this.#failures) if ((resource ?? id) === id) delete group.unstableAt;
  }

  #forFencing(entry: JournalEntry, { record }: EventOf<"fencing">): EntryGroup | undefined {
    const group = this.#groupOfCause(entry) ?? this.#open.get(`node ${record.target}`);
    return group ?? (record.action === "on" ? undefined : this.#begin("fencing", entry));
  }

  #forFault(subject: string, entry: JournalEntry, hasEnded: boolean): EntryGroup | undefined {
    const group = hasEnded ? this.#open.get(subject) : this.#continue(subject, "fault", entry);
    if (group) group.fault = hasEnded ? "ended" : "lasts";
    if (hasEnded) this.#open.delete(subject);
    return group;
  }

  /** The view that a restarted daemon has joined is part of its crash. So is its loss, if the cluster was still waiting for it. */
  #forCrash(entry: JournalEntry): EntryGroup {
    const join = this.#viewGroup?.kind === "node-join" ? this.#viewGroup : undefined;
    const isWait = ({ event, time }: JournalEntry) =>
      event.kind === "awaited" && event.peer === entry.node && entry.time - time <= event.forMs;
    const loss =
      this.#lastLoss?.kind === "node-loss" && this.#lastLoss.entries.some(isWait) ? this.#lastLoss : undefined;
    if (join && loss) {
      this.groups.splice(this.groups.indexOf(join), 1);
      for (const each of join.entries) this.#groupOf.set(entryKey(each.id), loss);
      loss.entries.push(...join.entries);
      this.#viewGroup = loss;
    }
    const group = (join && (loss ?? join)) ?? this.#begin("fault", entry);
    group.kind = "fault";
    group.fault = "restarted";
    return group;
  }

  /** A node and each of its peers report a fault of its disk or executor. */
  #forReport(subject: string, entry: JournalEntry): EntryGroup {
    if (Math.abs(entry.time - (this.#open.get(subject)?.first.time ?? 0)) > STABLE_MS) this.#open.delete(subject);
    return this.#continue(subject, "fault", entry);
  }

  #continue(subject: string, kind: IncidentKind, entry: JournalEntry): EntryGroup {
    const group = this.#open.get(subject) ?? this.#begin(kind, entry);
    this.#open.set(subject, group);
    return group;
  }

  #begin(kind: IncidentKind, first: JournalEntry): EntryGroup {
    const group = { kind, first, entries: [] };
    this.groups.push(group);
    return group;
  }

  #causeOf({ cause }: JournalEntry): JournalEntry | undefined {
    return cause && this.#entries.get(entryKey(cause));
  }

  #groupOfCause({ cause }: JournalEntry): EntryGroup | undefined {
    return cause && this.#groupOf.get(entryKey(cause));
  }
}

export function isFencingConfirmation({ event }: JournalEntry): boolean {
  return event.kind === "command" && event.command.request === "confirm-fenced" && !event.refused;
}

export function isCrash({ event }: JournalEntry): boolean {
  return event.kind === "fault" && event.isCrash === true;
}

export function isFailureGroup({ kind }: EntryGroup): boolean {
  return kind === "resource-failure" || kind === "check-failure";
}

/** Returns the failures of the resource or check with which the incident began. */
export function failuresIn({ first, entries }: EntryGroup): EventOf<"operation" | "check">[] {
  const [subject] = subjectsOf(first.event);
  return entries
    .flatMap(({ event }) => (event.kind === "check" || event.kind === "operation" ? event : []))
    .filter((event) => event.kind === first.event.kind && subjectsOf(event)[0] === subject)
    .filter((event) => (event.kind === "check" ? !event.isPassing : isFailedOperation(event)));
}

/** Returns a key that is equal for the failures of one check, and for those of one resource with the same result. */
function symptomOf(event: EventOf<"operation" | "check">): string {
  if (event.kind === "check") return `check ${event.check}`;
  return `operation ${primitiveId(event.resource)} ${event.outcome} ${event.rc}`;
}

function subjectsOf(event: JournalEvent): readonly string[] {
  if (event.kind === "decided") return event.summary.map(({ subject }) => subject);
  if (event.kind === "operation") return [event.resource];
  return event.kind === "check" ? [event.check] : [];
}

/** Returns whether the journal records the dispatch of the action. It does not for monitors and notifications. */
export function hasDispatchEntry({ operation }: DispatchedAction): boolean {
  return operation !== "monitor" && operation !== "notify";
}

/**
 * Returns a key of the action's primitive and node, which matches it with its result. The result of an anonymous
 * clone's instance has no instance number.
 */
export function actionTarget({ resource, node }: DispatchedAction): string {
  return `${primitiveId(resource)} ${node}`;
}

/** Returns whether the group's last transition was aborted, and concerned a resource of the `next` one. */
function wasCutShort({ entries }: EntryGroup, next: EventOf<"decided">): boolean {
  const events = entries.map(({ event }) => event);
  const last = events.findLast((event) => event.kind === "decided");
  const end = events.findLast((event) => event.kind === "transition-ended");
  return last !== undefined && end?.how === "stopped" && subjectsOf(last).some((id) => subjectsOf(next).includes(id));
}

function isUnstable({ unstableAt = Number.NEGATIVE_INFINITY }: EntryGroup, time: number): boolean {
  return time - unstableAt <= STABLE_MS;
}

function isRecent({ entries }: EntryGroup, { time }: JournalEntry): boolean {
  return Math.abs(time - (entries.at(-1)?.time ?? 0)) <= FOLLOW_UP_MS;
}
