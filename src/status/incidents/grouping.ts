/**
 * Assigns journal entries to incidents. An entry follows its cause where it has one. The journal records no cause
 * across views or for timers, so those entries are matched by the node or resource that they concern.
 */
import { isFailedOperation } from "../../core/cib/operation-result.js";
import { entryKey, type JournalEntry } from "../../core/journal/entry.js";
import type { JournalEvent } from "../../core/journal/event.js";
import type { EntryGroup, IncidentKind } from "./incident.js";

export type EventOf<K extends JournalEvent["kind"]> = Extract<JournalEvent, { kind: K }>;

/** A transition without a recorded cause continues the incident that was active at most this long before. */
const FOLLOW_UP_MS = 2000;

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
  #members: readonly string[] = [];
  #viewGroup: EntryGroup | undefined;
  #lastLoss: EntryGroup | undefined;
  /** The incident of the last transition. */
  #active: EntryGroup | undefined;

  add(entry: JournalEntry): void {
    this.#entries.set(entryKey(entry.id), entry);
    const group = this.#chooseGroup(entry);
    if (!group) return;
    group.entries.push(entry);
    delete group.supersededAt;
    this.#groupOf.set(entryKey(entry.id), group);
  }

  #chooseGroup(entry: JournalEntry): EntryGroup | undefined {
    const { event, node } = entry;
    switch (event.kind) {
      case "view":
        for (const group of this.groups) group.supersededAt ??= entry.time;
        this.#members = event.members;
        // A DC that already has quorum records no change when a minority joins it.
        if (event.joined.length > 0 && !event.joined.includes(node) && !this.#open.has(`quorum ${node}`))
          this.#regainQuorum(entry);
        this.#viewGroup = this.#forView(entry, event);
        return this.#viewGroup;
      case "quorum":
        return this.#forQuorum(entry, event);
      case "decided": {
        const group = this.#forTransition(entry, event);
        this.#active = group ?? this.#active;
        return group;
      }
      case "operation":
        return this.#forResult(entry, event);
      case "fencing":
        return this.#forFencing(entry, event);
      case "ordered":
      case "transition-ended":
        return this.#groupOfCause(entry);
      case "command":
        return isFencingConfirmation(entry) ? this.#open.get(`node ${event.command.node}`) : undefined;
      case "retry":
        return this.#open.get(`resource ${event.resource}`);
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
      case "scheduler":
        return this.#forFault("scheduler", entry, event.error === undefined);
      case "stall":
      case "fault":
      case "repair":
        return this.#begin("fault", entry);
      default:
        return undefined;
    }
  }

  #forView(entry: JournalEntry, { lost, left, joined }: EventOf<"view">): EntryGroup | undefined {
    const shutdown = left.map((node) => this.#open.get(`shutdown ${node}`)).find(Boolean);
    for (const node of [...lost, ...left, ...joined]) this.#open.delete(`shutdown ${node}`);
    for (const node of joined) this.#open.delete(`node ${node}`);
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
    if (event.summary.length === 0) return undefined;
    const cause = this.#causeOf(entry);
    const command = cause?.event.kind === "revision" ? (this.#causeOf(cause) ?? cause) : cause;
    const isRequested = command?.event.kind === "command" || command?.event.kind === "revision";
    const related = this.#groupOfCause(entry) ?? (isRequested ? undefined : this.#relatedGroup(entry, event));
    if (related) return related;
    if (!isRequested) return this.#begin("planned-change", entry);
    const group = this.#begin("planned-change", command);
    group.entries.push(command);
    if (cause) this.#groupOf.set(entryKey(cause.id), group);
    return group;
  }

  #relatedGroup(entry: JournalEntry, { summary, leasesExpiredAt }: EventOf<"decided">): EntryGroup | undefined {
    if (leasesExpiredAt !== undefined && entry.time - leasesExpiredAt <= FOLLOW_UP_MS && this.#lastLoss)
      return this.#lastLoss;
    for (const { change, subject, from } of summary) {
      const group =
        this.#open.get(`node ${change === "fence" ? subject : from}`) ??
        this.#open.get(`shutdown ${from}`) ??
        this.#open.get(`resource ${subject}`);
      if (group) return group;
    }
    return [this.#active, this.#viewGroup].find((group) => group && isRecent(group, entry));
  }

  #forResult(entry: JournalEntry, event: EventOf<"operation">): EntryGroup | undefined {
    const subject = `resource ${event.resource}`;
    const group = this.#groupOfCause(entry);
    if (!isFailedOperation(event)) {
      if (event.operation === "start") this.#open.delete(subject);
      return group;
    }
    const failure = group ?? this.#open.get(subject) ?? this.#begin("resource-failure", entry);
    this.#open.set(subject, failure);
    return failure;
  }

  #forFencing(entry: JournalEntry, { record }: EventOf<"fencing">): EntryGroup | undefined {
    const group = this.#groupOfCause(entry) ?? this.#open.get(`node ${record.target}`);
    return group ?? (record.action === "on" ? undefined : this.#begin("fencing", entry));
  }

  #forFault(subject: string, entry: JournalEntry, hasEnded: boolean): EntryGroup | undefined {
    if (!hasEnded) return this.#continue(subject, "fault", entry);
    const group = this.#open.get(subject);
    this.#open.delete(subject);
    return group;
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

function isRecent({ entries }: EntryGroup, { time }: JournalEntry): boolean {
  return Math.abs(time - (entries.at(-1)?.time ?? 0)) <= FOLLOW_UP_MS;
}
