/** Runs the canary test (core/health/canary) while the DC has released a rollout's files to this node. */

import { type ManagedFile, type Rollout, resourcesOf } from "../../cib/files/managed-files.js";
import { NEW_NODE_STATUS } from "../../cib/status.js";
import {
  advanceCanary,
  type Canary,
  type CanaryPhase,
  nextSurvey,
  resumeAsHolder,
  SAMPLE_INTERVAL_MS,
  withoutBaseline,
} from "../../health/canary/canary.js";
import { planCanary } from "../../health/canary/plan.js";
import { takeSample } from "../../health/canary/sample.js";
import { EMPTY_SURVEY, type Survey } from "../../health/survey/survey.js";
import type { ResourceId } from "../../model/names.js";
import { findServices } from "../../resources/scheduler/services.js";
import { idleView } from "../context/idle-view.js";
import { newestRevision } from "../context/queries.js";
import { activeInstances } from "./reload.js";
import type { NodeState, StepContext } from "./state.js";
import { setFilesState } from "./writer.js";

const PASSED: CanaryPhase = { kind: "passed", skippedTests: [] };

/** Returns the phase of the test. Files pass at once if there is nothing to test. */
export function canaryPhase({ files }: NodeState): CanaryPhase {
  return files.canary?.test?.phase ?? PASSED;
}

/** Begins the test of the rollout that is released, or drops that of one which no longer is. */
export function followRelease(context: StepContext, released: Rollout | undefined): void {
  if (context.state.files.canary?.rollout === released?.id) return;
  setFilesState(context, {
    canary: released && { rollout: released.id, test: beginTest(context, released), sampling: { kind: "paused" } },
  });
}

function beginTest(context: StepContext, { files, skipsCanary, acceptedLosses = [] }: Rollout): Canary | undefined {
  const { state, self } = context;
  const resources = resourcesOf(files).filter((id) => isActive(state, id));
  const view = skipsCanary || resources.length === 0 ? undefined : idleView(context);
  if (!view) return undefined;
  const cluster = { configuration: view.input.configuration, status: state.status, services: findServices(view) };
  const plan = planCanary(cluster, self, resources);
  const isRollback = files.every(({ restores }) => restores !== undefined);
  const testsTraffic = !changesOnlyCertificates(state.files, files);
  return plan && { plan, isRollback, testsTraffic, intended: acceptedLosses, attempt: 1, phase: { kind: "baseline" } };
}

/** Returns whether there are certificates among the candidates, and this node has all the other candidates already. */
export function changesOnlyCertificates(
  { certificates, drift }: Pick<NodeState["files"], "certificates" | "drift">,
  candidates: readonly Pick<ManagedFile, "path" | "restores" | "version">[],
): boolean {
  const others = candidates.filter(({ path }) => !certificates.includes(path));
  return certificates.length > 0 && others.every(({ path, restores, version }) => restores === version && !drift[path]);
}

/** Resumes the test of a standby that has got the address, because only now do clients try its files. */
export function followAddress(context: StepContext): void {
  const { canary } = context.state.files;
  const test = canary?.test && isHolder(context.state, canary.test) && resumeAsHolder(canary.test);
  if (test) setFilesState(context, { canary: { ...canary, test } });
}

export function isHolder(state: NodeState, { plan }: Canary): boolean {
  return plan.addressResources.some((id) => isActive(state, id));
}

export function isActive(state: NodeState, resource: ResourceId): boolean {
  return activeInstances(state, resource).length > 0;
}

/** Resumes the paused sampling of the canary test. Call it once the node has loaded the files that the phase needs. */
export function resumeSampling(context: StepContext): void {
  const { canary } = context.state.files;
  const { kind } = canaryPhase(context.state);
  if (canary?.sampling.kind !== "paused" || kind === "passed" || kind === "failed") return;
  const since = context.now.mono;
  setFilesState(context, {
    canary: { ...canary, sampling: { kind: "waiting", since, dueAt: since + SAMPLE_INTERVAL_MS } },
  });
}

/** Returns the monotonic time of the next survey, or Infinity. */
export function surveyDeadline({ files: { canary }, fenced }: NodeState): number {
  return canary?.sampling.kind === "waiting" && !fenced ? canary.sampling.dueAt : Infinity;
}

export function startDueSurvey(context: StepContext): void {
  const { canary } = context.state.files;
  if (!canary?.test || canary.sampling.kind !== "waiting" || context.now.mono < canary.sampling.dueAt) return;
  const correlationId = context.allocateCorrelationId();
  const { since } = canary.sampling;
  setFilesState(context, { canary: { ...canary, sampling: { kind: "surveying", since, correlationId } } });
  context.emit({ kind: "survey-servers", correlationId, request: nextSurvey(canary.test) });
}

export function handleSurvey(context: StepContext, correlationId: number, survey: Survey | undefined): void {
  const { canary } = context.state.files;
  if (!canary?.test || canary.sampling.kind !== "surveying" || canary.sampling.correlationId !== correlationId) return;
  const { since } = canary.sampling;
  const test = judgeSurvey(context, canary.test, survey, since);
  if (test.phase.kind === canary.test.phase.kind) {
    const dueAt = context.now.mono + SAMPLE_INTERVAL_MS;
    setFilesState(context, { canary: { ...canary, test, sampling: { kind: "waiting", since, dueAt } } });
    return;
  }
  setFilesState(context, { canary: { ...canary, test, sampling: { kind: "paused" } } });
  context.trace("info", "config.canary", { phase: test.phase.kind }, `canary test: ${describePhase(test.phase)}`);
}

function judgeSurvey(
  { state, self, now }: StepContext,
  test: Canary,
  survey: Survey | undefined,
  since: number,
): Canary {
  const { plan } = test;
  // The cluster has stopped the servers, as for a standby. The remaining nodes run tests of their own.
  if (!plan.resources.some((id) => isActive(state, id))) return { ...test, phase: PASSED };
  if (!survey && test.phase.kind === "baseline") return withoutBaseline(test, now.mono - since);
  const node = state.status.nodes[self] ?? NEW_NODE_STATUS;
  return advanceCanary(test, {
    sample: takeSample(plan, survey ?? EMPTY_SURVEY, newestRevision(state).configuration, node, now.wall),
    elapsedMs: now.mono - since,
    node,
    isHolder: isHolder(state, test),
  });
}

function describePhase(phase: CanaryPhase): string {
  switch (phase.kind) {
    case "baseline":
      return "the old files have the same fault, so the test begins again";
    case "new-files":
      return "trying the new files";
    case "old-files":
      return `returning to the old files, because ${phase.suspects[0]?.reason}`;
    case "passed":
    case "failed":
      return phase.kind;
  }
}
