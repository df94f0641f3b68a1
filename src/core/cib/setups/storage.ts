/** The parts of a service's set-up that hold its data: mounts, DRBD, and the constraints that place them. */
import type { NodeName, ResourceId } from "../../model/names.js";
import type { AgentName, Constraint, Resource, Values } from "../configuration.js";
import { SETUP_META } from "./setup-owner.js";

export const MOUNT_AGENT: AgentName = { class: "ocf", provider: "heartbeat", type: "Filesystem" };
export const DRBD_AGENT: AgentName = { class: "ocf", provider: "linbit", type: "drbd" };

/** Any provider counts, because sites keep patched copies of agents under their own. */
export function isMountAgent(agent: AgentName): boolean {
  return agent.class === "ocf" && agent.type === MOUNT_AGENT.type;
}

/** Returns the variable with which the unmount of a set-up's disk also ends shells (daemon/executor/ocf-environment.ts). */
export function hangUpVariable(agent: AgentName, meta: Values, operation: string): Values {
  return operation === "stop" && isMountAgent(agent) && meta[SETUP_META] ? { CRM_meta_hangs_up: "true" } : {};
}

export function isDrbdAgent(agent: AgentName): boolean {
  return agent.class === "ocf" && agent.type === DRBD_AGENT.type;
}

/** Constraints have no meta-attributes, so the beginning of the id marks those that an option has created. */
export function needPrefix(name: string): string {
  return `${name}-needs-`;
}

export function nodePrefix(name: string): string {
  return `${name}-runs-on-`;
}

export interface Placement {
  /** The administrator's resources that start before the set-up. */
  readonly needs: readonly ResourceId[];
  /** The only nodes that may run the set-up. Empty if all may. */
  readonly nodes: readonly NodeName[];
  /** The constraints that express both. */
  readonly ties: readonly Constraint[];
}

/** Returns the options `needs` and `nodes` of a set-up, given the constraints that refer to its `resources`. */
export function readPlacement(
  name: string,
  resources: readonly Resource[],
  constraints: readonly Constraint[],
): Placement {
  const group = resources.find(({ kind }) => kind === "group")?.id;
  const ties = constraints.filter(({ id }) => id.startsWith(needPrefix(name)) || id.startsWith(nodePrefix(name)));
  return {
    needs: ties.flatMap((each) => (each.kind === "colocation" && each.resource === group ? each.with : [])),
    nodes: ties.flatMap((each) => (each.kind === "location" && each.resource === group ? each.node : [])),
    ties,
  };
}
