/** Derives from the configuration what a node needs to serve the clients of each address. */

import { defaultRequires } from "../../cib/agent-defaults.js";
import type { ConfiguredCheck } from "../../cib/health/checks.js";
import { lacksAllServers, servesNobody } from "../../cib/health/node-faults.js";
import { totalFailCount } from "../../cib/operations/failure-attributes.js";
import { idleStatus } from "../../cib/status.js";
import { describeService } from "../../health/probe/service.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import type { CompileContext } from "../../resources/scheduler/compile/context.js";
import { hasWatchdog, type ScheduleInput } from "../../resources/scheduler/input.js";
import type { PrimitiveSettings } from "../../resources/scheduler/resolve/settings.js";
import { findServices } from "../../resources/scheduler/services.js";
import { newestRevision } from "../context/queries.js";
import type { AddressService, NodeState, ServiceCatalog, StepContext } from "./state.js";
import { setFitnessState } from "./writer.js";

export function updateCatalog(context: StepContext): void {
  const { fitness, membershipConfig } = context.state;
  if (!membershipConfig.quorum.twoNode && !membershipConfig.quorum.witness) {
    if (fitness.catalog) setFitnessState(context, { catalog: undefined });
  } else if (fitness.catalog?.configuration !== newestRevision(context.state).configuration)
    setFitnessState(context, { catalog: buildCatalog(context) });
}

/**
 * Returns whether this node serves no client of the address, for a reason that would move it if a sound peer were a
 * member: a failing check, a proxy without servers, or a resource that has failed too often. False unless its services
 * are free to move. `node` asks about another node. `predicted` has checks and proxies that count as failing already.
 */
export function failsClientsOf(
  state: NodeState,
  address: ResourceId,
  { node = state.settings.self, predicted = [] }: { node?: NodeName; predicted?: readonly ResourceId[] },
): boolean {
  const { fitness, status } = state;
  const own = status.nodes[node];
  const services = servicesOf(state, address);
  if (!own || !fitness.catalog || services.length === 0) return false;
  const { configuration } = fitness.catalog;
  if (services.some(({ isManaged, needsFencing }) => !isManaged || needsFencing)) return false;
  return services.every(
    ({ failOpenChecks, clonedParts, thresholds }) =>
      thresholds.some(({ id, failures }) => totalFailCount(own.attributes, id) >= failures) ||
      failOpenChecks.some(({ id }) => predicted.includes(id) || servesNobody(configuration, own, id)) ||
      clonedParts.some((id) => predicted.includes(id) || lacksAllServers(configuration, own, id)),
  );
}

export function servicesOf({ fitness }: NodeState, address: ResourceId): readonly AddressService[] {
  return fitness.catalog?.services.filter(({ addresses }) => addresses.includes(address)) ?? [];
}

function buildCatalog({ state, now }: StepContext): ServiceCatalog {
  const { configuration } = newestRevision(state);
  const { nodeIds } = state;
  const status = idleStatus(Object.keys(nodeIds));
  const input: ScheduleInput = { configuration, status, nodeIds, quorate: true, leases: "none", now: now.wall };
  const view = tryView(input);
  if (!view) return { configuration, services: [], allowsVoteTransfer: false };
  const allowsVoteTransfer = !hasWatchdog(input) && view.settings.primitives.every(survivesVoteTransfer);
  return { configuration, services: findAddressServices({ ...view, input }), allowsVoteTransfer };
}

/**
 * Returns whether the resource stays safe if the witness moves its vote to another partition. It reads the configured
 * `requires`, because `stonith-enabled=false` does not make a second instance safe.
 */
function survivesVoteTransfer({ agent, meta, managed, clone, isFenceDevice }: PrimitiveSettings): boolean {
  const requires = meta.requires?.toLowerCase() ?? defaultRequires(agent) ?? "fencing";
  return managed && !isFenceDevice && !clone?.promotable && ["lease", "quorum", "nothing"].includes(requires);
}

function findAddressServices(context: CompileContext): AddressService[] {
  const primitivesById = new Map(context.settings.primitives.map((each) => [each.id, each]));
  return findServices(context).flatMap((service) => {
    const parts = service.parts.map(({ id }) => id);
    const primitives = parts.flatMap((id) => primitivesById.get(id) ?? []);
    const { vips, checks } = describeService(context.input.configuration, service.parts);
    const addresses = vips.map(({ id }) => id);
    if (addresses.length === 0) return [];
    return {
      parts,
      addresses,
      clonedParts: primitives.flatMap(({ id, clone }) => (clone ? id : [])),
      thresholds: primitives
        .filter(({ id, migrationThreshold }) => migrationThreshold > 0 && !addresses.includes(id))
        .map(({ id, migrationThreshold }) => ({ id, failures: migrationThreshold })),
      checks,
      failOpenChecks: checks.filter((check) => !check.isPaused && failsOpenFor(check, parts)),
      isManaged: primitives.every(({ managed }) => managed),
      needsFencing: primitives.some(({ requires }) => requires === "fencing" || requires === "unfencing"),
    };
  });
}

function failsOpenFor({ dependents }: ConfiguredCheck, parts: readonly ResourceId[]): boolean {
  return dependents.some(({ resource, kind }) => kind === "fail-open" && parts.includes(resource));
}
