/** Decides when the DC compares the standbys. */

import type { ClusterStatus } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import type { RequestOrigin } from "../../protocol/client-api.js";
import { newestRevision } from "../context/queries.js";
import { hasAddresses } from "./plan.js";
import { recallOutages } from "./records.js";
import { advanceRound, hasFailingProbe, INTERVAL_MS, startRound } from "./rounds.js";
import type { NodeState, StepContext } from "./state.js";
import { setStandbysState } from "./writer.js";

/** Lets the changes of one event arrive, and keeps the round out of a failover. */
const AFTER_CHANGE_MS: Millis = 1000;

/** Starts a round that begins after the request, and answers the client when the status has the results. */
export function compareStandbys(context: StepContext, client: RequestOrigin): void {
  setStandbysState(context, { clients: [...context.dc.standbys.clients, client], due: context.now.mono });
}

export function advanceComparisons(context: StepContext): void {
  if (context.state.dc?.phase !== "ready") return;
  noticeChanges(context);
  if (context.now.mono < comparisonDeadline(context.state)) return;
  if (context.dc.standbys.round) advanceRound(context);
  else startRound(context);
}

export function comparisonDeadline({ dc }: NodeState): number {
  if (dc?.phase !== "ready") return Infinity;
  const { round, due, dueIfIdle } = dc.standbys;
  if (round) return round.until;
  return dc.controller.transition || dc.controller.schedulerRun ? due : Math.min(due, dueIfIdle);
}

/** Brings the next round forward after a join, a change, an operation, or a new result of the address probe. */
function noticeChanges(context: StepContext): void {
  const { state, now } = context;
  const { examined, due, dueIfIdle } = context.dc.standbys;
  const revision = newestRevision(state);
  const { nodes } = state.status;
  if (examined?.revision === revision && examined.nodes === nodes) return;
  setStandbysState(context, { examined: { revision, nodes } });
  const hasResults = Object.values(nodes).some(({ conditions }) => conditions?.comparisons ?? conditions?.certificates);
  if (!hasAddresses(revision.configuration) && !hasResults) return;
  if (!examined) recallOutages(context);
  const differs = (read: (node: ClusterStatus["nodes"][string] | undefined) => unknown) =>
    Object.keys(nodes).some((name) => read(nodes[name]) !== read(examined?.nodes[name]));
  const soon = now.mono + AFTER_CHANGE_MS;
  const hasNewProbe = differs((node) => node?.conditions?.probes);
  if (examined?.revision === revision && !hasNewProbe && !differs((node) => node?.operations)) return;
  // An outage does not wait for the operations of other services.
  const latest = hasNewProbe && hasFailingProbe(nodes) ? soon : now.mono + INTERVAL_MS;
  setStandbysState(context, { due: Math.min(due, latest), dueIfIdle: Math.min(dueIfIdle, soon) });
}
