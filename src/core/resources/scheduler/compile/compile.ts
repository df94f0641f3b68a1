/** The compile stage: turns the configuration and the observed state into the model that later stages work on. */

import { append } from "../../../model/collections.js";
import type { ScheduleInput } from "../input.js";
import type { Observation } from "../observe/observation.js";
import type { Settings } from "../resolve/settings.js";
import type { Capacity } from "../solve/problem.js";
import { withAwaitedScores } from "./awaited-scores.js";
import { Candidates } from "./candidates.js";
import { changedProxies } from "./changed-proxies.js";
import { cloneLimits, cloneScope, groupOrders, groupRelations } from "./collectives.js";
import { compileColocations } from "./colocations.js";
import { type CompileContext, groupIn, instanceIndexes, instancesIn, leadsGroup } from "./context.js";
import { compileDeletedOrders, deletedCloneScopes } from "./deleted-orders.js";
import { withDifferences } from "./differences.js";
import { withHungExecutors } from "./hung-executors.js";
import { type CompiledInstance, compileInstances } from "./instances.js";
import { withRestoration } from "./lost-addresses.js";
import type { Model } from "./model.js";
import { compileOrders } from "./orders.js";
import { preferNode, totalOn } from "./preference.js";
import { withProviderRules } from "./providers.js";
import { withReadiness } from "./readiness.js";
import { findServedAddresses, withReplicaPenalties } from "./served-addresses.js";
import { withSlowHolders } from "./slow-holders.js";
import { withSoundness } from "./soundness.js";
import type { Source } from "./source.js";
import { compileTickets, withTicketFencing } from "./tickets.js";
import { withTwoNodeRules } from "./two-node.js";
import { withWaysBack } from "./ways-back.js";

/**
 * Returns the model of the cluster: the placement problem, and the orders between instances. Constraints that name an
 * unknown resource or node have no effect; validation reports them. `held` gives, by instance, a further reason to
 * leave it as it is.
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
  const policies = withWaysBack(context, compileInstances(context, tickets))
    .map((each) => withRestoration(context, each))
    .map((each, index) => (held[index] && !each.fixed ? { ...each, fixed: held[index] } : each));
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
  const checked = withTwoNodeRules(
    context,
    withReadiness(context, withProviderRules(context, balanced, relations), relations),
  );
  const dependencies = { served, relations, orders };
  const responsive = withHungExecutors(context, withSlowHolders(context, checked, dependencies), dependencies);
  const penalized = withReplicaPenalties(context, responsive, dependencies);
  const steered = withDifferences(context, withSoundness(context, penalized.instances, served), dependencies);
  const { instances, recheckAt } = withAwaitedScores(context, steered, orders);
  const expiries = [penalized.recheckAt, recheckAt].filter((time) => time !== undefined);
  const candidates = new Candidates(context.observation.nodes, instances, relations);
  const strategy = settings.options["placement-strategy"];

  return {
    ...context,
    instances,
    problem: { nodeCount: settings.nodes.length, variables: candidates.variables(), relations, strategy },
    orders: [...orders, ...compileDeletedOrders(context)],
    served,
    changedProxies: changedProxies(context),
    recheckAt: expiries.length > 0 ? Math.min(...expiries) : undefined,
    serializations: ordering.serializations,
    clones: [...clones.map((clone) => cloneScope(context, clone)), ...deletedCloneScopes(context)],
    instancesOf(id) {
      const resource = settings.resourcesById.get(id);
      return resource ? instanceIndexes(instancesIn(context, resource)) : [];
    },
    termsOf: (instance, node, promoted) => candidates.terms(instance, node, promoted),
  };
}

/** Returns one relation per utilization attribute (Pacemaker Explained, "Placement Strategy"). */
function capacityRelations({ settings, observation }: CompileContext): Capacity<Source>[] {
  if (settings.options["placement-strategy"] === "default") return [];
  // An attribute that nothing demands still counts when the balanced strategy compares free capacity.
  const nodeAttributes = settings.nodes.flatMap(({ capacity }) => Object.keys(capacity));
  const demands = new Map<string, [instance: number, amount: number][]>(
    nodeAttributes.map((attribute) => [attribute, []]),
  );
  for (const { index, resource } of observation.instances)
    for (const [attribute, amount] of Object.entries(resource.utilization)) append(demands, attribute, [index, amount]);
  return [...demands].map(([attribute, amounts]) => ({
    kind: "capacity",
    available: settings.nodes.map(({ capacity }) => (Object.hasOwn(capacity, attribute) && capacity[attribute]) || 0),
    demands: new Map(amounts),
    source: { kind: "capacity", attribute },
  }));
}

/**
 * Spreads the instances of a unique clone without stickiness that have piled up on one node (Pacemaker Explained,
 * "Clone Stickiness"). The solver never moves anything for load alone, so each surplus instance gets a score of 1 on
 * an emptier node. That only decides between otherwise equal nodes, so the move is never undone.
 */
function withRebalancing({ observation }: CompileContext, instances: readonly CompiledInstance[]): CompiledInstance[] {
  const result = [...instances];
  const available = observation.nodes.filter((node) => node.available).map(({ index }) => index);
  const movable = instances.filter(
    ({ observed: { kind, resource } }) => kind === "unique" && resource.stickiness <= 0 && leadsGroup(resource),
  );
  for (const siblings of Map.groupBy(movable, ({ observed }) => observed.resource).values()) {
    const load = new Map(
      available.map((node) => [node, siblings.filter(({ current }) => current?.node === node).length]),
    );
    const loadOn = (node: number) => load.get(node) ?? 0;
    // Instances that must be placed anyway go first, because they fill the emptier nodes at no cost.
    const needsNode = ({ current }: CompiledInstance) => Number(!current || !load.has(current.node));
    for (const instance of siblings.toReversed().sort((a, b) => needsNode(b) - needsNode(a))) {
      const { observed, current, preferences } = instance;
      const [target] = available
        .filter((node) => totalOn(preferences, node, false) >= 0)
        .sort((a, b) => loadOn(a) - loadOn(b));
      if (target === undefined) continue;
      if (current && !needsNode(instance)) {
        if (loadOn(current.node) <= loadOn(target) + 1) continue;
        load.set(current.node, loadOn(current.node) - 1);
        result[observed.index] = {
          ...instance,
          preferences: [...preferences, preferNode({ kind: "rebalance" }, target, 1)],
        };
      }
      load.set(target, loadOn(target) + 1);
    }
  }
  return result;
}
