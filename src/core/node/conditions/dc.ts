/** The DC stores the conditions that a member reports. */

import type { RestartResults, Slowness } from "../../cib/health/conditions.js";
import type { ProviderReports } from "../../cib/health/provider-reports.js";
import { isTestedRestart } from "../../cib/health/restart-results.js";
import type { NodeName } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { cause } from "../../model/trace.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { requestRevalidation } from "../controller/revalidation.js";
import { finishRound, storeReadiness } from "../readiness/dc.js";
import { setCondition } from "../replication/broadcast.js";
import { storeCheckResults } from "./check-results.js";
import type { StepContext } from "./state.js";

export function storeConditions(context: StepContext, node: NodeName, report: MessageOf<"conditions">): void {
  const { problems, addresses, checks, alerts = [], probes = {}, restarts = {}, slowness, round } = report;
  const status = context.state.status.nodes[node];
  if (context.dc.phase === "gathering" || !status) return;
  storeReadiness(context, node, status, { readiness: problems, addresses });
  storeCheckResults(context, node, checks);
  setCondition(context, node, "alerts", alerts);
  setCondition(context, node, "probes", probes);
  storeProviderReports(context, node, report.providers ?? {});
  storeRestartResults(context, node, restarts);
  storeSlowness(context, node, slowness);
  setCondition(context, node, "lateVoters", report.lateVoters);
  finishRound(context, node, round);
}

function storeProviderReports(context: StepContext, node: NodeName, providers: ProviderReports): void {
  const stored = context.state.status.nodes[node]?.conditions?.providers;
  if (!setCondition(context, node, "providers", providers) || context.dc.phase !== "ready") return;
  const hasLostTurn = Object.entries(providers).some(
    ([resource, { lostTurn = 0 }]) => lostTurn > (getOwn(stored, resource)?.lostTurn ?? 0),
  );
  const text = hasLostTurn
    ? `the provider has not switched to ${node} in time`
    : `${node} has reported on a provider's address`;
  requestRevalidation(context, cause("provider", [node], text));
}

function storeRestartResults(context: StepContext, node: NodeName, restarts: RestartResults): void {
  const { status } = context.state;
  const stored = status.nodes[node]?.conditions?.restarts ?? {};
  if (!setCondition(context, node, "restarts", restarts)) return;
  // The expiry of a result that has passed changes nothing for the scheduler.
  const havePassed = [stored, restarts].flatMap((each) => Object.values(each)).every(({ state }) => state === "passed");
  if (context.dc.phase !== "ready" || (havePassed && !status.oneShotRequests.some(isTestedRestart))) return;
  context.abortTransition(cause("restart-test", [node], `the test of the restart on ${node} has advanced`));
}

function storeSlowness(context: StepContext, node: NodeName, slowness: Slowness | undefined): void {
  const { status } = context.state;
  if (!setCondition(context, node, "slowness", slowness)) return;
  // A stall affects the placement only while the leases of some node lapse.
  const reports = [slowness, ...Object.values(status.nodes).map(({ conditions }) => conditions?.slowness)];
  if (context.dc.phase !== "ready" || !reports.includes("lapsing")) return;
  const text = slowness ? `${node} is slow` : `${node} is no longer slow`;
  requestRevalidation(context, cause("slowness", [node, slowness], text));
}
