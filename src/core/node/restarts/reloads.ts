/**
 * Runs the test of a restart around a reload that an administrator has asked for. The DC asks one node after another
 * (files/requests.ts), and stops at the first answer that has an error.
 */

import { afterRestart, beginRestartTest } from "../../health/canary/restart-test.js";
import { getOwn } from "../../model/records.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { currentQuorum, newestRevision } from "../context/queries.js";
import { isActive, isHolder } from "../files/canary.js";
import { queueReload } from "../files/reload.js";
import { findClone, planOn } from "./plan.js";
import { newRun, unprovenTest, withTest } from "./run.js";
import type { Run, StepContext } from "./state.js";

/** Returns the runs after the DC's message. A reload that is not tested begins at once. */
export function beginReload(
  context: StepContext,
  { resource, view, id, isTested }: MessageOf<"reload">,
): readonly Run[] {
  const { state, self, now } = context;
  const clone = findClone(newestRevision(state).configuration, resource) ?? resource;
  const earlier = state.restarts.runs.find((each) => each.clone === clone);
  const others = state.restarts.runs.filter((each) => each !== earlier);
  const plan = isTested ? planOn(context, self, [resource]) : undefined;
  const test = (isTested && unprovenTest(earlier)) || (plan?.servers.length && beginRestartTest(plan, now.mono));
  if (!test) {
    queueReload(context, resource, { view, id });
    // Such a reload accepts what the node has lost, unless a restart is still testing it.
    return earlier?.expiresAt === Infinity && !earlier.reload ? state.restarts.runs : others;
  }
  const reload = { resource, request: { view, id }, hasBegun: false };
  return [...others, withTest(context, { ...newRun(clone, now.wall), reload }, test)];
}

/** Reloads when the baseline is taken, compares when the reload has ended, and answers when the test has. */
export function followReload(context: StepContext, run: Run): Run {
  const { state, self, now } = context;
  const { test, reload } = run;
  if (!test || !reload?.request) return run;
  const { request } = reload;
  const answer = (error: string): Run => {
    context.send([request.view.node], { kind: "reloaded", ...request, error });
    return { ...run, reload: { ...reload, request: undefined } };
  };
  if (!isActive(state, reload.resource)) return answer(`${reload.resource} has stopped during the test of its reload`);
  if (test.stage === "ready" && !reload.hasBegun) {
    queueReload(context, reload.resource, { ...request, isTested: true });
    return { ...run, reload: { ...reload, hasBegun: true } };
  }
  if (test.stage === "ready" && !state.files.reloads.some((each) => each.request?.id === request.id))
    return withTest(context, run, afterRestart(test, isHolder(state, test.canary), now.mono));
  if (test.stage !== "passed" && test.stage !== "worse") return run;
  // The status must have the result first, so that the command can read it, and no address moves to a node that is worse.
  const reported = getOwn(state.status.nodes[self]?.conditions?.restarts, run.clone);
  if (currentQuorum(state) && (reported?.test !== run.id || reported.state !== test.stage)) return run;
  return answer(test.loss === undefined ? "" : `${reload.resource} is worse after its reload (${test.loss})`);
}
