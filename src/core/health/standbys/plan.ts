/** Derives from the configuration which nodes are compared for each service, and what each of them surveys. */

import { isAddressAgent, isProviderAddress, traitsOf } from "../../cib/agent-traits.js";
import { listChecks } from "../../cib/health/checks.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { assertWithinLimits } from "../../resources/scheduler/checked-view.js";
import { compile } from "../../resources/scheduler/compile/compile.js";
import type { Model, Source } from "../../resources/scheduler/compile/model.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";
import { observe } from "../../resources/scheduler/observe/observe.js";
import { allowedResources, directDependencies, LOCATION_BANS } from "../../resources/scheduler/readiness-plan.js";
import { resolve } from "../../resources/scheduler/resolve/resolve.js";
import type { PrimitiveSettings } from "../../resources/scheduler/resolve/settings.js";
import { findServices, type Service } from "../../resources/scheduler/services.js";
import { type ProbePlan, planAddressProbes } from "../probe/plan.js";
import { describeService, toSurveyed } from "../probe/service.js";
import type { NodeSurveyRequest, ServiceGroup } from "../survey/node-survey.js";

export interface StandbyPlan extends ProbePlan, Pick<Service, "parts"> {
  /** The nodes that the administrator allows to run the service. A check that fails does not exclude one. */
  readonly nodes: readonly NodeName[];
  /** The parts that start only where the address is. A standby cannot show what they would serve. */
  readonly movingParts: readonly ResourceId[];
  /** The parts that run on the standbys too. */
  readonly replicas: readonly ResourceId[];
  /** The service has a notify script, or a part that is neither an address nor a server. */
  readonly mayAddRoute: boolean;
  /** The service follows a primary, or has a notify script, so a takeover may open its ports. */
  readonly mayListenLater: boolean;
  /** Routers learn of its addresses, so they need no ARP. */
  readonly isRouted: boolean;
}

export interface ComparisonPlan {
  readonly services: readonly StandbyPlan[];
  /** For the members only. */
  readonly requests: Readonly<Record<NodeName, Pick<NodeSurveyRequest, "groups" | "addresses">>>;
}

export const NOTHING_TO_COMPARE: ComparisonPlan = { services: [], requests: {} };

/** Returns the plan for the nodes in the status of `input`. Throws if the scheduler cannot read the input. */
export function planComparisons(input: ScheduleInput): ComparisonPlan {
  assertWithinLimits(input);
  const settings = resolve(input);
  const model = compile(input, settings, observe(input, settings));
  const found = findServices(model);
  const primitiveOf = (id: ResourceId) => settings.resourcesById.get(id) as PrimitiveSettings;
  const allowed = allowedByNode(model);
  const notified = new Set(
    [...directDependencies(model)].flatMap(([{ agent }, ids]) => (traitsOf(agent).role === "notifier" ? ids : [])),
  );
  const services = planAddressProbes(input.configuration, found).map((plan): StandbyPlan => {
    const parts = found.find(({ id }) => id === plan.service)?.parts ?? [];
    const primitives = parts.map(({ id }) => primitiveOf(id));
    const moving = primitives.filter(({ clone, agent }) => !clone && !isAddressAgent(agent));
    const movingParts = moving.flatMap(({ id, agent }) => (traitsOf(agent).role === "route" ? [] : id));
    const hasScript = parts.some(({ id }) => notified.has(id));
    return {
      ...plan,
      parts,
      nodes: [...allowed].flatMap(([node, own]) => (primitives.every((each) => own.has(each)) ? node : [])),
      movingParts,
      replicas: primitives.flatMap(({ id, clone }) => (clone ? id : [])),
      mayAddRoute: hasScript || moving.some(({ id }) => !plan.servers.some(({ resource }) => resource === id)),
      mayListenLater:
        hasScript ||
        parts.some(({ mustBePromoted }) => mustBePromoted) ||
        describeService(input.configuration, parts).checks.some(({ passesOn }) => passesOn === "one"),
      isRouted: primitives.some(({ agent }) => traitsOf(agent).isRouted),
    };
  });
  const groups = groupByServers(services);
  const requests = settings.nodes.map((node) => {
    const addresses = services
      .flatMap((plan) => plan.addresses)
      .map(({ resource, address }) => ({
        address,
        nic: primitiveOf(resource).parametersOn(node).nic,
        ...(isProviderAddress(primitiveOf(resource).agent) && { isRouted: true }),
      }));
    return [node.name, { groups, addresses }];
  });
  return { services, requests: Object.fromEntries(requests) };
}

/** Returns the primitives that the constraints allow on each node, whatever the health checks say. */
export function allowedByNode(model: Model): Map<NodeName, ReadonlySet<PrimitiveSettings>> {
  const checkRules = listChecks(model.input.configuration).flatMap(({ dependents }) => dependents);
  const isBan = (source: Source) =>
    LOCATION_BANS.includes(source.kind) &&
    !checkRules.some(({ constraint }) => source.kind === "constraint" && source.id === constraint);
  return new Map(model.settings.nodes.map(({ name, index }) => [name, allowedResources(model, index, isBan)]));
}

function groupByServers(plans: readonly StandbyPlan[]): ServiceGroup[] {
  const groups = Map.groupBy(plans, ({ servers }) => servers.map(({ resource }) => resource).join());
  return [...groups.values()].map((own) => ({
    services: own.map(({ service }) => service),
    servers: own[0]?.servers ?? [],
    addresses: own.flatMap(({ addresses, servers, checks }) =>
      addresses.map(toSurveyed).map((each) => ({
        ...each,
        // Without a server of ours, the ports alone identify the service.
        foreignPorts: servers.length > 0 ? [] : (each.ports ?? checks.map(({ port }) => port)),
      })),
    ),
  }));
}
