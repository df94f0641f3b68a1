/** Follows the restart requests in the status and the DC's reloads, takes the samples of their tests, and derives the results to report. */

import type { RestartResult } from "../../cib/health/conditions.js";
import { awaitsOwnCheck } from "../../cib/health/node-faults.js";
import { hasRestarted, isTestedRestart, type TestedRestart } from "../../cib/health/restart-results.js";
import { NEW_NODE_STATUS, pendingRequests } from "../../cib/status.js";
import { nextSurvey } from "../../health/canary/canary.js";
import {
  advanceRestartTest,
  afterRestart,
  beginRestartTest,
  type RestartTest,
} from "../../health/canary/restart-test.js";
import { takeSample } from "../../health/canary/sample.js";
import { EMPTY_SURVEY } from "../../health/survey/survey.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { areIdentical, getOwn } from "../../model/records.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { newestRevision } from "../context/queries.js";
import { isActive, isHolder } from "../files/canary.js";
import { findClone, planOn } from "./plan.js";
import { beginReload, followReload } from "./reloads.js";
import { newRun, unprovenTest, withTest } from "./run.js";
import type { NodeState, Run, StepContext } from "./state.js";
import { setRestartsState } from "./writer.js";

/**
 * How long a result outlasts its request. The baseline gets stale, and by then the comparison of the standbys shows what
 * the node lacks.
 */
const KEEP_MS: Millis = 600_000;

export function updateRuns(context: StepContext): void {
  const { status, restarts } = context.state;
  if (restarts.runs.length === 0 && status.oneShotRequests.length === 0) return;
  const { configuration } = newestRevision(context.state);
  const requests = pendingRequests(status).filter((each) => each.kind === "restart");
  const clones = [...restarts.runs, ...requests.flatMap(({ test }) => test ?? [])].map(({ clone }) => clone);
  const runs = [...new Set(clones)].flatMap((clone) => {
    const run = restarts.runs.find((each) => each.clone === clone);
    if (run?.reload?.request) return followReload(context, run);
    const request = requests.find(({ resource }) => findClone(configuration, resource) === clone);
    if (!request) return (run && outlastRequest(context, run)) ?? [];
    // A restart without a test accepts what the node has lost.
    if (!isTestedRestart(request)) return [];
    if (getOwn(request.test.incarnations, context.self) !== context.state.settings.incarnation) return [];
    return followRequest(context, run?.id === request.test.id ? run : beginRun(context, request, run), request);
  });
  setRuns(
    context,
    runs.map((run) => startDueSurvey(context, run)),
  );
}

function beginRun(
  context: StepContext,
  { test: { id, clone, resources } }: TestedRestart,
  earlier: Run | undefined,
): Run {
  const run = newRun(clone, id);
  const unproven = unprovenTest(earlier);
  if (unproven) return withTest(context, run, unproven);
  const plan = planOn(context, context.self, resources);
  return plan ? withTest(context, run, beginRestartTest(plan, context.now.mono)) : run;
}

/** Starts the comparison when the resources run again, and suspends it while they do not. */
function followRequest(context: StepContext, run: Run, request: TestedRestart): Run {
  const { state, self, now } = context;
  const { test } = run;
  if (test?.stage !== "ready" && test?.stage !== "testing") return run;
  const { configuration } = newestRevision(state);
  const node = state.status.nodes[self] ?? NEW_NODE_STATUS;
  const isBack =
    hasRestarted(state.status, request, self) &&
    !request.test.resources.some((id) => isActive(state, id) && awaitsOwnCheck(configuration, node, id));
  if (isBack === (test.stage === "testing")) return run;
  return withTest(
    context,
    run,
    isBack ? afterRestart(test, isHolder(state, test.canary), now.mono) : { ...test, stage: "ready" },
  );
}

/** Returns the run after its request has ended, or undefined if it is of no further use. */
function outlastRequest(context: StepContext, run: Run): Run | undefined {
  const { state, now } = context;
  const { test, expiresAt } = run;
  if (!test?.canary.plan.resources.some((id) => isActive(state, id)) || expiresAt <= now.mono) return undefined;
  if (expiresAt < Infinity) return run;
  const kept = { ...run, expiresAt: now.mono + KEEP_MS };
  if (test.stage !== "baseline" && test.stage !== "ready") return kept;
  return test.loss === undefined ? undefined : withTest(context, kept, { ...test, stage: "worse", since: now.mono });
}

function startDueSurvey(context: StepContext, run: Run): Run {
  const { test, sampling } = run;
  if (!test || sampling.kind !== "waiting" || context.now.mono < sampling.dueAt) return run;
  const correlationId = context.allocateCorrelationId();
  context.emit({ kind: "survey-servers", correlationId, request: nextSurvey(test.canary) });
  return { ...run, sampling: { kind: "surveying", correlationId } };
}

export function handleReload(context: StepContext, message: MessageOf<"reload">): void {
  setRuns(context, beginReload(context, message));
}

export function handleSurvey(context: StepContext, correlationId: number, survey = EMPTY_SURVEY): void {
  const { state, self, now } = context;
  const runs = state.restarts.runs.map((run) => {
    const { test: before, sampling } = run;
    if (!before || sampling.kind !== "surveying" || sampling.correlationId !== correlationId) return run;
    const node = state.status.nodes[self] ?? NEW_NODE_STATUS;
    const sample = takeSample(before.canary.plan, survey, newestRevision(state).configuration, node, now.wall);
    const test = advanceRestartTest(before, { sample, node, isHolder: isHolder(state, before.canary) }, now.mono);
    if (test.stage !== before.stage) logResult(context, run, test);
    return withTest(context, run, test);
  });
  setRuns(context, runs);
}

function logResult(context: StepContext, { clone, reload }: Run, { stage, loss }: RestartTest): void {
  const fields = { resource: clone, result: stage };
  const action = reload ? "reload" : "restart";
  if (stage === "passed")
    context.trace("info", "operation.restart-tested", fields, `${clone} serves all that it did before its ${action}`);
  if (stage === "worse")
    context.trace("warn", "operation.restart-tested", fields, `${clone} is worse after its ${action}: ${loss}`);
}

function setRuns(context: StepContext, runs: readonly Run[]): void {
  const before = context.state.restarts;
  if (areIdentical(runs, before.runs)) return;
  const results = Object.fromEntries(runs.flatMap((run) => resultsOf(run).map((result) => [run.clone, result])));
  setRestartsState(context, deepEqual(results, before.results) ? { runs } : { runs, results });
}

/** Returns the run's result, or none while the node takes its baseline. */
function resultsOf({ id, test, reload }: Run): RestartResult[] {
  if (!test) return [{ test: id, state: "passed" }];
  const { stage, loss, canary } = test;
  if (stage === "baseline") return [];
  const skippedTests = canary.phase.kind === "passed" ? canary.phase.skippedTests : [];
  return [
    {
      test: id,
      state: stage,
      ...(reload && { isReload: true }),
      ...(loss !== undefined && { loss }),
      ...(skippedTests.length > 0 && { skippedTests }),
    },
  ];
}

/** Returns the monotonic time of the next survey or expiry, or Infinity. */
export function restartsDeadline({ restarts, fenced }: NodeState): number {
  if (fenced) return Infinity;
  return Math.min(
    ...restarts.runs.flatMap(({ sampling, expiresAt }) => [
      expiresAt,
      sampling.kind === "waiting" ? sampling.dueAt : Infinity,
    ]),
  );
}
