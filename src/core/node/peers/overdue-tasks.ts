/**
 * Times the work that this node waits for: disk writes, agent runs, acknowledgements of heartbeats, and, on the DC, the
 * replies of members. Time during which this process was stalled does not count.
 */

import { type AnnouncedFault, HUNG_EXECUTOR, isLocalFault } from "../../cluster/membership/faults.js";
import { overdueAfterMs } from "../../cluster/membership/state.js";
import { memberNames } from "../../cluster/membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { NodeInput } from "../../protocol/host-io.js";
import { buildMonitorSpec } from "../../resources/fencing/agent-spec.js";
import { baseConnectionTimeout, scaledTimeout } from "./connection-faults.js";
import type { NodeState, StepContext } from "./state.js";
import { updateProgress } from "./writer.js";

/** Lower bounds of the timeouts: disks are no faster with a short token. */
export const DISK_TIMEOUT_MS: Millis = 12_000;
/** Longer than the other timeouts, which name the cause more precisely. */
export const REPLY_TIMEOUT_MS: Millis = 30_000;
/** For starting an agent and killing it, in addition to its own timeout. */
const AGENT_GRACE_MS: Millis = 15_000;
/** Replaces the two above while another site may be counting down to a takeover, which does not allow for them. */
const EVACUATION_TIMEOUT_MS: Millis = 5000;
/** Longer than a file system stays frozen for a snapshot. */
const EXECUTOR_SILENCE_MS: Millis = 12_000;
/** How long each concurrent agent run can keep another one waiting for a slot. */
const AGENT_QUEUE_MS: Millis = 200;

/** A pending task with a timeout. A local fault is announced after `warnMs`, and acted on after `timeoutMs`. */
interface PendingTask {
  readonly key: string;
  readonly fault: AnnouncedFault;
  readonly warnMs: Millis;
  readonly timeoutMs: Millis;
}

/** The facts about the node's progress that later subsystems provide. */
export interface ProgressInputs {
  /** Leased addresses that expired while assigned to this node. */
  readonly expiredLeases: readonly string[];
  /** Whether this node has failed to write the newest revision. */
  readonly isUnwritten: boolean;
  /** Whether another site may be counting down to a takeover. */
  readonly isUrgent: boolean;
  /** The reachable peers whose newest heartbeat acknowledged one that was more than a token old. */
  readonly lateAcks: readonly NodeName[];
  /** See `Exclusions`. */
  readonly countsOnWitness: boolean;
  /** On the DC, by sequence number: the members that have yet to acknowledge each broadcast. */
  readonly broadcasts: Readonly<Record<number, { readonly members: readonly NodeName[] }>>;
}

/** Records the agent runs that this step has started or finished. */
export function trackAgentRuns(context: StepContext, input: NodeInput): void {
  const finished = finishedRuns(input);
  if (
    finished.length === 0 &&
    !context.effects.some(({ kind }) => kind === "run-operation" || kind === "run-fence-agent")
  )
    return;
  const runs = { ...context.state.peers.progress.runs };
  for (const correlationId of finished) delete runs[correlationId];
  const queueMs = AGENT_QUEUE_MS * (Object.keys(runs).length + context.effects.length);
  for (const effect of context.effects) {
    if (effect.kind === "run-fence-agent") {
      runs[effect.correlationId] = { queue: `fence ${effect.correlationId}`, timeoutMs: effect.run.timeoutMs };
    } else if (effect.kind === "run-operation") {
      const { operation } = effect;
      const deviceMs = operation.agent.class === "stonith" ? buildMonitorSpec(operation).run.timeoutMs : 0;
      runs[effect.correlationId] = {
        queue: operation.resource,
        timeoutMs: Math.max(operation.timeoutMs, deviceMs) + queueMs,
      };
    }
  }
  updateProgress(context, { runs });
}

function finishedRuns(input: NodeInput): readonly number[] {
  if (input.kind === "batch") return input.inputs.flatMap(finishedRuns);
  return input.kind === "operation-finished" || input.kind === "fence-agent-finished" ? [input.correlationId] : [];
}

/** Restarts the clock of the resource's running operation. */
export function extendAgentRun(context: StepContext, resource: ResourceId): void {
  const { runs, waitedMs } = context.state.peers.progress;
  const [key] = Object.entries(runs).find(([, { queue }]) => queue === resource) ?? [];
  if (key !== undefined) updateProgress(context, { waitedMs: { ...waitedMs, [key]: 0 } });
}

