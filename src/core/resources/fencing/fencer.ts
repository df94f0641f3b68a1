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

import { assertNever } from "../../model/invariant.js";
import type { NodeName } from "../../model/names.js";
import { mapValues } from "../../model/records.js";
import type { Now, Step } from "../../model/step.js";
import { cause, storedText } from "../../model/trace.js";
import { advanceAttempt, handleAgentResult, runNextAction, startQueuedCommands } from "./attempt.js";
import {
  type FenceRequest,
  FencerContext,
  type FencerEffect,
  type FencerEnvironment,
  type FencerInput,
  type FencerState,
  type FencingAttempt,
  newFencer,
} from "./fencer-state.js";
import { cancelAttempt, currentBackoff, NOT_NEEDED, pendingRecord, repeatedFencingDelay } from "./outcome.js";
import { updateWatchdogWaits } from "./watchdog-wait.js";

export function stepFencer(
  state: FencerState,
  input: FencerInput,
  env: FencerEnvironment,
  now: Now,
): Step<FencerState, FencerEffect> {
  const context = new FencerContext(state, env, now);
  handleInput(context, input);
  startDeferredRequests(context);
  startQueuedCommands(context);
  return { state: context.state, effects: context.effects };
}

function handleInput(context: FencerContext, input: FencerInput): void {
  switch (input.kind) {
    case "request":
      handleRequest(context, input.request);
      break;
    case "agent-finished":
      handleAgentResult(context, input.correlationId, input.result);
      break;
    case "changed":
      context.update({ answers: {} });
      resendCommands(context);
      retryLostCommands(context);
      updateWatchdogWaits(context);
      break;
    case "scheduled":
      cancelUnneededAttempts(context, input.targets);
      break;
    case "time":
      timeOutCommands(context);
      expireDelays(context);
      updateWatchdogWaits(context);
      break;
    default:
      assertNever(input);
  }
}

/** Returns the monotonic time in milliseconds at which the fencer next needs a `time` input, or Infinity. */
export function fencerDeadline(state: FencerState): number {
  const deadlines = Object.values(state.attempts).flatMap(({ phase }) => ("until" in phase ? [phase.until] : []));
  return Math.min(Number.POSITIVE_INFINITY, ...deadlines);
}

/** Drops all attempts when this node stops being the DC. Keeps the counter, so that correlation ids are not reused. */
export function resetFencer(state: FencerState): FencerState {
  return { ...newFencer(state.randomSeed), nextId: state.nextId };
}

/** Returns the next monotonic time in milliseconds at which a retry backoff ends, or Infinity. */
export function nextRetryTime(state: FencerState, now: number): number {
  const retryTimes = Object.values(state.retryState)
    .map((retry) => retry.notBefore)
    .filter((time) => time > now);
  return Math.min(Number.POSITIVE_INFINITY, ...retryTimes);
}

function handleRequest(context: FencerContext, request: FenceRequest): void {
  const { state, now } = context;
  const current = state.attempts[request.target];
  const retry = currentBackoff(context, request);
  const isFencing = request.action !== "on";
  const reject = (reason: string) => context.effects.push({ kind: "ended", request, succeeded: false, reason });
  if (current && isFencing && current.request.action === "on") {
    cancelAttempt(context, current, cause("superseded", [], "superseded by a fencing request"));
    handleRequest(context, request);
  } else if (current && !current.successReported) {
    const joinsCurrent = isFencing || current.request.action === "on";
    if (!joinsCurrent) reject("the node is being fenced");
  } else if (retry && now.mono < retry.notBefore)
    reject(`attempt ${retry.count} failed; retrying in ${Math.ceil((retry.notBefore - now.mono) / 1000)} s`);
  else if (current?.phase.kind === "running") context.setAttempt({ ...current, nextRequest: request });
  else startAttempt(context, request);
}

