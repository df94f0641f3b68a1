/** Chooses the readiness tests for resources that a change adds or redefines. See docs/internals/readiness.md. */

import { isAddressAgent, traitsOf } from "../cib/agent-traits.js";
import { allResources, type Configuration, isSameAgent, primitivesOf, type Values } from "../cib/configuration.js";
import { mayProvideFor } from "../cib/health/readiness.js";
import { SERVER_STATES } from "../cib/health/server-states.js";
import type { OperationSpec } from "../cib/operations/operation-spec.js";
import { jobTimeoutVariables } from "../cib/operations/unit-timeouts.js";
import { SETUP_META } from "../cib/setups/setup-owner.js";
import { addressesIn, addressesOf, listSetups, setupOf } from "../cib/setups/setups.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { deepEqual } from "../model/deep-equal.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ClusterState } from "../protocol/client-api.js";
import { type ClusterView, currentView } from "../scheduler/current.js";
import { planReadiness, type ReadinessPlan } from "../scheduler/readiness-plan.js";
import type { PrimitiveSettings, Settings } from "../scheduler/resolve/settings.js";
import { locations, type TrialFailure } from "../services/forecast.js";

export interface Trial {
  readonly node: NodeName;
  readonly operation: OperationSpec;
  /** `check`: the operation makes one attempt of a health check, and exits with `degraded` if that fails. */
  readonly kind: TrialFailure["kind"];
}

/** The primitives that are new, or have another agent or other parameters. Overrides of backend servers do not count. */
export function redefinedPrimitives(before: Settings, after: Settings): ResourceId[] {
  const parameters = (primitive: PrimitiveSettings, settings: Settings) =>
    settings.nodes
      .filter(({ name }) => before.nodesByName.has(name) && after.nodesByName.has(name))
      .map((node) => ({ ...primitive.parametersOn(node), [SERVER_STATES]: "" }));
  return after.primitives.flatMap((primitive) => {
    const old = before.resourcesById.get(primitive.id);
    const isSame =
      old?.kind === "primitive" &&
      isSameAgent(old.agent, primitive.agent) &&
      deepEqual(parameters(old, before), parameters(primitive, after));
    return isSame ? [] : primitive.id;
  });
}

/** The units whose start or stop gets another timeout. Their checks compare it with the unit's own. */
function unitsWithNewTimeouts(before: Settings, after: Settings): ResourceId[] {
  const timeouts = (primitive: PrimitiveSettings) =>
    jobTimeoutVariables(primitive.agent, (job) => primitive.operation(job, 0).meta);
  return after.primitives.flatMap((primitive) => {
    const old = before.resourcesById.get(primitive.id);
    return old?.kind === "primitive" && !deepEqual(timeouts(old), timeouts(primitive)) ? primitive.id : [];
  });
}

/** The checks of the redefined OCF resources and units, on each member that may run them and where a check is conclusive. */
export function readinessTrials(before: ClusterState, after: ClusterState, now: number): Trial[] {
  const current = currentView(inputWithSecrets(before, now));
  const input = inputWithSecrets(after, now);
  const { settings, nodes } = currentView(input);
  const redefined = [
    ...new Set([
      ...redefinedPrimitives(current.settings, settings),
      ...unitsWithNewTimeouts(current.settings, settings),
    ]),
  ];
  if (redefined.length === 0) return [];
  const placed = locations(current);
  // A mistake that is made in maintenance would take effect when that ends.
  const serving = redefined.filter((id) => isActiveInSetup(id, current));
  return nodes
    .filter(({ online }) => online)
    .flatMap(({ name: node }) => {
      const planNow = planReadiness(input, node);
      const planLater = serving.length > 0 ? planReadiness(input, node, "eventually") : planNow;
      const isActive = (id: ResourceId) => placed.get(id)?.active.includes(node) === true;
      return redefined.flatMap((id) => {
        const plan = serving.includes(id) ? planLater : planNow;
        const spec = plan.targets[id]?.spec;
        if (!spec || !["ocf", "systemd"].includes(spec.agent.class) || !isConclusive(plan, id, isActive)) return [];
        const params = {
          ...spec.params,
          ...proposalParameters(id, spec, current, settings),
          ...setupParameters(id, before.revision.configuration, after.revision.configuration),
        };
        return { kind: "readiness", node, operation: { ...spec, params } } as const;
      });
    });
}

