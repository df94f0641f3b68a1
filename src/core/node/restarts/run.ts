/** The parts of a run that restarts and reloads share. */

import { type RestartTest, samplePauseMs } from "../../health/canary/restart-test.js";
import type { ResourceId } from "../../model/names.js";
import type { Run, StepContext } from "./state.js";

export function newRun(clone: ResourceId, id: number): Run {
  return { clone, id, test: undefined, sampling: { kind: "waiting", dueAt: Infinity }, expiresAt: Infinity };
}

/** Returns the test of a run that has not passed. It keeps its baseline, or a second request would take the damage for normal. */
export function unprovenTest(earlier: Run | undefined): RestartTest | undefined {
  const test = earlier?.test;
  return test && test.stage !== "baseline" && test.stage !== "passed" ? { ...test, stage: "ready" } : undefined;
}

/** Returns the run with a new state of its test. A survey that is in flight no longer counts. */
export function withTest({ now }: StepContext, run: Run, test: RestartTest): Run {
  return { ...run, test, sampling: { kind: "waiting", dueAt: now.mono + samplePauseMs(test) } };
}
