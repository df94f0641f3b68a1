/**
 * Decides which systemd units may start on this node. Any other unit can pull in that of a resource, for example with
 * `Wants=`, so the host guards it: systemd starts it only while it has a permit. See docs/internals/start-guards.md.
 *
 * Never: a start reaches the host before its permit, or a stop before the revocation.
 */

import { mayBeUnit } from "../../cib/agent-traits.js";
import { type Configuration, type Primitive, primitivesOf } from "../../cib/configuration.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { exclusivePrimitives } from "../../cib/separate-primitives.js";
import { primitivesInMaintenance, unmanagedPrimitives } from "../../cib/unmanaged.js";
import { deepEqual } from "../../model/deep-equal.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { areIdentical, memoize } from "../../model/records.js";
import type { StartGuard } from "../../protocol/host-io.js";
import { currentQuorum, newestRevision } from "../context/queries.js";
import type { NodeState, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

const unitsIn = memoize(({ resources }: Configuration) =>
  resources.flatMap(primitivesOf).filter(({ agent }) => mayBeUnit(agent)),
);

/** Sends the guards to the host if they have changed. Called after every step, and before every operation on a unit. */
export function updateStartGuards(context: StepContext): void {
  const { state } = context;
  const { startGuards: previous, execution, unreported, forcedOperations } = state.executor;
  const { configuration } = newestRevision(state);
  const hasUnits = unitsIn(configuration).length > 0;
  if (!hasUnits && previous?.guards.length === 0) return;
  // A node that has lost its state begins with an empty configuration, which must not remove the guards.
  if (!hasUnits && !previous && !currentQuorum(state)?.quorate) return;
  const inputs = [configuration, state.stopping, execution.calls, execution.active, unreported.specs, forcedOperations];
  if (previous && areIdentical(inputs, previous.inputs)) return;
  const guards = planGuards(state);
  setExecutorState(context, { startGuards: { inputs, guards } });
  if (!deepEqual(guards, previous?.guards)) context.emit({ kind: "set-start-guards", guards });
}

function planGuards(state: NodeState): StartGuard[] {
  const { configuration } = newestRevision(state);
  const { execution, unreported, forcedOperations, definitions } = state.executor;
  const running = [...Object.values(execution.calls), ...Object.values(forcedOperations)].map(({ spec }) => spec);
  const starting = unitsOf(running.filter(({ operation }) => operation === "start"));
  const stopping = unitsOf(running.filter(({ operation }) => operation === "stop"));
  const active = unitsOf([...Object.values(execution.active), ...Object.values(unreported.specs)]);
  // With `resource-discovery`, the administrator can declare that this node's unit is not the cluster's.
  const probed = new Set(
    [...Object.values(definitions), ...Object.values(execution.calls)].map(({ spec }) => primitiveId(spec.resource)),
  );
  const isControlled = ({ id }: Primitive) => probed.has(id) && isManaged(configuration, id);
  const dropInOf = (primitive: Primitive): StartGuard["dropIn"] => {
    if (!exclusivePrimitives(configuration).has(primitive)) return "remove";
    return isControlled(primitive) ? "install" : "keep";
  };
  const permitOf = (primitive: Primitive): StartGuard["permit"] => {
    const { type } = primitive.agent;
    if (starting.has(type)) return "grant";
    if (stopping.has(type)) return "revoke";
    // Maintenance can end while this node is away, and the unit then starts elsewhere.
    if (state.stopping && !active.has(type)) return "revoke";
    if (!isControlled(primitive)) return "keep";
    return active.has(type) ? "grant" : "revoke";
  };
  return unitsIn(configuration).map((each) => ({ agent: each.agent, dropIn: dropInOf(each), permit: permitOf(each) }));
}

/** Returns whether the cluster may start the resource on any node. The maintenance of one node does not prevent that. */
function isManaged(configuration: Configuration, id: ResourceId): boolean {
  return (
    !clusterProperty(configuration, "maintenance-mode") &&
    !primitivesInMaintenance(configuration).has(id) &&
    !unmanagedPrimitives(configuration).has(id)
  );
}

/** Returns the agent types of the operations on units. Ids would not do, because a resource can change its unit. */
function unitsOf(specs: readonly OperationSpec[]): ReadonlySet<string> {
  return new Set(specs.flatMap(({ agent }) => (mayBeUnit(agent) ? agent.type : [])));
}
