/**
 * Supervises a drain on both sides: verifies the path, restores rules after a firewall reload, and ends the drain.
 *
 * `poll` compares the saved state with the kernel, so it also recovers from a crash at any point of any step.
 */
import type { Millis } from "../../model/duration.js";
import { abortHold } from "./move.js";
import { doneFlag, forwardingFlag, holdingFlag, reportedRound, resetFlag, sentFlag } from "./reports.js";
import {
  type Address,
  addressOf,
  type Connection,
  clientOf,
  type DrainId,
  type Effect,
  type Forward,
  type HandoverState,
  type Hold,
  isRemote,
  SETTLE_MS,
  type Step,
  without,
} from "./state.js";

export const POLL_INTERVAL_MS: Millis = 1000;
/** How long the other side's report may be missing, as it is while its daemon restarts. */
const MISSING_REPORT_MS: Millis = 30_000;
/** How long the old holder announces the end of a drain. A node that misses it waits for MISSING_REPORT_MS. */
const DONE_REPORT_MS: Millis = 3000;
/** A path that carries nothing for this long is verified again. */
const QUIET_MS: Millis = 5000;
/** One lost packet does not prove that a path is broken. */
const PROOF_PACKETS = 2;
/** A next hop is also unresolved for a moment during its first resolution. */
const UNREACHABLE_MS: Millis = 2000;
/** Limits the size of a report. The old holder waits for any further clients until its deadline. */
const MAX_RESET_FLAGS = 32;

export interface Observation {
  /** The other nodes' flags (reports.ts), or undefined if the cluster cannot be queried. Read before `packets`. */
  readonly reports: readonly string[] | undefined;
  /** Packets forwarded (new holder) or received (old holder). No entry means that the nftables rules are gone. */
  readonly packets: Readonly<Record<DrainId, number>>;
  /** The addresses that are on a network interface. */
  readonly active: readonly Address[];
  /** The connections that this node serves, on the held addresses and on those whose forwarding rules are gone. */
  readonly connections: readonly Connection[];
  /** The addresses from which a local program is trying to connect to another host. */
  readonly connecting: readonly Address[];
  /** The holds whose routes are not as `add-routes` left them. */
  readonly misrouted: readonly DrainId[];
  /** The forwards whose next hop does not answer ARP or NDP. */
  readonly unresolved: readonly DrainId[];
  /** For each forward, the clients that this node has reset, because their packets bypass the forwarding rules. */
  readonly resetClients?: Readonly<Record<DrainId, readonly Address[]>>;
  /** The DC has set `FAILED_FLAG` on this node. */
  readonly hasServiceFailed?: boolean;
  /** The current `drain_timeout`, if it is known. It can shorten a drain, but not prolong it. */
  readonly drainTimeoutMs?: Millis | undefined;
  /** The limit that this node's standby sets on its holds. Infinity if it sets none, and undefined if that is unknown. */
  readonly standbyDrainMs?: Millis;
}

/** The state that is kept between polls. Losing it only restarts the timeouts. */
export interface PollMemory {
  readonly progress: Readonly<Record<DrainId, Progress>>;
  /** The holds that ended recently. */
  readonly done: readonly { readonly id: DrainId; readonly until: Millis }[];
  readonly standbyLimit?: StandbyLimit;
}

/** The last known `standbyDrainMs`, and when it was first seen. A drain that is already running gets that time from then on. */
interface StandbyLimit {
  readonly limitMs: Millis;
  readonly since: Millis;
}

export const NO_MEMORY: PollMemory = { progress: {}, done: [] };

interface Progress {
  /** When the other side last reported. */
  readonly reportedAt: Millis;
  readonly packets: number;
  /** Old holder: when a packet last arrived. New holder: when the next hop last answered. */
  readonly aliveAt: Millis;
  /** New holder only: the old holder's round, and `packets` when it was first seen. */
  readonly round: number;
  readonly baseline: number;
}

export interface Poll extends Step {
  readonly memory: PollMemory;
  /** This node's flags. */
  readonly report: readonly string[];
  readonly heldConnections: number;
  /** The time until the last hold ends. 0 if there is none. */
  readonly remainingMs: Millis;
}

