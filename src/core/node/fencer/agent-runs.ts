/** Runs fence agents on this node for the DC and returns their results. */

import type { FenceAgentResult } from "../../fencing/agent-call.js";
import { actingView } from "../../membership/membership.js";
import type { Member } from "../../membership/view.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import type { StepContext } from "../context/step-context.js";
import type { FenceRun } from "./state.js";
import { setFencerState } from "./writer.js";

/** Far more than a DC can be waiting for. */
const KEPT_FENCE_RESULTS = 100;

export function runFenceAgent(turn: StepContext, order: Extract<PeerMessage, { kind: "execute-fence" }>): void {
  const dc = dcOf(turn);
  if (!dc) return;
  const mine = Object.entries(turn.state.fenceRuns).filter(
    ([, run]) => !run.result || (sameMember(run.dc, dc) && run.ticket > order.ticket - KEPT_FENCE_RESULTS),
  );
  const known = mine.find(([, run]) => sameMember(run.dc, dc) && run.ticket === order.ticket)?.[1];
  if (known) {
    deliverFenceResult(turn, known);
    return;
  }
  const ticket = turn.takeTicket();
  setFencerState(turn, { fenceRuns: { ...Object.fromEntries(mine), [ticket]: { dc, ticket: order.ticket } } });
  turn.emit({ kind: "run-fence-agent", ticket, run: order.run });
}

export function fenceAgentFinished(turn: StepContext, ticket: number, result: FenceAgentResult): void {
  const run = turn.state.fenceRuns[ticket];
  if (!run) return;
  const done = { ...run, result };
  setFencerState(turn, { fenceRuns: { ...turn.state.fenceRuns, [ticket]: done } });
  deliverFenceResult(turn, done);
}

/** Between two views it waits: the DC will ask again. */
function deliverFenceResult(turn: StepContext, { dc, ticket, result }: FenceRun): void {
  const view = actingView(turn.state.membership);
  const present = dcOf(turn);
  if (!view || !result || !present || !sameMember(present, dc)) return;
  turn.send([dc.node], { kind: "executed-fence", view: view.id, ticket, result });
}

function sameMember(a: Member, b: Member): boolean {
  return a.node === b.node && a.incarnation === b.incarnation;
}

function dcOf(turn: StepContext): Member | undefined {
  const view = actingView(turn.state.membership);
  return view?.members.find((member) => member.node === view.id.node);
}
