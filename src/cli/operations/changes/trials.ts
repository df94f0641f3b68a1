/** Has the nodes run trials. Nothing else sends `check-resource`. */

import { judgeTrial, operationOf, type Trial, type TrialResult, type Verdict } from "../../../core/change/trials.js";
import { groupBy } from "../../../core/model/collections.js";
import { CommandError } from "../../common/command-error.js";
import type { SessionServices } from "../session-services.js";

/** Returns the result of each trial. A node runs its trials one after the other, because it accepts only a few at once. */
export async function runTrials(session: SessionServices, trials: readonly Trial[]): Promise<TrialResult[]> {
  const runInOrder = async (ofNode: readonly Trial[]) => {
    const results: TrialResult[] = [];
    for (const trial of ofNode) results.push({ ...trial, ...(await runTrial(session, trial)) });
    return results;
  };
  return (await Promise.all([...groupBy(trials, ({ node }) => node).values()].map(runInOrder))).flat();
}

async function runTrial(session: SessionServices, trial: Trial): Promise<Verdict> {
  const request = { kind: "check-resource", node: trial.node, operation: operationOf(trial) } as const;
  try {
    return judgeTrial(trial, await session.runForcedOperation(request));
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return { outcome: "inconclusive", reason: `cannot try ${trial.resource}: ${error.message}` };
  }
}

/** Returns whether the trial has shown that the resource can start. A migration to Quorate relies on nothing less. */
export function isProven({ outcome }: TrialResult): boolean {
  return outcome === "passed" || outcome === "warning";
}
