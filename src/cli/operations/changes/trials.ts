/** Has the nodes try resources, and the drivers of providers. Nothing else sends `check-resource` or `try-driver`. */

import type { DriverCall, DriverResult } from "../../../core/addresses/providers/driver.js";
import { type DriverAnswers, type DriverTrial, judgeDriver } from "../../../core/change/driver-trials.js";
import {
  judgeTrial,
  operationOf,
  type Trial,
  type TrialResult,
  type TrialVerdict,
} from "../../../core/change/trials.js";
import { CommandError } from "../../common/command-error.js";
import { mapConcurrently } from "../../common/concurrency.js";
import type { SessionServices } from "../session-services.js";

/** The trial of an address mostly waits for a conflict. A node accepts this many trials from each of two commands. */
const MAX_TRIALS_PER_NODE = 16;
/** Keeps the open requests below the limit of a connection. */
const MAX_TRIALS = 48;

/** Returns the result of each trial, grouped by node. Each node runs several trials at once. */
export async function runTrials(session: SessionServices, trials: readonly Trial[]): Promise<TrialResult[]> {
  const byNode = [...Map.groupBy(trials, ({ node }) => node).values()];
  const share = Math.max(1, Math.floor(MAX_TRIALS / byNode.length));
  const limit = Math.min(MAX_TRIALS_PER_NODE, share);
  const { progress } = session.terminal;
  const run = async (trial: Trial) => {
    progress?.describe(`trying ${trial.resource} on ${trial.node}`);
    return { ...trial, ...(await runTrial(session, trial)) };
  };
  try {
    const results = await Promise.all(byNode.map((ofNode) => mapConcurrently(ofNode, limit, run)));
    return await withDriverTrials(session, results.flat());
  } finally {
    progress?.describe(undefined);
  }
}

async function runTrial(session: SessionServices, trial: Trial): Promise<TrialVerdict> {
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

/** Returns the results, completed by the trial of the driver wherever one is due and the agent's trial has passed. */
async function withDriverTrials(session: SessionServices, results: readonly TrialResult[]): Promise<TrialResult[]> {
  const completed = new Map<TrialResult, TrialResult>();
  const due = results.flatMap((result) =>
    result.driverTrial && isProven(result) ? { result, trial: result.driverTrial } : [],
  );
  for (const ofResource of Map.groupBy(due, ({ result }) => result.resource).values()) {
    const replies = await Promise.all(
      ofResource.map(async (each) => ({ ...each, answers: await askDriver(session, each.result, each.trial) })),
    );
    const all = replies.flatMap(({ answers }) => (answers instanceof CommandError ? [] : answers));
    for (const { result, trial, answers } of replies) {
      if (answers instanceof CommandError) {
        const reason = `cannot try the driver of ${result.resource}: ${answers.message}`;
        completed.set(result, { ...result, outcome: "inconclusive", reason });
        continue;
      }
      const verdict = judgeDriver(trial, answers, all);
      if (verdict.outcome === "failed" || result.outcome === "passed")
        completed.set(result, { ...result, ...verdict, isOfDriver: true });
    }
  }
  return results.map((result) => completed.get(result) ?? result);
}

/** Returns the answers of the node's driver, or the error of a request. Only root may ask. */
async function askDriver(
  session: SessionServices,
  { node, resource }: TrialResult,
  { driver }: DriverTrial,
): Promise<DriverAnswers | CommandError> {
  const run = async (call: DriverCall): Promise<DriverResult> =>
    JSON.parse(
      await session.requestLive({ kind: "inspect-host", node, task: "try-driver", subject: JSON.stringify(call) }),
    );
  try {
    const ready = await run({ ...driver, resource, operation: "ready" });
    const owners: Record<string, DriverResult> = {};
    // One call for all addresses would name the owner of only one.
    for (const address of "reason" in ready ? [] : driver.addresses)
      owners[address] = await run({ ...driver, addresses: [address], resource, operation: "owner" });
    return { ready, owners };
  } catch (error) {
    if (error instanceof CommandError) return error;
    throw error;
  }
}
