/**
 * Quorate rule: an address avoids a standby that lacks something of the holder, and leaves a holder that no client
 * reaches. See docs/internals/service-health.md.
 *
 * Never: this rule stops an address, overrides a requested move, restarts a unit, or chooses a primary.
 */

import { isUnreachable } from "../../../cib/health/probe-results.js";
import { at } from "../../../model/collections.js";
import { getOwn } from "../../../model/records.js";
import type { NodeSettings } from "../resolve/settings.js";
import { findServices, type Service } from "../services.js";
import type { CompileContext } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import { type Penalty, withPenalties } from "./penalties.js";
import { termsOn } from "./preference.js";
import { colocatedPartners, colocatedSet, holdsNode, isRequestedMove } from "./readiness.js";
import { type Dependencies, findCompanions } from "./served-addresses.js";
import { interruptsService } from "./slow-holders.js";

export function withDifferences(
  context: CompileContext,
  instances: readonly CompiledInstance[],
  dependencies: Dependencies,
): readonly CompiledInstance[] {
  const { nodes } = context.settings;
  const differs = ({ conditions }: NodeSettings) =>
    Object.values(conditions.comparisons ?? {}).some(({ differences }) => differences.length > 0);
  if (!nodes.some(differs)) return instances;
  const partners = colocatedPartners(dependencies.relations);
  const result = [...instances];
  for (const service of findServices(context)) {
    // The penalty would outweigh the promotion scores, which say where the data is newest.
    if (service.parts.some(({ mustBePromoted }) => mustBePromoted)) continue;
    const id = nodes.flatMap((node) => comparisonOn(node, service)?.differences ?? [])[0]?.resource;
    const address = instances.find(({ observed }) => observed.kind === "primitive" && observed.resource.id === id);
    if (!address) continue;
    const tied = colocatedSet(partners, address.observed.index).map((index) => at(instances, index));
    if (tied.some(({ observed }) => observed.resource.clone?.promotable)) continue;
    const moving = withoutReplicas(instances, address, partners);
    const departure = departurePenalties(context, service, instances, address, dependencies);
    const penalties = [
      ...nodes.flatMap((node) =>
        moving.some((each) => holdsNode(each, node.index))
          ? []
          : standbyPenalty(node, service, isWayOut(node, service, address, departure)),
      ),
      ...departure,
    ];
    result[address.observed.index] = withPenalties(at(result, address.observed.index), penalties);
  }
  return result;
}

function comparisonOn({ conditions }: NodeSettings, { id }: Service) {
  return getOwn(conditions.comparisons, id);
}

/** Returns the instances that share a node with the address. A replica does not tie the other addresses of its clone to it. */
function withoutReplicas(
  instances: readonly CompiledInstance[],
  { observed }: CompiledInstance,
  partners: ReadonlyMap<number, readonly number[]>,
): CompiledInstance[] {
  const direct = new Map([...partners].filter(([index]) => at(instances, index).observed.kind !== "anonymous"));
  return colocatedSet(direct, observed.index).map((index) => at(instances, index));
}

/** Returns whether the holder serves nobody, and the standby passes its tests, whatever its record says. */
function isWayOut(
  standby: NodeSettings,
  service: Service,
  { current, penalties = [] }: CompiledInstance,
  departure: readonly Penalty[],
): boolean {
  if (departure.length > 0) return !departure.some(({ node }) => node === standby.index);
  const isHolderCutOff = penalties.some(({ kind, node }) => kind === "cut-off" && node === current?.node);
  const differences = comparisonOn(standby, service)?.differences ?? [];
  return isHolderCutOff && differences.every(({ kind }) => kind === "experience");
}

function standbyPenalty(node: NodeSettings, service: Service, isLastResort: boolean): Penalty[] {
  const comparison = comparisonOn(node, service);
  const [difference] = comparison?.differences ?? [];
  if (!comparison || !difference) return [];
  const kind = !comparison.servesNobody ? "lacks-some" : isLastResort ? "last-resort" : "lacks-all";
  return [{ kind, node: node.index, source: { kind: "difference", difference } }];
}

/** Returns a penalty for each node but those for which the DC wants the address to leave. Returns none if it may not leave. */
function departurePenalties(
  { settings, observation }: CompileContext,
  service: Service,
  instances: readonly CompiledInstance[],
  address: CompiledInstance,
  dependencies: Dependencies,
): Penalty[] {
  const holder = address.current && at(settings.nodes, address.current.node);
  const { leavesFor, differences: [difference] = [] } = (holder && comparisonOn(holder, service)) ?? {};
  if (!holder || !leavesFor || !difference || at(observation.nodes, holder.index).maintenance) return [];
  const companions = findCompanions(instances, address.observed, dependencies);
  if (!companions || interruptsService(instances, companions, dependencies)) return [];
  const isRequested = companions.some(({ preferences }) =>
    termsOn(preferences, holder.index, false).some(isRequestedMove),
  );
  const hasClients = companions.some(({ observed }) => {
    const probe = getOwn(holder.conditions.probes, (observed.resource.group ?? observed.resource).id);
    return probe !== undefined && !isUnreachable(probe);
  });
  const isManaged = service.parts.every(({ id }) => settings.primitives.some((each) => each.id === id && each.managed));
  if (isRequested || hasClients || !isManaged) return [];
  return settings.nodes
    .filter(({ name }) => !leavesFor.includes(name))
    .map((node) => ({
      kind: "unreachable",
      node: node.index,
      source: node === holder ? { kind: "difference", difference } : { kind: "unproven" },
      // No preference may draw the address to a node that has not passed.
      factor: node === holder ? 1 : 2,
    }));
}
