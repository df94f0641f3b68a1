/** The compile stage: turns the configuration and the observed state into the model that later stages work on. */

import { append } from "../../model/collections.js";
import type { ScheduleInput } from "../input.js";
import type { Observation } from "../observe/observation.js";
import type { Settings } from "../resolve/settings.js";
import type { Capacity } from "../solve/problem.js";
import { withAwaitedScores } from "./awaited-scores.js";
import { Candidates } from "./candidates.js";
import { cloneLimits, cloneScope, groupOrders, groupRelations } from "./collectives.js";
import { compileColocations } from "./colocations.js";
import { type CompileContext, groupIn, instanceIndexes, instancesIn } from "./context.js";
import { compileInstances } from "./instances.js";
import type { Model } from "./model.js";
import { compileOrders } from "./orders.js";
import { withReadiness } from "./readiness.js";
import { withRebalancing } from "./rebalance.js";
import { findServedAddresses, withReplicaPenalties } from "./served-addresses.js";
import type { Source } from "./source.js";
import { compileTickets, withTicketFencing } from "./tickets.js";
import { withTwoNodeRules } from "./two-node.js";

/**
 * Constraints that name an unknown resource or node have no effect; validation reports them. `held` gives, by instance,
 * a further reason to leave it as it is.
 */
export function compile(
  input: ScheduleInput,
  settings: Settings,
  observation: Observation,
  held: readonly (Source | undefined)[] = [],
): Model {
  const initialContext: CompileContext = { input, settings, observation };
  const tickets = compileTickets(initialContext);
  const context = { input, settings, observation: withTicketFencing(initialContext, tickets) };

  const groups = settings.resources.flatMap((resource) => groupIn(resource) ?? []);
  const clones = settings.resources.filter((resource) => resource.kind === "clone");
  const policies = compileInstances(context, tickets).map((each, index) =>
    held[index] && !each.fixed ? { ...each, fixed: held[index] } : each,
  );
  const colocations = compileColocations({ ...context, policies });
  const served = findServedAddresses(context, colocations);
  const ordering = compileOrders({ ...context, policies }, served);
  const orders = [...groups.flatMap((group) => groupOrders(context, group)), ...ordering.orders];
  const relations = [
    ...groups.flatMap((group) => groupRelations(context, group)),
    ...clones.flatMap((clone) => cloneLimits(context, clone)),
    ...colocations,
    ...ordering.relations,
    ...capacityRelations(context),
  ];
  const balanced = withRebalancing(context, policies);
  const checked = withTwoNodeRules(context, withReadiness(context, balanced, relations));
  const penalized = withReplicaPenalties(context, checked, { served, relations, orders });
  const { instances, recheckAt } = withAwaitedScores(context, penalized.instances, orders);
  const expiries = [penalized.recheckAt, recheckAt].filter((time) => time !== undefined);
  const candidates = new Candidates(context.observation.nodes, instances, relations);
  const strategy = settings.options["placement-strategy"];

  return {
    ...context,
    instances,
    problem: { nodeCount: settings.nodes.length, variables: candidates.variables(), relations, strategy },
    orders,
    served,
    recheckAt: expiries.length > 0 ? Math.min(...expiries) : undefined,
    serializations: ordering.serializations,
    clones: clones.map((clone) => cloneScope(context, clone)),
    instancesOf(id) {
      const resource = settings.resourcesById.get(id);
      return resource ? instanceIndexes(instancesIn(context, resource)) : [];
    },
    termsOf: (instance, node, promoted) => candidates.terms(instance, node, promoted),
  };
}

/** One relation per utilization attribute (Pacemaker Explained, "Placement Strategy"). */
function capacityRelations({ settings, observation }: CompileContext): Capacity<Source>[] {
  if (settings.options["placement-strategy"] === "default") return [];
  // An attribute that nothing demands still counts when the balanced strategy compares free capacity.
  const nodeAttributes = settings.nodes.flatMap(({ capacity }) => Object.keys(capacity));
  const demands = new Map<string, [instance: number, amount: number][]>(
    nodeAttributes.map((attribute) => [attribute, []]),
  );
  for (const { index, resource } of observation.instances) {
    for (const [attribute, amount] of Object.entries(resource.utilization)) append(demands, attribute, [index, amount]);
  }
  return [...demands].map(([attribute, amounts]) => ({
    kind: "capacity",
    available: settings.nodes.map(({ capacity }) => (Object.hasOwn(capacity, attribute) && capacity[attribute]) || 0),
    demands: new Map(amounts),
    source: { kind: "capacity", attribute },
  }));
}
