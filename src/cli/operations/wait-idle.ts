/**
 * Waits until the cluster is idle.
 *
 * A node's view lags behind the DC's, so a single idle state proves little: the cluster must stay idle for QUIET_MS.
 * Some work never finishes, such as fencing an unreachable node, so the wait times out and names that work.
 */

import { mayBeUnit } from "../../core/cib/agent-traits.js";
import { isProbe } from "../../core/cib/operations/operation-result.js";
import { describeSchedulerError } from "../../core/cib/status.js";
import { inputWithoutSecrets } from "../../core/client/scheduler-input.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { sortedKeys } from "../../core/model/names.js";
import { timerDelay } from "../../core/model/timer-delay.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { tryView } from "../../core/scheduler/checked-view.js";
import { runScheduler } from "../../core/scheduler/pipeline.js";
import { describeRequest } from "../../status/text/request-lines.js";
import { CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { awaitedDrains, drainReporter } from "./drain-progress.js";
import type { SessionServices } from "./session-services.js";

const QUIET_MS = 1000;
const TIMEOUT_MS = 300_000;

/** Describes the work in flight as far as this node knows. Returns undefined if the cluster is idle. */
export function describeActivity(state: ClusterState): string | undefined {
  if (state.dc === undefined) return "the cluster has no DC";
  if (state.status.schedulerError !== undefined) return describeSchedulerError(state.status.schedulerError);
  const [request] = state.status.oneShotRequests;
  if (request) return describeRequest(request);
  const fencing = state.status.fencing.find((record) => record.state === "pending");
  if (fencing) return `${fencing.action} of ${fencing.target}`;
  return state.activity || pendingOperation(state) || (state.dc === state.self ? undefined : dueProbe(state));
}

/** A probe has no pending record, so only the DC knows that it runs. The other nodes ask the scheduler. */
function dueProbe(state: ClusterState): string | undefined {
  const input = inputWithoutSecrets(state, Date.now());
  if (!state.quorate || !tryView(input)?.observation.instances.some(({ unprobed }) => unprobed.length > 0))
    return undefined;
  const probe = dueActions(state).find(isProbe);
  return probe && `probe of ${probe.resource} on ${probe.node}`;
}

/** Describes a start of one of these resources that a slow DC has yet to dispatch. */
export function describeDueStart(state: ClusterState, resources: readonly string[]): string | undefined {
  const start = dueActions(state).find((each) => each.operation === "start" && resources.includes(each.resource));
  return start && `start of ${start.resource} on ${start.node}`;
}

function dueActions(state: ClusterState) {
  const actions = unlessThrown(() => runScheduler(inputWithoutSecrets(state, Date.now())).graph.actions) ?? [];
  return actions.filter((action) => action.kind === "resource");
}

function pendingOperation(state: ClusterState): string | undefined {
  for (const node of sortedKeys(state.status.nodes)) {
    const { state: nodeState, operations } = state.status.nodes[node] ?? { operations: {} };
    if (nodeState !== "member") continue;
    const pending = Object.values(operations).find((record) => record.outcome === "pending");
    if (pending) return `${pending.operation} of ${pending.resource} on ${node}`;
  }
  return undefined;
}

/** Whether a member is starting or stopping a systemd unit, whose time limit only that member knows. */
export function awaitsUnit({ status }: ClusterState): boolean {
  return Object.values(status.nodes)
    .flatMap(({ state, operations }) => (state === "member" ? Object.values(operations) : []))
    .some(({ outcome, agent }) => outcome === "pending" && mayBeUnit(agent));
}

export async function waitUntilIdle(session: SessionServices, timeoutMs?: number): Promise<void> {
  await waitUntilQuiet(session, describeActivity, timeoutMs);
}

/**
 * Watches the cluster until `describeWork` has returned undefined for QUIET_MS, and returns the last state.
 * `describeWork` is called once per state, in order. Throws CommandError (exit code 124) after `timeoutMs`.
 * A drain or a unit has its own deadline, so the default timeout starts only when that has passed.
 */
export async function waitUntilQuiet(
  session: SessionServices,
  describeWork: (state: ClusterState) => string | undefined,
  timeoutMs?: number,
): Promise<ClusterState> {
  const states = session.states()[Symbol.asyncIterator]();
  const startedAt = performance.now();
  let deadline = startedAt + (timeoutMs ?? TIMEOUT_MS);
  const reportDrains = drainReporter(session);
  let nextState = states.next();
  let lastState: ClusterState | undefined;
  let idleSinceMs: number | undefined;
  let activity: string | undefined;
  for (;;) {
    const wakeAtMs = idleSinceMs === undefined ? deadline : idleSinceMs + QUIET_MS;
    const result = await withTimeout(nextState, wakeAtMs - performance.now());
    if (result === "timed-out" && lastState && idleSinceMs !== undefined) return lastState;
    if (timeoutMs === undefined && lastState && awaitsUnit(lastState)) {
      deadline = Math.max(deadline, performance.now() + TIMEOUT_MS);
      if (result === "timed-out") continue;
    }
    if (result === "timed-out")
      throw new CommandError(
        ExitCode.timeout,
        `timed out after ${Math.round(deadline - startedAt) / 1000}s: ${activity}`,
      );
    if (result.done)
      throw new CommandError(
        ExitCode.disconnected,
        "lost the connection to the daemon while waiting; check the result with `crm status`",
      );
    lastState = result.value;
    activity = describeWork(lastState);
    if (activity !== undefined) reportDrains(lastState);
    for (const drain of timeoutMs === undefined ? awaitedDrains(lastState) : [])
      deadline = Math.max(deadline, performance.now() + drain.deadline - Date.now() + TIMEOUT_MS);
    idleSinceMs = activity === undefined ? (idleSinceMs ?? performance.now()) : undefined;
    nextState = states.next();
  }
}

/** Returns the result of `promise`, or "timed-out" if it has not settled within `timeoutMs`. */
export async function withTimeout<T>(promise: Promise<T>, timeoutMs: number): Promise<T | "timed-out"> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<"timed-out">((resolve) => {
    timer = setTimeout(() => resolve("timed-out"), timerDelay(timeoutMs));
  });
  try {
    return await Promise.race([promise, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
