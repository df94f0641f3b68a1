/**
 * Decides which systemd units may start on this node. Any other unit can pull in that of a resource, for example with
 * `Wants=`, so the host guards it: systemd starts it only while it has a permit. See docs/internals/start-guards.md.
 *
 * Never: a start reaches the host before its permit, or a stop before the revocation.
 */

import { mayBeUnit } from "../../cib/agent-traits.js";
import { type AgentName, type Configuration, primitivesOf } from "../../cib/configuration.js";
import { provesInactive } from "../../cib/operations/operation-result.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { exclusivePrimitives } from "../../cib/separate-primitives.js";
import type { NodeStatus, OperationRecord } from "../../cib/status.js";
import { primitivesInMaintenance, unmanagedPrimitives } from "../../cib/unmanaged.js";
import { deepEqual } from "../../model/deep-equal.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { areIdentical, memoize } from "../../model/records.js";
import type { StartGuard } from "../../protocol/host-io.js";
import { currentQuorum, newestRevision } from "../context/queries.js";
import { mayHaveStarted } from "./definitions.js";
import { findPrimitive } from "./revision-lookup.js";
import type { NodeState, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

/** Agents by their type. Ids would not do, because a resource can change its unit. */
type Units = ReadonlyMap<string, AgentName>;
type Instance = Pick<OperationSpec, "resource" | "agent">;
type PlannedDropIn = Pick<StartGuard, "agent" | "dropIn">;

const unitsIn = memoize(({ resources }: Configuration) =>
  resources.flatMap(primitivesOf).filter(({ agent }) => mayBeUnit(agent)),
);

/** Sends the guards to the host if they have changed. Called after every step, and before every operation. */
export function updateStartGuards(context: StepContext): void {
  const { state } = context;
  const { startGuards: previous, execution, definitions, forcedOperations } = state.executor;
  const { configuration } = newestRevision(state);
  const hasUnits = unitsIn(configuration).length > 0;
  if (!hasUnits && previous?.guards.length === 0) return;
  // A node that has lost its state begins with an empty configuration, which must not remove the guards.
  if (!hasUnits && !previous && !currentQuorum(state)?.quorate) return;
  const running = [...Object.values(execution.calls), ...Object.values(forcedOperations)].flatMap(({ spec }) =>
    spec.interval === 0 ? spec : [],
  );
  const inputs = [configuration, state.stopping, state.status.nodes, definitions, execution.active, ...running];
  if (previous && areIdentical(inputs, previous.inputs)) return;
  const guards = planGuards(state, running);
  setExecutorState(context, { startGuards: { inputs, guards } });
  if (!deepEqual(guards, previous?.guards)) context.emit({ kind: "set-start-guards", guards });
}

function planGuards(state: NodeState, running: readonly OperationSpec[]): StartGuard[] {
  const starting = unitsOf(running.filter(({ operation }) => operation === "start"));
  const stopping = unitsOf(running.filter(({ operation }) => operation === "stop"));
  const started = unitsOf(findStarted(state));
  return planDropIns(state, running).map(({ agent, dropIn }) => {
    const isPermitted = starting.has(agent.type) || (started.has(agent.type) && !stopping.has(agent.type));
    return { agent, dropIn, isPermitted };
  });
}

/**
 * Returns the resources that cannot start elsewhere without a stop or a probe here. An unmanaged unit that a monitor has
 * found stopped needs neither once this node has left.
 */
function findStarted({ executor, stopping }: NodeState): Instance[] {
  const { definitions, execution, unreported } = executor;
  if (stopping) return [...Object.values(execution.active), ...Object.values(unreported.specs)];
  return Object.values(definitions).flatMap((each) => (mayHaveStarted(each) ? each.spec : []));
}

function planDropIns(state: NodeState, running: readonly OperationSpec[]): PlannedDropIn[] {
  const { configuration } = newestRevision(state);
  const isDiscovered = discoveryTest(state, running);
  const isPaused = clusterProperty(configuration, "maintenance-mode");
  const unchanged = isPaused ? "yield" : "keep";
  const former = findFormerUnits(state);
  const configured = unitsIn(configuration).map((primitive): PlannedDropIn => {
    const { id, agent } = primitive;
    if (!exclusivePrimitives(configuration).has(primitive)) return { agent, dropIn: "remove" };
    const isUnmanaged =
      isPaused || primitivesInMaintenance(configuration).has(id) || unmanagedPrimitives(configuration).has(id);
    // The cluster probes a new unit during the maintenance, and those results stay true only behind a guard.
    const isReplacement = former.some(({ resource }) => primitiveId(resource) === id);
    return { agent, dropIn: isDiscovered(id) && (!isUnmanaged || isReplacement) ? "install" : unchanged };
  });
  const kept = [...unitsOf(former).values()].map((agent): PlannedDropIn => ({ agent, dropIn: unchanged }));
  return [...configured, ...kept];
}

/**
 * Returns the units that have left the configuration, and that the cluster has yet to stop on some node. Maintenance
 * only postpones that stop.
 */
function findFormerUnits(state: NodeState): Instance[] {
  const revision = newestRevision(state);
  const configured = unitsOf(unitsIn(revision.configuration));
  const stopsDeleted = clusterProperty(revision.configuration, "stop-orphan-resources");
  const records = Object.values(state.status.nodes).flatMap((node) =>
    node.state === "fenced" ? [] : activeRecords(node.operations),
  );
  return [...findStarted(state), ...records]
    .filter(({ agent }) => mayBeUnit(agent) && !configured.has(agent.type))
    .filter(({ resource }) => stopsDeleted || findPrimitive(revision, resource) !== undefined);
}

/** Returns the latest record of each unit that may be active on a node. A monitor without a result shows nothing. */
const activeRecords = memoize((operations: NodeStatus["operations"]): OperationRecord[] => {
  const records = Object.values(operations)
    .filter(({ agent, operation, outcome }) => mayBeUnit(agent) && (operation !== "monitor" || outcome !== "pending"))
    .sort((a, b) => a.callId - b.callId);
  const latest = new Map(records.map((record) => [record.resource, record]));
  return [...latest.values()].filter((record) => !provesInactive(record) && record.rc !== OcfRc.notInstalled);
});

/**
 * Returns a test of whether the cluster looks for a resource on this node. With `resource-discovery`, the administrator
 * can declare that the node's unit is not the cluster's. Only the scheduler can evaluate that, so its probe is the evidence.
 */
function discoveryTest(state: NodeState, running: readonly OperationSpec[]): (id: ResourceId) => boolean {
  const { constraints } = newestRevision(state).configuration;
  if (!constraints.some((each) => "discovery" in each && each.discovery !== "always")) return () => true;
  const probed = [...Object.keys(state.executor.definitions), ...running.map(({ resource }) => resource)];
  const ids = new Set(probed.map(primitiveId));
  return (id) => ids.has(id);
}

function unitsOf(items: readonly { readonly agent: AgentName }[]): Units {
  return new Map(items.filter(({ agent }) => mayBeUnit(agent)).map(({ agent }) => [agent.type, agent]));
}
