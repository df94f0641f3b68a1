/** The services that have an address, and the nodes that may run each. */

import { NEW_NODE_STATUS } from "../../cib/status.js";
import { type ComparisonPlan, NOTHING_TO_COMPARE, planComparisons } from "../../health/standbys/plan.js";
import { unlessThrown } from "../../model/invariant.js";
import type { NodeName } from "../../model/names.js";
import { newestRevision } from "./queries.js";
import type { Context } from "./step-context.js";

/** Returns the plan for the newest revision, as if exactly these nodes were members. */
export function computeComparisonPlan({ state, now }: Context, members: readonly NodeName[]): ComparisonPlan {
  const { configuration } = newestRevision(state);
  const nodes = members.map((name) => [
    name,
    { ...NEW_NODE_STATUS, state: "member", attributes: state.status.nodes[name]?.attributes ?? {} },
  ]);
  const status = { nodes: Object.fromEntries(nodes), fencing: [], oneShotRequests: [] };
  const input = { configuration, status, nodeIds: state.nodeIds, quorate: true, now: now.wall };
  // If this throws, the scheduler hits the same error and reports it.
  return unlessThrown(() => planComparisons(input)) ?? NOTHING_TO_COMPARE;
}
