import { isAddressAgent } from "../../cib/agent-traits.js";
import { type Configuration, primitivesOf } from "../../cib/configuration.js";
import { NEW_NODE_STATUS } from "../../cib/status.js";
import { memberNames } from "../../membership/view.js";
import { unlessThrown } from "../../model/invariant.js";
import { memoize } from "../../model/records.js";
import { type ComparisonPlan, NOTHING_TO_COMPARE, planComparisons } from "../../standbys/plan.js";
import { newestRevision } from "../context/queries.js";
import type { StepContext } from "./state.js";
import { setStandbysState } from "./writer.js";

/** Returns the plan for the newest revision. `isForced` also takes in the changes of attributes and the expiry of bans. */
export function currentPlan(context: StepContext, isForced = false): ComparisonPlan {
  const revision = newestRevision(context.state);
  if (isForced || context.dc.standbys.planned !== revision)
    setStandbysState(context, { plan: computePlan(context), planned: revision });
  return context.dc.standbys.plan;
}

const addressPrimitives = memoize(({ resources }: Configuration) =>
  resources.flatMap(primitivesOf).filter(({ agent }) => isAddressAgent(agent)),
);

export function hasAddresses(configuration: Configuration): boolean {
  return addressPrimitives(configuration).length > 0;
}

function computePlan({ state, dc, now }: StepContext): ComparisonPlan {
  const { configuration } = newestRevision(state);
  if (!hasAddresses(configuration)) return NOTHING_TO_COMPARE;
  const nodes = memberNames(dc.view).map((name) => [
    name,
    { ...NEW_NODE_STATUS, state: "member", attributes: state.status.nodes[name]?.attributes ?? {} },
  ]);
  const status = { nodes: Object.fromEntries(nodes), fencing: [], oneShotRequests: [] };
  const input = { configuration, status, nodeIds: state.nodeIds, quorate: true, now: now.wall };
  // If this throws, the scheduler hits the same error and reports it.
  return unlessThrown(() => planComparisons(input)) ?? NOTHING_TO_COMPARE;
}
