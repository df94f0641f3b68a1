/**
 * Drives one fencing attempt through its levels and devices: target queries, delays, retries and fallback.
 * device-command.ts runs the individual commands.
 *
 * A failed command is retried on another member if there is one, because the fault may be in the first member's path to
 * the device. After a timeout, only members that have not tried yet are used: the same member would just time out
 * again. When a level fails, the next level is tried. Without a topology, each device that can fence the target is a
 * level of its own, and devices with a static host list come before devices that must be queried.
 */

import { formatDuration } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { nextRandom } from "../model/prng.js";
import { chainStep, type Now } from "../model/step.js";
import { type Cause, cause, causeCode, joinCauses, trace } from "../model/trace.js";
import type { FenceAgentResult } from "./agent-call.js";
import { deviceDelay } from "./delay.js";
import { type FenceDevice, fenceDevices, maxTries } from "./device.js";
import { candidateExecutors, isBusy, runOrQueueCommand, withProgress } from "./device-command.js";
import type { DeviceCommand, FencerEnvironment, FencerState, FencerStep, FencingAttempt } from "./fencer-state.js";
import { withAttempt } from "./fencer-state.js";
import {
  abandonPowerOn,
  cancelAttempt,
  failAttempt,
  repeatedFencingDelay,
  reportPoweredOff,
  succeedAttempt,
} from "./outcome.js";
import { sbdFailure } from "./sbd.js";
import { checkTarget, isOff, isValidAnswer, withAnswer } from "./targets.js";
import { findTopologyLevels, type LevelStep, type PlannedLevel, planLevel } from "./topology.js";
import { startWatchdogWait, watchdogUnusableCause } from "./watchdog-wait.js";

/** Takes the next step of the attempt on `target`: plan its levels, query a device, wait, fence, or finish. */
export function advanceAttempt(state: FencerState, target: NodeName, env: FencerEnvironment, now: Now): FencerStep {
  const attempt = state.attempts[target];
  if (!attempt) return { state, effects: [] };
  const planned = attempt.levels ? attempt : planLevels(state, attempt, env);
  return runNextAction(withAttempt(state, planned), planned, env, now);
}

function planLevels(state: FencerState, attempt: FencingAttempt, env: FencerEnvironment): FencingAttempt {
  const { target, action } = attempt.request;
  const devices = fenceDevices(env.configuration);
  const canFence = ({ id }: FenceDevice) => checkDeviceTarget(state, devices, id, target).kind === "yes";
  const unfencingDevices = devices.filter((device) => action === "on" && device.unfences && canFence(device));
  if (unfencingDevices.length > 0) {
    const ids = unfencingDevices.map(({ id }) => id);
    return { ...attempt, levels: [planLevel(1, ids, action, devices)], mayQueryDevices: false };
  }
  const topology = findTopologyLevels(env.configuration, target);
  if (topology) {
    const levels = topology.map((level) => planLevel(level.index, level.devices, action, devices));
    return { ...attempt, levels, mayQueryDevices: false };
  }
  const ids = devices.filter(canFence).map(({ id }) => id);
  return {
    ...attempt,
    levels: ids.map((id, index) => planLevel(index + 1, [id], action, devices)),
    mayQueryDevices: true,
  };
}

function checkDeviceTarget(state: FencerState, devices: readonly FenceDevice[], id: ResourceId, target: NodeName) {
  const device = devices.find((candidate) => candidate.id === id);
  return device ? checkTarget(device, target, state.answers[id]) : ({ kind: "no" } as const);
}

/** Starts the next step of the current level. Falls back to querying devices when no level is left. */
function runNextAction(state: FencerState, attempt: FencingAttempt, env: FencerEnvironment, now: Now): FencerStep {
  const [level] = attempt.levels ?? [];
  if (!level) return queryNextDevice(state, attempt, env, now);
  const [step] = level.steps;
  if (!step) return attempt.successReported ? finishPowerOn(state, attempt) : succeedAttempt(state, attempt, now);
  const device = fenceDevices(env.configuration).find(({ id }) => id === step.device);
  if (!device)
    return failLevel(
      state,
      attempt,
      cause("device-unavailable", [step.device], `device ${step.device} is not available`),
      env,
      now,
    );
  const unmet = unmetPrecondition(attempt, step, env);
  if (unmet) return failLevel(state, attempt, unmet, env, now);
  return (
    startDelay(state, attempt, device, env, now) ?? runCommand(state, attempt, { kind: "action", ...step }, env, now)
  );
}