/** Starts the requests that were waiting for a running command to finish. */
function startDeferredRequests(context: FencerContext): void {
  for (const { nextRequest, phase } of Object.values(context.state.attempts))
    if (nextRequest && phase.kind === "deciding") startAttempt(context, nextRequest);
}

function startAttempt(context: FencerContext, request: FenceRequest): void {
  const { target, action, reason, delays = [] } = request;
  const { nextId } = context.state;
  const delay = action === "on" ? undefined : repeatedFencingDelay(context, target);
  const attempt: FencingAttempt = {
    id: `${target}.${context.now.wall}.${nextId}`,
    request: delay ? { ...request, delays: [...delays, delay] } : request,
    levels: undefined,
    mayQueryDevices: false,
    tries: 0,
    triedOn: [],
    delayedDevices: [],
    failures: [],
    failedDevices: [],
    needed: true,
    successReported: false,
    phase: { kind: "deciding" },
  };
  context.update({ nextId: nextId + 1 });
  context.effects.push({ kind: "record", record: pendingRecord(context, attempt) });
  const fields = { action, target, cause: storedText(reason) };
  context.trace("warn", "fencing.started", fields, `Fencing ${target} (${action}): ${reason}`);
  advanceAttempt(context, attempt);
}

/** Restarts the commands whose executor has left the view, since their results will never arrive. */
function retryLostCommands(context: FencerContext): void {
  for (const attempt of Object.values(context.state.attempts))
    if (attempt.phase.kind === "running" && !context.env.members.includes(attempt.phase.node))
      advanceAttempt(context, { ...attempt, phase: { kind: "deciding" } });
}

/**
 * Cancels the attempts on nodes that the latest transition no longer fences, for example because they rejoined. An
 * action that is in flight cannot be recalled, but it is not retried if it fails.
 */
function cancelUnneededAttempts(context: FencerContext, targets: readonly NodeName[]): void {
  context.update({ attempts: mapValues(context.state.attempts, (attempt) => dropUnneededRequest(attempt, targets)) });
  for (const attempt of Object.values(context.state.attempts)) {
    if (attempt.successReported || attempt.request.action === "on") continue;
    const needed = targets.includes(attempt.request.target);
    if (needed || isActionInFlight(attempt)) context.setAttempt({ ...attempt, needed });
    else cancelAttempt(context, attempt, NOT_NEEDED);
  }
}

function dropUnneededRequest(attempt: FencingAttempt, targets: readonly NodeName[]): FencingAttempt {
  const { nextRequest, ...rest } = attempt;
  return nextRequest && !targets.includes(nextRequest.target) ? rest : attempt;
}

function isActionInFlight({ phase }: FencingAttempt): boolean {
  return phase.kind === "running" && phase.command.kind === "action";
}

/** Resends running commands and pending records after a view change, which may have lost any of them. */
function resendCommands(context: FencerContext): void {
  const { members, status } = context.env;
  const attempts = Object.values(context.state.attempts);
  for (const attempt of attempts) {
    const isPending = status.fencing.some(({ id, state }) => id === attempt.id && state === "pending");
    if (!attempt.successReported && !isPending)
      context.effects.push({ kind: "record", record: pendingRecord(context, attempt) });
  }
  for (const { phase } of attempts)
    if (phase.kind === "running" && members.includes(phase.node))
      context.effects.push({ kind: "run", node: phase.node, correlationId: phase.correlationId, run: phase.run });
}

function timeOutCommands(context: FencerContext): void {
  for (const { phase } of Object.values(context.state.attempts)) {
    if (phase.kind !== "running" || phase.until > context.now.mono) continue;
    const timeout = { kind: "timed-out", rc: 1, output: "", exitReason: "", execMs: phase.run.timeoutMs } as const;
    handleAgentResult(context, phase.correlationId, { ...timeout, silentNode: phase.node });
  }
}

function expireDelays(context: FencerContext): void {
  for (const attempt of Object.values(context.state.attempts))
    if (attempt.phase.kind === "delayed" && attempt.phase.until <= context.now.mono) runNextAction(context, attempt);
}
