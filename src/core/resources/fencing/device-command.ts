/**
 * Runs one command on one fence device: picks the member that executes it, sets its deadline, and queues it while the
 * device is busy. attempt.ts handles the result.
 */

import type { FencingAction } from "../../cib/status.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import { buildAgentSpec } from "./agent-spec.js";
import { actionLimit, type FenceDevice, leavesRunning, runsOnTarget, withProfile } from "./device.js";
import type { DeviceCommand, FencerContext, FencerEnvironment, FencingAttempt } from "./fencer-state.js";
import { failAttempt, interruptedAttempts, pendingRecord } from "./outcome.js";
import { isMeantFor } from "./targets.js";

/** Time allowed beyond the agent's own timeout for its result to reach the DC. */
const RESULT_GRACE_MS = 10_000;

/** Runs the command now, or queues it if the device has reached its `pcmk_action_limit`. */
export function runOrQueueCommand(
  context: FencerContext,
  attempt: FencingAttempt,
  command: DeviceCommand,
  device: FenceDevice,
): void {
  if (!isBusy(context, attempt, device)) return void startAgent(context, attempt, command, device);
  const { target } = attempt.request;
  enterPhase(context, attempt, { kind: "queued", command });
  const text = `${target}: waiting for ${device.id}, which is busy (pcmk_action_limit)`;
  context.trace("info", "fencing.queued", { target, device: device.id }, text);
}

/** Returns whether attempts on other targets have used up the device's `pcmk_action_limit`. */
export function isBusy({ state }: FencerContext, attempt: FencingAttempt, device: FenceDevice): boolean {
  const others = Object.values(state.attempts).filter(
    ({ request, phase }) =>
      request.target !== attempt.request.target && phase.kind === "running" && phase.command.device === device.id,
  );
  return others.length >= actionLimit(device);
}

function startAgent(
  context: FencerContext,
  attempt: FencingAttempt,
  command: DeviceCommand,
  device: FenceDevice,
): void {
  const { state, env, now } = context;
  const target = attempt.request.target;
  const nodes = candidateExecutors(device, target, command.action, env);
  const node =
    nodes.find((name) => !attempt.triedOn.includes(name)) ?? nodes[attempt.tries % Math.max(1, nodes.length)];
  if (node === undefined)
    return void failAttempt(
      context,
      attempt,
      cause("no-executor", [], "no other node is online to run the fence device"),
    );
  const correlationId = state.nextId;
  // The nodes may have different versions of the agent.
  const report = env.status.nodes[node]?.conditions?.machine?.fenceAgents?.find(({ agent }) => agent === device.agent);
  const agentTarget = command.action === "list" ? undefined : target;
  const defaultSpec = buildAgentSpec(
    withProfile(device, report?.profile),
    command.action,
    env.configuration,
    agentTarget,
  );
  const spec =
    command.kind === "power-check" ? { ...defaultSpec, timeoutMs: Math.max(1, command.until - now.mono) } : defaultSpec;
  const until = command.kind === "power-check" ? command.until : now.mono + spec.timeoutMs + RESULT_GRACE_MS;
  const phase = { kind: "running", correlationId, node, command, run: spec, since: now.mono, until } as const;
  if (attempt.successReported) context.setAttempt({ ...attempt, phase });
  else enterPhase(context, attempt, phase);
  context.update({ nextId: correlationId + 1 });
  context.effects.push({ kind: "run", node, correlationId, run: spec });
  const fields = { action: spec.action, target, device: device.id, agent: device.agent, on: node };
  const text = `${node} runs ${device.id} (${device.agent}): ${spec.action} ${target}`;
  context.trace("info", "fencing.agent-started", fields, text);
}

/** Stores the attempt in its new phase, and reports the progress. */
export function enterPhase(context: FencerContext, attempt: FencingAttempt, phase: FencingAttempt["phase"]): void {
  const isTimed = phase.kind === "running" && phase.command.kind !== "power-check";
  const end = isTimed && { timesOutAt: Math.round(context.now.wall + phase.run.timeoutMs) };
  context.setAttempt({ ...attempt, phase });
  context.effects.push({ kind: "progress", record: { ...pendingRecord(context, { ...attempt, phase }), ...end } });
}

/**
 * Returns the members that may run a device, in order of preference: a node that ran an interrupted attempt, nodes
 * where the device is started, then the DC, then the rest. A node whose executor hangs comes last. The target is
 * excluded, unless it must run the action itself.
 */
export function candidateExecutors(
  device: FenceDevice,
  target: NodeName,
  action: FencingAction | "list" | "status",
  env: FencerEnvironment,
): readonly NodeName[] {
  if (runsOnTarget(device, action)) return env.members.filter((node) => node === target);
  const others = env.members.filter((node) => node !== target);
  // A node that a storage device does not list lacks the disk.
  const attached = leavesRunning(device) ? others.filter((node) => isMeantFor(device, node)) : [];
  const candidates = attached.length > 0 ? attached : others;
  // The only member may query the device and unfence itself.
  if (candidates.length === 0 && action !== "reboot" && action !== "off") return env.members;
  const started = candidates.filter((node) => isStarted(device.id, node, env));
  const delegates = interruptedAttempts(env.status.fencing, target).map(({ delegate }) => delegate);
  const ordered = [...new Set([...candidates.filter((node) => delegates.includes(node)), ...started, ...candidates])];
  const isHung = (node: NodeName) => env.status.nodes[node]?.conditions?.isExecutorHung;
  return [...ordered.filter((node) => !isHung(node)), ...ordered.filter(isHung)];
}

function isStarted(device: ResourceId, node: NodeName, { status }: FencerEnvironment): boolean {
  const operations = status.nodes[node]?.operations ?? {};
  const start = operations[`${device}_start_0`];
  const stop = operations[`${device}_stop_0`];
  return start?.outcome === "complete" && start.rc === 0 && (stop?.callId ?? 0) < start.callId;
}
