/**
 * Drives one fencing attempt through its levels and devices: target queries, delays, retries and fallback.
 * device-command.ts runs the individual commands.
 *
 * A failed command is retried on another member if there is one, because the fault may be in the first member's path to
 * the device. After a timeout, only members that have not tried yet are used: the same member would just time out
 * again. When a level fails, the next level is tried. Without a topology, each device that can fence the target is a
 * level of its own, and devices with a static host list come before devices that must be queried.
 */

import { formatDuration } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { nextRandom } from "../../model/prng.js";
import { type Cause, cause, causeCode, joinCauses } from "../../model/trace.js";
import type { FenceAgentResult } from "./agent-call.js";
import { deviceDelay } from "./delay.js";
import { type FenceDevice, fenceDevices, hasAction, maxTries, runsOnTarget } from "./device.js";
import { candidateExecutors, enterPhase, isBusy, runOrQueueCommand } from "./device-command.js";
import type { DeviceCommand, FencerContext, FencerEnvironment, FencingAttempt } from "./fencer-state.js";
import {
  abandonPowerOn,
  cancelAttempt,
  failAttempt,
  NOT_NEEDED,
  repeatedFencingDelay,
  succeedAttempt,
} from "./outcome.js";
import { type DeviceProblem, describeLackOfDevices, deviceProblemCause } from "./plan.js";
import { sbdProblem } from "./sbd.js";
import { selectTarget } from "./target-parameters.js";
import { checkTarget, isMeantFor, isOff, isValidAnswer, withAnswer } from "./targets.js";
import { findTopologyLevels, type LevelStep, planLevel } from "./topology.js";
import { canUseWatchdog, startWatchdogWait, watchdogUnusableCause } from "./watchdog-wait.js";

interface CommandResult extends FenceAgentResult {
  /** Set if the command has timed out because the node that was to run it has not answered. */
  readonly silentNode?: NodeName;
}

/** Takes the next step of the attempt: plan its levels, query a device, wait, fence, or finish. */
export function advanceAttempt(context: FencerContext, attempt: FencingAttempt): void {
  if (!attempt.levels && needsNoUnfencing(context.env, attempt)) return void succeedAttempt(context, attempt);
  const planned = attempt.levels ? attempt : planLevels(context, attempt);
  context.setAttempt(planned);
  runNextAction(context, planned);
}

/** Returns whether a running node is to be unfenced, but the devices that unfence are all for other nodes. */
function needsNoUnfencing({ configuration, status, members }: FencerEnvironment, { request }: FencingAttempt): boolean {
  if (request.action !== "on" || !members.includes(request.target)) return false;
  const unfencing = fenceDevices(configuration, status).filter(({ unfences }) => unfences);
  return unfencing.length > 0 && !unfencing.some((device) => isMeantFor(device, request.target));
}

function planLevels({ state, env }: FencerContext, attempt: FencingAttempt): FencingAttempt {
  const { target, action } = attempt.request;
  const devices = fenceDevices(env.configuration, env.status);
  const capable = devices.filter((device) => checkTarget(device, target, state.answers[device.id]).kind === "yes");
  const unfencing = capable.filter((device) => action === "on" && device.unfences).map(({ id }) => id);
  if (unfencing.length > 0)
    return { ...attempt, levels: [planLevel(unfencing, action, devices)], mayQueryDevices: false };
  const mayUnfence = (device: FenceDevice) =>
    device.unfences && checkTarget(device, target, state.answers[device.id]).kind === "ask";
  // Another device would report that the node is on, and leave it cut off from its storage.
  if (action === "on" && devices.some(mayUnfence)) return { ...attempt, levels: [], mayQueryDevices: true };
  const topology = findTopologyLevels(env.configuration, target);
  const levels =
    topology?.map((level) => planLevel(level.devices, action, devices)) ??
    capable.map(({ id }) => planLevel([id], action, devices));
  return { ...attempt, levels, mayQueryDevices: !topology };
}

function findDevice({ env }: FencerContext, id: ResourceId): FenceDevice | undefined {
  return fenceDevices(env.configuration, env.status).find((device) => device.id === id);
}

function deviceUnavailable(id: ResourceId): Cause {
  return cause("device-unavailable", [id], `device ${id} is not available`);
}

/** Starts the next step of the current level. Falls back to querying devices when no level is left. */
export function runNextAction(context: FencerContext, attempt: FencingAttempt): void {
  const [level] = attempt.levels ?? [];
  if (!level) return void queryNextDevice(context, attempt);
  const [step] = level.steps;
  if (!step) return void (attempt.successReported ? finishPowerOn(context, attempt) : succeedAttempt(context, attempt));
  const device = findDevice(context, step.device);
  if (!device) return void failLevel(context, attempt, deviceUnavailable(step.device));
  const unmet = unmetPrecondition(context, attempt, step);
  if (unmet) failLevel(context, attempt, unmet);
  else if (!startDelay(context, attempt, device)) runCommand(context, attempt, { kind: "action", ...step });
}

