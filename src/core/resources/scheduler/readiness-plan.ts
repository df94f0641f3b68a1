/** Lists the resources that the configuration allows on one node, which are those that the node may have to take over. */

import { mayBeUnit } from "../../cib/agent-traits.js";
import type { Values } from "../../cib/configuration.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { jobTimeoutVariables } from "../../cib/operations/unit-timeouts.js";
import { append, at, reachable } from "../../model/collections.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { INFINITY } from "../../model/score.js";
import { assertWithinLimits } from "./checked-view.js";
import { compile } from "./compile/compile.js";
import type { Model, Source } from "./compile/model.js";
import type { ScheduleInput } from "./input.js";
import { observe } from "./observe/observe.js";
import { resolve } from "./resolve/resolve.js";
import type { NodeSettings, PrimitiveSettings } from "./resolve/settings.js";
import { agentEnvironment } from "./sequence/agent-environment.js";

interface ReadinessTarget {
  /** The `ready` operation. For a unique clone it names the first instance. */
  readonly spec: OperationSpec;
  /** The primitives that it is colocated with or ordered after, directly. */
  readonly dependencies: readonly ResourceId[];
  readonly availability?: PrimitiveSettings["availability"];
}

export interface ReadinessPlan {
  /** By primitive id. */
  readonly targets: Readonly<Record<ResourceId, ReadinessTarget>>;
  /** The wall-clock time (ms) at which a date rule can change the plan. */
  readonly expiresAt: number;
}

/** Bans that express where the administrator wants a resource, as opposed to the current state of the cluster. */
export const LOCATION_BANS: readonly Source["kind"][] = ["constraint", "opt-in", "exclusive-discovery"];

/** `now` omits resources that are stopped, unmanaged or in maintenance. `eventually` includes them. */
export type ReadinessScope = "now" | "eventually";

/**
 * Returns the resources whose readiness the node should test, without fence devices. Throws if the scheduler cannot
 * read the input.
 */
export function planReadiness(input: ScheduleInput, name: NodeName, scope: ReadinessScope = "now"): ReadinessPlan {
  assertWithinLimits(input);
  const settings = resolve(input);
  const model = compile(input, settings, observe(input, settings));
  const expiresAt = settings.nextRuleChange ?? Infinity;
  const node = settings.nodesByName.get(name);
  const isNow = scope === "now";
  if (!node || (isNow && at(model.observation.nodes, node.index).maintenance)) return { targets: {}, expiresAt };
  const bans = isNow ? [...LOCATION_BANS, "target-role"] : LOCATION_BANS;
  const allowed = allowedResources(model, node.index, ({ kind }) => bans.includes(kind));
  const dependencies = directDependencies(model);
  const predecessors = linkPrimitives(model, startOrders(model));
  const targets = settings.primitives
    .filter((each) => allowed.has(each) && (each.managed || !isNow) && !each.isFenceDevice)
    .map((each) => [
      each.id,
      {
        spec: readySpec(each, node, earlierUnits(each, predecessors)),
        dependencies: [...new Set(dependencies.get(each))],
        ...(each.availability && { availability: each.availability }),
      },
    ]);
  return { targets: Object.fromEntries(targets), expiresAt };
}

/** Returns the primitives that no ban keeps off the node, directly or through a colocation. `isBan` selects the bans that count. */
export function allowedResources(
  model: Model,
  node: number,
  isBan: (source: Source) => boolean,
): ReadonlySet<PrimitiveSettings> {
  const { instances } = model.observation;
  const isBanned = (instance: number) =>
    at(model.instances, instance).undiscovered.has(node) ||
    model.termsOf(instance, node, false).some((term) => term.score <= -INFINITY && isBan(term.source));
  const local = instances.filter((each) => (each.node ?? node) === node).map(({ index }) => index);
  const allowed = new Set(local.filter((instance) => !isBanned(instance)));
  for (let previousSize = -1; previousSize !== allowed.size;) {
    previousSize = allowed.size;
    for (const relation of model.problem.relations) {
      if (relation.kind !== "colocation" || relation.score < INFINITY) continue;
      if (relation.classes || relation.dependent.role || relation.primary.variables.some((each) => allowed.has(each)))
        continue;
      for (const dependent of relation.dependent.variables) allowed.delete(dependent);
    }
  }
  return new Set([...allowed].map((instance) => at(instances, instance).resource));
}

/** Returns, for each primitive, those that it is colocated with or ordered after. */
export function directDependencies(model: Model): Map<PrimitiveSettings, ResourceId[]> {
  const colocations = model.problem.relations.flatMap((relation) =>
    relation.kind === "colocation" && relation.score >= INFINITY
      ? { dependents: relation.dependent.variables, primaries: relation.primary.variables }
      : [],
  );
  const linked = linkPrimitives(model, [...startOrders(model), ...colocations]);
  return new Map([...linked].map(([dependent, primaries]) => [dependent, primaries.map(({ id }) => id)]));
}

/** A dependency between instances, which are given by their indexes. */
interface Link {
  readonly dependents: readonly number[];
  readonly primaries: readonly number[];
}

type PrimariesByDependent = Map<PrimitiveSettings, PrimitiveSettings[]>;

function startOrders({ orders }: Model): Link[] {
  return orders
    .filter(({ first, then }) => then.action === "start" && (first.action === "start" || first.action === "promote"))
    .map(({ first, then }) => ({ dependents: then.instances, primaries: first.instances }));
}

function linkPrimitives({ observation }: Model, links: readonly Link[]): PrimariesByDependent {
  const linked: PrimariesByDependent = new Map();
  const resourcesOf = (instances: readonly number[]) =>
    new Set(instances.map((instance) => at(observation.instances, instance).resource));
  for (const { dependents, primaries } of links)
    for (const dependent of resourcesOf(dependents))
      for (const primary of resourcesOf(primaries)) if (primary !== dependent) append(linked, dependent, primary);
  return linked;
}

/**
 * Returns `CRM_meta_earlier_units` for a unit: the agent types of the units that start before it, separated by spaces.
 * It cannot require any other, because the start guard of that one would refuse.
 */
function earlierUnits(primitive: PrimitiveSettings, predecessors: PrimariesByDependent): Values {
  if (!mayBeUnit(primitive.agent)) return {};
  const reached = reachable(predecessors.get(primitive) ?? [], (each) => predecessors.get(each) ?? []);
  const types = [...reached].flatMap(({ agent }) => (mayBeUnit(agent) ? agent.type : []));
  return types.length > 0 ? { CRM_meta_earlier_units: types.sort().join(" ") } : {};
}

function readySpec(primitive: PrimitiveSettings, node: NodeSettings, variables: Values): OperationSpec {
  const { id, agent, clone } = primitive;
  const operation = primitive.operation("ready", 0);
  return {
    resource: clone?.unique ? `${id}:0` : id,
    agent,
    operation: "ready",
    interval: 0,
    timeoutMs: operation.timeout,
    params: {
      ...agentEnvironment({ primitive, operation, node, instanceNumber: clone && 0 }),
      ...jobTimeoutVariables(agent, (job) => primitive.operation(job, 0).meta),
      ...variables,
    },
  };
}
