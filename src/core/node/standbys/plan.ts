import { isAddressAgent } from "../../cib/agent-traits.js";
import { type Configuration, primitivesOf } from "../../cib/configuration.js";
import { memberNames } from "../../cluster/membership/view.js";
import { type ComparisonPlan, NOTHING_TO_COMPARE } from "../../health/standbys/plan.js";
import { memoize } from "../../model/records.js";
import { computeComparisonPlan } from "../context/comparison-plan.js";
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

function computePlan(context: StepContext): ComparisonPlan {
  if (!hasAddresses(newestRevision(context.state).configuration)) return NOTHING_TO_COMPARE;
  return computeComparisonPlan(context, memberNames(context.dc.view));
}
