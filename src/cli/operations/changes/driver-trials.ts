/** Has the nodes try the driver of a provider, with `ready` and `owner`. Nothing else sends `try-driver`. */

import { type DriverAnswers, type DriverTrial, judgeDriver } from "../../../core/change/driver-trials.js";
import type { TrialResult } from "../../../core/change/trials.js";
import type { DriverCall, DriverResult } from "../../../core/providers/driver.js";
import { CommandError } from "../../common/command-error.js";
import type { SessionServices } from "../session-services.js";

/** Returns the results, completed by the trial of the driver wherever one is due and the agent's trial has passed. */
export async function withDriverTrials(
  session: SessionServices,
  results: readonly TrialResult[],
): Promise<TrialResult[]> {
  const completed = new Map<TrialResult, TrialResult>();
  const due = results.flatMap((result) =>
    result.driverTrial && ["passed", "warning"].includes(result.outcome) ? { result, trial: result.driverTrial } : [],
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