/**
 * Returns why the step's success would prove nothing, or undefined if it can be trusted. This is checked before the
 * agent runs, and again afterwards.
 */
function unmetPrecondition(context: FencerContext, { request }: FencingAttempt, step: LevelStep): Cause | undefined {
  const { target } = request;
  const { members, status } = context.env;
  const device = findDevice(context, step.device);
  if (!device) return undefined;
  const failure = (problem: DeviceProblem | undefined) => problem && deviceProblemCause(device.id, target, problem);
  if (selectTarget(device, target).kind === "ambiguous") return failure("ambiguous-target");
  if (step.action === "on") return undefined;
  if (runsOnTarget(device, step.action) && !members.includes(target)) return failure("runs-on-target");
  return failure(sbdProblem(device, status.nodes[target]));
}

function finishPowerOn(context: FencerContext, { request: { target } }: FencingAttempt): void {
  const { [target]: _done, ...attempts } = context.state.attempts;
  context.update({ attempts });
  context.trace("info", "fencing.powered-on", { target }, `${target} is powered on again`);
}

/** Queries the next device with a dynamic target list. If none is left, waits for the watchdog or fails. */
function queryNextDevice(context: FencerContext, attempt: FencingAttempt): void {
  const query = nextQuery(context, attempt);
  if (query) runCommand(context, attempt, query);
  else if (canUseWatchdog(attempt, context.env)) startWatchdogWait(context, attempt);
  else failAttempt(context, attempt, failureCause(attempt, context.env));
}

function nextQuery({ state, env }: FencerContext, attempt: FencingAttempt): DeviceCommand | undefined {
  for (const device of attempt.mayQueryDevices ? fenceDevices(env.configuration, env.status) : []) {
    const check = checkTarget(device, attempt.request.target, state.answers[device.id]);
    if (check.kind === "ask") return { kind: "query", device: device.id, action: check.action };
  }
  return undefined;
}

function failureCause(attempt: FencingAttempt, env: FencerEnvironment): Cause {
  const deviceCauses = attempt.failures.length > 0 ? attempt.failures : [noDeviceCause(attempt, env)];
  const watchdogCause = watchdogUnusableCause(attempt, env);
  return joinCauses(watchdogCause === undefined ? deviceCauses : [...deviceCauses, watchdogCause]);
}

function noDeviceCause({ request: { target } }: FencingAttempt, env: FencerEnvironment): Cause {
  if (fenceDevices(env.configuration, env.status).length === 0)
    return cause("no-devices", [], describeLackOfDevices(env.configuration).text);
  return cause("no-device-for", [target], `no fence device can fence ${target}`);
}

// --- delays ---------------------------------------------------------------------------------------------------------

/**
 * Starts the delay that precedes a device's first action. Returns false if there is no delay or it has elapsed.
 * Delays only matter if the target can fence back, so the device is asked meanwhile whether the target is already off.
 */
function startDelay(context: FencerContext, attempt: FencingAttempt, device: FenceDevice): boolean {
  const { target, action, delays = [] } = attempt.request;
  const followsCommand = attempt.phase.kind === "running";
  if (action === "on" || followsCommand || attempt.delayedDevices.includes(device.id)) return false;
  const { value, seed } = nextRandom(context.state.randomSeed);
  const deviceDelayMs = deviceDelay(device.params, target, value);
  const deviceDelayParam = `pcmk_delay_${device.params.pcmk_delay_max === undefined ? "base" : "max"}`;
  const activeDelays = [
    { ms: deviceDelayMs, code: deviceDelayParam, reason: deviceDelayParam },
    ...(attempt.delayedDevices.length === 0 ? delays : []),
  ].filter(({ ms }) => ms > 0);
  const totalMs = activeDelays.reduce((sum, { ms }) => sum + ms, 0);
  if (totalMs === 0) return false;

  const description = activeDelays.map(({ ms, reason }) => `${reason}: ${formatDuration(ms)}`).join(", ");
  const codes = activeDelays.map(({ ms, code }) => causeCode(code, formatDuration(ms)));
  const fields = { target, device: device.id, delay: formatDuration(totalMs), because: codes };
  const text = `Delaying fencing of ${target} with ${device.id} by up to ${fields.delay} (${description})`;
  context.update({ randomSeed: seed });
  context.trace("info", "fencing.delayed", fields, text);
  const waiting: FencingAttempt = { ...attempt, delayedDevices: [...attempt.delayedDevices, device.id] };
  const until = context.now.mono + totalMs;
  if (isBusy(context, waiting, device) || !hasAction(device, "status"))
    enterPhase(context, waiting, { kind: "delayed", until });
  else runCommand(context, waiting, { kind: "power-check", device: device.id, action: "status", until });
  return true;
}