/** Why the step's success would prove nothing. It is checked before the agent runs, and again afterwards. */
function unmetPrecondition({ request }: FencingAttempt, step: LevelStep, env: FencerEnvironment): Cause | undefined {
  const device = fenceDevices(env.configuration).find(({ id }) => id === step.device);
  if (!device || step.action === "on") return undefined;
  return sbdFailure(device, request.target, env.status.nodes[request.target]);
}

function finishPowerOn(state: FencerState, { request: { target } }: FencingAttempt): FencerStep {
  const { [target]: _done, ...attempts } = state.attempts;
  return {
    state: { ...state, attempts },
    effects: [trace("info", "fencing.powered-on", { target }, `${target} is powered on again`)],
  };
}

/** Queries the next device with a dynamic target list. If none is left, waits for the watchdog or fails. */
function queryNextDevice(state: FencerState, attempt: FencingAttempt, env: FencerEnvironment, now: Now): FencerStep {
  const { target } = attempt.request;
  const devices = attempt.mayQueryDevices ? fenceDevices(env.configuration) : [];
  for (const device of devices) {
    const check = checkTarget(device, target, state.answers[device.id]);
    if (check.kind !== "ask") continue;
    return runCommand(state, attempt, { kind: "query", device: device.id, action: check.action }, env, now);
  }
  return (
    startWatchdogWait(state, attempt, env, now) ?? failAttempt(state, attempt, failureCause(attempt, env), env, now)
  );
}

function failureCause(attempt: FencingAttempt, env: FencerEnvironment): Cause {
  const deviceCauses = attempt.failures.length > 0 ? attempt.failures : [noDeviceCause(attempt, env)];
  const watchdogCause = watchdogUnusableCause(attempt, env);
  return joinCauses(watchdogCause === undefined ? deviceCauses : [...deviceCauses, watchdogCause]);
}

function noDeviceCause({ request: { target } }: FencingAttempt, env: FencerEnvironment): Cause {
  if (fenceDevices(env.configuration).length === 0) return cause("no-devices", [], "no fence device is configured");
  return cause("no-device-for", [target], `no fence device can fence ${target}`);
}

// --- delays ---------------------------------------------------------------------------------------------------------

/**
 * Starts the delay that precedes a device's first action. Returns undefined if there is no delay or it has elapsed.
 * Delays only matter if the target can fence back, so the device is asked meanwhile whether the target is already off.
 */
function startDelay(
  state: FencerState,
  attempt: FencingAttempt,
  device: FenceDevice,
  env: FencerEnvironment,
  now: Now,
): FencerStep | undefined {
  const { target, action, delays = [] } = attempt.request;
  const followsCommand = attempt.phase.kind === "running";
  if (action === "on" || followsCommand || attempt.delayedDevices.includes(device.id)) return undefined;
  const { value, seed } = nextRandom(state.randomSeed);
  const deviceDelayMs = deviceDelay(device.params, target, value);
  const deviceDelayParam = `pcmk_delay_${device.params.pcmk_delay_max === undefined ? "base" : "max"}`;
  const activeDelays = [
    { ms: deviceDelayMs, code: deviceDelayParam, reason: deviceDelayParam },
    ...(attempt.delayedDevices.length === 0 ? delays : []),
  ].filter(({ ms }) => ms > 0);
  const totalMs = activeDelays.reduce((sum, { ms }) => sum + ms, 0);
  if (totalMs === 0) return undefined;
  const description = activeDelays.map(({ ms, reason }) => `${reason}: ${formatDuration(ms)}`).join(", ");
  const codes = activeDelays.map(({ ms, code }) => causeCode(code, formatDuration(ms)));
  const fields = { target, device: device.id, delay: formatDuration(totalMs), because: codes };
  const started: FencerStep = {
    state: { ...state, randomSeed: seed },
    effects: [
      trace(
        "info",
        "fencing.delayed",
        fields,
        `Delaying fencing of ${target} with ${device.id} by up to ${formatDuration(totalMs)} (${description})`,
      ),
    ],
  };
  const waiting: FencingAttempt = { ...attempt, delayedDevices: [...attempt.delayedDevices, device.id] };
  return chainStep(started, (updated) => checkPowerDuringDelay(updated, waiting, device, now.mono + totalMs, env, now));
}

