/** The words for the faults that the nodes' readiness tests have found (core/cib/health/readiness.ts). */
import { WHOLE_NODE } from "../../core/cib/health/readiness.js";
import { nameInStatement } from "../../core/cib/setups/resource-names.js";
import type { ClusterView } from "../../core/resources/scheduler/current.js";
import { rootId } from "../../core/resources/scheduler/resolve/settings.js";
import type { FaultOf } from "./faults.js";

/** Returns the fault as one line, such as `lb2 cannot take over web: eth1 has no carrier (vip)`. */
export function describeReadinessFault(view: ClusterView, fault: FaultOf<"readiness">): string {
  const { node, resource, state, reason } = fault;
  if (resource === WHOLE_NODE) return `${node}: ${reason}`;
  if (state === "warning") return `${resource} on ${node}: ${reason}`;
  const name = nameInStatement(view.input.configuration, rootId(view.settings, resource));
  return `${node} cannot take over ${name}: ${reason}${name === resource ? "" : ` (${resource})`}`;
}