/**
 * Skips the rest of the delay if the target is off. Any other result leaves the delay running. So does a loop in which
 * each fencing hits the node just after its reboot.
 */
function handlePowerCheck(
  context: FencerContext,
  attempt: FencingAttempt,
  { device, until }: Extract<DeviceCommand, { kind: "power-check" }>,
  result: CommandResult,
): void {
  const { target } = attempt.request;
  const isLoop = context.state.recentFencings[target]?.hadRejoined && repeatedFencingDelay(context, target);
  if (!isOff(result) || isLoop) return void enterPhase(context, attempt, { kind: "delayed", until });
  const text = `${device} reports that ${target} is already off; skipping the delay`;
  context.trace("info", "fencing.delay-skipped", { target, device }, text);
  runNextAction(context, resetCommand(attempt));
}

// --- running --------------------------------------------------------------------------------------------------------

function runCommand(context: FencerContext, attempt: FencingAttempt, command: DeviceCommand): void {
  const device = findDevice(context, command.device);
  if (device) runOrQueueCommand(context, attempt, command, device);
  else failLevel(context, attempt, deviceUnavailable(command.device));
}

/** Starts the queued commands whose devices have become free, oldest attempt first. */
export function startQueuedCommands(context: FencerContext): void {
  for (const attempt of Object.values(context.state.attempts)) {
    if (attempt.phase.kind !== "queued") continue;
    const device = findDevice(context, attempt.phase.command.device);
    if (!device || !isBusy(context, attempt, device)) runCommand(context, attempt, attempt.phase.command);
  }
}

// --- results --------------------------------------------------------------------------------------------------------

/** Handles the result of a fence agent. A result with an unknown `correlationId` is stale and is ignored. */
export function handleAgentResult(context: FencerContext, correlationId: number, result: CommandResult): void {
  const attempt = Object.values(context.state.attempts).find(
    ({ phase }) => phase.kind === "running" && phase.correlationId === correlationId,
  );
  if (attempt?.phase.kind !== "running") return;
  const { command } = attempt.phase;
  if (attempt.nextRequest) context.setAttempt(resetCommand(attempt));
  else if (command.kind === "power-check") handlePowerCheck(context, attempt, command, result);
  else if (command.kind === "query") handleQueryResult(context, attempt, command, result);
  else if (result.kind === "exited" && result.rc === 0) verifyActionSuccess(context, attempt, command);
  else handleActionFailure(context, attempt, command, result);
}

function verifyActionSuccess(context: FencerContext, attempt: FencingAttempt, command: LevelStep): void {
  const { env } = context;
  const { target, incarnation } = attempt.request;
  const [level] = attempt.levels ?? [];
  // The first of two power supplies leaves a machine running.
  const isLastCut = command.action !== "on" && (level?.steps[1]?.action ?? "on") === "on";
  if (target === env.members[0] && isLastCut && level?.leavesRunning) {
    // This node cannot recover its own resources elsewhere. The next DC takes the attempt over.
    context.setAttempt(resetCommand(attempt));
    return void context.effects.push({ kind: "self-fence", target, incarnation });
  }
  // The device reports having fenced this node, which is evidently still running. Nothing was recovered yet.
  if (target === env.members[0] && isLastCut) {
    const text = `${command.device} reported success, but its target (the DC) is still running; check the device's host map`;
    return void failLevel(context, blame(attempt, command.device), cause("false-success", [command.device], text));
  }
  const hasRestarted = env.status.nodes[target]?.incarnation !== incarnation;
  const unmet = hasRestarted ? undefined : unmetPrecondition(context, attempt, command);
  if (unmet) failLevel(context, attempt, unmet);
  else handleActionSuccess(context, { ...attempt, needed: attempt.needed && !hasRestarted });
}

function handleQueryResult(
  context: FencerContext,
  attempt: FencingAttempt,
  command: Extract<DeviceCommand, { kind: "query" }>,
  result: CommandResult,
): void {
  const { device, action } = command;
  const { target } = attempt.request;
  const isAnswered = isValidAnswer(action, result);
  if (!isAnswered && canRetry(context, attempt, command, result)) {
    const failure = deviceFailure(command, result, `${device}: ${action} ${describeFailure(result)}`);
    return void retryCommand(context, attempt, command, failure);
  }
  const answers = withAnswer(context.state.answers[device], action, target, result);
  context.update({ answers: { ...context.state.answers, [device]: answers } });
  if (isAnswered) {
    const targets = action === "list" ? answers.listed : target;
    const text = `${device} can fence ${[targets].flat().join(" ") || "no nodes"}`;
    context.trace("info", "fencing.device-targets", { device, targets }, text);
    return void planQueriedDevice(context, attempt, device);
  }
  const question = action === "list" ? "list its targets" : `report the power state of ${target}`;
  const failure = deviceFailure(command, result, `${device} cannot ${question}: ${describeFailure(result)}`);
  context.trace("error", "fencing.query-failed", { target, cause: failure }, failure.text);
  planQueriedDevice(context, { ...attempt, failures: [...attempt.failures, failure] }, device);
}

