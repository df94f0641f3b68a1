/** A round of the address probe: the holder inspects itself, and then another member tries the ports. */

import { portLossName } from "../../cib/files/canary-report.js";
import { resourcesOf } from "../../cib/files/managed-files.js";
import { isUdp, type ProbedPort } from "../../cib/health/probe-results.js";
import { PORT_PROTOCOL_LEVEL } from "../../cib/revisions/feature-level.js";
import { actingView } from "../../cluster/membership/membership.js";
import { isFailingPort } from "../../health/canary/canary.js";
import { possibleProbers } from "../../health/probe/judge.js";
import { portRequest } from "../../health/probe/plan.js";
import { ATTEMPT_TIMEOUT_MS, type Inspection, PROBE_INTERVAL_MS, type ServicePort } from "../../health/probe/tasks.js";
import {
  nextInspection,
  portsToTry,
  type Tracker,
  withAttempts,
  withInspection,
  withoutProber,
} from "../../health/probe/tracker.js";
import { append } from "../../model/collections.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { pick } from "../../model/records.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { newestRevision } from "../context/queries.js";
import { alignedAfter, setHeld } from "./held-services.js";
import { recordRound } from "./records.js";
import type { HeldService, StepContext } from "./state.js";

const REPLY_TIMEOUT_MS: Millis = 2 * ATTEMPT_TIMEOUT_MS;

export function startDueRounds(context: StepContext): void {
  const { state, now } = context;
  if (state.prober.held.every(({ due }) => due > now.mono)) return;
  const round = context.allocateCorrelationId();
  const started: Tracker[] = [];
  const held = state.prober.held.map((each): HeldService => {
    const { phase, due } = each;
    if (due > now.mono) return each;
    const tracker = phase.kind === "trying" ? withAttempts(each.tracker, phase.inspection, [], now.wall) : each.tracker;
    if (phase.kind === "trying") recordRound(context, tracker);
    started.push(tracker);
    // The host always answers, so a hung executor does not collect requests.
    return {
      tracker,
      phase: { kind: "inspecting", round, nextAt: alignedAfter(context, PROBE_INTERVAL_MS) },
      due: Infinity,
    };
  });
  setHeld(context, held);
  const requests = started.map((tracker) => nextInspection(tracker, chooseProber(context, tracker) !== undefined));
  context.emit({ kind: "inspect-services", round, requests });
}

export function handleInspections(context: StepContext, round: number, inspections: readonly Inspection[]): void {
  const { state, now } = context;
  const view = actingView(state.membership)?.id;
  const portsByProber = new Map<NodeName, ServicePort[]>();
  const held = state.prober.held.map((each): HeldService => {
    if (each.phase.kind !== "inspecting" || each.phase.round !== round) return each;
    const { nextAt } = each.phase;
    const { service } = each.tracker.plan;
    const inspection = inspections.find((found) => found.service === service);
    if (!inspection || !view) return endRound(context, each.tracker, nextAt);
    const tracker = withInspection(each.tracker, reviseUdp(context, each.tracker, inspection), now.wall);
    const prober = chooseProber(context, tracker);
    if (!prober) return endRound(context, withoutProber(tracker), nextAt);
    const ports = portsToTry(tracker, inspection).filter((port) => !isClosing(context, tracker, port));
    if (ports.length === 0) return endRound(context, withAttempts(tracker, inspection, [], now.wall), nextAt);
    for (const port of ports) append(portsByProber, prober, { ...port, service });
    return {
      tracker,
      phase: { kind: "trying", round, nextAt, prober, inspection, askedAt: now.wall },
      due: now.mono + REPLY_TIMEOUT_MS,
    };
  });
  setHeld(context, held);
  if (view)
    for (const [prober, ports] of portsByProber) context.send([prober], { kind: "try-ports", view, round, ports });
}

/** Counts a UDP port that is meant to close as open. An older node would drop the protocol of a result, so it hides all. */
function reviseUdp(context: StepContext, tracker: Tracker, inspection: Inspection): Inspection {
  const { nodeIds, peers } = context.state;
  const isOld = (node: NodeName) => (peers.peerInfo[node]?.featureLevel ?? Infinity) < PORT_PROTOCOL_LEVEL;
  if (!inspection.udpListeners || Object.keys(nodeIds).some(isOld)) return { ...inspection, udpListeners: undefined };
  const closing = tracker.learned.filter((port) => isUdp(port) && isClosing(context, tracker, port));
  return {
    ...inspection,
    udpListeners: [...inspection.udpListeners, ...closing.map((each) => pick(each, "address", "port"))],
  };
}

/** Returns whether this node is installing files that may close the port. The commit then ends its probing. */
function isClosing({ state, self }: StepContext, { plan }: Tracker, { port, protocol }: ProbedPort): boolean {
  const rollout = newestRevision(state).files?.rollout;
  const test = state.files.canary?.test;
  const mayClose =
    rollout?.acceptedLosses?.includes(portLossName(port, protocol === "udp")) || (test && isFailingPort(test, port));
  if (!rollout || !mayClose) return false;
  const isReloaded = plan.servers.some(({ resource }) => resourcesOf(rollout.files).includes(resource));
  return isReloaded && state.status.nodes[self]?.conditions?.installing === rollout.id;
}

function chooseProber({ state, self }: StepContext, { plan, turn }: Tracker): NodeName | undefined {
  const probers = possibleProbers(newestRevision(state).configuration, state.status, plan, self);
  return probers[turn % probers.length];
}

/** Tries ports for their holder. The addresses and checks come from this node's own configuration. */
export function tryPorts(context: StepContext, holder: NodeName, { view, round, ports }: MessageOf<"try-ports">): void {
  const requests = ports.flatMap((port) => {
    const plan = context.state.prober.plans.find(({ service }) => service === port.service);
    return plan?.addresses.some(({ address }) => address === port.address) ? portRequest(plan, port) : [];
  });
  context.emit({ kind: "try-ports", origin: { holder, view, round }, requests });
}

export function handleAttempts(
  context: StepContext,
  from: NodeName,
  { round, attempts }: MessageOf<"ports-tried">,
): void {
  const held = context.state.prober.held.map((each) => {
    const { tracker, phase } = each;
    if (phase.kind !== "trying" || phase.round !== round || phase.prober !== from) return each;
    const own = attempts.filter(({ service }) => service === tracker.plan.service);
    return endRound(context, withAttempts(tracker, phase.inspection, own, phase.askedAt), phase.nextAt);
  });
  setHeld(context, held);
}

function endRound(context: StepContext, tracker: Tracker, due: number): HeldService {
  recordRound(context, tracker);
  return { tracker, phase: { kind: "waiting" }, due };
}
