/**
 * Readiness: whether a node could start a resource. Each node checks this itself (node/readiness). Only problems are
 * stored, in the node's conditions (conditions.ts).
 */

import { type ResourceId, sortedKeys } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { isAddressAgent, mayBeUnit, traitsOf } from "../agent-traits.js";
import type { AgentName } from "../configuration.js";
import { isDrbdAgent, isMountAgent } from "../setups/storage.js";

/**
 * - `warning`: the resource could start, but something needs attention. Placement is not affected.
 * - `unready`: a check predicts that a start would fail. The node is used only as a last resort.
 * - `blocked`: a start or monitor has failed, and a check has found the cause; or managed files are outdated. The
 *   node is not used.
 */
type ReadinessState = "warning" | "unready" | "blocked";

export interface ReadinessProblem {
  readonly state: ReadinessState;
  /** Seconds since 1970, by the node's clock. */
  readonly since: number;
  readonly reason: string;
  /**
   * The resources that start earlier, and may provide what the test lacks. Such a `warning` only qualifies the forecast
   * of a failover, because nothing needs attention if one of them does. Its `reason` is empty.
   */
  readonly awaits?: readonly ResourceId[];
  /** A stop of the unit would leave processes running, so it is not protected. Placement is not affected. */
  readonly leavesProcesses?: boolean;
}

/** Takes the place of a resource id for the checks of the node as a whole. */
export const WHOLE_NODE = "";

/** By resource, or by `WHOLE_NODE`. */
export type ReadinessProblems = Readonly<Record<ResourceId, ReadinessProblem>>;

type ProblemConditions = Readonly<Record<"readiness" | "outdated", ReadinessProblems>>;

/**
 * Returns the problem that a node's conditions record for a resource, unless it only `awaits` other resources.
 * Outdated files take precedence.
 */
export function readinessProblem(
  conditions: ProblemConditions | undefined,
  resource: ResourceId,
): ReadinessProblem | undefined {
  return unlessAwaiting(getOwn(conditions?.outdated, resource) ?? getOwn(conditions?.readiness, resource));
}

/** Returns the problem, or undefined if it only `awaits` other resources. */
export function unlessAwaiting(problem: ReadinessProblem | undefined): ReadinessProblem | undefined {
  return problem?.awaits ? undefined : problem;
}

/** Returns the keys under which a node's conditions record a problem, sorted. */
export function resourcesWithProblems(conditions: ProblemConditions | undefined): readonly ResourceId[] {
  return sortedKeys({ ...conditions?.readiness, ...conditions?.outdated }).filter((resource) =>
    readinessProblem(conditions, resource),
  );
}

/** Returns whether the problem means that a start is expected to fail. */
export function preventsStart(problem: ReadinessProblem | undefined): problem is ReadinessProblem {
  return problem !== undefined && problem.state !== "warning";
}

/** Guesses from its name that an agent or unit creates network interfaces or announces routes. */
const INTERFACE_AGENT = /iface|vlan|bridge|vpn|^wg-|^bird/i;
const MISSING_INTERFACE = /interface|\bnic\b|device|is down/i;
const MISSING_NETWORK = /address|gateway|route|reach|connect|bind|\d\.\d+\.\d+\.\d|::/i;
const MISSING_FILE = /\b(command|program|binary|executable|file|directory)\b/i;

/** Returns whether the agent provides no file, device or interface for a later resource. */
function onlyUsesNetwork(agent: AgentName): boolean {
  const { role } = traitsOf(agent);
  return role === "proxy" || role === "observer";
}

/**
 * Returns whether a resource is known to provide a file, device or interface that the check of a later one may need.
 */
export function mayProvideFor(dependency: AgentName, dependent: AgentName): boolean {
  if (isAddressAgent(dependent)) return INTERFACE_AGENT.test(dependency.type);
  return !isAddressAgent(dependency) && !onlyUsesNetwork(dependency);
}

/**
 * Returns whether a check may have failed only because a dependency is not active on the node. The agents of other
 * providers use the same exit code for a missing program and a missing address, so only their exit reason tells the two
 * apart.
 */
export function mayExplainFailure(
  dependency: AgentName,
  dependent: AgentName,
  failure: { readonly isReadyAction: boolean; readonly reason: string; readonly lacksInterface?: boolean },
): boolean {
  // A disk provides no interface, and the test of a unit reads none of the unit's data.
  const isDisk = isMountAgent(dependency) || isDrbdAgent(dependency);
  if (isDisk && (isAddressAgent(dependent) || mayBeUnit(dependent))) return false;
  if (mayProvideFor(dependency, dependent)) return true;
  const { isReadyAction, reason } = failure;
  const isOurs = dependent.provider === "quorate" || mayBeUnit(dependent);
  const lacksInterface = isOurs ? failure.lacksInterface === true : MISSING_INTERFACE.test(reason);
  // Any script or unit can create an interface or bring it up, and an address creates the route to its network.
  if (isAddressAgent(dependent)) return lacksInterface && !onlyUsesNetwork(dependency);
  // Our checks of our own agents and of units are written for standbys. Others may look for an address or a server.
  if (isOurs) return false;
  return isReadyAction ? MISSING_NETWORK.test(reason) : !MISSING_FILE.test(reason);
}
