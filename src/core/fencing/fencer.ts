/**
 * The fencer: tries the devices that can fence a node until one confirms. It runs on the DC only, so that a second
 * request for the same node joins the first.
 *
 * In: fencing requests, fence agent results, membership, the time.
 * Out: fence agents to run and where to run them; exactly one outcome per attempt.
 * Never: a node fences itself with a device; one DC runs two attempts on a node at once; success is reported without a
 * device's confirmation or the guarantee that the node's watchdog has reset it (watchdog-wait.ts).
 *
 * A new DC starts from scratch, but prefers the member that ran the previous DC's command. That member answers with the
 * earlier result instead of fencing again (node/fencer/agent-runs.ts). Unfencing (`on`) takes the same path, and
 * fencing preempts it. attempt.ts and outcome.ts implement a single attempt.
 * Rules: Pacemaker Explained, "Fencing" and "Unfencing".
 */

import type { NodeName } from "../model/names.js";
import { chainStep, type Now } from "../model/step.js";
import { cause, storedText, trace } from "../model/trace.js";
import { advanceAttempt, handleAgentResult, handleDelayExpired, startQueuedCommands } from "./attempt.js";
import type {
  FenceRequest,
  FencerEffect,
  FencerEnvironment,
  FencerInput,
  FencerState,
  FencerStep,
  FencingAttempt,
} from "./fencer-state.js";
import { newFencer, withAttempt } from "./fencer-state.js";
import { cancelAttempt, pendingRecord, repeatedFencingDelay, retryKey } from "./outcome.js";
import { updateWatchdogWaits } from "./watchdog-wait.js";

export function stepFencer(state: FencerState, input: FencerInput, env: FencerEnvironment, now: Now): FencerStep {
  const handled = chainStep(handleInput(state, input, env, now), (next) => startDeferredRequests(next, env, now));
  return chainStep(handled, (next) => startQueuedCommands(next, env, now));
}

function handleInput(state: FencerState, input: FencerInput, env: FencerEnvironment, now: Now): FencerStep {
  switch (input.kind) {
    case "request":
      return handleRequest(state, input.request, env, now);
    case "agent-finished":
      return handleAgentResult(state, input.correlationId, input.result, env, now);
    case "changed":
      return chainStep(resendCommands({ ...state, answers: {} }, env, now), (next) =>
        chainStep(retryLostCommands(next, env, now), (updated) => updateWatchdogWaits(updated, env, now)),
      );
    case "scheduled":
      return cancelUnneededAttempts(state, input.targets, now);
    case "time":
      return chainStep(timeOutCommands(state, env, now), (next) =>
        chainStep(expireDelays(next, env, now), (updated) => updateWatchdogWaits(updated, env, now)),
      );
  }
}

/** The monotonic time in milliseconds at which the fencer next needs a `time` input, or Infinity. */
export function fencerDeadline(state: FencerState): number {
  const deadlines = Object.values(state.attempts).flatMap(({ phase }) => ("until" in phase ? [phase.until] : []));
  return Math.min(Number.POSITIVE_INFINITY, ...deadlines);
}

/** Drops all attempts when this node stops being the DC. Keeps the counter, so that correlation ids are not reused. */
export function resetFencer(state: FencerState): FencerState {
  return { ...newFencer(state.randomSeed), nextId: state.nextId };
}

/** The next monotonic time in milliseconds at which a retry backoff ends, or Infinity. */
export function nextRetryTime(state: FencerState, now: number): number {
  const retryTimes = Object.values(state.retryState)
    .map((retry) => retry.notBefore)
    .filter((time) => time > now);
  return Math.min(Number.POSITIVE_INFINITY, ...retryTimes);
}

function handleRequest(state: FencerState, fenceRequest: FenceRequest, env: FencerEnvironment, now: Now): FencerStep {
  const current = state.attempts[fenceRequest.target];
  const isFencing = fenceRequest.action !== "on";
  if (current && isFencing && current.request.action === "on") {
    return chainStep(
      cancelAttempt(state, current, cause("superseded", [], "superseded by a fencing request"), now),
      (next) => handleRequest(next, fenceRequest, env, now),
    );
  }
  if (current && !current.successReported) {
    const joinsCurrent = isFencing || current.request.action === "on";
    return joinsCurrent ? { state, effects: [] } : rejectRequest(state, fenceRequest, "the node is being fenced");
  }
  const retry = state.retryState[retryKey(fenceRequest)];
  if (retry && now.mono < retry.notBefore) {
    const seconds = Math.ceil((retry.notBefore - now.mono) / 1000);
    return rejectRequest(state, fenceRequest, `attempt ${retry.count} failed; retrying in ${seconds} s`);
  }
  if (current?.phase.kind === "running")
    return { state: withAttempt(state, { ...current, nextRequest: fenceRequest }), effects: [] };
  return startAttempt(state, fenceRequest, env, now);
}

/** Starts the requests that were waiting for a running command to finish. */
function startDeferredRequests(state: FencerState, env: FencerEnvironment, now: Now): FencerStep {
  const deferred = Object.values(state.attempts).flatMap(({ nextRequest, phase }) =>
    nextRequest && phase.kind === "deciding" ? [nextRequest] : [],
  );
  return deferred.reduce<FencerStep>(
    (result, fenceRequest) => chainStep(result, (next) => startAttempt(next, fenceRequest, env, now)),
    {
      state,
      effects: [],
    },
  );
}