/** Adds the time since the last check to each pending task. Returns the faults of those that are overdue. */
export function advancePendingTasks(
  context: StepContext,
  inputs: ProgressInputs,
): Record<"warned" | "expired", readonly AnnouncedFault[]> {
  const { state, now } = context;
  const elapsedMs = Math.min(now.mono - state.peers.progress.checkedAt, overdueAfterMs(state.membership));
  const waitedMs: Record<string, Millis> = {};
  const warned: AnnouncedFault[] = [];
  const expired: AnnouncedFault[] = [];
  for (const { key, fault, warnMs, timeoutMs } of [
    ...pendingDiskWrites(state),
    ...pendingExecutorReply(state),
    ...pendingAgentRuns(state, inputs.isUrgent),
    ...pendingMemberReplies(state, inputs),
    ...pendingAcks(state, inputs),
  ]) {
    const previous = state.peers.progress.waitedMs[key];
    const totalMs = previous === undefined ? 0 : previous + elapsedMs;
    waitedMs[key] = totalMs;
    if (totalMs >= warnMs) warned.push(fault);
    if (totalMs >= timeoutMs) expired.push(fault);
  }
  updateProgress(context, { waitedMs, checkedAt: now.mono });
  return { warned, expired };
}

/**
 * Returns the disk writes to time. Only the oldest write is timed, so a backlog is not a fault. A slow journal write
 * only causes a warning.
 */
function pendingDiskWrites(state: NodeState): readonly PendingTask[] {
  const limitMs = scaledTimeout(DISK_TIMEOUT_MS, state);
  return [false, true].flatMap((isJournal): PendingTask[] => {
    const [key] = Object.entries(state.writes).find(([, { kind }]) => (kind === "journal") === isJournal) ?? [];
    const timeoutMs = isJournal ? Number.POSITIVE_INFINITY : limitMs;
    return key === undefined ? [] : [{ key, fault: { kind: "disk", subject: "" }, warnMs: limitMs / 2, timeoutMs }];
  });
}

/** Returns a task to time while the executor is silent. Only an overdue agent run makes the node withdraw. */
function pendingExecutorReply({ peers, settings }: NodeState): readonly PendingTask[] {
  if (!peers.progress.isExecutorSilent) return [];
  const warnMs = Math.max(EXECUTOR_SILENCE_MS, 2 * settings.tokenMs);
  return [{ key: "executor", fault: HUNG_EXECUTOR, warnMs, timeoutMs: Number.POSITIVE_INFINITY }];
}

/** Returns the agent runs to time. The operations of a resource run one after another, so only the first is timed. */
function pendingAgentRuns(state: NodeState, isUrgent: boolean): readonly PendingTask[] {
  const graceMs = scaledTimeout(isUrgent ? EVACUATION_TIMEOUT_MS : AGENT_GRACE_MS, state);
  const firstByQueue = new Map<string, PendingTask>();
  for (const [key, { queue, timeoutMs }] of Object.entries(state.peers.progress.runs)) {
    if (firstByQueue.has(queue)) continue;
    const fault: AnnouncedFault = { kind: "executor", subject: "" };
    firstByQueue.set(queue, { key, fault, warnMs: timeoutMs + graceMs / 2, timeoutMs: timeoutMs + graceMs });
  }
  return [...firstByQueue.values()];
}

/**
 * Returns a task to time for each peer whose acknowledgements are late. A single late acknowledgement is no fault: it
 * follows every stall of the peer.
 */
function pendingAcks({ settings: { tokenMs } }: NodeState, { lateAcks }: ProgressInputs): readonly PendingTask[] {
  return lateAcks.map((subject) => ({
    key: `slow ${subject}`,
    fault: { kind: "slow", subject },
    warnMs: tokenMs,
    timeoutMs: tokenMs,
  }));
}

/** Returns the oldest reply that the DC is still waiting for from each member. */
function pendingMemberReplies(state: NodeState, { isUrgent, broadcasts }: ProgressInputs): readonly PendingTask[] {
  const { dc, settings } = state;
  const { progress } = state.peers;
  if (!dc) return [];
  const timeoutMs = isUrgent
    ? scaledTimeout(EVACUATION_TIMEOUT_MS, state)
    : Math.max(REPLY_TIMEOUT_MS, 2 * baseConnectionTimeout(state));
  const pending = Object.entries(broadcasts);
  return memberNames(dc.view).flatMap((node): PendingTask[] => {
    // A member that knows of its own fault decides by itself whether to withdraw.
    if (node === settings.self || progress.faults[node]?.some(isLocalFault)) return [];
    const awaited = dc.reports[node] ? pending.find(([, { members }]) => members.includes(node))?.[0] : "report";
    if (awaited === undefined) return [];
    const key = `${dc.view.id.epoch} ${node} ${awaited}`;
    return [{ key, fault: { kind: "unresponsive", subject: node }, warnMs: timeoutMs, timeoutMs }];
  });
}
