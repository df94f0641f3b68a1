/** The thread that runs the scheduler for overviews, explanations and failure simulations (analysis.ts). */
import { setFlagsFromString } from "node:v8";
import { parentPort } from "node:worker_threads";
import { isLarge } from "../core/cib/configuration.js";
import { expandResourceName, whyCommand } from "../core/cib/setups/resource-names.js";
import { describeMissingVotes } from "../core/client/missing-votes.js";
import { inputWithSecrets } from "../core/client/scheduler-input.js";
import { applyNodeEvents } from "../core/health/forecast/node-events.js";
import { describeRisk } from "../core/health/forecast/node-loss.js";
import { shellLine, shellQuote } from "../core/model/shell.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { explainChecks, explainPlacement, type Paragraph } from "../core/resources/scheduler/explain/explain.js";
import { outages } from "../core/resources/scheduler/explain/outages.js";
import { summarize, transitionSummary } from "../core/resources/scheduler/explain/summary.js";
import type { ScheduleInput } from "../core/resources/scheduler/input.js";
import { holdersOf } from "../core/resources/scheduler/move-request.js";
import { runScheduler } from "../core/resources/scheduler/pipeline.js";
import { type Action, nodeActions, resourceActions } from "../status/actions.js";
import { mayRunElsewhere } from "../status/cluster/membership.js";
import { assessmentOf, risksOfLosing } from "../status/health/assessment.js";
import { statusJson } from "../status/json/json.js";
import { buildStatusModel, type StatusModel } from "../status/model.js";
import { describeNodeLoss } from "../status/overview/node-loss.js";
import { buildOverview } from "../status/overview/overview.js";
import { formatChange } from "../status/text/journal-entries.js";

export interface AnalysisJob {
  readonly kind: "assessment" | "status" | "overview" | "explanation" | "failure-simulation";
  /** A resource id or a node name, which the caller has checked. Empty for a job about the whole cluster. */
  readonly subject: string;
  readonly state: ClusterState;
  readonly time: number;
}

/** Answers each job with a JSON text. An exception ends the thread. */
export function runAnalysisWorker(): void {
  parentPort?.on("message", (job: AnalysisJob) => parentPort?.postMessage(JSON.stringify(analyse(job))));
}

function analyse({ kind, subject, state, time }: AnalysisJob): object {
  // bin/v8-flags.js has turned off the optimizing compiler.
  if (isLarge(state.revision.configuration)) setFlagsFromString("--opt");
  const model = buildStatusModel(state, time);
  if (kind === "assessment") return assessmentOf(model);
  if (kind === "status") return statusJson(model);
  if (kind === "overview") return buildOverview(model);
  const input = inputWithSecrets(state, time);
  if (kind === "explanation")
    return { ...explain(input, model, subject), actions: resourceActions(subject, model).map(toCommand) };
  const unrecovered = risksOfLosing(subject, assessmentOf(model)).flatMap((loss) => {
    if (loss.outcome === "unknown") return [];
    return {
      resource: loss.id,
      reason: describeRisk(loss),
      ...(loss.outcome === "conditional" && { isConditional: true }),
      ...(loss.outcome === "impaired" && !loss.servesNobody && { isPartial: true }),
    };
  });
  const simulation = simulateFailure(input, state, subject);
  const restarted = simulation.outages.map(({ resource }) => resource);
  return {
    ...simulation,
    unrecovered,
    consequences: describeNodeLoss(subject, model, restarted),
    actions: nodeActions(subject, model).map(toCommand),
  };
}

function toCommand({ description, args }: Action) {
  return { description, command: shellLine(["crm", ...args]) };
}

function explain(input: ScheduleInput, model: StatusModel, name: string) {
  const run = runScheduler(input);
  const [resource = name] = expandResourceName(input.configuration, name, "service");
  const holders = holdersOf(model.view, resource);
  // The scheduler speaks only for this partition, so its "not running" would be a guess.
  const isUnknown =
    mayRunElsewhere(model) && !model.view.nodes.some((node) => node.online && holders.includes(node.name));
  const placement = isUnknown ? [unknownPlacement(model, name)] : explainPlacement(run, resource);
  const paragraphs = [...placement, ...explainChecks(run, resource)].map(({ heading, points }) => ({
    heading,
    points: points.map(({ text, command }) => ({ text, command })),
  }));
  return { resource, command: whyCommand(input.configuration, resource), paragraphs };
}

function unknownPlacement({ state }: StatusModel, name: string): Paragraph {
  const heading = `The state of ${name} is unknown: ${state.self} has no quorum, and the missing nodes may run it.`;
  return { heading, points: describeMissingVotes(state).map((text) => ({ text })) };
}

function simulateFailure(input: ScheduleInput, state: ClusterState, node: string) {
  const run = runScheduler(applyNodeEvents(input, state, { fail: [node] }));
  return {
    node,
    command: `crm simulate --fail ${shellQuote(node)}`,
    changes: summarize(run).map(({ change, subject, from, to }) => ({ change, subject, from, to })),
    outages: outages(run),
    steps: summarize(run).map(formatChange),
    lines: transitionSummary(run, { why: true }),
  };
}