function rejectRequest(state: FencerState, fenceRequest: FenceRequest, reason: string): FencerStep {
  return { state, effects: [{ kind: "ended", request: fenceRequest, succeeded: false, reason }] };
}

function startAttempt(state: FencerState, fenceRequest: FenceRequest, env: FencerEnvironment, now: Now): FencerStep {
  const delay = fenceRequest.action === "on" ? undefined : repeatedFencingDelay(state, fenceRequest.target, now);
  const attempt: FencingAttempt = {
    id: `${fenceRequest.target}.${now.wall}.${state.nextId}`,
    request: delay ? { ...fenceRequest, delays: [...(fenceRequest.delays ?? []), delay] } : fenceRequest,
    levels: undefined,
    mayQueryDevices: false,
    tries: 0,
    triedOn: [],
    delayedDevices: [],
    failures: [],
    needed: true,
    successReported: false,
    phase: { kind: "deciding" },
  };
  const started: FencerStep = {
    state: { ...withAttempt(state, attempt), nextId: state.nextId + 1 },
    effects: [
      { kind: "record", record: pendingRecord(attempt, env, now) },
      trace(
        "warn",
        "fencing.started",
        { action: fenceRequest.action, target: fenceRequest.target, cause: storedText(fenceRequest.reason) },
        `Fencing ${fenceRequest.target} (${fenceRequest.action}): ${fenceRequest.reason}`,
      ),
    ],
  };
  return chainStep(started, (next) => advanceAttempt(next, fenceRequest.target, env, now));
}

/** Restarts the commands whose executor has left the view, since their results will never arrive. */
function retryLostCommands(state: FencerState, env: FencerEnvironment, now: Now): FencerStep {
  const lost = Object.values(state.attempts).filter(
    ({ phase }) => phase.kind === "running" && !env.members.includes(phase.node),
  );
  return lost.reduce<FencerStep>(
    (result, attempt) =>
      chainStep(result, (next) =>
        advanceAttempt(
          withAttempt(next, { ...attempt, phase: { kind: "deciding" } }),
          attempt.request.target,
          env,
          now,
        ),
      ),
    { state, effects: [] },
  );
}

/**
 * Cancels the attempts on nodes that the latest transition no longer fences, for example because they rejoined. An
 * action that is in flight cannot be recalled, but it is not retried if it fails.
 */
function cancelUnneededAttempts(state: FencerState, targets: readonly NodeName[], now: Now): FencerStep {
  const attempts = Object.values(state.attempts).map((attempt) => dropUnneededRequest(attempt, targets));
  const fencings = attempts.filter(({ successReported, request: { action } }) => !successReported && action !== "on");
  const updated: FencerState = {
    ...state,
    attempts: Object.fromEntries(attempts.map((each) => [each.request.target, each])),
  };
  return fencings.reduce<FencerStep>(
    (result, attempt) =>
      chainStep(result, (next) => {
        const needed = targets.includes(attempt.request.target);
        if (needed || isActionInFlight(attempt))
          return { state: withAttempt(next, { ...attempt, needed }), effects: [] };
        return cancelAttempt(next, attempt, cause("not-needed", [], "no longer needed"), now);
      }),
    { state: updated, effects: [] },
  );
}

function dropUnneededRequest(attempt: FencingAttempt, targets: readonly NodeName[]): FencingAttempt {
  const { nextRequest, ...rest } = attempt;
  return nextRequest && !targets.includes(nextRequest.target) ? rest : attempt;
}

function isActionInFlight({ phase }: FencingAttempt): boolean {
  return phase.kind === "running" && phase.command.kind === "action";
}

/** Resends running commands and pending records after a view change, which may have lost any of them. */
function resendCommands(state: FencerState, env: FencerEnvironment, now: Now): FencerStep {
  const { members, status } = env;
  const attempts = Object.values(state.attempts);
  const isPending = ({ id }: FencingAttempt) =>
    status.fencing.some((record) => record.id === id && record.state === "pending");
  const records = attempts
    .filter((attempt) => !attempt.successReported && !isPending(attempt))
    .map((attempt) => ({ kind: "record" as const, record: pendingRecord(attempt, env, now) }));
  const commands = attempts.flatMap<FencerEffect>(({ phase }) =>
    phase.kind === "running" && members.includes(phase.node)
      ? [{ kind: "run", node: phase.node, correlationId: phase.correlationId, run: phase.run }]
      : [],
  );
  return { state, effects: [...records, ...commands] };
}

function timeOutCommands(state: FencerState, env: FencerEnvironment, now: Now): FencerStep {
  const overdue = Object.values(state.attempts).flatMap(({ phase }) =>
    phase.kind === "running" && phase.until <= now.mono ? [phase] : [],
  );
  return overdue.reduce<FencerStep>(
    (result, { correlationId, node, run: { timeoutMs } }) =>
      chainStep(result, (next) => {
        const exitReason = `no answer from ${node}`;
        const timeout = { kind: "timed-out", rc: 1, output: "", exitReason, execMs: timeoutMs } as const;
        return handleAgentResult(next, correlationId, timeout, env, now);
      }),
    { state, effects: [] },
  );
}

function expireDelays(state: FencerState, env: FencerEnvironment, now: Now): FencerStep {
  const expired = Object.values(state.attempts).filter(
    ({ phase }) => phase.kind === "delayed" && phase.until <= now.mono,
  );
  return expired.reduce<FencerStep>(
    (result, attempt) => chainStep(result, (next) => handleDelayExpired(next, attempt, env, now)),
    {
      state,
      effects: [],
    },
  );
}
