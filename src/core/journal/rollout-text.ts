import { listPaths } from "../cib/files/managed-files.js";
import type { JournalEvent } from "./event.js";

export type RolloutEvent = Extract<JournalEvent, { kind: "rollout" }>;

/** Returns one line for the journal, the log and the comment of a revision. */
export function describeRolloutEvent({ step, paths, node, reason }: Omit<RolloutEvent, "kind" | "id">): string {
  const outcomes = {
    started: "started",
    installing: `is installing on ${node}`,
    committed: "committed: every online node has the new version",
    rejected: `rejected, nothing was changed: ${reason}`,
    "rolled-back": `rolled back, all nodes return to the current version: ${reason}`,
  };
  return `rollout of ${listPaths(paths)} ${outcomes[step]}`;
}
