/** What the scheduler is asked: at a DC as it is now, and about a cluster as one of its nodes shows it. */

import { isProbe } from "../../cib/operation-result.js";
import { withSecretValues } from "../../cib/secret-values.js";
import type { ClusterStatus, NodeStatus } from "../../cib/status.js";
import { type ExitCode, OcfRc } from "../../model/ocf.js";
import { leasesSeen, type TableFacts } from "../../scheduler/table-input.js";
import { isQuorate } from "../context/queries.js";
import type { StepContext } from "../context/step-context.js";
import { findUncommittedMembers } from "../quorum/uncommitted-members.js";

const ABSENT: readonly ExitCode[] = [OcfRc.notRunning, OcfRc.notInstalled];

export function scheduleInput(context: StepContext): TableFacts {
  return {
    configuration: withSecretValues(context.dc.revision),
    status: withoutForgettable(context),
    nodeIds: context.state.nodeIds,
    quorate: isQuorate(context.state),
    ...leasesSeen(context.state.status, context.state.membershipConfig),
    dc: context.self,
    now: context.now.wall,
  };
}

/**
 * Who could be forgotten is asked what it runs, but counts as in standby. Not where it runs something already: that was
 * given to it by who was certain of it.
 */
function withoutForgettable(context: StepContext): ClusterStatus {
  const { status } = context.state;
  const passedOver = findUncommittedMembers(context).flatMap((node) => {
    const row = status.nodes[node];
    if (row?.state !== "member" || !runsNothing(row)) return [];
    return [[node, { ...row, attributes: { ...row.attributes, standby: "on" } }] as const];
  });
  if (passedOver.length === 0) return status;
  return { ...status, nodes: { ...status.nodes, ...Object.fromEntries(passedOver) } };
}

/** Nothing was found there, and nothing begun. */
function runsNothing({ operations }: NodeStatus): boolean {
  return Object.values(operations).every((record) => isProbe(record) && ABSENT.includes(record.rc));
}
