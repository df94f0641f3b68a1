/**
 * `crm verify` and `crm simulate`: show what the cluster would do next, now or after simulated node events. Both run
 * the scheduler locally and change nothing.
 */

import type { ClusterState } from "../../core/protocol/client-api.js";
import type { ExplainedRun } from "../../core/resources/scheduler/explain/context.js";
import { usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { reportIssues } from "../operations/configuration-issues.js";
import { scheduleCurrentState } from "../operations/explanation.js";
import { requireNode } from "../operations/object-names.js";
import type { Invocation } from "./command.js";

/** Exits with 1 if there are any errors or warnings. */
export async function verify({ args, session }: Invocation): Promise<number> {
  if (args[0] !== undefined && args[0] !== "scores")
    throw usageError(`unexpected argument '${args[0]}'; expected [scores]`);
  const state = await session.state();
  const issues = await reportIssues(session, state);
  const run = await scheduleCurrentState(state);
  if (args[0] === "scores") {
    const { scoreLines } = await import("../../core/resources/scheduler/explain/scores.js");
    session.print(scoreLines(run));
  }
  session.print(await formatPlannedActions(run));
  return issues.length > 0 ? ExitCode.error : ExitCode.ok;
}

export async function simulate({ options, session }: Invocation): Promise<void> {
  const state = await session.state();
  const nodesOption = (option: string) =>
    ((options[option] ?? []) as readonly string[]).map((name) => requireNode(state, name));
  const nodes = { down: nodesOption("down"), fail: nodesOption("fail"), up: nodesOption("up") };
  if (Object.values(nodes).every(({ length }) => length === 0))
    throw usageError("specify an event with --down NODE, --fail NODE or --up NODE; crm_simulate supports more events");
  const [{ applyNodeEvents }, { runScheduler }, { inputWithSecrets }] = await Promise.all([
    import("../../core/health/forecast/node-events.js"),
    import("../../core/resources/scheduler/pipeline.js"),
    import("../../core/client/scheduler-input.js"),
  ]);
  const input = applyNodeEvents(inputWithSecrets(state, Date.now()), state, nodes);
  const lines = [
    ...nodes.up.map((node) => `Bringing node ${node} online`),
    ...nodes.down.map((node) => `Taking node ${node} offline`),
    ...nodes.fail.map((node) => `Failing node ${node}`),
    ...(input.quorate === state.quorate ? [] : [`The cluster would ${input.quorate ? "gain" : "lose"} quorum.`]),
  ];
  session.print([...lines, ...(await formatPlannedActions(runScheduler(input)))]);
  const [lost, ...others] = [...nodes.fail, ...nodes.down, ...nodes.up];
  if (nodes.fail.length > 0 && others.length === 0) session.print(await describeLoss(state, lost as string));
}

/**
 * Returns a sentence for each service that may not survive the loss of the node. The planned actions assume that
 * fencing and starts succeed. The assessment also knows when they would not help.
 */
async function describeLoss(state: ClusterState, node: string): Promise<string[]> {
  const [{ assessmentOf, risksOfLosing }, { buildStatusModel }, { describeRisk, isFatalLoss }] = await Promise.all([
    import("../../status/health/assessment.js"),
    import("../../status/model.js"),
    import("../../core/health/forecast/node-loss.js"),
  ]);
  return risksOfLosing(node, assessmentOf(buildStatusModel(state, Date.now()))).map((loss) => {
    const { id, outcome } = loss;
    const reason = describeRisk(loss);
    if (outcome === "impaired" && !isFatalLoss(loss)) return `${id} would survive only in part: ${reason}.`;
    if (outcome === "conditional") return `${id} would survive only if ${reason}.`;
    return `${id} ${outcome === "unknown" ? "may" : "would"} not survive: ${reason}.`;
  });
}

async function formatPlannedActions(run: ExplainedRun): Promise<readonly string[]> {
  const { transitionSummary } = await import("../../core/resources/scheduler/explain/summary.js");
  const lines = transitionSummary(run, { why: true });
  return lines.length === 0 ? ["The cluster would take no action."] : ["Planned actions:", ...lines];
}
