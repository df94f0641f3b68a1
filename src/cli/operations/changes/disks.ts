/** Has the nodes inspect the new mounts of a change. Unlike other trials, this also runs with `--force`. */

import type { Change } from "../../../core/change/change.js";
import type { Impact } from "../../../core/change/consequence.js";
import { applyChanges } from "../../../core/change/predict.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import type { NodeName } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { checkedView } from "../../../core/resources/scheduler/checked-view.js";
import { type DiskTrial, hasDisks, planDiskTrials, queryOf } from "../../../core/storage/disk-trials.js";
import { type DiskFinding, describeDiskFinding, isRefusal, levelOf } from "../../../core/storage/findings.js";
import { type DiskAnswers, judgeDisks } from "../../../core/storage/judge.js";
import { CommandError } from "../../common/command-error.js";
import type { SessionServices } from "../session-services.js";

export interface DiskReport {
  readonly setup: string;
  readonly findings: readonly DiskFinding[];
}

/** Returns a report for each set-up with a new mount. A return to an earlier configuration has none. */
export async function testDisks(
  session: SessionServices,
  before: ClusterState,
  changes: readonly Change[],
): Promise<DiskReport[]> {
  const edits = changes.filter(({ kind }) => kind === "edit" || kind === "replace-configuration");
  if (edits.length === 0 || edits.some((edit) => "restores" in edit && edit.restores)) return [];
  const viewOf = (state: ClusterState) => checkedView(inputWithSecrets(state, Date.now()));
  // The prediction reports a configuration that the scheduler cannot read.
  const trials = unlessThrown(() => {
    const after = applyChanges(before, edits, Date.now());
    return hasDisks(after.revision.configuration) ? planDiskTrials(viewOf(before), viewOf(after)) : [];
  });
  const reports: DiskReport[] = [];
  for (const trial of trials ?? [])
    reports.push({ setup: trial.setup, findings: judgeDisks(trial, await askNodes(session, trial)) });
  return reports;
}

async function askNodes(session: SessionServices, trial: DiskTrial): Promise<DiskAnswers> {
  const subject = JSON.stringify(queryOf(trial));
  const ask = async (node: NodeName): Promise<DiskAnswers[NodeName]> => {
    try {
      return JSON.parse(await session.requestLive({ kind: "inspect-host", node, task: "inspect-disks", subject }));
    } catch (error) {
      // The message begins with the request, which says nothing to the user.
      if (error instanceof CommandError)
        return { error: error.message.replace(`${node}: inspect-disks ${subject}: `, "") };
      throw error;
    }
  };
  const online = trial.nodes.filter((node) => !trial.offline.includes(node));
  return Object.fromEntries(await Promise.all(online.map(async (node) => [node, await ask(node)])));
}

export function refusedDisks(reports: readonly DiskReport[]): Impact {
  return reports.flatMap(({ setup, findings }) =>
    findings.filter(isRefusal).map((finding) => ({
      kind: "broken-setup",
      setup,
      reason: describeDiskFinding(finding),
      severity: "dangerous",
      isFatal: levelOf(finding) === "fatal",
    })),
  );
}
