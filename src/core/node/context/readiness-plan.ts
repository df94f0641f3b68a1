/** The operations with which this node would take over each resource. */

import { withSecretValues } from "../../cib/secrets/secret-values.js";
import { NEW_NODE_STATUS } from "../../cib/status.js";
import { unlessThrown } from "../../model/invariant.js";
import { planReadiness, type ReadinessPlan, type ReadinessScope } from "../../resources/scheduler/readiness-plan.js";
import { newestRevision } from "./queries.js";
import type { Context } from "./step-context.js";

export const NOTHING_TO_TEST: ReadinessPlan = { targets: {}, expiresAt: Infinity };

export function computePlan({ state, self, now }: Context, scope?: ReadinessScope): ReadinessPlan {
  const own = { ...NEW_NODE_STATUS, state: "member", attributes: state.status.nodes[self]?.attributes ?? {} } as const;
  const snapshot = {
    configuration: withSecretValues(newestRevision(state)),
    status: { nodes: { [self]: own }, fencing: [], oneShotRequests: [] },
    nodeIds: state.nodeIds,
    quorate: true,
    twoNode: state.membershipConfig.quorum.twoNode,
    now: now.wall,
  };
  // If this throws, the DC's scheduler run hits the same error and reports it.
  return unlessThrown(() => planReadiness(snapshot, self, scope)) ?? NOTHING_TO_TEST;
}