/** Plans a level for the device that just answered a query. All earlier devices have already failed. */
function planQueriedDevice(context: FencerContext, attempt: FencingAttempt, id: ResourceId): void {
  const { target, action } = attempt.request;
  const device = findDevice(context, id);
  const canFence = device && checkTarget(device, target, context.state.answers[id]).kind === "yes";
  if (canFence) advanceAttempt(context, { ...resetCommand(attempt), levels: [planLevel([id], action, [device])] });
  else advanceAttempt(context, { ...resetCommand(blame(attempt, id)), levels: [] });
}

function handleActionSuccess(context: FencerContext, attempt: FencingAttempt): void {
  const [level, ...laterLevels] = attempt.levels ?? [];
  if (!level) return;
  const steps = level.steps.slice(1);
  const succeeded: FencingAttempt = {
    ...attempt,
    levels: [{ ...level, steps }, ...laterLevels],
    tries: 0,
    triedOn: [],
  };
  // Success is reported as soon as the target is off. The attempt remains, so that its devices can power it on again.
  const isPoweredOff = !attempt.successReported && attempt.request.action !== "on" && steps[0]?.action === "on";
  if (isPoweredOff) succeedAttempt(context, succeeded);
  advanceAttempt(context, { ...succeeded, successReported: attempt.successReported || isPoweredOff });
}

function handleActionFailure(
  context: FencerContext,
  attempt: FencingAttempt,
  command: DeviceCommand,
  result: CommandResult,
): void {
  const failure = deviceFailure(command, result, `${command.device}: ${describeFailure(result)}`);
  if (!attempt.needed && !attempt.successReported) cancelAttempt(context, attempt, NOT_NEEDED);
  else if (canRetry(context, attempt, command, result)) retryCommand(context, attempt, command, failure);
  else failLevel(context, result.silentNode ? attempt : blame(attempt, command.device), failure);
}

function blame(attempt: FencingAttempt, device: ResourceId): FencingAttempt {
  return { ...attempt, failedDevices: [...attempt.failedDevices, device] };
}

function canRetry(
  context: FencerContext,
  attempt: FencingAttempt,
  { device: id, action }: DeviceCommand,
  result: CommandResult,
): boolean {
  const device = findDevice(context, id);
  if (!device || attempt.tries + 1 >= maxTries(device, action)) return false;
  if (result.kind !== "timed-out") return true;
  const tried = triedNodes(attempt);
  return candidateExecutors(device, attempt.request.target, action, context.env).some((node) => !tried.includes(node));
}

/** Returns the nodes that have tried the command, including the one that has just run it. */
function triedNodes({ triedOn, phase }: FencingAttempt): readonly NodeName[] {
  return phase.kind === "running" ? [...triedOn, phase.node] : triedOn;
}

function retryCommand(context: FencerContext, attempt: FencingAttempt, command: DeviceCommand, failure: Cause): void {
  const retried: FencingAttempt = { ...attempt, tries: attempt.tries + 1, triedOn: triedNodes(attempt) };
  context.setAttempt(retried);
  context.trace("error", "fencing.retrying", { cause: failure }, `${failure.text}; trying again`);
  runCommand(context, retried, command);
}

function failLevel(context: FencerContext, attempt: FencingAttempt, failure: Cause): void {
  if (attempt.successReported) return void abandonPowerOn(context, attempt, failure);
  const levels = attempt.levels?.slice(1) ?? [];
  if (levels.length > 0 || nextQuery(context, attempt))
    context.trace("error", "fencing.next-device", { cause: failure }, `${failure.text}; trying the next device`);
  advanceAttempt(context, { ...resetCommand(attempt), levels, failures: [...attempt.failures, failure] });
}

/** Resets the per-command fields before the next command. */
function resetCommand(attempt: FencingAttempt): FencingAttempt {
  return { ...attempt, tries: 0, triedOn: [], phase: { kind: "deciding" } };
}

function describeFailure({ kind, rc, exitReason, silentNode }: CommandResult): string {
  if (kind === "timed-out") return silentNode === undefined ? "timed out" : `no answer from ${silentNode}`;
  return exitReason || `exit code ${rc}`;
}

function deviceFailure({ device, action }: DeviceCommand, { kind, rc }: CommandResult, text: string): Cause {
  return cause("device-failed", [device, action, kind === "timed-out" ? kind : `rc=${rc}`], text);
}