/** The result for one hold or forward. Without `next`, it has ended. */
interface Outcome<T> {
  readonly next?: T;
  readonly progress?: Progress;
  readonly flags?: readonly string[];
  readonly effects: readonly Effect[];
}

export function poll(previous: HandoverState, memory: PollMemory, seen: Observation, now: Millis): Poll {
  const progressOf = (id: DrainId): Progress =>
    memory.progress[id] ?? { reportedAt: now, packets: 0, aliveAt: now, round: 0, baseline: 0 };
  const standbyLimit = trackStandbyLimit(memory.standbyLimit, seen, now);
  const endOf = (hold: Hold) => deadlineOf(hold, seen, standbyLimit);
  const holds = previous.holds.map((hold) => pollHold(hold, endOf(hold), progressOf(hold.id), seen, now));
  const forwards = previous.forwards.map((forward) => pollForward(forward, progressOf(forward.id), seen, now));
  const expired = previous.waits.filter(({ deadline }) => now >= deadline);
  const state = {
    holds: holds.flatMap(({ next }) => next ?? []),
    forwards: forwards.flatMap(({ next }) => next ?? []),
    waits: without(previous.waits, expired),
  };

  const outcomes = [...holds, ...forwards];
  const before = [...previous.holds, ...previous.forwards];
  const changed = expired.length > 0 || outcomes.some(({ next }, index) => next !== before[index]);
  const all = outcomes.flatMap(({ effects }) => effects);
  const loads = all.filter(({ kind }) => kind === "load-relay" || kind === "load-forwards");
  const effects: Effect[] = [
    ...without(all, loads),
    ...expired.map(({ id }): Effect => ({ kind: "remove-rules", id })),
    ...(changed ? [{ kind: "save", state } as const] : []),
    // A reload resets the counter, so the new round must be saved first.
    ...loads,
  ];
  const ended = previous.holds.filter(({ isEmpty }, index) => !isEmpty && !holds[index]?.next);
  const done = [
    ...memory.done.filter(({ until }) => now < until),
    ...ended.map(({ id }) => ({ id, until: now + DONE_REPORT_MS })),
  ];
  const progress = outcomes.flatMap((each) => (each.next && each.progress ? [[each.next.id, each.progress]] : []));
  return {
    state,
    effects,
    memory: { progress: Object.fromEntries(progress), done, ...(standbyLimit && { standbyLimit }) },
    report: [...outcomes.flatMap(({ flags }) => flags ?? []), ...done.map(({ id }) => doneFlag(id))],
    heldConnections: state.holds.flatMap((hold) => liveConnections(hold, seen)).length,
    remainingMs: Math.max(0, ...state.holds.map((hold) => endOf(hold) - now)),
  };
}

function trackStandbyLimit(
  last: StandbyLimit | undefined,
  { standbyDrainMs: limitMs }: Observation,
  now: Millis,
): StandbyLimit | undefined {
  if (limitMs === undefined || limitMs === last?.limitMs) return last;
  return limitMs === Infinity ? undefined : { limitMs, since: now };
}

function deadlineOf(
  { since, deadline }: Hold,
  { drainTimeoutMs = Infinity }: Observation,
  standby: StandbyLimit | undefined,
): Millis {
  const standbyEnd = standby ? Math.max(since, standby.since) + standby.limitMs : Infinity;
  return Math.min(deadline, since + drainTimeoutMs, standbyEnd);
}

function liveConnections({ id, address }: Hold, { connections, reports }: Observation): Connection[] {
  const flags = new Set(reports);
  return connections.filter((each) => addressOf(each) === address && !flags.has(resetFlag(id, clientOf(each))));
}