function checkPowerDuringDelay(
  state: FencerState,
  attempt: FencingAttempt,
  device: FenceDevice,
  until: number,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  if (isBusy(state, attempt, device)) return waitUntil(state, attempt, until, env, now);
  return runCommand(state, attempt, { kind: "power-check", device: device.id, action: "status", until }, env, now);
}

function waitUntil(
  state: FencerState,
  attempt: FencingAttempt,
  until: number,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  const waiting: FencingAttempt = { ...attempt, phase: { kind: "delayed", until } };
  return withProgress({ state: withAttempt(state, waiting), effects: [] }, waiting, env, now);
}

/**
 * Skips the rest of the delay if the target is off. Any other result leaves the delay running. So does a loop in which
 * each fencing hits the node just after its reboot.
 */
function handlePowerCheck(
  state: FencerState,
  attempt: FencingAttempt,
  { device, until }: Extract<DeviceCommand, { kind: "power-check" }>,
  result: FenceAgentResult,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  const { target } = attempt.request;
  const isLoop = state.recentFencings[target]?.hadRejoined && repeatedFencingDelay(state, target, now) !== undefined;
  if (!isOff(result) || isLoop) return waitUntil(state, attempt, until, env, now);
  const traceStep: FencerStep = {
    state,
    effects: [
      trace(
        "info",
        "fencing.delay-skipped",
        { target, device },
        `${device} reports that ${target} is already off; skipping the delay`,
      ),
    ],
  };
  return chainStep(traceStep, (updated) => runNextAction(updated, resetCommand(attempt), env, now));
}

/** Continues an attempt whose fencing delay has elapsed. */
export function handleDelayExpired(
  state: FencerState,
  attempt: FencingAttempt,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  return runNextAction(state, attempt, env, now);
}

// --- running --------------------------------------------------------------------------------------------------------

function runCommand(
  state: FencerState,
  attempt: FencingAttempt,
  command: DeviceCommand,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  const device = fenceDevices(env.configuration).find(({ id }) => id === command.device);
  if (!device)
    return failLevel(
      state,
      attempt,
      cause("device-unavailable", [command.device], `device ${command.device} is not available`),
      env,
      now,
    );
  return runOrQueueCommand(state, attempt, command, device, env, now);
}

/** Starts the queued commands whose devices have become free, oldest attempt first. */
export function startQueuedCommands(state: FencerState, env: FencerEnvironment, now: Now): FencerStep {
  return Object.values(state.attempts).reduce<FencerStep>(
    (result, { request: { target } }) =>
      chainStep(result, (updated) => {
        const attempt = updated.attempts[target];
        if (attempt?.phase.kind !== "queued") return { state: updated, effects: [] };
        const { command } = attempt.phase;
        const device = fenceDevices(env.configuration).find(({ id }) => id === command.device);
        if (device && isBusy(updated, attempt, device)) return { state: updated, effects: [] };
        return runCommand(updated, attempt, command, env, now);
      }),
    { state, effects: [] },
  );
}

// --- results --------------------------------------------------------------------------------------------------------

