/**
 * Runs fence agents on this node for the DC and returns their results.
 *
 * A power command outlives the DC that ordered it, which is often its target. If the next DC orders the same command,
 * it gets the result of the first run, so that the target is not reset again while it boots.
 *
 * Never: a result is reused for another incarnation of the target, or for an attempt that a DC has seen to its end.
 */

import { actingView } from "../../cluster/membership/membership.js";
import { HEARTBEATS_PER_TOKEN, sameMember, silenceMs } from "../../cluster/membership/state.js";
import type { Member } from "../../cluster/membership/view.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import type { FenceAgentResult } from "../../resources/fencing/agent-call.js";
import type { FenceRun, StepContext } from "./state.js";
import { setFencerState } from "./writer.js";

/** Far more than the number of results that a DC can be waiting for. */
const KEPT_FENCE_RESULTS = 100;

/** How long a later DC may use the result of a power command. */
const TAKEOVER_WINDOW_MS = 60_000;

type FenceCommand = MessageOf<"execute-fence">;

/** Starts the agent. A repeated request gets the result of the first run. */
export function runFenceAgent(context: StepContext, message: FenceCommand): void {
  const dc = findDc(context);
  if (!dc) return;
  const retained = Object.entries(context.state.fencer.fenceRuns).filter(
    ([, run]) =>
      !run.result ||
      isUsableByLaterDc(context, run) ||
      (sameMember(run.dc, dc) && run.correlationId > message.correlationId - KEPT_FENCE_RESULTS),
  );
  const earlierRun = retained.find(
    ([, run]) => sameMember(run.dc, dc) && run.correlationId === message.correlationId,
  )?.[1];
  if (earlierRun) {
    deliverFenceResult(context, earlierRun);
    return;
  }
  const { device, action } = message.run;
  const interrupted = retained.find(([, run]) => continuesRun(message, run) && isUsableByLaterDc(context, run));
  const id = interrupted ? Number(interrupted[0]) : context.allocateCorrelationId();
  const run: FenceRun = {
    ...(message.origin && { powerCommand: { ...message.origin, device, action } }),
    ...interrupted?.[1],
    dc,
    correlationId: message.correlationId,
  };
  setFencerState(context, { fenceRuns: { ...Object.fromEntries(retained), [id]: run } });
  if (!interrupted) {
    context.emit({ kind: "run-fence-agent", correlationId: id, run: message.run });
    return;
  }
  const target = message.origin?.target;
  const text = `${device}: not repeating the ${action} of ${target} that the previous DC has already ordered`;
  context.trace("info", "fencing.taken-over", { action, target, device }, text);
  deliverFenceResult(context, run);
}

function continuesRun({ origin, run }: FenceCommand, { powerCommand }: FenceRun): boolean {
  if (!origin || !powerCommand || !origin.continues.includes(powerCommand.attempt)) return false;
  const { incarnation, device, action } = powerCommand;
  return incarnation === origin.incarnation && device === run.device && action === run.action;
}

/** Returns whether a power command is still running, or has succeeded recently and its target has been silent since. */
function isUsableByLaterDc({ state, now }: StepContext, { powerCommand, result, finishedAt = 0 }: FenceRun): boolean {
  if (!powerCommand) return false;
  if (!result) return true;
  const ageMs = now.mono - finishedAt;
  const { target, incarnation } = powerCommand;
  // Heartbeats that were sent before the power cut can arrive shortly after the result.
  const hasSurvived =
    state.membership.peers[target]?.incarnation === incarnation &&
    silenceMs(state.membership, target, now.mono) < ageMs - state.settings.tokenMs / HEARTBEATS_PER_TOKEN;
  return isSuccess(result) && ageMs < TAKEOVER_WINDOW_MS && !hasSurvived;
}

/** Returns the ids of the attempts whose power command has succeeded on this node, for the join report. */
export function confirmedFencings({ state }: StepContext): readonly string[] {
  return Object.values(state.fencer.fenceRuns).flatMap(({ powerCommand, result }) =>
    powerCommand && result && isSuccess(result) ? [powerCommand.attempt] : [],
  );
}

function isSuccess({ kind, rc }: FenceAgentResult): boolean {
  return kind === "exited" && rc === 0;
}

export function handleFenceAgentResult(context: StepContext, correlationId: number, result: FenceAgentResult): void {
  const run = context.state.fencer.fenceRuns[correlationId];
  if (!run) return;
  const finishedRun = { ...run, result, finishedAt: context.now.mono };
  setFencerState(context, { fenceRuns: { ...context.state.fencer.fenceRuns, [correlationId]: finishedRun } });
  deliverFenceResult(context, finishedRun);
}

/**
 * Sends a fence agent's result to the DC that requested the run. During a view change the result is kept until the DC
 * repeats its request.
 */
function deliverFenceResult(context: StepContext, { dc, correlationId, result }: FenceRun): void {
  const view = actingView(context.state.membership);
  const currentDc = findDc(context);
  if (!view || !result || !currentDc || !sameMember(currentDc, dc)) return;
  context.send([dc.node], { kind: "executed-fence", view: view.id, correlationId, result });
}

function findDc(context: StepContext): Member | undefined {
  const view = actingView(context.state.membership);
  return view?.members.find((member) => member.node === view.id.node);
}