function pollHold(hold: Hold, deadline: Millis, last: Progress, seen: Observation, now: Millis): Outcome<Hold> {
  const { id, address } = hold;
  const connections = liveConnections(hold, seen);
  // The address has moved back or the move was interrupted, so the connections are ordinary ones again.
  if (seen.active.includes(address)) return { effects: [{ kind: "remove-hold", hold }] };
  if (now >= deadline) return { effects: abortHold(hold) };
  if (connections.length === 0 && now >= hold.since + SETTLE_MS) return { effects: abortHold(hold) };

  const reportedAt = lastReport(last, seen.reports?.includes(forwardingFlag(id)), now);
  const abandoned = now >= reportedAt + MISSING_REPORT_MS;
  const needsForwarding = connections.some(isRemote);
  const problem = localProblem(hold, seen) ?? (needsForwarding ? pathProblem(hold, seen, abandoned) : undefined);
  if (problem) return { effects: [...abortHold(hold), { kind: "fall-back", reason: problem }] };

  const packets = seen.packets[id] ?? 0;
  const aliveAt = packets === last.packets ? last.aliveAt : now;
  const flushed = seen.packets[id] === undefined;
  const quiet = packets > hold.baseline && now >= aliveAt + QUIET_MS;
  const next = flushed || quiet ? { ...hold, round: hold.round + 1, baseline: packets } : hold;
  return {
    next,
    progress: { ...last, reportedAt, packets, aliveAt },
    flags: needsForwarding ? [holdingFlag(id, next.round)] : [],
    effects: flushed ? [{ kind: "load-relay", holds: [next] }] : [],
  };
}

function localProblem({ id, address }: Hold, seen: Observation): string | undefined {
  if (seen.hasServiceFailed) return `the service at ${address} has failed during the drain`;
  if (seen.misrouted.includes(id)) return `the routing rules for ${address} were changed on the old holder`;
  // The replies go to the new holder, so such a server would answer its remaining clients with errors.
  if (seen.connecting.includes(address)) return `a server on the old holder opens connections from ${address}`;
  return undefined;
}

function pathProblem(
  { id, address, round, baseline }: Hold,
  seen: Observation,
  abandoned: boolean,
): string | undefined {
  if (abandoned) return `no node forwards the connections to ${address}`;
  if (seen.reports?.includes(sentFlag(id, round)) && seen.packets[id] === baseline)
    return `packets forwarded for ${address} do not arrive on the old holder: check its firewall and the switch's anti-spoofing filters`;
  return undefined;
}

function pollForward(forward: Forward, last: Progress, seen: Observation, now: Millis): Outcome<Forward> {
  const { id, address, node, nextHop } = forward;
  const removal: Effect = { kind: "remove-rules", id };
  const active = seen.active.includes(address);
  const flushed = seen.packets[id] === undefined;
  if (!active && (flushed || now >= forward.keepUntil)) return { effects: [removal] };

  const round = seen.reports && reportedRound(seen.reports, id);
  const reportedAt = lastReport(last, seen.reports && round !== undefined, now);
  const aliveAt = seen.unresolved.includes(id) ? last.aliveAt : now;
  const unreachable = now >= aliveAt + UNREACHABLE_MS;
  // The old holder applies a shorter timeout and reports the end. 0 also works without a daemon, as a purge needs.
  const done = seen.reports?.includes(doneFlag(id)) || seen.drainTimeoutMs === 0;
  if (done || unreachable || now >= Math.min(forward.deadline, reportedAt + MISSING_REPORT_MS)) {
    const effects: Effect[] = [removal];
    if (active) effects.push({ kind: "tickle", connections: forward.connections });
    if (active && unreachable) effects.push({ kind: "fall-back", reason: `${node} does not answer at ${nextHop}` });
    return { effects };
  }

  const packets = seen.packets[id] ?? 0;
  const isNewRound = round !== undefined && round !== last.round;
  const baseline = isNewRound || flushed ? packets : last.baseline;
  const progress = { reportedAt, packets, aliveAt, round: round ?? last.round, baseline };
  // Clients may have reused the ports of closed connections for new ones to this node.
  const next = flushed ? { ...forward, connections: without(forward.connections, seen.connections) } : forward;
  const resets = (seen.resetClients?.[id] ?? []).slice(0, MAX_RESET_FLAGS).map((client) => resetFlag(id, client));
  return {
    next,
    progress,
    flags: [
      forwardingFlag(id),
      ...resets,
      ...(packets >= baseline + PROOF_PACKETS ? [sentFlag(id, progress.round)] : []),
    ],
    effects: flushed ? [{ kind: "load-forwards", forwards: [next], waits: [] }] : [],
  };
}

/**
 * Returns the last time at which the other side's report was not known to be missing. `reported` is undefined while
 * this node's daemon is down, which says nothing about the other side.
 */
function lastReport({ reportedAt }: Progress, reported: boolean | undefined, now: Millis): Millis {
  return reported === false ? reportedAt : now;
}