/** Handles the result of a fence agent. A result with an unknown `correlationId` is stale and is ignored. */
export function handleAgentResult(
  state: FencerState,
  correlationId: number,
  result: FenceAgentResult,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  const attempt = Object.values(state.attempts).find(
    ({ phase }) => phase.kind === "running" && phase.correlationId === correlationId,
  );
  if (attempt?.phase.kind !== "running") return { state, effects: [] };
  if (attempt.nextRequest) return { state: withAttempt(state, resetCommand(attempt)), effects: [] };
  const { command } = attempt.phase;
  if (command.kind === "power-check") return handlePowerCheck(state, attempt, command, result, env, now);
  if (command.kind === "query") return handleQueryResult(state, attempt, command, result, env, now);
  const succeeded = result.kind === "exited" && result.rc === 0;
  if (succeeded && isFalseSuccess(attempt, command, env)) {
    return failLevel(
      state,
      attempt,
      cause(
        "false-success",
        [command.device],
        `${command.device} reported success, but its target (the DC) is still running; check the device's host map`,
      ),
      env,
      now,
    );
  }
  const hasRestarted = env.status.nodes[attempt.request.target]?.incarnation !== attempt.request.incarnation;
  const unmet = succeeded && !hasRestarted ? unmetPrecondition(attempt, command, env) : undefined;
  if (unmet) return failLevel(state, attempt, unmet, env, now);
  return succeeded
    ? handleActionSuccess(state, { ...attempt, needed: attempt.needed && !hasRestarted }, env, now)
    : handleActionFailure(state, attempt, command, result, env, now);
}

/** True if the device reports having fenced this node, which is evidently still running. Nothing was recovered yet. */
function isFalseSuccess(
  { request }: FencingAttempt,
  command: DeviceCommand,
  { members: [self] }: FencerEnvironment,
): boolean {
  return request.target === self && command.kind === "action" && command.action !== "on";
}

function handleQueryResult(
  state: FencerState,
  attempt: FencingAttempt,
  command: Extract<DeviceCommand, { kind: "query" }>,
  result: FenceAgentResult,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  const { device, action } = command;
  const { target } = attempt.request;
  const isAnswered = isValidAnswer(action, result);
  if (!isAnswered && canRetry(attempt, command, result, env)) {
    return retryCommand(
      state,
      attempt,
      command,
      deviceFailure(command, result, `${device}: ${action} ${describeFailure(result)}`),
      env,
      now,
    );
  }
  const deviceAnswers = withAnswer(state.answers[device], action, target, result);
  const answers = { ...state.answers, [device]: deviceAnswers };
  const targets = action === "list" ? deviceAnswers.listed?.join(" ") : target;
  const failure = deviceFailure(
    command,
    result,
    `${device} cannot ${action === "list" ? "list its targets" : `report the power state of ${target}`}: ${describeFailure(result)}`,
  );
  const traceStep: FencerStep = {
    state: { ...state, answers },
    effects: [
      isAnswered
        ? trace(
            "info",
            "fencing.device-targets",
            { device, targets: action === "list" ? deviceAnswers.listed : target },
            `${device} can fence ${targets || "no nodes"}`,
          )
        : trace("error", "fencing.query-failed", { target, cause: failure }, failure.text),
    ],
  };
  const failures = isAnswered ? attempt.failures : [...attempt.failures, failure];
  const unplanned: FencingAttempt = { ...resetCommand(attempt), levels: undefined, failures };
  return chainStep(traceStep, (updated) =>
    planQueriedDevice(withAttempt(updated, unplanned), unplanned, device, env, now),
  );
}

/** Plans a level for the device that just answered a query. All earlier devices have already failed. */
function planQueriedDevice(
  state: FencerState,
  attempt: FencingAttempt,
  device: ResourceId,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  const devices = fenceDevices(env.configuration);
  const canFence = checkDeviceTarget(state, devices, device, attempt.request.target).kind === "yes";
  const levels: readonly PlannedLevel[] = canFence ? [planLevel(1, [device], attempt.request.action, devices)] : [];
  const planned: FencingAttempt = { ...attempt, levels };
  return runNextAction(withAttempt(state, planned), planned, env, now);
}

function handleActionSuccess(
  state: FencerState,
  attempt: FencingAttempt,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  const [level, ...laterLevels] = attempt.levels ?? [];
  if (!level) return { state, effects: [] };
  const remainingSteps = level.steps.slice(1);
  const succeeded: FencingAttempt = {
    ...attempt,
    levels: [{ ...level, steps: remainingSteps }, ...laterLevels],
    tries: 0,
    triedOn: [],
  };
  const isPoweredOff =
    !succeeded.successReported && attempt.request.action !== "on" && remainingSteps[0]?.action === "on";
  const reported = isPoweredOff
    ? reportPoweredOff(state, succeeded, now)
    : { state: withAttempt(state, succeeded), effects: [] };
  return chainStep(reported, (updated) =>
    runNextAction(updated, { ...succeeded, successReported: succeeded.successReported || isPoweredOff }, env, now),
  );
}

