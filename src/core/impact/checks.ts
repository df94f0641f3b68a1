/** Chooses the readiness checks for resources that a change adds or redefines. See docs/internals/readiness.md. */
import { ADDRESS_AGENTS } from "../cib/address-agents.js";
import { isSameAgent, type Values } from "../cib/configuration.js";
import type { OperationSpec } from "../cib/operation-spec.js";
import { mayProvideFor } from "../cib/readiness.js";
import { SERVER_STATES } from "../cib/server-states.js";
import { deepEqual } from "../model/deep-equal.js";
import { canonicalAddress } from "../model/ip-address.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ClusterState } from "../protocol/client-api.js";
import { type ClusterView, currentView } from "../scheduler/current.js";
import type { PrimitiveSettings, Settings } from "../scheduler/resolve/settings.js";
import { planTakeover, type TakeoverPlan } from "../scheduler/takeover.js";
import { locations, schedulerInput } from "./forecast.js";

export interface ProposedCheck {
  readonly node: NodeName;
  readonly operation: OperationSpec;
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

/** The checks of the redefined OCF resources, on each member that may run them and where a check is conclusive. */
export function proposedChecks(before: ClusterState, after: ClusterState, now: number): ProposedCheck[] {
  const current = currentView(schedulerInput(before, now));
  const input = schedulerInput(after, now);
  const { settings, nodes } = currentView(input);
  const redefined = redefinedPrimitives(current.settings, settings);
  if (redefined.length === 0) return [];
  const placed = locations(current);
  return nodes
    .filter(({ online }) => online)
    .flatMap(({ name: node }) => {
      const plan = planTakeover(input, node);
      const isActive = (id: ResourceId) => placed.get(id)?.active.includes(node) === true;
      return redefined.flatMap((id) => {
        const spec = plan.targets[id]?.spec;
        if (spec?.agent.class !== "ocf" || !isConclusive(plan, id, isActive)) return [];
        const params = { ...spec.params, ...proposalParameters(id, spec, current, settings) };
        return { node, operation: { ...spec, params } };
      });
    });
}

/** A check may fail merely because something that the resource depends on has not started on the node. */
function isConclusive({ targets }: TakeoverPlan, id: ResourceId, isActive: (id: ResourceId) => boolean): boolean {
  const { spec, dependencies } = targets[id] as TakeoverPlan["targets"][string];
  const reached = new Set(dependencies);
  for (const each of reached) for (const next of targets[each]?.dependencies ?? []) reached.add(next);
  return [...reached].every((each) => {
    const agent = targets[each]?.spec.agent;
    // Only our own agents have checks that are written for standbys.
    return !agent || isActive(each) || (spec.agent.provider === "quorate" && !mayProvideFor(agent, spec.agent));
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
  if (ADDRESS_AGENTS.includes(agent.type)) {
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
    each.id === id
      ? each.agent.type !== agent.type
      : !after.resourcesById.has(each.id) && !ADDRESS_AGENTS.includes(each.agent.type),
  );
  // A server would start with its last good configuration, which would hide a mistake in the path of a new one.
  const old = before.resourcesById.get(id);
  const hasNewFile =
    old?.kind === "primitive" && !before.nodes.some((node) => old.parametersOn(node).conf === params.conf);
  return {
    ...(replaced && { CRM_meta_replaces: replaced.agent.type }),
    ...(hasNewFile && { CRM_meta_candidate: "true" }),
  };
}

function addressesIn({ ip = "", ipv6addr = "" }: Values): string[] {
  return `${ip} ${ipv6addr}`.split(/[ ,]+/).filter(Boolean).map(canonicalAddress);
}
