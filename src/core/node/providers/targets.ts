/** Derives from the configuration which addresses a provider moves, and how. */

import { driverOf } from "../../addresses/providers/driver.js";
import { providerAddresses } from "../../cib/addresses/provider-addresses.js";
import { isUdp } from "../../cib/health/probe-results.js";
import { primitiveValues } from "../../cib/options/attribute-sets.js";
import { withSecretValues } from "../../cib/secrets/secret-values.js";
import { type Millis, parseDuration } from "../../model/duration.js";
import { sortedKeys } from "../../model/names.js";
import { computeComparisonPlan } from "../context/comparison-plan.js";
import { newestRevision } from "../context/queries.js";
import type { ProviderTarget, StepContext } from "./state.js";

/** The default of the parameter `switch_time`. */
const DEFAULT_SWITCH_MS: Millis = 10_000;

export function findTargets(context: StepContext): ProviderTarget[] {
  const configuration = withSecretValues(newestRevision(context.state));
  const primitives = providerAddresses(configuration);
  if (primitives.length === 0) return [];
  const nodes = sortedKeys(context.state.nodeIds);
  const { services } = computeComparisonPlan(context, nodes);
  return primitives.map((primitive) => {
    const { id: resource } = primitive;
    const { params } = primitiveValues(primitive, configuration);
    const plan = services.find(({ addresses }) => addresses.some((each) => each.resource === resource));
    const stated = plan?.addresses.flatMap(({ statedPorts = [] }) => statedPorts.filter((each) => !isUdp(each))) ?? [];
    return {
      resource,
      driver: driverOf(params),
      switchMs: parseDuration(params.switch_time ?? "") ?? DEFAULT_SWITCH_MS,
      candidates: plan?.nodes ?? nodes,
      service: plan?.service,
      ports: [...stated, ...(plan?.checks ?? [])].map(({ port }) => port),
    };
  });
}
