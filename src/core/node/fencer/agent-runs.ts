/** Runs fence agents on this node for the DC and returns their results. */

import type { FenceAgentResult } from "../../fencing/agent-call.js";
import { actingView } from "../../membership/membership.js";
import type { Member } from "../../membership/view.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import type { StepContext } from "../context/step-context.js";
import type { FenceRun } from "./state.js";
import { setFencerState } from "./writer.js";

/** Far more than the number of results that a DC can be waiting for. */
const KEPT_FENCE_RESULTS = 100;

/** Starts the agent. A repeated request gets the result of the first run. */
export function runFenceAgent(context: StepContext, message: Extract<PeerMessage, { kind: "execute-fence" }>): void {
  const dc = findDc(context);
  if (!dc) return;
  const retained = Object.entries(context.state.fenceRuns).filter(
    ([, run]) =>
      !run.result || (sameMember(run.dc, dc) && run.correlationId > message.correlationId - KEPT_FENCE_RESULTS),
  );
  const earlierRun = retained.find(
    ([, run]) => sameMember(run.dc, dc) && run.correlationId === message.correlationId,
  )?.[1];
  if (earlierRun) {
    deliverFenceResult(context, earlierRun);
    return;
  }
  const correlationId = context.allocateCorrelationId();
  setFencerState(context, {
    fenceRuns: { ...Object.fromEntries(retained), [correlationId]: { dc, correlationId: message.correlationId } },
  });
  context.emit({ kind: "run-fence-agent", correlationId: correlationId, run: message.run });
}

export function handleFenceAgentResult(context: StepContext, correlationId: number, result: FenceAgentResult): void {
  const run = context.state.fenceRuns[correlationId];
  if (!run) return;
  const finishedRun = { ...run, result };
  setFencerState(context, { fenceRuns: { ...context.state.fenceRuns, [correlationId]: finishedRun } });
  deliverFenceResult(context, finishedRun);
}

/** During a view change the result is kept until the DC repeats its request. */
function deliverFenceResult(context: StepContext, { dc, correlationId, result }: FenceRun): void {
  const view = actingView(context.state.membership);
  const currentDc = findDc(context);
  if (!view || !result || !currentDc || !sameMember(currentDc, dc)) return;
  context.send([dc.node], { kind: "executed-fence", view: view.id, correlationId, result });
}

function sameMember(a: Member, b: Member): boolean {
  return a.node === b.node && a.incarnation === b.incarnation;
}

function findDc(context: StepContext): Member | undefined {
  const view = actingView(context.state.membership);
  return view?.members.find((member) => member.node === view.id.node);
}
