/**
 * Interprets the result of a test.
 *
 * On a standby, a test can fail merely because a resource that starts earlier is not there yet, such as the file
 * system that holds the configuration, or the address through which a gateway is reached. Such a failure is no
 * problem, but the test has not passed either, so the forecast of a failover depends on it.
 */
import type { AgentName } from "../../cib/configuration.js";
import { mayExplainFailure, mayProvideFor, type ReadinessProblem, WHOLE_NODE } from "../../cib/health/readiness.js";
import { reachable } from "../../model/collections.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { describeExitCode, OcfRc } from "../../model/ocf.js";
import { getOwn } from "../../model/records.js";
import type { ReadinessResult } from "../../protocol/host-io.js";
import type { NodeState } from "./state.js";

/** Returns the resources that may be active on this node. Instances of a unique clone count as their primitive. */
export function activeResources({ executor: { execution } }: NodeState): ReadonlySet<ResourceId> {
  return new Set(Object.keys(execution.active).map(primitiveId));
}

/**
 * Returns the problem that a test's result shows, or undefined if the resource is ready or the result is inconclusive.
 * `hasJustFailed` means that the resource has failed here although its dependencies had started. If they are absent
 * now, the same fault has stopped them.
 */
export function interpretResult(
  state: NodeState,
  resource: ResourceId,
  { method, kind, rc, exitReason, lacksInterface = false, shortage }: ReadinessResult,
  hasJustFailed: boolean,
): Omit<ReadinessProblem, "since"> | undefined {
  if (kind === "exited" && (rc === OcfRc.ok || rc === OcfRc.unimplemented)) return undefined;
  // The node reports the shortage itself (executor/shortage.ts).
  if (shortage && resource === WHOLE_NODE) return undefined;
  const reason = exitReason || `${method}: ${describeExitCode(rc)}`;
  if (kind === "not-run" && (shortage || rc !== OcfRc.error)) return { state: "unready", reason };
  if (rc === OcfRc.degraded) return { state: "warning", reason };
  const active = activeResources(state);
  const absent = hasJustFailed ? [] : dependenciesOf(state, resource).filter(({ id }) => !active.has(id));
  const failure = { isReadyAction: method === "ready", reason: exitReason, lacksInterface };
  // Not written for standbys: it may try to bind an absent address, or report that the resource is not running.
  if (method === "validate-all" && rc === OcfRc.notRunning) return undefined;
  const isAmbiguous = method === "validate-all" && rc !== OcfRc.notInstalled;
  const awaited = absent.filter(({ agent, dependent }) => isAmbiguous || mayExplainFailure(agent, dependent, failure));
  if (awaited.length > 0) return { state: "warning", reason: "", awaits: awaited.map(({ id }) => id) };
  if (kind !== "exited") return { state: "warning", reason: `the readiness test did not finish: ${reason}` };
  return { state: "unready", reason };
}

/** Returns whether a test that fails during a start cannot be the fault of a dependency. */
export function isSelfContained(state: NodeState, resource: ResourceId): boolean {
  return !dependenciesOf(state, resource).some(({ agent, dependent }) => mayProvideFor(agent, dependent));
}

/** Returns the direct and indirect dependencies, each with its agent and that of the resource. */
export function dependenciesOf(
  { readiness: { plan } }: NodeState,
  resource: ResourceId,
): { id: ResourceId; agent: AgentName; dependent: AgentName }[] {
  const targetOf = (id: ResourceId) => getOwn(plan?.targets ?? {}, id);
  const target = targetOf(resource);
  if (!target) return [];
  const reached = reachable(target.dependencies, (id) => targetOf(id)?.dependencies ?? []);
  reached.delete(resource);
  // A dependency that is not a target never starts here, so it cannot change the result.
  return [...reached].flatMap((id) => {
    const agent = targetOf(id)?.spec.agent;
    return agent ? { id, agent, dependent: target.spec.agent } : [];
  });
}