function handleActionFailure(
  state: FencerState,
  attempt: FencingAttempt,
  command: DeviceCommand,
  result: FenceAgentResult,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  const failure = deviceFailure(command, result, `${command.device}: ${describeFailure(result)}`);
  if (!attempt.needed && !attempt.successReported)
    return cancelAttempt(state, attempt, cause("not-needed", [], "no longer needed"), now);
  if (canRetry(attempt, command, result, env)) return retryCommand(state, attempt, command, failure, env, now);
  return failLevel(state, attempt, failure, env, now);
}

function canRetry(
  attempt: FencingAttempt,
  command: DeviceCommand,
  result: FenceAgentResult,
  env: FencerEnvironment,
): boolean {
  const device = fenceDevices(env.configuration).find(({ id }) => id === command.device);
  if (!device || attempt.tries + 1 >= maxTries(device, command.action)) return false;
  if (result.kind !== "timed-out") return true;
  const lastExecutor = attempt.phase.kind === "running" ? [attempt.phase.node] : [];
  const tried = [...attempt.triedOn, ...lastExecutor];
  return candidateExecutors(device, attempt.request.target, command.action, env).some((node) => !tried.includes(node));
}

function retryCommand(
  state: FencerState,
  attempt: FencingAttempt,
  command: DeviceCommand,
  failure: Cause,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  const lastExecutor = attempt.phase.kind === "running" ? [attempt.phase.node] : [];
  const retried: FencingAttempt = {
    ...attempt,
    tries: attempt.tries + 1,
    triedOn: [...attempt.triedOn, ...lastExecutor],
  };
  const traceStep: FencerStep = {
    state: withAttempt(state, retried),
    effects: [trace("error", "fencing.retrying", { cause: failure }, `${failure.text}; trying again`)],
  };
  return chainStep(traceStep, (updated) => runCommand(updated, retried, command, env, now));
}

function failLevel(
  state: FencerState,
  attempt: FencingAttempt,
  failure: Cause,
  env: FencerEnvironment,
  now: Now,
): FencerStep {
  if (attempt.successReported) return abandonPowerOn(state, attempt, failure);
  const levels = attempt.levels?.slice(1) ?? [];
  const remaining: FencingAttempt = { ...resetCommand(attempt), levels, failures: [...attempt.failures, failure] };
  const hasFallback = levels.length > 0 || hasUnqueriedDevice(state, remaining, env);
  const traceStep: FencerStep = {
    state: withAttempt(state, remaining),
    effects: hasFallback
      ? [trace("error", "fencing.next-device", { cause: failure }, `${failure.text}; trying the next device`)]
      : [],
  };
  return chainStep(traceStep, (updated) => runNextAction(updated, remaining, env, now));
}

function hasUnqueriedDevice(
  state: FencerState,
  { mayQueryDevices, request }: FencingAttempt,
  { configuration }: FencerEnvironment,
): boolean {
  const needsQuery = ({ id, ...rest }: FenceDevice) =>
    checkTarget({ id, ...rest }, request.target, state.answers[id]).kind === "ask";
  return mayQueryDevices && fenceDevices(configuration).some(needsQuery);
}

/** Resets the per-command fields before the next command. */
function resetCommand(attempt: FencingAttempt): FencingAttempt {
  return { ...attempt, tries: 0, triedOn: [], phase: { kind: "deciding" } };
}

function describeFailure({ kind, rc, exitReason }: FenceAgentResult): string {
  if (kind === "timed-out") return exitReason.startsWith("no answer") ? exitReason : "timed out";
  return exitReason || `exit code ${rc}`;
}

function deviceFailure({ device, action }: DeviceCommand, { kind, rc }: FenceAgentResult, text: string): Cause {
  return cause("device-failed", [device, action, kind === "timed-out" ? kind : `rc=${rc}`], text);
}