/** A check may fail merely because something that the resource depends on has not started on the node. */
function isConclusive({ targets }: ReadinessPlan, id: ResourceId, isActive: (id: ResourceId) => boolean): boolean {
  const { spec, dependencies } = targets[id] as ReadinessPlan["targets"][string];
  const reached = new Set(dependencies);
  for (const each of reached) for (const next of targets[each]?.dependencies ?? []) reached.add(next);
  return [...reached].every((each) => {
    const agent = targets[each]?.spec.agent;
    // Only units and our own agents have checks that are written for standbys.
    const suitsStandbys = spec.agent.provider === "quorate" || spec.agent.class === "systemd";
    return !agent || isActive(each) || (suitsStandbys && !mayProvideFor(agent, spec.agent));
  });
}

/** Tells the agent what is new, so that it takes neither a foreign address for its own, nor its predecessor for a rival. */
function proposalParameters(
  id: ResourceId,
  { agent, params }: OperationSpec,
  current: ClusterView,
  after: Settings,
): Values {
  const before = current.settings;
  if (isAddressAgent(agent)) {
    // An address that another resource keeps on another interface is a different address.
    const isElsewhere = (each: ResourceId, { nic }: Values) =>
      each !== id && after.resourcesById.has(each) && nic && params.nic && nic !== params.nic;
    const known = before.primitives.flatMap((each) =>
      before.nodes
        .map((node) => each.parametersOn(node))
        .flatMap((values) => (isElsewhere(each.id, values) ? [] : addressesIn(values))),
    );
    const added = addressesIn(params).filter((address) => !known.includes(address));
    return added.length > 0 ? { CRM_meta_proposed: "true", CRM_meta_new_addresses: added.join(" ") } : {};
  }
  const replaced = before.primitives.find((each) =>
    each.id === id ? each.agent.type !== agent.type : !after.resourcesById.has(each.id) && !isAddressAgent(each.agent),
  );
  // A server would start with its last good configuration, which would hide a mistake in the path of a new one.
  const old = before.resourcesById.get(id);
  const hasNewFile =
    old?.kind === "primitive" && !before.nodes.some((node) => old.parametersOn(node).conf === params.conf);
  return {
    ...(replaced && { CRM_meta_replaces: replaced.agent.type }),
    ...((!old || hasNewFile) && traitsOf(agent).role === "proxy" && { CRM_meta_added: "true" }),
    ...(hasNewFile && { CRM_meta_candidate: "true" }),
  };
}

/** The new server of a set-up gets the strict check of `crm setup`, whichever command adds it. */
function setupParameters(id: ResourceId, before: Configuration, after: Configuration): Values {
  const { server, vips = [] } = listSetups(after).find((setup) => setup.server?.id === id) ?? {};
  // A server that the cluster has already is expected to run.
  if (!server || before.resources.flatMap(primitivesOf).some(({ agent }) => isSameAgent(agent, server.agent)))
    return {};
  return { CRM_meta_proposed: "true", CRM_meta_addresses: vips.flatMap(addressesOf).join(" ") };
}

/** Whether this primitive is a part of a set-up, and runs on some node. */
export function isActiveInSetup(id: ResourceId, view: ClusterView): boolean {
  const isInSetup = view.settings.resourcesById.get(id)?.meta[SETUP_META] !== undefined;
  return isInSetup && (locations(view).get(id)?.active.length ?? 0) > 0;
}

/** Whether a change adds this resource as a part of a set-up. */
export function isNewInSetup(id: ResourceId, before: Configuration, after: Configuration): boolean {
  const find = (configuration: Configuration) => allResources(configuration).find((each) => each.id === id);
  const added = find(before) ? undefined : find(after);
  return added !== undefined && setupOf(added) !== undefined;
}

/** The addresses that a primitive manages on any node, in canonical form. */
export function managedAddresses({ resourcesById, nodes }: Settings, id: ResourceId): string[] {
  const primitive = resourcesById.get(id);
  if (primitive?.kind !== "primitive" || !isAddressAgent(primitive.agent)) return [];
  return nodes.flatMap((node) => addressesIn(primitive.parametersOn(node)));
}
