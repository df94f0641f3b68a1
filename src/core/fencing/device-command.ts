/**
 * One command at one device: which member runs it, for how long, and that a device that is busy is waited for.
 *
 * What comes of it, and what is next, attempt.ts says.
 */

import type { FencingAction } from "../cib/status.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { Now } from "../model/step.js";
import { cause } from "../model/trace.js";
import { actionLimit, deviceRun, type FenceDevice } from "./device.js";
import {
  type Attempt,
  type Command,
  type FencerState,
  type FencerStep,
  type FencerWorld,
  trace,
  withAttempt,
} from "./fencer-state.js";
import { fail, pendingRecord } from "./outcome.js";
import { portOf } from "./targets.js";

/** For an answer to arrive, after the agent's own timeout. */
const ANSWER_MS = 10_000;

/** At once, or when the device is free. */
export function command(
  state: FencerState,
  attempt: Attempt,
  wanted: Command,
  device: FenceDevice,
  world: FencerWorld,
  now: Now,
): FencerStep {
  if (!isBusy(state, attempt, device)) return run(state, attempt, wanted, device, world, now);
  const queued: Attempt = { ...attempt, phase: { kind: "queued", command: wanted } };
  const fields = { target: attempt.request.target, device: device.id };
  const text = `${attempt.request.target}: waits for ${device.id}, which is busy (pcmk_action_limit)`;
  return withProgress(
    { state: withAttempt(state, queued), effects: [trace("info", "fencing.queued", fields, text)] },
    queued,
    world,
    now,
  );
}

export function isBusy({ attempts }: FencerState, own: Attempt, device: FenceDevice): boolean {
  const others = Object.values(attempts).filter(
    ({ request, phase }) =>
      request.target !== own.request.target && phase.kind === "running" && phase.command.device === device.id,
  );
  return others.length >= actionLimit(device);
}

function run(
  state: FencerState,
  attempt: Attempt,
  command: Command,
  device: FenceDevice,
  world: FencerWorld,
  now: Now,
): FencerStep {
  const target = attempt.request.target;
  const nodes = executors(device, target, command.action, world);
  const node =
    nodes.find((name) => !attempt.triedOn.includes(name)) ?? nodes[attempt.tries % Math.max(1, nodes.length)];
  if (node === undefined)
    return fail(state, attempt, cause("no-executor", [], "no other member could run a fence device"), world, now);
  const ticket = state.nextId;
  const about = command.action === "list" ? undefined : { node: target, port: portOf(device, target) };
  const usual = deviceRun(device, command.action, world.configuration, about);
  const spec = command.kind === "glance" ? { ...usual, timeoutMs: Math.max(1, command.until - now.mono) } : usual;
  const running: Attempt = {
    ...attempt,
    phase: {
      kind: "running",
      ticket,
      node,
      command,
      run: spec,
      since: now.mono,
      until: command.kind === "glance" ? command.until : now.mono + spec.timeoutMs + ANSWER_MS,
    },
  };
  const begun: FencerStep = {
    state: { ...withAttempt(state, running), nextId: ticket + 1 },
    effects: [
      { kind: "run", node, ticket, run: spec },
      trace(
        "info",
        "fencing.agent-started",
        { action: spec.action, target, device: device.id, agent: device.agent, on: node },
        `${node} runs ${device.id} (${device.agent}): ${spec.action} ${target}`,
      ),
    ],
  };
  return running.settled ? begun : withProgress(begun, running, world, now);
}

export function withProgress(result: FencerStep, attempt: Attempt, world: FencerWorld, now: Now): FencerStep {
  const record = pendingRecord(attempt, world, now);
  return { state: result.state, effects: [{ kind: "progress", record }, ...result.effects] };
}

/**
 * Where a device may run: where it is started first, then the DC, then the others; never on the target. Only what
 * gives a node back its storage is its own affair: it registers itself.
 */
export function executors(
  device: FenceDevice,
  target: NodeName,
  action: FencingAction | "list" | "status",
  world: FencerWorld,
): readonly NodeName[] {
  if (action === "on" && device.unfences) return world.members.filter((node) => node === target);
  const able = world.members.filter((node) => node !== target);
  const started = able.filter((node) => isStarted(device.id, node, world));
  return [...started, ...able.filter((node) => !started.includes(node))];
}

function isStarted(device: ResourceId, node: NodeName, { status }: FencerWorld): boolean {
  const operations = status.nodes[node]?.operations ?? {};
  const start = operations[`${device}_start_0`];
  const stop = operations[`${device}_stop_0`];
  return start?.outcome === "complete" && start.rc === 0 && (stop?.callId ?? 0) < start.callId;
}
